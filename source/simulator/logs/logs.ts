import { tracesByApplication } from '../applications/traces.ts';
import type { TimeInterval } from '../cluster/actions.ts';
import type { FaultName } from '../cluster/fault-catalogue.ts';
import { findFaultIntervals } from '../cluster/periods.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listSimulatedContainers, type SimulatedContainer } from '../machine/containers.ts';
import { restartDelaysMs } from '../machine/service-restarts.ts';
import { listServiceIds } from '../machine/services.ts';
import { pickBySeed, seededRandom } from '../seeded-random.ts';
import { hourMs } from '../units.ts';
import { listRuntimeEvents } from './events.ts';
import { buildOomKillLogLines, type SimulatedLogLine } from './kernel-lines.ts';
import { getKernelLogGenerator, listKernelEventLines } from './kernel-messages.ts';
import {
  extensionLogGenerator,
  formatCriLogLines,
  formatGoLogTime,
  formatKlogLine,
  hostileLogLines,
  kubeletPid,
  type LogGenerator,
  logGeneratorsByService,
  slowRequestLine,
} from './log-texts.ts';

/** Returns the log lines that service events cause. machined logs the events of all services. */
function buildServiceEventLines(world: World, state: NodeState, service: string): readonly SimulatedLogLine[] {
  const events = listRuntimeEvents(world, state).filter(
    ({ type, bootedAt }) => type === 'ServiceStateEvent' && bootedAt === state.bootedAt,
  );
  if (service === 'machined') {
    return events.map(({ at, subject, message }) => {
      const [, name = '', detail = ''] = /^([A-Z]+): (.*)$/.exec(message) ?? [];
      const stateName = name.charAt(0) + name.slice(1).toLowerCase();
      return { at, text: `${formatGoLogTime(at)} [talos] service[${subject}](${stateName}): ${detail}` };
    });
  }
  return events
    .filter(({ subject }) => subject === service)
    .flatMap(({ at, message }) => buildStartOrExitLogLines(state, service, at, message));
}

function buildStartOrExitLogLines(
  { node }: NodeState,
  service: string,
  at: number,
  message: string,
): readonly SimulatedLogLine[] {
  const isExit = /^(WAITING: Error|FAILED:)/.test(message);
  const isStart = message.startsWith('RUNNING: Started task');
  if (!isExit && !isStart) return [];
  if (service === 'kubelet') {
    const text = isExit
      ? formatKlogLine(
          'E',
          at,
          kubeletPid,
          'run.go:72',
          '"command failed" err="failed to run Kubelet: unable to load bootstrap kubeconfig: exit status 255"',
        )
      : formatKlogLine(
          'I',
          at,
          kubeletPid,
          'server.go:529',
          `"Kubelet version" kubeletVersion="${node.kubernetesVersion}"`,
        );
    return [{ at, text }];
  }
  if (service === 'trustd') {
    return [
      {
        at,
        text: `${formatGoLogTime(at)} ${isExit ? 'trustd: listener failed: accept: connection aborted' : 'trustd: starting'}`,
      },
    ];
  }
  return [];
}

/** The log of one service on one machine is a pure function of the scenario, the actions and the clock. */
export interface ServiceLog {
  /** Returns the lines after `from`, up to and including `to` (ms since the epoch), oldest first. */
  readonly between: (from: number, to: number, maxLines?: number) => readonly SimulatedLogLine[];
  /** Returns the last `count` lines up to and including `to`, oldest first. */
  readonly tail: (count: number, to: number) => readonly SimulatedLogLine[];
}

/** Talos retains about 1 MiB of each service's log, which this line count approximates. */
export const maxRetainedLogLines = 5000;

export const nonServiceLogNames: readonly string[] = ['controller-runtime'];

/** Returns null if the machine has no such log. */
export function getSimulatedServiceLog(world: World, state: NodeState, service: string): ServiceLog | null {
  const generator = logGeneratorsByService[service] ?? (service.startsWith('ext-') ? extensionLogGenerator : undefined);
  const hasLog = listServiceIds(state.node).includes(service) || nonServiceLogNames.includes(service);
  if (!generator || !hasLog) return null;
  const eventLines = buildServiceEventLines(world, state, service);
  const log = mergeLogSources(eventLines, [
    routineSeries(world, state, service, generator),
    ...listFaultSeries(world, state, service),
  ]);
  return service === 'machined' ? splitIntoLines(log) : log;
}

/** machined writes several lines for each request. */
function splitIntoLines({ between, tail }: ServiceLog): ServiceLog {
  const split = ({ at, text }: SimulatedLogLine) => text.split('\n').map((line) => ({ at, text: line }));
  return {
    between: (from, to, maxLines = maxRetainedLogLines) => between(from, to, maxLines).flatMap(split).slice(-maxLines),
    tail: (count, to) => tail(count, to).flatMap(split).slice(-Math.min(count, maxRetainedLogLines)),
  };
}

export function getSimulatedKernelLog(world: World, state: NodeState): ServiceLog {
  const at = state.hangsSince ?? 0;
  // The wording is from runtime/v1alpha1/v1alpha1_controller.go.
  const text = `user: warning: [${new Date(at).toISOString()}]: [talos] task unmountPodMounts (1/1): starting`;
  const kills = buildOomKillLogLines(world, state).filter((line) => line.at > state.bootedAt);
  return mergeLogSources(
    [...listKernelEventLines(world, state), ...kills, ...(state.hangsSince ? [{ at, text }] : [])],
    [routineSeries(world, state, 'kernel', getKernelLogGenerator(world))],
  );
}

/** Returns when the kubelet rotated the container's log, oldest first. The web server's log grows without limit. */
export function listRotationTimes(
  world: World,
  state: NodeState,
  { applicationPod }: SimulatedContainer,
): readonly number[] {
  if (!applicationPod || applicationPod.application.id === 'default/web') return [];
  const earlier = [20, 14, 8, 2].map((hours) => world.scenario.startedAt - hours * hourMs);
  const requested = findFaultIntervals(world.history, 'app-logs-rotate', state.node.address).map(({ from }) => from);
  return [...earlier, ...requested].filter((at) => at > Math.max(state.bootedAt, applicationPod.from));
}

/**
 * Returns the file that the container wrote to at `openedAt`, because Talos stays on a file that is renamed. Returns
 * null if there is no such container, or if a second rotation has removed the file. The ID's hash is optional.
 */
export function getSimulatedContainerLog(
  world: World,
  state: NodeState,
  id: string,
  openedAt: number,
): ServiceLog | null {
  const container = listSimulatedContainers(world, state).find(
    (simulatedContainer) => simulatedContainer.id === id || simulatedContainer.id.startsWith(`${id}:`),
  );
  if (!container) return null;
  const rotations = listRotationTimes(world, state, container);
  const createdAt = rotations.findLast((at) => at <= openedAt) ?? 0;
  const [renamedAt = Number.POSITIVE_INFINITY, removedAt] = rotations.filter((at) => at > openedAt);
  if (removedAt !== undefined) return null;
  const { between, tail } = getContainerOutput(world, state, container);
  return {
    between: (from, to) => between(Math.max(from, createdAt), Math.min(to, renamedAt)),
    tail: (count, to) => tail(count, Math.min(to, renamedAt)).filter(({ at }) => at > createdAt),
  };
}

function listTraceSeries(
  world: World,
  state: NodeState,
  { applicationPod }: SimulatedContainer,
): readonly LogLineSeries[] {
  const trace = applicationPod && tracesByApplication[applicationPod.application.id];
  if (!trace) return [];
  const text = (at: number) => trace.join('\n').replaceAll('@', new Date(at).toISOString());
  return buildFaultSeries(world, state, { fault: 'app-traces', service: null, every: 30_000, text }).map((series) => ({
    ...series,
    since: Math.max(series.since, applicationPod.from),
  }));
}

/** Returns everything that the container has written, whichever file holds it. */
export function getContainerOutput(world: World, state: NodeState, container: SimulatedContainer): ServiceLog {
  const allSeries = [
    routineSeries(world, state, container.id, container.prompter),
    ...listFaultSeries(world, state, container.id),
    ...listTraceSeries(world, state, container),
  ];
  // A container that crashes at its start has already logged why.
  const at = Math.max(state.bootedAt, container.applicationPod?.from ?? 0);
  const first =
    container.hasExited && !container.isReplaced ? [{ at, text: container.prompter.text(state, at, 0) }] : [];
  const { between, tail } = mergeLogSources(first, allSeries);
  const toCriLines = ({ at, text }: SimulatedLogLine) =>
    text
      .split('\n')
      .flatMap((line) => formatCriLogLines(at, container.stream, line))
      .map((line) => ({ at, text: line }));
  return {
    between: (from, to, maxLines) => between(from, to, maxLines).flatMap(toCriLines),
    tail: (count, to) => tail(count, to).flatMap(toCriLines).slice(-count),
  };
}

function mergeLogSources(eventLines: readonly SimulatedLogLine[], allSeries: readonly LogLineSeries[]): ServiceLog {
  const merged = (parts: readonly (readonly SimulatedLogLine[])[]) => parts.flat().toSorted((a, b) => a.at - b.at);
  return {
    between: (from, to, maxLines = maxRetainedLogLines) =>
      merged([
        eventLines.filter(({ at }) => at > from && at <= to),
        ...allSeries.map((series) => collectLinesBackwards(series, to, maxLines, from)),
      ]).slice(-maxLines),
    tail: (count, to) => {
      const limit = Math.min(count, maxRetainedLogLines);
      if (limit === 0) return [];
      const lines = [
        eventLines.filter(({ at }) => at <= to),
        ...allSeries.map((series) => collectLinesBackwards(series, to, limit, Number.NEGATIVE_INFINITY)),
      ];
      return merged(lines).slice(-limit);
    },
  };
}

/** Describes numbered lines in time order. `line` returns null if nothing was written for that number. */
interface LogLineSeries {
  readonly at: (number: number) => number;
  readonly line: (number: number) => SimulatedLogLine | null;
  /** Returns the highest line number that can exist at `time`. Line times never decrease as the number grows. */
  readonly lastBy: (time: number) => number;
  /** Nothing was written before this time. */
  readonly since: number;
}

/** Collects up to `count` lines from `to` back to `after` (exclusive), and returns them oldest first. */
function collectLinesBackwards(
  series: LogLineSeries,
  to: number,
  count: number,
  after: number,
): readonly SimulatedLogLine[] {
  const lines: SimulatedLogLine[] = [];
  for (let number = series.lastBy(to); lines.length < count; number -= 1) {
    const at = series.at(number);
    if (at <= Math.max(after, series.since - 1)) break;
    const line = at <= to ? series.line(number) : null;
    if (line) lines.push(line);
  }
  return lines.toReversed();
}

/** Generates a healthy service's lines. Unless `life` is on, they all predate the scenario's start. */
function routineSeries(world: World, state: NodeState, service: string, generator: LogGenerator): LogLineSeries {
  const { every, spread, text } = generator;
  const { scenario } = world;
  const { address } = state.node;
  const silences = listSilentPeriods(world, state, service);
  const end = scenario.hasVaryingLoad ? Number.POSITIVE_INFINITY : scenario.startedAt;
  const random = (number: number) => seededRandom(scenario.clusterId, address, service, number);
  const at = (number: number) => number * every + (random(number) % spread);
  return {
    at,
    lastBy: (time) => Math.floor(Math.min(time, end) / every),
    since: Math.max(state.bootedAt + 12_000, generator.since ?? 0),
    line: (number) => {
      const moment = at(number);
      if (moment > end || silences.some(({ from, to }) => moment >= from && moment < to)) return null;
      return { at: moment, text: text(state, moment, random(number) >>> 8) };
    },
  };
}

/** Returns the periods in which the service was not running. */
function listSilentPeriods(world: World, { node }: NodeState, service: string): readonly TimeInterval[] {
  const { history } = world;
  const failed = service === 'kubelet' ? findFaultIntervals(history, 'service-failed', node.address) : [];
  const booting = ['kubelet', 'etcd'].includes(service) ? findFaultIntervals(history, 'booting', node.address) : [];
  const away = findFaultIntervals(history, 'rebooting', node.address);
  const restarted = world.restarts
    .filter((restart) => restart.address === node.address && restart.service === service)
    .map(({ at }) => ({ from: at, to: at + restartDelaysMs.started }));
  return [...failed, ...booting, ...away, ...restarted];
}

interface FaultLogGenerator {
  readonly fault: FaultName;
  /** Only this service writes these lines. If it is null, every service does. */
  readonly service: string | null;
  /** The interval between lines in ms, and may be less than 1. */
  readonly every: number;
  /** The lines start this many ms before the fault is noticed. */
  readonly before?: number;
  readonly text: (at: number, number: number) => string;
}

/** This line is too long for Go's bufio.Scanner, which talosctl uses to read logs. */
const oversizedLineText = 'x'.repeat(65_536);

const faultLogGenerators: readonly FaultLogGenerator[] = [
  {
    fault: 'cni-missing',
    service: 'kubelet',
    every: 5000,
    before: 600_000,
    text: (at) =>
      formatKlogLine(
        'E',
        at,
        kubeletPid,
        'kubelet.go:3117',
        '"Container runtime network not ready" networkReady="NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized"',
      ),
  },
  { fault: 'etcd-slow', service: 'etcd', every: 20_000, before: 600_000, text: (at) => slowRequestLine(at, 1281) },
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
    text: (_, number) => pickBySeed(hostileLogLines, number),
  },
  {
    fault: 'log-flood',
    service: 'kubelet',
    every: 0.25,
    text: (at, number) =>
      formatKlogLine(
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
      formatKlogLine(
        'I',
        at,
        kubeletPid,
        'kubelet.go:2569',
        number === 0 ? `"SyncLoop" pods="${oversizedLineText}"` : '"SyncLoop (housekeeping)"',
      ),
  },
];

function listFaultSeries(world: World, state: NodeState, service: string): readonly LogLineSeries[] {
  return faultLogGenerators
    .filter((generator) => generator.service === null || generator.service === service)
    .flatMap((generator) => buildFaultSeries(world, state, generator));
}

function buildFaultSeries(
  world: World,
  state: NodeState,
  { fault, every, before = 0, text }: FaultLogGenerator,
): readonly LogLineSeries[] {
  return findFaultIntervals(world.history, fault, state.node.address).map(({ from: noticed, to }): LogLineSeries => {
    const from = noticed - before;
    const at = (number: number) => from + number * every;
    return {
      at,
      lastBy: (time) => Math.floor((time - from) / every),
      since: Math.max(from, state.bootedAt),
      line: (number) => (at(number) < to ? { at: at(number), text: text(at(number), number) } : null),
    };
  });
}
