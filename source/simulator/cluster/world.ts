import { generateName, scheduleApplications } from '../applications/schedule.ts';
import { withFormedCluster } from '../bare/cluster.ts';
import { computeRaftState, getLastRestoreTime, listUnhealthyPeriods } from '../etcd/etcd-membership.ts';
import { listConfigurationStates, withActiveConfiguration } from '../machine/configuration-history.ts';
import { listServiceTransitions } from '../machine/service-actions.ts';
import { listServiceRestarts, restartDelaysMs, type ServiceRestart } from '../machine/service-restarts.ts';
import { withTuppr } from '../other-upgrader/state.ts';
import { getInstallation } from '../upgrade/effective-installation.ts';
import { getMachineReleases } from '../upgrade/releases.ts';
import {
  type EtcdMembership,
  type FaultPeriod,
  isFaultAction,
  isPullAction,
  type RecordedAction,
  type TimeInterval,
} from './actions.ts';
import type { FaultName } from './fault-catalogue.ts';
import { getReachability, isFaultActive, type Reachability } from './faults.ts';
import { listHealthChangeTimes, listHealthTimeouts, listTimedOutServices } from './health-timeouts.ts';
import { buildFaultHistory, findFaultIntervals } from './periods.ts';
import type { Scenario, SimulatedNode } from './scenario.ts';
import type { NodeState, ObservedRestart, ResourceRevision, ServiceTransition, World } from './world-state.ts';

/** The last world is cached, because many calls ask for the world at the same point in time. */
let cachedWorld: { readonly declared: Scenario; readonly world: World } | null = null;

export function getWorldAt(declared: Scenario, actions: readonly RecordedAction[], now: number): World {
  const isSame =
    cachedWorld?.declared === declared && cachedWorld.world.actions === actions && cachedWorld.world.now === now;
  if (!cachedWorld || !isSame) cachedWorld = { declared, world: buildWorld(declared, actions, now) };
  return cachedWorld.world;
}

function buildWorld(declared: Scenario, actions: readonly RecordedAction[], now: number): World {
  const scenario = withTuppr(withFormedCluster(declared, actions, now), actions, now);
  const history = buildFaultHistory(scenario, actions, now);
  const faults = history.at(-1)?.faults ?? [];
  // On a node that the user has changed, a crash would look like the result of that change, and hold a run up.
  const isAfterChange = ({ address, at }: ServiceRestart): boolean =>
    actions.some((action) => !isFaultAction(action) && action.node === address && action.at < at);
  const undisturbed = listServiceRestarts(scenario, now).filter(
    (restart) => !isDuringDisruption(history, restart) && !isAfterChange(restart),
  );
  const etcd = computeRaftState(history, now);
  const applicationPods = scheduleApplications({ scenario, actions, history, now });
  const past = { scenario, actions, history, faults, now, restarts: undisturbed, etcd, applicationPods };
  const nodes = scenario.nodes.map((node, index) => buildNodeState(node, index, past));
  return {
    scenario,
    actions,
    history,
    faults,
    now,
    restarts: undisturbed,
    applicationPods,
    nodes,
    byName: new Map(nodes.flatMap((state) => [state.node.hostname, state.node.address].map((name) => [name, state]))),
    etcd,
    pulled: actions.filter(isPullAction).filter(({ at }) => at <= now),
  };
}

const disruptiveFaults: readonly FaultName[] = [
  ...(['service-failed', 'booting', 'rebooting', 'node-down'] as const),
  ...(['shutting-down', 'resetting', 'powered-off', 'maintenance'] as const),
];

function isDuringDisruption(history: readonly FaultPeriod[], { at, address }: ServiceRestart): boolean {
  const faults = history.findLast((period) => period.at <= at)?.faults ?? [];
  return disruptiveFaults.some((name) => isFaultActive(faults, name, address));
}

const raftLagEntries = 48_213;

/** If `waits` is set, adds an extension whose service waits for a driver from a missing extension. */
function getNodeExtensions({ extensions }: SimulatedNode, waits: boolean): SimulatedNode['extensions'] {
  if (!waits) return extensions;
  const toolkit = {
    name: 'nvidia-container-toolkit-production',
    version: '580.95.05-v1.18.0',
    description: 'NVIDIA container toolkit',
    services: ['ext-nvidia-persistenced'],
  };
  return [...extensions, toolkit];
}

/** The time from boot until all static pods are ready, before scaling by `pace`. Real ones take a minute. */
const staticPodStartupMs = 8000;
export const overloadedPodStartupMs = 75_000;

/** The recorded machines numbered their pods. Kubernetes never does, so no workload would match such a name. */
function getPodSuffix({ applications, hasVaryingLoad }: Scenario, address: string, index: number): string {
  return applications || hasVaryingLoad ? generateName(5, address) : String(index).padStart(5, '0');
}

/** Returns the time in ms since the epoch, or null if the pods have been ready since the simulation started. */
export function getStaticPodsReadyTime(
  { node: { role }, hasVaryingLoad, has }: Pick<NodeState, 'node' | 'hasVaryingLoad' | 'has'>,
  { pace }: Scenario,
  bootFinishedAt: number | null,
): number | null {
  if (role !== 'controlplane' || bootFinishedAt === null) return null;
  if (has('overloaded')) return bootFinishedAt + overloadedPodStartupMs * pace;
  return hasVaryingLoad ? bootFinishedAt + staticPodStartupMs * pace : null;
}

/** As recorded on a slow machine that was the only control plane. */
const lateApiServerMs = 80_000;

const kubeletFaults: readonly FaultName[] = ['service-failed', 'image-missing'];

const rebootingFaults: readonly FaultName[] = ['rebooting', 'reboot-hangs'];

const notReadyFaults: readonly FaultName[] = ['not-ready', 'booting', 'cni-missing', 'image-missing', 'reboot-hangs'];

const unreachableFaults: readonly FaultName[] = ['node-down', 'node-refused', 'node-blackholed', 'powered-off'];

interface WorldHistory
  extends Pick<World, 'scenario' | 'history' | 'faults' | 'now' | 'restarts' | 'etcd' | 'applicationPods'> {
  readonly actions: readonly RecordedAction[];
}

const getIntervalEnd = (interval: TimeInterval | null): number | null =>
  interval && Number.isFinite(interval.to) ? interval.to : null;

const isApiServerLate = (has: (name: FaultName) => boolean, boot: TimeInterval | null, now: number): boolean =>
  has('api-server-late') && now < (boot?.to ?? 0) + lateApiServerMs;

const listWipes = ({ actions, now }: WorldHistory, address: string): readonly string[] =>
  actions.flatMap((action) => ('wiped' in action && action.node === address && action.at <= now ? action.wiped : []));

/** With an UnattendedInstallConfig, the boot does not end before the installation. */
const isBooting = ({ unattendedInstall }: SimulatedNode, has: (name: FaultName) => boolean): boolean =>
  has('booting') || (unattendedInstall?.phase ?? 'installed') !== 'installed';

function buildNodeState(original: SimulatedNode, index: number, past: WorldHistory): NodeState {
  const { scenario, actions, history, faults } = past;
  const { address } = original;
  const releases = getMachineReleases(original, actions, history, past.now);
  const membership = history.at(-1)?.members.find((candidate) => candidate.address === address) ?? null;
  const now = (name: FaultName) => isFaultActive(faults, name, address);
  const installedNode = { ...original, ...releases.running, etcdMemberId: membership?.id ?? null };
  const declared = { ...installedNode, extensions: getNodeExtensions(installedNode, now('extension-waits')) };
  const boots = findFaultIntervals(history, 'booting', address);
  const boot = boots.at(-1) ?? null;
  const all = listConfigurationStates(
    address,
    actions,
    boots.map(({ from }) => from),
  );
  const configHistory = all.filter(({ at }) => at <= past.now);
  const node = withActiveConfiguration(declared, configHistory.at(-1)?.active ?? null);
  const bootedAt = boot?.from ?? node.bootedAt;
  const changes = (...names: FaultName[]) => listFaultChangeTimes(history, names, address, bootedAt);
  const kubeletFailed = now('service-failed');
  const transitions = listTransitionsSinceBoot(bootedAt, past, address);
  const withoutCluster = findUnstartedComponent(scenario, past.now);
  const restart = kubeletFailed ? null : findLastServiceRestart(past, address, bootedAt);
  const etcdUnhealthy = listEtcdUnhealthyIntervals(bootedAt, past, membership);
  const bootFinishedAt = getIntervalEnd(boot);
  const healthTimeouts = listTimeoutsSinceBoot(bootedAt, past, address, transitions);
  const restoredAt = getLastRestoreTime(actions, past.now);
  const podsAt = getStaticPodsReadyTime({ ...scenario, node, has: now }, scenario, bootFinishedAt) ?? bootedAt;
  const unreadyTimes = changes('cni-missing', 'image-missing', 'reboot-hangs').filter((at) => at > scenario.startedAt);
  return {
    node,
    declared,
    configHistory,
    releases,
    hostname: now('garbage') ? makeMaliciousHostname(node.hostname) : node.hostname,
    reachability: getCurrentReachability(past, address),
    booting: isBooting(node, now),
    rebooting: rebootingFaults.some(now) && !now('booting'),
    hangsSince: getHangStart(past, address, bootedAt),
    goingDown: getPowerDownStage(now),
    bootedAt,
    bootFinishedAt,
    arePodsStarting: past.now < podsAt,
    isApiServerLate: isApiServerLate(now, boot, past.now),
    restart,
    hasVaryingLoad: scenario.hasVaryingLoad,
    serviceTransitions: transitions,
    kubeletFailed,
    kubeletChangedAt: changes('service-failed').at(-1) ?? null,
    clockOff: now('clock-off'),
    cordoned: now('cordoned'),
    kubernetesReady: !notReadyFaults.some(now) && withoutCluster === null,
    withoutCluster,
    learner: now('etcd-learner'),
    alarm: now('etcd-alarm'),
    defragmented: hasRecordedAction(past, address, 'defragmented'),
    ...getEtcdMemberFields(membership, { isLost: now('etcd-lost'), waits: now('etcd-not-joining') }),
    etcdUnhealthy,
    healthTimeouts,
    timedOutServices: listTimedOutServices(healthTimeouts, past.now),
    nodeDeleted: hasRecordedAction(past, address, 'nodeDeleted', Math.max(bootedAt, restoredAt)),
    applicationPods: past.applicationPods.filter(({ hostname }) => hostname === original.hostname),
    podSuffix: getPodSuffix(scenario, address, index),
    drained: (now('cordoned') && isDrained(past, address)) || hasRecordedAction(past, address, 'wiped', restoredAt),
    raftLag: now('etcd-behind') ? raftLagEntries : 0,
    wipes: listWipes(past, address),
    installed: getInstallation(node, faults),
    has: now,
    machineStatusChange: toResourceRevision(bootedAt, [
      ...changes('service-failed', 'booting', 'rebooting', 'shutting-down', 'resetting'),
      ...changes('reboot-hangs').filter((at) => at > scenario.startedAt),
      ...listRestartTimes(past, address, bootedAt),
      ...listTransitionTimes(transitions, past.now),
      ...[
        podsAt,
        ...listHealthChangeTimes(healthTimeouts),
        ...etcdUnhealthy.flatMap(({ from, to }) => [from, to]),
      ].filter((at) => at > bootedAt && at <= past.now),
    ]),
    nodeStatusChange: toResourceRevision(bootedAt, [...changes('cordoned', 'not-ready', 'booting'), ...unreadyTimes]),
    reachabilityChanges: changes(...unreachableFaults),
  };
}

/** A machine that already hangs when the simulation starts began to do so this long after it booted. */
const rebootHangDelayMs = 30 * 60_000;

function getHangStart({ scenario, history, now }: WorldHistory, address: string, bootedAt: number): number | null {
  const hang = findFaultIntervals(history, 'reboot-hangs', address).find(({ to }) => to > now);
  if (!hang) return null;
  return hang.from > scenario.startedAt ? hang.from : bootedAt + rebootHangDelayMs;
}

/** After a power-off, packets to the machine are silently dropped for this long, before scaling by `pace`. */
const blackholeAfterPowerOffMs = 20_000;

/** As recorded, packets to a powered-off machine are dropped at first, and later there is no route to it. */
function getCurrentReachability({ scenario, history, faults, now }: WorldHistory, address: string): Reachability {
  const fromFaults = getReachability(faults, address);
  if (fromFaults !== 'no-route' || !scenario.hasVaryingLoad || !isFaultActive(faults, 'powered-off', address))
    return fromFaults;
  const since = findFaultIntervals(history, 'powered-off', address).at(-1)?.from ?? now;
  return now - since < blackholeAfterPowerOffMs * scenario.pace ? 'blackholed' : fromFaults;
}

function listEtcdUnhealthyIntervals(
  bootedAt: number,
  { scenario, etcd, now, faults }: WorldHistory,
  membership: EtcdMembership | null,
): readonly TimeInterval[] {
  // Without data, etcd does not run, so it has no health check.
  if (membership?.state === 'waits') return [];
  // The health check needs a quorum (ValidateQuorum in Talos' etcd service), which the last member takes with it.
  if (membership && etcd.leader === null && isFaultActive(faults, 'etcd-lost', membership.address))
    return [{ from: Math.max(bootedAt, etcd.leaderless.at(-1)?.from ?? now), to: Number.POSITIVE_INFINITY }];
  if (membership?.state === 'stranded') return [{ from: bootedAt, to: Number.POSITIVE_INFINITY }];
  const isMember = membership?.state === 'member' && findUnstartedComponent(scenario, now) === null;
  if (!scenario.hasVaryingLoad || !isMember) return [];
  return listUnhealthyPeriods(etcd, now).filter(({ from }) => from > bootedAt);
}

/** The time from the bootstrap until the first node is ready, before scaling by `pace`. */
const kubernetesStartupMs = 9000;

function findUnstartedComponent({ bootstrappedAt, pace }: Scenario, now: number): NodeState['withoutCluster'] {
  if (bootstrappedAt === undefined) return null;
  if (bootstrappedAt === null) return 'etcd';
  return now < bootstrappedAt + kubernetesStartupMs * pace ? 'kubernetes' : null;
}

function getPowerDownStage(now: (name: FaultName) => boolean): NodeState['goingDown'] {
  if (now('booting')) return null;
  if (now('resetting')) return 'resetting';
  return now('shutting-down') ? 'shutting down' : null;
}

function getEtcdMemberFields(
  membership: EtcdMembership | null,
  byFault: { readonly isLost: boolean; readonly waits: boolean },
): Pick<NodeState, 'etcdLost' | 'etcdStranded' | 'etcdWaits' | 'staleMembers'> {
  return {
    etcdLost: byFault.isLost || byFault.waits || (membership !== null && membership.state !== 'member'),
    etcdStranded: membership?.state === 'stranded',
    etcdWaits: byFault.waits || membership?.state === 'waits',
    staleMembers: membership?.stale ?? [],
  };
}

/** Returns whether an action of this kind was recorded for the machine after `since`. */
function hasRecordedAction(
  { actions, now }: WorldHistory,
  address: string,
  actionKey: 'nodeDeleted' | 'wiped' | 'defragmented',
  since = 0,
): boolean {
  return actions.some(
    (action) => actionKey in action && action.node === address && action.at > since && action.at <= now,
  );
}

/** Returns whether the node's pods have been evicted since it was cordoned. */
function isDrained({ actions, history, now }: WorldHistory, address: string): boolean {
  const cordonedAt = findFaultIntervals(history, 'cordoned', address).at(-1)?.from ?? Number.POSITIVE_INFINITY;
  return actions.some(
    (action) => 'evicted' in action && action.node === address && action.at >= cordonedAt && action.at <= now,
  );
}

function findLastServiceRestart(
  { restarts: all, now }: WorldHistory,
  address: string,
  bootedAt: number,
): ObservedRestart | null {
  const last = all.findLast((restart) => restart.address === address && restart.at > bootedAt);
  if (!last) return null;
  const age = now - last.at;
  if (age >= restartDelaysMs.healthy) return { ...last, phase: 'healthy' };
  return { ...last, phase: age >= restartDelaysMs.started ? 'started' : 'waiting' };
}

/** Each restart changes the machine's status twice: to unready, and back to ready. */
function listRestartTimes({ restarts: all, now }: WorldHistory, address: string, bootedAt: number): readonly number[] {
  return all
    .filter((restart) => restart.address === address && restart.at > bootedAt)
    .flatMap(({ at }) => [at, at + restartDelaysMs.healthy].filter((moment) => moment <= now));
}

/** etcd is only stopped in order to leave the cluster, so its transitions are dropped once it has rejoined. */
function listTransitionsSinceBoot(
  bootedAt: number,
  { actions, history, faults, now }: WorldHistory,
  address: string,
): readonly ServiceTransition[] {
  const own = history.at(-1)?.members.find((membership) => membership.address === address);
  const isMember = own?.state === 'member' && !isFaultActive(faults, 'etcd-lost', address);
  const all = listServiceTransitions(actions, address, bootedAt, now);
  return isMember ? all.filter(({ service }) => service !== 'etcd') : all;
}

/** Leaves out services that crashed or were stopped, as the end of a timeout must not make them look healthy. */
function listTimeoutsSinceBoot(
  bootedAt: number,
  { actions, faults, now }: WorldHistory,
  address: string,
  transitions: readonly ServiceTransition[],
): NodeState['healthTimeouts'] {
  const isDown = (id: string): boolean =>
    (id === 'kubelet' && kubeletFaults.some((name) => isFaultActive(faults, name, address))) ||
    (transitions.findLast(({ service }) => service === id)?.phase ?? 'runs') !== 'runs';
  return listHealthTimeouts(actions).filter(
    ({ node, at, timedOut }) => node === address && at > bootedAt && at <= now && !isDown(timedOut),
  );
}

/** A start makes the machine unready and then ready again. A stop leaves it unready. */
function listTransitionTimes(transitions: readonly ServiceTransition[], now: number): readonly number[] {
  return transitions.flatMap(({ at, settledAt }) => [at, settledAt].filter((moment) => moment <= now));
}

/** Adds escape codes that try to colour, retitle and overwrite the terminal and to reverse the text direction. */
function makeMaliciousHostname(hostname: string): string {
  return `\u001b[31m${hostname}\u001b[0m\u001b]0;owned\u0007\r\u001b[2J\u202e\n${hostname}\u0000`;
}

/** Returns the times since the node's boot at which any of the named faults started or ended. */
function listFaultChangeTimes(
  history: readonly FaultPeriod[],
  names: readonly FaultName[],
  address: string,
  bootedAt: number,
): readonly number[] {
  const times: number[] = [];
  let before = '';
  for (const period of history) {
    const present = names.filter((name) => isFaultActive(period.faults, name, address)).join();
    if (present !== before && period.at > bootedAt && period.at !== times.at(-1)) times.push(period.at);
    before = present;
  }
  return times;
}

function toResourceRevision(bootedAt: number, times: readonly number[]): ResourceRevision {
  return { version: 1 + new Set(times).size, at: Math.max(bootedAt, ...times) };
}
