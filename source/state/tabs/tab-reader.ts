import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import type { Failure } from '../../domain/failure.ts';
import { lastValue } from '../../domain/loaded.ts';
import type { Client } from '../../talosctl/client.ts';
import { classify } from '../../talosctl/failures.ts';
import type { NodeFailure } from '../../talosctl/reading.ts';
import type { StreamEnd } from '../../talosctl/runner.ts';
import type { EachPart, StreamPart } from '../../talosctl/tabs/part.ts';
import { limitsOf, partOf, type WantedPart } from '../../talosctl/tabs/parts.ts';
import type { Channel } from '../channel.ts';
import { pause } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import {
  createTabStore,
  dueParts,
  noReadings,
  type PartResult,
  partKey,
  type TabStore,
  type TabsState,
  whyUnknown,
  withoutParts,
  withPart,
} from './tab-store.ts';

/** While there are more, items are reported in groups of this size, to save redraws. */
const toldAtOnce = 8;

type Told = { readonly value: unknown } | { readonly problem: NodeFailure };

interface EachOptions {
  /** The items so far. */
  readonly state: () => TabsState;
  /** Reads one item; null if canceled. */
  readonly read: (word: string) => Promise<Told | null>;
  readonly take: (result: { readonly value: unknown } | { readonly problem: Failure }) => void;
}

/** True where the next item would fail the same way. */
const isForAll = ({ kind, answered }: NodeFailure): boolean => kind === 'permission' || !answered;

/** The value that was read last under a part's name; null without one. */
function lastOf(name: string, { readings }: TabsState): unknown {
  const loaded = readings[JSON.stringify([name])]?.loaded;
  return loaded ? lastValue(loaded) : null;
}

/** Reads the missing details of another part's items, a few at once. */
async function readEach(name: string, part: EachPart<unknown>, { state, read, take }: EachOptions): Promise<void> {
  const items = lastOf(part.of, state());
  if (items === null) return;
  const begun = part.begin(lastOf(name, state()) ?? part.initial, items);
  let { value } = begun;
  take({ value });
  for (let at = 0; at < begun.missing.length; at += toldAtOnce) {
    const words = begun.missing.slice(at, at + toldAtOnce);
    const told = await Promise.all(words.map(read));
    const failed = told.find((one) => one === null || ('problem' in one && isForAll(one.problem)));
    if (failed === null) return;
    if (failed && 'problem' in failed) return take({ problem: failed.problem });
    for (const [index, one] of told.entries()) {
      value = part.put(value, words[index] ?? '', one && 'value' in one ? one.value : null);
    }
    take({ value });
  }
}

/** The pause before an ended stream restarts, in ms. */
const againMs = 5000;

interface StreamOptions {
  readonly address: string;
  readonly words: readonly string[];
  readonly follow: Channel['follow'];
  readonly signal: AbortSignal;
  readonly take: (result: { readonly value: unknown } | { readonly problem: Failure }) => void;
}

/** Why a stream has ended; null if it was complete. */
const failureOf = ({ failure, exitCode, stderr }: StreamEnd): Failure | null =>
  failure ?? (exitCode === 0 ? null : classify(stderr));

/** Follows a stream until canceled; if it ends, it restarts from the beginning. */
async function followPart(
  part: StreamPart<unknown>,
  { address, words, follow, signal, take }: StreamOptions,
): Promise<void> {
  while (!signal.aborted) {
    const decoder = new TextDecoder();
    let value = part.initial;
    const end = await follow([address], {
      command: part.command(words),
      signal,
      onBytes(piece) {
        value = part.take(value, decoder.decode(piece, { stream: true }));
        take({ value });
      },
    });
    if (signal.aborted) return;
    const error = failureOf(end);
    // A stream that ended normally was complete, even if empty.
    take(error === null ? { value } : { problem: error });
    await pause(againMs, signal);
  }
}

/** The most calls at once; each costs a process. */
const callsAtOnce = 4;
/** The interval for silent nodes. In ms. */
const failedMs = 30_000;

/** Rates need two readings, at least this far apart in ms. */
export const apartMs = 2000;

/** A part of the open tab. */
export interface WantedTab {
  readonly address: string;
  readonly parts: readonly WantedPart[];
  /** The pause before it is read again, in ms; null: only on request. */
  readonly everyMs: number | null;
  /** True if it shows rates: then its second reading comes early. */
  readonly hasRates?: boolean;
  /** True if it is forgotten when the tab closes, because it contains secrets. */
  readonly forgets: boolean;
}

/** Reads what a tab of the node screen shows, only while it is shown. */
interface TabReader {
  readonly store: TabStore;
  /** Reads these parts from now on; null: nothing. Reads in progress continue. */
  want(wanted: WantedTab | null): void;
  /** Reads it again, now. */
  again(): void;
  stop(): void;
}

interface TabReaderOptions {
  readonly cluster: ClusterStore;
  readonly client: Pick<Client, 'readPart'>;
  readonly channel: Pick<Channel, 'askAll' | 'follow'>;
  readonly now: () => number;
}

const earlyMs = ({ hasRates }: WantedTab, isFirst: boolean): number | null => (hasRates && isFirst ? apartMs : null);

const isCancelled = (result: PartResult): boolean => 'problem' in result && result.problem.kind === 'cancelled';

export function createTabReader({ cluster, client, channel, now }: TabReaderOptions): TabReader {
  const store = createTabStore();
  const limit = pLimit(callsAtOnce);
  let current: WantedTab | null = null;
  let ending = new AbortController();

  function take(address: string, part: WantedPart, result: PartResult): void {
    if (isCancelled(result)) return;
    const before = store.getState();
    const after = withPart(before, address, partKey(part), result, now());
    if (after !== before) store.setState(after, true);
  }

  /** False if its Talos does not support it; the tab then says so. */
  function isKnown(address: string, wanted: WantedPart): boolean {
    const why = whyUnknown(cluster.getState().nodes.byId[address], partOf(wanted.part));
    if (why !== null) take(address, wanted, { problem: why });
    return why === null;
  }

  /** The answer of the node; null if canceled. */
  async function ask(address: string, part: WantedPart, signal: AbortSignal) {
    const options = { signal, ...limitsOf(part.part) };
    const read = () => channel.askAll([address], (nodes, via) => client.readPart(part, nodes, via), options);
    const reading = await limit(() => (signal.aborted ? null : read()));
    if (reading === null || signal.aborted) return null;
    const error = reading.errors.get(address);
    return error ? { problem: error } : { value: reading.values.get(address) };
  }

  /** @returns whether the node answered */
  async function readOne(address: string, part: WantedPart, signal: AbortSignal): Promise<boolean> {
    const told = await ask(address, part, signal);
    if (told === null) return false;
    take(address, part, told);
    return !('problem' in told) || told.problem.answered;
  }

  /** Reads the details of another part's items, after that part. */
  async function readItems(address: string, wanted: WantedPart, signal: AbortSignal): Promise<void> {
    const part = partOf(wanted.part);
    if (part.kind !== 'each') return;
    await readEach(wanted.part, part, {
      state: store.getState,
      read: (word) => ask(address, { part: wanted.part, words: [word] }, signal),
      take: (result) => take(address, wanted, result),
    });
  }

  /** Reads everything once. @returns whether the node responds */
  async function readAll({ address, parts }: WantedTab, isAgain: boolean, signal: AbortSignal) {
    const read = parts.filter((one) => partOf(one.part).kind === 'read' && isKnown(address, one));
    const due = isAgain ? read : dueParts(read, store.getState(), now());
    const told = await Promise.all(due.map((part) => readOne(address, part, signal)));
    if (!signal.aborted) await Promise.all(parts.map((part) => readItems(address, part, signal)));
    return due.length === 0 || told.some(Boolean);
  }

  /** @param isAgain - the first look is at everything, also at what still holds */
  async function poll(wanted: WantedTab, isAgain: boolean, signal: AbortSignal): Promise<void> {
    const { parts, everyMs } = wanted;
    if (!parts.some(({ part }) => partOf(part).kind === 'read')) return;
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      const isAnswering = await readAll(wanted, isAgain && isFirst, signal);
      if (everyMs === null || signal.aborted) return;
      await pause(isAnswering ? (earlyMs(wanted, isFirst) ?? everyMs) : Math.max(everyMs, failedMs), signal);
    }
  }

  function follow(address: string, wanted: WantedPart, signal: AbortSignal): void {
    const part = partOf(wanted.part);
    if (part.kind !== 'stream' || !isKnown(address, wanted)) return;
    const { words } = wanted;
    const tell = (result: PartResult): void => {
      if (!signal.aborted) take(address, wanted, result);
    };
    void followPart(part, { address, words, follow: channel.follow, signal, take: tell });
  }

  function begin(wanted: WantedTab, isAgain = false): void {
    ending = new AbortController();
    const { signal } = ending;
    void poll(wanted, isAgain, signal);
    for (const part of wanted.parts) follow(wanted.address, part, signal);
  }

  function end(): void {
    ending.abort();
    if (current?.forgets) {
      store.setState(withoutParts(store.getState(), current.parts.map(partKey)), true);
    }
  }

  return {
    store,
    want(wanted) {
      if (isDeepStrictEqual(wanted, current)) return;
      end();
      current = wanted;
      if (wanted === null) return;
      if (store.getState().address !== wanted.address) {
        store.setState({ ...noReadings, address: wanted.address }, true);
      }
      begin(wanted);
    },
    again() {
      if (current === null) return;
      ending.abort();
      begin(current, true);
    },
    stop() {
      end();
      current = null;
    },
  };
}
