import { formatDuration } from '../../domain/base/duration.ts';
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
export function createPlainRecoveryUi(prompter: RecoveryPrompter, onActivity?: (text: string) => void): RecoveryUi {
  let current = { words: '', since: 0 };

  function setActivity(text: string): void {
    if (text !== current.words) current = { words: text, since: Date.now() };
    onActivity?.(text);
  }

  return {
    place: 'shell',
    phase: () => {},
    setActivity,
    async announce(text) {
      if (text !== current.words) {
        setActivity(text);
        await prompter.print([text]);
      } else if (Date.now() - prompter.printedAt() >= stillWaitingIntervalMs) {
        await prompter.print([`still waiting after ${formatDuration(Date.now() - current.since)}`]);
      }
    },
    progress: (text) => void prompter.print([text]),
    async notify(kind, ...lines) {
      const prefix = prefixByNoteKind[kind] ?? '';
      if (kind !== 'warning')
        await prompter.print(lines.map((line) => (typeof line === 'string' ? prefix + line : line)));
      else for (const line of lines) printWarning(typeof line === 'string' ? line : line.command);
    },
    confirm: prompter.confirm,
    async confirmChange({ title, word, does, commands, warnings }) {
      await prompter.print([
        title,
        ...does,
        ...commands.map((command) => ({ command })),
        ...warnings.map((reason) => `warning: ${reason}`),
      ]);
      await prompter.confirm(word, title);
    },
    async startChange({ does, commands }) {
      await prompter.print([...does, ...commands.map((command) => ({ command }))]);
    },
    async chooseData() {
      for (;;) {
        const typed = await prompter.request('"mine" to restore your snapshot', 'restore the newest data');
        if (typed === null || /^"?newest"?$/i.test(typed)) return 'newest';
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
  if (lines.length > 0) await prompter.print(lines);
  if (kind === 'unreachable') return exitCodes.nothingRead;
  return kind === 'complete' ? exitCodes.healthy : exitCodes.notHealthy;
}
