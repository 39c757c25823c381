import { getLastValue } from '../domain/loaded.ts';
import type { NodeRecord } from '../domain/node.ts';
import type { ClusterStore } from './store.ts';

/** A node in transition (booting, rebooting or upgrading) is first checked at this interval. */
const initialIntervalMs = 2500;
/** The interval then grows up to this limit, because a node may stay in transition for hours. */
const maxIntervalMs = 60_000;

function isInTransition(node: NodeRecord | undefined): boolean {
  if (node?.contact.state !== 'answering') return false;
  const status = getLastValue(node.facts.machineStatus);
  return status !== null && status.stage !== 'running';
}

/**
 * Polls each node in transition on its own, because a node goes down without notice, and its events do not resume when
 * it comes back.
 */
export function pollTransitioningNodes(
  store: ClusterStore,
  readNode: (address: string) => Promise<void>,
): { stop(): void } {
  const watched = new Map<string, NodeJS.Timeout>();
  let isStopped = false;

  function watch(address: string, ms: number): void {
    watched.set(
      address,
      setTimeout(async () => {
        await readNode(address);
        if (!isStopped && isInTransition(store.getState().nodes.byId[address])) {
          watch(address, Math.min(maxIntervalMs, ms * 1.5));
        } else watched.delete(address);
      }, ms),
    );
  }

  let lastNodes: unknown = null;
  const unsubscribe = store.subscribe(({ nodes }) => {
    if (nodes === lastNodes) return;
    lastNodes = nodes;
    for (const id of nodes.ids) if (!watched.has(id) && isInTransition(nodes.byId[id])) watch(id, initialIntervalMs);
  });

  return {
    stop() {
      isStopped = true;
      unsubscribe();
      for (const timer of watched.values()) clearTimeout(timer);
    },
  };
}
