import { spawn } from 'node:child_process';
import { existsSync, type FSWatcher, rmSync, watch } from 'node:fs';
import path from 'node:path';
import { refusedSessionPattern, type SshFailureCause } from './failures.ts';
import { type SshLogin, startInteractiveLogin } from './interactive.ts';
import {
  buildControlArgs,
  buildForwardOnlyArgs,
  buildMasterArgs,
  getMasterLogPath,
  type SshTarget,
} from './jump-host.ts';
import { appendToMasterLog, readMasterLog } from './master-log.ts';
import {
  buildFolderKeeperCommand,
  encodeFileLines,
  getOutputAfterMarker,
  noSpaceExitCode,
  outputStartMarker,
} from './scripts.ts';
import { runRemoteCommand } from './session.ts';
import { spawnUnattendedSsh } from './unattended.ts';

/** This ssh process holds the shared connection, and runs the script that owns our remote folder (scripts.ts). */
export interface SshMaster {
  /** True if the time until a response measures one round trip. */
  readonly isTimed: boolean;
  /** Pings the jump host. The first response shows that the connection is up. */
  ping(): void;
  sendTalosconfig(text: string): void;
  kill(): void;
  /** Lets the remote script clean up, and ends the connection once nobody else uses it. It waits only briefly. */
  leave(): Promise<void>;
}

export interface MasterEvents {
  readonly onAnswer: () => void;
  /** Called once, with the output of ssh or the login shell. */
  readonly onEnd: (sshOutput: string, cause: SshFailureCause | null) => void;
}

const cleanupTimeoutMs = 1500;
/** A server with `ChannelTimeout` closes a silent session, and ssh's own keepalives do not count. */
const keepAliveIntervalMs = 3000;
const exitGraceMs = 500;
const maxStderrLength = 8192;

function startLogin(sshTarget: SshTarget, isInteractive: boolean, args: readonly string[]): SshLogin {
  // A killed ssh leaves its socket behind, and the next one would then not share its connection.
  for (const file of [sshTarget.controlPath, getMasterLogPath(sshTarget)]) rmSync(file, { force: true });
  if (isInteractive) return startInteractiveLogin(args);
  return { ssh: spawnUnattendedSsh(sshTarget, args), markDone() {}, isCancelled: () => false };
}

/**
 * @param folder - our private folder on the jump host
 * @param isInteractive - ssh may prompt and print on the terminal, which nothing else uses while it connects
 */
export function startSshMaster(
  sshTarget: SshTarget,
  folder: string,
  isInteractive: boolean,
  { onAnswer, onEnd }: MasterEvents,
): SshMaster {
  const { ssh, markDone, isCancelled } = startLogin(sshTarget, isInteractive, [
    ...buildMasterArgs(sshTarget, isInteractive),
    buildFolderKeeperCommand(folder),
  ]);
  let sshOutput = '';
  let line = '';
  let isConnected = false;
  /** True once our remote script runs. Before that, any output comes from another program. */
  let hasStarted = false;
  let last = '';
  ssh.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    sshOutput = (sshOutput + chunk).slice(-maxStderrLength);
    appendToMasterLog(sshTarget, chunk);
    // A refused session is not printed, because either our own message reports it or it does not matter.
    if (isInteractive && !isConnected && !refusedSessionPattern.test(chunk)) process.stderr.write(chunk);
  });
  ssh.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = (line + chunk).split('\n');
    line = lines.pop() ?? '';
    isConnected ||= lines.length > 0;
    if (isConnected) markDone();
    hasStarted ||= lines.some((candidate) => candidate.endsWith(outputStartMarker));
    last = lines.at(-1) ?? last;
    if (lines.includes('look')) onAnswer();
  });
  const keepAlive = setInterval(() => hasStarted && ssh.stdin.write('\n'), keepAliveIntervalMs).unref();
  ssh.stdout.on('close', () => {
    clearInterval(keepAlive);
    // If only our script has ended, its folder is gone, but other sessions would keep ssh running.
    if (hasStarted && !ssh.stdin.writableEnded) setTimeout(() => ssh.kill(), exitGraceMs).unref();
  });
  // stdin breaks when the connection is lost, which the `exit` handler reports.
  ssh.stdin.on('error', () => {});
  ssh.on('error', () => {
    if (ssh.pid === undefined) onEnd('', 'not-started');
  });
  function reportExit(code: number | null): void {
    // When ssh itself fails, it exits with 255 or is killed by a signal.
    const isRefused = !hasStarted && code !== null && code !== 255;
    if (isCancelled()) onEnd('', 'cancelled');
    else if (isRefused) onEnd(line || last || sshOutput.trim(), 'no-commands');
    else if (!hasStarted) onEnd(readMasterLog(sshTarget) || sshOutput, null);
    else onEnd(getOutputAfterMarker(sshOutput), code === noSpaceExitCode ? 'no-space' : 'dropped');
  }
  // The output of ssh may arrive after its `exit` event.
  ssh.on('exit', (code) => setImmediate(reportExit, code));
  return {
    isTimed: true,
    ping: () => void ssh.stdin.write('look\n'),
    sendTalosconfig: (text) => void ssh.stdin.write(`talosconfig\n${encodeFileLines(text)}`),
    kill: () => void ssh.kill('SIGKILL'),
    async leave() {
      const ended = new Promise<void>((resolve) => ssh.once('exit', () => resolve()));
      ssh.stdin.end();
      await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, cleanupTimeoutMs).unref())]);
      // A running step may still use the connection, so ssh is left to exit by itself after that step.
      ssh.stdout.destroy();
      ssh.stderr.destroy();
      ssh.unref();
    },
  };
}

/**
 * Returns true if the login worked and only our command was refused, either by an account without a shell or by a
 * server with `MaxSessions 0`, which ssh may not report at all.
 */
export const isCommandRefused = (sshOutput: string, cause: SshFailureCause | null): boolean =>
  cause === null ? sshOutput.trim() === '' || refusedSessionPattern.test(sshOutput) : cause === 'no-commands';

/**
 * Starts a connection that only forwards other connections and runs no commands. ssh goes into the background after the
 * login, and exits a minute after its last use, even if talos-tui is gone.
 */
export function startForwardMaster(sshTarget: SshTarget, isInteractive: boolean, events: MasterEvents): SshMaster {
  const { ssh, isCancelled } = startLogin(sshTarget, isInteractive, buildForwardOnlyArgs(sshTarget, isInteractive));
  ssh.stdin.destroy();
  ssh.stdout.destroy();
  let sshOutput = '';
  let isOver = false;
  let watcher: FSWatcher | null = null;
  const finish = (): void => {
    isOver = true;
    watcher?.close();
  };
  const end = (output: string, cause: SshFailureCause | null = null): void => {
    if (isOver) return;
    finish();
    events.onEnd(output, cause);
  };
  /** Once ssh is in the background, only the removal of its socket shows that it has exited. */
  const checkSocket = (): void => {
    if (!existsSync(sshTarget.controlPath)) end('');
  };
  const control = (order: 'stop' | 'exit'): Promise<void> =>
    new Promise((resolve) => {
      const done = (): void => resolve();
      spawn('ssh', buildControlArgs(sshTarget, order), { stdio: 'ignore' }).on('error', done).on('exit', done);
    });
  ssh.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    sshOutput = (sshOutput + chunk).slice(-maxStderrLength);
    if (isInteractive) process.stderr.write(chunk);
  });
  ssh.on('error', () => end('', 'not-started'));
  ssh.on('close', (code) => {
    if (isOver) return;
    if (code !== 0 && isCancelled()) return end('', 'cancelled');
    if (code !== 0) return end(sshOutput + readMasterLog(sshTarget));
    watcher = watch(path.dirname(sshTarget.controlPath), checkSocket);
    events.onAnswer();
    checkSocket();
  });
  return {
    isTimed: false,
    async ping() {
      // Even a refusal of the command is a response from the jump host.
      await runRemoteCommand(sshTarget, 'true');
      appendToMasterLog(sshTarget, '');
      checkSocket();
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
      // Open connections continue, and ssh exits after the last one.
      await control('stop');
    },
  };
}
