import headless from '@xterm/headless';
import { withoutFrames } from './without-frames.ts';

export interface Cell {
  readonly text: string;
  readonly inverse: boolean;
  readonly bold: boolean;
  readonly dim: boolean;
  /** Palette number (0–255) or 24-bit colour; null for the terminal's own. */
  readonly foreground: number | null;
  readonly background: number | null;
}

const beginUpdate = '\x1b[?2026h';
const endUpdate = '\x1b[?2026l';
/** Before and behind each update. */
const betweenUpdates = /(?=\x1b\[\?2026h)|(?<=\x1b\[\?2026l)/;

/**
 * What a terminal shows of the bytes it got. A synchronized update (mode 2026) is shown when it is whole:
 * the bytes of one frame arrive in pieces, and nobody is to see, or test, half of it.
 */
export class Screen {
  readonly #xterm: headless.Terminal;
  #held = '';
  /** The picture before the next one is on the screen. */
  #isShown: Promise<void> = Promise.resolve();
  #cursorVisible = true;

  constructor(columns: number, rows: number) {
    this.#xterm = new headless.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 1000 });
    this.#watchCursor('h');
    this.#watchCursor('l');
  }

  /**
   * Calls back for each update when it is on the screen, with all before it; later for one that is open. Updates that came at once
   * are shown one by one: whoever waits for one of them, and looks then, finds just that.
   */
  show(bytes: string, shown: () => void): void {
    this.#held += bytes;
    const whole = this.#held.slice(0, wholeLength(this.#held));
    this.#held = this.#held.slice(whole.length);
    for (const update of whole.split(betweenUpdates)) if (update !== '') this.#write(update, shown);
  }

  /** Shows also an update that was cut off: no more bytes come. */
  finish(shown: () => void): void {
    this.#write(this.#held, shown);
    this.#held = '';
  }

  #write(bytes: string, shown: () => void): void {
    const write = () =>
      new Promise<void>((resolve) => {
        this.#xterm.write(bytes, () => {
          shown();
          resolve();
        });
      });
    this.#isShown = this.#isShown.then(write);
  }

  /** What the terminal answers to questions (device attributes, cursor position). */
  onAnswer(listener: (answer: string) => void): void {
    this.#xterm.onData(listener);
  }

  /** What the rows say, without the frames of the panes. */
  rows(): string[] {
    return withoutFrames(this.picture());
  }

  picture(): string[] {
    return this.#rowsFrom(this.#xterm.buffer.active.baseY);
  }

  /** With those that have scrolled away; the alternate screen keeps none. */
  allRows(): string[] {
    return withoutFrames(this.#rowsFrom(0));
  }

  #rowsFrom(first: number): string[] {
    const buffer = this.#xterm.buffer.active;
    return Array.from({ length: buffer.baseY + this.#xterm.rows - first }, (_, row) => {
      return (
        buffer
          .getLine(first + row)
          // A line keeps the cells that a narrower window has no room for.
          ?.translateToString(true, 0, this.#xterm.cols)
          .trimEnd() ?? ''
      );
    });
  }

  /** The numbers of the rows that go on the one above: a line was wider than the terminal. */
  wrapped(): number[] {
    const buffer = this.#xterm.buffer.active;
    return Array.from({ length: this.#xterm.rows }, (_, row) => row).filter(
      (row) => buffer.getLine(buffer.baseY + row)?.isWrapped,
    );
  }

  /** Calls back right before the program erases the screen, or a part of it. @returns how to stop that */
  onErase(listener: () => void): () => void {
    const handler = this.#xterm.parser.registerCsiHandler({ final: 'J' }, () => {
      listener();
      return false;
    });
    return () => handler.dispose();
  }

  cell(column: number, row: number): Cell | null {
    const buffer = this.#xterm.buffer.active;
    const cell = buffer.getLine(buffer.baseY + row)?.getCell(column);
    if (cell === undefined) return null;
    return {
      text: cell.getChars(),
      inverse: cell.isInverse() !== 0,
      bold: cell.isBold() !== 0,
      dim: cell.isDim() !== 0,
      foreground: cell.isFgDefault() ? null : cell.getFgColor(),
      background: cell.isBgDefault() ? null : cell.getBgColor(),
    };
  }

  isAlternate(): boolean {
    return this.#xterm.buffer.active.type === 'alternate';
  }

  cursorVisible(): boolean {
    return this.#cursorVisible;
  }

  takesPaste(): boolean {
    return this.#xterm.modes.bracketedPasteMode;
  }

  reportsFocus(): boolean {
    return this.#xterm.modes.sendFocusMode;
  }

  /** "none", or which events of the mouse are reported. */
  mouse(): string {
    return this.#xterm.modes.mouseTrackingMode;
  }

  resize(columns: number, rows: number): void {
    this.#xterm.resize(columns, rows);
  }

  dispose(): void {
    this.#xterm.dispose();
  }

  /** xterm keeps the visibility of the cursor (DECTCEM, mode ?25) to itself. */
  #watchCursor(final: 'h' | 'l'): void {
    this.#xterm.parser.registerCsiHandler({ prefix: '?', final }, (parameters) => {
      if (parameters.includes(25)) this.#cursorVisible = final === 'h';
      return false;
    });
  }
}

/** How many of these bytes belong to updates that have ended, or to none. */
function wholeLength(bytes: string): number {
  const begun = bytes.lastIndexOf(beginUpdate);
  if (begun > bytes.lastIndexOf(endUpdate)) return begun;
  // The last bytes may be the first of the mark that begins an update.
  for (let length = beginUpdate.length - 1; length > 0; length -= 1) {
    if (bytes.endsWith(beginUpdate.slice(0, length))) return bytes.length - length;
  }
  return bytes.length;
}
