import { stripCriPrefix } from './cri.ts';
import { createEntryGrouper } from './entry-grouper.ts';
import type { LogLevel } from './level.ts';
import { parseLineShape } from './line.ts';
import { isFrame } from './trace-syntax.ts';

interface TextEntry {
  readonly level: LogLevel;
  /** The positions of the entry's lines in the list. */
  readonly lines: readonly number[];
}

/** Groups a log that was read once, as the archive would. */
export function groupEntries(texts: readonly string[], near: number): readonly TextEntry[] {
  const place = createEntryGrouper();
  const entries = new Map<number, TextEntry & { readonly lines: number[] }>();
  for (const [line, text] of texts.entries()) {
    const { head, level, adopted } = place(line, parseLineShape(text, near));
    const others = adopted.filter((other) => other !== head);
    for (const other of others) entries.delete(other);
    const lines = entries.get(head)?.lines ?? [];
    lines.push(...others, line);
    entries.set(head, { level, lines });
  }
  return [...entries.values()];
}

/** Maps the position of each line that belongs to an entry with a stack trace to that entry. */
export function mapTraceLines(texts: readonly string[], near: number): ReadonlyMap<number, TextEntry> {
  const areFrames = texts.map((text) => isFrame(stripCriPrefix(text)));
  if (!areFrames.includes(true)) return new Map();
  const traces = groupEntries(texts, near).filter(({ lines }) => lines.some((line) => areFrames[line]));
  return new Map(traces.flatMap((trace) => trace.lines.map((line) => [line, trace])));
}
