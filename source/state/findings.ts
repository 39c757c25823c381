import { isDeepStrictEqual } from 'node:util';
import { getCurrentApps, listTroubledApps } from '../domain/apps/summary.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import type { ReadingName } from '../domain/base/freshness.ts';
import { getLastList, type Loaded, loadingState } from '../domain/base/loaded.ts';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { getImpliedHealth } from '../domain/cluster/status/finding-kinds.ts';
import type { CauseWithEffects } from '../domain/doctor/causes/causes.ts';
import { isGivenUp } from '../domain/doctor/causes/last-run.ts';
import { type DiagnosedCluster, findProblems } from '../domain/doctor/diagnose.ts';
import type { DiagnosedNode } from '../domain/doctor/diagnosed-node.ts';
import type { DoctorFinding } from '../domain/doctor/finding.ts';
import type { LeftPod } from '../domain/doctor/kubernetes/drain-leftovers.ts';
import { listLeftPods } from '../domain/doctor/kubernetes/drain-leftovers.ts';
import { isCorePod } from '../domain/doctor/pods/system-pods.ts';
import { listUnavailableData } from '../domain/health/storage-checks.ts';
import type { DataDamage } from '../domain/storage/types.ts';
import { isMemoryFull } from '../domain/tabs/diagnostics.ts';
import type { PodWarning } from '../domain/tabs/pods.ts';
import { isTakenDownByOther } from '../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from './cluster.ts';
import {
  memoize,
  selectEtcd,
  selectFullDisk,
  selectMembers,
  selectNodes,
  selectSilentNameServers,
} from './selectors.ts';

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
  return [{ ...node, cpuPercent: null, shown: null }, facts, cpu.status, isFine || memory];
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

/** Returns the findings that affect health, ungrouped, for checks. Reports read `selectProblems` instead. */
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
