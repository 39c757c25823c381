import { hostOf } from '../address.ts';
import { bytesText } from '../bytes.ts';
import type { VolumeStatus } from '../disks.ts';
import { type EtcdSummary, freshStatus } from '../etcd.ts';
import { isEtcdAlive, isEtcdEmpty, planesOf } from '../etcd-members.ts';
import { type PastChange, placeChanges } from '../history.ts';
import { lastValue } from '../loaded.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../node.ts';
import type { Usage } from '../tabs/files.ts';

export type RestoreStep =
  /** Nothing is to be restored while enough members agree. */
  | { readonly kind: 'has quorum' }
  /** `planes`: those that respond, with an etcd that reports nothing. */
  | {
      readonly kind: 'unknown';
      readonly planes: readonly NodeRecord[];
      readonly silent: readonly NodeRecord[];
    }
  /** `silent`: others that may still run, and would then have the last word. */
  | { readonly kind: 'wipe'; readonly planes: readonly NodeRecord[]; readonly silent: readonly NodeRecord[] }
  | { readonly kind: 'recover'; readonly plane: NodeRecord; readonly silent: readonly NodeRecord[] };

/**
 * What comes next on the way from a lost etcd to a restored one, decided by what the control planes report now. One with old data
 * refuses the restore, or forms a second cluster: all of them are wiped before the first is restored.
 *
 * @param ordered - the address of the one that was told to restore etcd before: if it lost the order, it gets it again
 */
export function nextRestore(
  nodes: readonly NodeRecord[],
  etcd: Pick<EtcdSummary, 'quorum'>,
  ordered: string | null = null,
): RestoreStep {
  const { responding, silent } = planesOf(nodes);
  if (isEtcdAlive(nodes, etcd)) return { kind: 'has quorum' };
  const planes = responding.filter((node) => !isEtcdEmpty(node));
  const plane = responding.find(({ address }) => address === ordered) ?? responding[0];
  if (!plane || (planes.length > 0 && !planes.some(freshStatus))) return { kind: 'unknown', planes, silent };
  return planes.length > 0 ? { kind: 'wipe', planes, silent } : { kind: 'recover', plane, silent };
}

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
  const wipes = changes.flatMap((one) =>
    one.kind === 'reset' && one.wipesEtcd && one.end !== 'failed' ? [one] : [],
  );
  const order = changes.findLast(({ kind }) => kind === 'restore');
  // Others may be wiped after it, to join the restored one.
  const isOfNow = order?.node && order.at > (wipes.findLast(({ node }) => node === order.node)?.at ?? 0);
  return {
    restore:
      isOfNow && order.node
        ? { address: order.node, at: order.at, ...(order.end === 'failed' && { hasFailed: true }) }
        : null,
    removed: changes.flatMap((one) =>
      one.kind === 'remove member'
        ? [...(one.name === null ? [] : [one.name]), ...one.hosts.map(hostOf)]
        : [],
    ),
    wipes: new Map(
      wipes
        .filter(({ restarts, keepsConfiguration }) => restarts && keepsConfiguration)
        .flatMap(({ node, at }) => (node === null ? [] : [[node, at] as const])),
    ),
  };
}

function etcdSays(node: NodeRecord, inState: 'Failed' | 'Waiting'): string | null {
  const service = lastValue(node.facts.services)?.find(({ id }) => id === 'etcd');
  return service?.state === inState ? service.message : null;
}

/** Why etcd has ended on this node; null if it has not. */
export const etcdFailure = (node: NodeRecord): string | null => etcdSays(node, 'Failed');

/** What etcd needs before it starts, e.g. "Waiting for time sync"; null if it has started. */
export const etcdWaitsFor = (node: NodeRecord): string | null => etcdSays(node, 'Waiting');

/** It may be a machine that was replaced. */
export const mayBeReplaced = (node: NodeRecord, { removed }: RestoreOrders): boolean =>
  removed.includes(nodeName(node)) || removed.includes(hostOf(node.address));

/**
 * Control planes whose etcd runs without the leader of the restored one: for a moment while there is an election, for good with the
 * data from before the restore. Two of them may form the old cluster again.
 */
export function outsidersOf(nodes: readonly NodeRecord[], restoredAddress: string): readonly NodeRecord[] {
  const restored = nodes.find(({ address }) => address === restoredAddress);
  const leader = (restored && freshStatus(restored)?.leaderId) ?? null;
  return leader === null
    ? []
    : planesOf(nodes).responding.filter((node) => {
        const status = freshStatus(node);
        return status !== null && !status.learner && status.leaderId !== leader;
      });
}

/**
 * Control planes that respond, and do not vote in the restored etcd yet.
 *
 * @returns null if the restored one has no leader: the others may still have their old data
 */
export function latecomersOf(
  nodes: readonly NodeRecord[],
  restoredAddress: string,
): readonly NodeRecord[] | null {
  const restored = nodes.find(({ address }) => address === restoredAddress);
  if (!restored || (freshStatus(restored)?.leaderId ?? null) === null) return null;
  const outsiders = outsidersOf(nodes, restoredAddress);
  return planesOf(nodes).responding.filter((node) => {
    const status = freshStatus(node);
    return isEtcdEmpty(node) || status === null || status.learner || outsiders.includes(node);
  });
}

/**
 * Workers whose kubelet has run since before the restore: it knows newer revisions than there are now, and misses changes. Control
 * planes have restarted.
 */
export const staleKubelets = (nodes: readonly NodeRecord[], restoredAt: number): readonly NodeRecord[] =>
  nodes.filter((node) => {
    const kubelet = lastValue(node.facts.services)?.find(({ id }) => id === 'kubelet');
    const isOld =
      kubelet?.state === 'Failed' || (kubelet?.changedAt ?? Number.POSITIVE_INFINITY) < restoredAt;
    return node.contact.state === 'answering' && roleOfNode(node) === 'worker' && isOld;
  });

/** What Talos and Kubernetes make again by themselves. */
const ownFolders = /^(\.|lib|log|run|cache|tmp|mnt|lib\/(cni|containerd|etcd|kubelet))$/;

/** The least that is worth a word, in bytes. */
const leastBytes = 1_000_000;

/**
 * What else a wipe of EPHEMERAL deletes for good, the largest first, e.g. "/var/lib/longhorn (80 GB)".
 *
 * @param usage - of /var. The user's volumes are mounted there, too; those with a partition of their own are not wiped.
 */
export function lostWithEphemeral({ folders }: Usage, volumes: readonly VolumeStatus[]): readonly string[] {
  const apart = volumes
    .filter(({ type }) => type !== 'directory')
    .map(({ name }) => name.replace(/^[a-z]-/, 'mnt/'));
  return folders
    .filter(
      ({ name }) => /^((lib|mnt)\/)?[^/]+$/.test(name) && !ownFolders.test(name) && !apart.includes(name),
    )
    .filter(({ bytes }) => bytes >= leastBytes)
    .toSorted((one, other) => other.bytes - one.bytes)
    .map(({ name, bytes }) => `/var/${name} (${bytesText(bytes)})`);
}
