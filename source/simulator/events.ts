import { restartDelaysMs } from './life.ts';
import { stretches, without } from './periods.ts';
import { seeded } from './seeded.ts';
import {
  bootEvents,
  crashLoop,
  healthyMessage,
  quorumEvents,
  recoveryEvents,
  restartEvents,
  serviceIds,
} from './services.ts';
import { podsReadyAt } from './world.ts';
import type { NodeState, ServiceEvent, ServiceTransition, World } from './world-state.ts';

/** Describes one event of a machine, as `talosctl events` shows it. */
export interface RuntimeEvent {
  /** This is in ms since the epoch. */
  readonly at: number;
  /** Identifies the boot that sent the event. Events are held in memory, so a reboot loses them. */
  readonly bootedAt: number;
  readonly type: 'SequenceEvent' | 'ServiceStateEvent' | 'MachineStatusEvent' | 'AddressEvent';
  /** This is the service, sequence, stage or host name. */
  readonly subject: string;
  readonly message: string;
}

type Happening = Omit<RuntimeEvent, 'bootedAt'>;

/**
 * Returns a machine's events since its last boot before the scenario started, oldest first. It includes the future
 * events of a boot in progress, assuming that nothing else happens.
 */
export function listRuntimeEvents(world: World, state: NodeState): readonly RuntimeEvent[] {
  const { history } = world;
  const { address, bootedAt } = state.node;
  const boots = stretches(history, 'booting', address).map(({ from }) => from);
  const between = happened(world, state);
  const all: RuntimeEvent[] = [bootedAt, ...boots].flatMap((boot, index) => {
    const next = boots[index] ?? Number.POSITIVE_INFINITY;
    const during = between.filter(({ at }) => at > boot && at <= next);
    return [...bootedOnce(world, state, boot), ...during].map((one) => ({ ...one, bootedAt: boot }));
  });
  return all.toSorted((a, b) => a.at - b.at);
}

/** An ID has 20 letters and digits and starts with the event's time, like those of rs/xid. */
export function eventId(address: string, { at, type, subject, message }: RuntimeEvent): string {
  const bytes = new Uint8Array(12);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, Math.floor(at / 1000));
  view.setUint32(4, seeded(address));
  view.setUint32(8, seeded(address, at, type, subject, message));
  return base32(bytes);
}

/** The output is in lower case, and the last character holds the leftover bit. */
function base32(bytes: Uint8Array): string {
  let bits = '';
  for (const byte of bytes) bits += byte.toString(2).padStart(8, '0');
  return (bits.match(/.{1,5}/g) ?? []).map((five) => Number.parseInt(five.padEnd(5, '0'), 2).toString(32)).join('');
}

const sequence = (subject: string, message: 'START' | 'STOP', at: number): Happening => ({
  at,
  type: 'SequenceEvent',
  subject,
  message,
});

const ofService = (id: string, { state, message, at }: ServiceEvent): Happening => ({
  at,
  type: 'ServiceStateEvent',
  subject: id,
  message: `${state.toUpperCase()}: ${message}`,
});

/** talosctl prints only the names of the unmet conditions. */
const machineStatus = (stage: string, unmet: readonly string[], at: number): Happening => ({
  at,
  type: 'MachineStatusEvent',
  subject: stage,
  message: `ready: ${stage === 'RUNNING' && unmet.length === 0}, unmet conditions: [${unmet.join(' ')}]`,
});

/** Everything but the kubelet is up this long after the boot. */
const mostlyUp = 8000;

/** As in the recordings, the kubelet's start and the machine status come last. */
function bootedOnce(world: World, state: NodeState, boot: number): readonly Happening[] {
  const { node } = state;
  const watched = stretches(world.history, 'booting', node.address).find(({ from }) => from === boot);
  const finishedAt = watched?.to ?? null;
  const booting = finishedAt === Number.POSITIVE_INFINITY;
  const then = { ...state, bootedAt: boot, booting, bootFinishedAt: booting ? null : finishedAt };
  const started = (id: string) => bootEvents(then, id).toReversed();
  const others = serviceIds(node).filter((id) => id !== 'kubelet');
  const upAt = Math.max(boot + mostlyUp, then.bootFinishedAt ?? 0);
  const kubelet = started('kubelet').map((event) =>
    ['Starting', 'Waiting'].includes(event.state) ? event : { ...event, at: Math.max(event.at, upAt) },
  );
  const runsAt = Math.max(boot + mostlyUp + 2000, upAt);
  const podsAt = podsReadyAt(state, world.scenario, then.bootFinishedAt);
  return [
    sequence('initialize', 'START', boot),
    sequence('initialize', 'STOP', boot),
    sequence('boot', 'START', boot),
    machineStatus('BOOTING', ['services'], boot),
    { at: boot + 2000, type: 'AddressEvent', subject: node.hostname, message: `ADDRESSES: ${node.address}` },
    ...others.flatMap((id) => started(id).map((event) => ofService(id, event))),
    ...(booting ? [] : [sequence('boot', 'STOP', upAt)]),
    ...kubelet.map((event) => ofService('kubelet', event)),
    ...(booting || podsAt === null ? [] : [machineStatus('RUNNING', ['staticPods'], runsAt)]),
    ...(booting ? [] : [machineStatus('RUNNING', [], Math.max(runsAt, podsAt ?? 0))]),
  ];
}

interface ShutdownInfo {
  readonly at: number;
  readonly sequence: string;
  readonly stage: string;
}

const waysDown = [
  { fault: 'rebooting', sequence: 'reboot', stage: 'REBOOTING' },
  { fault: 'shutting-down', sequence: 'shutdown', stage: 'SHUTTING_DOWN' },
  { fault: 'resetting', sequence: 'reset', stage: 'RESETTING' },
] as const;

/** A shutdown comes from one of the `shutdownKinds` faults. A boot without one implies a reboot just before it. */
function shutdowns({ history }: World, address: string): readonly ShutdownInfo[] {
  const requested = waysDown.flatMap(({ fault, ...shutdownInfo }) =>
    stretches(history, fault, address).map((stretch) => ({ ...shutdownInfo, ...stretch })),
  );
  const sudden = stretches(history, 'booting', address).filter(
    ({ from }) => !requested.some((stretch) => stretch.from < from && from < stretch.to),
  );
  return [
    ...requested.map(({ from: at, sequence, stage }) => ({ at, sequence, stage })),
    ...sudden.map(({ from: at }) => ({ at, sequence: 'reboot', stage: 'REBOOTING' })),
  ];
}

function shutdown({ node }: NodeState, { at, ...shutdownInfo }: ShutdownInfo): readonly Happening[] {
  const stopping = ['kubelet', ...(node.role === 'controlplane' ? ['etcd'] : [])].flatMap((id) => [
    ofService(id, { state: 'Stopping', message: `Sending SIGTERM to task ${id}`, at }),
    ofService(id, { state: 'Finished', message: 'Service finished successfully', at }),
  ]);
  return [sequence(shutdownInfo.sequence, 'START', at), machineStatus(shutdownInfo.stage, [], at), ...stopping];
}

/** If the kubelet fails after the command, the fault supplies the final events. */
function commandedOnce(sequence: ServiceTransition): readonly Happening[] {
  const { service, at, settledAt, phase, events, coming } = sequence;
  const [first, ...rest] = [...events, ...coming].map((event) => ofService(service, event));
  if (!first) return [];
  const isWell = phase === 'runs' || coming.some(({ message }) => message === healthyMessage);
  const unready = machineStatus('RUNNING', ['services'], at);
  return [first, unready, ...rest, ...(isWell ? [machineStatus('RUNNING', [], settledAt)] : [])];
}

/** A stream knows crash loop events this far ahead. With `life` on, the world changes sooner than that. */
const foreseen = 15 * 60_000;

function happened(world: World, state: NodeState): readonly Happening[] {
  const { address, role } = state.node;
  const unmet = role === 'worker' ? ['services'] : ['services', 'staticPods'];
  const held = stretches(world.history, 'service-failed', address);
  const booting = stretches(world.history, 'booting', address);
  const failed = without(held, booting);
  const failures = failed.flatMap(({ from, to }) => {
    const crashes = crashLoop(state, from, Math.min(to - 1, world.now + foreseen), 256);
    const gone = [...crashes.map((event) => ofService('kubelet', event)), machineStatus('RUNNING', unmet, from)];
    if (!held.some((stretch) => stretch.to === to) || !Number.isFinite(to)) return gone;
    // A command restarted the kubelet, and produces its own events.
    if (state.serviceTransitions.some(({ service, at }) => service === 'kubelet' && at === to)) return gone;
    const back = recoveryEvents(to).map((event) => ofService('kubelet', event));
    return [...gone, ...back, machineStatus('RUNNING', [], to)];
  });
  const restarted = world.restarts
    .filter((restart) => restart.address === address)
    .flatMap(({ service, at }) => {
      const events = restartEvents(state, service, at).map((event) => ofService(service, event));
      const ready = machineStatus('RUNNING', [], at + restartDelaysMs.healthy);
      return [...events.slice(0, 1), machineStatus('RUNNING', ['services'], at), ...events.slice(1), ready];
    });
  // Restart events are dropped if they fall within a failure, a boot or a reboot.
  const worse = [...failed, ...booting, ...stretches(world.history, 'rebooting', address)];
  const completed = restarted.filter(({ at }) => !worse.some(({ from, to }) => at >= from && at < to));
  const commanded = state.serviceTransitions.flatMap(commandedOnce);
  const ofQuorum = quorumEvents(state).flatMap((event) => [
    ofService('etcd', event),
    machineStatus('RUNNING', event.message === healthyMessage ? [] : ['services', 'staticPods'], event.at),
  ]);
  const stopped = shutdowns(world, address).flatMap((shutdownInfo) => shutdown(state, shutdownInfo));
  return [...failures, ...completed, ...commanded, ...ofQuorum, ...stopped];
}
