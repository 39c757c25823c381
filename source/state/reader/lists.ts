import { getLastValue } from '../../domain/base/loaded.ts';
import { etcdNotRunningFailure, isEtcdNotRunning } from '../../domain/cluster/etcd/activity.ts';
import { getFreshEtcdStatus } from '../../domain/cluster/etcd/etcd.ts';
import { getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { NodeFailure, Reading, RequestOptions } from '../../talosctl/reading.ts';
import { getPollPriority } from '../../talosctl/readings/table.ts';
import type { ClusterState } from '../cluster.ts';
import { isExpectedBack, selectEtcd, selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyClusterList, type ClusterListName, type ClusterListValue } from '../updates.ts';
import type { CallBudget } from './budget.ts';
import type { FailoverChannel } from './channel.ts';
import { listStoppedEtcdNodes, onEtcdStopped } from './stopped-etcd.ts';

/** Reads the cluster-wide lists. Every node has them, so reading one healthy node is enough. */
export interface ClusterListReader {
  /** Reads a list afresh, and returns false on failure. Calls made during a read all wait for one follow-up read. */
  read(name: ClusterListName): Promise<boolean>;
  /** Waits for the budget, and reads unless somebody else has done so meanwhile. */
  readInTurn(name: ClusterListName, refresh?: AbortSignal): Promise<boolean>;
}

export interface ListReaderOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly client: TalosClient;
  readonly fixedNodes: boolean;
  readonly budget: CallBudget;
}

/** Only control planes have etcd's list. Any node has the other lists, but control planes are preferred. */
function selectListSources(nodes: readonly NodeRecord[], name: ClusterListName): readonly string[] {
  const good = nodes.filter((node) => node.contact.state === 'answering');
  const controlPlanes = good.filter((node) => getNodeRole(node) === 'controlplane');
  const chosen = name === 'etcdMembers' || controlPlanes.length > 0 ? controlPlanes : good;
  // A request for etcd's list blocks on a machine where etcd is not running.
  const running = name === 'etcdMembers' ? chosen.filter((node) => !isEtcdNotRunning(node)) : chosen;
  return (running.length > 0 ? running : chosen).map(({ address }) => address);
}

/**
 * Groups are tried in turn. For etcd, the first member may be cut off from the leader, so the others are tried too.
 * They form one group, because without quorum each takes 3 s to reject the request.
 */
const groupListSources = (order: readonly string[], name: ClusterListName): readonly (readonly string[])[] =>
  name === 'etcdMembers' ? [order.slice(0, 1), order.slice(1)] : order.map((node) => [node]);

const toStoppedReading = (node: string): Reading<never> => ({
  values: new Map<string, never>(),
  errors: new Map([[node, { ...etcdNotRunningFailure, connection: false, isFromNode: true }]]),
  endpointFailure: null,
  endpointAnswered: false,
  durationMs: 0,
});

export function createClusterListReader({
  store,
  channel,
  client,
  fixedNodes,
  budget,
}: ListReaderOptions): ClusterListReader {
  /** The node that last returned a list is tried first, which keeps the choice stable. */
  const lastSourceByList = new Map<ClusterListName, string>();

  /** `isOver` is true if the endpoint failed, in which case no other node can be read either. */
  async function readFromNode<T>(node: string, read: (node: string, via: RequestOptions) => Promise<Reading<T>>) {
    const { values, errors, endpointFailure } = await channel.request(node, (target, via) =>
      read(target, { ...via, priority: 'health' }),
    );
    return { value: values.get(node), error: errors.get(node), isOver: Boolean(endpointFailure) };
  }

  async function readWith<K extends ClusterListName>(
    name: K,
    read: (node: string, via: RequestOptions) => Promise<Reading<ClusterListValue<K>>>,
  ): Promise<boolean> {
    const { nodes } = store.getState();
    const all = nodes.ids.flatMap((id) => nodes.byId[id] ?? []);
    const sources = selectListSources(all, name);
    const last = lastSourceByList.get(name) ?? '';
    const order = sources.includes(last) ? [last, ...sources.filter((node) => node !== last)] : sources;
    let failure: NodeFailure | undefined;
    // If a node is broken, the next one is tried.
    for (const group of groupListSources(order, name)) {
      const responses = await Promise.all(group.map(async (node) => ({ node, ...(await readFromNode(node, read)) })));
      const good = responses.find(({ value }) => value !== undefined);
      if (good?.value !== undefined) {
        const { node, value } = good;
        lastSourceByList.set(name, node);
        updateStore(store, (state) => applyClusterList(state, name, { value }, Date.now(), fixedNodes));
        return true;
      }
      failure ??= responses.find(({ error }) => error)?.error;
      if (responses.some(({ isOver }) => isOver)) break;
    }
    const error = failure;
    if (!error) return order.length === 0;
    if (error.kind === 'cancelled') return true;
    updateStore(store, (state) => applyClusterList(state, name, { problem: error }, Date.now(), fixedNodes));
    return false;
  }

  /** Fails at once if the node's etcd does not run, or turns out not to. */
  async function readEtcdMembers(node: string, via: RequestOptions): Promise<Reading<ClusterListValue<'etcdMembers'>>> {
    if (listStoppedEtcdNodes(store, [node]).length > 0) return toStoppedReading(node);
    const stopped = new AbortController();
    const unwatch = onEtcdStopped(store, [node], () => stopped.abort());
    const reading = await client.read('etcdMembers', [node], { ...via, signal: stopped.signal });
    unwatch();
    return stopped.signal.aborted && reading.values.size === 0 ? toStoppedReading(node) : reading;
  }

  function readList(name: ClusterListName): Promise<boolean> {
    return name === 'etcdMembers' ? readWith(name, readEtcdMembers) : readWith(name, client.readOne(name));
  }

  /** These hold each list's current read, and the follow-up read for callers that arrive during it. */
  const inFlight = new Map<ClusterListName, Promise<boolean>>();
  const latest = new Map<ClusterListName, Promise<boolean>>();
  const next = new Map<ClusterListName, Promise<boolean>>();

  function startRead(name: ClusterListName): Promise<boolean> {
    const reading = readList(name).finally(() => inFlight.delete(name));
    inFlight.set(name, reading);
    latest.set(name, reading);
    return reading;
  }

  return {
    async readInTurn(name, refresh) {
      const before = latest.get(name);
      await budget.awaitTurn(getPollPriority(name), refresh);
      const last = latest.get(name);
      return last && last !== before ? last : this.read(name);
    },
    read(name) {
      const current = inFlight.get(name);
      if (!current) return startRead(name);
      const waiting =
        next.get(name) ??
        current
          .catch(() => false)
          .then(() => {
            next.delete(name);
            return startRead(name);
          });
      next.set(name, waiting);
      return waiting;
    },
  };
}

/** Summarises a node's etcd member and reachability for change detection. Returns null before the first read. */
function getEtcdStatusSignature({ contact, facts: { etcdStatus } }: NodeRecord): string | null {
  if (etcdStatus.status === 'loading') return null;
  const isAway = contact.state === 'failing';
  if (etcdStatus.status !== 'ok') return `silent ${isAway}`;
  const { memberId, learner } = etcdStatus.value;
  return `${memberId} ${learner} ${isAway}`;
}

/** The member list must be polled in this case, because removing an unhealthy member from etcd sends no event. */
export function hasUnhealthyEtcdMember(store: ClusterStore): boolean {
  return selectEtcd(store.getState()).members?.some(({ healthy }) => !healthy) ?? false;
}

/** The member of a run's node falls silent in its reboot, and returns as it is listed. */
function isExplainedByRun(state: ClusterState, { address, contact, facts: { etcdStatus } }: NodeRecord): boolean {
  const { runNode, etcdMembers } = state;
  if (address !== runNode || etcdMembers.status !== 'ok') return false;
  if (etcdStatus.status !== 'ok') return isExpectedBack(state, address);
  const { memberId, learner } = etcdStatus.value;
  const isListed = etcdMembers.value.some((member) => member.id === memberId && member.learner === learner);
  return isListed && (contact.state === 'answering' || isExpectedBack(state, address));
}

/** After a restore, every member has a new ID, and the old list would show members without a machine. */
function hasUnlistedMember({ nodes, etcdMembers }: ClusterState): boolean {
  const listed = getLastValue(etcdMembers);
  return selectNodes(nodes).some((node) => {
    const memberId = getFreshEtcdStatus(node)?.memberId;
    return memberId !== undefined && listed?.every(({ id }) => id !== memberId);
  });
}

/** `isUrgent` means that the list is known to be wrong, so its read must not wait for a turn. */
type ReadEtcdList = (isUrgent: boolean) => void;

/**
 * Refreshes the etcd member list when a member joins, leaves or stops responding, or its machine disappears.
 */
function watchEtcdList(store: ClusterStore, readList: ReadEtcdList): () => void {
  let lastNodes = store.getState().nodes;
  return store.subscribe((state) => {
    const { nodes } = state;
    if (nodes === lastNodes) return;
    const before = lastNodes;
    lastNodes = nodes;
    const hasChanged = nodes.ids.some((id) => {
      const old = before.byId[id];
      const now = nodes.byId[id];
      if (!old || !now || old === now || isExplainedByRun(state, now)) return false;
      const signature = getEtcdStatusSignature(old);
      return signature !== null && signature !== getEtcdStatusSignature(now);
    });
    if (hasChanged) readList(hasUnlistedMember(state));
  });
}

interface EtcdStatusReader {
  read(fact: 'etcdStatus', addresses: readonly string[]): Promise<unknown>;
}

/** After an election, the members that were read before it seem to lag. Each new term has them read again, once. */
function watchEtcdTerm(store: ClusterStore, facts: EtcdStatusReader): () => void {
  let lastTerm = 0;
  return store.subscribe(({ nodes, allowance }, before) => {
    if (nodes === before.nodes) return;
    const terms = selectNodes(nodes).flatMap((node) => {
      const term = getFreshEtcdStatus(node)?.raftTerm;
      return term === undefined ? [] : { address: node.address, term };
    });
    const highest = Math.max(0, ...terms.map(({ term }) => term));
    const behind = highest > lastTerm ? terms.filter(({ term }) => term < highest) : [];
    lastTerm = highest;
    if (behind.length > 0 && allowance.early)
      void facts.read(
        'etcdStatus',
        behind.map(({ address }) => address),
      );
  });
}

export function watchEtcd(store: ClusterStore, facts: EtcdStatusReader, readList: ReadEtcdList): { stop(): void } {
  const stops = [watchEtcdList(store, readList), watchEtcdTerm(store, facts)];
  return {
    stop() {
      for (const stop of stops) stop();
    },
  };
}
