import type { ReadStream, WriteStream } from 'node:tty';
import { openOutput } from '../../terminal/output.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import type { Dialogue, LineSource } from './dialogue.ts';
import { createDialogue } from './dialogue.ts';
import { written } from './print.ts';

/**
 * The lines of a terminal that edits and echoes them itself.
 *
 * @param stdin - a terminal; its errors are its owner's.
 */
export function terminalLines(stdin: ReadStream): LineSource {
  return {
    listen(onChunk, onEnd) {
      stdin.setEncoding('utf8');
      stdin.on('data', onChunk);
      stdin.on('end', onEnd);
      return () => {
        stdin.off('data', onChunk);
        stdin.off('end', onEnd);
        stdin.pause();
      };
    },
    flush() {
      // Leaving the line mode makes a line that was started readable (n_tty); both wait for the output (TCSADRAIN).
      stdin.setRawMode(true);
      stdin.setRawMode(false);
    },
  };
}

/** Standard input and output as lines; the end of either ends the program. */
export function openDialogue(shutdown: Shutdown): Dialogue {
  const stdin = process.stdin as ReadStream;
  const stdout = process.stdout as WriteStream;
  const output = openOutput(stdout);
  shutdown.onCleanUp('output', output.close);
  const hangUp = () => shutdown.begin({ kind: 'hangup' });
  stdout.on('error', hangUp);
  stdin.on('error', hangUp);
  // May be a file instead of the terminal; nothing depends on it.
  process.stderr.on('error', () => {});
  return createDialogue({
    source: terminalLines(stdin),
    write: async (text) => (await written(stdout, text)) === null,
    onEnd: () => shutdown.begin({ kind: 'quit', exitCode: exitCodes.notHealthy, message: null }),
    now: Date.now,
  });
}
