import process from 'node:process';
import { setNonBlocking } from './output.ts';

/** Ink's `suspendTerminal` (from `useApp`), which releases the terminal, runs the callback and repaints. */
export type SuspendTerminal = (callback: () => Promise<void>) => Promise<void>;

export interface SuspensionEffects {
  /** Stops the whole process group. Returns when it continues, or immediately if it cannot be stopped. */
  stopGroup(): void;
  onContinued(listener: () => void): () => void;
  /** Reads the terminal's size again, because it may have changed while another program had the terminal. */
  readSize(): void;
  /** Calls back once when the terminal has accepted everything written. */
  onceDrained(callback: () => void): void;
  /** Stops reading keys until Ink listens again. */
  pauseInput(): void;
  /** Makes the streams non-blocking again after another program has used the terminal. */
  takeBack(): void;
}

export interface Suspension {
  /** Handles Ctrl+Z by leaving the terminal to the shell until `fg`. Does nothing if already suspended. */
  suspend(): Promise<void>;
  /**
   * Leaves the terminal to another program while `callback` runs. This program continues, but reads no keys and paints
   * nothing. Ctrl+Z stops both, since they share a process group, and after `fg` the other program still has the
   * terminal. If already suspended, this does nothing and skips the callback.
   * @throws whatever `callback` throws, after taking the terminal back
   */
  handOver(callback: () => Promise<void>): Promise<void>;
  isSuspended(): boolean;
  close(): void;
}

/**
 * The wait for SIGCONT is limited, because the kernel ignores SIGTSTP if there is no shell to return to (as with `ssh
 * -t host talos-tui`). If the process does stop, the timer cannot fire until it continues. The timer also keeps Node
 * alive while stdin is paused.
 */
const continueTimeoutMs = 200;

/** This limits the wait for the terminal to accept the escape sequences that release it. */
const drainTimeoutMs = 1000;

/**
 * Implements Ctrl+Z and `fg`. In raw mode Ctrl+Z sends no SIGTSTP, so the caller must call `suspend` on that key. Every
 * SIGCONT repaints, because after an external `kill -STOP` the shell has changed the terminal's modes and overwritten
 * the screen.
 */
export function createSuspension(suspendTerminal: SuspendTerminal, effects: SuspensionEffects): Suspension {
  let isSuspended = false;
  /** Set while the screen is being restored. Ink already reads keys then, and one may ask for the next suspension. */
  let restored: Promise<void> | null = null;

  const run = async (callback: () => Promise<void>) => {
    if (restored) await restored;
    if (isSuspended) return;
    isSuspended = true;
    const ended = Promise.withResolvers<void>();
    try {
      await suspendTerminal(() =>
        callback().finally(() => {
          restored = ended.promise;
        }),
      );
    } finally {
      isSuspended = false;
      restored = null;
      ended.resolve();
      effects.readSize();
    }
  };

  const unsubscribe = effects.onContinued(() => void (isSuspended || run(async () => {})));

  return {
    suspend: () =>
      run(async () => {
        await waitForDrain(effects);
        await stopUntilContinued(effects);
      }),
    handOver: (callback) =>
      run(async () => {
        await waitForDrain(effects);
        effects.pauseInput();
        try {
          await callback();
        } finally {
          effects.takeBack();
        }
      }),
    isSuspended: () => isSuspended,
    close: unsubscribe,
  };
}

/** Output that is still pending when the process stops would stay in memory until it continues. */
function waitForDrain(effects: SuspensionEffects): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, drainTimeoutMs);
    effects.onceDrained(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

function stopUntilContinued(effects: SuspensionEffects): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      clearTimeout(timer);
      unsubscribe();
      resolve();
    };
    const timer = setTimeout(finish, continueTimeoutMs);
    const unsubscribe = effects.onContinued(finish);
    effects.stopGroup();
  });
}

export function createSuspensionEffects(onceDrained: SuspensionEffects['onceDrained']): SuspensionEffects {
  return {
    // The whole group must stop, or npm and its shell would keep waiting in the foreground with no prompt.
    stopGroup: () => process.kill(0, 'SIGTSTP'),
    onContinued: (listener) => {
      process.on('SIGCONT', listener);
      return () => process.off('SIGCONT', listener);
    },
    // A background process gets no SIGWINCH from the terminal, and Node only rereads the size on that signal.
    readSize: () => process.kill(process.pid, 'SIGWINCH'),
    onceDrained,
    // Ink removes only its own stdin listener. Without this pause, ours would steal keys from the other program.
    pauseInput: () => process.stdin.pause(),
    takeBack: () => {
      for (const stream of [process.stdin, process.stdout, process.stderr]) setNonBlocking(stream);
    },
  };
}
