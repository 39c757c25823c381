import { durationText } from '../duration.ts';
import type { NoteOfKind } from './notes.ts';
import { watchGapMs } from './observe.ts';

/** A live view was open from `at` to `until`. */
export interface WatchedSpan {
  readonly at: number;
  readonly until: number;
}

/** Merges overlapping spans, e.g. from two instances of talos-tui. `watches` must be sorted oldest first. */
export function watchedSpans(watches: readonly WatchedSpan[]): readonly WatchedSpan[] {
  const spans: WatchedSpan[] = [];
  for (const { at, until } of watches) {
    const last = spans.at(-1);
    if (!last || at - last.until > watchGapMs) spans.push({ at, until });
    else spans[spans.length - 1] = { at: last.at, until: Math.max(last.until, until) };
  }
  return spans;
}

/** A live view has read everything after this long. */
const initialReadDurationMs = 20_000;

/**
 * An event that was first observed at `at` may date back to when the previous live view closed. The result is empty if
 * the event was observed as it happened, or if no live view was ever open before.
 */
export function unseenSince(spans: readonly WatchedSpan[], at: number): { readonly notBefore?: number } {
  const last = spans.findLast((span) => span.at < at - initialReadDurationMs);
  return last && last.until < at ? { notBefore: last.until } : {};
}

/** Combines the periods that make up one incident. */
export interface JoinedSpell extends NoteOfKind<'spell'> {
  readonly parts: readonly NoteOfKind<'spell'>[];
  /** Counts how often the condition started. */
  readonly times: number;
  /** This is the total time between the parts in which the condition was known to be over. */
  readonly pausedMs: number;
  /** This is true if no live view was open for part of the period. */
  readonly hasGap: boolean;
}

/**
 * Merges periods that overlap or follow each other closely, or that continue across a restart of talos-tui.
 * @param periods - sorted oldest first
 * @param boots - the machine's boot times; a boot ends any period whose end was not observed
 */
export function joinSpells(
  spells: readonly NoteOfKind<'spell'>[],
  pauseMs: number,
  spans: readonly WatchedSpan[],
  boots: readonly number[] = [],
): readonly JoinedSpell[] {
  const joined: JoinedSpell[] = [];
  for (const spell of spells) {
    const last = joined.at(-1);
    const isBetween = (at: number): boolean => last !== undefined && at > last.until && at < spell.at;
    const isClose = last !== undefined && spell.at - last.until <= pauseMs;
    const goesOn = () =>
      !last?.sawEnd &&
      !spell.sawStart &&
      !boots.some(isBetween) &&
      !spans.some(({ at, until }) => isBetween(at) && isBetween(until) && until - at > initialReadDurationMs);
    if (!last || !(isClose || goesOn())) {
      joined.push({ ...spell, parts: [spell], times: 1, pausedMs: 0, hasGap: false });
      continue;
    }
    const { until, sawEnd } = spell.until >= last.until ? spell : last;
    const pausedMs = last.sawEnd ? Math.max(0, spell.at - last.until) : 0;
    joined[joined.length - 1] = {
      ...last,
      until,
      sawEnd,
      parts: [...last.parts, spell],
      times: last.times + (pausedMs > 0 ? 1 : 0),
      pausedMs: last.pausedMs + pausedMs,
      hasGap: last.hasGap || !isClose,
    };
  }
  return joined;
}

/** @param now - the time of the last observation */
export const stillLasts = ({ sawEnd, until }: JoinedSpell, now: number): boolean => !sawEnd && until >= now;

/** Seconds are shown only for durations below a minute. */
export const lengthText = (ms: number): string =>
  durationText(ms < 60_000 ? Math.max(ms, 1000) : Math.round(ms / 60_000) * 60_000);

/** Returns e.g. " for 4 min". It is empty while the period lasts, so that the text does not keep changing. */
export function forHowLong(spell: JoinedSpell, now: number): string {
  if (stillLasts(spell, now)) return '';
  return ` for ${spell.sawStart && spell.sawEnd ? '' : 'at least '}${lengthText(spell.until - spell.at)}`;
}

/** Returns the times for the period's entry, with detail lines about any uncertainty in them. */
export function timesOfSpell(spell: JoinedSpell, spans: readonly WatchedSpan[], now: number) {
  const isOngoing = stillLasts(spell, now);
  return {
    at: spell.at,
    endedAt: isOngoing ? null : spell.until,
    isOngoing,
    ...(!spell.sawStart && unseenSince(spans, spell.at)),
    details: [
      ...(spell.sawStart ? [] : ['It had already begun when talos-tui first saw it.']),
      ...(spell.hasGap ? ['Nobody watched part of this time, so it may have recovered in between.'] : []),
      ...(spell.sawEnd || isOngoing ? [] : ['Nobody saw when it ended.']),
    ],
  };
}
