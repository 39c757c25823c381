import type { Failure } from './failure.ts';

/**
 * A remote value. Once read it is retained, and a failing read only makes it `stale`. `at` is in epoch milliseconds:
 * for `ok`, when the current value was first read, and for `stale`, when reads started to fail.
 */
export type Loaded<T> =
  | { readonly status: 'loading' }
  | { readonly status: 'ok'; readonly value: T; readonly at: number }
  | { readonly status: 'stale'; readonly value: T; readonly at: number; readonly error: Failure }
  | { readonly status: 'failed'; readonly at: number; readonly error: Failure };

export const loadingState: Loaded<never> = { status: 'loading' };

/** Returns the last value that was read, or null if there never was one. */
export function getLastValue<T>(loaded: Loaded<T>): T | null {
  return loaded.status === 'ok' || loaded.status === 'stale' ? loaded.value : null;
}

/** Returns the error of the last read, or null if it succeeded or is still running. */
export function getLoadError(loaded: Loaded<unknown>): Failure | null {
  return loaded.status === 'stale' || loaded.status === 'failed' ? loaded.error : null;
}

/** A value that the talosconfig's role may not read is shown as "not allowed" rather than as an error. */
export function isNotAllowed(loaded: Loaded<unknown>): boolean {
  return getLoadError(loaded)?.kind === 'permission';
}

/** Returns the state after a successful read. An unchanged value keeps its object, so nothing re-renders. */
export function withValue<T>(previous: Loaded<T>, value: T, at: number, same: (a: T, b: T) => boolean): Loaded<T> {
  if (previous.status === 'ok' && same(previous.value, value)) return previous;
  return { status: 'ok', value, at };
}

/** Returns the state after a failed read. An unchanged failure keeps its object. */
export function withError<T>(previous: Loaded<T>, error: Failure, at: number): Loaded<T> {
  const before = getLoadError(previous);
  if (before && before.kind === error.kind && before.message === error.message) return previous;
  if (previous.status === 'ok') return { status: 'stale', value: previous.value, at, error };
  if (previous.status === 'stale') return { ...previous, error };
  return { status: 'failed', at: previous.status === 'failed' ? previous.at : at, error };
}

/** Returns an empty list if none has been read. */
export const getLastList = <T>(loaded: Loaded<readonly T[]>): readonly T[] => getLastValue(loaded) ?? [];

export function mapLoaded<T, U>(loaded: Loaded<T>, change: (value: T) => U): Loaded<U> {
  return loaded.status === 'ok' || loaded.status === 'stale' ? { ...loaded, value: change(loaded.value) } : loaded;
}
