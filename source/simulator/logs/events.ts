import { listHealthChangeTimes, listTimedOutServices } from '../cluster/health-timeouts.ts';
import { findFaultIntervals, subtractIntervals } from '../cluster/periods.ts';
import { getStaticPodsReadyTime } from '../cluster/world.ts';
import type { NodeState, ServiceEvent, ServiceTransition, World } from '../cluster/world-state.ts';
import { restartDelaysMs } from '../machine/service-restarts.ts';
import {
  healthCheckPassedMessage,
  listAutoRestartEvents,
  listKubeletCrashEvents,
  listKubeletRecoveryEvents,
  listQuorumEvents,
  listServiceBootEvents,
  listServiceIds,
  listTimeoutEvents,
} from '../machine/services.ts';
import { seededRandom } from '../seeded-random.ts';

export interface RuntimeEvent {
  /** In ms since the epoch. */
  readonly at: number;
  /** Identifies the boot that sent the event. Events are held in memory, so a reboot loses them. */
  readonly bootedAt: number;
  readonly type: 'SequenceEvent' | 'ServiceStateEvent' | 'MachineStatusEvent' | 'AddressEvent';
  /** The service, sequence, stage or host name. */
  readonly subject: string;
  readonly message: string;
}

type EventWithoutBoot = Omit<RuntimeEvent, 'bootedAt'>;

/**
 * Returns a machine's events since its last boot before the scenario started, oldest first. It includes the future
 * events of a boot in progress, assuming that nothing else happens.
 */
export function listRuntimeEvents(world: World, state: NodeState): readonly RuntimeEvent[] {
  const { history } = world;
  const { address, bootedAt } = state.node;
  const boots = findFaultIntervals(history, 'booting', address).map(({ from }) => from);
  const between = listEventsWhileRunning(world, state);
  const all: RuntimeEvent[] = [bootedAt, ...boots].flatMap((boot, index) => {
    const next = boots[index] ?? Number.POSITIVE_INFINITY;
    const during = between.filter(({ at }) => at > boot && at <= next);
    return [...listEventsForBoot(world, state, boot), ...during].map((event) => ({ ...event, bootedAt: boot }));
  });
  return all.toSorted((a, b) => a.at - b.at);
}

/** An ID has 20 letters and digits and starts with the event's time, like those of rs/xid. */
export function buildEventId(address: string, { at, type, subject, message }: RuntimeEvent): string {
  const bytes = new Uint8Array(12);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, Math.floor(at / 1000));
  view.setUint32(4, seededRandom(address));
  view.setUint32(8, seededRandom(address, at, type, subject, message));
  return encodeBase32Hex(bytes);
}

/** The output is in lower case, and the last character holds the leftover bit. */
function encodeBase32Hex(bytes: Uint8Array): string {
  let bits = '';
  for (const byte of bytes) bits += byte.toString(2).padStart(8, '0');
  return (bits.match(/.{1,5}/g) ?? []).map((five) => Number.parseInt(five.padEnd(5, '0'), 2).toString(32)).join('');
}

const sequenceEvent = (subject: string, message: 'START' | 'STOP', at: number): EventWithoutBoot => ({
  at,
  type: 'SequenceEvent',
  subject,
  message,
});

const createServiceEvent = (id: string, { state, message, at }: ServiceEvent): EventWithoutBoot => ({
  at,
  type: 'ServiceStateEvent',
  subject: id,
  message: `${state.toUpperCase()}: ${message}`,
});

/** talosctl prints only the names of the unmet conditions. */
const statusEvent = (stage: string, unmet: readonly string[], at: number): EventWithoutBoot => ({
  at,
  type: 'MachineStatusEvent',
  subject: stage,
  message: `ready: ${stage === 'RUNNING' && unmet.length === 0}, unmet conditions: [${unmet.join(' ')}]`,
});

/** Everything but the kubelet is up this long after the boot. */
const servicesUpDelayMs = 8000;

/** As in the recordings, the kubelet's start and the machine status come last. */
function listEventsForBoot(world: World, state: NodeState, boot: number): readonly EventWithoutBoot[] {
  const { node } = state;
  const bootPeriod = findFaultIntervals(world.history, 'booting', node.address).find(({ from }) => from === boot);
  const finishedAt = bootPeriod?.to ?? null;
  const booting = finishedAt === Number.POSITIVE_INFINITY;
  const stateAtBoot = { ...state, bootedAt: boot, booting, bootFinishedAt: booting ? null : finishedAt };
  const started = (id: string) => listServiceBootEvents(stateAtBoot, id).toReversed();
  const others = listServiceIds(node).filter((id) => id !== 'kubelet');
  const upAt = Math.max(boot + servicesUpDelayMs, stateAtBoot.bootFinishedAt ?? 0);
  const kubelet = started('kubelet').map((event) =>
    ['Starting', 'Waiting'].includes(event.state) ? event : { ...event, at: Math.max(event.at, upAt) },
  );
  const runsAt = Math.max(boot + servicesUpDelayMs + 2000, upAt);
  const podsAt = getStaticPodsReadyTime(state, world.scenario, stateAtBoot.bootFinishedAt);
  const readyAt = Math.max(runsAt, podsAt ?? 0);
  const isTimedOut = listTimedOutServices(state.healthTimeouts, readyAt).length > 0;
  return [
    sequenceEvent('initialize', 'START', boot),
    sequenceEvent('initialize', 'STOP', boot),
    sequenceEvent('boot', 'START', boot),
    statusEvent('BOOTING', ['services'], boot),
    { at: boot + 2000, type: 'AddressEvent', subject: node.hostname, message: `ADDRESSES: ${node.address}` },
    ...others.flatMap((id) => started(id).map((event) => createServiceEvent(id, event))),
    ...(booting ? [] : [sequenceEvent('boot', 'STOP', upAt)]),
    ...kubelet.map((event) => createServiceEvent('kubelet', event)),
    ...(booting || podsAt === null ? [] : [statusEvent('RUNNING', ['staticPods'], runsAt)]),
    ...(booting ? [] : [statusEvent('RUNNING', isTimedOut ? ['services'] : [], readyAt)]),
  ];
}

interface ShutdownInfo {
  readonly at: number;
  readonly sequence: string;
  readonly stage: string;
}

const shutdownKinds = [
  { fault: 'rebooting', sequence: 'reboot', stage: 'REBOOTING' },
  { fault: 'shutting-down', sequence: 'shutdown', stage: 'SHUTTING_DOWN' },
  { fault: 'resetting', sequence: 'reset', stage: 'RESETTING' },
] as const;

/** Shutdowns come from the `shutdownKinds` faults. A boot that no such fault precedes counts as a sudden reboot. */
function listShutdowns({ history }: World, address: string): readonly ShutdownInfo[] {
  const requested = shutdownKinds.flatMap(({ fault, ...shutdownInfo }) =>
    findFaultIntervals(history, fault, address).map((stretch) => ({ ...shutdownInfo, ...stretch })),
  );
  const sudden = findFaultIntervals(history, 'booting', address).filter(
    ({ from }) => !requested.some((stretch) => stretch.from < from && from < stretch.to),
  );
  return [
    ...requested.map(({ from: at, sequence, stage }) => ({ at, sequence, stage })),
    ...sudden.map(({ from: at }) => ({ at, sequence: 'reboot', stage: 'REBOOTING' })),
  ];
}

function listShutdownEvents({ node }: NodeState, { at, ...shutdownInfo }: ShutdownInfo): readonly EventWithoutBoot[] {
  const stopping = ['kubelet', ...(node.role === 'controlplane' ? ['etcd'] : [])].flatMap((id) => [
    createServiceEvent(id, { state: 'Stopping', message: `Sending SIGTERM to task ${id}`, at }),
    createServiceEvent(id, { state: 'Finished', message: 'Service finished successfully', at }),
  ]);
  return [sequenceEvent(shutdownInfo.sequence, 'START', at), statusEvent(shutdownInfo.stage, [], at), ...stopping];
}

/** If the kubelet fails after the command, its final events come from the `service-failed` fault instead. */
function listServiceCommandEvents(sequence: ServiceTransition): readonly EventWithoutBoot[] {
  const { service, at, settledAt, phase, events, upcoming } = sequence;
  const [first, ...rest] = [...events, ...upcoming].map((event) => createServiceEvent(service, event));
  if (!first) return [];
  const isHealthy = phase === 'runs' || upcoming.some(({ message }) => message === healthCheckPassedMessage);
  const unready = statusEvent('RUNNING', ['services'], at);
  return [first, unready, ...rest, ...(isHealthy ? [statusEvent('RUNNING', [], settledAt)] : [])];
}

function listOverloadEvents(world: World, state: NodeState): readonly EventWithoutBoot[] {
  const { healthTimeouts, kubeletFailed, etcdUnhealthy } = state;
  const podsAt = getStaticPodsReadyTime(state, world.scenario, state.bootFinishedAt) ?? 0;
  const shutdowns = listShutdowns(world, state.node.address);
  const isUnhealthy = (at: number): boolean =>
    kubeletFailed ||
    listTimedOutServices(healthTimeouts, at).length > 0 ||
    etcdUnhealthy.some(({ from, to }) => from <= at && at < to);
  return [
    ...healthTimeouts.flatMap((action) =>
      listTimeoutEvents(action).map((event) => createServiceEvent(action.timedOut, event)),
    ),
    ...[...new Set(listHealthChangeTimes(healthTimeouts))]
      .filter((at) => !shutdowns.some((shutdown) => shutdown.at > state.bootedAt && shutdown.at <= at))
      .map((at) =>
        statusEvent('RUNNING', [...(isUnhealthy(at) ? ['services'] : []), ...(at < podsAt ? ['staticPods'] : [])], at),
      ),
  ];
}

/** Crash loop events are generated this far ahead. With `life` on, a stream recomputes them before they run out. */
const crashLoopLookaheadMs = 15 * 60_000;

function listEventsWhileRunning(world: World, state: NodeState): readonly EventWithoutBoot[] {
  const { address, role } = state.node;
  const unmet = role === 'worker' ? ['services'] : ['services', 'staticPods'];
  const held = findFaultIntervals(world.history, 'service-failed', address);
  const booting = findFaultIntervals(world.history, 'booting', address);
  const failed = subtractIntervals(held, booting);
  const failures = failed.flatMap(({ from, to }) => {
    const crashes = listKubeletCrashEvents(state, from, Math.min(to - 1, world.now + crashLoopLookaheadMs), 256);
    const failureEvents = [
      ...crashes.map((event) => createServiceEvent('kubelet', event)),
      statusEvent('RUNNING', unmet, from),
    ];
    if (!held.some((stretch) => stretch.to === to) || !Number.isFinite(to)) return failureEvents;
    // If a service command restarted the kubelet, that command already produces the recovery events.
    if (state.serviceTransitions.some(({ service, at }) => service === 'kubelet' && at === to)) return failureEvents;
    const recovery = listKubeletRecoveryEvents(to).map((event) => createServiceEvent('kubelet', event));
    return [...failureEvents, ...recovery, statusEvent('RUNNING', [], to)];
  });
  const restarted = world.restarts
    .filter((restart) => restart.address === address)
    .flatMap(({ service, at }) => {
      const events = listAutoRestartEvents(state, service, at).map((event) => createServiceEvent(service, event));
      const ready = statusEvent('RUNNING', [], at + restartDelaysMs.healthy);
      return [...events.slice(0, 1), statusEvent('RUNNING', ['services'], at), ...events.slice(1), ready];
    });
  // Restart and recovery events are dropped if they fall within a failure, a boot or a reboot.
  const worse = [...failed, ...booting, ...findFaultIntervals(world.history, 'rebooting', address)];
  const networkReturns = findFaultIntervals(world.history, 'cni-missing', address).flatMap(({ to }) =>
    Number.isFinite(to) ? statusEvent('RUNNING', [], to) : [],
  );
  const completed = [...restarted, ...networkReturns].filter(
    ({ at }) => !worse.some(({ from, to }) => at >= from && at < to),
  );
  const commanded = state.serviceTransitions.flatMap(listServiceCommandEvents);
  const quorumChanges = listQuorumEvents(state).flatMap((event) => [
    createServiceEvent('etcd', event),
    statusEvent('RUNNING', event.message === healthCheckPassedMessage ? [] : ['services', 'staticPods'], event.at),
  ]);
  const stopped = listShutdowns(world, address).flatMap((shutdownInfo) => listShutdownEvents(state, shutdownInfo));
  return [...failures, ...completed, ...commanded, ...quorumChanges, ...listOverloadEvents(world, state), ...stopped];
}
