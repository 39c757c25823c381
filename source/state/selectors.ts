import { isDeepStrictEqual } from 'node:util';
import type { ActionPlan } from '../domain/actions/types.ts';
import { listProblemApps } from '../domain/apps/summary.ts';
import type { Application } from '../domain/apps/types.ts';
import { formatStaleAge } from '../domain/base/age.ts';
import {
  getLastList,
  getLastValue,
  getLoadError,
  type Loaded,
  loadingState,
  withError,
} from '../domain/base/loaded.ts';
import { type EtcdSummary, summarizeEtcd } from '../domain/cluster/etcd/etcd.ts';
import { type EtcdDoubt, findEtcdDoubt } from '../domain/cluster/etcd/etcd-doubt.ts';
import { buildMemberViews, type EtcdMemberView } from '../domain/cluster/etcd/etcd-members.ts';
import {
  describeLostNodes,
  explainIncompleteList,
  explainUncertainList,
  listLostNodes,
} from '../domain/cluster/inventory/incomplete-list.ts';
import type { MembershipLists } from '../domain/cluster/inventory/kubernetes-nodes.ts';
import { isNonNodeEndpoint } from '../domain/cluster/inventory/own-endpoint.ts';
import { isUpAndRunning, type NodeRecord, nodeName } from '../domain/cluster/nodes/node.ts';
import { assessNode, type HealthVerdict } from '../domain/cluster/status/health.ts';
import type { RemovalRequest, ReplacementObservation } from '../domain/recovery/replacement.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import { compareVersions } from '../domain/talos/versions.ts';
import type { ClusterState } from './cluster.ts';
import { describeLinkLoss, selectLinkLoss } from './link-loss.ts';

/** Caches results by the identity of the input, which is safe because state is never mutated. */
export function memoize<S extends object, T>(compute: (input: S) => T): (input: S) => T {
  const results = new WeakMap<S, T>();
  return (input) => {
    if (!results.has(input)) results.set(input, compute(input));
    return results.get(input) as T;
  };
}

/** Works like `memoize`, but returns the previous object for an equal result, which avoids a redraw. */
export function memoizeStable<S extends object, T>(compute: (input: S) => T): (input: S) => T {
  // Several clusters may be watched at once, and each has its own last result.
  const lastByContext = new Map<string | null, T>();
  return memoize((input) => {
    const result = compute(input);
    const context = 'context' in input && typeof input.context === 'string' ? input.context : null;
    const isSame = lastByContext.has(context) && isDeepStrictEqual(lastByContext.get(context), result);
    if (!isSame) lastByContext.set(context, result);
    return lastByContext.get(context) as T;
  });
}

export const selectNodes = memoize((nodes: ClusterState['nodes']): readonly NodeRecord[] =>
  nodes.ids.flatMap((id) => nodes.byId[id] ?? []),
);

const selectNamesByAddress = memoizeStable(
  (nodes: ClusterState['nodes']): Readonly<Record<string, string>> =>
    Object.fromEntries(selectNodes(nodes).map((node) => [node.address, nodeName(node)])),
);

const createNameLookup = memoize((names: Readonly<Record<string, string>>) => (address: string): string => {
  return names[address] ?? address;
});

/** The lookup returns the address for an unknown node. The same function is returned until a name changes. */
export function selectNodeNameLookup({ nodes }: ClusterState): (address: string) => string {
  return createNameLookup(selectNamesByAddress(nodes));
}

/** What the node says about itself. The doctor's rules start from this. */
export const selectOwnVerdict: (node: NodeRecord) => HealthVerdict = memoize(assessNode);

/** While the link is lost, what was healthy is unknown. Known problems stay. */
export function withLinkLoss(state: ClusterState, verdict: HealthVerdict): HealthVerdict {
  const loss = verdict.health === 'healthy' ? selectLinkLoss(state) : null;
  return loss ? { health: 'unknown', reasons: [describeLinkLoss(loss)] } : verdict;
}

/** The result depends on three parts of the state, so it is memoised on each. */
const memoizedEtcdSummary = memoize((nodes: ClusterState['nodes']) =>
  memoize((etcdMembers: ClusterState['etcdMembers']) =>
    memoize((discovered: ClusterState['members']) =>
      summarizeEtcd(selectNodes(nodes), etcdMembers, getLastList(discovered)),
    ),
  ),
);

export const selectEtcd: (state: ClusterState) => EtcdSummary = memoizeStable((state) =>
  memoizedEtcdSummary(state.nodes)(state.etcdMembers)(state.members),
);

export const selectEtcdDoubt: (state: ClusterState) => EtcdDoubt | null = memoizeStable((state) =>
  findEtcdDoubt(selectEtcd(state), state.nodes.byId, {
    readAt: state.etcdReadAt ?? {},
    pollMs: state.etcdPollMs ?? 0,
    lostAge: selectLinkLoss(state)?.age ?? null,
    // The clock lags by up to a minute.
    now: Math.max(state.clock, ...Object.values(state.answeredAt)),
  }),
);

/** Storage is read only after the Node objects are listed, so it inherits their error, unless access was denied. */
export function selectStorage({ storage, kubernetesNodes }: ClusterState): Loaded<readonly StorageReading[]> {
  const error = getLoadError(kubernetesNodes);
  return storage ?? (error && error.kind !== 'permission' ? withError(loadingState, error, 0) : loadingState);
}

function listDistinctVersions(versions: readonly (string | null)[]): readonly string[] {
  const known = [...new Set(versions.filter((version) => version !== null))];
  return known.sort(compareVersions);
}

/** Returns the cluster's Talos versions, oldest first. There are several while an upgrade is under way. */
export const selectTalosVersions = memoize((nodes: ClusterState['nodes']) =>
  listDistinctVersions(selectNodes(nodes).map((node) => getLastValue(node.facts.version)?.talosVersion ?? null)),
);

export const selectKubernetesVersions = memoize((nodes: ClusterState['nodes']) =>
  listDistinctVersions(selectNodes(nodes).map((node) => getLastValue(node.facts.kubernetesVersion))),
);

/**
 * Returns the age of each stale node's data as text, such as "5 min", by address. While the link is lost, all are
 * stale, and the texts are empty because the notice gives the age.
 */
export const selectStaleNodeAges: (state: ClusterState) => Readonly<Record<string, string>> = memoizeStable(
  ({ answeredAt, clock, linkOutage }) =>
    Object.fromEntries(
      Object.entries(answeredAt).flatMap(([address, at]) => {
        const late = linkOutage ? '' : formatStaleAge(at, clock);
        return late === null ? [] : [[address, late]];
      }),
    ),
);

/** Returns the age of the cluster's newest response if it is stale, or null if it is fresh or there is none. */
export function selectClusterDataAge({ answeredAt, clock }: ClusterState): string | null {
  const newest = Object.values(answeredAt).reduce((latest, at) => Math.max(latest, at), 0);
  return newest === 0 ? null : formatStaleAge(newest, clock);
}

/** Returns the reason the node list may be incomplete, or null if nothing suggests that. */
export const selectIncompleteListReason: (state: ClusterState) => string | null = memoize(
  ({ nodes, members, kubernetesNodes, selectionGap }) =>
    selectionGap ?? explainIncompleteList(selectNodes(nodes), members, kubernetesNodes),
);

function selectLostNodesReason({ nodes, kubernetesNodes, rememberedLabels = [] }: ClusterState): string | null {
  const listed = selectNodes(nodes);
  const isChosen = listed.every(({ sources }) => sources.includes('configuration'));
  const isDiscovered = listed.some(({ sources }) => sources.includes('members'));
  if (isChosen || !isDiscovered || kubernetesNodes.status === 'ok') return null;
  return describeLostNodes(listLostNodes(rememberedLabels, listed));
}

/** Returns why a one-off snapshot's node list may be incomplete. This is stricter: it also covers unlisted workers. */
export const selectUncertainListReason = (state: ClusterState): string | null =>
  selectIncompleteListReason(state) ??
  selectLostNodesReason(state) ??
  explainUncertainList(selectNodes(state.nodes), state.members, state.kubernetesNodes);

/** An endpoint IP address that belongs to none of the cluster's machines is presumably a virtual IP. */
export const selectIsVirtualEndpoint: (state: ClusterState) => boolean = memoize(({ endpoint, members, nodes }) => {
  const listed = getLastList(members);
  if (endpoint === null || listed.length === 0) return false;
  return isNonNodeEndpoint(endpoint, selectNodes(nodes), listed);
});

/**
 * Finds what is left of a machine in etcd and Kubernetes. `knownNode` is the machine's original record, used if the
 * machine is no longer listed. `plan` builds the plan for a removal request.
 */
export function findNodeRemains(
  state: ClusterState,
  knownNode: NodeRecord,
  plan: (request: RemovalRequest) => ActionPlan,
): ReplacementObservation {
  const { nodes, etcdMembers, kubernetesNodes } = state;
  return {
    node: nodes.byId[knownNode.address] ?? knownNode,
    nodes: selectNodes(nodes),
    member: selectMembers(state).find(({ address }) => address === knownNode.address) ?? null,
    members: selectMembers(state),
    listed: etcdMembers.status === 'ok' ? etcdMembers.value.map(({ id }) => id) : null,
    objects: kubernetesNodes,
    patienceMs: state.patienceMs,
    findBlockers: (request) => plan(request).steps.flatMap(({ blocked }) => blocked),
  };
}

/** Returns the etcd members, as well as the control planes that have no member. */
export const selectMembers: (state: ClusterState) => readonly EtcdMemberView[] = memoize((state) =>
  buildMemberViews(selectNodes(state.nodes), state.etcdMembers, selectEtcd(state)),
);

export const selectMemberLists = ({ members, etcdMembers, kubernetesNodes }: ClusterState): MembershipLists => ({
  members: getLastValue(members),
  etcdMembers: getLastValue(etcdMembers),
  kubernetes: getLastValue(kubernetesNodes),
});

export const selectProblemApps: (state: ClusterState) => readonly Application[] = memoizeStable(listProblemApps);

/** Whether a run works on this node, and it is going down, away or booting. */
export function isRebootingInRun({ runNode, nodes }: ClusterState, address: string): boolean {
  const node = nodes.byId[address];
  return address === runNode && node !== undefined && !isUpAndRunning(node);
}

/** Narrower than `isRebootingInRun`: the node itself has announced the reboot, so it is not cut off, wiped or shut down. */
export function isExpectedBack({ runNode, nodes }: ClusterState, address: string): boolean {
  const node = address === runNode ? nodes.byId[address] : undefined;
  const stage = node && getLastValue(node.facts.machineStatus)?.stage;
  return stage === 'upgrading' || stage === 'rebooting' || stage === 'booting';
}
