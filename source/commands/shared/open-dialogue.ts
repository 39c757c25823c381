import type { ReadStream, WriteStream } from 'node:tty';
import { openTerminalOutput } from '../../terminal/output.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { createDialogue, createTerminalLineSource, type Dialogue } from './dialogue.ts';
import { writeToStream } from './print.ts';
import { createQuestion } from './question.ts';

/** Opens a dialogue on standard input and output. The program ends if either is closed. */
export function openDialogue(shutdown: Shutdown): Dialogue {
  const stdin = process.stdin as ReadStream;
  const stdout = process.stdout as WriteStream;
  const output = openTerminalOutput(stdout);
  shutdown.onCleanUp('output', output.close);
  const hangUp = () => shutdown.begin({ kind: 'hangup' });
  stdout.on('error', hangUp);
  stdin.on('error', hangUp);
  // Standard error may be a file instead of the terminal. Nothing depends on it, so errors are ignored.
  process.stderr.on('error', () => {});
  return createDialogue({
    source: createTerminalLineSource(stdin),
    write: async (text) => (await writeToStream(stdout, text)) === null,
    onEnd: () => shutdown.begin({ kind: 'quit', exitCode: exitCodes.notHealthy, message: null }),
    now: Date.now,
  });
}

/**
 * Asks a single question in a dialogue of its own, and returns what the user types.
 * @param wanted - follows "Type", e.g. "yes or no"
 */
export async function askOnce(shutdown: Shutdown, text: readonly string[], wanted: string): Promise<string> {
  const dialogue = openDialogue(shutdown);
  const answer = await dialogue.ask({ ...createQuestion('once', text, []), other: wanted }).finally(dialogue.stop);
  return answer.kind === 'other' ? answer.text : '';
}
