import { describeLinkLoss, selectLinkLoss } from '../../state/link-loss.ts';
import type { ClusterStore } from '../../state/store.ts';

/** Prints one line when the link is lost, and one when it is back. Returns a stop function. */
export function reportLinkChanges(store: ClusterStore, print: (line: string) => void): () => void {
  let lastTitle: string | undefined;
  return store.subscribe(() => {
    const loss = selectLinkLoss(store.getState());
    if (loss?.title === lastTitle) return;
    lastTitle = loss?.title;
    print(loss ? `${describeLinkLoss(loss)}: ${loss.reason.message}` : 'the link is back');
  });
}
