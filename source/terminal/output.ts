import process from 'node:process';
import type { ReadStream, WriteStream } from 'node:tty';

/**
 * Standard output that never blocks the event loop. Node writes to terminals synchronously, so one that stops reading
 * (Ctrl+S, a stalled SSH connection, a text selection) would freeze even polls and signals. Unread output is buffered
 * instead, and the buffer stays small if callers add no frames until it has drained.
 */
export interface TerminalOutput {
  /** Returns whether the terminal has accepted everything written so far. */
  isDrained(): boolean;
  /** Calls back once, asynchronously, when the terminal has accepted everything written before this call. */
  onceDrained(callback: () => void): void;
  /**
   * Waits up to a second for pending output.
   * @throws if the terminal is not reading or is gone, in which case a blocking write would hang
   */
  close(): Promise<void>;
}

/** The wait for the last bytes is limited, because the program must exit when told to. */
const closeTimeoutMs = 1000;

/** The libuv handle behind a TTY stream. Node has no public API for it. */
interface BlockingHandle {
  setBlocking(blocking: boolean): number;
}

/**
 * `stdout` must be a TTY. Stderr is made non-blocking too, because Ink's helpers write to it on exit to show the
 * cursor.
 */
export function openTerminalOutput(stdout: WriteStream): TerminalOutput {
  const streams = [stdout, process.stderr];
  for (const stream of streams) setNonBlocking(stream);

  const isDrained = () => stdout.writableLength === 0;

  // An empty write completes after all earlier writes.
  const afterFlush = (callback: (error?: Error | null) => void) => stdout.write('', callback);

  const onceDrained = (callback: () => void) => {
    afterFlush((error) => {
      // A closed terminal accepts nothing.
      if (!error) callback();
    });
  };

  const close = async () => {
    await waitForCallback(closeTimeoutMs, afterFlush);
    // Blocking mode is restored for the programs that use the terminal after this one exits.
    for (const stream of streams) setBlocking(stream, true);
  };

  return { isDrained, onceDrained, close };
}

/**
 * Has no effect unless the stream is a TTY. A child that inherits the stream undoes this, because libuv makes it
 * blocking for the child and both share one open file.
 */
export function setNonBlocking(stream: ReadStream | WriteStream): void {
  setBlocking(stream, false);
}

function setBlocking(stream: ReadStream | WriteStream, blocking: boolean): void {
  if (!stream.isTTY) return;
  (stream as typeof stream & { _handle?: BlockingHandle })._handle?.setBlocking(blocking);
}

function waitForCallback(timeoutMs: number, start: (callback: (error?: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('The terminal does not accept output.')), timeoutMs);
    start((error) => {
      clearTimeout(timer);
      if (error) reject(error);
      else resolve();
    });
  });
}

/** Returns a proxy that overrides some methods. Events, sizes and state still come from the original. */
export function withOverrides<T extends object>(original: T, overrides: Partial<T>): T {
  return new Proxy(original, {
    get(target, name) {
      if (Object.hasOwn(overrides, name)) return overrides[name as keyof T];
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** The size changes on every frame while a window edge is dragged, so it must be stable for this long. */
const resizeSettleDelayMs = 100;

/**
 * Calls back on every size change, and again once the size has settled. A full repaint is needed then, because a frame
 * drawn for another size leaves rows that no later diff removes. This watches SIGWINCH because Node emits no `resize`
 * if the size is back to its previous value.
 * @returns a function that stops watching
 */
export function watchResize(onChange: () => void, onSettled: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const handleResize = (): void => {
    onChange();
    clearTimeout(timer);
    timer = setTimeout(onSettled, resizeSettleDelayMs);
  };
  // This must run before Node's own listener, which makes Ink draw for the new size.
  process.prependListener('SIGWINCH', handleResize);
  return () => {
    process.off('SIGWINCH', handleResize);
    clearTimeout(timer);
  };
}
