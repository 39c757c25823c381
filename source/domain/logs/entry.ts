import { getEntryHead, listChunkEntry } from './entry-index.ts';
import { decodeEscapes } from './format-fields.ts';
import { type LogLine, parseLogLine } from './line.ts';
import type { LinePosition } from './order.ts';
import { findChunk } from './ring.ts';

/** Returns the numbers of the retained lines of the entry to which a line belongs. */
export function listEntryLines({ ring, line }: LinePosition): readonly number[] {
  const chunk = findChunk(ring.chunks, line);
  return chunk ? listChunkEntry(chunk, line - chunk.first).map((index) => chunk.first + index) : [];
}

export function isEntryStart({ ring, line }: LinePosition): boolean {
  const chunk = findChunk(ring.chunks, line);
  return chunk !== null && chunk.first + getEntryHead(chunk, line - chunk.first) === line;
}

export interface ShownLine extends LogLine {
  /** The lines of the traces in the line's JSON or logfmt values, to be shown below it. */
  readonly trace: readonly string[];
}

const quotedPattern = /"((?:[^"\\]|\\.)*)("?)/g;
const escapedIndentPattern = /\\n(?:\\t| {2})/;
const spaceByEscape: Readonly<Record<string, string>> = { '\\n': '\n', '\\r': '', '\\t': '    ' };

/** Like `parseLogLine`, but a value that holds a trace keeps only its first line. */
export function parseShownLine(text: string, near: number): ShownLine {
  if (!escapedIndentPattern.test(text)) return { ...parseLogLine(text, near), trace: [] };
  const traces: string[][] = [];
  const shortened = text.replace(quotedPattern, (whole, value: string, closingQuote: string) => {
    if (closingQuote === '' || !escapedIndentPattern.test(value)) return whole;
    const lines = value
      .replace(/\\./g, (sequence) => spaceByEscape[sequence] ?? sequence)
      .trimEnd()
      .split('\n');
    if (lines.length === 1) return whole;
    traces.push(lines.map(decodeEscapes));
    return `"${lines[0]}"`;
  });
  const line = parseLogLine(shortened, near);
  return { ...line, trace: traces.flatMap((lines) => (lines[0] === line.message ? lines.slice(1) : lines)) };
}
