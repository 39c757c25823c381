import { type Action, isPull, type Membership, type Period, type Stretch } from './actions.ts';
import { clusterAt } from './bare/cluster.ts';
import { configuredWith, listConfigurationStates } from './configurations.ts';
import { etcdState, restoredAt, unhealthyTimes } from './etcd-members.ts';
import type { FaultName } from './fault-catalogue.ts';
import { holds, type Reachability, reachability } from './faults.ts';
import { installed } from './installed.ts';
import { restartDelaysMs, restarts, type ServiceRestart } from './life.ts';
import { periods, stretches } from './periods.ts';
import { getMachineReleases } from './releases.ts';
import type { Scenario, SimulatedNode } from './scenario.ts';
import { serviceCourses } from './service-actions.ts';
import type { Change, NodeState, ObservedRestart, ServiceTransition, World } from './world-state.ts';

/** The world is cached because many calls request it for the same time. */
let last: { readonly declared: Scenario; readonly world: World } | null = null;

export function worldAt(declared: Scenario, actions: readonly Action[], now: number): World {
  const isSame = last?.declared === declared && last.world.actions === actions && last.world.now === now;
  if (!last || !isSame) last = { declared, world: makeWorld(declared, actions, now) };
  return last.world;
}

function makeWorld(declared: Scenario, actions: readonly Action[], now: number): World {
  const scenario = clusterAt(declared, actions, now);
  const history = periods(scenario, actions, now);
  const faults = history.at(-1)?.faults ?? [];
  const undisturbed = restarts(scenario, now).filter((restart) => !isDisturbed(history, restart));
  const etcd = etcdState(history, now);
  const past = { scenario, actions, history, faults, now, restarts: undisturbed, etcd };
  const nodes = scenario.nodes.map((node) => nodeState(node, past));
  return {
    scenario,
    actions,
    history,
    faults,
    now,
    restarts: undisturbed,
    nodes,
    byName: new Map(nodes.flatMap((state) => [state.node.hostname, state.node.address].map((name) => [name, state]))),
    etcd,
    pulled: actions.filter(isPull).filter(({ at }) => at <= now),
  };
}

const disruptiveFaults: readonly FaultName[] = [
  ...(['service-failed', 'booting', 'rebooting', 'node-down'] as const),
  ...(['shutting-down', 'resetting', 'powered-off', 'maintenance'] as const),
];

function isDisturbed(history: readonly Period[], { at, address }: ServiceRestart): boolean {
  const faults = history.findLast((period) => period.at <= at)?.faults ?? [];
  return disruptiveFaults.some((name) => holds(faults, name, address));
}

const farBehind = 48_213;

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
const podsTake = 8000;

/** Returns the time in ms since the epoch, or null if the pods have been ready since the simulation started. */
export function podsReadyAt(
  { node: { role }, life }: Pick<NodeState, 'node' | 'life'>,
  { pace }: Scenario,
  bootFinishedAt: number | null,
): number | null {
  return life && role === 'controlplane' && bootFinishedAt !== null ? bootFinishedAt + podsTake * pace : null;
}

const isRebooting: readonly FaultName[] = ['rebooting', 'reboot-hangs'];

/** With any of these faults, the kubelet reports its node as not ready. */
const isUnready: readonly FaultName[] = ['not-ready', 'booting', 'cni-missing', 'image-missing', 'reboot-hangs'];

const awayWith: readonly FaultName[] = ['node-down', 'node-refused', 'node-blackholed', 'powered-off'];

interface Past extends Pick<World, 'scenario' | 'history' | 'faults' | 'now' | 'restarts' | 'etcd'> {
  readonly actions: readonly Action[];
}

const getIntervalEnd = (stretch: Stretch | null): number | null =>
  stretch && Number.isFinite(stretch.to) ? stretch.to : null;

function nodeState(original: SimulatedNode, past: Past): NodeState {
  const { scenario, actions, history, faults } = past;
  const { address } = original;
  const releases = getMachineReleases(original, actions, history, past.now);
  const membership = history.at(-1)?.members.find((one) => one.address === address) ?? null;
  const now = (name: FaultName) => holds(faults, name, address);
  const installedNode = { ...original, ...releases.running, etcdMemberId: membership?.id ?? null };
  const declared = { ...installedNode, extensions: getNodeExtensions(installedNode, now('extension-waits')) };
  const boots = stretches(history, 'booting', address);
  const boot = boots.at(-1) ?? null;
  const all = listConfigurationStates(
    address,
    actions,
    boots.map(({ from }) => from),
  );
  const standings = all.filter(({ at }) => at <= past.now);
  const node = configuredWith(declared, standings.at(-1)?.active ?? null);
  const bootedAt = boot?.from ?? node.bootedAt;
  const changes = (...names: FaultName[]) => changesSince(history, names, address, bootedAt);
  const kubeletFailed = now('service-failed');
  const courses = coursesSince(bootedAt, past, address);
  const withoutCluster = missingPart(scenario, past.now);
  const restart = kubeletFailed ? null : lastRestart(past, address, bootedAt);
  const etcdUnhealthy = unhealthySince(bootedAt, past, membership);
  const bootFinishedAt = getIntervalEnd(boot);
  const podsAt = podsReadyAt({ node, life: scenario.life }, scenario, bootFinishedAt) ?? bootedAt;
  return {
    node,
    declared,
    configHistory: standings,
    releases,
    hostname: now('garbage') ? hostile(node.hostname) : node.hostname,
    reachability: reachabilityNow(past, address),
    booting: now('booting'),
    rebooting: isRebooting.some(now) && !now('booting'),
    goingDown: goingDown(now),
    bootedAt,
    bootFinishedAt,
    arePodsStarting: past.now < podsAt,
    restart,
    life: scenario.life,
    serviceTransitions: courses,
    kubeletFailed,
    kubeletChangedAt: changes('service-failed').at(-1) ?? null,
    clockOff: now('clock-off'),
    cordoned: now('cordoned'),
    kubernetesReady: !isUnready.some(now) && withoutCluster === null,
    withoutCluster,
    learner: now('etcd-learner'),
    alarm: now('etcd-alarm'),
    defragmented: hasHappened(past, address, 'defragmented'),
    ...memberState(membership, { isLost: now('etcd-lost'), waits: now('etcd-not-joining') }),
    etcdUnhealthy,
    nodeDeleted: hasHappened(past, address, 'nodeDeleted', Math.max(bootedAt, restoredAt(actions, past.now))),
    drained:
      (now('cordoned') && isDrained(past, address)) ||
      hasHappened(past, address, 'wiped', restoredAt(actions, past.now)),
    raftLag: now('etcd-behind') ? farBehind : 0,
    installed: installed(node, faults),
    has: now,
    machineStatusChange: change(bootedAt, [
      ...changes('service-failed', 'booting', 'rebooting', 'shutting-down', 'resetting'),
      ...restartChanges(past, address, bootedAt),
      ...listTransitionTimes(courses, past.now),
      ...[podsAt, ...etcdUnhealthy.flatMap(({ from, to }) => [from, to])].filter(
        (at) => at > bootedAt && at <= past.now,
      ),
    ]),
    nodeStatusChange: change(bootedAt, changes('cordoned', 'not-ready', 'booting')),
    reachabilityChanges: changes(...awayWith),
  };
}

/** Other machines keep sending to a powered-off machine for this long, before scaling by `pace`. */
const missedFor = 20_000;

/** As recorded, packets to a powered-off machine are dropped at first, and later there is no route to it. */
function reachabilityNow({ scenario, history, faults, now }: Past, address: string): Reachability {
  const fromFaults = reachability(faults, address);
  if (fromFaults !== 'no-route' || !scenario.life || !holds(faults, 'powered-off', address)) return fromFaults;
  const since = stretches(history, 'powered-off', address).at(-1)?.from ?? now;
  return now - since < missedFor * scenario.pace ? 'blackholed' : fromFaults;
}

function unhealthySince(
  bootedAt: number,
  { scenario, etcd, now }: Past,
  membership: Membership | null,
): readonly Stretch[] {
  if (membership?.state === 'stranded') return [{ from: bootedAt, to: Number.POSITIVE_INFINITY }];
  const isMember = membership?.state === 'member' && missingPart(scenario, now) === null;
  if (!scenario.life || !isMember) return [];
  return unhealthyTimes(etcd, now).filter(({ from }) => from > bootedAt);
}

/** This is the time from the bootstrap until the first node is ready, before scaling by `pace`. */
const kubernetesTakes = 9000;

function missingPart({ bootstrappedAt, pace }: Scenario, now: number): NodeState['withoutCluster'] {
  if (bootstrappedAt === undefined) return null;
  if (bootstrappedAt === null) return 'etcd';
  return now < bootstrappedAt + kubernetesTakes * pace ? 'kubernetes' : null;
}

function goingDown(now: (name: FaultName) => boolean): NodeState['goingDown'] {
  if (now('booting')) return null;
  if (now('resetting')) return 'resetting';
  return now('shutting-down') ? 'shutting down' : null;
}

function memberState(
  membership: Membership | null,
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
function hasHappened(
  { actions, now }: Past,
  address: string,
  what: 'nodeDeleted' | 'wiped' | 'defragmented',
  since = 0,
): boolean {
  return actions.some((action) => what in action && action.node === address && action.at > since && action.at <= now);
}

/** Returns whether the node's pods have been evicted since it was cordoned. */
function isDrained({ actions, history, now }: Past, address: string): boolean {
  const cordonedAt = stretches(history, 'cordoned', address).at(-1)?.from ?? Number.POSITIVE_INFINITY;
  return actions.some(
    (action) => 'evicted' in action && action.node === address && action.at >= cordonedAt && action.at <= now,
  );
}

function lastRestart({ restarts: all, now }: Past, address: string, bootedAt: number): ObservedRestart | null {
  const last = all.findLast((restart) => restart.address === address && restart.at > bootedAt);
  if (!last) return null;
  const age = now - last.at;
  if (age >= restartDelaysMs.healthy) return { ...last, phase: 'healthy' };
  return { ...last, phase: age >= restartDelaysMs.started ? 'started' : 'waiting' };
}

/** Each restart changes the machine's status twice: to unready, and back to ready. */
function restartChanges({ restarts: all, now }: Past, address: string, bootedAt: number): readonly number[] {
  return all
    .filter((restart) => restart.address === address && restart.at > bootedAt)
    .flatMap(({ at }) => [at, at + restartDelaysMs.healthy].filter((moment) => moment <= now));
}

/** etcd is only stopped in order to leave the cluster, so its transitions are dropped once it has rejoined. */
function coursesSince(
  bootedAt: number,
  { actions, history, faults, now }: Past,
  address: string,
): readonly ServiceTransition[] {
  const own = history.at(-1)?.members.find((one) => one.address === address);
  const isMember = own?.state === 'member' && !holds(faults, 'etcd-lost', address);
  const all = serviceCourses(actions, address, bootedAt, now);
  return isMember ? all.filter(({ service }) => service !== 'etcd') : all;
}

/** A start makes the machine unready and then ready again. A stop leaves it unready. */
function listTransitionTimes(courses: readonly ServiceTransition[], now: number): readonly number[] {
  return courses.flatMap(({ at, settledAt }) => [at, settledAt].filter((moment) => moment <= now));
}

/** Adds escape codes that try to colour, retitle and overwrite the terminal and to reverse the text direction. */
function hostile(hostname: string): string {
  return `\u001b[31m${hostname}\u001b[0m\u001b]0;owned\u0007\r\u001b[2J\u202e\n${hostname}\u0000`;
}

/** Returns the times since the node's boot at which any of the named faults started or ended. */
function changesSince(
  history: readonly Period[],
  names: readonly FaultName[],
  address: string,
  bootedAt: number,
): readonly number[] {
  const times: number[] = [];
  let before = '';
  for (const period of history) {
    const present = names.filter((name) => holds(period.faults, name, address)).join();
    if (present !== before && period.at > bootedAt && period.at !== times.at(-1)) times.push(period.at);
    before = present;
  }
  return times;
}

function change(bootedAt: number, times: readonly number[]): Change {
  return { version: 1 + new Set(times).size, at: Math.max(bootedAt, ...times) };
}
