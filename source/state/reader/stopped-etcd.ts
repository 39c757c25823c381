import { isEtcdKnownNotToRun, needsEtcdMembership } from '../../domain/cluster/etcd/activity.ts';
import { getBootMarker, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { toReadResults } from '../batches.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyEtcdMembership } from '../updates.ts';
import type { FailoverChannel } from './channel.ts';

/* `etcd status` and `etcd members` never return from a node whose etcd does not run, so Talos is asked instead. */

export function listStoppedEtcdNodes(store: ClusterStore, addresses = store.getState().nodes.ids): readonly string[] {
  const { byId } = store.getState().nodes;
  return addresses.filter(
    (address) => byId[address]?.contact.state === 'answering' && isEtcdKnownNotToRun(byId[address]),
  );
}

/** Calls `end` if etcd turns out not to run on one of the nodes while they are read. Returns a function that stops this. */
export const onEtcdStopped = (store: ClusterStore, addresses: readonly string[], end: () => void): (() => void) =>
  store.subscribe(({ nodes }, before) => {
    if (nodes !== before.nodes && listStoppedEtcdNodes(store, addresses).length > 0) end();
  });

export interface StoppedEtcdReader {
  /** Reads the membership of the control planes whose etcd does not run, if their Talos reports one. */
  readMemberships(): Promise<void>;
  /** Does the same after reading their services, which also finds an etcd that has started without an event. */
  refresh(): Promise<void>;
  stop(): void;
}

interface StoppedEtcdOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly client: TalosClient;
  readonly facts: { read(fact: 'services' | 'etcdStatus', addresses: readonly string[]): Promise<unknown> };
}

export function createStoppedEtcdReader({ store, channel, client, facts }: StoppedEtcdOptions): StoppedEtcdReader {
  /** The number of reads in progress, by address. */
  const reads = new Map<string, number>();

  // Each node gets its own call, because a `get` prints nothing if its first node lacks the type.
  async function readMembership(node: NodeRecord): Promise<void> {
    const { address } = node;
    reads.set(address, (reads.get(address) ?? 0) + 1);
    const reading = await channel.request(address, client.readOne('etcdMembership'));
    reads.set(address, (reads.get(address) ?? 1) - 1);
    const result = toReadResults(reading).get(address);
    if (!result || getBootMarker(store.getState().nodes.byId[address]) !== getBootMarker(node)) return;
    updateStore(store, (state) => applyEtcdMembership(state, address, result, Date.now()));
  }

  async function readMemberships(): Promise<void> {
    await Promise.all(selectNodes(store.getState().nodes).filter(needsEtcdMembership).map(readMembership));
  }

  const stop = store.subscribe(({ nodes }, before) => {
    if (nodes === before.nodes) return;
    for (const node of selectNodes(nodes)) {
      const old = before.nodes.byId[node.address];
      if (old === node) continue;
      if (!node.etcdMembership && !reads.get(node.address) && needsEtcdMembership(node)) void readMembership(node);
      const hasStarted =
        old && isEtcdKnownNotToRun(old) && node.facts.services.status === 'ok' && !isEtcdKnownNotToRun(node);
      if (hasStarted) void facts.read('etcdStatus', [node.address]);
    }
  });

  return {
    readMemberships,
    async refresh() {
      const stopped = listStoppedEtcdNodes(store);
      if (stopped.length === 0) return;
      await facts.read('services', stopped);
      await readMemberships();
    },
    stop,
  };
}
