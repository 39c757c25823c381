import { openSync } from 'node:fs';
import { ReadStream } from 'node:tty';
import type { SetupTerminal, TerminalHandover } from '../../program/jump/jump-setup.ts';

/** Like ssh, this reads the terminal itself, and leaves our own input and output alone. */
async function askYesOrNo(text: readonly string[]): Promise<boolean | null> {
  // Few starts need the question, so the first screen does not wait for these.
  const { createDialogue, createTerminalLineSource } = await import('./dialogue.ts');
  const { createQuestion } = await import('./question.ts');
  const { promise, resolve } = Promise.withResolvers<boolean | null>();
  const input = new ReadStream(openSync('/dev/tty', 'r')).on('error', () => resolve(null));
  const dialogue = createDialogue({
    source: createTerminalLineSource(input),
    write: (lines) => new Promise((done) => process.stderr.write(lines, (error) => done(!error))),
    onEnd: () => resolve(null),
    now: Date.now,
  });
  dialogue.open({ ...createQuestion('setup', text, []), other: 'y or n' }, (answer) => {
    if (answer.kind === 'other' && /^(?:y|yes|n|no)$/i.test(answer.text)) resolve(/^y/i.test(answer.text));
    else void dialogue.print(['Type y or n.']);
  });
  return promise.finally(() => {
    dialogue.stop();
    input.destroy();
  });
}

/** @param handOver - only a screen needs one */
export const createSetupTerminal = (handOver: TerminalHandover = (work) => work()): SetupTerminal => ({
  handOver,
  confirm: (text) => handOver(() => askYesOrNo(text)),
});
