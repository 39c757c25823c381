import { spawn } from 'node:child_process';
import { existsSync, type FSWatcher, watch } from 'node:fs';
import path from 'node:path';
import { refusedSession, type SshCause } from './failures.ts';
import { bareArguments, controlArguments, masterArguments, type SshTarget } from './jump-host.ts';
import { behindMark, fileLines, keeperLine, mark, noSpaceCode } from './scripts.ts';
import { runThere } from './session.ts';

/** The one ssh that holds the connection, with the keeper of our folder at its other end (scripts.ts). */
export interface Master {
  /** Whether an answer takes as long as a round trip. */
  readonly isTimed: boolean;
  /** Asks for an answer; the first one says that the connection stands. */
  ask(): void;
  sendTalosconfig(text: string): void;
  kill(): void;
  /**
   * Lets the keeper clean up and ends the connection once nobody else uses it; waits only a moment for that.
   */
  leave(): Promise<void>;
}

export interface MasterEvents {
  readonly onAnswer: () => void;
  /** Once. @param said - what ssh or the login shell printed */
  readonly onEnd: (said: string, cause: SshCause | null) => void;
}

/** How long the other end may take to tidy up, in ms. */
const leaveMs = 1500;
/** Of the output of ssh, in characters. */
const kept = 8192;

/**
 * @param folder - there
 * @param isAsking - it may use the terminal for questions and messages; nothing else uses it until then
 */
export function startMaster(
  wire: SshTarget,
  folder: string,
  isAsking: boolean,
  { onAnswer, onEnd }: MasterEvents,
): Master {
  const ssh = spawn('ssh', [...masterArguments(wire, isAsking), keeperLine(folder)], {
    stdio: ['pipe', 'pipe', 'pipe'],
    // In a session of its own it cannot ask, and no Ctrl+C reaches it.
    detached: !isAsking,
  });
  let said = '';
  let line = '';
  let isConnected = false;
  /** Whether our keeper runs there; until then, the last line is from another program. */
  let hasBegun = false;
  let last = '';
  ssh.stderr.setEncoding('utf8').on('data', (piece: string) => {
    said = (said + piece).slice(-kept);
    // If it runs no commands, our own message says so, or it does not matter.
    if (isAsking && !isConnected && !refusedSession.test(piece)) process.stderr.write(piece);
  });
  ssh.stdout.setEncoding('utf8').on('data', (piece: string) => {
    const lines = (line + piece).split('\n');
    line = lines.pop() ?? '';
    isConnected ||= lines.length > 0;
    hasBegun ||= lines.some((one) => one.endsWith(mark));
    last = lines.at(-1) ?? last;
    if (lines.includes('look')) onAnswer();
  });
  // It breaks with the connection; its end reports that.
  ssh.stdin.on('error', () => {});
  ssh.on('error', () => {
    if (ssh.pid === undefined) onEnd('', 'not-started');
  });
  // Its output may arrive after its end.
  ssh.on('exit', (code) =>
    setImmediate(() => {
      // ssh itself ends with 255, or by a signal.
      const isRefused = !hasBegun && code !== null && code !== 255;
      if (isRefused) onEnd(line || last || said.trim(), 'no-commands');
      else onEnd(behindMark(said), code === noSpaceCode ? 'no-space' : null);
    }),
  );
  return {
    isTimed: true,
    ask: () => void ssh.stdin.write('look\n'),
    sendTalosconfig: (text) => void ssh.stdin.write(`talosconfig\n${fileLines(text)}`),
    kill: () => void ssh.kill('SIGKILL'),
    async leave() {
      const ended = new Promise<void>((resolve) => ssh.once('exit', () => resolve()));
      ssh.stdin.end();
      await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, leaveMs).unref())]);
      // A running step still uses the connection; ssh ends after it.
      ssh.stdout.destroy();
      ssh.stderr.destroy();
      ssh.unref();
    },
  };
}

/**
 * Whether the login worked and only our command was refused: by an account without a shell, or by a server
 * with `MaxSessions 0`, which ssh may not report at all. @param said - the output of the ssh that has ended
 */
export const isBareOnly = (said: string, cause: SshCause | null): boolean =>
  cause === null ? said.trim() === '' || refusedSession.test(said) : cause === 'no-commands';

/**
 * A connection that only forwards other connections and runs no commands. ssh goes into the background after
 * the login, and ends a minute after its last use, even if talos-tui is gone.
 */
export function startBareMaster(wire: SshTarget, isAsking: boolean, events: MasterEvents): Master {
  const ssh = spawn('ssh', bareArguments(wire, isAsking), {
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: !isAsking,
  });
  let said = '';
  let isOver = false;
  let watcher: FSWatcher | null = null;
  const finish = (): void => {
    isOver = true;
    watcher?.close();
  };
  const end = (output: string, cause: SshCause | null = null): void => {
    if (isOver) return;
    finish();
    events.onEnd(output, cause);
  };
  /** In the background, only its socket shows that it has ended. */
  const lookAtSocket = (): void => {
    if (!existsSync(wire.controlPath)) end('');
  };
  const control = (order: 'stop' | 'exit'): Promise<void> =>
    new Promise((resolve) => {
      const done = (): void => resolve();
      spawn('ssh', controlArguments(wire, order), { stdio: 'ignore' }).on('error', done).on('exit', done);
    });
  ssh.stderr.setEncoding('utf8').on('data', (piece: string) => {
    said = (said + piece).slice(-kept);
    if (isAsking) process.stderr.write(piece);
  });
  ssh.on('error', () => end('', 'not-started'));
  ssh.on('close', (code) => {
    if (isOver) return;
    if (code !== 0) return end(said);
    watcher = watch(path.dirname(wire.controlPath), lookAtSocket);
    events.onAnswer();
    lookAtSocket();
  });
  return {
    isTimed: false,
    async ask() {
      // Whether it is refused or not: the answer comes from the other end.
      await runThere({ ...wire, isOnlyShared: true }, 'true');
      if (!isOver) events.onAnswer();
    },
    sendTalosconfig() {},
    kill() {
      void control('exit');
      end('', 'silent');
    },
    async leave() {
      finish();
      ssh.kill();
      // Open connections continue; then it ends.
      await control('stop');
    },
  };
}
