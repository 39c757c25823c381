import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import type { NodeRecord, TalosService } from '../../cluster/nodes/node.ts';
import { isHealthTimeout } from '../../cluster/status/flaps.ts';
import { isServiceDown } from '../../cluster/status/health.ts';
import { getBootTime } from '../../cluster/status/transitions.ts';
import { parseLogLine } from '../../logs/line.ts';
import { getReadTime, type NodeContext, type ServiceHistory } from '../diagnosed-node.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { findRecurrence, getMedianGapMs, type Recurrence } from '../logs/recurring.ts';

type ServiceEvents = ServiceHistory['events'];

/** Talos logs one of these messages whenever a process exits unexpectedly (system/runner/restart). */
export const isUnexpectedExit = ({ message }: Pick<TalosService, 'message'>): boolean =>
  /^(?:Error running|Runner) .*?, going to restart /.test(message);

export interface RestartLoop {
  /** Talos keeps only the last 64 events, so there may have been more exits. */
  readonly exits: number;
  /** The time of the first exit, in ms since the epoch. */
  readonly since: number;
  /** The event message of the last exit. */
  readonly message: string;
}

/** Two exits can be bad luck, e.g. while the runtime starts. */
const minLoopExits = 3;
/** Exits that are further apart than this are unrelated. */
const maxExitGapMs = 30 * minuteMs;

/** A loop has ended if the service then stayed up this many times as long as it does now. */
const pauseFactor = 10;

/** Returns the latest series of exits, newest first. It reaches back to the last start on request, or a long pause. */
function listLatestExits(events: ServiceEvents): readonly { readonly at: number; readonly message: string }[] {
  const started = events.findIndex(({ state }) => state === 'Starting');
  const own = started < 0 ? events : events.slice(0, started);
  const exits = own.filter(isUnexpectedExit).flatMap(({ at, message }) => (at === null ? [] : { at, message }));
  const starts = own.flatMap(({ at, message }) => (at !== null && message.startsWith('Started task') ? at : []));
  // Events may be missing between two exits, so the service is known to have run only since its start.
  const getUptimeMs = (from: number, to: number): number => to - (starts.find((at) => at > from && at <= to) ?? from);
  const usualGapMs = exits.length < minLoopExits ? maxExitGapMs : getMedianGapMs(exits.slice(0, 6).map(({ at }) => at));
  const maxGapMs = Math.min(maxExitGapMs, Math.max(2 * minuteMs, pauseFactor * usualGapMs));
  const end = exits.findIndex(({ at }, index) => getUptimeMs(at, exits[index - 1]?.at ?? at) > maxGapMs);
  return end < 0 ? exits : exits.slice(0, end);
}

/**
 * A loop counts as over once the service has stayed up for twice the usual time between its exits.
 * @param readAt - when the events were read
 */
function findLoopInEvents(
  events: ServiceEvents,
  service: TalosService,
  readAt: number,
  now: number,
): RestartLoop | null {
  const exits = listLatestExits(events);
  const [last] = exits;
  if (!last || exits.length < minLoopExits) return null;
  const medianGapMs = getMedianGapMs(exits.slice(0, 6).map(({ at }) => at));
  const timeoutMs = Math.max(2 * medianGapMs, service.health === 'Fail' ? minuteMs : 20_000);
  const quietMs = readAt - last.at;
  const isRecent = quietMs < timeoutMs && now - (service.changedAt ?? now) < timeoutMs;
  if (!isUnexpectedExit(service) && !(service.state === 'Running' && isRecent)) return null;
  return { exits: exits.length, since: exits.at(-1)?.at ?? last.at, message: last.message };
}

/** Groups the service events in the kernel log by service, newest first, with times by the machine's clock. */
const parseKernelServiceEvents = memoizeByLog((lines: readonly string[]) => {
  const events = lines.flatMap((line) => {
    const [, id, state, message] = /\[talos\] service\[([^\]]+)\]\((\w+)\): (.*)/.exec(line) ?? [];
    const at = id === undefined ? null : parseLogLine(line, 0).time;
    return at === null || state === undefined || message === undefined ? [] : { id, state, message, at };
  });
  return Map.groupBy(events.toSorted((a, b) => a.at - b.at).toReversed(), ({ id }) => id);
});

/** Only the doctor reads events, and in a large cluster only from a few nodes. */
export const hasServiceEvents = ({ id }: TalosService, { getReading }: NodeContext): boolean =>
  getLastValue(getReading('kernelLog')) !== null || getLastValue(getReading('serviceHistory', id)) !== null;

/** Looks for a loop in the service's events and in the kernel log, even if the service is running now. */
export function findRestartLoop(service: TalosService, { node, now, getReading }: NodeContext): RestartLoop | null {
  const own = getReading('serviceHistory', service.id);
  const log = getReading('kernelLog');
  const logged = (parseKernelServiceEvents(getLastList(log)).get(service.id) ?? []).map((event) => ({
    ...event,
    at: event.at - node.clockDifferenceMs,
  }));
  const loops = [
    findLoopInEvents(getLastValue(own)?.events ?? [], service, getReadTime(own, now), now),
    findLoopInEvents(logged, service, getReadTime(log, now), now),
  ];
  // Either source may have lost its oldest events, so use the one with more exits.
  return loops.flatMap((loop) => loop ?? []).toSorted((a, b) => b.exits - a.exits)[0] ?? null;
}

/** It takes this many stops to count as a loop, since a boot or a few config changes also restart a service. */
const minLoopStops = 5;

export interface RepeatedEvent extends Recurrence {
  /** The message of the latest occurrence. */
  readonly message: string;
}

function findRepeatedEvent(
  { id, changedAt }: TalosService,
  { node, now, getReading, ownLoadSince = Number.POSITIVE_INFINITY }: NodeContext,
  minCount: number,
  isMatch: (event: ServiceEvents[number], before: ServiceEvents[number] | undefined) => boolean,
): RepeatedEvent | null {
  const findSeries = (events: ServiceEvents, aheadMs: number, readAt: number): readonly RepeatedEvent[] => {
    const matching = events
      .filter((event, index) => isMatch(event, events[index + 1]))
      .filter(({ at, message }) => !isHealthTimeout(message) || (at ?? 0) - aheadMs < ownLoadSince);
    const times = matching.flatMap(({ at }) => (at === null ? [] : at - aheadMs));
    // The events are complete up to now, unless the service has changed since they were read.
    const knownUntil = (changedAt ?? 0) > readAt && now - (changedAt ?? 0) < maxExitGapMs ? readAt : now;
    const series = findRecurrence(times, knownUntil, maxExitGapMs);
    return series && matching[0] ? [{ ...series, message: matching[0].message }] : [];
  };
  const log = getReading('kernelLog');
  const history = getReading('serviceHistory', id);
  const all = [
    ...findSeries(
      parseKernelServiceEvents(getLastList(log)).get(id) ?? [],
      node.clockDifferenceMs,
      getReadTime(log, now),
    ),
    ...findSeries(getLastValue(history)?.events ?? [], 0, getReadTime(history, now)),
  ];
  return all.find(({ times }) => times.length >= minCount) ?? null;
}

/** Talos logs these when someone applies a machine config, or stops or restarts a service. */
const userRequestPattern = /apply config request|MachineService\/Service(?:Restart|Stop)/;

/** Detects a service that a controller keeps stopping and starting, even if it is healthy again within seconds. */
export function findStopStartLoop(service: TalosService, machine: NodeContext): RepeatedEvent | null {
  const loop = findRepeatedEvent(service, machine, minLoopStops, ({ state }) => state === 'Finished');
  if (!loop) return null;
  const { node, now, getReading, changes = [] } = machine;
  const logged = [...getLastList(getReading('kernelLog')), ...getLastList(getReading('serviceLog', 'machined'))]
    .filter((line) => userRequestPattern.test(line))
    .map((line) => (parseLogLine(line, now).time ?? 0) - node.clockDifferenceMs);
  const requests = [...logged, ...changes.filter(({ kind }) => kind !== 'read').map(({ at }) => at)];
  // A restart that someone requested is not a failure.
  const times = loop.times.filter((at) => !requests.some((requestedAt) => Math.abs(at - requestedAt) < 30_000));
  return times.length >= minLoopStops ? { ...loop, times } : null;
}

/** Detects a service that keeps turning unhealthy without a restart. The failed check after a start is ignored. */
export const findHealthFlapping = (service: TalosService, machine: NodeContext): RepeatedEvent | null =>
  findRepeatedEvent(
    service,
    machine,
    3,
    ({ message }, before) => message.startsWith('Health check failed') && before?.message === 'Health check successful',
  );

/** The services of a healthy machine are up and stable by this time after the boot. */
const bootSettleMs = 90_000;
/** Reading more nodes than this would add nothing, as a service that loops on so many has a single cause. */
const maxNodesPerService = 30;
/** The number is limited because reading each service's events starts a process. */
const maxServicesToRead = 6;

/** Selects running services that are unhealthy, or that changed recently and long after the boot. */
export function listServicesToInspect(
  nodes: readonly NodeRecord[],
  now: number,
): readonly { readonly id: string; readonly addresses: readonly string[] }[] {
  const suspects = nodes.flatMap((node) => {
    const from = Math.max(now - maxExitGapMs, (getBootTime(node) ?? 0) + bootSettleMs);
    return getLastList(node.facts.services)
      .filter(
        (service) =>
          isUnexpectedExit(service) ||
          (service.state === 'Running' && (isServiceDown(service) || (service.changedAt ?? 0) > from)),
      )
      .map((service) => ({ service, address: node.address }));
  });
  const downFirst = suspects.toSorted(
    ({ service: a }, { service: b }) =>
      Number(isServiceDown(b)) - Number(isServiceDown(a)) || (b.changedAt ?? 0) - (a.changedAt ?? 0),
  );
  return [...Map.groupBy(downFirst, ({ service }) => service.id)]
    .slice(0, maxServicesToRead)
    .map(([id, same]) => ({ id, addresses: same.slice(0, maxNodesPerService).map(({ address }) => address) }));
}
