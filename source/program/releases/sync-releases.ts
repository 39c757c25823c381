import { type ClusterStore, updateStore } from '../../state/store.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { readAllMuted } from '../muted-findings.ts';
import { getReleaseCatalogue } from './releases.ts';

/** Keeps the store's releases current without any request, and loads the muted findings. Returns a stop function. */
export function syncReleasesToStore(store: ClusterStore, setup: ClusterSetup): () => void {
  const { getState, subscribe } = getReleaseCatalogue(setup);
  updateStore(store, (state) => ({ ...state, muted: readAllMuted(setup, state) }));
  const sync = (): void => updateStore(store, (state) => ({ ...state, releases: getState() }));
  sync();
  return subscribe(sync);
}
