import { writeSync } from 'node:fs';
import process from 'node:process';
import { stopFocusReports } from './focus.ts';
import { stopMouse } from './mouse.ts';

/** Restores the terminal's normal state without Ink, if Ink could not do it or has no time. */
const restoreSequence = [
  '\x1b[?2026l', // an update that was cut off is shown
  '\x1b[?2004l', // no bracketed paste
  stopMouse,
  stopFocusReports,
  '\x1b[r', // nor a scroll of some rows
  '\x1b[0m',
  '\x1b[?1049l', // the primary screen
  '\x1b[?25h', // with its cursor
].join('');

const tries = 10;
const betweenTriesMs = 20;

/**
 * Restores the terminal at once, and lets nothing more onto it: Ink unmounts itself when the program exits,
 * and would paint its last frame on the screen that was just restored. Writes past the stream, whose pending
 * bytes are lost when the program exits now. Does not throw.
 *
 * @returns false if the terminal took nothing for 0.2 s, or has still to take what was written before
 */
export function restoreTerminal(): boolean {
  process.stdout.write = () => true;
  let isTaken = true;
  for (let i = 0; i < tries; i++) {
    try {
      writeSync(process.stdout.fd, restoreSequence);
      isTaken = process.stdout.writableLength === 0;
      break;
    } catch (error) {
      // Any other error: it is gone, and waits for nothing.
      isTaken = (error as NodeJS.ErrnoException).code !== 'EAGAIN';
      if (isTaken) break;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, betweenTriesMs);
    }
  }
  try {
    if (process.stdin.isTTY) process.stdin.setRawMode(false);
  } catch {
    // The terminal is gone.
  }
  return isTaken;
}

/** Prints a lasting message on standard error. Prints nothing on a terminal that may hang or be closed. */
export function printMessage(message: string, screenIsBack: boolean): void {
  if (screenIsBack || !process.stderr.isTTY) process.stderr.write(`${message}\n`);
}

/**
 * Reports once that the terminal was closed: its streams break (EIO, EPIPE) or end. Also keeps those errors
 * from being uncaught ones, each write after the first included.
 */
export function onceHungUp(onHangup: () => void): void {
  let told = false;
  const tell = () => {
    if (told) return;
    told = true;
    onHangup();
  };
  process.stdout.on('error', tell);
  process.stdin.on('error', tell);
  process.stdin.on('end', tell);
  // May be a file instead of the terminal; nothing depends on it.
  process.stderr.on('error', () => {});
}

/** What `render` of Ink returns, as far as it is needed. */
export interface InkInstance {
  unmount(): void;
  waitUntilExit(): Promise<unknown>;
}

/** Takes Ink off the terminal and waits until its last bytes are written. */
export async function unmountInk(instance: InkInstance): Promise<void> {
  // Rejects with rendering errors, which are reported elsewhere.
  const exited = instance.waitUntilExit().catch(() => {});
  instance.unmount();
  await exited;
}
