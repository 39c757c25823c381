import type { Feed } from '../feed.ts';
import { within } from '../pause.ts';
import type { ClusterStore } from '../store.ts';

const liveMs = 60_000;

export const done = {};

/** Reads all nodes and etcd again. @returns why that failed; null if it worked. */
export async function readLive(
  { feed }: { readonly feed: Pick<Feed, 'readNow'> },
  signal: AbortSignal,
): Promise<string | null> {
  const isRead = await within(liveMs, signal, async (until) => {
    await feed.readNow(until);
    return done;
  });
  return isRead === null ? `reading all nodes again timed out (${liveMs / 1000} s)` : null;
}

/** The live view goes on with the list of before; here whoever has joined since would have a vote that nobody counts. */
export function whyNoList({ cluster }: { readonly cluster: ClusterStore }): string | null {
  const { etcdMembers } = cluster.getState();
  return etcdMembers.status === 'stale'
    ? `the etcd member list cannot be read: ${etcdMembers.error.message}`
    : null;
}
