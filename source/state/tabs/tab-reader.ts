import { isDeepStrictEqual } from 'node:util';
import type { Failure } from '../../domain/base/failure.ts';
import type { ReadingName, ReadResult } from '../../domain/base/freshness.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { classifyFailure } from '../../talosctl/failures.ts';
import type { NodeFailure } from '../../talosctl/reading.ts';
import type { PerItemReading, StreamReading } from '../../talosctl/readings/definition.ts';
import {
  getReadingDefinition,
  getReadingKey,
  getReadingTerms,
  hasCounters,
  type ReadingRequest,
} from '../../talosctl/readings/table.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import { findUnsupportedError } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { stretchInterval } from '../fully-read.ts';
import { abortableDelay } from '../pause.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { minRateSampleGapMs } from './rate-samples.ts';
import type { ReadTabsOptions } from './read-tabs.ts';
import {
  createTabStore,
  emptyTabsState,
  filterDueReadings,
  forCurrentBoot,
  getStoredReading,
  type TabsState,
  withoutReadings,
  withReadResult,
} from './tab-store.ts';

/** Items are reported in batches to save redraws. */
const itemBatchSize = 8;

type ItemResult = { readonly value: unknown } | { readonly problem: NodeFailure };

interface ItemReadOptions {
  readonly state: () => TabsState;
  /** Reads one item. Returns null if the read was cancelled. */
  readonly read: (word: string) => Promise<ItemResult | null>;
  readonly take: (result: ReadResult<unknown>) => void;
}

/** Returns true if the next item would fail in the same way. */
const isFailureForAllItems = ({ kind, isFromNode }: NodeFailure): boolean => kind === 'permission' || !isFromNode;

/** For each item that another reading lists, reads its details if they are missing, a few items at a time. */
async function readMissingItems(
  name: ReadingName,
  definition: PerItemReading<unknown>,
  { state, read, take }: ItemReadOptions,
): Promise<void> {
  const items = getLastValue(getStoredReading(state(), definition.itemsReading as ReadingName).loaded);
  if (items === null) return;
  const started = definition.begin(getLastValue(getStoredReading(state(), name).loaded) ?? definition.initial, items);
  let { value } = started;
  take({ value });
  for (let at = 0; at < started.missing.length; at += itemBatchSize) {
    const words = started.missing.slice(at, at + itemBatchSize);
    const result = await Promise.all(words.map(read));
    const failed = result.find(
      (itemResult) => itemResult === null || ('problem' in itemResult && isFailureForAllItems(itemResult.problem)),
    );
    if (failed === null) return;
    if (failed && 'problem' in failed) return take({ problem: failed.problem });
    for (const [index, itemResult] of result.entries()) {
      value = definition.put(value, words[index] ?? '', itemResult && 'value' in itemResult ? itemResult.value : null);
    }
    take({ value });
  }
}

const streamRestartDelayMs = 5000;

interface StreamOptions {
  readonly address: string;
  readonly args: readonly string[];
  readonly follow: FailoverChannel['follow'];
  readonly signal: AbortSignal;
  readonly take: (result: ReadResult<unknown>) => void;
}

/** Returns null if the stream ended normally. */
const getStreamFailure = ({ failure, exitCode, stderr }: StreamResult): Failure | null =>
  failure ?? (exitCode === 0 ? null : classifyFailure(stderr));

/** Follows a stream until it is cancelled, restarting it from the beginning whenever it ends. */
async function followStreamReading(
  definition: StreamReading<unknown>,
  { address, args, follow, signal, take }: StreamOptions,
): Promise<void> {
  while (!signal.aborted) {
    const decoder = new TextDecoder();
    let value = definition.initial;
    const end = await follow([address], {
      command: definition.command(args),
      signal,
      onBytes(chunk) {
        value = definition.take(value, decoder.decode(chunk, { stream: true }));
        take({ value });
      },
    });
    if (signal.aborted) return;
    const error = getStreamFailure(end);
    // A stream that ended normally was complete, even if empty.
    take(error === null ? { value } : { problem: error });
    await abortableDelay(streamRestartDelayMs, signal);
  }
}

const silentNodeIntervalMs = 30_000;

export interface TabReadRequest {
  readonly address: string;
  readonly readings: readonly ReadingRequest[];
  /** The delay between reads, or null to read again only on request. */
  readonly everyMs: number | null;
  /** If true, the data is discarded when the tab closes, because it contains secrets. */
  readonly shouldDiscard: boolean;
}

interface TabReaderOptions extends Pick<ReadTabsOptions, 'client' | 'now'> {
  readonly cluster: ClusterStore;
  readonly channel: Pick<FailoverChannel, 'readFromNodes' | 'follow'>;
}

/** The second reading is taken early if the tab shows rates. */
const getEarlyReadDelayMs = ({ readings }: TabReadRequest, isFirst: boolean): number | null =>
  isFirst && readings.some(hasCounters) ? minRateSampleGapMs : null;

/** Returns the node's response, or null if the read was cancelled. */
async function request(
  { client, channel }: TabReaderOptions,
  address: string,
  wanted: ReadingRequest,
  signal: AbortSignal,
  isRefresh = true,
) {
  const { timeoutMs, maxAgeMs } = getReadingTerms(wanted.reading);
  const options = { signal, timeoutMs, ...(maxAgeMs && !isRefresh && wanted.args.length === 0 && { maxAgeMs }) };
  const reading = await channel.readFromNodes([address], (nodes, via) => client.read(wanted, nodes, via), options);
  if (signal.aborted) return null;
  const error = reading.errors.get(address);
  return error ? { problem: error } : { value: reading.values.get(address), at: reading.keptAt };
}

/** Reads the data of a node screen's tab, but only while the tab is shown. */
export function createTabReader(options: TabReaderOptions) {
  const { cluster, channel, now } = options;
  const store = createTabStore();
  let current: TabReadRequest | null = null;
  let controller = new AbortController();

  function take(address: string, wanted: ReadingRequest, result: ReadResult<unknown>, at = now()): void {
    updateStore(store, (state) => withReadResult(state, address, getReadingKey(wanted), result, at));
  }

  /** If the node's Talos does not support the reading, this stores an error for the tab to show. */
  function isSupported(address: string, requested: ReadingRequest): boolean {
    const error = findUnsupportedError(cluster.getState().nodes.byId[address], getReadingDefinition(requested.reading));
    if (error !== null) take(address, requested, { problem: error });
    return error === null;
  }

  /** Returns true if the node responded. */
  async function readOne(
    address: string,
    wanted: ReadingRequest,
    isRefresh: boolean,
    signal: AbortSignal,
  ): Promise<boolean> {
    const result = await request(options, address, wanted, signal, isRefresh);
    if (result === null) return false;
    take(address, wanted, result, result.at);
    return !('problem' in result) || result.problem.isFromNode;
  }

  /** Reads the details of the items that another reading lists. That reading must have been read first. */
  async function readItems(address: string, requested: ReadingRequest, signal: AbortSignal): Promise<void> {
    const definition = getReadingDefinition(requested.reading);
    if (definition.kind !== 'each') return;
    await readMissingItems(requested.reading, definition, {
      state: store.getState,
      read: (word) => request(options, address, { reading: requested.reading, args: [word] }, signal),
      take: (result) => take(address, requested, result),
    });
  }

  /** Reads every reading once. Returns true if the node responds. */
  async function readAll({ address, readings }: TabReadRequest, isRefresh: boolean, signal: AbortSignal) {
    const node = cluster.getState().nodes.byId[address];
    if (node) store.setState(forCurrentBoot(node, store.getState()), true);
    const read = readings.filter(
      (readingRequest) =>
        getReadingDefinition(readingRequest.reading).kind === 'read' && isSupported(address, readingRequest),
    );
    const due = isRefresh ? read : filterDueReadings(read, store.getState(), now());
    const result = await Promise.all(due.map((wanted) => readOne(address, wanted, isRefresh, signal)));
    if (!signal.aborted) await Promise.all(readings.map((wanted) => readItems(address, wanted, signal)));
    return due.length === 0 || result.some(Boolean);
  }

  /** With `isRefresh`, the first round also reads the readings whose values are still fresh. */
  async function poll(requested: TabReadRequest, isRefresh: boolean, signal: AbortSignal): Promise<void> {
    const { readings, everyMs } = requested;
    if (!readings.some(({ reading }) => getReadingDefinition(reading).kind === 'read')) return;
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      const isResponding = await readAll(requested, isRefresh && isFirst, signal);
      if (everyMs === null || signal.aborted) return;
      const delayMs = isResponding ? getEarlyReadDelayMs(requested, isFirst) : Math.max(everyMs, silentNodeIntervalMs);
      await abortableDelay(delayMs ?? stretchInterval(cluster, everyMs), signal);
    }
  }

  function follow(address: string, requested: ReadingRequest, signal: AbortSignal): void {
    const definition = getReadingDefinition(requested.reading);
    if (definition.kind !== 'stream' || !isSupported(address, requested)) return;
    const { args } = requested;
    const report = (result: ReadResult<unknown>): void => {
      if (!signal.aborted) take(address, requested, result);
    };
    void followStreamReading(definition, { address, args, follow: channel.follow, signal, take: report });
  }

  function start(requested: TabReadRequest, isRefresh = false): void {
    controller = new AbortController();
    const { signal } = controller;
    void poll(requested, isRefresh, signal);
    for (const wanted of requested.readings) follow(requested.address, wanted, signal);
  }

  function end(): void {
    controller.abort();
    if (current?.shouldDiscard) {
      store.setState(withoutReadings(store.getState(), current.readings.map(getReadingKey)), true);
    }
  }

  return {
    store,
    /** Reads these readings from now on, or nothing if given null. Reads in progress continue. */
    want(requested: TabReadRequest | null): void {
      if (isDeepStrictEqual(requested, current)) return;
      end();
      current = requested;
      if (requested === null) return;
      if (store.getState().address !== requested.address) {
        store.setState({ ...emptyTabsState, address: requested.address }, true);
      }
      start(requested);
    },
    again(): void {
      if (current === null) return;
      controller.abort();
      start(current, true);
    },
    stop(): void {
      end();
      current = null;
    },
  };
}
