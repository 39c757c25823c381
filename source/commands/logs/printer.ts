import type { WriteStream } from 'node:tty';
import { isGapMark } from '../../domain/logs/ring.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { describeLogMark } from '../../ui/logs/format.ts';
import { writeToStream } from '../shared/print.ts';
import { formatLogSourceLabel, type LogLineFormatter } from './format.ts';
import type { LogMerger, MergedLogEntry } from './merger.ts';

/** Writes to standard output for as long as it has a reader. */
export interface LogOutput {
  /** Resolves when the text has been written, however slow the reader is. On false, the caller must stop writing. */
  write(text: string): Promise<boolean>;
}

/**
 * @param signal - stops all writing
 * @param onLost - called once with the error when the output can no longer be written
 */
export function createLogOutput(
  stdout: Pick<WriteStream, 'write' | 'on'>,
  signal: AbortSignal,
  onLost: (error: NodeJS.ErrnoException) => void,
): LogOutput {
  let isLost = false;
  // Errors are ignored here, because the write callback still receives them.
  stdout.on('error', () => {});
  return {
    async write(text) {
      if (isLost || signal.aborted) return false;
      const error = await writeToStream(stdout, text);
      if (!error) return !signal.aborted;
      if (!isLost) onLost(error);
      isLost = true;
      return false;
    },
  };
}

/** Prints a merger's lines to the output, and reports marks and dropped lines as messages. */
export interface LogPrinter {
  /** Prints all available entries, waiting for slow readers. On false, the caller must stop printing. */
  print(): Promise<boolean>;
  /** The number of messages printed about interruptions and dropped lines. */
  readonly notes: number;
}

export interface LogPrinterOptions {
  readonly merger: LogMerger;
  readonly format: LogLineFormatter;
  readonly output: LogOutput;
  readonly nodeNames: (address: string) => string;
  /** Prints a message to standard error. */
  readonly note: (text: string) => void;
  /** The reason given to the user when lines are dropped before they are printed. */
  readonly dropReason: string;
}

const linesPerBatch = 1000;

export function createLogPrinter(options: LogPrinterOptions): LogPrinter {
  const { merger, format, output, nodeNames, note, dropReason } = options;
  let notes = 0;

  function report(source: LogSource, text: string): void {
    note(`${formatLogSourceLabel(source, nodeNames)}: ${text}`);
  }

  function reportDropped(source: LogSource, count: number): void {
    report(source, `${count} ${count === 1 ? 'line was' : 'lines were'} dropped, because ${dropReason}`);
  }

  /** Returns the output line for an entry. Marks and dropped lines are reported as messages instead. */
  function formatEntry(entry: MergedLogEntry): string {
    if (entry.kind === 'line') return `${format(entry.place)}\n`;
    const { source } = entry.ring;
    if (entry.kind === 'dropped' || entry.mark.kind === 'resumed' || isGapMark(entry.mark)) notes++;
    if (entry.kind === 'mark') report(source, describeLogMark(entry.mark, nodeNames(source.address)));
    else reportDropped(source, entry.count);
    return '';
  }

  return {
    get notes() {
      return notes;
    },
    async print() {
      for (let entries = merger.take(linesPerBatch); entries.length > 0; entries = merger.take(linesPerBatch)) {
        const text = entries.map(formatEntry).join('');
        if (text !== '' && !(await output.write(text))) return false;
      }
      return true;
    },
  };
}
