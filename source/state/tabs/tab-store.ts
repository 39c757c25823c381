import { isDeepStrictEqual } from 'node:util';
import { createStore, type StoreApi } from 'zustand/vanilla';
import {
  isReadWithin,
  type ReadingName,
  type ReadingValues,
  type ReadResult,
  withResult,
} from '../../domain/base/freshness.ts';
import { getLastValue, type Loaded, loadingState } from '../../domain/base/loaded.ts';
import { getBootMarker, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getReadingKey, getReadingTerms, type ReadingRequest } from '../../talosctl/readings/table.ts';

export interface StoredReading<T> {
  readonly loaded: Loaded<T>;
  /** The time of the last response, in ms since the epoch, or null before the first. */
  readonly at: number | null;
  /** The response before the last one, or null. A rate is computed from the two. */
  readonly previous: { readonly value: T; readonly at: number } | null;
}

/** Holds the data of the node whose screen is open, or was open last. */
export interface TabsState {
  readonly address: string | null;
  /** The marker of the boot in which it was read. */
  readonly boot?: string;
  /** The keys come from `getReadingKey`. */
  readonly readings: Readonly<Record<string, StoredReading<unknown>>>;
}

export type TabStore = StoreApi<TabsState>;

export const emptyTabsState: TabsState = { address: null, readings: {} };

export const createTabStore = (): TabStore => createStore<TabsState>()(() => emptyTabsState);

const emptyReading: StoredReading<never> = { loaded: loadingState, at: null, previous: null };

export function getStoredReading<K extends ReadingName>(
  { readings }: Pick<TabsState, 'readings'>,
  reading: K,
  args: readonly string[] = [],
): StoredReading<ReadingValues[K]> {
  // The cast is safe, because a value stored under a reading's key came from that reading.
  return (readings[getReadingKey({ reading, args })] as StoredReading<ReadingValues[K]> | undefined) ?? emptyReading;
}

/** At most this many readings are cached for a node, and the oldest is dropped first. */
const maxReadings = 40;

function applyReadResult(
  before: StoredReading<unknown>,
  result: ReadResult<unknown>,
  at: number,
): StoredReading<unknown> {
  const loaded = withResult(before.loaded, result, at, isDeepStrictEqual);
  if ('problem' in result) return loaded === before.loaded ? before : { ...before, loaded };
  // The previous value is recorded even if it is unchanged, because a rate needs two points in time.
  const previous = before.at === null ? null : { value: getLastValue(before.loaded), at: before.at };
  return { loaded, at, previous };
}

/** Stores a reading's result, unless a different node is open by now. */
export function withReadResult(
  state: TabsState,
  address: string,
  key: string,
  result: ReadResult<unknown>,
  at: number,
): TabsState {
  if (state.address !== address) return state;
  const { [key]: before = emptyReading, ...others } = state.readings;
  const after = applyReadResult(before, result, at);
  if (after === before) return state;
  const retained = Object.entries(others).slice(-(maxReadings - 1));
  return { ...state, readings: { ...Object.fromEntries(retained), [key]: after } };
}

/** Keeps what was read only if the node has not booted since. */
export function forCurrentBoot(
  node: NodeRecord,
  state: TabsState = { ...emptyTabsState, address: node.address },
): TabsState {
  const boot = getBootMarker(node);
  if (!boot || boot === state.boot) return state;
  return { ...state, boot, ...(state.boot !== undefined && { readings: {} }) };
}

export function withoutReadings(state: TabsState, keys: readonly string[]): TabsState {
  const left = Object.entries(state.readings).filter(([key]) => !keys.includes(key));
  if (left.length === Object.keys(state.readings).length) return state;
  return { ...state, readings: Object.fromEntries(left) };
}

/** Returns the readings whose last value is outdated. `now` is in ms since the epoch. */
export function filterDueReadings(
  requests: readonly ReadingRequest[],
  { readings }: TabsState,
  now: number,
): readonly ReadingRequest[] {
  return requests.filter((request) => {
    const reading = readings[getReadingKey(request)];
    return (
      reading?.loaded.status !== 'ok' || !isReadWithin(getReadingTerms(request.reading).maxAgeMs ?? 0, reading.at, now)
    );
  });
}
