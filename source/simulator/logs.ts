import type { Stretch } from './actions.ts';
import { listSimulatedContainers } from './containers.ts';
import { listRuntimeEvents } from './events.ts';
import type { FaultName } from './fault-catalogue.ts';
import { type LogLine, memoryKillLines } from './kernel-lines.ts';
import { restartDelaysMs } from './life.ts';
import {
  criLine,
  extensionLogGenerator,
  goTime,
  hostileTexts,
  kernelLogGenerator,
  klog,
  kubeletPid,
  type LogGenerator,
  slowRequest,
  voices,
} from './log-texts.ts';
import { stretches } from './periods.ts';
import { pick, seeded } from './seeded.ts';
import { hangsAfter, serviceIds } from './services.ts';
import type { NodeState, World } from './world-state.ts';

/** Returns the log lines that service events cause. machined logs the events of all services. */
function serviceEventLogLines(world: World, state: NodeState, service: string): readonly LogLine[] {
  const events = listRuntimeEvents(world, state).filter(
    ({ type, bootedAt }) => type === 'ServiceStateEvent' && bootedAt === state.bootedAt,
  );
  if (service === 'machined') {
    return events.map(({ at, subject, message }) => {
      const [, name = '', detail = ''] = /^([A-Z]+): (.*)$/.exec(message) ?? [];
      const spoken = name.charAt(0) + name.slice(1).toLowerCase();
      return { at, text: `${goTime(at)} [talos] service[${subject}](${spoken}): ${detail}` };
    });
  }
  return events
    .filter(({ subject }) => subject === service)
    .flatMap(({ at, message }) => startOrExitLogLines(state, service, at, message));
}

/** Returns the line that a service itself logs when it exits or starts. */
function startOrExitLogLines({ node }: NodeState, service: string, at: number, message: string): readonly LogLine[] {
  const ends = /^(WAITING: Error|FAILED:)/.test(message);
  const starts = message.startsWith('RUNNING: Started task');
  if (!ends && !starts) return [];
  if (service === 'kubelet') {
    const text = ends
      ? klog(
          'E',
          at,
          kubeletPid,
          'run.go:72',
          '"command failed" err="failed to run Kubelet: unable to load bootstrap kubeconfig: exit status 255"',
        )
      : klog('I', at, kubeletPid, 'server.go:529', `"Kubelet version" kubeletVersion="${node.kubernetesVersion}"`);
    return [{ at, text }];
  }
  if (service === 'trustd') {
    return [
      {
        at,
        text: `${goTime(at)} ${ends ? 'trustd: listener failed: accept: connection aborted' : 'trustd: starting'}`,
      },
    ];
  }
  return [];
}

/** The log of one service on one machine is a pure function of the scenario, the actions and the clock. */
export interface ServiceLog {
  /** Returns the lines after `from`, up to and including `to` (ms since the epoch), oldest first. */
  readonly between: (from: number, to: number) => readonly LogLine[];
  /** Returns the last `count` lines up to and including `to`, oldest first. */
  readonly tail: (count: number, to: number) => readonly LogLine[];
}

/** Talos retains about 1 MiB of each service's log, which this line count approximates. */
export const keptLines = 5000;

const otherLogs: readonly string[] = ['controller-runtime'];

/** Returns null if the machine has no such log. */
export function getSimulatedServiceLog(world: World, state: NodeState, service: string): ServiceLog | null {
  const generator = voices[service] ?? (service.startsWith('ext-') ? extensionLogGenerator : undefined);
  const isThere = serviceIds(state.node).includes(service) || otherLogs.includes(service);
  if (!generator || !isThere) return null;
  const eventLines = serviceEventLogLines(world, state, service);
  return mergedLog(eventLines, [calm(world, state, service, generator), ...fromFaults(world, state, service)]);
}

/** This is the log that `dmesg` prints. */
export function getSimulatedKernelLog(world: World, state: NodeState): ServiceLog {
  const at = state.bootedAt + hangsAfter;
  // The wording is from runtime/v1alpha1/v1alpha1_controller.go.
  const text = `user: warning: [${new Date(at).toISOString()}]: [talos] task unmountPodMounts (1/1): starting`;
  const kills = memoryKillLines(world, state).filter((line) => line.at > state.bootedAt);
  return mergedLog(
    [...kills, ...(state.has('reboot-hangs') ? [{ at, text }] : [])],
    [calm(world, state, 'kernel', kernelLogGenerator)],
  );
}

/** The ID may be given with or without its hash. Returns null if the machine has no such container. */
export function getSimulatedContainerLog(world: World, state: NodeState, id: string): ServiceLog | null {
  const container = listSimulatedContainers(world, state).find((one) => one.id === id || one.id.startsWith(`${id}:`));
  if (!container) return null;
  const rows = [calm(world, state, container.id, container.prompter), ...fromFaults(world, state, container.id)];
  const { between, tail } = mergedLog([], rows);
  const written = ({ at, text }: LogLine) => ({ at, text: criLine(at, container.stream, text) });
  return {
    between: (from, to) => between(from, to).map(written),
    tail: (count, to) => tail(count, to).map(written),
  };
}

function mergedLog(eventLines: readonly LogLine[], rows: readonly Row[]): ServiceLog {
  const merged = (parts: readonly (readonly LogLine[])[]) => parts.flat().toSorted((a, b) => a.at - b.at);
  return {
    between: (from, to) =>
      merged([
        eventLines.filter(({ at }) => at > from && at <= to),
        ...rows.map((row) => rowBetween(row, from, to)),
      ]).slice(-keptLines),
    tail: (count, to) => {
      const wanted = Math.min(count, keptLines);
      if (wanted === 0) return [];
      const lines = [eventLines.filter(({ at }) => at <= to), ...rows.map((row) => rowTail(row, wanted, to))];
      return merged(lines).slice(-wanted);
    },
  };
}

/** Describes numbered lines in time order. `line` returns null if nothing was written for that number. */
interface Row {
  readonly at: (number: number) => number;
  readonly line: (number: number) => LogLine | null;
  /** Returns the number of the last line that can exist at `time`. Lines with lower numbers are never later. */
  readonly lastBy: (time: number) => number;
  /** Nothing was written before this time. */
  readonly since: number;
}

function rowBetween(row: Row, from: number, to: number): readonly LogLine[] {
  return collect(row, to, keptLines, Math.max(from, row.since - 1));
}

function rowTail(row: Row, count: number, to: number): readonly LogLine[] {
  return collect(row, to, count, row.since - 1);
}

/** Collects up to `count` lines from `to` back to `after` (exclusive), and returns them oldest first. */
function collect(row: Row, to: number, count: number, after: number): readonly LogLine[] {
  const lines: LogLine[] = [];
  for (let number = row.lastBy(to); lines.length < count; number -= 1) {
    const at = row.at(number);
    if (at <= after) break;
    const line = at <= to ? row.line(number) : null;
    if (line) lines.push(line);
  }
  return lines.toReversed();
}

/** Generates a healthy service's lines. Unless `life` is on, they all predate the scenario's start. */
function calm(world: World, state: NodeState, service: string, generator: LogGenerator): Row {
  const { every, spread, text } = generator;
  const { scenario } = world;
  const { address } = state.node;
  const silences = listSilentPeriods(world, state, service);
  const end = scenario.life ? Number.POSITIVE_INFINITY : scenario.startedAt;
  const chance = (number: number) => seeded(scenario.clusterId, address, service, number);
  const at = (number: number) => number * every + (chance(number) % spread);
  return {
    at,
    lastBy: (time) => Math.floor(Math.min(time, end) / every),
    since: state.bootedAt + 12_000,
    line: (number) => {
      const moment = at(number);
      if (moment > end || silences.some(({ from, to }) => moment >= from && moment < to)) return null;
      return { at: moment, text: text(state, moment, chance(number) >>> 8) };
    },
  };
}

/** Returns the periods in which the service was not running. */
function listSilentPeriods(world: World, { node }: NodeState, service: string): readonly Stretch[] {
  const { history } = world;
  const failed = service === 'kubelet' ? stretches(history, 'service-failed', node.address) : [];
  const booting = ['kubelet', 'etcd'].includes(service) ? stretches(history, 'booting', node.address) : [];
  const away = stretches(history, 'rebooting', node.address);
  const restarted = world.restarts
    .filter((restart) => restart.address === node.address && restart.service === service)
    .map(({ at }) => ({ from: at, to: at + restartDelaysMs.started }));
  return [...failed, ...booting, ...away, ...restarted];
}

interface FaultLogGenerator {
  readonly fault: FaultName;
  /** Only this service writes these lines. If it is null, every service does. */
  readonly service: string | null;
  /** This is the interval between lines in ms, and may be less than 1. */
  readonly every: number;
  /** The lines start this many ms before the fault is noticed. */
  readonly before?: number;
  readonly text: (at: number, number: number) => string;
}

/** This is too long for bufio.Scanner. */
const giantLine = 'x'.repeat(65_536);

const faultVoices: readonly FaultLogGenerator[] = [
  {
    fault: 'cni-missing',
    service: 'kubelet',
    every: 5000,
    before: 600_000,
    text: (at) =>
      klog(
        'E',
        at,
        kubeletPid,
        'kubelet.go:3117',
        '"Container runtime network not ready" networkReady="NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized"',
      ),
  },
  {
    fault: 'etcd-slow',
    service: 'etcd',
    every: 20_000,
    before: 600_000,
    text: (at) => slowRequest(at, 1281),
  },
  {
    fault: 'etcd-slow',
    service: 'etcd',
    every: 50_000,
    before: 600_000,
    text: (at) =>
      `{"level":"warn","ts":"${new Date(at).toISOString()}","caller":"wal/wal.go:845","msg":"slow fdatasync","took":"1.204918377s","expected-duration":"1s"}`,
  },
  {
    fault: 'garbage',
    service: null,
    every: 1000,
    text: (_, number) => pick(hostileTexts, number),
  },
  {
    fault: 'log-flood',
    service: 'kubelet',
    every: 0.25,
    text: (at, number) =>
      klog(
        'E',
        at,
        kubeletPid,
        'pod_workers.go:1324',
        `"Error syncing pod, skipping" err="failed to \\"StartContainer\\" for \\"app\\" with CrashLoopBackOff" pod="default/demo-${number}"`,
      ),
  },
  {
    fault: 'log-stall',
    service: 'kubelet',
    every: 2000,
    text: (at, number) =>
      klog(
        'I',
        at,
        kubeletPid,
        'kubelet.go:2569',
        number === 0 ? `"SyncLoop" pods="${giantLine}"` : '"SyncLoop (housekeeping)"',
      ),
  },
];

function fromFaults(world: World, state: NodeState, service: string): readonly Row[] {
  return faultVoices
    .filter((generator) => generator.service === null || generator.service === service)
    .flatMap(({ fault, every, before = 0, text }) =>
      stretches(world.history, fault, state.node.address).map(({ from: noticed, to }): Row => {
        const from = noticed - before;
        const at = (number: number) => from + number * every;
        return {
          at,
          lastBy: (time) => Math.floor((time - from) / every),
          since: Math.max(from, state.bootedAt),
          line: (number) => (at(number) < to ? { at: at(number), text: text(at(number), number) } : null),
        };
      }),
    );
}
