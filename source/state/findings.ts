import { isDeepStrictEqual } from 'node:util';
import { getCurrentApps, listTroubledApps } from '../domain/apps/summary.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import type { ReadingName } from '../domain/base/freshness.ts';
import { getLastList, getLoadError, type Loaded, loadingState } from '../domain/base/loaded.ts';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { type FindingName, getImpliedHealth } from '../domain/cluster/status/finding-kinds.ts';
import { getWorstHealth, type HealthVerdict } from '../domain/cluster/status/health.ts';
import type { CauseWithEffects } from '../domain/doctor/causes/causes.ts';
import { isGivenUp } from '../domain/doctor/causes/last-run.ts';
import { isAwaitingResponse } from '../domain/doctor/causes/unexplained.ts';
import { type DiagnosedCluster, findProblems } from '../domain/doctor/diagnose.ts';
import type { DiagnosedNode } from '../domain/doctor/diagnosed-node.ts';
import { listEtcdMemberProblems } from '../domain/doctor/etcd/etcd.ts';
import type { DoctorFinding } from '../domain/doctor/finding.ts';
import type { LeftPod } from '../domain/doctor/kubernetes/drain-leftovers.ts';
import { listLeftPods } from '../domain/doctor/kubernetes/drain-leftovers.ts';
import { isCorePod } from '../domain/doctor/pods/system-pods.ts';
import { describeUnknownStorage, listUnavailableData } from '../domain/health/storage-checks.ts';
import { listUnreadStorage } from '../domain/storage/blockers.ts';
import type { DataDamage } from '../domain/storage/types.ts';
import { isMemoryFull } from '../domain/tabs/diagnostics.ts';
import type { PodWarning } from '../domain/tabs/pods.ts';
import { isTakenDownByOther } from '../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from './cluster.ts';
import {
  memoize,
  selectEtcd,
  selectFullDisk,
  selectMachinesVerdict,
  selectMembers,
  selectNodeNameLookup,
  selectNodes,
  selectOwnVerdict,
  selectSilentNameServers,
  withLinkLoss,
} from './selectors.ts';
import { type ClusterStore, updateStore } from './store.ts';
import { withUpdatedNodes } from './updates.ts';

/** The gauges that show a problem, as the readings that the doctor would make. */
function selectGaugeReadings(state: ClusterState, address: string): Partial<Record<ReadingName, unknown>> {
  const disk = selectFullDisk(state, address);
  return { mounts: disk && [disk], nameServers: selectSilentNameServers(state, address) };
}

const listCorePodWarnings = (state: ClusterState): readonly PodWarning[] =>
  listTroubledApps(state).flatMap(({ pods }) => pods.flatMap(({ id, warnings }) => (isCorePod(id) ? warnings : [])));

const memoizedLeftPods = memoize(listLeftPods);

export function selectLeftPods(state: ClusterState): readonly LeftPod[] {
  const apps = getCurrentApps(state);
  return apps ? memoizedLeftPods(apps) : [];
}

/** Converts the live view's data into the input of the doctor's rules. The doctor adds its own readings later. */
export function toDoctorInput(cluster: ClusterState): DiagnosedCluster {
  const members = new Map(selectMembers(cluster).map((member) => [member.address, member]));
  const etcd = selectEtcd(cluster);
  // If two Node objects have the same address, the first one wins.
  const objects = new Map(
    getLastList(cluster.kubernetesNodes)
      .toReversed()
      .flatMap((one) => one.addresses.map((address) => [toCanonicalHost(address), one] as const)),
  );
  const diagnosedNodes = selectNodes(cluster.nodes).map((node): DiagnosedNode => {
    const object = objects.get(toCanonicalHost(node.address));
    const member = members.get(node.address);
    const gauges = selectGaugeReadings(cluster, node.address);
    const getDetail = (part: ReadingName) =>
      (gauges[part] ? { status: 'ok', value: gauges[part], at: cluster.clock } : loadingState) as Loaded<never>;
    return {
      node,
      now: cluster.clock,
      getDetail,
      member,
      etcd,
      ...(object && { object }),
      ...(isGivenUp(node, cluster.lastRun) && { isGivenUp: true }),
      ...(isTakenDownByOther(node, cluster.outsideUpgrade) && { isTakenDownByOther: true }),
    };
  });
  return {
    now: cluster.clock,
    accessFailure: cluster.accessFailure,
    endpoints: cluster.endpoints,
    certificateNotAfter: cluster.certificateNotAfter,
    diagnosedNodes,
    etcd,
    etcdMembers: getLastList(cluster.etcdMembers),
    machines: cluster.kubernetesNodes,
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

/** Drops a node's changing CPU and memory samples. The rules only need to know if memory is full or a read failed. */
const toProblemCacheKey = memoize(({ facts: { cpu, memory, ...facts }, ...node }: NodeRecord) => {
  const isFine = memory.status === 'ok' && !isMemoryFull(memory.value.usedBytes, memory.value.totalBytes);
  return [{ ...node, cpuPercent: null, shown: null, diagnosed: null }, facts, cpu.status, isFine || memory];
});

type LiveDiagnosis = ReturnType<typeof findProblems>;

let cached: { readonly from: readonly unknown[]; readonly diagnosis: LiveDiagnosis } | null = null;

export const selectLiveDiagnosis = memoize((state: ClusterState): LiveDiagnosis => {
  // The result is cached: the rules are slow with many nodes, and most state changes are only load and timing data.
  const { etcdMembers, kubernetesNodes, storage, accessFailure, certificateNotAfter, clock, muted } = state;
  const nodes = selectNodes(state.nodes).map(toProblemCacheKey);
  const gauges = state.nodes.ids.map((address) => selectGaugeReadings(state, address));
  const from = [
    nodes,
    gauges,
    etcdMembers,
    kubernetesNodes,
    storage,
    accessFailure,
    certificateNotAfter,
    clock,
    muted,
    state.lastRun,
    state.outsideUpgrade,
    listCorePodWarnings(state),
    selectLeftPods(state),
  ];
  const diagnosis =
    cached && isDeepStrictEqual(cached.from, from) ? cached.diagnosis : findProblems(toDoctorInput(state), muted ?? []);
  cached = { from, diagnosis };
  return diagnosis;
});

/** Returns the problems that the doctor finds without any extra reads, each with its effects. */
export const selectLiveProblems = (state: ClusterState): readonly CauseWithEffects[] =>
  selectLiveDiagnosis(state).problems;

const getFindingKey = ({ key, node }: DoctorFinding): string => `${key} ${node}`;

const listLiveFindings = (state: ClusterState): readonly DoctorFinding[] =>
  selectLiveProblems(state).flatMap(({ cause, follows }) => [cause, ...follows]);

/** Returns the problems that the live view cannot detect by itself. */
export function filterDoctorOnlyProblems(
  state: ClusterState,
  problems: readonly DoctorFinding[],
): readonly DoctorFinding[] {
  const live = new Set(listLiveFindings(state).map(getFindingKey));
  return problems.filter((one) => !live.has(getFindingKey(one)));
}

/** Returns every known problem. The header, `health`, the diagnostics tab and the plans all derive from this list. */
export const selectFindings = memoize((state: ClusterState): readonly DoctorFinding[] =>
  [...filterDoctorOnlyProblems(state, state.diagnosed ?? []), ...listLiveFindings(state)].filter(
    (one) => getImpliedHealth(one) !== 'healthy',
  ),
);

/** Returns the user data that storage reported as unavailable at the last read, unless that finding is muted. */
export const selectUnavailableData = (state: ClusterState): readonly DataDamage[] =>
  selectFindings(state).some(({ name }) => name === 'data-unavailable')
    ? listUnavailableData(state.storage ?? loadingState)
    : [];

/** The kinds that a node's row or etcd's summary describes in its own words. */
const kindsInRows: readonly FindingName[] = [
  ...([
    'access',
    'talosconfig',
    'other-secrets',
    'maintenance',
    'stuck',
    'not-responding',
    'etcd-leftover',
    'lost-node',
    'clock',
  ] as const),
  ...([
    'service',
    'extension',
    'static-pods',
    'api-down',
    'cni',
    'kubernetes',
    'condition',
    'stage',
    'unexplained',
  ] as const),
  ...(['bootstrap', 'etcd-join', 'etcd-member', 'etcd-quorum'] as const),
];

/** Returns the problems that the node rows, the etcd summary and the unavailable data do not already show. */
export const selectOtherProblems = memoize((state: ClusterState): readonly DoctorFinding[] => {
  const etcdProblemNames = new Set<string>(listEtcdMemberProblems(selectEtcd(state)).map(({ name }) => name));
  const isShown = ({ name, node }: DoctorFinding): boolean => {
    if (etcdProblemNames.has(name)) return true;
    if (!kindsInRows.includes(name)) return false;
    const record = node === null ? undefined : state.nodes.byId[node];
    return (record ? selectOwnVerdict(record) : selectMachinesVerdict(state)).health !== 'healthy';
  };
  return selectFindings(state).filter(
    (one) => one.name !== 'data-unavailable' && one.name !== 'unknown' && !isShown(one),
  );
});

/** Returns text such as "intel: memory is nearly full". */
export const formatProblemWithNode = (state: ClusterState, { node, text }: DoctorFinding): string =>
  node === null ? text : `${selectNodeNameLookup(state)(node)}: ${text}`;

/** A Kubernetes API that this computer never reaches is no reason, because many users have only the Talos API. */
function selectUnreadStorageReasons({
  storage = loadingState,
  isKubernetesSlow,
  kubernetesNodes,
}: ClusterState): readonly string[] {
  const isLate = kubernetesNodes.status === 'ok' && getLoadError(storage)?.kind === 'timeout';
  if (isLate || listUnreadStorage(storage).length > 0) return describeUnknownStorage(storage);
  return isKubernetesSlow ? ['Kubernetes is slow to respond, so its nodes and storage are unknown'] : [];
}

/** Returns one sentence for each problem that is not about the machines or etcd. */
export const selectOtherHealthReasons = (state: ClusterState): readonly string[] => [
  ...selectUnavailableData(state).map(({ message }) => message),
  ...selectOtherProblems(state).map((one) => formatProblemWithNode(state, one)),
  ...selectUnreadStorageReasons(state),
];

/** Says why machines look unhealthy although the doctor finds no problem: they are starting, or it is muted. */
export const selectExcuse = memoize((state: ClusterState): { kind: 'starting' | 'muted'; count: number } | null => {
  const { health } = selectMachinesVerdict(state);
  if (health === 'healthy' || health === 'unknown' || selectFindings(state).length > 0) return null;
  const { starting, muted } = selectLiveDiagnosis(state);
  const waiting = starting.filter((node) => selectOwnVerdict(node).health !== 'healthy');
  if (waiting.length > 0) return { kind: 'starting', count: waiting.length };
  const isLoading =
    state.isCheckingApi || selectEtcd(state).isPending || selectNodes(state.nodes).some(isAwaitingResponse);
  // A starting machine may look healthy while its etcd member is still joining, which no mute excuses.
  return muted.length === 0 || starting.length > 0 || isLoading ? null : { kind: 'muted', count: muted.length };
});

/** A cluster with a starting machine is not healthy yet, so that scripts can wait for it. */
export const selectClusterVerdict = memoize((state: ClusterState): HealthVerdict => {
  const machines: HealthVerdict =
    selectExcuse(state)?.kind === 'muted' ? { health: 'healthy', reasons: [] } : selectMachinesVerdict(state);
  const others = selectOtherHealthReasons(state);
  // The rows know whether a node is only unreachable from here, and etcd's summary whether a member is only slow.
  const problems = (machines.health === 'unknown' ? selectOtherProblems : selectFindings)(state).filter(
    ({ name }) => name !== 'unknown',
  );
  const healths = [
    machines.health,
    ...selectUnavailableData(state).map(() => 'unhealthy' as const),
    ...problems.map(getImpliedHealth),
    ...selectUnreadStorageReasons(state).map(() => 'unknown' as const),
  ];
  return withLinkLoss(state, { health: getWorstHealth(healths), reasons: [...machines.reasons, ...others] });
});

/** Puts each problem into its node's row, so that rows, header and doctor agree. */
export function withDiagnosedRows(state: ClusterState): ClusterState {
  const byNode = Map.groupBy(selectOtherProblems(state), ({ node }) => node);
  const changed = selectNodes(state.nodes).flatMap((node) => {
    const own = byNode.get(node.address);
    const diagnosed = own && {
      health: getWorstHealth(own.map(getImpliedHealth)),
      reasons: own.map(({ text }) => text),
    };
    return isDeepStrictEqual(diagnosed, node.diagnosed) ? [] : [{ ...node, diagnosed }];
  });
  return withUpdatedNodes(state, changed);
}

/** The rules are too slow for every response of a large cluster. Returns a function that stops it. */
export function keepRowsDiagnosed(store: ClusterStore): () => void {
  let timer: NodeJS.Timeout | undefined;
  const stop = store.subscribe(() => {
    timer ??= setTimeout(() => {
      updateStore(store, withDiagnosedRows);
      timer = undefined;
    }, 250);
  });
  return () => {
    stop();
    clearTimeout(timer);
  };
}
