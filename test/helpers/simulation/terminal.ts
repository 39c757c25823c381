import { constants } from 'node:os';
import { PassThrough } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { Launch, Pty } from '../computer.ts';
import { systemError, type TerminalDevice } from './process.ts';
import type { System } from './system.ts';

/** The time between two writes to the terminal. Keys that come faster are taken for a paste. */
const typingIntervalMs = 30;

/** Does what the kernel does with typed keys: in line mode it echoes and collects them, and Ctrl+C is a signal. */
function createLineDiscipline(input: PassThrough, echo: (text: string) => void, interrupt: () => void) {
  let isRaw = false;
  let line = '';
  function deliver(): void {
    input.write(line);
    line = '';
  }
  function typeInLineMode(key: string): void {
    if (key === '\x03') interrupt();
    else if (key === '\x04') input.end();
    else {
      const typed = key === '\r' ? '\n' : key;
      echo(typed);
      line += typed;
      if (typed === '\n') deliver();
    }
  }
  return {
    type(keys: string): void {
      if (isRaw) input.write(keys);
      else for (const key of keys) typeInLineMode(key);
    },
    setRawMode(mode: boolean): void {
      isRaw = mode;
      if (isRaw && line !== '') deliver();
    },
  };
}

/** Starts a program in a simulated pseudo-terminal. */
export function openPty(system: System, { command, args, cwd, env }: Launch, columns: number, rows: number): Pty {
  const input = new PassThrough();
  const decoder = new StringDecoder();
  let onData = (_: string): void => {};
  let isClosed = false;
  let typedAt = 0;
  /** What waits while the terminal does not read; null while it does. */
  let backlog: (() => void)[] | null = null;
  const whenDrained = (callback: () => void): void => (backlog ? void backlog.push(callback) : callback());
  const show = (text: string): void => whenDrained(() => text === '' || onData(text.replaceAll('\n', '\r\n')));
  const discipline = createLineDiscipline(input, show, () => system.kill(pid, 'SIGINT'));
  const terminal: TerminalDevice = { size: { columns, rows }, setRawMode: discipline.setRawMode, whenDrained };
  function write(bytes: Buffer): void {
    if (isClosed) throw systemError('EIO', 'write');
    show(decoder.write(bytes));
  }
  const descriptors = [{ input, terminal }, ...[1, 2].map(() => ({ write, terminal }))];
  const process = system.start({ file: command, args, cwd, env, descriptors });
  if (process instanceof Error) throw process;
  const { pid } = process;
  return {
    pid,
    onData(listener) {
      onData = listener;
    },
    onExit: (listener) =>
      process.onExit(({ code, signal }) =>
        listener({ exitCode: code ?? 0, signal: signal ? constants.signals[signal] : 0 }),
      ),
    write(keys) {
      typedAt = Math.max(typedAt, Date.now()) + typingIntervalMs;
      process.startTimer(false, () => isClosed || discipline.type(String(keys)), typedAt - Date.now());
    },
    resize(newColumns, newRows) {
      Object.assign(terminal.size, { columns: newColumns, rows: newRows });
      process.signal('SIGWINCH');
    },
    pause() {
      backlog ??= [];
    },
    resume() {
      const waiting = backlog ?? [];
      backlog = null;
      for (const callback of waiting) callback();
    },
    destroy() {
      isClosed = true;
      process.signal('SIGHUP');
    },
  };
}
