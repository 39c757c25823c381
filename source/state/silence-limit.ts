import { type NodeRecord, triesUntilUnhealthy } from '../domain/node.ts';
import { selectNodes } from './selectors.ts';
import { type ClusterStore, update } from './store.ts';
import { applyContacts } from './updates.ts';

const lookMs = 250;
/** How long a node may stay silent after its first request has become slow, if others respond. In ms. */
const silentMs = 1500;
/** The same while none responds: the way to the cluster may be long. In ms. */
const allSilentMs = 3000;
/** A node may take so much longer than the first one that has answered. */
const slower = 1.5;

/**
 * For one snapshot: a machine without power lets each request hang, and two tries one after another would take 12 s. All
 * that are silent are given up together.
 *
 * @param starvedMs - how long a talosctl has waited for a processor of this machine, which says nothing about the nodes
 */
export function limitSilence(store: ClusterStore, starvedMs: () => number): { stop(): void } {
  const startedAt = performance.now();
  let firstAnswerMs: number | null = null;

  function look(): void {
    const nodes = selectNodes(store.getState().nodes);
    if (nodes.some(({ contact }) => contact.state === 'answering')) {
      firstAnswerMs ??= performance.now() - startedAt;
    }
    const usual = firstAnswerMs === null ? allSilentMs : Math.max(silentMs, slower * firstAnswerMs);
    const limit = usual + starvedMs();
    const isOver = ({ contact: { state, since, failures } }: NodeRecord): boolean =>
      state !== 'answering' && failures < triesUntilUnhealthy && since !== null && Date.now() - since >= limit;
    const silent = nodes.filter(isOver).map(({ address, contact }) => {
      const message = 'no response: the machine may be off';
      const error = contact.state === 'failing' ? contact.error : ({ kind: 'timeout', message, hint: null } as const);
      return [address, { ...contact, state: 'failing', failures: triesUntilUnhealthy, error }] as const;
    });
    if (silent.length > 0) update(store, (state) => applyContacts(state, new Map(silent)));
  }

  const timer = setInterval(look, lookMs);
  return { stop: () => clearInterval(timer) };
}
