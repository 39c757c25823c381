import { sanitizeLine } from '../../text/sanitize.ts';
import { answerTo, isAsShown, promptOf, type Question, questionLines, type TypedAnswer } from './question.ts';

/** Where lines come from: a terminal in its own line mode. */
export interface LineSource {
  /** Calls back with the text as it comes, and once when no more will. @returns ends it. */
  listen(onChunk: (chunk: string) => void, onEnd: () => void): () => void;
  /**
   * Waits until the terminal has what was printed, and has a line handed over that was started and not ended: whoever
   * presses Enter later means an empty line.
   */
  flush(): void;
}

/** What was typed, once it is quiet. */
interface Burst<Tag> {
  /** What was tagged when its first byte came. */
  readonly tag: Tag;
  readonly lines: readonly string[];
}

interface LineReader {
  /** Forgets a line that was started. @returns whether there was one. */
  readonly forget: () => boolean;
  readonly stop: () => void;
}

/**
 * Nobody types two lines this fast, in ms. A terminal hands over pasted lines one by one, in its line mode;
 * on a slow serial line there is some time between them.
 */
const burstMs = 200;

/** A longer line is not an answer. */
const longestLine = 1000;

/**
 * Cuts what comes into lines, and gathers those that come at once: they were pasted.
 *
 * @param tag - asked for when the first byte of a line comes.
 */
function readLines<Tag>(
  source: Pick<LineSource, 'listen'>,
  tag: () => Tag,
  onBurst: (burst: Burst<Tag>) => void,
  onEnd: () => void,
): LineReader {
  let begun = '';
  let begunWith: { readonly tag: Tag } | null = null;
  let burst: Burst<Tag> | null = null;
  let timer: NodeJS.Timeout | null = null;
  const deliver = (): void => {
    timer = null;
    const gathered = burst;
    burst = null;
    if (gathered) onBurst(gathered);
  };
  const take = (chunk: string): void => {
    begunWith ??= { tag: tag() };
    const pieces = (begun + chunk).split(/\r\n|\r|\n/);
    begun = (pieces.pop() ?? '').slice(0, longestLine);
    if (pieces.length === 0) return;
    burst = { tag: (burst ?? begunWith).tag, lines: [...(burst?.lines ?? []), ...pieces] };
    begunWith = begun === '' ? null : { tag: tag() };
    clearTimeout(timer ?? undefined);
    timer = setTimeout(deliver, burstMs);
  };
  const stopListening = source.listen(take, () => {
    clearTimeout(timer ?? undefined);
    burst = null;
    onEnd();
  });
  return {
    forget() {
      const wasBegun = begun !== '';
      begun = '';
      begunWith = null;
      return wasBegun;
    },
    stop() {
      clearTimeout(timer ?? undefined);
      stopListening();
    },
  };
}

/** Symbols that a screen reader would spell out, or a serial console cannot print. */
const spelled: readonly (readonly [RegExp, string])[] = [
  [/→/g, 'to'],
  [/[–—]/g, '-'],
  [/[‘’]/g, "'"],
  [/[“”]/g, '"'],
  [/ ?· ?/g, ', '],
  [/…/g, '...'],
  [/[✔✖▲▸●○⚠]\s?/gu, ''],
];

/** One sanitised line, without symbols that draw something. */
export function plainLine(text: string): string {
  const harmless = sanitizeLine(text);
  return spelled.reduce((line, [sign, words]) => line.replace(sign, words), harmless).trim();
}

/** Lines as they are printed. */
export const plainText = (lines: readonly string[]): string => lines.map((line) => `${plainLine(line)}\n`).join('');

/** Prints lines, asks one question at a time, and reads the answers. */
export interface Dialogue {
  /** Prints lines; resolves once the terminal has received them. */
  say(lines: readonly string[]): Promise<void>;
  /** Asks; the question that was open is closed. */
  open(question: Question, onAnswer: (answer: TypedAnswer) => void): void;
  /** The key of the question that is open; null for none. */
  openKey(): string | null;
  close(): void;
  /** Asks, and resolves with the answer; never, if another question replaces it. */
  ask(question: Question): Promise<TypedAnswer>;
  /** Sets what Enter on an empty line says. */
  setStanding(standing: () => readonly string[]): void;
  /** When a line was printed last, in ms. */
  saidAt(): number;
  /** Ignores all further input. */
  stop(): void;
}

interface DialogueOptions {
  readonly source: LineSource;
  /** Resolves to false when nothing can be printed any more. */
  readonly write: (text: string) => Promise<boolean>;
  readonly onEnd: () => void;
  readonly now: () => number;
}

interface Open {
  readonly question: Question;
  readonly onAnswer: (answer: TypedAnswer) => void;
  /** True once it was printed to its end: only what is typed from then on is an answer. */
  isLive: boolean;
}

/** A line that was started before the question comes within this, in ms. */
const flushMs = 100;
const quotedAtMost = 40;

const quoted = (line: string): string => {
  const text = plainLine(line);
  return `"${text.length > quotedAtMost ? `${text.slice(0, quotedAtMost)}...` : text}"`;
};

export function createDialogue({ source, write, onEnd, now }: DialogueOptions): Dialogue {
  let current: Open | null = null;
  let standing: () => readonly string[] = () => [];
  /** The question that was printed last; null once it has an answer. */
  let shown: Question | null = null;
  let hasShownMenu = false;
  let saidAt = now();
  let printing: Promise<unknown> = Promise.resolve();

  const say = async (lines: readonly string[]): Promise<void> => {
    if (lines.length === 0) return;
    saidAt = now();
    const written = printing.then(() => write(plainText(lines)));
    printing = written;
    await written;
  };

  const promptAgain = (): readonly string[] => {
    if (!current?.isLive) return [];
    shown = current.question;
    return [promptOf(shown)];
  };

  const answer = (open: Open, line: string): void => {
    const meant = answerTo(open.question, line);
    if (!meant) void say([`${quoted(line)} does not match. Nothing was done.`, ...promptAgain()]);
    else if (open.question.isMenu && /^\d+$/.test(line.trim()) && !isAsShown(open.question, shown, meant)) {
      void say(['The choices have changed. Nothing was done.', ...promptAgain()]);
    } else {
      shown = null;
      open.onAnswer(meant);
    }
  };

  const hear = ({ tag, lines }: Burst<Open | null>): void => {
    const [line = '', ...others] = lines;
    if (others.length > 0) {
      const dropped = `${lines.length} lines came at once and were dropped, because pasting does not work.`;
      void say([dropped, ...promptAgain()]);
    } else if (line.trim() === '') {
      void say([...standing(), ...promptAgain()]);
    } else if (tag === null || tag !== current) {
      const why = current === null ? 'there was no question' : 'it came before the question';
      void say([`Dropped ${quoted(line)}: ${why}.`, ...promptAgain()]);
    } else {
      answer(tag, line);
    }
  };

  const reader = readLines(source, () => (current?.isLive ? current : null), hear, onEnd);

  const goLive = (open: Open): void => {
    if (open !== current) return;
    source.flush();
    setTimeout(() => {
      if (open !== current) return;
      open.isLive = true;
      if (reader.forget()) void say(['Dropped what you typed before the question. Type it again.', ...promptAgain()]);
    }, flushMs);
  };

  const open = (question: Question, onAnswer: Open['onAnswer']): void => {
    const mine: Open = { question, onAnswer, isLive: false };
    current = mine;
    const isQuiet = question.isMenu === true && hasShownMenu;
    hasShownMenu ||= question.isMenu === true;
    if (!isQuiet) shown = question;
    void say(isQuiet ? [] : questionLines(question)).then(() => goLive(mine));
  };

  return {
    say,
    open,
    openKey: () => current?.question.key ?? null,
    close() {
      current = null;
    },
    ask: (question) =>
      new Promise((resolve) => {
        open(question, (given) => {
          current = null;
          resolve(given);
        });
      }),
    setStanding(next) {
      standing = next;
    },
    saidAt: () => saidAt,
    stop() {
      current = null;
      reader.stop();
    },
  };
}
