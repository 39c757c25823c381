import type { ExplanationLog } from '../../domain/answer/explanation-log.ts';
import { cleanLogLine, type EvidenceEntry, parseEvidenceEntries } from '../../domain/doctor/logs/evidence-line.ts';
import { findKeyErrorLines } from '../../domain/doctor/logs/log-errors.ts';
import { levelLetters, warningLevel } from '../../domain/logs/level.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { formatShortLogTime } from '../../domain/logs/times.ts';
import { type Line, span, type Tone, wrapToRows } from '../text/lines.ts';
import type { LogLayout } from './format.ts';

/** The entries around the line that shows why something has failed. */
export interface DecidingEntries {
  readonly entries: readonly EvidenceEntry[];
  readonly index: number;
  readonly title: string | undefined;
}

/** The search runs again for each frame of a busy log. */
const limits = { scannedLines: 20_000, parsedLines: 300, contextLines: 30 };
/** A shorter message is part of many quotes. */
const minQuoteLength = 12;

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
    if (text.length >= minQuoteLength && quotes.some((quote) => quote.includes(text))) return line;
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
      : readLines(ring, quoted - limits.contextLines, quoted + limits.contextLines);
  const wanted = quoted === null ? findKeyErrorLines(lines, { now, hasExited })[0] : cleanLogLine(ring.text(quoted));
  const entries = parseEvidenceEntries(lines, now).filter(({ quote }) => quote !== '');
  const index = entries.findLastIndex(({ quote }) => wanted !== undefined && quote.startsWith(wanted));
  // Without an error, the last words of a program are still the best clue.
  if (index < 0) return hasExited && entries.length > 0 ? { entries, index: entries.length - 1, title } : null;
  return { entries, index, title };
}

const maxRowsForDecidingLine = 4;

function getTone({ level }: EvidenceEntry, isDeciding: boolean): Tone {
  if (!isDeciding) return 'dim';
  if (level === warningLevel) return 'warning';
  return level > warningLevel ? 'blocked' : 'bold';
}

/** Wraps the deciding line, and fills the other rows mostly with what led to it. */
export function decidingLogLines(
  { entries, index }: DecidingEntries,
  { rows, columns, view, clock }: LogLayout,
): readonly Line[] {
  function entryLines(entry: EvidenceEntry, isDeciding: boolean): readonly Line[] {
    const time = entry.time === null ? '' : formatShortLogTime(entry.time, view.times, clock);
    const head = `${time.padStart(8)} ${levelLetters[entry.level]} `;
    const width = Math.max(1, columns - 2 - head.length);
    const maxRows = isDeciding ? Math.min(rows, maxRowsForDecidingLine) : 1;
    return wrapToRows(entry.quote, width, maxRows).map((text, row) => [
      span(row === 0 ? head : ' '.repeat(head.length), 'dim'),
      span(text, getTone(entry, isDeciding)),
    ]);
  }
  const deciding = entries.slice(index, index + 1).flatMap((entry) => entryLines(entry, true));
  const spare = rows - deciding.length;
  const after = entries.slice(index + 1, index + 1 + Math.max(Math.floor(spare / 3), spare - index));
  const before = entries.slice(Math.max(0, index - (spare - after.length)), index);
  const toContext = (entry: EvidenceEntry) => entryLines(entry, false);
  return [...before.flatMap(toContext), ...deciding, ...after.flatMap(toContext)];
}
