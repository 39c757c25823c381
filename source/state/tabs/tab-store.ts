import { isDeepStrictEqual } from 'node:util';
import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Failure } from '../../domain/failure.ts';
import { type Loaded, lastValue, loading, withError, withValue } from '../../domain/loaded.ts';
import { isFrom } from '../../domain/minors.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { Versions } from '../../talosctl/tabs/part.ts';
import { type PartName, type PartValue, partOf, type WantedPart } from '../../talosctl/tabs/parts.ts';

/** A part of the open node, as read. */
export interface PartReading<T> {
  readonly loaded: Loaded<T>;
  /** When the last answer came, in ms since the epoch; null before the first. */
  readonly at: number | null;
  /** The answer before the last one: rates are made of two. null while there is none. */
  readonly previous: { readonly value: T; readonly at: number } | null;
}

/** The data of the node whose screen is open, or was open last. */
export interface TabsState {
  readonly address: string | null;
  /** By `partKey`. */
  readonly readings: Readonly<Record<string, PartReading<unknown>>>;
}

export type TabStore = StoreApi<TabsState>;

export const noReadings: TabsState = { address: null, readings: {} };

export const createTabStore = (): TabStore => createStore<TabsState>()(() => noReadings);

export function partKey({ part, words }: WantedPart): string {
  return JSON.stringify([part, ...words]);
}

const unread: PartReading<never> = { loaded: loading, at: null, previous: null };

export function readingOf<K extends PartName>(
  { readings }: Pick<TabsState, 'readings'>,
  part: K,
  words: readonly string[] = [],
): PartReading<PartValue<K>> {
  // What is kept under a part's name came from that part.
  return (readings[partKey({ part, words })] as PartReading<PartValue<K>> | undefined) ?? unread;
}

/** The most parts kept for one node; the oldest is dropped first. */
const mostReadings = 40;

export type PartResult = { readonly value: unknown } | { readonly problem: Failure };

function next(before: PartReading<unknown>, result: PartResult, at: number): PartReading<unknown> {
  if ('problem' in result) {
    const { kind, message, hint } = result.problem;
    const loaded = withError(before.loaded, { kind, message, hint }, at);
    return loaded === before.loaded ? before : { ...before, loaded };
  }
  const loaded = withValue(before.loaded, result.value, at, isDeepStrictEqual);
  // The same object, where nothing has changed: rates are made of the two answers that differ in time.
  const previous = before.at === null ? null : { value: lastValue(before.loaded), at: before.at };
  return { loaded, at, previous };
}

/** Stores a part of this node; ignores it if another node is open. */
export function withPart(state: TabsState, address: string, key: string, result: PartResult, at: number): TabsState {
  if (state.address !== address) return state;
  const { [key]: before = unread, ...others } = state.readings;
  const after = next(before, result, at);
  if (after === before) return state;
  const kept = Object.entries(others).slice(-(mostReadings - 1));
  return { ...state, readings: { ...Object.fromEntries(kept), [key]: after } };
}

/** Removes parts that must not be kept after their tab closes. */
export function withoutParts(state: TabsState, keys: readonly string[]): TabsState {
  const left = Object.entries(state.readings).filter(([key]) => !keys.includes(key));
  if (left.length === Object.keys(state.readings).length) return state;
  return { ...state, readings: Object.fromEntries(left) };
}

/**
 * Why the node's Talos does not support the part; null if it does, or if unknown; then Talos itself refuses.
 */
export function whyUnknown(node: NodeRecord | undefined, { since, before }: Versions): Failure | null {
  const version = (node && lastValue(node.facts.version)?.talosVersion) ?? null;
  const unknown = (message: string): Failure => ({ kind: 'unimplemented', message, hint: null });
  if (since !== undefined && isFrom(since, version) === false) {
    return unknown(`Talos ${version} does not have this: it was added in ${since}`);
  }
  return before !== undefined && isFrom(before, version) === true
    ? unknown(`Talos ${version} does not have this: it was removed in ${before}`)
    : null;
}

/** The parts whose last value is outdated. @param now - in ms since the epoch */
export function dueParts(wanted: readonly WantedPart[], { readings }: TabsState, now: number): readonly WantedPart[] {
  return wanted.filter((one) => {
    const part = partOf(one.part);
    const reading = readings[partKey(one)];
    if (part.kind !== 'read' || part.holdsMs === undefined || reading?.loaded.status !== 'ok') return true;
    return reading.at === null || Math.abs(now - reading.at) >= part.holdsMs;
  });
}
