import { toCanonicalHost } from '../base/address.ts';
import { mapChangesToNodes, type PastChange } from '../cluster/history/history.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';

/** These earlier commands are taken from the change log of talos-tui. */
export interface RestoreCommandHistory {
  /** The last restore command, or null if its node has been wiped since. `hasFailed` comes from talosctl. */
  readonly restore: { readonly address: string; readonly at: number; readonly hasFailed?: true } | null;
  /** This maps each address to the time when its etcd data was ordered to be wiped. */
  readonly wipes: ReadonlyMap<string, number>;
  /** The names and addresses of removed etcd members. A successor may reuse them. */
  readonly removed: readonly string[];
}

/** `history` is sorted oldest first. */
export function buildRestoreHistory(
  history: readonly PastChange[],
  nodes: readonly NodeRecord[],
): RestoreCommandHistory {
  const changes = mapChangesToNodes(history, nodes);
  const wipes = changes.flatMap((change) =>
    change.kind === 'reset' && change.wipesEtcd && change.end !== 'failed' ? [change] : [],
  );
  const order = changes.findLast(({ kind }) => kind === 'restore');
  // Only a wipe of the restored node cancels the restore. Other nodes may be wiped later so that they can join.
  const isCurrent = order?.node && order.at > (wipes.findLast(({ node }) => node === order.node)?.at ?? 0);
  return {
    restore:
      isCurrent && order.node
        ? { address: order.node, at: order.at, ...(order.end === 'failed' && { hasFailed: true }) }
        : null,
    removed: changes.flatMap((change) =>
      change.kind === 'remove member'
        ? [...(change.name === null ? [] : [change.name]), ...change.hosts.map(toCanonicalHost)]
        : [],
    ),
    wipes: new Map(
      wipes
        .filter(({ restarts, keepsConfiguration }) => restarts && keepsConfiguration)
        .flatMap(({ node, at }) => (node === null ? [] : [[node, at] as const])),
    ),
  };
}

export const isPossiblyReplaced = (node: NodeRecord, { removed }: RestoreCommandHistory): boolean =>
  removed.includes(nodeName(node)) || removed.includes(toCanonicalHost(node.address));
