import { joinFirst } from '../../domain/base/count-text.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import { stretchDeadline } from '../fully-read.ts';
import { runWithTimeout } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

const liveReadTimeoutMs = 60_000;

export const completedSentinel = {};

export function describeReadTimeout(subject: string, timeoutMs: number, pending: readonly string[]): string {
  const waiting = pending.length === 0 ? '' : `, waiting for ${joinFirst(pending, 3)}`;
  return `reading ${subject} timed out (${timeoutMs / 1000} s)${waiting}`;
}

/** Reads all nodes and etcd again. Returns null on success, or else the reason for the failure. */
export async function refreshLiveData(
  { feed, cluster }: { readonly feed: Pick<ClusterFeed, 'readNow'>; readonly cluster?: ClusterStore },
  signal: AbortSignal,
  isAwaited?: (node: NodeRecord) => boolean,
): Promise<string | null> {
  const startedAt = Date.now();
  const getTimeoutMs = stretchDeadline(cluster, liveReadTimeoutMs);
  const isRead = await runWithTimeout(getTimeoutMs, signal, async (until) => {
    await feed.readNow(until, isAwaited);
    return completedSentinel;
  });
  if (isRead !== null) return null;
  const { nodes, answeredAt = {} } = cluster?.getState() ?? {};
  const late = (nodes ? selectNodes(nodes) : [])
    .filter(({ address, contact }) => contact.state !== 'answering' || (answeredAt[address] ?? 0) < startedAt)
    .map(nodeName);
  return describeReadTimeout('all nodes again', getTimeoutMs(), late);
}

/** A change needs a fresh etcd member list, because a stale one could omit a new member and miscount the quorum. */
export function findStaleEtcdListBlocker({ cluster }: { readonly cluster: ClusterStore }): string | null {
  const { etcdMembers } = cluster.getState();
  return etcdMembers.status === 'stale' ? `the etcd member list cannot be read: ${etcdMembers.error.message}` : null;
}
