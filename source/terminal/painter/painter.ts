import type { WriteStream } from 'node:tty';
import { standIn, type TerminalOutput } from '../output.ts';
import type { PaintPace } from '../paint-pace.ts';
import { difference, type Frame } from './difference.ts';
import { leaving, readInkWrite, showCursor } from './ink-writes.ts';
import { emptyLine, type PaintedLine, readPaintedLine, type Theme } from './line.ts';

export interface PainterOptions {
  readonly stdout: WriteStream;
  readonly output: Pick<TerminalOutput, 'isDrained' | 'onceDrained'>;
  readonly pace: PaintPace;
  /** What is asked of the terminal behind a paint; may be empty. */
  readonly question: () => string;
  /** Whether the terminal shows what stands between the marks of a synchronized update (mode 2026) at once. */
  readonly isSynchronized: () => boolean;
  readonly theme: Theme;
}

/**
 * Paints what Ink draws: the cells that differ from what the terminal shows. Of frames that come while the terminal
 * takes nothing, or before the next paint is due, only the newest is painted.
 */
export interface Painter {
  /** Standard output, for Ink. */
  readonly stdout: WriteStream;
  /** What the terminal shows is not known any more: others have written to it, or it has another size. */
  forget(): void;
  /** Paints all of the newest frame at once, where it is not known what the terminal shows. */
  repaint(): void;
  /** A key was pressed: what Ink draws now is its echo. */
  keyPressed(): void;
  /** Leaves the alternate screen, if Ink has not done it: the program may end before Ink has begun. */
  leave(): void;
  /** Paints the newest frame in other colours: only the cells that look different. */
  setTheme(theme: Theme): void;
}

/** Top left, and nothing on the screen. Not CSI 2J: some terminals push the screen into the scrollback first. */
const eraseScreen = '\x1b[m\x1b[H\x1b[J';

type Size = Pick<WriteStream, 'columns' | 'rows'>;

/** In bytes: what arrives in one packet is seen at once anyway. */
const packet = 1200;

export function createPainter(options: PainterOptions): Painter {
  const { stdout, output, pace } = options;
  /** The newest frame, painted or not; none while the screen is another's. */
  let rows: readonly string[] = [];
  let isNew = false;
  /** null: it is not known what the terminal shows. */
  let shown: Frame | null = null;
  let timer: NodeJS.Timeout | null = null;
  let waitsForTerminal = false;
  /** The alternate screen is there already, with the first picture: Ink goes on with that. */
  let isEntered = false;
  let { theme } = options;

  const rest = (): void => {
    if (timer) clearTimeout(timer);
    timer = null;
  };

  const paint = (): void => {
    if (!isNew || timer || waitsForTerminal) return;
    if (!output.isDrained()) {
      waitsForTerminal = true;
      output.onceDrained(() => {
        waitsForTerminal = false;
        paint();
      });
      return;
    }
    const waitMs = pace.waitMs();
    if (waitMs > 0) {
      timer = setTimeout(() => {
        timer = null;
        paint();
      }, waitMs);
      return;
    }
    isNew = false;
    const next = frameOf(rows, stdout, shown, theme);
    const bytes = changesTo(next, shown);
    shown = next;
    if (bytes === '') return;
    const isLong = bytes.length > packet && options.isSynchronized();
    stdout.write((isLong ? `\x1b[?2026h${bytes}\x1b[?2026l` : bytes) + options.question());
    pace.painted();
    if (!output.isDrained()) output.onceDrained(pace.drained);
  };

  const write = (bytes: string | Uint8Array, ...more: unknown[]): boolean => {
    const read = readInkWrite(String(bytes));
    const passOn = (passed: string) => (stdout.write as (...all: unknown[]) => boolean)(passed, ...more);
    if (read.kind === 'frame') {
      rows = read.rows;
      isNew = true;
      paint();
    }
    const isNeedless = read.kind === 'needless' || (read.kind === 'enter' && isEntered);
    if (read.kind === 'frame' || isNeedless) return more.length === 0 || passOn('');
    if (read.kind === 'mode') return passOn(String(bytes));
    shown = null;
    pace.hurry();
    isEntered = read.kind === 'enter';
    if (read.kind !== 'leave') return passOn(String(bytes));
    rest();
    rows = [];
    isNew = false;
    // Where there is no other screen (a VT100, GNU screen by default), nothing of ours stays on the only one.
    return passOn(eraseScreen + bytes);
  };

  return {
    stdout: standIn(stdout, { write }),
    forget() {
      shown = null;
    },
    repaint() {
      if (shown !== null) return;
      isNew = rows.length > 0;
      rest();
      pace.hurry();
      paint();
    },
    keyPressed() {
      pace.keyPressed();
      rest();
      // The key's own echo takes with it what waited; where there is none, it goes alone.
      setImmediate(paint);
    },
    leave() {
      if (isEntered) for (const bytes of [leaving, showCursor]) write(bytes);
    },
    setTheme(next) {
      theme = next;
      isNew = rows.length > 0;
      // No row is as it was drawn now.
      if (shown) shown = { ...shown, lines: shown.lines.map((line) => ({ ...line, text: `\0${line.text}` })) };
      paint();
    },
  };
}

/** What fits of Ink's rows into the terminal as it is now. Rows that are as before are not read again. */
function frameOf(rows: readonly string[], size: Size, shown: Frame | null, theme: Theme): Frame {
  const { columns } = size;
  const known = shown?.columns === columns ? shown.lines : [];
  const lineOf = (text: string, row: number): PaintedLine => {
    const before = known[row];
    return before?.text === text ? before : readPaintedLine(text, columns, theme);
  };
  return { columns, lines: Array.from({ length: size.rows }, (_, row) => lineOf(rows[row] ?? '', row)) };
}

function changesTo(next: Frame, shown: Frame | null): string {
  if (shown && shown.columns === next.columns && shown.lines.length === next.lines.length) {
    return difference(shown, next);
  }
  return eraseScreen + difference({ ...next, lines: next.lines.map(() => emptyLine) }, next);
}
