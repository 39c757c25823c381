import { listProblemApps } from '../domain/apps/summary.ts';
import type { Application, AppRecord } from '../domain/apps/types.ts';
import { formatStaleAge } from '../domain/base/age.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import type { ClusterState } from './cluster.ts';
import { selectVerdictLookup } from './problems.ts';
import { memoize, selectEtcd, selectEtcdDoubt, selectStaleNodeAges } from './selectors.ts';

/** Null stands for unknown. */
export interface ReadyCount {
  readonly ready: number | null;
  readonly total: number | null;
}

const unknownCount: ReadyCount = { ready: null, total: null };

/** The age of the oldest data on which a node counts as healthy, if that is stale, as after a sleep. */
export function findHealthyDataAge(state: ClusterState): string | null {
  const getVerdict = selectVerdictLookup(state);
  const times = Object.keys(selectStaleNodeAges(state))
    .filter((address) => address in state.nodes.byId && getVerdict(address).health === 'healthy')
    .flatMap((address) => state.answeredAt[address] ?? []);
  return times.length === 0 ? null : formatStaleAge(Math.min(...times), state.clock);
}

export function countReadyNodes(state: ClusterState): ReadyCount {
  const getVerdict = selectVerdictLookup(state);
  const healths = state.nodes.ids.map((address) => getVerdict(address).health);
  const isUnknown =
    state.linkOutage || findHealthyDataAge(state) !== null || healths.every((health) => health === 'unknown');
  const ready = healths.filter((health) => health === 'healthy').length;
  return { ready: isUnknown ? null : ready, total: healths.length || null };
}

const listCountedApps = memoize((record: AppRecord) => {
  const counted = [...record.values()].filter(({ isFiller }) => !isFiller);
  return { down: counted.filter(({ state }) => state === 'down'), total: counted.length };
});

/** An application is ready unless it is down or in trouble. A pod that only moves is no trouble. */
export function listUnreadyApps(state: ClusterState): readonly Application[] {
  if (state.apps?.status !== 'ok') return [];
  const degraded = listProblemApps(state).filter((app) => app.state !== 'down' && !app.isFiller);
  return [...listCountedApps(state.apps.value).down, ...degraded];
}

export function countReadyApps(state: ClusterState): ReadyCount {
  const record = state.apps && getLastValue(state.apps);
  if (!record) return unknownCount;
  const { total } = listCountedApps(record);
  if (state.linkOutage || state.apps?.status !== 'ok') return { ready: null, total };
  return { ready: total - listUnreadyApps(state).length, total };
}

export function countReadyVoters(state: ClusterState): ReadyCount {
  const { members, quorum, list, isPending, notAllowed, alarms } = selectEtcd(state);
  if (!members || notAllowed) return unknownCount;
  // Without quorum and the member list, the count is a guess.
  const isDoubted = quorum?.held ? selectEtcdDoubt(state) !== null : list !== 'read';
  const isUnknown = state.linkOutage || isPending || !quorum || isDoubted;
  const voters = members.filter(({ learner }) => !learner);
  // A member with an alarm still votes, but it is not OK.
  const ready = voters.filter(({ id, healthy }) => healthy && !alarms?.some(({ memberId }) => memberId === id)).length;
  return { ready: isUnknown ? null : ready, total: voters.length };
}
