import type { WriteStream } from 'node:tty';
import type { LogSource } from '../../domain/logs/source.ts';
import { markText } from '../../ui/logs/format.ts';
import { written } from '../shared/print.ts';
import { type LineFormat, sourceLabel } from './format.ts';
import type { Entry, Merger } from './merger.ts';

/** Standard output, as long as somebody reads it. */
export interface LogOutput {
  /** Resolves once the text was written; waits for slow readers. False: write nothing more. */
  write(text: string): Promise<boolean>;
}

/**
 * @param signal - stops all writing.
 * @param onLost - called once with the reason, when nothing more can be written.
 */
export function createOutput(
  stdout: Pick<WriteStream, 'write' | 'on'>,
  signal: AbortSignal,
  onLost: (error: NodeJS.ErrnoException) => void,
): LogOutput {
  let isLost = false;
  // The callback of the write still runs.
  stdout.on('error', () => {});
  return {
    async write(text) {
      if (isLost || signal.aborted) return false;
      const error = await written(stdout, text);
      if (!error) return !signal.aborted;
      if (!isLost) onLost(error);
      isLost = true;
      return false;
    },
  };
}

/** Prints what a merger gives: lines to the output, what happened between them as notes. */
export interface Printer {
  /** Prints everything that is there now. Waits for slow readers; false: print nothing more. */
  print(): Promise<boolean>;
  /** Marks and dropped lines that were told. */
  readonly notes: number;
}

interface PrinterOptions {
  readonly merger: Merger;
  readonly format: LineFormat;
  readonly output: LogOutput;
  readonly nodeNames: (address: string) => string;
  /** For standard error. */
  readonly note: (text: string) => void;
  /** Why lines may be dropped before they are printed. */
  readonly whyDropped: string;
}

/** Lines are read and written in batches. */
const batchLines = 1000;

export function createPrinter(options: PrinterOptions): Printer {
  const { merger, format, output, nodeNames, note, whyDropped } = options;
  let notes = 0;

  function tell(source: LogSource, text: string): void {
    notes++;
    note(`${sourceLabel(source, nodeNames)}: ${text}`);
  }

  function tellDropped(source: LogSource, count: number): void {
    tell(source, `${count} ${count === 1 ? 'line was' : 'lines were'} dropped, because ${whyDropped}`);
  }

  /** The line that is printed for it; none if it is a note. */
  function printed(entry: Entry): readonly string[] {
    if (entry.kind === 'line') return [`${format(entry.place)}\n`];
    const { source } = entry.ring;
    if (entry.kind === 'mark') tell(source, markText(entry.mark, nodeNames(source.address)));
    else tellDropped(source, entry.count);
    return [];
  }

  return {
    get notes() {
      return notes;
    },
    async print() {
      for (let entries = merger.take(batchLines); entries.length > 0; entries = merger.take(batchLines)) {
        const text = entries.flatMap(printed).join('');
        if (text !== '' && !(await output.write(text))) return false;
      }
      return true;
    },
  };
}
