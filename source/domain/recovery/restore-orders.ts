import { hostOf } from '../address.ts';
import { type PastChange, placeChanges } from '../history.ts';
import { type NodeRecord, nodeName } from '../node.ts';

/** What was ordered before, by this program's log. */
export interface RestoreOrders {
  /** The control plane that was told last to restore etcd; null if there was none, or it was wiped since. `hasFailed`: talosctl said so. */
  readonly restore: { readonly address: string; readonly at: number; readonly hasFailed?: true } | null;
  /** When these addresses were told to wipe the data of etcd. */
  readonly wipes: ReadonlyMap<string, number>;
  /** Names and addresses of the members that were removed from etcd. A successor may have the same ones. */
  readonly removed: readonly string[];
}

/** @param history - the oldest first */
export function restoreOrders(history: readonly PastChange[], nodes: readonly NodeRecord[]): RestoreOrders {
  const changes = placeChanges(history, nodes);
  const wipes = changes.flatMap((one) => (one.kind === 'reset' && one.wipesEtcd && one.end !== 'failed' ? [one] : []));
  const order = changes.findLast(({ kind }) => kind === 'restore');
  // Others may be wiped after it, to join the restored one.
  const isOfNow = order?.node && order.at > (wipes.findLast(({ node }) => node === order.node)?.at ?? 0);
  return {
    restore:
      isOfNow && order.node
        ? { address: order.node, at: order.at, ...(order.end === 'failed' && { hasFailed: true }) }
        : null,
    removed: changes.flatMap((one) =>
      one.kind === 'remove member' ? [...(one.name === null ? [] : [one.name]), ...one.hosts.map(hostOf)] : [],
    ),
    wipes: new Map(
      wipes
        .filter(({ restarts, keepsConfiguration }) => restarts && keepsConfiguration)
        .flatMap(({ node, at }) => (node === null ? [] : [[node, at] as const])),
    ),
  };
}

/** It may be a machine that was replaced. */
export const mayBeReplaced = (node: NodeRecord, { removed }: RestoreOrders): boolean =>
  removed.includes(nodeName(node)) || removed.includes(hostOf(node.address));
