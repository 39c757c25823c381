import { hourMs, minuteMs } from '../base/duration.ts';
import { parseEvidenceEntries } from '../doctor/logs/evidence-line.ts';
import { stripCriPrefix } from '../logs/cri.ts';
import { getPatternKey } from '../logs/pattern-key.ts';
import { findTraceCause } from '../logs/trace-syntax.ts';

export interface ExcerptOptions {
  /** When the failure began, by the log's clock, or null if that is unknown. */
  readonly since: number | null;
  /** The texts in which the doctor quotes lines. */
  readonly quotes: readonly string[];
  /** The program that fails wrote this log, so its last lines count however old they are. */
  readonly isFailing?: boolean;
  readonly now: number;
  readonly maxLines: number;
}

const failurePattern =
  /\b(?:err(?:or)?|fail\w*|panic|fatal|denied|refused|unable|cannot|timed? ?out|oom|killed|down|reset)\b/i;
export const mentionsFailure = (lines: readonly string[]): boolean => lines.some((line) => failurePattern.test(line));

/** A cause may be logged this long before its effect shows. */
const leadTimeMs = 10 * minuteMs;
const contextLines = { before: 8, after: 4, end: 10 };
/** How often a line may repeat in a log that fits whole. */
const maxRepeats = 6;

/** Keeps a long trace's first line, its cause, and the lines nearest to them. */
function shortenTrace(texts: readonly string[], maxLines: number): readonly string[] {
  if (texts.length <= maxLines) return texts;
  const contents = texts.map(stripCriPrefix);
  const cause = findTraceCause(contents);
  const causeAt = cause === null ? 0 : contents.findLastIndex((content) => content.endsWith(cause));
  const getDistance = (index: number): number => Math.min(index, Math.abs(index - causeAt));
  const kept = [...texts.keys()]
    .sort((a, b) => getDistance(a) - getDistance(b))
    .slice(0, maxLines)
    .sort((a, b) => a - b);
  return kept.flatMap((index, position) => {
    const text = texts[index] ?? '';
    const skipped = (kept[position + 1] ?? texts.length) - index - 1;
    return skipped > 0 ? [text, `[… ${skipped}]`] : text;
  });
}

/**
 * Chooses lines from the time of the trouble: those that the doctor quotes and their context, the end, the errors,
 * and what happened as the failure began. A line that repeats is given the first and the last time.
 */
export function excerptLog(
  texts: readonly string[],
  { since, quotes, isFailing = false, now, maxLines }: ExcerptOptions,
): readonly string[] {
  const whole = parseEvidenceEntries(texts, now).map((entry) => ({
    ...entry,
    shown: shortenTrace(entry.texts, Math.ceil(maxLines / 2)),
    key: getPatternKey(entry.quote),
  }));
  const from = since === null ? now - hourMs : since - leadTimeMs;
  const lastOld = whole.findLastIndex(({ time }) => time !== null && time < from);
  const start = Math.min(lastOld + 1, whole.length - (isFailing ? contextLines.end : 0));
  const isInQuotes = ({ quote }: (typeof whole)[number]): boolean =>
    quote.length > 10 && quotes.some((candidate) => candidate.includes(quote));
  const all = whole.filter((line, position) => position >= start || isInQuotes(line));
  if (all.length === 0) return [`[… ${texts.length}, all from before the problem]`];
  const byKey = Map.groupBy(all, ({ key }) => key);
  const isFirstOrLast = (line: (typeof all)[number]): boolean =>
    [0, -1].some((at) => byKey.get(line.key)?.at(at) === line);
  const isCollapsed = (key: string): boolean =>
    (byKey.get(key)?.length ?? 0) > (all.length > maxLines ? 2 : maxRepeats);
  const lines = all.filter((line) => !isCollapsed(line.key) || isFirstOrLast(line));
  const isQuoted = (key: string): boolean => byKey.get(key)?.some(isInQuotes) === true;
  const isNearStart = ({ time }: (typeof all)[number]): boolean =>
    since !== null && time !== null && Math.abs(time - since) < minuteMs;
  const isFailure = ({ level, quote }: (typeof all)[number]): boolean => level >= 4 || failurePattern.test(quote);
  const quotedAt = lines.findIndex(({ key }) => isQuoted(key));
  const firstAt = quotedAt >= 0 ? quotedAt : lines.findIndex((line) => isNearStart(line) && isFailure(line));

  function rank(line: (typeof all)[number], at: number): number {
    const reasons = [
      isQuoted(line.key),
      firstAt >= 0 && at >= firstAt - contextLines.before && at <= firstAt + contextLines.after,
      at >= lines.length - contextLines.end,
      isFailure(line),
      isNearStart(line),
      true,
    ];
    return reasons.indexOf(true);
  }

  let spareLines = maxLines;
  const chosen = lines
    .map((line, at) => ({ line, rank: rank(line, at) }))
    .sort((a, b) => a.rank - b.rank || b.line.index - a.line.index)
    .map(({ line }) => line)
    .filter(({ shown }) => {
      if (shown.length > spareLines) return false;
      spareLines -= shown.length;
      return true;
    })
    .sort((a, b) => a.index - b.index);
  return chosen.flatMap(({ shown: [text = '', ...trace], index, key }, at) => {
    const same = byKey.get(key) ?? [];
    const isCounted = isCollapsed(key) && same.at(-1)?.index === index;
    const previous = chosen[at - 1];
    const skipped = index - (previous ? previous.index + previous.texts.length : 0);
    return [...(skipped > 0 ? [`[… ${skipped}]`] : []), isCounted ? `${text} [${same.length} times]` : text, ...trace];
  });
}
