import { isEtcdOff } from '../domain/bootstrap.ts';
import { type NodeRecord, roleOfNode } from '../domain/node.ts';
import type { Client } from '../talosctl/client.ts';
import type { NodeFailure, Reading, Via } from '../talosctl/reading.ts';
import type { Channel } from './channel.ts';
import { type ClusterStore, update } from './store.ts';
import { applyList, type ListName, type ListValue } from './updates.ts';

/** The cluster's own lists. Every node has them, so reading one healthy node is enough. */
export interface ListReader {
  /**
   * Reads a list that is as new as this call: one under way is not enough, but one more after it is for all.
   *
   * @returns false when it could not be read.
   */
  read(name: ListName): Promise<boolean>;
}

export interface ListReaderOptions {
  readonly store: ClusterStore;
  readonly channel: Channel;
  readonly client: Client;
  readonly fixedNodes: boolean;
}

/** etcd's list is on control planes only; the others any node has, and control planes know best. */
function candidates(nodes: readonly NodeRecord[], name: ListName): readonly string[] {
  const good = nodes.filter((node) => node.contact.state === 'answering');
  const controlPlanes = good.filter((node) => roleOfNode(node) === 'controlplane');
  const chosen = name === 'etcdMembers' || controlPlanes.length > 0 ? controlPlanes : good;
  // A request for etcd's list blocks on a machine where etcd is not running.
  const running = name === 'etcdMembers' ? chosen.filter((node) => !isEtcdOff(node)) : chosen;
  return (running.length > 0 ? running : chosen).map(({ address }) => address);
}

/**
 * Who is asked together, one group after the other. Without a quorum, each member of etcd takes 3 s to refuse its list; but one that
 * is cut off refuses it, too, while the others have a leader.
 */
const groupsOf = (order: readonly string[], name: ListName): readonly (readonly string[])[] =>
  name === 'etcdMembers' ? [order.slice(0, 1), order.slice(1)] : order.map((node) => [node]);

export function createListReader({ store, channel, client, fixedNodes }: ListReaderOptions): ListReader {
  /** The node that told this list last: as good a first choice as any, and the same each time. */
  const lastTeller = new Map<ListName, string>();

  /** What one node says; `isOver` if no other could be asked either. */
  async function tell<T>(node: string, read: (node: string, via: Via) => Promise<Reading<T>>) {
    const { values, errors, endpointFailure } = await channel.ask(node, read);
    return { value: values.get(node), error: errors.get(node), isOver: Boolean(endpointFailure) };
  }

  async function readWith<K extends ListName>(
    name: K,
    read: (node: string, via: Via) => Promise<Reading<ListValue<K>>>,
  ): Promise<boolean> {
    const { nodes } = store.getState();
    const all = nodes.ids.flatMap((id) => nodes.byId[id] ?? []);
    const tellers = candidates(all, name);
    const last = lastTeller.get(name) ?? '';
    const order = tellers.includes(last) ? [last, ...tellers.filter((node) => node !== last)] : tellers;
    let failure: NodeFailure | undefined;
    // If a node is broken, the next one is tried.
    for (const group of groupsOf(order, name)) {
      const told = await Promise.all(group.map(async (node) => ({ node, ...(await tell(node, read)) })));
      const good = told.find(({ value }) => value !== undefined);
      if (good?.value !== undefined) {
        const { node, value } = good;
        lastTeller.set(name, node);
        update(store, (state) => applyList(state, name, { value }, Date.now(), fixedNodes));
        return true;
      }
      failure ??= told.find(({ error }) => error)?.error;
      if (told.some(({ isOver }) => isOver)) break;
    }
    const error = failure;
    if (!error) return order.length === 0;
    if (error.kind === 'cancelled') return true;
    update(store, (state) => applyList(state, name, { problem: error }, Date.now(), fixedNodes));
    return false;
  }

  function readAlone(name: ListName): Promise<boolean> {
    if (name === 'members') return readWith('members', client.readMembers);
    if (name === 'etcdMembers') return readWith('etcdMembers', client.readEtcdMembers);
    return readWith('clusterName', client.readClusterName);
  }

  /** The current read of each list, and the next one for callers that come in between. */
  const underWay = new Map<ListName, Promise<boolean>>();
  const next = new Map<ListName, Promise<boolean>>();

  function begin(name: ListName): Promise<boolean> {
    const reading = readAlone(name).finally(() => underWay.delete(name));
    underWay.set(name, reading);
    return reading;
  }

  return {
    read(name) {
      const current = underWay.get(name);
      if (!current) return begin(name);
      const waiting =
        next.get(name) ??
        current
          .catch(() => false)
          .then(() => {
            next.delete(name);
            return begin(name);
          });
      next.set(name, waiting);
      return waiting;
    },
  };
}
