import { type ClusterStore, updateStore } from '../../state/store.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { getReleaseCatalogue } from './releases.ts';

/** Keeps the store's releases current without any request. Returns a stop function. */
export function syncReleasesToStore(store: ClusterStore, setup: ClusterSetup): () => void {
  const { getState, subscribe } = getReleaseCatalogue(setup);
  const sync = (): void => updateStore(store, (state) => ({ ...state, releases: getState() }));
  sync();
  return subscribe(sync);
}
