import { createStore, type StoreApi } from 'zustand/vanilla';
import type { ClusterState } from './cluster.ts';

export type ClusterStore = StoreApi<ClusterState>;

/** This store holds all cluster state. It lives outside React, so that it survives a crash of the UI. */
export function createClusterStore(initial: ClusterState): ClusterStore {
  return createStore<ClusterState>()(() => initial);
}

/** Applies a pure update, and notifies subscribers only if the state changed. */
export function updateStore<const S>(store: StoreApi<S>, change: (state: S) => S): void {
  const before = store.getState();
  const after = change(before);
  if (after !== before) store.setState(after, true);
}
