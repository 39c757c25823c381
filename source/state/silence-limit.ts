import { failureThreshold, type NodeRecord } from '../domain/node.ts';
import type { ReadPace } from '../talosctl/read-pace.ts';
import { selectNodes } from './selectors.ts';
import { type ClusterStore, updateStore } from './store.ts';
import { applyContactStatuses } from './updates.ts';

const checkIntervalMs = 250;

/**
 * A one-off snapshot waits only once for silent nodes, and for all of them together. A node that has responded to
 * anything is merely slow, and gets the usual attempts. `starvedMs` is the time talosctl spent waiting for a local CPU,
 * which does not count against the nodes.
 */
export function failSilentNodesEarly(store: ClusterStore, pace: ReadPace, starvedMs: () => number): { stop(): void } {
  function check(): void {
    const { nodes, answeredAt } = store.getState();
    const patienceMs = pace.patienceMs();
    const limit = patienceMs + starvedMs();
    const isOver = ({ address, contact: { state, since, failures } }: NodeRecord): boolean =>
      state !== 'answering' &&
      !answeredAt[address] &&
      failures < failureThreshold &&
      since !== null &&
      Date.now() - since >= limit;
    const silent = selectNodes(nodes)
      .filter(isOver)
      .map(({ address, contact }) => {
        const message = `no response within ${patienceMs / 1000} s`;
        const error = contact.state === 'failing' ? contact.error : ({ kind: 'timeout', message, hint: null } as const);
        return [address, { ...contact, state: 'failing', failures: failureThreshold, error }] as const;
      });
    if (silent.length > 0) updateStore(store, (state) => applyContactStatuses(state, new Map(silent)));
  }

  const timer = setInterval(check, checkIntervalMs);
  return { stop: () => clearInterval(timer) };
}
