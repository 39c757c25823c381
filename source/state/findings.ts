import { isDeepStrictEqual } from 'node:util';
import { getCurrentApps, listAllProblemApps, listAppsWithSurplus } from '../domain/apps/summary.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import { getLastList, loadingState } from '../domain/base/loaded.ts';
import { mapChangesToNodes } from '../domain/cluster/history/history.ts';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { getImpliedHealth } from '../domain/cluster/status/finding-kinds.ts';
import type { CauseWithEffects } from '../domain/doctor/causes/causes.ts';
import { includesProblem } from '../domain/doctor/causes/causes.ts';
import { withLeads } from '../domain/doctor/causes/finding-groups.ts';
import { isGivenUp } from '../domain/doctor/causes/last-run.ts';
import type { DiagnosedCluster } from '../domain/doctor/checks.ts';
import { listChainFindings, mergeConfirmedFindings } from '../domain/doctor/confirmation.ts';
import { type Diagnosis, diagnoseCluster } from '../domain/doctor/diagnose.ts';
import type { DiagnosedNode } from '../domain/doctor/diagnosed-node.ts';
import { type Evaluation, evaluateCluster } from '../domain/doctor/evaluate.ts';
import type { DoctorFinding } from '../domain/doctor/finding.ts';
import { getFindingId } from '../domain/doctor/finding.ts';
import type { LeftPod } from '../domain/doctor/kubernetes/drain-leftovers.ts';
import { listLeftPods } from '../domain/doctor/kubernetes/drain-leftovers.ts';
import { isCorePod } from '../domain/doctor/pods/system-pods.ts';
import { isMemoryFull } from '../domain/tabs/diagnostics.ts';
import type { PodWarning } from '../domain/tabs/pods.ts';
import { isTakenDownByOther } from '../domain/upgraders/outside-upgrade.ts';
import type { ClusterState, DoctorReadings } from './cluster.ts';
import { memoize, memoizeStable, selectEtcd, selectMembers, selectNodes } from './selectors.ts';

const listCorePodWarnings = (state: ClusterState): readonly PodWarning[] =>
  listAllProblemApps(state).flatMap(({ pods }) => pods.flatMap(({ id, warnings }) => (isCorePod(id) ? warnings : [])));

const memoizedLeftPods = memoize(listLeftPods);

export function selectLeftPods(state: ClusterState): readonly LeftPod[] {
  const apps = getCurrentApps(state);
  return apps ? memoizedLeftPods(apps) : [];
}

const getUnreadDetail: DiagnosedNode['getReading'] = () => loadingState;

/** Converts the live view's data into the input of the doctor's rules. The doctor adds its own readings later. */
export function toDoctorInput(cluster: ClusterState): DiagnosedCluster {
  const members = new Map(selectMembers(cluster).map((member) => [member.address, member]));
  const etcd = selectEtcd(cluster);
  // If two Node objects have the same address, the first one wins.
  const objects = new Map(
    getLastList(cluster.kubernetesNodes)
      .toReversed()
      .flatMap((machine) => machine.addresses.map((address) => [toCanonicalHost(address), machine] as const)),
  );
  // Without a quorum, nothing can update a Node, although an API server may still serve it.
  const isObjectStale =
    cluster.kubernetesNodes.status !== 'ok' || cluster.isKubernetesLost === true || etcd.quorum?.held === false;
  const isAnyNodeReady = getLastList(cluster.kubernetesNodes).some(({ ready }) => ready);
  const diagnosedNodes = selectNodes(cluster.nodes).map((node): DiagnosedNode => {
    const object = objects.get(toCanonicalHost(node.address));
    const member = members.get(node.address);
    return {
      node,
      now: cluster.clock,
      getReading: getUnreadDetail,
      member,
      etcd,
      isAnyNodeReady,
      ...(object && { object }),
      ...(isObjectStale && { isObjectStale }),
      ...(isGivenUp(node, cluster.lastRun) && { isGivenUp: true }),
      ...(isTakenDownByOther(node, cluster.outsideUpgrade) && { isTakenDownByOther: true }),
    };
  });
  return {
    now: cluster.clock,
    accessFailure: cluster.accessFailure,
    endpoints: cluster.endpoints,
    talosconfigNodes: cluster.talosconfigNodes,
    certificateNotAfter: cluster.certificateNotAfter,
    diagnosedNodes,
    etcd,
    etcdMembers: getLastList(cluster.etcdMembers),
    machines: cluster.kubernetesNodes,
    isKubernetesLost: cluster.isKubernetesLost,
    isCheckingApi: cluster.isCheckingApi,
    isReport: cluster.isReport,
    warnings: loadingState,
    corePodWarnings: listCorePodWarnings(cluster),
    leftPods: selectLeftPods(cluster),
    lastRun: cluster.lastRun,
    upgraders: cluster.upgraders,
    outsideUpgrade: cluster.outsideUpgrade,
    storage: cluster.storage ?? loadingState,
    changes: [],
    kubernetesRollback: null,
  };
}

export function toFullDoctorInput(
  cluster: ClusterState,
  { getNodeReadings, ...read }: DoctorReadings,
): DiagnosedCluster {
  const input = toDoctorInput(cluster);
  return {
    ...input,
    ...read,
    diagnosedNodes: input.diagnosedNodes.map((diagnosed) => ({ ...diagnosed, ...getNodeReadings(diagnosed.node) })),
    changes: mapChangesToNodes(read.changes ?? [], selectNodes(cluster.nodes)),
    apps: getCurrentApps(cluster),
    problemApps: listAllProblemApps(cluster),
    appsWithSurplus: listAppsWithSurplus(cluster),
  };
}

/** Drops a node's changing CPU and memory samples. The rules only need to know if memory is full or a read failed. */
const toProblemCacheKey = memoize(({ facts: { cpu, memory, ...facts }, ...node }: NodeRecord) => {
  const isFine = memory.status === 'ok' && !isMemoryFull(memory.value.usedBytes, memory.value.totalBytes);
  return [{ ...node, cpuPercent: null, shown: null }, facts, cpu.status, isFine || memory];
});

const cachedByContext = new Map<string, { readonly from: readonly unknown[]; readonly evaluation: Evaluation }>();

/** Evaluates only what the nodes and Kubernetes report. What that shows needs no confirmation. */
export const selectFeedEvaluation = memoize((state: ClusterState): Evaluation => {
  // The result is cached: the rules are slow with many nodes, and most state changes are only load and timing data.
  const { etcdMembers, kubernetesNodes, storage, accessFailure, certificateNotAfter, clock, mutedKinds } = state;
  const nodes = selectNodes(state.nodes).map(toProblemCacheKey);
  const from = [
    nodes,
    etcdMembers,
    selectEtcd(state),
    state.endpoints,
    state.talosconfigNodes,
    state.isCheckingApi,
    kubernetesNodes,
    state.isKubernetesLost,
    storage,
    accessFailure,
    certificateNotAfter,
    clock,
    mutedKinds,
    state.isReport,
    state.lastRun,
    state.outsideUpgrade,
    listCorePodWarnings(state),
    selectLeftPods(state),
  ];
  const cached = cachedByContext.get(state.context);
  const evaluation =
    cached && isDeepStrictEqual(cached.from, from)
      ? cached.evaluation
      : evaluateCluster(toDoctorInput(state), mutedKinds ?? []);
  cachedByContext.set(state.context, { from, evaluation });
  return evaluation;
});

const listProblemChains = memoize(({ open }: Evaluation) => open.filter(includesProblem));

const selectReportedChains = (state: ClusterState) => listProblemChains(selectFeedEvaluation(state));

export const selectReportedIds = (state: ClusterState): ReadonlySet<string> =>
  new Set(selectReportedChains(state).flatMap(listChainFindings).map(getFindingId));

const selectAllProblemApps = memoizeStable(listAllProblemApps);

const fullByContext = new Map<string, { readonly from: readonly unknown[]; readonly diagnosis: Diagnosis }>();

/** Runs the rules on all readings, but not again if only the load has changed. */
export function selectFullDiagnosis(state: ClusterState, readings: DoctorReadings): Diagnosis {
  const from = [readings, selectFeedEvaluation(state), selectAllProblemApps(state)];
  const cached = fullByContext.get(state.context);
  if (cached?.from.every((input, index) => input === from[index])) return cached.diagnosis;
  const diagnosis = diagnoseCluster(toFullDoctorInput(state, readings), state.mutedKinds ?? []);
  fullByContext.set(state.context, { from, diagnosis });
  return diagnosis;
}

/** Returns every problem that is reported or confirmed, each with its effects. */
export const selectLiveProblems = memoize((state: ClusterState): readonly CauseWithEffects[] => {
  const problems = selectReportedChains(state);
  const { round } = state;
  if (!round || round.confirmed.size === 0) return problems;
  const { chains, groups } = selectFullDiagnosis(state, round.readings);
  const found = chains.flatMap(listChainFindings).map((finding) => withLeads(finding, groups));
  return mergeConfirmedFindings(
    problems,
    found.filter((finding) => round.confirmed.has(getFindingId(finding))),
  );
});

/** Returns the names of the nodes that the doctor finds too early to assess. */
export const selectStartingNodes = (state: ClusterState): readonly string[] =>
  state.round ? selectFullDiagnosis(state, state.round.readings).starting : [];

/** Returns the findings that affect health, ungrouped, for checks. Reports read `selectProblems` instead. */
export const selectFindings = memoize((state: ClusterState): readonly DoctorFinding[] =>
  selectLiveProblems(state)
    .flatMap(listChainFindings)
    .filter((finding) => getImpliedHealth(finding) !== 'healthy'),
);
