import type { Application } from '../../domain/apps/types.ts';
import {
  type HealthObservation,
  type NoticedChange,
  observeAppHealth,
  observeEtcdHealth,
  observeNodeHealth,
} from '../../domain/changes/health-observations.ts';
import {
  getChangeStartTime,
  getReportableTime,
  markReported,
  type TrackedChange,
  trackObservation,
} from '../../domain/changes/track-changes.ts';
import type { EtcdSummary } from '../../domain/cluster/etcd/etcd.ts';
import type { ClusterState } from '../cluster.ts';
import { memoize, selectEtcd, selectNodes, selectTroubledApps } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

/** The key is a node's address or "etcd". A value is null while that health is unknown. */
type HealthByKey = ReadonlyMap<string, HealthObservation | null>;

const getCachedNodeHealth = memoize(observeNodeHealth);

const getCachedHealthByKey = memoize((nodes: ClusterState['nodes']) =>
  memoize((etcd: EtcdSummary): HealthByKey => {
    const observations = selectNodes(nodes).map((node) => [node.address, getCachedNodeHealth(node)] as const);
    return new Map([...observations, ['etcd', observeEtcdHealth(etcd)]]);
  }),
);

/** Returns the same object as long as the nodes and etcd are unchanged. */
export const selectHealthByKey = (state: ClusterState): HealthByKey =>
  getCachedHealthByKey(state.nodes)(selectEtcd(state));

const addAppHealth = memoize((others: HealthByKey) =>
  memoize(
    (troubled: readonly Application[]): HealthByKey => new Map([...others, ['apps', observeAppHealth(troubled)]]),
  ),
);
const addUnseenApps = memoize((others: HealthByKey): HealthByKey => new Map([...others, ['apps', null]]));

/** They count as healthy until they are first seen, so that only trouble is news. */
const selectWithApps = (state: ClusterState): HealthByKey =>
  state.apps?.status === 'stale'
    ? addUnseenApps(selectHealthByKey(state))
    : addAppHealth(selectHealthByKey(state))(selectTroubledApps(state));

/** `wait` means to decide again shortly. `drop` means not to report a change that the user already knows of. */
export type ReportDecision = 'tell' | 'wait' | 'drop';

export interface ChangeReporterOptions {
  readonly cluster: Pick<ClusterStore, 'getState' | 'subscribe'>;
  /** A change must last this long before it is reported. */
  readonly steadyMs: number;
  /** Changes that follow within this time are reported together with the first one. */
  readonly gatherMs: number;
  /** The minimum time between two reports. */
  readonly pauseMs: number;
  /** Whether to report the first known state of a node that appears after the start. */
  readonly shouldReportNew: boolean;
  /** Called for each change that has lasted long enough. The key is a node's address or "etcd". */
  readonly decideReport: (key: string, change: NoticedChange) => ReportDecision;
  readonly notify: (changes: readonly NoticedChange[]) => void;
}

const recheckDelayMs = 10_000;

type TrackedHealth = Map<string, TrackedChange<HealthObservation>>;

/** A machine keeps its tracked state when its address changes. */
function rekeyMovedNodes(
  tracked: TrackedHealth,
  moved: ClusterState['moved'],
  observations: HealthByKey,
): TrackedHealth {
  const newKey = (key: string): string => {
    const next = moved[key];
    return next === undefined || observations.has(key) || tracked.has(next) ? key : next;
  };
  return new Map([...tracked].map(([key, followed]) => [newKey(key), followed]));
}

function updateTrackedHealth(
  tracked: TrackedHealth,
  observations: HealthByKey,
  at: number,
  steadyMs: number,
  reportsNew: boolean,
): TrackedHealth {
  const next = new Map<string, TrackedChange<HealthObservation>>();
  for (const key of new Set([...tracked.keys(), ...observations.keys()])) {
    const before = tracked.get(key);
    const observation = observations.get(key);
    // While the health is unknown, the previous state is kept.
    const followed = observation === null ? before : trackObservation(before, observation ?? null, at, steadyMs);
    if (!followed || (followed.now === null && followed.reported === null)) continue;
    next.set(key, before || reportsNew ? followed : markReported(followed));
  }
  return next;
}

/** Reports lasting changes to the nodes, etcd and applications after the initial state. Returns a function that stops this. */
export function reportHealthChanges(options: ChangeReporterOptions): () => void {
  const { cluster, steadyMs, gatherMs, pauseMs, shouldReportNew, decideReport, notify } = options;
  let lastObserved = selectWithApps(cluster.getState());
  let tracked = updateTrackedHealth(new Map(), lastObserved, Date.now(), steadyMs, false);
  /** This holds the time at which each postponed change is considered again. */
  const waiting = new Map<string, number>();
  let reportedAt = Number.NEGATIVE_INFINITY;
  let timer: NodeJS.Timeout | undefined;

  const scheduleReport = (): void => {
    clearTimeout(timer);
    const times = [...tracked].flatMap(([key, followed]) => {
      const from = getReportableTime(followed, steadyMs);
      return from === null ? [] : [Math.max(from + gatherMs, waiting.get(key) ?? 0)];
    });
    if (times.length === 0) return;
    const due = Math.max(Math.min(...times), reportedAt + pauseMs);
    timer = setTimeout(reportDue, Math.max(0, due - Date.now()));
  };

  /** Returns the change if it should be reported now. */
  const settle = (key: string, followed: TrackedChange<HealthObservation>, at: number): NoticedChange | null => {
    const change = { before: followed.reported, now: followed.now, since: getChangeStartTime(followed) };
    const decision = decideReport(key, change);
    if (decision === 'wait') {
      waiting.set(key, at + recheckDelayMs);
      return null;
    }
    waiting.delete(key);
    if (change.now === null) tracked.delete(key);
    else tracked.set(key, markReported(followed));
    return decision === 'tell' ? change : null;
  };

  const reportDue = (): void => {
    const at = Date.now();
    const due = [...tracked].filter(([, followed]) => (getReportableTime(followed, steadyMs) ?? at + 1) <= at);
    const changes = due.flatMap(([key, followed]) => settle(key, followed, at) ?? []);
    if (changes.length > 0) {
      reportedAt = at;
      notify(changes);
    }
    scheduleReport();
  };

  const unsubscribe = cluster.subscribe(() => {
    const state = cluster.getState();
    const observations = selectWithApps(state);
    if (observations === lastObserved) return;
    lastObserved = observations;
    const known = rekeyMovedNodes(tracked, state.moved, observations);
    tracked = updateTrackedHealth(known, observations, Date.now(), steadyMs, shouldReportNew);
    scheduleReport();
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}
