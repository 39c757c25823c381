import { type Validity, wholeBootMs } from '../../domain/base/freshness.ts';
import type { ResourceReader } from '../parse/resources.ts';
import { type ClientOptions, type Reader, type Reading, type RequestOptions, resourceReader } from '../reading.ts';

/** The Talos minor versions, such as "1.8", that support a reading. Nodes outside the range are not queried. */
export interface TalosVersionRange {
  readonly since?: string;
  readonly before?: string;
}

export type ReadFunction = ClientOptions['read'];

interface ReadingTerms<T> extends TalosVersionRange, Validity {
  /** Its place in the budget when it is polled. The default is `background`. */
  readonly priority?: 'guard' | 'health';
  /** The value of a node whose Talos lacks the resource. Any other failure leaves the value unknown or stale. */
  readonly ifUnsupported?: T;
  /** It is read right before a node goes down, and an upgrade does not start without it. The text names it. */
  readonly blocksIfUnread?: string;
  readonly timeoutMs?: number;
  /** It has counters, whose rates need two readings. */
  readonly hasCounters?: true;
  /** It takes a call for each node and decides nothing, so a table of many nodes leaves it out. */
  readonly isForFewNodes?: true;
  /** Keeps long responses in small batches, because parsing them delays key presses. */
  readonly nodesPerCall?: number;
  /** Names a log that is read from where it stopped, in batches of its own (log-memory.ts). */
  readonly getRememberedLog?: (args: readonly string[]) => string | null;
  /** For a reading that takes several commands, of which `reader` has the main one. */
  readonly readInSteps?: (read: ReadFunction, nodes: readonly string[], via: RequestOptions) => Promise<Reading<T>>;
}

/** `args`, such as a path or a resource type, come from the user and are appended to the command unchanged. */
export interface PolledReading<T> extends ReadingTerms<T> {
  readonly kind: 'read';
  readonly reader: (args: readonly string[]) => Reader<T>;
}

/** A reading that streams while it is visible. Its output is folded into one value. */
export interface StreamReading<T> extends TalosVersionRange {
  readonly kind: 'stream';
  readonly command: (args: readonly string[]) => readonly string[];
  readonly initial: T;
  /**
   * Folds a chunk of stdout into the value without side effects. A chunk may end anywhere except inside a character, so
   * the value must retain the unparsed rest.
   */
  take(value: T, text: string): T;
}

/** A reading that makes one call per item of another reading. Pure functions fold the results into one value. */
export interface PerItemReading<T> extends TalosVersionRange {
  readonly kind: 'each';
  /** The name of the reading that provides the items. */
  readonly itemsReading: string;
  readonly initial: T;
  /** Returns the value without the items that are gone, and the IDs of the items that are still to be read. */
  begin(value: T, items: unknown): { readonly value: T; readonly missing: readonly string[] };
  readonly reader: (args: readonly string[]) => Reader<unknown>;
  /** @param result - null if the item could not be read because it is gone or hidden */
  put(value: T, itemId: string, result: unknown): T;
}

export type ReadingDefinition<T> = PolledReading<T> | StreamReading<T> | PerItemReading<T>;

export function defineReading<T>(
  reader: Reader<T> | ((args: readonly string[]) => Reader<T>),
  rest: NoInfer<ReadingTerms<T>> = {},
): PolledReading<T> {
  return { kind: 'read', reader: typeof reader === 'function' ? reader : () => reader, ...rest };
}

/** A node may have no resource of this type. */
export const defineResources = <T>(
  type: string,
  read: ResourceReader<T>,
  terms?: NoInfer<ReadingTerms<T>>,
): PolledReading<T> => defineReading(resourceReader(type, read, 'null-when-none'), terms);

export const forBoot = { maxAgeMs: wholeBootMs } as const;
export const sharedOnRequest = { maxAgeMs: 0 } as const;

/** Lists the nodes whose Talos lacks the request. The same error from talosctl itself means that talosctl is too old. */
export const listUnsupportedNodes = ({ errors }: Reading<unknown>): readonly string[] =>
  [...errors].flatMap(([node, { kind, isFromNode }]) => (kind === 'unimplemented' && isFromNode ? [node] : []));
