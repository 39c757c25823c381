import { getCurrentApps, listAllProblemApps } from '../domain/apps/summary.ts';
import type { Application, AppRecord } from '../domain/apps/types.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import { getLastList, getLoadError, loadingState } from '../domain/base/loaded.ts';
import type { Mute } from '../domain/base/mutes.ts';
import { type Sentence, withDetails } from '../domain/base/sentence.ts';
import { isUnresponsive } from '../domain/cluster/nodes/node.ts';
import type { HealthVerdict } from '../domain/cluster/status/health.ts';
import { getBootTime } from '../domain/cluster/status/transitions.ts';
import { includesProblem } from '../domain/doctor/causes/causes.ts';
import { toAppFacts } from '../domain/doctor/pods/app-facts.ts';
import { describeUnknownStorage } from '../domain/health/storage-checks.ts';
import { applyIncidentRecord, listMutesInForce } from '../domain/incidents/muting.ts';
import type { OutageDates } from '../domain/incidents/problem-parts.ts';
import { listProblems, type ProblemSources } from '../domain/problems/list-problems.ts';
import {
  type ClusterProblem,
  collectReasons,
  formatWithSubject,
  isAboutCluster,
  type NodeVerdict,
  type ProblemReason,
  toClusterVerdict,
  toNodeVerdict,
  toReportVerdict,
} from '../domain/problems/problems.ts';
import { toRunProblem } from '../domain/problems/unfinished-run.ts';
import { listUnreadStorage } from '../domain/storage/blockers.ts';
import type { ClusterState } from './cluster.ts';
import { selectFeedEvaluation, selectFullDiagnosis, selectLiveProblems } from './findings.ts';
import { describeLinkLoss, selectLinkLoss } from './link-loss.ts';
import { selectPendingBoots } from './pending-boots.ts';
import { selectPlannedAddresses } from './planned-nodes.ts';
import { memoize, memoizeStable, selectNodes } from './selectors.ts';
import { describeUnreadParts } from './unread-parts.ts';

const selectNodesByAddress = memoize(
  (nodes: ClusterState['nodes']) => new Map(selectNodes(nodes).map((node) => [node.address, node])),
);

/** A live view raises no alarm for a Kubernetes API that it never reaches, because many users have only the Talos API. */
function selectUnreadReasons(state: ClusterState): readonly Sentence[] {
  const { storage = loadingState, isKubernetesSlow, kubernetesNodes, isReport } = state;
  if (isReport) return describeUnreadParts(state);
  const isLate = kubernetesNodes.status === 'ok' && getLoadError(storage)?.kind === 'timeout';
  if (isLate || listUnreadStorage(storage).length > 0)
    return describeUnknownStorage(storage).map((text) => ({ short: 'the storage cannot be read', text }));
  return isKubernetesSlow ? [withDetails('Kubernetes is slow to respond, so its nodes and storage are unknown')] : [];
}

const listBrieflyDown = memoize((apps: AppRecord) =>
  [...apps.values()].filter(({ state, hasProblem, isFiller }) => state === 'down' && !hasProblem && !isFiller),
);

function selectFailingApps(state: ClusterState): readonly Application[] {
  const apps = getCurrentApps(state);
  const down = apps ? listBrieflyDown(apps) : [];
  return [...listAllProblemApps(state), ...down];
}

function selectRunProblem(state: ClusterState): ClusterProblem | null {
  const run = state.unfinishedRun;
  return run?.kind === 'abandoned' ? toRunProblem(run, selectNodes(state.nodes), selectPendingBoots(state)) : null;
}

export function toProblemSources(state: ClusterState): ProblemSources {
  const { statuses, starting, hiddenChains } = selectFeedEvaluation(state);
  const loss = selectLinkLoss(state);
  const apps = selectFailingApps(state);
  return {
    nodes: selectNodesByAddress(state.nodes),
    statuses,
    unread: selectUnreadReasons(state),
    chains: selectLiveProblems(state),
    mutedChains: hiddenChains,
    planned: selectPlannedAddresses(state),
    starting: new Set(starting.map(({ address }) => address)),
    apps,
    groups: state.round && apps.length > 0 ? selectFullDiagnosis(state, state.round.readings).groups : undefined,
    appFacts: toAppFacts(state.round?.readings ?? {}),
    upgrades: { upgraders: state.upgraders, now: state.clock },
    run: selectRunProblem(state),
    failedChecks: state.round?.failedChecks ?? [],
    linkLoss: loss && describeLinkLoss(loss),
  };
}

export const selectOutageDates =
  (state: ClusterState): OutageDates =>
  (address) => {
    const node = state.nodes.byId[address];
    if (node && !isUnresponsive(node)) return getBootTime(node);
    const host = toCanonicalHost(address);
    const object = getLastList(state.kubernetesNodes).find(({ addresses }) =>
      addresses.map(toCanonicalHost).includes(host),
    );
    return object && !object.ready ? (object.changedAt ?? null) : null;
  };

/** The one list that everything reports from. It keeps its identity while nothing in it changes. */
export const selectProblems = memoizeStable((state: ClusterState) => {
  const problems = listProblems(toProblemSources(state));
  const { incidents, clock: now } = state;
  return incidents && !state.isReport
    ? applyIncidentRecord(problems, incidents, { now, outageDates: selectOutageDates(state) })
    : problems;
});

export const selectMutesInForce = (state: ClusterState): readonly Mute[] =>
  state.incidents?.mutes.length ? listMutesInForce(state.incidents.mutes, selectProblems(state)) : [];

const getReasons = memoize(collectReasons);

export const selectReasons = (
  state: ClusterState,
  ...origins: readonly ProblemReason['origin'][]
): readonly ProblemReason[] => getReasons(selectProblems(state)).filter(({ origin }) => origins.includes(origin));

/** Returns one sentence for each reason that the machines and etcd do not report themselves. */
export const selectOtherHealthReasons = (state: ClusterState): readonly string[] =>
  selectReasons(state, 'data', 'rule', 'unread').map(formatWithSubject);

export type VerdictLookup = (address: string) => NodeVerdict;

const healthyVerdict = toNodeVerdict([]);
const unlistedVerdict: NodeVerdict = { ...healthyVerdict, health: 'unknown' };

const createVerdictLookup = memoize((problems: readonly ClusterProblem[]): VerdictLookup => {
  const ofNodes = getReasons(problems).filter(({ subject }) => subject.kind === 'node');
  const byAddress = Map.groupBy(ofNodes, ({ address }) => address);
  const verdicts = new Map([...byAddress].map(([address, own]) => [address, toNodeVerdict(own)]));
  return (address) => verdicts.get(address) ?? healthyVerdict;
});

/** For the listed nodes. The same function is returned until a problem changes. */
export const selectVerdictLookup = (state: ClusterState): VerdictLookup => createVerdictLookup(selectProblems(state));

/** While the link is lost, this is the last known verdict; see `withLinkLoss`. */
export const selectNodeVerdict = (state: ClusterState, address: string): NodeVerdict =>
  address in state.nodes.byId ? selectVerdictLookup(state)(address) : unlistedVerdict;

const getClusterVerdict = memoize(toClusterVerdict);
const getReportVerdict = memoize(toReportVerdict);

export const selectClusterVerdict = (state: ClusterState): HealthVerdict =>
  (state.isReport ? getReportVerdict : getClusterVerdict)(selectProblems(state));

/** Says why machines look unhealthy although the doctor finds no problem: they are starting, or it is muted. */
export const selectExcuse = memoize((state: ClusterState): { kind: 'starting' | 'muted'; count: number } | null => {
  const problems = selectProblems(state).filter(isAboutCluster);
  if (
    problems.some(({ finding, mutedBy }) => finding && !mutedBy) ||
    problems.every(({ severity }) => severity === 'unknown')
  )
    return null;
  const { starting, hiddenChains } = selectFeedEvaluation(state);
  const count = starting.filter(({ address }) => selectNodeVerdict(state, address).health !== 'healthy').length;
  if (count > 0) return { kind: 'starting', count };
  const mutedCount = hiddenChains.filter(includesProblem).length + problems.filter(({ mutedBy }) => mutedBy).length;
  return problems.some(({ excuse }) => excuse === 'muted') ? { kind: 'muted', count: mutedCount } : null;
});
