import { createLogArchive, type LogArchive } from '../../../source/domain/logs/archive.ts';
import { compileLogFilter } from '../../../source/domain/logs/filter.ts';
import { parseArchiveEntry } from '../../../source/domain/logs/line.ts';
import type { LogSource } from '../../../source/domain/logs/source.ts';

export const atMinute = (minute: number): number => Date.UTC(2026, 11, 26, 21, minute);
export const timedLine = (minute: number, text: string): string =>
  `${new Date(atMinute(minute)).toISOString()} ${text}`;
export const noFilter = compileLogFilter({ include: [], exclude: [], level: 0 }, null);

export function addLines(archive: LogArchive, source: LogSource, lines: readonly string[]): void {
  for (const line of lines) {
    const { time, level, shape } = parseArchiveEntry(source, line, atMinute(0));
    const bytes = Buffer.from(line);
    archive.append(archive.open(source), bytes, 0, bytes.length, time, level, atMinute(0), shape);
  }
}

export function archiveWith(...logs: readonly (readonly [LogSource, readonly string[]])[]): LogArchive {
  const archive = createLogArchive(64e6);
  for (const [source, lines] of logs) addLines(archive, source, lines);
  return archive;
}
