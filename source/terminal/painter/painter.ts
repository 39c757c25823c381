import type { WriteStream } from 'node:tty';
import { type TerminalOutput, withOverrides } from '../output.ts';
import type { PaintThrottle } from '../paint-throttle.ts';
import { diffFrames, type Frame } from './frame-diff.ts';
import { classifyInkWrite, leaveAltScreenSequence, showCursorSequence } from './ink-writes.ts';
import { emptyLine, type PaintedLine, parsePaintedLine, type Theme } from './line.ts';

export interface PainterOptions {
  readonly stdout: WriteStream;
  readonly output: Pick<TerminalOutput, 'isDrained' | 'onceDrained'>;
  readonly pace: PaintThrottle;
  /** Returns the query to send to the terminal after a paint, which may be empty. */
  readonly question: () => string;
  /** Returns whether the terminal supports synchronized updates (mode 2026). */
  readonly isSynchronized: () => boolean;
  readonly theme: Theme;
}

/**
 * Paints Ink's frames by writing only the cells that differ from what the terminal shows. If several frames arrive
 * while the terminal is not reading or before the next paint is due, only the newest is painted.
 */
export interface Painter {
  readonly stdout: WriteStream;
  /** Marks the screen's content as unknown, after another program has written to it or it was resized. */
  forget(): void;
  /** Immediately paints the whole newest frame, if the screen's content is unknown. */
  repaint(): void;
  /** Records a key press, so that Ink's next frame is painted as its echo. */
  keyPressed(): void;
  /** Leaves the alternate screen if Ink has not, because the program may exit before Ink has started. */
  leave(): void;
  /** Repaints the cells of the newest frame that look different in the new theme. */
  setTheme(theme: Theme): void;
}

/** This avoids CSI 2J, which makes some terminals copy the screen into the scrollback before erasing it. */
const eraseScreenSequence = '\x1b[m\x1b[H\x1b[J';

type TerminalSize = Pick<WriteStream, 'columns' | 'rows'>;

/** Output up to this size fits in one network packet, so it appears at once without a synchronized update. */
const syncUpdateThresholdBytes = 1200;

export function createPainter(options: PainterOptions): Painter {
  const { stdout, output, pace } = options;
  /** The newest frame, painted or not. It is empty while another program has the screen. */
  let rows: readonly string[] = [];
  let hasPendingFrame = false;
  /** Null if the screen's content is unknown. */
  let shown: Frame | null = null;
  let timer: NodeJS.Timeout | null = null;
  let isWaitingForDrain = false;
  /** Start-up may enter the alternate screen before Ink does, in which case Ink's own request is dropped. */
  let isEntered = false;
  let { theme } = options;

  const cancelTimer = (): void => {
    if (timer) clearTimeout(timer);
    timer = null;
  };

  const paint = (): void => {
    if (!hasPendingFrame || timer || isWaitingForDrain) return;
    if (!output.isDrained()) {
      isWaitingForDrain = true;
      output.onceDrained(() => {
        isWaitingForDrain = false;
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
    hasPendingFrame = false;
    const next = buildFrame(rows, stdout, shown, theme);
    const bytes = buildScreenUpdate(next, shown);
    shown = next;
    if (bytes === '') return;
    const isLong = bytes.length > syncUpdateThresholdBytes && options.isSynchronized();
    stdout.write((isLong ? `\x1b[?2026h${bytes}\x1b[?2026l` : bytes) + options.question());
    pace.painted();
    if (!output.isDrained()) output.onceDrained(pace.drained);
  };

  const write = (bytes: string | Uint8Array, ...more: unknown[]): boolean => {
    const inkWrite = classifyInkWrite(String(bytes));
    const passOn = (passed: string) => (stdout.write as (...all: unknown[]) => boolean)(passed, ...more);
    if (inkWrite.kind === 'frame') {
      rows = inkWrite.rows;
      hasPendingFrame = true;
      paint();
    }
    const isNeedless = inkWrite.kind === 'needless' || (inkWrite.kind === 'enter' && isEntered);
    if (inkWrite.kind === 'frame' || isNeedless) return more.length === 0 || passOn('');
    if (inkWrite.kind === 'mode') return passOn(String(bytes));
    shown = null;
    pace.hurry();
    isEntered = inkWrite.kind === 'enter';
    if (inkWrite.kind !== 'leave') return passOn(String(bytes));
    cancelTimer();
    rows = [];
    hasPendingFrame = false;
    // Erasing first leaves nothing behind on terminals with no alternate screen (VT100, GNU screen by default).
    return passOn(eraseScreenSequence + bytes);
  };

  return {
    stdout: withOverrides(stdout, { write }),
    forget() {
      shown = null;
    },
    repaint() {
      if (shown !== null) return;
      hasPendingFrame = rows.length > 0;
      cancelTimer();
      pace.hurry();
      paint();
    },
    keyPressed() {
      pace.keyPressed();
      cancelTimer();
      // A pending frame is painted with the key's echo, or on its own if the key draws nothing.
      setImmediate(paint);
    },
    leave() {
      if (isEntered) for (const bytes of [leaveAltScreenSequence, showCursorSequence]) write(bytes);
    },
    setTheme(next) {
      theme = next;
      hasPendingFrame = rows.length > 0;
      // Changing every row's text forces it to be parsed again with the new theme.
      if (shown) shown = { ...shown, lines: shown.lines.map((line) => ({ ...line, text: `\0${line.text}` })) };
      paint();
    },
  };
}

/** Fits Ink's rows to the terminal's current size. Unchanged rows are not parsed again. */
function buildFrame(rows: readonly string[], size: TerminalSize, shown: Frame | null, theme: Theme): Frame {
  const { columns } = size;
  const previousLines = shown?.columns === columns ? shown.lines : [];
  const getLine = (text: string, row: number): PaintedLine => {
    const before = previousLines[row];
    return before?.text === text ? before : parsePaintedLine(text, columns, theme);
  };
  return { columns, lines: Array.from({ length: size.rows }, (_, row) => getLine(rows[row] ?? '', row)) };
}

function buildScreenUpdate(next: Frame, shown: Frame | null): string {
  if (shown && shown.columns === next.columns && shown.lines.length === next.lines.length) {
    return diffFrames(shown, next);
  }
  return eraseScreenSequence + diffFrames({ ...next, lines: next.lines.map(() => emptyLine) }, next);
}
