import { type ClusterStore, update } from '../../state/store.ts';
import type { ClusterSetup } from '../find.ts';
import { readMuted } from '../muted.ts';
import { openReleases } from './releases.ts';

/** Keeps the known releases and what is muted in the store. It sends nothing. @returns stops it */
export function showReleases(store: ClusterStore, found: ClusterSetup): () => void {
  const { getState, subscribe } = openReleases(found);
  update(store, (state) => ({ ...state, muted: readMuted(found, state) }));
  const show = (): void => update(store, (state) => ({ ...state, releases: getState() }));
  show();
  return subscribe(show);
}
