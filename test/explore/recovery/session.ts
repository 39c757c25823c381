import { pass } from '../../helpers/computer.ts';
import type { Terminal } from '../../helpers/pty.ts';
import type { RunPractice } from '../../helpers/run-practice.ts';
import { backupName } from './cluster.ts';
import type { QuestionKind, RecoveryJob, RecoveryStory } from './story.ts';

export interface Question {
  readonly kind: QuestionKind;
  /** The answer that goes on. */
  readonly word: string;
  /** All that the user can read with it, in one line. */
  readonly text: string;
}

/** What the user sees at one moment. */
export interface Sight {
  /** The lines that were not there the last time. */
  readonly news: readonly string[];
  readonly question: Question | null;
  /** It has nothing more to do or ask. */
  readonly isOver: boolean;
}

/** One talos-tui with the story's command. */
export interface Session {
  readonly terminal: Terminal;
  /** Goes to the task. @param awaitWaking - resolves once the computer is awake */
  begin(awaitWaking: () => Promise<void>): Promise<void>;
  look(): Sight;
  /** Types the word. Enter follows on its own. */
  type(word: string): Promise<void>;
  interrupt(): Promise<void>;
}

const kindsByPurpose: readonly (readonly [RegExp, QuestionKind])[] = [
  [/ to wipe /, 'wipe'],
  [/ to restore etcd/, 'restore'],
  [/ to restart kubelet/, 'restart kubelet'],
  [/ to remove /, 'remove member'],
  [/ to delete the Node/, 'delete Node'],
  [/ to defragment/, 'defragment'],
  [/ to disarm/, 'disarm'],
  [/ to move etcd leadership/, 'hand over'],
  [/ to continue without it/, 'give up'],
  [/mine/, 'choose data'],
  [/add it later/, 'add a machine'],
];

const promptPattern = /^ ?Type /;

export const unwrap = (lines: readonly string[]): string => lines.join(' ').replace(/\s+/g, ' ');

function findQuestion(lines: readonly string[], { takes, place }: RecoveryStory): Question | null {
  const prompt = lines.findLast((line) => promptPattern.test(line));
  if (prompt === undefined) return null;
  const kind = kindsByPurpose.find(([pattern]) => pattern.test(prompt))?.[1] ?? 'accept';
  const wordsByKind: Partial<Record<QuestionKind, string>> = {
    'choose data': takes === 'newest' && place === 'shell' ? '1' : takes,
    'add a machine': '1',
  };
  return { kind, word: wordsByKind[kind] ?? prompt.trim().split(' ')[1] ?? '', text: unwrap(lines) };
}

function openShell(terminal: Terminal, story: RecoveryStory): Session {
  let readUpTo = 0;
  let lines: readonly string[] = [];
  let answered: readonly string[] = [];
  return {
    terminal,
    begin: async () => {},
    look() {
      const end = terminal.raw().lastIndexOf('\n') + 1;
      const news = terminal.raw().slice(readUpTo, end).replaceAll('\x07', '').split(/\r*\n/).slice(0, -1);
      readUpTo = end;
      // After a wrong word, only the prompt is repeated.
      const isRepeated = news.some((line) => /^Dropped|does not match|^Type 1 to /.test(line));
      lines = [...(isRepeated ? answered : []), ...lines, ...news];
      const isOver = terminal.hasEnded();
      return { news, question: isOver ? null : findQuestion(lines, story), isOver };
    },
    async type(word) {
      answered = lines.filter((line) => !promptPattern.test(line));
      lines = [];
      terminal.write(word);
    },
    async interrupt() {
      terminal.write('\x03');
    },
  };
}

const keysByJob: Readonly<Record<RecoveryJob, readonly string[]>> = {
  replace: ['P'],
  restore: ['V', '\r', `\x15${backupName}`, '\r', 'c'],
  defragment: ['f'],
  'defragment all': ['A'],
  disarm: ['m'],
  'remove member': ['x'],
  'hand over': ['o'],
};

const keyIntervalMs = 700;
/** A machine that swallows packets counts as silent only after two timeouts. */
const maxFirstReadMs = 40_000;
const listPattern = /^ +NODE {2}|^ +MEMBER .*ROLE|etcd members found|Waiting for etcd status/m;
const endPattern = /: (done|failed|refused|(\d+ \w+(, )?)+)\.( |$)|─ what happened|^ r start again/m;

function openScreen(terminal: Terminal, story: RecoveryStory): Session {
  let last: readonly string[] = [];
  const findRow = (pattern: RegExp): number => terminal.screen().findIndex((line) => pattern.test(line));
  function listKeysToNode(): readonly string[] {
    const distance = findRow(new RegExp(`^ [ ▸] ${story.node} `)) - findRow(/^ ▸ /);
    return Array(Math.abs(distance)).fill(distance > 0 ? 'j' : 'k');
  }
  return {
    terminal,
    async begin(awaitWaking) {
      async function press(key: string): Promise<void> {
        await awaitWaking();
        terminal.write(key);
        await pass(keyIntervalMs);
      }
      await pass(story.damage === 'it swallows packets' ? maxFirstReadMs : 6000);
      // The etcd page no longer lists a machine whose member is removed.
      if (story.recovery !== 'replace') await press('e');
      for (const key of listKeysToNode()) await press(key);
      // The user presses no key on another member.
      if (story.recovery !== 'restore' && findRow(new RegExp(`^ ▸ ${story.node} `)) < 0) return;
      for (const key of keysByJob[story.recovery]) await press(key);
    },
    look() {
      const lines = terminal.screen();
      const news = lines.filter((line) => line !== '' && !last.includes(line));
      const text = lines.join('\n');
      last = lines;
      // A key that is refused leaves the user on the list of nodes or members.
      const isOver = terminal.hasEnded() || listPattern.test(text) || endPattern.test(text);
      return { news, question: isOver ? null : findQuestion(lines, story), isOver };
    },
    async type(word) {
      terminal.write(word);
      await pass(keyIntervalMs);
    },
    async interrupt() {
      terminal.write('\x03');
      await pass(keyIntervalMs);
      if (terminal.isAlternateScreen()) terminal.write('q');
    },
  };
}

export function openSession(lab: RunPractice, story: RecoveryStory): Session {
  if (story.place === 'screen') return openScreen(lab.open(['--fps', '2'], { columns: 130, rows: 44 }), story);
  const args = story.recovery === 'restore' ? ['etcd', 'restore', backupName] : ['replace', story.node];
  return openShell(lab.open(args, { columns: 400 }), story);
}
