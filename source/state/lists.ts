import { isEtcdNotRunning } from '../domain/bootstrap.ts';
import { getNodeRole, type NodeRecord } from '../domain/node.ts';
import type { TalosClient } from '../talosctl/client.ts';
import type { NodeFailure, Reading, RequestOptions } from '../talosctl/reading.ts';
import type { FailoverChannel } from './channel.ts';
import { type ClusterStore, updateStore } from './store.ts';
import { applyClusterList, type ClusterListName, type ClusterListValue } from './updates.ts';

/** Reads the cluster-wide lists. Every node has them, so reading one healthy node is enough. */
export interface ClusterListReader {
  /** Reads a list afresh, and returns false on failure. Calls made during a read all wait for one follow-up read. */
  read(name: ClusterListName): Promise<boolean>;
}

export interface ListReaderOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly client: TalosClient;
  readonly fixedNodes: boolean;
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

export function createClusterListReader({ store, channel, client, fixedNodes }: ListReaderOptions): ClusterListReader {
  /** The node that last returned a list is tried first, which keeps the choice stable. */
  const lastSourceByList = new Map<ClusterListName, string>();

  /** `isOver` is true if the endpoint failed, in which case no other node can be read either. */
  async function readFromNode<T>(node: string, read: (node: string, via: RequestOptions) => Promise<Reading<T>>) {
    const { values, errors, endpointFailure } = await channel.request(node, read);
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

  function readList(name: ClusterListName): Promise<boolean> {
    if (name === 'members') return readWith('members', client.readMembers);
    if (name === 'etcdMembers') return readWith('etcdMembers', client.readEtcdMembers);
    return readWith('clusterName', client.readClusterName);
  }

  /** These hold each list's current read, and the follow-up read for callers that arrive during it. */
  const inFlight = new Map<ClusterListName, Promise<boolean>>();
  const next = new Map<ClusterListName, Promise<boolean>>();

  function startRead(name: ClusterListName): Promise<boolean> {
    const reading = readList(name).finally(() => inFlight.delete(name));
    inFlight.set(name, reading);
    return reading;
  }

  return {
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
