import type { ReadStream } from 'node:tty';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatQuestionPrompt, parseAnswer, type Question, questionLines, type TypedAnswer } from './question.ts';

export interface LineSource {
  /** Calls `onChunk` as text arrives and `onEnd` when the input ends. Returns a function that stops listening. */
  listen(onChunk: (chunk: string) => void, onEnd: () => void): () => void;
  /**
   * Waits until the terminal has received all output, and makes it deliver any unfinished line, so that a later Enter
   * produces an empty line.
   */
  flush(): void;
}

/** Reads lines from a terminal that does its own editing and echoing. The caller handles errors of `stdin`. */
export function createTerminalLineSource(stdin: ReadStream): LineSource {
  return {
    listen(onChunk, onEnd) {
      stdin.setEncoding('utf8');
      stdin.on('data', onChunk);
      stdin.on('end', onEnd);
      // An earlier dialogue may have paused it.
      stdin.resume();
      return () => {
        stdin.off('data', onChunk);
        stdin.off('end', onEnd);
        stdin.pause();
      };
    },
    flush() {
      // Toggling raw mode makes the terminal deliver an unfinished line (n_tty) and wait for pending output
      // (TCSADRAIN).
      stdin.setRawMode(true);
      stdin.setRawMode(false);
    },
  };
}

/** The lines that arrived together, before a pause in the input. */
interface InputBurst<Tag> {
  /** The tag that was current when the first byte arrived. */
  readonly tag: Tag;
  readonly lines: readonly string[];
}

/**
 * Lines that arrive within this time of each other count as pasted. A terminal in line mode delivers pasted lines
 * one by one, and a slow serial line adds a delay between them, but nobody types this fast.
 */
const pasteWindowMs = 200;

/** An unfinished line is cut off at this length, because no valid answer is longer. */
const maxInputLineLength = 1000;

/**
 * Splits the input into lines, and groups lines that arrive together because they were pasted.
 * @param tag - called when the first byte of a line arrives
 */
function createLineReader<Tag>(
  source: Pick<LineSource, 'listen'>,
  tag: () => Tag,
  onBurst: (burst: InputBurst<Tag>) => void,
  onEnd: () => void,
) {
  let partialLine = '';
  let partialLineTag: { readonly tag: Tag } | null = null;
  let burst: InputBurst<Tag> | null = null;
  let timer: NodeJS.Timeout | null = null;
  const deliver = (): void => {
    timer = null;
    const gathered = burst;
    burst = null;
    if (gathered) onBurst(gathered);
  };
  const take = (chunk: string): void => {
    partialLineTag ??= { tag: tag() };
    const parts = (partialLine + chunk).split(/\r\n|\r|\n/);
    partialLine = (parts.pop() ?? '').slice(0, maxInputLineLength);
    if (parts.length === 0) return;
    burst = { tag: (burst ?? partialLineTag).tag, lines: [...(burst?.lines ?? []), ...parts] };
    partialLineTag = partialLine === '' ? null : { tag: tag() };
    clearTimeout(timer ?? undefined);
    timer = setTimeout(deliver, pasteWindowMs);
  };
  const stopListening = source.listen(take, () => {
    clearTimeout(timer ?? undefined);
    burst = null;
    onEnd();
  });
  return {
    /** Discards an unfinished line. Returns true if there was one. */
    forget() {
      const hadPartialLine = partialLine !== '';
      partialLine = '';
      partialLineTag = null;
      return hadPartialLine;
    },
    stop() {
      clearTimeout(timer ?? undefined);
      stopListening();
    },
  };
}

/** A screen reader would spell these symbols out, and a serial console cannot print them. */
const symbolReplacements: readonly (readonly [RegExp, string])[] = [
  [/→/g, 'to'],
  [/[–—]/g, '-'],
  [/[‘’]/g, "'"],
  [/[“”]/g, '"'],
  [/ ?· ?/g, ', '],
  [/…/g, '...'],
  [/[✔✖▲▸●○⚠]\s?/gu, ''],
];

/** Sanitises a line and replaces or removes its graphical symbols. */
export function toPlainLine(text: string): string {
  const sanitized = sanitizeLine(text);
  return symbolReplacements
    .reduce((line, [symbol, replacement]) => line.replace(symbol, replacement), sanitized)
    .trim();
}

export const joinPlainLines = (lines: readonly string[]): string =>
  lines.map((line) => `${toPlainLine(line)}\n`).join('');

/** Prints lines, asks one question at a time, and reads the answers. */
export interface Dialogue {
  /** Prints lines, and resolves once the terminal has received them. */
  print(lines: readonly string[]): Promise<void>;
  /** Asks a question, replacing any question that is still open. */
  open(question: Question, onAnswer: (answer: TypedAnswer) => void): void;
  /** Returns the key of the open question, or null if there is none. */
  openKey(): string | null;
  close(): void;
  /** Resolves with the answer. The promise never resolves if another question replaces this one. */
  ask(question: Question): Promise<TypedAnswer>;
  /** Sets the lines to print when the user presses Enter on an empty line. */
  setStatusLines(getStatusLines: () => readonly string[]): void;
  /** Returns the time at which a line was last printed, in ms. */
  printedAt(): number;
  /** Ignores all further input. */
  stop(): void;
}

interface DialogueOptions {
  readonly source: LineSource;
  /** Resolves to false once nothing more can be printed. */
  readonly write: (text: string) => Promise<boolean>;
  readonly onEnd: () => void;
  readonly now: () => number;
}

interface OpenQuestion {
  readonly question: Question;
  readonly onAnswer: (answer: TypedAnswer) => void;
  /** This becomes true once the question has been fully printed. Only later input counts as an answer. */
  isLive: boolean;
}

/** Text that was typed before the question appeared arrives within this time after a flush, and is discarded. */
const flushDelayMs = 100;
const maxQuotedLength = 40;

const quoteInput = (line: string): string => {
  const text = toPlainLine(line);
  return `"${text.length > maxQuotedLength ? `${text.slice(0, maxQuotedLength)}...` : text}"`;
};

export function createDialogue({ source, write, onEnd, now }: DialogueOptions): Dialogue {
  let current: OpenQuestion | null = null;
  let getStatusLines: () => readonly string[] = () => [];
  let hasShownMenu = false;
  let printedAt = now();
  let printing: Promise<unknown> = Promise.resolve();

  const print = async (lines: readonly string[]): Promise<void> => {
    if (lines.length === 0) return;
    printedAt = now();
    const written = printing.then(() => write(joinPlainLines(lines)));
    printing = written;
    await written;
  };

  const promptAgain = (): readonly string[] => (current?.isLive ? [formatQuestionPrompt(current.question)] : []);

  const answer = (open: OpenQuestion, line: string): void => {
    const parsed = parseAnswer(open.question, line);
    if (parsed) open.onAnswer(parsed);
    else void print([`${quoteInput(line)} does not match. Nothing was done.`, ...promptAgain()]);
  };

  const handleBurst = ({ tag, lines }: InputBurst<OpenQuestion | null>): void => {
    const [line = '', ...others] = lines;
    if (others.length > 0) {
      const dropped = `${lines.length} lines came at once and were dropped, because pasting does not work.`;
      void print([dropped, ...promptAgain()]);
    } else if (line.trim() === '') {
      void print([...getStatusLines(), ...promptAgain()]);
    } else if (tag === null || tag !== current) {
      const reason = current === null ? 'there was no question' : 'it came before the question';
      void print([`Dropped ${quoteInput(line)}: ${reason}.`, ...promptAgain()]);
    } else {
      answer(tag, line);
    }
  };

  const reader = createLineReader(source, () => (current?.isLive ? current : null), handleBurst, onEnd);

  const goLive = (open: OpenQuestion): void => {
    if (open !== current) return;
    source.flush();
    setTimeout(() => {
      if (open !== current) return;
      open.isLive = true;
      if (reader.forget()) void print(['Dropped what you typed before the question. Type it again.', ...promptAgain()]);
    }, flushDelayMs);
  };

  const open = (question: Question, onAnswer: OpenQuestion['onAnswer']): void => {
    const mine: OpenQuestion = { question, onAnswer, isLive: false };
    current = mine;
    const isQuiet = question.isMenu === true && hasShownMenu;
    hasShownMenu ||= question.isMenu === true;
    void print(isQuiet ? [] : questionLines(question)).then(() => goLive(mine));
  };

  return {
    print,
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
    setStatusLines(next) {
      getStatusLines = next;
    },
    printedAt: () => printedAt,
    stop() {
      current = null;
      reader.stop();
    },
  };
}
