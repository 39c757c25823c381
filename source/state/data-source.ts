/** A store that can be read and watched, but not changed. */
export interface DataSource<S> {
  getState(): S;
  subscribe(listener: () => void): () => void;
}
