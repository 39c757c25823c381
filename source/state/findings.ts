import { isDeepStrictEqual } from 'node:util';
import { toCanonicalHost } from '../domain/address.ts';
import type { CauseWithEffects } from '../domain/doctor/causes.ts';
import { type DiagnosedCluster, listProblems } from '../domain/doctor/diagnose.ts';
import type { DiagnosedNode } from '../domain/doctor/diagnosed-node.ts';
import { listEtcdMemberProblems } from '../domain/doctor/etcd.ts';
import type { DoctorFinding } from '../domain/doctor/finding.ts';
import { getImpliedHealth } from '../domain/finding-kinds.ts';
import { listUnavailableData } from '../domain/health/storage-checks.ts';
import { getWorstHealth, type HealthVerdict } from '../domain/health.ts';
import { getLastValue, loadingState } from '../domain/loaded.ts';
import type { NodeRecord } from '../domain/node.ts';
import type { DataDamage } from '../domain/storage/types.ts';
import { isMemoryFull } from '../domain/tabs/diagnostics.ts';
import type { ClusterState } from './cluster.ts';
import {
  memoize,
  selectEtcd,
  selectMachinesVerdict,
  selectMembers,
  selectNodeNameLookup,
  selectNodes,
  selectNodeVerdict,
} from './selectors.ts';

/** Converts the live view's data into the input of the doctor's rules. The doctor adds its own readings later. */
export function toDoctorInput(cluster: ClusterState): DiagnosedCluster {
  const members = new Map(selectMembers(cluster).map((member) => [member.address, member]));
  const etcd = selectEtcd(cluster);
  // If two Node objects have the same address, the first one wins.
  const objects = new Map(
    (getLastValue(cluster.kubernetesNodes) ?? [])
      .toReversed()
      .flatMap((one) => one.addresses.map((address) => [toCanonicalHost(address), one] as const)),
  );
  const diagnosedNodes = selectNodes(cluster.nodes).map((node): DiagnosedNode => {
    const object = objects.get(toCanonicalHost(node.address));
    const member = members.get(node.address);
    return { node, now: cluster.clock, getDetail: () => loadingState, member, etcd, ...(object && { object }) };
  });
  return {
    now: cluster.clock,
    trouble: cluster.trouble,
    certificateNotAfter: cluster.certificateNotAfter,
    diagnosedNodes,
    etcd,
    etcdMembers: getLastValue(cluster.etcdMembers) ?? [],
    machines: cluster.kubernetesNodes,
    warnings: loadingState,
    storage: cluster.storage ?? loadingState,
    changes: [],
    wayBack: null,
  };
}

/** Drops a node's changing CPU and memory samples. The rules only need to know if memory is full or a read failed. */
const toProblemCacheKey = memoize(({ facts: { cpu, memory, ...facts }, ...node }: NodeRecord) => {
  const isFine = memory.status === 'ok' && !isMemoryFull(memory.value.usedBytes, memory.value.totalBytes);
  return [{ ...node, cpuPercent: null, shown: null }, facts, cpu.status, isFine || memory];
});

let cachedProblems: { readonly from: readonly unknown[]; readonly problems: readonly CauseWithEffects[] } | null = null;

/** Returns the problems that the doctor finds without any extra reads, each with its effects. */
export function selectLiveProblems(state: ClusterState): readonly CauseWithEffects[] {
  // The result is cached: the rules are slow with many nodes, and most state changes are only load and timing data.
  const { etcdMembers, kubernetesNodes, storage, trouble, certificateNotAfter, clock, muted } = state;
  const nodes = selectNodes(state.nodes).map(toProblemCacheKey);
  const from = [nodes, etcdMembers, kubernetesNodes, storage, trouble, certificateNotAfter, clock, muted];
  const problems =
    cachedProblems && isDeepStrictEqual(cachedProblems.from, from)
      ? cachedProblems.problems
      : listProblems(toDoctorInput(state), muted ?? []);
  cachedProblems = { from, problems };
  return problems;
}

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
export const selectProblems = memoize((state: ClusterState): readonly DoctorFinding[] =>
  [...filterDoctorOnlyProblems(state, state.diagnosed ?? []), ...listLiveFindings(state)].filter(
    (one) => getImpliedHealth(one) !== 'healthy',
  ),
);

/** Returns the user data that storage reported as unavailable at the last read, unless that finding is muted. */
export const selectUnavailableData = (state: ClusterState): readonly DataDamage[] =>
  selectProblems(state).some(({ name }) => name === 'data-unavailable')
    ? listUnavailableData(state.storage ?? loadingState)
    : [];

/**
 * Returns the problems that the node rows, the etcd summary and the unavailable data do not already show. A
 * problem is left out if its node or the cluster already shows as unhealthy, because those reasons come first.
 */
export const selectOtherProblems = memoize((state: ClusterState): readonly DoctorFinding[] => {
  const etcdProblemNames = new Set<string>(listEtcdMemberProblems(selectEtcd(state)).map(({ name }) => name));
  const isShown = ({ name, node }: DoctorFinding): boolean => {
    if (etcdProblemNames.has(name)) return true;
    const record = node === null ? undefined : state.nodes.byId[node];
    return (record ? selectNodeVerdict(record) : selectMachinesVerdict(state)).health !== 'healthy';
  };
  return selectProblems(state).filter(
    (one) => one.name !== 'data-unavailable' && one.name !== 'unknown' && !isShown(one),
  );
});

/** Returns text such as "intel: memory is nearly full". */
export const formatProblemWithNode = (state: ClusterState, { node, text }: DoctorFinding): string =>
  node === null ? text : `${selectNodeNameLookup(state)(node)}: ${text}`;

/** Returns one sentence for each problem that is not about the machines or etcd. */
export const selectOtherHealthReasons = (state: ClusterState): readonly string[] => [
  ...selectUnavailableData(state).map(({ message }) => message),
  ...selectOtherProblems(state).map((one) => formatProblemWithNode(state, one)),
];

export const selectClusterVerdict = memoize((state: ClusterState): HealthVerdict => {
  const machines = selectMachinesVerdict(state);
  const others = selectOtherHealthReasons(state);
  if (others.length === 0) return machines;
  const dataHealth = selectUnavailableData(state).map(() => 'unhealthy' as const);
  return {
    health: getWorstHealth([machines.health, ...dataHealth, ...selectOtherProblems(state).map(getImpliedHealth)]),
    reasons: [...machines.reasons, ...others],
  };
});
