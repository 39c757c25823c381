import type { Action, Membership, Period, Stretch } from './actions.ts';
import type { BootstrapAction } from './bare/configure.ts';
import type { ActiveFault } from './fault-catalogue.ts';
import { holds, reachability } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { seeded } from './seeded.ts';

export function declaredMembers({ nodes, bare, faults, startedAt }: Scenario): readonly Membership[] {
  const state = bare === undefined ? 'member' : 'removed';
  const members = nodes.flatMap(({ address, etcdMemberId: id }): readonly Membership[] =>
    id === null ? [] : [{ address, id, state, stale: [] }],
  );
  return faults.some(({ name }) => name === 'quorum-lost') ? withoutQuorum(members, startedAt) : members;
}

/** Only the first control plane still has its data. */
const withoutQuorum = (members: readonly Membership[], at: number): readonly Membership[] =>
  members.map((one, index) => (index === 0 ? one : { ...afterWipe(one, at), isLost: true }));

function withOldData(one: Membership): Membership {
  const [id] = one.stale;
  return !one.isLost || id === undefined ? one : { address: one.address, id, state: 'member', stale: [] };
}

/** Returns the same array if nothing changes. @param faults - the faults that are active after the action */
export function membersAfter(
  before: readonly Membership[],
  action: Action,
  faults: readonly ActiveFault[],
): readonly Membership[] {
  if ('fault' in action && action.fault === 'quorum-lost') return withoutQuorum(before, action.at);
  const isOver = 'clear' in action && ['quorum-lost', 'all'].includes(action.clear);
  const current = isOver ? before.map(withOldData) : before;
  const changed = current.map((one) => joined(afterAction(one, action, current, faults), current, faults));
  return changed.every((one, at) => one === before[at]) ? before : changed;
}

/** In a list of wiped labels, this stands for only etcd's data within EPHEMERAL. */
export const etcdData = 'ETCD';

function afterAction(
  one: Membership,
  action: Action,
  before: readonly Membership[],
  faults: readonly ActiveFault[],
): Membership {
  if ('bootstrapped' in action) return bootstrapped(one, action, before, faults);
  if ('removedMember' in action) return withoutMember(one, action.removedMember);
  const isWiped =
    'wiped' in action &&
    action.node === one.address &&
    ['EPHEMERAL', etcdData].some((label) => action.wiped.includes(label));
  return isWiped ? afterWipe(one, action.at) : one;
}

/**
 * If a cluster already exists, the bootstrapped node starts a separate one and is lost to the first. Otherwise the old
 * cluster's members are no longer listed anywhere.
 */
function bootstrapped(
  one: Membership,
  { node, isBroken }: BootstrapAction,
  before: readonly Membership[],
  faults: readonly ActiveFault[],
): Membership {
  const hasOthers = before.some(
    ({ address, state }) => state === 'member' && reachability(faults, address) === 'answers',
  );
  if (one.address !== node) {
    if (hasOthers) return one;
    // A member that is down comes back with the data of a cluster that no longer exists.
    return { ...one, state: one.state === 'member' ? 'stranded' : one.state, stale: [] };
  }
  if (one.state !== 'waits') return one;
  return hasOthers || isBroken ? { ...one, state: 'removed' } : { ...one, state: 'member', stale: [] };
}

/** Returns when etcd was last restored from a snapshot, in ms since the epoch, or 0 if it never was. */
export const restoredAt = (actions: readonly Action[], now: number): number =>
  actions.findLast((action) => 'restored' in action && action.at <= now)?.at ?? 0;

function withoutMember(one: Membership, id: string): Membership {
  if (one.state === 'member' && one.id === id) return { ...one, state: 'removed' };
  return one.stale.includes(id) ? { ...one, stale: one.stale.filter((other) => other !== id) } : one;
}

function afterWipe({ address, id, state, stale }: Membership, at: number): Membership {
  const digits = [1, 2].map((part) => seeded(address, at, part).toString(16).padStart(8, '0'));
  return {
    address,
    id: digits.join(''),
    state: 'waits',
    stale: state === 'member' ? [...stale, id] : stale,
  };
}

const notRunning = ['booting', 'rebooting', 'resetting', 'shutting-down', 'clock-off'] as const;

/** With any of these faults, the node is not a member or has no vote. */
const voteless = ['etcd-learner', 'etcd-lost', 'etcd-not-joining'] as const;

/** Talos adds the member once its machine runs, no stale member has its address, and a cluster exists. */
function joined(one: Membership, all: readonly Membership[], faults: readonly ActiveFault[]): Membership {
  if (one.state !== 'waits' || one.stale.length > 0) return one;
  const runs =
    reachability(faults, one.address) === 'answers' && !notRunning.some((name) => holds(faults, name, one.address));
  const hasOthers = all.some(({ address, state }) => address !== one.address && state === 'member');
  return runs && hasOthers ? { ...one, state: 'member' } : one;
}

export interface EtcdState {
  /** This is the leader's member ID, or null without quorum. */
  readonly leader: string | null;
  readonly term: number;
  /** The raft index does not advance while there is no quorum. */
  readonly index: number;
  /** Lists the periods without quorum since the cluster was bootstrapped, oldest first. */
  readonly leaderless: readonly Stretch[];
}

/** The term and index are those of the recordings at the scenario's start. `rate` is in entries per second. */
const raft = { term: 7, index: 1_284_249, rate: 8 };

export function etcdState(history: readonly Period[], now: number): EtcdState {
  let leader: string | null = null;
  let { term } = raft;
  let entries = 0;
  const leaderless: Stretch[] = [];
  for (const [at, period] of history.entries()) {
    const voters = runningVoters(period);
    const next = electLeader(leader, successors(voters, leader, period));
    if (at > 0 && next && next !== leader) term += 1;
    leader = next;
    const until = history[at + 1]?.at ?? Number.POSITIVE_INFINITY;
    const open = leaderless.at(-1);
    if (leader === null && period.members.some(({ state }) => state === 'member')) {
      if (open?.to === period.at) leaderless[leaderless.length - 1] = { ...open, to: until };
      else leaderless.push({ from: period.at, to: until });
    }
    if (leader) entries += (((history[at + 1]?.at ?? now) - period.at) / 1000) * raft.rate;
  }
  return { leader, term, index: raft.index + Math.floor(entries), leaderless };
}

/** A leader that forfeits its leadership is excluded, unless it is the only voter. */
function successors(
  voters: readonly string[] | null,
  leader: string | null,
  { forfeit, members }: Period,
): readonly string[] | null {
  const left = members.find(({ address }) => address === forfeit)?.id;
  if (!voters || !left || left !== leader) return voters;
  const others = voters.filter((voter) => voter !== left);
  return others.length > 0 ? others : voters;
}

/** A leader stays as long as it is running. Without quorum there is no leader. */
function electLeader(leader: string | null, voters: readonly string[] | null): string | null {
  return leader && voters?.includes(leader) ? leader : (voters?.[0] ?? null);
}

/** Returns member IDs, or null if too few voters run for quorum. Stale members count but never run. */
function runningVoters({ faults, members }: Period): readonly string[] | null {
  const isVoter = ({ address, state }: Membership) =>
    state === 'member' && !voteless.some((name) => holds(faults, name, address));
  const voters = members.filter(isVoter);
  const count = voters.length + members.flatMap(({ stale }) => stale).length;
  const running = voters.filter(
    ({ address }) =>
      reachability(faults, address) === 'answers' &&
      !(['booting', 'shutting-down', 'resetting', 'reboot-hangs'] as const).some((name) =>
        holds(faults, name, address),
      ),
  );
  if (running.length < Math.floor(count / 2) + 1) return null;
  return running.map(({ id }) => id);
}

/** Talos takes this long to notice that etcd no longer passes its health check. */
const noticed = 8000;

/**
 * Returns when the running members were unhealthy, as recorded on real machines. The machines in the other recordings
 * did not notice, so this applies only with `life` on.
 */
export const unhealthyTimes = ({ leaderless }: EtcdState, now: number): readonly Stretch[] =>
  leaderless.map(({ from, to }) => ({ from: from + noticed, to })).filter(({ from, to }) => from < to && from <= now);
