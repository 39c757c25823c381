import { getNodeRole, type NodeRecord } from '../domain/node.ts';
import type { FailoverChannel } from './channel.ts';
import { selectEtcd, selectNodes } from './selectors.ts';
import type { ClusterStore } from './store.ts';

/** The watch starts late, so that it does not compete with the start-up reads. */
const initialDelayMs = 15_000;
/** A joining machine is listed several times while it boots. */
const changeDebounceMs = 2000;
const retryDelayMs = 15_000;
/** The watch resumes only after this delay, so that focusing the window briefly does not start a process. */
const resumeDelayMs = 2000;
/** This delay follows a stream without output, which means that the role or this talosctl cannot watch members. */
const refusedRetryDelayMs = 600_000;

interface MembersWatchOptions {
  readonly store: ClusterStore;
  readonly channel: Pick<FailoverChannel, 'follow'>;
  readonly onChange: () => void;
}

/**
 * Runs `talosctl get members --watch` to detect joining machines at once. The process takes 13 MiB, so it runs
 * only while the user is watching. Nothing is missed, because each new stream begins with the whole list.
 */
export function createMembersWatch({ store, channel, onChange }: MembersWatchOptions) {
  let open: { readonly node: string; readonly abort: AbortController } | null = null;
  let retryTimer: NodeJS.Timeout | undefined;
  let debounceTimer: NodeJS.Timeout | null = null;
  let unsubscribe = (): void => {};
  let isStopped = true;
  let isWatched = true;

  /** A control plane is used because it has the whole list. */
  const findControlPlane = (): string | undefined =>
    selectNodes(store.getState().nodes).find(
      (node) => node.contact.state === 'answering' && getNodeRole(node) === 'controlplane',
    )?.address;

  function reportChange(): void {
    debounceTimer = null;
    onChange();
  }

  async function follow(node: string): Promise<void> {
    const abort = new AbortController();
    open = { node, abort };
    let hasOutput = false;
    await channel.follow([node], {
      command: ['get', 'members', '--watch'],
      signal: abort.signal,
      onBytes() {
        hasOutput = true;
        if (!isStopped) debounceTimer ??= setTimeout(reportChange, changeDebounceMs);
      },
    });
    open = null;
    if (!isStopped && isWatched) scheduleWatch(hasOutput || abort.signal.aborted ? retryDelayMs : refusedRetryDelayMs);
  }

  function scheduleWatch(ms: number): void {
    clearTimeout(retryTimer);
    retryTimer = setTimeout(() => {
      const node = findControlPlane();
      if (node === undefined) scheduleWatch(retryDelayMs);
      else void follow(node);
    }, ms);
  }

  return {
    start(): void {
      isStopped = false;
      scheduleWatch(initialDelayMs);
      // The stream is aborted when its node stops responding, because it would never end after a power loss.
      unsubscribe = store.subscribe(({ nodes }) => {
        if (open && nodes.byId[open.node]?.contact.state !== 'answering') open.abort.abort();
      });
    },
    setWatched(value: boolean): void {
      isWatched = value;
      clearTimeout(retryTimer);
      if (!isWatched) open?.abort.abort();
      else if (!isStopped && !open) scheduleWatch(resumeDelayMs);
    },
    stop(): void {
      isStopped = true;
      unsubscribe();
      clearTimeout(retryTimer);
      clearTimeout(debounceTimer ?? undefined);
      open?.abort.abort();
    },
  };
}

/** Summarises a node's etcd member and reachability for change detection. Returns null before the first read. */
function getEtcdStatusSignature({ contact, facts: { etcdStatus } }: NodeRecord): string | null {
  if (etcdStatus.status === 'loading') return null;
  const isAway = contact.state === 'failing';
  if (etcdStatus.status !== 'ok') return `silent ${isAway}`;
  const { memberId, learner } = etcdStatus.value;
  return `${memberId} ${learner} ${isAway}`;
}

/** The member list must be polled in this case, because removing an unhealthy member from etcd sends no event. */
export function hasUnhealthyEtcdMember(store: ClusterStore): boolean {
  return selectEtcd(store.getState()).members?.some(({ healthy }) => !healthy) ?? false;
}

/**
 * Refreshes the etcd member list when a member joins, leaves or stops responding, or its machine disappears.
 */
export function watchEtcdList(store: ClusterStore, readList: () => void): () => void {
  let lastNodes = store.getState().nodes;
  return store.subscribe(({ nodes }) => {
    if (nodes === lastNodes) return;
    const before = lastNodes;
    lastNodes = nodes;
    const hasChanged = nodes.ids.some((id) => {
      const [old, now] = [before.byId[id], nodes.byId[id]];
      if (!old || !now || old === now) return false;
      const signature = getEtcdStatusSignature(old);
      return signature !== null && signature !== getEtcdStatusSignature(now);
    });
    if (hasChanged) readList();
  });
}
