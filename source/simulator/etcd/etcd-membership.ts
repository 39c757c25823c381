import type { BootstrapAction } from '../bare/life-cycle-actions.ts';
import type { EtcdMembership, FaultPeriod, RecordedAction, TimeInterval } from '../cluster/actions.ts';
import type { ActiveFault } from '../cluster/fault-catalogue.ts';
import { getReachability, isFaultActive } from '../cluster/faults.ts';
import { parseMinorVersion, type Scenario } from '../cluster/scenario.ts';
import { seededHex } from '../seeded-random.ts';

export function getInitialMemberships({ nodes, bare, faults, startedAt }: Scenario): readonly EtcdMembership[] {
  const state = bare === undefined ? 'member' : 'removed';
  const members = nodes.flatMap(({ address, etcdMemberId: id }): readonly EtcdMembership[] =>
    id === null ? [] : [{ address, id, state, stale: [] }],
  );
  return faults.some(({ name }) => name === 'quorum-lost') ? withQuorumLost(members, startedAt) : members;
}

/** Only the first control plane still has its data. */
const withQuorumLost = (members: readonly EtcdMembership[], at: number): readonly EtcdMembership[] =>
  members.map((membership, index) => (index === 0 ? membership : { ...applyWipe(membership, at), isLost: true }));

function withDataRecovered(membership: EtcdMembership): EtcdMembership {
  const [id] = membership.stale;
  return !membership.isLost || id === undefined
    ? membership
    : { address: membership.address, id, state: 'member', stale: [] };
}

/** Returns the same array if nothing changes. @param faults - the faults that are active after the action */
export function applyActionToMembers(
  before: readonly EtcdMembership[],
  action: RecordedAction,
  faults: readonly ActiveFault[],
  scenario: Scenario,
): readonly EtcdMembership[] {
  if ('fault' in action && action.fault === 'quorum-lost') return withQuorumLost(before, action.at);
  const isOver = 'clear' in action && ['quorum-lost', 'all'].includes(action.clear);
  const current = isOver ? before.map(withDataRecovered) : before;
  const changed = current.map((membership) =>
    joinIfPossible(applyActionToMember(membership, action, current, faults), { members: current, faults }, scenario),
  );
  return changed.every((membership, at) => membership === before[at]) ? before : changed;
}

/** In a list of wiped labels, this stands for only etcd's data within EPHEMERAL. */
export const etcdWipeLabel = 'ETCD';

function applyActionToMember(
  membership: EtcdMembership,
  action: RecordedAction,
  before: readonly EtcdMembership[],
  faults: readonly ActiveFault[],
): EtcdMembership {
  if ('bootstrapped' in action) return applyBootstrap(membership, action, before, faults);
  if ('removedMember' in action) return withoutMember(membership, action.removedMember);
  const isWiped =
    'wiped' in action &&
    action.node === membership.address &&
    ['EPHEMERAL', etcdWipeLabel].some((label) => action.wiped.includes(label));
  return isWiped ? applyWipe(membership, action.at) : removeOldMember(membership, before, faults);
}

/** A running machine without etcd's data removes the member with its name, if the others have a quorum (`addMember`). */
function removeOldMember(
  membership: EtcdMembership,
  members: readonly EtcdMembership[],
  faults: readonly ActiveFault[],
): EtcdMembership {
  if (
    membership.state !== 'waits' ||
    membership.stale.length === 0 ||
    getReachability(faults, membership.address) !== 'answers'
  )
    return membership;
  if (notRunningFaults.some((name) => isFaultActive(faults, name, membership.address))) return membership;
  return listRunningVoters({ faults, members }) === null ? membership : { ...membership, stale: [] };
}

/**
 * If an etcd cluster is already running, the bootstrapped node forms a separate one and counts as removed. If none is
 * running, the old cluster's members are no longer listed anywhere.
 */
function applyBootstrap(
  membership: EtcdMembership,
  { node, isBroken, restored }: BootstrapAction,
  before: readonly EtcdMembership[],
  faults: readonly ActiveFault[],
): EtcdMembership {
  const responding = before.filter(
    ({ address, state }) => state === 'member' && getReachability(faults, address) === 'answers',
  );
  // A restored etcd is the only one that works, unless the old members have a quorum.
  const canOthersWork = restored === undefined || listRunningVoters({ faults, members: before }) !== null;
  const hasOthers = responding.some(({ address }) => canOthersWork || address === node);
  if (membership.address !== node) {
    if (hasOthers) return membership;
    // A member that is down comes back with the data of a cluster that no longer exists.
    return { ...membership, state: membership.state === 'member' ? 'stranded' : membership.state, stale: [] };
  }
  if (membership.state !== 'waits') return membership;
  return hasOthers || isBroken ? { ...membership, state: 'removed' } : { ...membership, state: 'member', stale: [] };
}

/** Returns when etcd was last restored from a snapshot, in ms since the epoch, or 0 if it never was. */
export const getLastRestoreTime = (actions: readonly RecordedAction[], now: number): number =>
  actions.findLast((action) => 'restored' in action && action.at <= now)?.at ?? 0;

function withoutMember(membership: EtcdMembership, id: string): EtcdMembership {
  if (membership.state === 'member' && membership.id === id) return { ...membership, state: 'removed' };
  return membership.stale.includes(id)
    ? { ...membership, stale: membership.stale.filter((other) => other !== id) }
    : membership;
}

function applyWipe({ address, id, state, stale }: EtcdMembership, at: number): EtcdMembership {
  const digits = [1, 2].map((part) => seededHex(address, at, part));
  return {
    address,
    id: digits.join(''),
    state: 'waits',
    stale: state === 'member' ? [...stale, id] : stale,
  };
}

const notRunningFaults = ['booting', 'rebooting', 'resetting', 'shutting-down', 'clock-off'] as const;

/** With any of these faults, the node is not a member or has no vote. */
const nonVotingFaults = ['etcd-learner', 'etcd-lost', 'etcd-not-joining'] as const;

/**
 * Up to 3.6.10, etcd adds a member only while it is connected to every voter (etcdserver, mayAddMember). The simulated
 * etcd is 3.6.5 if the cluster began with a Talos older than 1.14.
 */
function acceptsNewMember(
  { faults, members }: Pick<FaultPeriod, 'faults' | 'members'>,
  { nodes }: Scenario,
  address: string,
): boolean {
  if (nodes.every(({ talosVersion }) => parseMinorVersion(talosVersion) >= 14)) return true;
  const others = members.filter((membership) => membership.address !== address);
  return others.every(
    (membership) =>
      membership.stale.length === 0 && (!isVoter(membership, faults) || isEtcdRunning(membership, faults)),
  );
}

/** Talos adds the member once its machine runs, no stale member has its address, and a cluster exists. */
function joinIfPossible(
  membership: EtcdMembership,
  period: Pick<FaultPeriod, 'faults' | 'members'>,
  scenario: Scenario,
): EtcdMembership {
  if (membership.state !== 'waits' || membership.stale.length > 0) return membership;
  const { faults, members: all } = period;
  const isRunning =
    getReachability(faults, membership.address) === 'answers' &&
    !notRunningFaults.some((name) => isFaultActive(faults, name, membership.address));
  const hasOthers = all.some(({ address, state }) => address !== membership.address && state === 'member');
  return isRunning && hasOthers && acceptsNewMember(period, scenario, membership.address)
    ? { ...membership, state: 'member' }
    : membership;
}

export interface SimulatedRaftState {
  /** The leader's member ID, or null without quorum. */
  readonly leader: string | null;
  readonly term: number;
  /** The raft index does not advance while there is no quorum. */
  readonly index: number;
  /** Lists the periods without quorum since the cluster was bootstrapped, oldest first. */
  readonly leaderless: readonly TimeInterval[];
}

/** The term and index are those of the recordings at the scenario's start. `rate` is in entries per second. */
const raftBaseline = { term: 7, index: 1_284_249, rate: 8 };

export function computeRaftState(history: readonly FaultPeriod[], now: number): SimulatedRaftState {
  let leader: string | null = null;
  let { term } = raftBaseline;
  let entries = 0;
  const leaderless: TimeInterval[] = [];
  for (const [at, period] of history.entries()) {
    const voters = listRunningVoters(period);
    const next = electLeader(leader, listLeaderCandidates(voters, leader, period));
    if (at > 0 && next && next !== leader) term += 1;
    leader = next;
    const until = history[at + 1]?.at ?? Number.POSITIVE_INFINITY;
    const open = leaderless.at(-1);
    if (leader === null && period.members.some(({ state }) => state === 'member')) {
      if (open?.to === period.at) leaderless[leaderless.length - 1] = { ...open, to: until };
      else leaderless.push({ from: period.at, to: until });
    }
    if (leader) entries += (((history[at + 1]?.at ?? now) - period.at) / 1000) * raftBaseline.rate;
  }
  // The actions of one moment are applied in turn, and nobody can see the states between them.
  const lasting = leaderless.filter(({ from, to }) => from < to);
  return { leader, term, index: raftBaseline.index + Math.floor(entries), leaderless: lasting };
}

/** A leader that forfeits its leadership is excluded, unless it is the only voter. */
function listLeaderCandidates(
  voters: readonly string[] | null,
  leader: string | null,
  { forfeit, members }: FaultPeriod,
): readonly string[] | null {
  const forfeitingId = members.find(({ address }) => address === forfeit)?.id;
  if (!voters || !forfeitingId || forfeitingId !== leader) return voters;
  const others = voters.filter((voter) => voter !== forfeitingId);
  return others.length > 0 ? others : voters;
}

/** A leader stays as long as it is running. Without quorum there is no leader. */
function electLeader(leader: string | null, voters: readonly string[] | null): string | null {
  return leader && voters?.includes(leader) ? leader : (voters?.[0] ?? null);
}

const isVoter = ({ address, state }: EtcdMembership, faults: readonly ActiveFault[]): boolean =>
  state === 'member' && !nonVotingFaults.some((name) => isFaultActive(faults, name, address));

const stoppingFaults = ['booting', 'shutting-down', 'resetting', 'reboot-hangs'] as const;

const isEtcdRunning = ({ address }: EtcdMembership, faults: readonly ActiveFault[]): boolean =>
  getReachability(faults, address) === 'answers' &&
  !stoppingFaults.some((name) => isFaultActive(faults, name, address));

/** Returns the running voters' IDs, or null without quorum. Stale members raise the quorum but never run. */
function listRunningVoters({ faults, members }: Pick<FaultPeriod, 'faults' | 'members'>): readonly string[] | null {
  const voters = members.filter((membership) => isVoter(membership, faults));
  const count = voters.length + members.flatMap(({ stale }) => stale).length;
  const running = voters.filter((membership) => isEtcdRunning(membership, faults));
  if (running.length < Math.floor(count / 2) + 1) return null;
  return running.map(({ id }) => id);
}

/** Talos takes this long to notice that etcd no longer passes its health check. */
const healthCheckDelayMs = 8000;

/**
 * Returns the periods in which running members fail their health check for lack of a leader. Real machines behave this
 * way but some recorded ones did not, so this applies only with `life` on.
 */
export const listUnhealthyPeriods = ({ leaderless }: SimulatedRaftState, now: number): readonly TimeInterval[] =>
  leaderless
    .map(({ from, to }) => ({ from: from + healthCheckDelayMs, to }))
    .filter(({ from, to }) => from < to && from <= now);
