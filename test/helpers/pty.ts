import { resolve } from 'node:path';
import process from 'node:process';
import { computer, type Pty } from './computer.ts';
import type { Cell } from './screen.ts';
import { Screen } from './screen.ts';

/** A terminal for tests: a pseudo-terminal with a program in it, and the screen the program paints. */

export interface TerminalOptions {
  /** A program; by default the Node that runs the tests. */
  readonly command?: string;
  readonly args: readonly string[];
  /** Added to the environment of the tests, from which CI, NO_COLOR, FORCE_COLOR and TMUX are taken. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly columns?: number;
  readonly rows?: number;
  readonly cwd?: string;
  /** How long all bytes are on their way, in each direction, in ms: the terminal is far from the program. */
  readonly delayMs?: number;
}

export interface Exit {
  readonly exitCode: number;
  /** Number of the signal that ended the program; 0 when it ended by itself. */
  readonly signal: number;
}

/** A text or a pattern in `text()`, or any test. */
export type Expectation = string | RegExp | ((terminal: Terminal) => boolean);

const removedVariables = ['CI', 'NO_COLOR', 'FORCE_COLOR', 'TMUX', 'TMUX_PANE', 'STY', 'COLUMNS', 'LINES'];
/** No test may raise a popup on the developer's desktop. On macOS, only a remote session has no desktop. */
const withoutDesktop = {
  DISPLAY: '',
  WAYLAND_DISPLAY: '',
  TERM_PROGRAM: '',
  LC_TERMINAL: '',
  ZELLIJ: '',
  ...(process.platform === 'darwin' && { SSH_TTY: '/dev/null' }),
};
const open = new Set<Terminal>();

export function openTerminal(options: TerminalOptions): Terminal {
  const terminal = new Terminal(options);
  open.add(terminal);
  return terminal;
}

/** For `afterEach`: ends every program that still runs, and waits until it is gone. */
export async function closeAllTerminals(): Promise<void> {
  await Promise.all([...open].map((terminal) => terminal.close()));
}

export class Terminal {
  readonly pid: number;
  readonly #pty: Pty;
  readonly #delayMs: number;
  readonly #screen: Screen;
  readonly #changed = new Set<() => void>();
  readonly #exit: Promise<Exit>;
  #ended: Exit | null = null;
  #raw = '';
  #bytes = 0;

  constructor(options: TerminalOptions) {
    const columns = options.columns ?? 80;
    const rows = options.rows ?? 24;
    this.#delayMs = options.delayMs ?? 0;
    this.#screen = new Screen(columns, rows);
    const { command = process.execPath, args, cwd = '.', environment = {} } = options;
    this.#pty = computer.openPty(
      { command, args, cwd: resolve(cwd), env: childEnvironment(environment) },
      columns,
      rows,
    );
    this.pid = this.#pty.pid;
    // A terminal answers questions (device attributes, cursor position).
    this.#screen.onAnswer((answer) => this.write(answer));
    this.#pty.onData((data) => this.#onTheWay(() => this.#receive(data)));
    this.#exit = new Promise((resolveExit) => {
      this.#pty.onExit(({ exitCode, signal }) => {
        // Behind all output that is still to be parsed, also that of an update that was cut off.
        const finish = () =>
          this.#screen.finish(() => {
            this.#ended = { exitCode, signal: signal ?? 0 };
            resolveExit(this.#ended);
            this.#notify();
          });
        this.#onTheWay(finish);
      });
    });
  }

  /** The rows on the screen, without the spaces at their ends. */
  screen(): string[] {
    return this.#screen.rows();
  }

  /** The same with the frames of the panes. */
  picture(): string[] {
    return this.#screen.picture();
  }

  /**
   * The screen as one text, without the empty rows at its end. What a program prints is there also once it has scrolled away: how soon
   * that is depends on the machine.
   */
  text(): string {
    return this.#screen.allRows().join('\n').trimEnd();
  }

  /** The numbers of the rows that go on the one above: a line was wider than the terminal. */
  wrapped(): number[] {
    return this.#screen.wrapped();
  }

  /** Calls back right before the program erases the screen, or a part of it. @returns how to stop that */
  onErase(listener: () => void): () => void {
    return this.#screen.onErase(listener);
  }

  cell(column: number, row: number): Cell | null {
    return this.#screen.cell(column, row);
  }

  isAlternateScreen(): boolean {
    return this.#screen.isAlternate();
  }

  cursorVisible(): boolean {
    return this.#screen.cursorVisible();
  }

  /** Whether the program asked for bracketed paste. */
  takesPaste(): boolean {
    return this.#screen.takesPaste();
  }

  /** Whether the program asked to be told about the focus. */
  reportsFocus(): boolean {
    return this.#screen.reportsFocus();
  }

  /** What the program wants to know of the mouse. */
  mouse(): string {
    return this.#screen.mouse();
  }

  /** All that was received, escape sequences included. */
  raw(): string {
    return this.#raw;
  }

  /** How many bytes were received. */
  bytes(): number {
    return this.#bytes;
  }

  /**
   * Resolves as soon as the screen is as expected; looks again at every change of the screen.
   *
   * @throws with the last screen, when the time is over or the program has ended before.
   */
  waitFor(expectation: Expectation, { timeoutMs = computer.patienceMs } = {}): Promise<void> {
    const seen = new Promise<void>((resolveWait, reject) => {
      const finish = (problem: string | null) => {
        clearTimeout(timer);
        this.#changed.delete(check);
        if (problem === null) resolveWait();
        else reject(new Error(`${problem} while waiting for ${String(expectation)}. Screen:\n${this.#frame()}`));
      };
      const check = () => {
        if (this.#matches(expectation)) finish(null);
        else if (this.#ended) finish(`The program ended (${JSON.stringify(this.#ended)})`);
      };
      const timer = setTimeout(() => finish(`${timeoutMs} ms went by`), timeoutMs);
      this.#changed.add(check);
      check();
    });
    return computer.wait(seen);
  }

  hasEnded(): boolean {
    return this.#ended !== null;
  }

  /** When the program has ended and its last output is on the screen. */
  async waitForExit({ timeoutMs = computer.patienceMs } = {}): Promise<Exit> {
    await this.waitFor((terminal) => terminal.#ended !== null, { timeoutMs });
    return this.#exit;
  }

  /** Types: the bytes as they are, all at once. */
  write(keys: string): void {
    this.#onTheWay(() => this.#pty.write(keys));
  }

  /** Pastes as terminals do: line feeds become returns, in brackets when the program asked for them. */
  paste(text: string): void {
    const typed = text.replace(/\r?\n/g, '\r');
    this.write(this.takesPaste() ? `\x1b[200~${typed}\x1b[201~` : typed);
  }

  resize(columns: number, rows: number): void {
    this.#screen.resize(columns, rows);
    this.#pty.resize(columns, rows);
  }

  /** Stops reading: soon the kernel's buffer is full and the program's writes wait. */
  pause(): void {
    this.#pty.pause();
  }

  resume(): void {
    this.#pty.resume();
  }

  /** Closes the terminal's window: the program gets HUP, and nothing it writes arrives any more. */
  hangUp(): void {
    this.#pty.destroy();
  }

  kill(signal: NodeJS.Signals): void {
    if (!this.#ended) computer.kill(this.pid, signal);
  }

  /** Whether there is a process. It is gone a moment before `hasEnded`. */
  isRunning(): boolean {
    return !this.#ended && computer.isRunning(this.pid);
  }

  /** Ends the program with its process group, whatever state it is in, and waits for its end. */
  async close(): Promise<void> {
    open.delete(this);
    if (!this.#ended) {
      this.#pty.resume();
      // The program leads its session and its group, so its pid is the group's id.
      computer.kill(-this.pid, 'SIGKILL');
      await computer.wait(this.#exit);
    }
    this.#screen.dispose();
  }

  /** Timers of one length keep their order. */
  #onTheWay(arrive: () => void): void {
    if (this.#delayMs === 0) arrive();
    else setTimeout(arrive, this.#delayMs);
  }

  #receive(data: string): void {
    this.#raw += data;
    this.#bytes += Buffer.byteLength(data);
    this.#screen.show(data, () => this.#notify());
  }

  #notify(): void {
    for (const check of [...this.#changed]) check();
  }

  #matches(expectation: Expectation): boolean {
    if (typeof expectation === 'function') return expectation(this);
    return typeof expectation === 'string' ? this.text().includes(expectation) : expectation.test(this.text());
  }

  #frame(): string {
    return this.text().replace(/^/gm, '│');
  }
}

function childEnvironment(added: Readonly<Record<string, string>>): Record<string, string> {
  const inherited = Object.entries(process.env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !removedVariables.includes(entry[0]),
  );
  return { ...Object.fromEntries(inherited), ...withoutDesktop, TERM: 'xterm-256color', ...added };
}
