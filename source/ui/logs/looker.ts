import type { LogArchive } from '../../domain/logs/archive.ts';
import { type LogFilter, type Pattern, readFilter, readPattern, testOf } from '../../domain/logs/filter.ts';
import { type Selection, select } from '../../domain/logs/selection.ts';
import { hasRequests } from '../../domain/logs/source.ts';
import type { LogView } from '../core/log-view.ts';

/** Scans lines for the filter and the search, one time slice after another. */
export interface Looker {
  /** Lines that pass filter and level; null if neither is set, and no request is hidden. */
  passed(view: LogView): Selection | null;
  /** Whether requests that machined has served are hidden. */
  hidesRequests(view: LogView): boolean;
  /** Those of them that match the search; null without a search. */
  hits(view: LogView): Selection | null;
  /** Updates both as far as possible within a frame, then continues later. */
  look(view: LogView): void;
  /** Finishes scanning for the filter, in slices. */
  finish(view: LogView): Promise<void>;
  stop(): void;
}

export interface LookerOptions {
  readonly archive: LogArchive;
  /** In ms; only for measuring durations. */
  readonly now: () => number;
  /** Calls back soon, after pending keys and timers; returns a function to cancel that. */
  readonly later: (callback: () => void) => () => void;
  /** Called when a search or filter has found more, or is done. */
  readonly onLooked: () => void;
}

/** Short enough to respond to a key within a frame, however many lines there are. In ms. */
const sliceMs = 8;

/** New results are drawn at most this often, in ms. */
const drawnEveryMs = 60;

/** Caches the last result by key. A rebuilt one replaces it. */
function remembering<T>(make: (view: LogView) => T) {
  let known: { readonly key: string; readonly value: T } | null = null;
  return (key: string, view: LogView): T => {
    if (known?.key !== key) known = { key, value: make(view) };
    return known.value;
  };
}

/** The pattern typed so far; null if it is empty or invalid. */
export function patternOf(search: string): Pattern | null {
  const pattern = readPattern(search);
  return pattern === null || 'problem' in pattern ? null : pattern;
}

/** An invalid or incomplete filter hides nothing. */
function filterOf(view: LogView): LogFilter {
  const { filter, level, raw, search } = view;
  const read = readFilter(filter);
  const patterns = 'problem' in read ? { include: [], exclude: [] } : read;
  // Who searches for something may search for a request.
  const hidesRequests = !raw && search.trim() === '' && patterns.include.length === 0;
  return { ...patterns, level, hidesRequests };
}

export const hasFilter = ({ filter, level }: LogView): boolean => filter.trim() !== '' || level > 0;

export function createLooker({ archive, now, later, onLooked }: LookerOptions): Looker {
  let callOff: (() => void) | null = null;
  let drawnAt = 0;
  let looking: readonly Selection[] = [];

  const hidesRequests = (view: LogView): boolean =>
    archive.rings.some(({ source }) => hasRequests(source)) && filterOf(view).hidesRequests === true;
  const filtered = remembering((view) =>
    hasFilter(view) || hidesRequests(view) ? select(archive, testOf(filterOf(view), null), { withMarks: true }) : null,
  );
  const searched = remembering((view) => {
    const pattern = patternOf(view.search);
    return pattern ? select(archive, testOf(filterOf(view), pattern), { withMarks: false }) : null;
  });
  const passed = (view: LogView) => filtered(`${hidesRequests(view)} ${view.level} ${view.filter}`, view);
  const hits = (view: LogView) => searched(`${view.level} ${view.filter}\n${view.search}`, view);

  /** Scans for one time slice; true if lines are left. */
  function lookOn(): boolean {
    const end = now() + sliceMs;
    return looking.some((selection) => selection.advance(Math.max(1, end - now()), now));
  }

  function lookLater(): void {
    callOff ??= later(() => {
      callOff = null;
      const isMore = lookOn();
      if (!isMore || now() - drawnAt >= drawnEveryMs) {
        drawnAt = now();
        onLooked();
      }
      if (isMore) lookLater();
    });
  }

  return {
    passed,
    hidesRequests,
    hits,
    look(view) {
      looking = [passed(view), hits(view)].filter((selection) => selection !== null);
      if (looking.length > 0 && lookOn()) lookLater();
    },
    async finish(view) {
      const selection = passed(view);
      while (selection?.advance(sliceMs, now)) await new Promise<void>((resolve) => later(resolve));
    },
    stop() {
      callOff?.();
      callOff = null;
      looking = [];
    },
  };
}
