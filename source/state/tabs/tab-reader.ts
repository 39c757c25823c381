import { isDeepStrictEqual } from 'node:util';
import type { Failure } from '../../domain/base/failure.ts';
import type { ReadingName, ReadResult } from '../../domain/base/freshness.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { classifyFailure } from '../../talosctl/failures.ts';
import type { NodeFailure } from '../../talosctl/reading.ts';
import type { PerItemPart, StreamPart } from '../../talosctl/readings/definition.ts';
import { getPart, getPartKey, getReadingTerms, hasCounters, type PartRequest } from '../../talosctl/readings/table.ts';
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
  filterDueParts,
  forCurrentBoot,
  getPartReading,
  type TabsState,
  withoutParts,
  withPartResult,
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

/** For each item that another part lists, reads its details if they are missing, a few items at a time. */
async function readMissingItems(
  name: ReadingName,
  part: PerItemPart<unknown>,
  { state, read, take }: ItemReadOptions,
): Promise<void> {
  const items = getLastValue(getPartReading(state(), part.itemsPart as ReadingName).loaded);
  if (items === null) return;
  const started = part.begin(getLastValue(getPartReading(state(), name).loaded) ?? part.initial, items);
  let { value } = started;
  take({ value });
  for (let at = 0; at < started.missing.length; at += itemBatchSize) {
    const words = started.missing.slice(at, at + itemBatchSize);
    const result = await Promise.all(words.map(read));
    const failed = result.find((itemResult) => itemResult === null || ('problem' in itemResult && isFailureForAllItems(itemResult.problem)));
    if (failed === null) return;
    if (failed && 'problem' in failed) return take({ problem: failed.problem });
    for (const [index, itemResult] of result.entries()) {
      value = part.put(value, words[index] ?? '', itemResult && 'value' in itemResult ? itemResult.value : null);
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
async function followStreamPart(
  part: StreamPart<unknown>,
  { address, args, follow, signal, take }: StreamOptions,
): Promise<void> {
  while (!signal.aborted) {
    const decoder = new TextDecoder();
    let value = part.initial;
    const end = await follow([address], {
      command: part.command(args),
      signal,
      onBytes(chunk) {
        value = part.take(value, decoder.decode(chunk, { stream: true }));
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
  readonly parts: readonly PartRequest[];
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
const getEarlyReadDelayMs = ({ parts }: TabReadRequest, isFirst: boolean): number | null =>
  isFirst && parts.some(hasCounters) ? minRateSampleGapMs : null;

/** Returns the node's response, or null if the read was cancelled. */
async function request(
  { client, channel }: TabReaderOptions,
  address: string,
  part: PartRequest,
  signal: AbortSignal,
  isRefresh = true,
) {
  const { timeoutMs, maxAgeMs } = getReadingTerms(part.part);
  const options = { signal, timeoutMs, ...(maxAgeMs && !isRefresh && part.args.length === 0 && { maxAgeMs }) };
  const reading = await channel.readFromNodes([address], (nodes, via) => client.read(part, nodes, via), options);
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

  function take(address: string, part: PartRequest, result: ReadResult<unknown>, at = now()): void {
    updateStore(store, (state) => withPartResult(state, address, getPartKey(part), result, at));
  }

  /** If the node's Talos does not support the part, this stores an error for the tab to show. */
  function isSupported(address: string, requested: PartRequest): boolean {
    const error = findUnsupportedError(cluster.getState().nodes.byId[address], getPart(requested.part));
    if (error !== null) take(address, requested, { problem: error });
    return error === null;
  }

  /** Returns true if the node responded. */
  async function readOne(
    address: string,
    part: PartRequest,
    isRefresh: boolean,
    signal: AbortSignal,
  ): Promise<boolean> {
    const result = await request(options, address, part, signal, isRefresh);
    if (result === null) return false;
    take(address, part, result, result.at);
    return !('problem' in result) || result.problem.isFromNode;
  }

  /** Reads the details of the items that another part lists. That part must have been read first. */
  async function readItems(address: string, requested: PartRequest, signal: AbortSignal): Promise<void> {
    const part = getPart(requested.part);
    if (part.kind !== 'each') return;
    await readMissingItems(requested.part, part, {
      state: store.getState,
      read: (word) => request(options, address, { part: requested.part, args: [word] }, signal),
      take: (result) => take(address, requested, result),
    });
  }

  /** Reads every part once. Returns true if the node responds. */
  async function readAll({ address, parts }: TabReadRequest, isRefresh: boolean, signal: AbortSignal) {
    const node = cluster.getState().nodes.byId[address];
    if (node) store.setState(forCurrentBoot(node, store.getState()), true);
    const read = parts.filter((partRequest) => getPart(partRequest.part).kind === 'read' && isSupported(address, partRequest));
    const due = isRefresh ? read : filterDueParts(read, store.getState(), now());
    const result = await Promise.all(due.map((part) => readOne(address, part, isRefresh, signal)));
    if (!signal.aborted) await Promise.all(parts.map((part) => readItems(address, part, signal)));
    return due.length === 0 || result.some(Boolean);
  }

  /** With `isRefresh`, the first round also reads the parts whose values are still fresh. */
  async function poll(requested: TabReadRequest, isRefresh: boolean, signal: AbortSignal): Promise<void> {
    const { parts, everyMs } = requested;
    if (!parts.some(({ part }) => getPart(part).kind === 'read')) return;
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      const isResponding = await readAll(requested, isRefresh && isFirst, signal);
      if (everyMs === null || signal.aborted) return;
      const delayMs = isResponding ? getEarlyReadDelayMs(requested, isFirst) : Math.max(everyMs, silentNodeIntervalMs);
      await abortableDelay(delayMs ?? stretchInterval(cluster, everyMs), signal);
    }
  }

  function follow(address: string, requested: PartRequest, signal: AbortSignal): void {
    const part = getPart(requested.part);
    if (part.kind !== 'stream' || !isSupported(address, requested)) return;
    const { args } = requested;
    const report = (result: ReadResult<unknown>): void => {
      if (!signal.aborted) take(address, requested, result);
    };
    void followStreamPart(part, { address, args, follow: channel.follow, signal, take: report });
  }

  function start(requested: TabReadRequest, isRefresh = false): void {
    controller = new AbortController();
    const { signal } = controller;
    void poll(requested, isRefresh, signal);
    for (const part of requested.parts) follow(requested.address, part, signal);
  }

  function end(): void {
    controller.abort();
    if (current?.shouldDiscard) {
      store.setState(withoutParts(store.getState(), current.parts.map(getPartKey)), true);
    }
  }

  return {
    store,
    /** Reads these parts from now on, or nothing if given null. Reads in progress continue. */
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
