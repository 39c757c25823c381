import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { getStepFiles, readStepState, type StepState } from './step-state.ts';

const pollIntervalMs = 100;
/** The process is checked less often than its output, because without /proc each check starts `ps`. */
const pollsPerProcessCheck = 10;
const maxChunkBytes = 256 * 1024;

export type OutputStreamName = 'stdout' | 'stderr';

export interface StepListener {
  /** Receives the next chunk of untrusted output. A chunk never splits a character. */
  readonly onOutput: (output: OutputStreamName, text: string) => void;
  /** Called once, after the last chunk, with `ended` or `not started`. */
  readonly onExit: (state: StepState) => void;
}

function openChunkReader(file: string) {
  const decoder = new StringDecoder('utf8');
  const bytes = Buffer.alloc(maxChunkBytes);
  let descriptor: number | null = null;
  let position = 0;
  return {
    /** Returns the next chunk, or an empty string if there is nothing new. */
    next(): string {
      try {
        descriptor ??= openSync(file, 'r');
        const length = readSync(descriptor, bytes, 0, maxChunkBytes, position);
        position += length;
        return decoder.write(bytes.subarray(0, length));
      } catch {
        // The file does not exist yet, or the disk is failing. The next read may work.
        return '';
      }
    },
    close(): void {
      if (descriptor !== null) closeSync(descriptor);
      descriptor = null;
    },
  };
}

/**
 * Streams talosctl's output from the beginning and reports its exit. This does not affect the step, and a later process
 * can read the same output. Returns a function that stops following.
 */
export function followStep(folder: string, { onOutput, onExit }: StepListener): () => void {
  const files = getStepFiles(folder);
  const readers = [
    ['stdout', openChunkReader(files.stdout)],
    ['stderr', openChunkReader(files.stderr)],
  ] as const;
  let pollCount = 0;
  /** Returns whether there was any new output. */
  const readNewOutput = (): boolean => {
    let hasOutput = false;
    for (const [output, reader] of readers) {
      const text = reader.next();
      hasOutput ||= text !== '';
      if (text !== '') onOutput(output, text);
    }
    return hasOutput;
  };
  const stop = (): void => {
    clearInterval(timer);
    for (const [, reader] of readers) reader.close();
  };
  const poll = (): void => {
    const isQuiet = !readNewOutput();
    pollCount += 1;
    const isCheckDue = pollCount % pollsPerProcessCheck === 1 || existsSync(files.exit);
    if (!isQuiet || !isCheckDue) return;
    const state = readStepState(folder);
    if (state.kind !== 'ended' && state.kind !== 'not started') return;
    // More output may have arrived between the last read and the exit.
    while (readNewOutput());
    stop();
    onExit(state);
  };
  const timer = setInterval(poll, pollIntervalMs);
  return stop;
}
