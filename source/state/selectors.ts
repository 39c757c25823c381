import { isDeepStrictEqual } from 'node:util';
import type { ActionPlan } from '../domain/actions/types.ts';
import { lateness } from '../domain/age.ts';
import { isApiDown } from '../domain/api-server.ts';
import { type EtcdSummary, summarizeEtcd } from '../domain/etcd.ts';
import { type MemberView, memberViews } from '../domain/etcd-members.ts';
import { assessCluster } from '../domain/health/cluster.ts';
import type { HealthVerdict } from '../domain/health.ts';
import { assessNode } from '../domain/health.ts';
import { whyIncomplete, whyUncertain } from '../domain/incomplete-list.ts';
import { errorOf, type Loaded, lastValue, loading, withError } from '../domain/loaded.ts';
import { type NodeRecord, nodeName } from '../domain/node.ts';
import { isForeignEndpoint } from '../domain/own-endpoint.ts';
import type { Remains, Removal } from '../domain/recovery/replacement.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import { compareVersions } from '../domain/versions.ts';
import type { ClusterState } from './cluster.ts';

/** Remembers the last result for the last input: state objects are never changed in place. */
export function memoize<S extends object, T>(compute: (input: S) => T): (input: S) => T {
  const results = new WeakMap<S, T>();
  return (input) => {
    if (!results.has(input)) results.set(input, compute(input));
    return results.get(input) as T;
  };
}

/** The same, but returns the previous object if the new result is equal, so that nothing is drawn again. */
export function memoizeSteady<S extends object, T>(compute: (input: S) => T): (input: S) => T {
  let last: { readonly result: T } | null = null;
  return memoize((input) => {
    const result = compute(input);
    if (!last || !isDeepStrictEqual(last.result, result)) last = { result };
    return last.result;
  });
}

export const selectNodes = memoize((nodes: ClusterState['nodes']): readonly NodeRecord[] =>
  nodes.ids.flatMap((id) => nodes.byId[id] ?? []),
);

const namesOf = memoizeSteady(
  (nodes: ClusterState['nodes']): Readonly<Record<string, string>> =>
    Object.fromEntries(selectNodes(nodes).map((node) => [node.address, nodeName(node)])),
);

const lookUp = memoize((names: Readonly<Record<string, string>>) => (address: string): string => {
  return names[address] ?? address;
});

/** The names of nodes by address; the address of a node that is not known. The same function as long as no name changes. */
export function selectNodeNames({ nodes }: ClusterState): (address: string) => string {
  return lookUp(namesOf(nodes));
}

export const selectVerdict: (node: NodeRecord) => HealthVerdict = memoize(assessNode);

/** Two of the state's parts decide, so that the result is kept by both. */
const etcdOf = memoize((nodes: ClusterState['nodes']) =>
  memoize((etcdMembers: ClusterState['etcdMembers']) => summarizeEtcd(selectNodes(nodes), etcdMembers)),
);

export const selectEtcd: (state: ClusterState) => EtcdSummary = memoizeSteady((state) =>
  etcdOf(state.nodes)(state.etcdMembers),
);

const clusterVerdictOf = memoize((nodes: ClusterState['nodes']) =>
  memoize((etcd: EtcdSummary) =>
    assessCluster(
      selectNodes(nodes).map((node) => ({ name: nodeName(node), verdict: selectVerdict(node) })),
      etcd,
      isApiDown(selectNodes(nodes), etcd),
    ),
  ),
);

const stillChecking: HealthVerdict = { health: 'unknown', reasons: ['API servers: still loading'] };

/** The storage is only read once the Node objects have been listed, so it shares their failure. What a role may not read is not counted. */
export function selectStorage({ storage, kubernetesNodes }: ClusterState): Loaded<readonly StorageReading[]> {
  const error = errorOf(kubernetesNodes);
  return storage ?? (error && error.kind !== 'permission' ? withError(loading, error, 0) : loading);
}

/** The health of the machines, etcd and the API servers. findings.ts adds the other problems. */
export function selectMachinesVerdict(state: ClusterState): HealthVerdict {
  const verdict = clusterVerdictOf(state.nodes)(selectEtcd(state));
  return state.isCheckingApi && verdict.health === 'healthy' ? stillChecking : verdict;
}

function distinctVersions(versions: readonly (string | null)[]): readonly string[] {
  const known = [...new Set(versions.filter((version) => version !== null))];
  return known.sort(compareVersions);
}

/** The Talos versions in the cluster, the oldest first; more than one while an upgrade is under way. */
export const selectTalosVersions = memoize((nodes: ClusterState['nodes']) =>
  distinctVersions(selectNodes(nodes).map((node) => lastValue(node.facts.version)?.talosVersion ?? null)),
);

export const selectKubernetesVersions = memoize((nodes: ClusterState['nodes']) =>
  distinctVersions(selectNodes(nodes).map((node) => lastValue(node.facts.kubernetesVersion))),
);

/** How old the data of late nodes is, e.g. "5 min"; by address. */
export const selectLate: (state: ClusterState) => Readonly<Record<string, string>> = memoizeSteady(
  ({ answeredAt, clock }) =>
    Object.fromEntries(
      Object.entries(answeredAt).flatMap(([address, at]) => {
        const late = lateness(at, clock);
        return late === null ? [] : [[address, late]];
      }),
    ),
);

/** How late the newest answer of the whole cluster is; null while it is not, or before the first. */
export function selectLateness({ answeredAt, clock }: ClusterState): string | null {
  const newest = Object.values(answeredAt).reduce((latest, at) => Math.max(latest, at), 0);
  return newest === 0 ? null : lateness(newest, clock);
}

/** Why the node list may be incomplete; null if nothing suggests that. */
export const selectWhyIncomplete: (state: ClusterState) => string | null = memoize(
  ({ nodes, members, kubernetesNodes }) => whyIncomplete(selectNodes(nodes), members, kubernetesNodes),
);

/** The same for a single snapshot: also if there may be unknown workers. */
export const selectWhyUncertain = (state: ClusterState): string | null =>
  selectWhyIncomplete(state) ?? whyUncertain(selectNodes(state.nodes), state.members, state.kubernetesNodes);

/** True when the endpoint in use is an address, but of none of the cluster's machines: a virtual IP, as it seems. */
export const selectIsVirtual: (state: ClusterState) => boolean = memoize(({ endpoint, members, nodes }) => {
  const listed = lastValue(members) ?? [];
  if (endpoint === null || listed.length === 0) return false;
  return isForeignEndpoint(endpoint, selectNodes(nodes), listed);
});

/**
 * What is left of a machine in etcd and Kubernetes.
 *
 * @param found - as it was listed first, in case it is in no list any more
 * @param plan - plans a removal
 */
export function remainsIn(state: ClusterState, found: NodeRecord, plan: (request: Removal) => ActionPlan): Remains {
  const { nodes, etcdMembers, kubernetesNodes } = state;
  return {
    node: nodes.byId[found.address] ?? found,
    nodes: selectNodes(nodes),
    member: selectMembers(state).find(({ address }) => address === found.address) ?? null,
    listed: etcdMembers.status === 'ok' ? etcdMembers.value.map(({ id }) => id) : null,
    objects: kubernetesNodes,
    blockersOf: (request) => plan(request).steps.flatMap(({ blocked }) => blocked),
  };
}

/** The members of etcd, and the control planes without one. */
export const selectMembers: (state: ClusterState) => readonly MemberView[] = memoize((state) =>
  memberViews(selectNodes(state.nodes), state.etcdMembers, selectEtcd(state)),
);
