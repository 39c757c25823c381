import { pass } from '../helpers/computer.ts';
import { isQuestionOpen } from '../helpers/footer.ts';
import type { Terminal } from '../helpers/pty.ts';
import type { RunPractice } from '../helpers/run-practice.ts';
import type { Task } from './fault-kind.ts';
import { type BuiltPage, followRunPage } from './page/follow.ts';
import type { Story } from './story.ts';
import { versionsByStep } from './story-cluster.ts';

/** What the user sees at one moment. */
export interface Page {
  /** The screen, or in `--plain` all that was printed since the last answer or stop. */
  readonly lines: readonly string[];
  /** The lines that were not there the last time. */
  readonly news: readonly string[];
  /** The word that it asks for, and what for: a node's step, or a choice that the user has made. */
  readonly question: { readonly word: string; readonly purpose: string; readonly isOfChoice: boolean } | null;
  /** The keys or words of the choices. */
  readonly offers: readonly string[];
  readonly recommended: string | null;
  /** The data behind the screen, while that shows the run. */
  readonly built?: BuiltPage | undefined;
}

/** talos-tui in a terminal, with or without `--plain`. */
export interface Console {
  readonly terminal: Terminal;
  read(): Promise<Page>;
  /** Confirms with the word that is asked for. */
  type(word: string): Promise<void>;
  /** Answers with another word, and leaves the field empty. */
  mistype(word: string): Promise<void>;
  choose(offer: string): Promise<void>;
  /** Takes the next step towards a run. Returns false if the page offers none. */
  goToRun(page: Page): Promise<boolean>;
  quit(): Promise<void>;
}

export type Command = Exclude<Task, 'upgrade and go back'> | 'resume';

const toQuestion = (line = ''): Page['question'] => {
  const [, harmless] = /^ Press Enter to ([^:]*):/.exec(line) ?? [];
  if (harmless) return { word: '', purpose: harmless, isOfChoice: true };
  const [, word, purpose = ''] =
    /^ ?Type ((?:take over|break quorum|all \d+)|[^\s"]+)(?: or [^\s"]+)* to ([^:,]*)/.exec(line) ?? [];
  const isOfChoice = !/^(ryzen|intel|m1mac|worker-\d+|homelab|y)$/.test(word ?? '') || purpose.startsWith('override');
  return word === undefined ? null : { word, purpose: purpose.trim(), isOfChoice };
};

/** Most of a screen's cost is painting, so the terminal takes output only while the user looks. */
const lookMs = 300;

/** The heading of the run's nodes. The live view and the plan have other columns. */
const runTitlePattern = /^ +NODE +STATE( +TALOS)?( +DRAIN +INSTALL +REBOOT +VERIFY)?( +ADDRESS +TOOK)?$/;

function listChoiceRows(lines: readonly string[]): readonly string[] {
  const below = lines.slice(lines.findIndex((line) => line.startsWith('─ what now ')) + 1 || lines.length, -1);
  const end = below.findIndex((line) => !line.startsWith(' '));
  return below.slice(0, end < 0 ? undefined : end).filter((line) => /^ \w \S/.test(line));
}

export async function pressKeys(terminal: Terminal, keys: readonly string[]): Promise<void> {
  terminal.resume();
  for (const key of keys) {
    terminal.write(key);
    await pass(400);
  }
}

export const getTerminalSize = ({ isSmall }: Story) => (isSmall ? { columns: 80, rows: 24 } : {});

export function openScreen(terminal: Terminal, story: Story, command: Command): Console {
  const readBuilt = followRunPage();
  let last: readonly string[] = [];
  const press = (...keys: readonly string[]): Promise<void> => pressKeys(terminal, keys);
  let hasLeftLiveView = false;
  async function leaveLiveView(): Promise<void> {
    hasLeftLiveView = true;
    if (command === 'reboot')
      await press(...Array(1 + (story.seed % Math.min(2, story.controlPlanes + story.workers))).fill(' '), 'R');
    else await press(':upgrade-k8s', '\r');
  }
  const isStartOffered = (lines: readonly string[]): boolean =>
    (command === 'reboot' ? lines : lines.slice(-1)).some((line) => line.includes('R start'));
  async function turnPage(text: string): Promise<boolean> {
    if (command !== 'reboot' && text.includes('↵ see the checks')) await press('3');
    else if (/✔ Ready to [\s\S]*─ the checks/.test(text)) await press('4');
    else return false;
    return true;
  }
  async function overrideBudget(text: string): Promise<boolean> {
    // A long name moves the end of the line into these words.
    const isBudget = /never\s+allows/.test(text);
    await press(isBudget && /to override it, press o| o override /.test(text) ? 'o' : 'n');
    return true;
  }
  return {
    terminal,
    async read() {
      terminal.resume();
      await pass(lookMs);
      const lines = terminal.isAlternateScreen() ? terminal.screen() : terminal.text().split('\n');
      const news = lines.filter((line) => !last.includes(line));
      const choices = listChoiceRows(lines);
      const isRunShown = lines.some((line) => runTitlePattern.test(line));
      last = lines;
      terminal.pause();
      return {
        ...{ lines, news, question: toQuestion(lines.findLast((line) => /^ (Type|Press Enter to) /.test(line))) },
        offers: choices.map((line) => line.charAt(1)),
        recommended: choices.find((line) => line.endsWith(' recommended'))?.charAt(1) ?? null,
        built: isRunShown ? readBuilt(lines) : undefined,
      };
    },
    type: (word) => press(word, '\r'),
    async mistype(word) {
      // Nobody begins another word once their question has gone.
      if (terminal.screen().some((line) => line.startsWith(' Type ')))
        await press(word, '\r', ...Array(word.length).fill('\x7f'));
    },
    choose: (key) => press(...(isQuestionOpen(last) ? ['\x1b'] : []), key),
    async goToRun({ lines }) {
      const text = lines.join('\n');
      if (story.databaseNodes && /✖ Blocked: [\s\S]*─ the checks|✖ Blocked: .* you reboot /.test(text))
        return overrideBudget(text);
      if (/NODE .* CPU/.test(text) && /etcd \d\/\d/.test(text) && !hasLeftLiveView) await leaveLiveView();
      else if (isStartOffered(lines)) await press('R');
      else if (text.includes('▸1 target') && /▸ +Kubernetes v.* step/.test(text)) await press('\r');
      else return turnPage(text);
      return true;
    },
    async quit() {
      await press('\x03');
      if (terminal.isAlternateScreen()) await press('q');
    },
  };
}

export function openPlain(terminal: Terminal, story: Story): Console {
  let readUpTo = 0;
  let lines: readonly string[] = [];
  let answered: readonly string[] = [];
  async function type(word: string): Promise<void> {
    answered = lines;
    lines = [];
    terminal.write(`${word}\r`);
    await pass(400);
  }
  return {
    terminal,
    async read() {
      await pass(lookMs);
      const end = terminal.raw().lastIndexOf('\n') + 1;
      // A terminal does not show the bell.
      const news = terminal.raw().slice(readUpTo, end).replaceAll('\x07', '').split(/\r*\n/).slice(0, -1);
      readUpTo = end;
      // An answer that comes too quickly is dropped, and its question stays open.
      lines = [...(news.some((line) => line.startsWith('Dropped')) ? answered : []), ...lines, ...news];
      const at = lines.findLastIndex((line) => line.startsWith('Type '));
      const block = lines.slice(lines.lastIndexOf('What you can do:', at) + 1 || at, Math.max(0, at));
      const offers = [...(lines[at] ?? '').matchAll(/"([^"]+)"/g)].map(([, word]) => String(word));
      const recommended = block.find((line) => line.endsWith(' Recommended.'))?.split(':')[0];
      return {
        lines,
        news,
        question: toQuestion(lines[at]),
        offers,
        recommended: offers.find((one) => one === recommended) ?? null,
      };
    },
    type,
    async mistype(word) {
      terminal.write(`${word}\r`);
      await pass(400);
    },
    choose: type,
    async goToRun({ offers }) {
      const hasLine = (start: string): boolean => lines.some((line) => line.startsWith(start));
      const isOverriding = story.databaseNodes && hasLine('cannot continue');
      const word = hasLine('Which one do you want to override?')
        ? offers[0]
        : (isOverriding ? ['override'] : ['start', 'continue']).find((one) => offers.includes(one));
      if (word) await type(word);
      return word !== undefined;
    },
    async quit() {
      terminal.write('\x03');
      await pass(400);
    },
  };
}

export function openConsole(lab: RunPractice, story: Story, command: Command): Console {
  const isPlain = story.output === 'plain';
  const size = getTerminalSize(story);
  if (command === 'reboot' || command === 'Kubernetes upgrade') {
    if (!isPlain) return openScreen(lab.open([], size), story, command);
    const overrides = (story.databaseNodes ?? []).flatMap((node) => [
      '--override',
      `stop-pod/default/database-${node}`,
    ]);
    return openPlain(
      lab.open(command === 'reboot' ? ['reboot', 'ryzen', ...overrides] : ['upgrade-k8s', '--to', '1.34']),
      story,
    );
  }
  const to = versionsByStep[story.step][command === 'upgrade' ? 'new' : 'old'];
  const leftOut = story.leftOut.flatMap((name) => ['--leave-out', name]);
  const args = command === 'resume' ? ['upgrade'] : ['upgrade', '--to', to, ...leftOut];
  return isPlain ? openPlain(lab.open([...args, '--plain']), story) : openScreen(lab.open(args, size), story, command);
}
