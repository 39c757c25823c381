import { formatDuration } from '../../domain/duration.ts';
import type { RecoveryNoteKind, RecoveryResult, RecoveryUi } from '../../domain/recovery/guide.ts';
import { exitCodes } from '../../text/errors.ts';
import { printWarning } from '../shared/print.ts';
import type { RecoveryPrompter } from './job.ts';

const stillWaitingIntervalMs = 30_000;

const prefixByNoteKind: Partial<Record<RecoveryNoteKind, string>> = {
  blocked: 'blocked: ',
  refused: 'nothing was changed: ',
};

/** Prints plain lines, for scripts and screen readers. `onActivity` is called with the current activity. */
export function createPlainRecoveryUi(prompter: RecoveryPrompter, onActivity?: (words: string) => void): RecoveryUi {
  let current = { words: '', since: 0 };

  function doing(words: string): void {
    if (words !== current.words) current = { words, since: Date.now() };
    onActivity?.(words);
  }

  return {
    place: 'shell',
    phase: () => {},
    doing,
    async announce(words) {
      if (words !== current.words) {
        doing(words);
        await prompter.say([words]);
      } else if (Date.now() - prompter.printedAt() >= stillWaitingIntervalMs) {
        await prompter.say([`still waiting after ${formatDuration(Date.now() - current.since)}`]);
      }
    },
    progress: (words) => void prompter.say([words]),
    async notify(kind, ...lines) {
      const prefix = prefixByNoteKind[kind] ?? '';
      if (kind !== 'warning')
        await prompter.say(lines.map((line) => (typeof line === 'string' ? prefix + line : line)));
      else for (const line of lines) printWarning(typeof line === 'string' ? line : line.command);
    },
    confirm: prompter.confirm,
    async confirmChange({ title, word, does, command, warnings }) {
      await prompter.say([
        title,
        ...does,
        ...(command === null ? [] : [{ command }]),
        ...warnings.map((reason) => `warning: ${reason}`),
      ]);
      await prompter.confirm(word, title);
    },
    async chooseData() {
      for (;;) {
        const typed = await prompter.request('"mine" to restore your snapshot', 'restore the newest');
        if (typed === null) return 'newest';
        if (/^"?mine"?$/i.test(typed)) return 'mine';
      }
    },
  };
}

/** Returns the exit code. */
export async function printRecoveryResult(
  prompter: RecoveryPrompter,
  { kind, lines }: RecoveryResult,
): Promise<number> {
  if (lines.length > 0) await prompter.say(lines);
  if (kind === 'unreachable') return exitCodes.nothingRead;
  return kind === 'complete' ? exitCodes.healthy : exitCodes.notHealthy;
}
