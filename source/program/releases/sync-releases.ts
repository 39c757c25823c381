import { type ClusterStore, updateStore } from '../../state/store.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { readAllMuted } from '../muted-findings.ts';
import { getReleaseCatalogue } from './releases.ts';

/** Also loads the muted findings into the store. It makes no request, and returns a stop function. */
export function syncReleasesToStore(store: ClusterStore, setup: ClusterSetup): () => void {
  const { getState, subscribe } = getReleaseCatalogue(setup);
  updateStore(store, (state) => ({ ...state, muted: readAllMuted(setup, state) }));
  const sync = (): void => updateStore(store, (state) => ({ ...state, releases: getState() }));
  sync();
  return subscribe(sync);
}
