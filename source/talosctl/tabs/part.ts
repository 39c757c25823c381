import type { Reader } from '../reading.ts';

/** The Talos minor versions, such as "1.8", that support a part. Nodes outside the range are not queried. */
export interface TalosVersionRange {
  readonly since?: string;
  readonly before?: string;
}

/**
 * One reading that a tab of the node screen shows. `args`, such as a path or a resource type, come from the user and
 * are appended to the command unchanged. The parser does not need to inspect them.
 */
export interface PolledPart<T> extends TalosVersionRange {
  readonly kind: 'read';
  readonly reader: (args: readonly string[]) => Reader<T>;
  /** The part is not read again until its value is this old, even if its tab polls faster. Pressing `r` overrides this. */
  readonly maxAgeMs?: number;
  /** This overrides the default timeout for a slow reading. */
  readonly timeoutMs?: number;
}

/** A part that streams while it is visible. Its output is folded into one value. */
export interface StreamPart<T> extends TalosVersionRange {
  readonly kind: 'stream';
  readonly command: (args: readonly string[]) => readonly string[];
  readonly initial: T;
  /**
   * Folds a chunk of stdout into the value without side effects. A chunk may end anywhere except inside a character, so
   * the value must retain the unparsed rest.
   */
  take(value: T, text: string): T;
}

/** A part that makes one call per item of another part. Pure functions fold the results into one value. */
export interface PerItemPart<T> extends TalosVersionRange {
  readonly kind: 'each';
  /** The name of the part that provides the items. */
  readonly itemsPart: string;
  readonly initial: T;
  /** Returns the value without the items that are gone, and the IDs of the items that are still to be read. */
  begin(value: T, items: unknown): { readonly value: T; readonly missing: readonly string[] };
  readonly reader: (args: readonly string[]) => Reader<unknown>;
  /** @param result - null if the item could not be read because it is gone or hidden */
  put(value: T, itemId: string, result: unknown): T;
}

export type TabPart<T> = PolledPart<T> | StreamPart<T> | PerItemPart<T>;

export function polledPart<T>(
  reader: Reader<T> | ((args: readonly string[]) => Reader<T>),
  rest: TalosVersionRange & Pick<PolledPart<T>, 'maxAgeMs' | 'timeoutMs'> = {},
): PolledPart<T> {
  return { kind: 'read', reader: typeof reader === 'function' ? reader : () => reader, ...rest };
}
