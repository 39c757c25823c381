import { type ClusterStore, updateStore } from '../../state/store.ts';
import type { ClusterSetup } from '../find.ts';
import { readMuted } from '../muted.ts';
import { openReleases } from './releases.ts';

/** Also loads the muted findings into the store. It makes no request, and returns a stop function. */
export function showReleases(store: ClusterStore, setup: ClusterSetup): () => void {
  const { getState, subscribe } = openReleases(setup);
  updateStore(store, (state) => ({ ...state, muted: readMuted(setup, state) }));
  const show = (): void => updateStore(store, (state) => ({ ...state, releases: getState() }));
  show();
  return subscribe(show);
}
