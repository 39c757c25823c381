import { durationText } from '../../domain/duration.ts';
import type { RecoveryGuide, RecoveryNoteKind, RecoveryResult } from '../../domain/recovery/guide.ts';
import { exitCodes } from '../../text/errors.ts';
import { warn } from '../shared/print.ts';
import type { RecoveryVoice } from './job.ts';

const silenceMs = 30_000;

const prefixes: Partial<Record<RecoveryNoteKind, string>> = {
  blocked: 'blocked: ',
  refused: 'nothing was changed: ',
};

/** Prints plain lines, for scripts and screen readers. `onActivity` is called with the current activity. */
export function plainGuide(voice: RecoveryVoice, onDoing?: (words: string) => void): RecoveryGuide {
  let current = { words: '', since: 0 };

  function doing(words: string): void {
    if (words !== current.words) current = { words, since: Date.now() };
    onDoing?.(words);
  }

  return {
    place: 'shell',
    phase: () => {},
    doing,
    async announce(words) {
      if (words !== current.words) {
        doing(words);
        await voice.say([words]);
      } else if (Date.now() - voice.saidAt() >= silenceMs) {
        await voice.say([`still waiting after ${durationText(Date.now() - current.since)}`]);
      }
    },
    progress: (words) => void voice.say([words]),
    async tell(kind, ...lines) {
      const prefix = prefixes[kind] ?? '';
      if (kind !== 'warning') await voice.say(lines.map((line) => (typeof line === 'string' ? prefix + line : line)));
      else for (const line of lines) warn(typeof line === 'string' ? line : line.command);
    },
    confirm: voice.confirm,
    async confirmChange({ title, word, does, command, warnings }) {
      await voice.say([
        title,
        ...does,
        ...(command === null ? [] : [{ command }]),
        ...warnings.map((reason) => `warning: ${reason}`),
      ]);
      await voice.confirm(word, title);
    },
    async chooseData() {
      for (;;) {
        const typed = await voice.request('"mine" to restore your snapshot', 'restore the newest');
        if (typed === null) return 'newest';
        if (/^"?mine"?$/i.test(typed)) return 'mine';
      }
    },
  };
}

/** Returns the exit code. */
export async function sayResult(voice: RecoveryVoice, { kind, lines }: RecoveryResult): Promise<number> {
  if (lines.length > 0) await voice.say(lines);
  if (kind === 'unreachable') return exitCodes.nothingRead;
  return kind === 'complete' ? exitCodes.healthy : exitCodes.notHealthy;
}
