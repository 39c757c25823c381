import pLimit from 'p-limit';
import { memberIdOf } from '../domain/etcd.ts';
import type { Lists } from '../domain/kubernetes-nodes.ts';
import { lastValue } from '../domain/loaded.ts';
import { identityOf } from '../domain/machine.ts';
import type { NodeRecord } from '../domain/node.ts';
import { addressBook, type OtherAddresses } from '../domain/other-addresses.ts';
import type { Channel } from './channel.ts';
import type { ClusterState } from './cluster.ts';
import { selectNodes } from './selectors.ts';
import { type ClusterStore, update } from './store.ts';
import { applyMoved } from './updates.ts';

/**
 * Finds machines at other addresses: after a change by DHCP, if the first address is not reachable from here,
 * or if it was a virtual IP. A machine counts as found only if it confirms its identity.
 */
export interface AddressFinder {
  /** This node is not responding, or slow. @param failures - failed tries in a row */
  lost(address: string, failures: number): void;
  /** Something waits for this node, so it is searched twice a minute, however long it has been away. */
  seek(address: string): void;
  /** The cluster's lists were read. */
  review(): void;
  stop(): void;
}

export interface AddressFinderOptions {
  readonly store: ClusterStore;
  readonly channel: Channel;
  /** Of a question to one node, in ms. */
  readonly timeoutMs: number;
  /** Reads the cluster's lists again: a machine may have moved since. */
  readonly readLists: () => Promise<void>;
  /** The node has this address from now on. */
  readonly onFound: (address: string) => void;
}

/** The most machines to search at once; each costs a process. */
const searchesAtOnce = 4;
const mostAddresses = 4;
/** How often at most to read the lists again for silent nodes, in ms. */
const listsMs = 30_000;
/** Between two searches for a node that something waits for, in ms. */
const seekMs = 30_000;

/** What the cluster lists. */
export const listsOf = ({ members, etcdMembers, kubernetesNodes }: ClusterState): Lists => ({
  members: lastValue(members),
  etcdMembers: lastValue(etcdMembers),
  kubernetes: lastValue(kubernetesNodes),
});

/** Ever more rarely: after the first, second, fourth, eighth … try. */
const isTurn = (failures: number): boolean => (failures & (failures - 1)) === 0;

/** A typed address is used as typed until the machine reports its identity. */
function mayMove(node: NodeRecord): boolean {
  return !node.sources.includes('configuration') || lastValue(node.facts.identity) !== null;
}

const isNamedByUser = ({ sources }: NodeRecord): boolean =>
  sources.includes('configuration') || sources.includes('talosconfig');

/** Where to look for a machine that responds at an address which may not be its own. */
function betterAddresses(
  node: NodeRecord,
  { addresses, own, isDoubtful, isVirtual }: OtherAddresses,
): readonly string[] {
  // A typed address may be the only one that leads there from here, but a virtual IP stands for its holder.
  if (isNamedByUser(node) ? !isVirtual : !isDoubtful) return [];
  return isVirtual && own !== null ? [...new Set([own, ...addresses])] : addresses;
}

/** The machine's row gets its other address; if it has a row there already, this one was a second name of it. */
function moved(state: ClusterState, from: string, to: string): ClusterState {
  const { ids, byId } = state.nodes;
  if (!byId[to]) return applyMoved(state, from, to);
  const { [from]: _, ...others } = byId;
  return {
    ...state,
    nodes: { ids: ids.filter((id) => id !== from), byId: others },
    moved: { ...state.moved, [from]: to },
  };
}

export function createAddressFinder(options: AddressFinderOptions): AddressFinder {
  const { store, channel, timeoutMs, readLists, onFound } = options;
  const limit = pLimit(searchesAtOnce);
  const searched = new Set<string>();
  /** Better addresses that failed; not tried again while the machine responds at its current one. */
  const tried = new Set<string>();
  let listsAt = Number.NEGATIVE_INFINITY;
  const soughtAt = new Map<string, number>();
  let isStopped = false;

  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];

  /** What the cluster lists now. */
  function readBook(): ReturnType<typeof addressBook> {
    const state = store.getState();
    return addressBook(selectNodes(state.nodes), listsOf(state));
  }

  async function isThere(node: NodeRecord, address: string): Promise<boolean> {
    const identity = identityOf(node);
    const wanted = identity ?? memberIdOf(node, listsOf(store.getState()).etcdMembers);
    if (wanted === null) return false;
    const fact = identity === null ? 'etcdMemberId' : 'identity';
    const { values } = await channel.readFact(fact, [address], { timeoutMs });
    return values.get(address) === wanted;
  }

  async function search(from: string, addresses: readonly string[]): Promise<void> {
    for (const address of addresses.slice(0, mostAddresses)) {
      const node = nodeAt(from);
      if (!node || isStopped) return;
      tried.add(`${from} ${address}`);
      if (!(await isThere(node, address)) || isStopped) continue;
      tried.delete(`${from} ${address}`);
      update(store, (state) => moved(state, from, address));
      if (nodeAt(address)) onFound(address);
      return;
    }
  }

  async function once(address: string, work: () => Promise<void>): Promise<void> {
    if (searched.has(address)) return;
    searched.add(address);
    try {
      await limit(work);
    } finally {
      searched.delete(address);
    }
  }

  async function searchLost(address: string): Promise<void> {
    const node = nodeAt(address);
    if (!node || store.getState().trouble !== null) return;
    const hasMoved = lastValue(node.facts.identity) !== null && node.contact.failures > 1;
    if (hasMoved && performance.now() - listsAt > listsMs) {
      listsAt = performance.now();
      await readLists();
    }
    const now = nodeAt(address);
    if (now && now.contact.state !== 'answering') await search(address, readBook()(now).addresses);
  }

  return {
    lost(address, failures) {
      const node = nodeAt(address);
      if (node && isTurn(failures) && mayMove(node)) void once(address, () => searchLost(address));
    },
    seek(address) {
      const node = nodeAt(address);
      const at = performance.now();
      if (!node || !mayMove(node) || at - (soughtAt.get(address) ?? Number.NEGATIVE_INFINITY) < seekMs) return;
      soughtAt.set(address, at);
      void once(address, () => searchLost(address));
    },
    review() {
      const otherAddressesOf = readBook();
      for (const node of selectNodes(store.getState().nodes)) {
        if (node.contact.state !== 'answering') continue;
        const better = betterAddresses(node, otherAddressesOf(node));
        const fresh = better.filter((address) => !tried.has(`${node.address} ${address}`));
        if (fresh.length > 0) void once(node.address, () => search(node.address, fresh));
      }
    },
    stop() {
      isStopped = true;
    },
  };
}
