import { getLastValue } from '../../domain/base/loaded.ts';
import { findEtcdMemberId } from '../../domain/cluster/etcd/etcd.ts';
import { isNamedByUser } from '../../domain/cluster/inventory/inventory.ts';
import { type AlternateAddresses, createAddressLookup } from '../../domain/cluster/inventory/other-addresses.ts';
import { getNodeIdentity } from '../../domain/cluster/nodes/machine.ts';
import { isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../cluster.ts';
import { stretchInterval } from '../fully-read.ts';
import { isExpectedBack, selectMemberLists, selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyAddressChange } from '../updates.ts';
import type { FailoverChannel } from './channel.ts';

/**
 * Finds a machine at another address if DHCP changed it, or if its first address is unreachable from here or was a
 * virtual IP. A machine counts as found only if it confirms its identity.
 */
export interface AddressFinder {
  /** Reports that a node is slow or not responding. `failures` counts consecutive failed attempts. */
  lost(address: string, failures: number): void;
  /** Searches for a node that an operation is waiting for. Runs at most twice a minute, and never backs off. */
  seek(address: string): void;
  /** Looks for better addresses after the cluster's member lists have been read. */
  review(): void;
  stop(): void;
}

export interface AddressFinderOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly timeoutMs: number;
  /** Reads the cluster's member lists again, because a machine may have moved. */
  readonly readLists: () => Promise<void>;
  readonly onFound: (address: string) => void;
}

const maxAddressesPerSearch = 4;
/** The member lists are re-read for unresponsive nodes at most this often. */
const minListRefreshIntervalMs = 30_000;
/** The interval between searches for a node that something is waiting for. */
const searchIntervalMs = 30_000;

/** Searches back off: they run after the first, second, fourth, eighth failure, and so on. */
const isPowerOfTwo = (failures: number): boolean => (failures & (failures - 1)) === 0;

/** An address that the user entered is kept until the machine reports its identity. */
function canChangeAddress(node: NodeRecord): boolean {
  return !node.sources.includes('configuration') || getLastValue(node.facts.identity) !== null;
}

/** Returns the addresses to try for a machine that responds at an address which may not be its own. */
function listPreferredAddresses(
  node: NodeRecord,
  { addresses, own, isDoubtful, isVirtual }: AlternateAddresses,
): readonly string[] {
  // An address that the user entered may be the only reachable one, so it is replaced only if it is a virtual IP.
  if (isNamedByUser(node) ? !isVirtual : !isDoubtful) return [];
  return isVirtual && own !== null ? [...new Set([own, ...addresses])] : addresses;
}

/** If a row already exists at the new address, the old row was a duplicate and is removed. */
function moveNodeAddress(state: ClusterState, from: string, to: string): ClusterState {
  const { ids, byId } = state.nodes;
  if (!byId[to]) return applyAddressChange(state, from, to);
  const { [from]: _, ...others } = byId;
  return {
    ...state,
    nodes: { ids: ids.filter((id) => id !== from), byId: others },
    moved: { ...state.moved, [from]: to },
  };
}

export function createAddressFinder(options: AddressFinderOptions): AddressFinder {
  const { store, channel, timeoutMs, readLists, onFound } = options;
  const searching = new Set<string>();
  /** These candidate addresses failed, and are not retried while the machine responds at its current address. */
  const tried = new Set<string>();
  let listsReadAt = Number.NEGATIVE_INFINITY;
  const lastSearchTimes = new Map<string, number>();
  let isStopped = false;

  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];

  function buildAddressLookup(): ReturnType<typeof createAddressLookup> {
    const state = store.getState();
    return createAddressLookup(selectNodes(state.nodes), selectMemberLists(state));
  }

  async function isNodeAt(node: NodeRecord, address: string): Promise<boolean> {
    const identity = getNodeIdentity(node);
    const expectedId = identity ?? findEtcdMemberId(node, selectMemberLists(store.getState()).etcdMembers);
    if (expectedId === null) return false;
    const fact = identity === null ? 'etcdMemberId' : 'identity';
    const { values } = await channel.readFact(fact, [address], { timeoutMs });
    return values.get(address) === expectedId;
  }

  async function search(from: string, addresses: readonly string[]): Promise<void> {
    for (const address of addresses.slice(0, maxAddressesPerSearch)) {
      const node = nodeAt(from);
      if (!node || isStopped) return;
      tried.add(`${from} ${address}`);
      if (!(await isNodeAt(node, address)) || isStopped) continue;
      tried.delete(`${from} ${address}`);
      updateStore(store, (state) => moveNodeAddress(state, from, address));
      if (nodeAt(address)) onFound(address);
      return;
    }
  }

  async function runExclusively(address: string, work: () => Promise<void>): Promise<void> {
    if (searching.has(address)) return;
    searching.add(address);
    try {
      await work();
    } finally {
      searching.delete(address);
    }
  }

  async function searchLost(address: string): Promise<void> {
    const node = nodeAt(address);
    if (!node || store.getState().accessFailure !== null) return;
    // A node whose address is known to be right may only be slow, and its other address may be a virtual IP.
    if (
      !isUnresponsive(node) &&
      (isNamedByUser(node) || store.getState().answeredAt[address]) &&
      node.contact.error?.kind === 'timeout'
    )
      return;
    const hasMoved = getLastValue(node.facts.identity) !== null && node.contact.failures > 1;
    if (hasMoved && performance.now() - listsReadAt > stretchInterval(store, minListRefreshIntervalMs)) {
      listsReadAt = performance.now();
      await readLists();
    }
    const now = nodeAt(address);
    if (now && now.contact.state !== 'answering') await search(address, buildAddressLookup()(now).addresses);
  }

  return {
    lost(address, failures) {
      // It has no new address while it is down, and the run seeks it.
      if (isExpectedBack(store.getState(), address)) return;
      const node = nodeAt(address);
      if (node && isPowerOfTwo(failures) && canChangeAddress(node))
        void runExclusively(address, () => searchLost(address));
    },
    seek(address) {
      const node = nodeAt(address);
      const at = performance.now();
      if (
        !node ||
        !canChangeAddress(node) ||
        at - (lastSearchTimes.get(address) ?? Number.NEGATIVE_INFINITY) < stretchInterval(store, searchIntervalMs)
      )
        return;
      lastSearchTimes.set(address, at);
      void runExclusively(address, () => searchLost(address));
    },
    review() {
      const getOtherAddresses = buildAddressLookup();
      for (const node of selectNodes(store.getState().nodes)) {
        if (node.contact.state !== 'answering') continue;
        const better = listPreferredAddresses(node, getOtherAddresses(node));
        const fresh = better.filter((address) => !tried.has(`${node.address} ${address}`));
        if (fresh.length > 0) void runExclusively(node.address, () => search(node.address, fresh));
      }
    },
    stop() {
      isStopped = true;
    },
  };
}
