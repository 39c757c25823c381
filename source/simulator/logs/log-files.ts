import type { TimeInterval } from '../cluster/actions.ts';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import type { SimulatedContainer } from '../machine/containers.ts';
import { listServiceIds } from '../machine/services.ts';
import { listSimulatedBoots } from './kernel-log-file.ts';
import { extensionLogGenerator, logGeneratorsByService } from './log-texts.ts';
import {
  getContainerOutput,
  getSimulatedServiceLog,
  listRotationTimes,
  maxRetainedLogLines,
  nonServiceLogNames,
} from './logs.ts';

export interface SimulatedLogFile {
  readonly name: string;
  /** This is an estimate, because the text is only generated when it is read. */
  readonly bytes: number;
  readonly modifiedAt: number;
  readonly text: () => string;
}

/** Talos rotates a service's file at 5 MiB, which is about this many lines. */
const maxLinesPerFile = 25_000;
const averageLineBytes = 200;
/** This is the kubelet's default for `containerLogMaxFiles`. */
const maxContainerLogFiles = 5;

const estimateBytes = ({ from, to }: TimeInterval, everyMs: number): number =>
  Math.min(maxLinesPerFile, Math.ceil((to - from) / everyMs)) * averageLineBytes;

function listUptimes(world: World, state: NodeState) {
  return listSimulatedBoots(world, state).map(({ at, version }, index, boots) => {
    const end = boots[index + 1]?.after;
    return end ? { from: at, to: end.at, version } : { from: state.bootedAt, to: world.now, version };
  });
}

/** From 1.12, Talos appends to SERVICE.log across reboots, and keeps one older file (log_persistence.go). */
export function listServiceLogFiles(world: World, state: NodeState): readonly SimulatedLogFile[] {
  const uptimes = listUptimes(world, state).filter(({ version }) => parseMinorVersion(version) >= 12);
  const firstBootAt = uptimes[0]?.from ?? world.now;

  function readLines(service: string, period: TimeInterval): string {
    const lines = uptimes.flatMap(({ from, to }) => {
      const log = getSimulatedServiceLog(world, { ...state, bootedAt: from }, service);
      return log?.between(period.from, Math.min(to, period.to), maxLinesPerFile) ?? [];
    });
    return lines.map(({ text }) => text).join('\n');
  }

  return [...listServiceIds(state.node), ...nonServiceLogNames].flatMap((service) => {
    const { every } = logGeneratorsByService[service] ?? extensionLogGenerator;
    const fileSpanMs = every * maxRetainedLogLines;
    const rotatedAt = world.scenario.startedAt - fileSpanMs;
    const files = [
      { name: `${service}.log.1`, from: rotatedAt - fileSpanMs, to: rotatedAt },
      { name: `${service}.log`, from: rotatedAt, to: world.now },
    ];
    return files
      .filter(({ to }) => to > firstBootAt)
      .map((file) => ({
        name: file.name,
        bytes: estimateBytes(file, every),
        modifiedAt: file.to,
        text: () => readLines(service, file),
      }));
  });
}

/** Returns a text such as "20261123-045806". */
const formatRotationTime = (at: number): string =>
  new Date(at).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-');

/**
 * Lists a container's files, oldest first. The kubelet numbers them by restart, keeps those of one earlier start, and
 * compresses all rotated files but the newest (pkg/kubelet/logs/container_log_manager.go).
 */
export function listContainerLogFiles(
  world: World,
  state: NodeState,
  container: SimulatedContainer,
): readonly SimulatedLogFile[] {
  const scheduledAt = container.applicationPod?.from ?? 0;
  const starts = listUptimes(world, state).filter(({ to }) => to >= Math.max(scheduledAt, world.scenario.startedAt));
  const filesByStart = starts.map((uptime, restarts) => {
    const stateThen = { ...state, bootedAt: uptime.from };
    const rotations = listRotationTimes(world, stateThen, container).filter((at) => at <= uptime.to);
    const files = [...rotations, uptime.to].map((to, index) => {
      const from = rotations[index - 1] ?? Math.max(uptime.from, scheduledAt) - 1;
      let name = `${restarts}.log`;
      if (index < rotations.length) name += `.${formatRotationTime(to)}`;
      if (index < rotations.length - 1) name += '.gz';
      const text = () =>
        getContainerOutput(world, stateThen, container)
          .between(from, to)
          .map((line) => line.text)
          .join('\n');
      return { name, bytes: estimateBytes({ from, to }, container.prompter.every), modifiedAt: to, text };
    });
    return files.slice(-maxContainerLogFiles);
  });
  return filesByStart.slice(-2).flat();
}
