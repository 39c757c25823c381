import type { HealthTimeoutAction } from '../cluster/actions.ts';
import { healthTimeoutErrors } from '../cluster/health-timeouts.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';
import type { NodeState, ServiceEvent, ServiceTransition } from '../cluster/world-state.ts';
import { isEtcdUnlisted } from '../etcd/membership-status.ts';
import { seededRandom } from '../seeded-random.ts';
import { restartDelaysMs } from './service-restarts.ts';

export interface SimulatedService {
  readonly id: string;
  readonly state: string;
  readonly health: 'OK' | 'Fail' | '?';
  readonly healthError: string | null;
  /** The newest event comes first. */
  readonly events: readonly ServiceEvent[];
}

/** `up` is the recorded time from boot until the service is up, in seconds. `needs` is what it waits for. */
interface ServiceDefinition {
  readonly id: string;
  readonly up: number;
  readonly pid: number;
  readonly needs: string | null;
  /** If set, the service has no health check. */
  readonly unchecked?: true;
}

const builtInServices: readonly ServiceDefinition[] = [
  { id: 'apid', up: 4, pid: 1801, needs: 'service "containerd" to be "up", api certificates' },
  { id: 'auditd', up: 3, pid: 1612, needs: 'service "machined" to be "up"' },
  { id: 'containerd', up: 1, pid: 1398, needs: 'service "machined" to be "up"' },
  { id: 'cri', up: 7, pid: 1920, needs: 'service "containerd" to be "up"' },
  { id: 'dashboard', up: 2, pid: 1533, needs: 'service "machined" to be "up"' },
  { id: 'etcd', up: 8, pid: 2112, needs: 'service "cri" to be "up", time sync, network, etcd spec' },
  { id: 'kubelet', up: 9, pid: 2271, needs: 'service "cri" to be "up", time sync, network' },
  { id: 'machined', up: 0, pid: 1, needs: null },
  { id: 'syslogd', up: 3, pid: 1613, needs: 'service "machined" to be "up"' },
  { id: 'trustd', up: 8, pid: 2105, needs: 'service "containerd" to be "up", time sync, network' },
  { id: 'udevd', up: 1, pid: 1402, needs: 'service "machined" to be "up"' },
];

const controlPlaneServiceIds: readonly string[] = ['etcd', 'trustd'];

export const healthCheckPassedMessage = 'Health check successful';
const healthCheckFailedPrefix = 'Health check failed: ';
const healthCheckFailedMessage = `${healthCheckFailedPrefix}context deadline exceeded`;
const kubeletRefusedMessage =
  'Get "http://127.0.0.1:10248/healthz": dial tcp 127.0.0.1:10248: connect: connection refused';

/** Returns an event for each time that etcd lost or regained quorum, oldest first. */
export const listQuorumEvents = ({ etcdUnhealthy }: Pick<NodeState, 'etcdUnhealthy'>): readonly ServiceEvent[] =>
  etcdUnhealthy.flatMap(({ from, to }) => [
    { state: 'Running', message: healthCheckFailedMessage, at: from },
    ...(Number.isFinite(to) ? [{ state: 'Running', message: healthCheckPassedMessage, at: to }] : []),
  ]);

export const listTimeoutEvents = ({ at, timedOut, lasts }: HealthTimeoutAction): readonly ServiceEvent[] => [
  { state: 'Running', message: healthCheckFailedPrefix + healthTimeoutErrors[timedOut], at },
  { state: 'Running', message: healthCheckPassedMessage, at: at + lasts },
];

function listServiceDefinitions({ role, extensions }: SimulatedNode): readonly ServiceDefinition[] {
  const own = builtInServices.filter(({ id }) => role === 'controlplane' || !controlPlaneServiceIds.includes(id));
  const added = extensions.flatMap(({ services = [] }) => services).map(defineExtensionService);
  return [...own, ...added].toSorted((a, b) => (a.id < b.id ? -1 : 1));
}

const listRegisteredServices = (state: NodeState): readonly ServiceDefinition[] =>
  listServiceDefinitions(state.node).filter(({ id }) => id !== 'etcd' || !isEtcdUnlisted(state));

function defineExtensionService(id: string, index: number): ServiceDefinition {
  return {
    id,
    up: 9,
    pid: 2300 + index * 11,
    needs: 'service "containerd" to be "up", network',
    unchecked: true,
  };
}

/** The IDs are in talosctl's order. */
export function listServiceIds(node: SimulatedNode): readonly string[] {
  return listServiceDefinitions(node).map(({ id }) => id);
}

/** Returns a node's services in talosctl's order, each with its newest event first. */
export function listSimulatedServices(state: NodeState, now: number): readonly SimulatedService[] {
  return listRegisteredServices(state).map((entry) => buildService(entry, state, now));
}

function buildService({ id }: ServiceDefinition, state: NodeState, now: number): SimulatedService {
  const boot = listServiceBootEvents(state, id).filter((event) => event.state !== 'Failed' || event.at <= now);
  const later = state.booting ? [] : listEventsSinceBoot(state, id, now).toSorted((a, b) => b.at - a.at);
  const events = [...listShutdownEvents(state, id), ...later, ...boot];
  const [last] = events;
  const isCrashing = id === 'kubelet' && state.kubeletFailed && last?.state === 'Waiting' && !state.booting;
  const healthError = isCrashing
    ? kubeletRefusedMessage
    : last?.message.startsWith(healthCheckFailedPrefix)
      ? last.message.slice(healthCheckFailedPrefix.length)
      : null;
  return {
    id,
    state: last?.state ?? 'Starting',
    health: last?.message === healthCheckPassedMessage ? 'OK' : healthError === null ? '?' : 'Fail',
    healthError,
    events,
  };
}

/** A shutdown or reset stops these services first, and they stay stopped if the machine hangs. */
function listShutdownEvents(state: NodeState, id: string): readonly ServiceEvent[] {
  const { goingDown, machineStatusChange, hangsSince } = state;
  if (!(goingDown || hangsSince) || !['cri', 'etcd', 'kubelet', 'trustd'].includes(id)) return [];
  const at = hangsSince ?? machineStatusChange.at;
  return [{ state: 'Finished', message: 'Service finished successfully', at }];
}

/** Returns the state that a fault keeps a service in after boot. The messages are from system/service_runner.go. */
function findStuckServiceState(state: NodeState, id: string): Pick<ServiceEvent, 'state' | 'message'> | null {
  if (id === 'ext-nvidia-persistenced' && state.has('extension-waits')) {
    return { state: 'Waiting', message: 'Waiting for file "/sys/bus/pci/drivers/nvidia" to exist' };
  }
  if (id !== 'kubelet' || !state.has('image-missing')) return null;
  const image = `ghcr.io/siderolabs/kubelet:${state.node.kubernetesVersion}`;
  const message = `Failed to run pre stage: failed to pull image "${image}": failed to resolve reference "${image}": ${image}: not found`;
  return { state: 'Failed', message };
}

/** Talos retries a failing image pull for this long. Meanwhile the service stays in Preparing and gives no reason. */
const imagePullTimeoutMs = 20 * 60_000;

/** Returns the start-up events that the service has reached since the last boot, newest first. */
export function listServiceBootEvents(state: NodeState, id: string): readonly ServiceEvent[] {
  const entry = listRegisteredServices(state).find((candidate) => candidate.id === id);
  if (!entry) return [];
  const all = buildStartupEvents(entry, state.bootedAt);
  const end = findStuckServiceState(state, id);
  if (end !== null) {
    const before = all.slice(all.findIndex((event) => event.state === 'Waiting') + 1);
    const at = state.bootedAt + entry.up * 1000;
    if (end.state !== 'Failed') return [{ ...end, at }, ...before];
    const pulling = all.slice(all.findLastIndex((event) => event.state === 'Preparing'));
    return [{ ...end, at: at + imagePullTimeoutMs }, ...pulling];
  }
  if (isWaitingForTimeSync(state, id)) {
    const waits = all.slice(all.findIndex((event) => event.state === 'Waiting'));
    return waits.map((event, at) => (at === 0 ? { ...event, message: 'Waiting for time sync' } : event));
  }
  const reached =
    state.booting && state.withoutCluster ? findFirstBootEventIndex(id, all) : findBootingEventIndex(id, all);
  if (state.booting || (id === 'etcd' && state.etcdWaits)) return all.slice(reached);
  const { bootFinishedAt } = state;
  if (bootFinishedAt === null) return all;
  return all.map((event, index) => (index < reached ? { ...event, at: Math.max(event.at, bootFinishedAt) } : event));
}

/** Returns the index of the newest event of a booting node, on which etcd is preparing and the kubelet is waiting. */
function findBootingEventIndex(id: string, events: readonly ServiceEvent[]): number {
  if (id === 'etcd') return events.findIndex(({ state }) => state === 'Preparing') + 1;
  return id === 'kubelet' ? events.findIndex(({ state }) => state === 'Waiting') : 0;
}

/** While the clock is wrong, the first start of etcd and the kubelet waits for time sync. */
function isWaitingForTimeSync({ clockOff, withoutCluster, booting, etcdWaits }: NodeState, id: string): boolean {
  const isNew = etcdWaits || withoutCluster === 'etcd';
  return clockOff && isNew && !booting && ['etcd', 'kubelet'].includes(id);
}

/** On the first boot, before etcd is bootstrapped, only the container runtime starts and the others wait for it. */
function findFirstBootEventIndex(id: string, events: readonly ServiceEvent[]): number {
  if (id === 'cri') return events.findIndex(({ state }) => state === 'Preparing');
  return ['etcd', 'kubelet'].includes(id) ? events.findIndex(({ state }) => state === 'Waiting') : 0;
}

function listEventsSinceBoot(state: NodeState, id: string, now: number): readonly ServiceEvent[] {
  const transitions = state.serviceTransitions.filter(({ service }) => service === id);
  // The result is reversed so that the newest comes first among simultaneous events. The caller sorts by time only.
  const fromQuorum = id === 'etcd' ? listQuorumEvents(state) : [];
  const commanded = transitions.flatMap(({ events }) => events);
  const fromLoad = state.healthTimeouts
    .filter(({ timedOut }) => timedOut === id)
    .flatMap(listTimeoutEvents)
    .filter(({ at }) => at <= now);
  return [...fromLoad, ...listSpontaneousEvents(state, id, transitions, now), ...fromQuorum, ...commanded].toReversed();
}

function listSpontaneousEvents(
  state: NodeState,
  id: string,
  transitions: readonly ServiceTransition[],
  now: number,
): readonly ServiceEvent[] {
  const { restart, kubeletChangedAt, kubeletFailed } = state;
  const restarted = restart?.service === id ? listAutoRestartEvents(state, id, restart.at) : [];
  const eventCount = { waiting: 1, started: 2, healthy: 3 }[restart?.phase ?? 'waiting'];
  const known = restarted.slice(0, eventCount);
  if (id !== 'kubelet') return known;
  if (kubeletFailed) {
    return [
      ...known,
      ...listKubeletCrashEvents(state, kubeletChangedAt ?? state.bootFinishedAt ?? state.bootedAt, now, 16),
    ];
  }
  // If a command restarted the kubelet, that command's transition already provides the recovery events.
  const isCommanded = transitions.some(({ at }) => at === kubeletChangedAt);
  if (kubeletChangedAt === null || isCommanded) return known;
  return [...known, ...listKubeletRecoveryEvents(kubeletChangedAt).slice(-1)];
}

/** Talos logs this event when a service exits and will be restarted (system/runner/restart). */
export const buildCrashEvent = (id: string, at: number, exitCode = 1): ServiceEvent => ({
  state: 'Waiting',
  message: `Error running Containerd(${id}), going to restart forever: task "${id}" failed: exit code ${exitCode}`,
  at,
});

/** The interval comes from the recording real-kubelet-restart-loop. */
const kubeletCrashIntervalMs = 7000;

/**
 * Returns the events of a kubelet that exits at every start, oldest first. Only the last `maxStarts` starts are
 * included. If the scenario's `life` is off, only the first exit is reported.
 */
export function listKubeletCrashEvents(
  { node, hasVaryingLoad }: NodeState,
  from: number,
  to: number,
  maxStarts: number,
): readonly ServiceEvent[] {
  const starts = hasVaryingLoad ? Math.max(0, Math.floor((to - from) / kubeletCrashIntervalMs)) : 0;
  const restartTimes = Array.from(
    { length: Math.min(starts, maxStarts) },
    (_, back) => from + (starts - back) * kubeletCrashIntervalMs,
  );
  return [
    buildCrashEvent('kubelet', from),
    ...restartTimes
      .toReversed()
      .flatMap((at) => [buildTaskStartedEvent(node.address, 'kubelet', at), buildCrashEvent('kubelet', at)]),
  ];
}

/** Returns the events of a kubelet that recovers from a fault, oldest first. */
export function listKubeletRecoveryEvents(at: number): readonly ServiceEvent[] {
  return [
    { state: 'Preparing', message: 'Running pre state', at },
    { state: 'Preparing', message: 'Creating service runner', at },
    { state: 'Running', message: 'Started task kubelet (PID 4412) for container kubelet', at },
    { state: 'Running', message: healthCheckPassedMessage, at },
  ];
}

/** Returns the events of a crash and restart, oldest first. The messages are from Talos's restart runner. */
export function listAutoRestartEvents({ node }: NodeState, id: string, at: number): readonly ServiceEvent[] {
  return [
    buildCrashEvent(id, at, 255),
    buildTaskStartedEvent(node.address, id, at + restartDelaysMs.started),
    { state: 'Running', message: healthCheckPassedMessage, at: at + restartDelaysMs.healthy },
  ];
}

/** Each start gets a different process ID. */
export function buildTaskStartedEvent(address: string, id: string, at: number): ServiceEvent {
  const pid = 5000 + (seededRandom(address, id, at) % 60_000);
  return { state: 'Running', message: `Started task ${id} (PID ${pid}) for container ${id}`, at };
}

function buildStartupEvents(entry: ServiceDefinition, bootedAt: number): readonly ServiceEvent[] {
  const { id, up, pid, needs } = entry;
  const event = (state: string, message: string, before: number): ServiceEvent => ({
    state,
    message,
    at: bootedAt + Math.max(0, up - before) * 1000,
  });
  if (id === 'dashboard') {
    const started = `Process Process(["/sbin/dashboard"]) started with PID ${pid}`;
    return [event('Running', started, 0), event('Starting', 'Starting service', 1)];
  }
  return [
    ...(entry.unchecked ? [] : [event('Running', healthCheckPassedMessage, 0)]),
    event('Running', `Started task ${id} (PID ${pid}) for container ${id}`, 2),
    event('Preparing', 'Creating service runner', 2),
    event('Preparing', 'Running pre state', 3),
    ...(needs ? [event('Waiting', `Waiting for ${needs}`, 5)] : []),
    event('Starting', 'Starting service', 5),
  ];
}
