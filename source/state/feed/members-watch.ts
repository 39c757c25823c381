import { abortableDelay } from '../pause.ts';
import type { ClusterStore } from '../store.ts';

/** Talos sends no event when a machine joins, and a stream of `get members --watch` would take 13 MiB. */
const membersIntervalMs = 20_000;
/** The list grows with the cluster, and so does the interval. */
const membersIntervalPerNodeMs = 400;

/** Looks for joining machines while the user is watching. A run reads the list in its checks. */
export function createMembersWatch(store: ClusterStore, read: () => Promise<unknown>) {
  const stopped = new AbortController();
  const flags = { isWatched: false, isRunActive: false };

  async function keepReading({ signal }: AbortController): Promise<void> {
    for (;;) {
      await abortableDelay(
        Math.max(membersIntervalMs, store.getState().nodes.ids.length * membersIntervalPerNodeMs),
        signal,
      );
      if (signal.aborted) return;
      const { allowance, members } = store.getState();
      if (flags.isWatched && !flags.isRunActive && allowance.early && members.status === 'ok') await read();
    }
  }

  return {
    start: (): void => void keepReading(stopped),
    update: (change: Partial<typeof flags>): void => void Object.assign(flags, change),
    stop: (): void => stopped.abort(),
  };
}
