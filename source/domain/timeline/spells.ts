import { durationText } from '../duration.ts';
import type { NoteOf } from './notes.ts';
import { watchGapMs } from './observe.ts';

/** A time in which a live view was open. */
export interface WatchedSpan {
  readonly at: number;
  readonly until: number;
}

/** Joins what overlaps, e.g. because two programs were open. @param watches - oldest first */
export function watchedSpans(watches: readonly WatchedSpan[]): readonly WatchedSpan[] {
  const spans: WatchedSpan[] = [];
  for (const { at, until } of watches) {
    const last = spans.at(-1);
    if (!last || at - last.until > watchGapMs) spans.push({ at, until });
    else spans[spans.length - 1] = { at: last.at, until: Math.max(last.until, until) };
  }
  return spans;
}

/** A live view has read everything after this long, in ms. */
const firstLookMs = 20_000;

/**
 * The earliest time of something that was first seen at `at`: when the live view was closed before.
 *
 * @returns nothing if somebody watched it happen, or nobody had ever watched
 */
export function unseenSince(spans: readonly WatchedSpan[], at: number): { readonly notBefore?: number } {
  const last = spans.findLast((span) => span.at < at - firstLookMs);
  return last && last.until < at ? { notBefore: last.until } : {};
}

/** Spells that are one incident. */
export interface JoinedSpell extends NoteOf<'spell'> {
  readonly parts: readonly NoteOf<'spell'>[];
  /** How often it began. */
  readonly times: number;
  /** How long it was known to be over in between, in ms. */
  readonly pausedMs: number;
  /** Nobody watched a part of it. */
  readonly hasGap: boolean;
}

/**
 * Joins spells that overlap or follow each other closely, and one that lasted when a program ended with one that lasted
 * when the next one started.
 *
 * @param spells - oldest first
 * @param boots - when the machine booted: that ends what nobody saw end
 */
export function joinSpells(
  spells: readonly NoteOf<'spell'>[],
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
      !spans.some(({ at, until }) => isBetween(at) && isBetween(until) && until - at > firstLookMs);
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

/** @param now - the time of the last look */
export const stillLasts = ({ sawEnd, until }: JoinedSpell, now: number): boolean => !sawEnd && until >= now;

/** Seconds only matter below a minute. */
export const lengthText = (ms: number): string =>
  durationText(ms < 60_000 ? Math.max(ms, 1000) : Math.round(ms / 60_000) * 60_000);

/** E.g. " for 4 min"; empty while it lasts, so that the text does not tick. */
export function forHowLong(spell: JoinedSpell, now: number): string {
  if (stillLasts(spell, now)) return '';
  return ` for ${spell.sawStart && spell.sawEnd ? '' : 'at least '}${lengthText(spell.until - spell.at)}`;
}

/** The times of its entry, and what is not known about them. */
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
