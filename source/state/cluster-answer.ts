import { keyLabel } from '../domain/base/custom-keys.ts';
import type { Answer } from '../domain/base/frame.ts';
import type { ClusterState } from './cluster.ts';
import { describeLinkLoss, selectLinkLoss } from './link-loss.ts';
import { memoizeStable } from './selectors.ts';

/** Null while the link works. Otherwise it comes before any page's own answer, because that rests on old data. */
export const selectLinkAnswer = memoizeStable((state: ClusterState): Answer | null => {
  const loss = selectLinkLoss(state);
  if (!loss) return null;
  const link = state.jump?.state;
  const answer = { mood: 'failure', text: describeLinkLoss(loss) } as const;
  if (!link || link.kind === 'up') return { ...answer, aside: loss.reason.message };
  if (link.kind !== 'lost') return { ...answer, aside: 'reconnecting' };
  if (link.retryInSeconds !== null) return { ...answer, aside: `retrying in ${link.retryInSeconds} s` };
  return { ...answer, text: `${answer.text}: press ${keyLabel('refresh', 'r')} to log in` };
});
