import { cleanLogLine, type EvidenceEntry, parseEvidenceEntries } from '../../domain/doctor/logs/evidence-line.ts';
import { findKeyErrorLines } from '../../domain/doctor/logs/log-errors.ts';
import { levelLetters, warningLevel } from '../../domain/logs/level.ts';
import { getPatternKey } from '../../domain/logs/pattern-key.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { formatShortLogTime } from '../../domain/logs/times.ts';
import { type ExplanationLog, isQuoteOf } from '../../domain/problems/explain/explanation-log.ts';
import { truncate, truncateMiddle } from '../../text/width.ts';
import { type Line, span, type Tone, wrapText, wrapToRows } from '../text/lines.ts';
import { formatRepeats } from './folded-lines.ts';
import type { LogLayout } from './format.ts';

/** The entries around the line that shows why something has failed. */
export interface DecidingEntries {
  readonly entries: readonly EvidenceEntry[];
  readonly index: number;
  readonly title: string | undefined;
  readonly hasExited: boolean;
  /** The log has other lines too, so a message may have more repeats. */
  readonly isPart: boolean;
}

/** The search runs again for each frame of a busy log. */
const limits = { scannedLines: 20_000, parsedLines: 300, contextLines: 30 };

function readLines(ring: LogRing, from: number, to: number): readonly string[] {
  const first = Math.max(ring.first, from);
  const count = Math.max(0, Math.min(ring.next, to) - first);
  return Array.from({ length: count }, (_, index) => ring.text(first + index)).filter((text) => text !== '');
}

/** Returns the newest line that the evidence quotes. */
function findQuotedLine(ring: LogRing, quotes: readonly string[]): number | null {
  const first = Math.max(ring.first, ring.next - limits.scannedLines);
  let parsed = 0;
  for (let line = ring.next - 1; line >= first && parsed < limits.parsedLines; line -= 1) {
    const level = ring.level(line);
    if (level !== 0 && level < warningLevel) continue;
    parsed += 1;
    const text = cleanLogLine(ring.text(line));
    if (quotes.some((quote) => isQuoteOf(quote, text))) return line;
  }
  return null;
}

/** Returns null if no line stands out. */
export function findDecidingEntries(
  ring: LogRing,
  { hasExited, quotes, title }: ExplanationLog,
  now: number,
): DecidingEntries | null {
  const quoted = hasExited || quotes.length === 0 ? null : findQuotedLine(ring, quotes);
  if (quoted === null && !hasExited) return null;
  const lines =
    quoted === null
      ? readLines(ring, ring.next - limits.parsedLines, ring.next)
      : readLines(ring, quoted - limits.parsedLines, quoted + limits.contextLines);
  const wanted = quoted === null ? findKeyErrorLines(lines, { now, hasExited })[0] : cleanLogLine(ring.text(quoted));
  const entries = parseEvidenceEntries(lines, now).filter(({ quote }) => quote !== '');
  const index = entries.findLastIndex(({ quote }) => wanted !== undefined && quote.startsWith(wanted));
  const found = {
    entries,
    title,
    hasExited,
    isPart:
      ring.next - ring.first > limits.parsedLines || (quoted !== null && ring.next - quoted > limits.contextLines),
  };
  // Without an error, the last words of a program are still the best clue.
  if (index < 0) return hasExited && entries.length > 0 ? { ...found, index: entries.length - 1 } : null;
  return { ...found, index };
}

const maxRowsForDecidingLine = 6;
const timeWidth = 8;

function getTone({ level }: EvidenceEntry, isDeciding: boolean): Tone {
  if (!isDeciding) return 'dim';
  if (level === warningLevel) return 'warning';
  return level > warningLevel ? 'blocked' : 'bold';
}

/** The last line with a message, and how many lines have it. */
interface RepeatedEntry {
  readonly entry: EvidenceEntry;
  readonly count: number;
}

/** Lines that differ only in numbers and IDs are repeats. The deciding line stands for its own. */
function foldRepeats({ entries, index }: DecidingEntries): readonly RepeatedEntry[] {
  const groups = Map.groupBy(entries, ({ level, quote }) => `${level} ${getPatternKey(quote)}`);
  return [...groups.values()]
    .flatMap((same) => {
      const entry = same.find((evidenceEntry) => evidenceEntry === entries[index]) ?? same.at(-1);
      return entry ? { entry, count: same.length } : [];
    })
    .sort((a, b) => a.entry.index - b.entry.index);
}

/** The rows that a line needs, beside a time, a count and a level. */
export const countDecidingRows = (quote: string, columns: number): number =>
  Math.min(maxRowsForDecidingLine, wrapText(quote, Math.max(1, columns - timeWidth - 11)).length);

/** One failure writes its lines within this time. */
const sameFailureMs = 2000;

/** A program that runs on has routine lines around its error, which have nothing to do with it. */
function isPartOfFailure({ level, time }: EvidenceEntry, deciding: EvidenceEntry | undefined): boolean {
  const gapMs = Math.abs((time ?? 0) - (deciding?.time ?? time ?? 0));
  return (level === 0 || level >= warningLevel) && (time === null || gapMs <= sameFailureMs);
}

/** Wraps the deciding line, and fills the other rows mostly with what led to it. Repeats share one row. */
export function decidingLogLines(found: DecidingEntries, { rows, columns, view, clock }: LogLayout): readonly Line[] {
  const decidingEntry = found.entries[found.index];
  const folded = foldRepeats(found).filter(
    ({ entry }) => found.hasExited || entry === decidingEntry || isPartOfFailure(entry, decidingEntry),
  );
  const index = folded.findIndex(({ entry }) => entry === decidingEntry);
  const nearby = folded.slice(Math.max(0, index - rows), index + rows);
  const formatCount = (count: number): string =>
    found.isPart && count > 1 ? `≥${formatRepeats(count)}` : formatRepeats(count);
  const countWidth = Math.max(...nearby.map(({ count }) => formatCount(count).length));
  function entryLines({ entry, count }: RepeatedEntry, isDeciding: boolean): readonly Line[] {
    const time = entry.time === null ? '' : formatShortLogTime(entry.time, view.times, clock);
    const repeats = countWidth === 0 ? '' : ` ${formatCount(count).padStart(countWidth)}`;
    const head = `${time.padStart(timeWidth)}${repeats} ${levelLetters[entry.level]} `;
    const width = Math.max(1, columns - 2 - head.length);
    const maxRows = isDeciding ? Math.min(rows, maxRowsForDecidingLine) : 1;
    // An error has its cause at the end.
    return wrapToRows(entry.quote, width, maxRows, isDeciding ? truncateMiddle : truncate).map((text, row) => [
      span(row === 0 ? head : ' '.repeat(head.length), 'dim'),
      span(text, getTone(entry, isDeciding)),
    ]);
  }
  const deciding = folded.slice(index, index + 1).flatMap((entry) => entryLines(entry, true));
  const spare = rows - deciding.length;
  const after = folded.slice(index + 1, index + 1 + Math.max(Math.floor(spare / 3), spare - index));
  const before = folded.slice(Math.max(0, index - (spare - after.length)), index);
  const toContext = (entry: RepeatedEntry) => entryLines(entry, false);
  return [...before.flatMap(toContext), ...deciding, ...after.flatMap(toContext)];
}
