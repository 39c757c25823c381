import { formatDuration, minuteMs } from '../base/duration.ts';
import type { NoteOfKind } from './notes.ts';
import { maxWatchGapMs } from './observe.ts';

/** A live view was open from `at` to `until`. */
export interface WatchedSpan {
  readonly at: number;
  readonly until: number;
}

/** Merges overlapping spans, e.g. from two instances of talos-tui. `watches` must be sorted oldest first. */
export function mergeWatchedSpans(watches: readonly WatchedSpan[]): readonly WatchedSpan[] {
  const spans: WatchedSpan[] = [];
  for (const { at, until } of watches) {
    const last = spans.at(-1);
    if (!last || at - last.until > maxWatchGapMs) spans.push({ at, until });
    else spans[spans.length - 1] = { at: last.at, until: Math.max(last.until, until) };
  }
  return spans;
}

/** A live view needs up to this long after opening to read everything once. */
const initialReadDurationMs = 20_000;

/**
 * An event that was first observed at `at` may date back to when the previous live view closed. The result is empty if
 * the event was observed as it happened, or if no live view was ever open before.
 */
export function findEarliestPossibleStart(spans: readonly WatchedSpan[], at: number): { readonly notBefore?: number } {
  const last = spans.findLast((span) => span.at < at - initialReadDurationMs);
  return last && last.until < at ? { notBefore: last.until } : {};
}

/** Combines the periods that make up one entry. */
export interface MergedPeriod extends NoteOfKind<'spell'> {
  readonly parts: readonly NoteOfKind<'spell'>[];
  /** Counts how often the condition started. */
  readonly times: number;
  /** The total time between the parts during which the condition was known to be absent. */
  readonly pausedMs: number;
  /** True if no live view was open for part of the period. */
  readonly hasGap: boolean;
}

/**
 * Merges periods that overlap or follow each other closely, or that continue across a restart of talos-tui.
 * @param periods - sorted oldest first
 * @param boots - the machine's boot times; a boot ends any period whose end was not observed
 */
export function mergePeriods(
  periods: readonly NoteOfKind<'spell'>[],
  pauseMs: number,
  spans: readonly WatchedSpan[],
  boots: readonly number[] = [],
): readonly MergedPeriod[] {
  const joined: MergedPeriod[] = [];
  for (const period of periods) {
    const last = joined.at(-1);
    const isBetween = (at: number): boolean => last !== undefined && at > last.until && at < period.at;
    const isClose = last !== undefined && period.at - last.until <= pauseMs;
    const isContinuation = () =>
      !last?.sawEnd &&
      !period.sawStart &&
      !boots.some(isBetween) &&
      !spans.some(({ at, until }) => isBetween(at) && isBetween(until) && until - at > initialReadDurationMs);
    if (!last || !(isClose || isContinuation())) {
      joined.push({ ...period, parts: [period], times: 1, pausedMs: 0, hasGap: false });
      continue;
    }
    const { until, sawEnd } = period.until >= last.until ? period : last;
    const pausedMs = last.sawEnd ? Math.max(0, period.at - last.until) : 0;
    joined[joined.length - 1] = {
      ...last,
      until,
      sawEnd,
      parts: [...last.parts, period],
      times: last.times + (pausedMs > 0 ? 1 : 0),
      pausedMs: last.pausedMs + pausedMs,
      hasGap: last.hasGap || !isClose,
    };
  }
  return joined;
}

/** @param now - the time of the last observation */
export const isPeriodOngoing = ({ sawEnd, until }: MergedPeriod, now: number): boolean => !sawEnd && until >= now;

/** Seconds are shown only for durations below a minute. */
export const formatRoundedDuration = (ms: number): string =>
  formatDuration(ms < minuteMs ? Math.max(ms, 1000) : Math.round(ms / minuteMs) * minuteMs);

/** Returns e.g. " for 4 min". It is empty while the period lasts, so that the text does not keep changing. */
export function formatDurationSuffix(period: MergedPeriod, now: number): string {
  if (isPeriodOngoing(period, now)) return '';
  return ` for ${period.sawStart && period.sawEnd ? '' : 'at least '}${formatRoundedDuration(period.until - period.at)}`;
}

/** Returns the times for the period's entry, with detail lines about any uncertainty in them. */
export function getPeriodTimes(period: MergedPeriod, spans: readonly WatchedSpan[], now: number) {
  const isOngoing = isPeriodOngoing(period, now);
  return {
    at: period.at,
    endedAt: isOngoing ? null : period.until,
    isOngoing,
    ...(!period.sawStart && findEarliestPossibleStart(spans, period.at)),
    details: [
      ...(period.sawStart ? [] : ['It had already begun when talos-tui first saw it.']),
      ...(period.hasGap ? ['Nobody watched part of this time, so it may have recovered in between.'] : []),
      ...(period.sawEnd || isOngoing ? [] : ['Nobody saw when it ended.']),
    ],
  };
}
