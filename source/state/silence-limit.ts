import { failureThreshold, type NodeRecord } from '../domain/node.ts';
import { selectNodes } from './selectors.ts';
import { type ClusterStore, updateStore } from './store.ts';
import { applyContactStatuses } from './updates.ts';

const checkIntervalMs = 250;
/** Once any node has responded, another node is given up on this long after its first request became slow. */
const silenceTimeoutMs = 1500;
/** The timeout is longer while no node responds, because the cluster may be far away. */
const allSilentTimeoutMs = 3000;
/** A node may take this many times as long as the first node that responded. */
const slowNodeFactor = 1.5;

/**
 * Marks silent nodes as failed early, for a one-off snapshot. Requests to a powered-off machine hang, so the usual
 * two attempts would take 12 s. `starvedMs` is the time talosctl spent waiting for a local CPU, which does not
 * count against the nodes.
 */
export function failSilentNodesEarly(store: ClusterStore, starvedMs: () => number): { stop(): void } {
  const startedAt = performance.now();
  let firstResponseMs: number | null = null;

  function check(): void {
    const nodes = selectNodes(store.getState().nodes);
    if (nodes.some(({ contact }) => contact.state === 'answering')) {
      firstResponseMs ??= performance.now() - startedAt;
    }
    const baseLimit =
      firstResponseMs === null ? allSilentTimeoutMs : Math.max(silenceTimeoutMs, slowNodeFactor * firstResponseMs);
    const limit = baseLimit + starvedMs();
    const isOver = ({ contact: { state, since, failures } }: NodeRecord): boolean =>
      state !== 'answering' && failures < failureThreshold && since !== null && Date.now() - since >= limit;
    const silent = nodes.filter(isOver).map(({ address, contact }) => {
      const message = 'no response: the machine may be off';
      const error = contact.state === 'failing' ? contact.error : ({ kind: 'timeout', message, hint: null } as const);
      return [address, { ...contact, state: 'failing', failures: failureThreshold, error }] as const;
    });
    if (silent.length > 0) updateStore(store, (state) => applyContactStatuses(state, new Map(silent)));
  }

  const timer = setInterval(check, checkIntervalMs);
  return { stop: () => clearInterval(timer) };
}
