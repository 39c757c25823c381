import { hourMs, secondMs } from '../base/duration.ts';
import { shortenText } from '../logs/shorten-text.ts';

/**
 * From light to heavy (see streaks.ts). `starting` comes from a pod that is not ready: the comparison waits for such
 * pods, so these signals only show what is usual. A `notice` does no harm.
 */
export const signalKinds = ['starting', 'notice', 'warning', 'unready', 'failed', 'crash', 'boot'] as const;

export type SignalKind = (typeof signalKinds)[number];

/** Where a repeat would show: in the watch of `pods` and nodes, as an `event`, in a node's `log`, or in Talos' API. */
export const signalSources = ['pods', 'event', 'log', 'talos'] as const;

/** Something that went wrong in the cluster. Times are by this computer's clock, in ms since the epoch. */
export interface Signal {
  /** The same for all signals of one sort, e.g. "crash" or "event FailedMount". */
  readonly signature: string;
  readonly kind: SignalKind;
  readonly source: (typeof signalSources)[number];
  /** E.g. "media/jellyfin" (see `toSubject`). It is empty if the node itself is meant. */
  readonly subject: string;
  /** Its name in Kubernetes, or null if the signal has no node. */
  readonly node: string | null;
  /** What the user reads, e.g. "crashed with OOMKilled, exit code 137". */
  readonly text: string;
  /** What a stop says after the subject, unless its kind says it, e.g. "is stuck in Terminating". */
  readonly brief?: string | undefined;
  /** For how long it had worked, which suggests when it may fail again. */
  readonly uptimeMs?: number | undefined;
  /** The container did not exit by itself. */
  readonly isKilled?: boolean | undefined;
  /** How often its object has warned, for any reason. A subject may have many objects, so a series keeps the maximum. */
  readonly objectWarnings?: number | undefined;
}

/** A pod without a probe is ready for a moment between its crashes. */
export const minUptimeMs = 10 * secondMs;

/** A time, and how often it happened around then. */
export type Occurrence = readonly [at: number, count: number];

/** All signals with one signature, kind, subject and node. The other fields are those of the latest. */
export interface SignalSeries extends Signal {
  /** Pairs of a time and a count, oldest first. A flat array takes a third of the memory. */
  readonly times: readonly number[];
  /** When its object was last read, and its own status said that it still fails, or has recovered. */
  readonly state?: { readonly at: number; readonly isFailing: boolean } | undefined;
}

export const listOccurrences = ({ times }: SignalSeries): readonly Occurrence[] =>
  times.flatMap((at, index) => (index % 2 === 0 ? [[at, Number(times[index + 1])] as const] : []));

/** Kubernetes' random suffixes and hashes have no vowels (apimachinery, util/rand). Others are numbers or hexadecimal. */
const generatedPattern = /^(?:[bcdfghjklmnpqrstvwxz2456789]{5,15}|\d+|(?=.*\d)[\da-f]{4,})$/;
/** Kubernetes cuts a name at 58 characters before it adds five. A longer subject would keep a part of the hash. */
const maxNameLength = 52;

/**
 * Names what a pod or another object belongs to, by dropping the generated parts of its name. So the pods of a Deployment
 * and the Jobs of a CronJob share a subject with their owner, also after they are gone.
 * @param id - "NAMESPACE/NAME"
 */
export function toSubject(id: string, node: string | null = null): string {
  const [first, ...rest] = (node ? id.replace(`-${node}`, '') : id).split('-');
  const nameStart = id.slice(0, id.indexOf('/')).split('-').length - 1;
  const words = [first, ...rest.filter((word, index) => index < nameStart || !generatedPattern.test(word))];
  return words.join('-').slice(0, id.indexOf('/') + 1 + maxNameLength);
}

/** Older signals say little about what is usual now. */
const maxHistoryMs = 2 * hourMs;
const maxSpreadPoints = 8;

/** Kubernetes keeps only the first time, the last time and a count, so the others are spread evenly between them. */
export function spreadOccurrences(firstAt: number, lastAt: number, count: number): readonly Occurrence[] {
  const spanMs = Math.min(maxHistoryMs, lastAt - firstAt);
  if (spanMs <= 0) return [[lastAt, count]];
  const kept = Math.max(1, Math.round((count * spanMs) / (lastAt - firstAt)));
  const points = Math.min(kept, maxSpreadPoints);
  const stepMs = spanMs / Math.max(1, points - 1);
  return Array.from({ length: points }, (_, index) => [
    Math.round(lastAt - (points - 1 - index) * stepMs),
    kept / points,
  ]);
}

const maxSeries = 20_000;
const maxOccurrences = 16;
/** The wait for a repeat needs the exact gaps between the latest ones. */
const exactOccurrences = 4;
const maxTextLength = 200;

/** Joins the two occurrences that are closest in time. The first and the latest ones stay as they are. */
function thinOut(all: readonly Occurrence[]): readonly Occurrence[] {
  const getTime = (index: number): number => Number(all[index]?.[0]);
  let best = 1;
  for (let index = 2; index < all.length - exactOccurrences; index++)
    if (getTime(index + 1) - getTime(index - 1) < getTime(best + 1) - getTime(best - 1)) best = index;
  return all.toSpliced(best, 2, [getTime(best + 1), Number(all[best]?.[1]) + Number(all[best + 1]?.[1])]);
}

type SeriesId = Pick<Signal, 'signature' | 'kind' | 'subject' | 'node'>;

const getSeriesId = ({ signature, kind, subject, node }: SeriesId): string =>
  [signature, kind, subject, node].join('\n');

/** Keeps a run's signals in bounded memory. If it is full, the series that has been quiet for longest goes. */
export class SignalLog {
  readonly #series = new Map<string, SignalSeries>();
  /** Rises with every change. */
  revision = 0;

  constructor(saved: readonly SignalSeries[] = []) {
    for (const series of saved) this.#series.set(getSeriesId(series), series);
  }

  add(signal: Signal, added: readonly Occurrence[]): void {
    if (added.length === 0) return;
    const id = getSeriesId(signal);
    const before = this.#series.get(id);
    let all: readonly Occurrence[] = [...(before ? listOccurrences(before) : []), ...added].sort(([a], [b]) => a - b);
    while (all.length > maxOccurrences) all = thinOut(all);
    this.#series.delete(id);
    const text = shortenText(signal.text, maxTextLength, 'middle');
    const { signature, kind, source, subject, node, brief, uptimeMs, isKilled } = signal;
    const times = all.flat().slice();
    const state = before?.state;
    const objectWarnings = signal.objectWarnings && Math.max(signal.objectWarnings, before?.objectWarnings ?? 0);
    this.#series.set(id, {
      signature,
      kind,
      source,
      subject,
      node,
      text,
      brief,
      uptimeMs,
      isKilled,
      objectWarnings,
      times,
      state,
    });
    if (this.#series.size > maxSeries) this.#series.delete(String(this.#series.keys().next().value));
    this.revision += 1;
  }

  setState(signal: SeriesId, state: SignalSeries['state']): void {
    const id = getSeriesId(signal);
    const series = this.#series.get(id);
    if (series) this.#series.set(id, { ...series, state });
  }

  list(): readonly SignalSeries[] {
    return [...this.#series.values()];
  }
}
