import type { Failure } from './failure.ts';
import { type Loaded, loadingState, withError, withValue } from './loaded.ts';

/** The value of each reading, by name. talosctl/readings/table.ts fills it in from the parsers. */
// biome-ignore lint/suspicious/noEmptyInterface: only an interface can be filled in elsewhere
export interface ReadingValues {}

export type ReadingName = keyof ReadingValues;

/** What can happen to a node, so that something read from it is no longer true. */
export type Invalidation = 'boot' | 'configuration' | 'stage event' | 'service event' | 'etcd event' | 'kubelet event';

/** As `maxAgeMs`, this accepts any response from the node's current boot. */
export const wholeBootMs = Number.POSITIVE_INFINITY;

export interface Validity {
  /** For this long, nobody but a guard or a refresh needs to read it again. With 0, a reader must ask for an old one. */
  readonly maxAgeMs?: number;
  /** What ends it besides a boot, the most direct cause first. */
  readonly endsWith?: readonly Invalidation[];
  /** The value stays after a boot until it is read again, e.g. because it names the machine. */
  readonly outlivesBoot?: true;
}

export type ReadResult<T> = { readonly value: T } | { readonly problem: Failure };

/** A failed read never erases a known value. */
export function withResult<T>(
  previous: Loaded<T>,
  result: ReadResult<T>,
  at: number,
  isSame: (a: T, b: T) => boolean,
): Loaded<T> {
  if ('value' in result) return withValue(previous, result.value, at, isSame);
  const { kind, message, hint } = result.problem;
  return kind === 'cancelled' ? previous : withError(previous, { kind, message, hint }, at);
}

export const isEndedBy = ({ endsWith = [], outlivesBoot }: Validity, cause: Invalidation): boolean =>
  cause === 'boot' ? !outlivesBoot : endsWith.includes(cause);

/** The clock may have been set back since. */
export const isReadWithin = (maxAgeMs: number, at: number | null, now: number): boolean =>
  at !== null && Math.abs(now - at) < maxAgeMs;

/** Neither a value nor an error survives the boot that ends it. */
export function forgetAtBoot<T extends { readonly [K in ReadingName]?: Loaded<unknown> }>(
  readings: T,
  getValidity: (name: ReadingName) => Validity,
): T {
  const ended = (Object.keys(readings) as ReadingName[]).filter((name) => isEndedBy(getValidity(name), 'boot'));
  return { ...readings, ...Object.fromEntries(ended.map((name) => [name, loadingState])) };
}
