import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isInstalled } from '../talosctl/find-program.ts';

/*
 * An ssh that may prompt must stay in the terminal's foreground, where it gets every hangup, Ctrl+C and Ctrl+\. It has
 * to outlive them: a step may be using its connection, a run stays to uncordon its node, and nobody can log in again.
 * So it ignores those signals, as do the hops that it starts, and we end them all if the user cancels the login.
 */

export interface SshLogin {
  readonly ssh: ChildProcessWithoutNullStreams;
  /** Call this once ssh has logged in. From then on, no key ends it. */
  markDone(): void;
  isCancelled(): boolean;
}

/** Node cannot start a program with a signal ignored, and the nohup of macOS fails without a console. */
function spawnIgnoringSignals(args: readonly string[]): ChildProcessWithoutNullStreams {
  // The shell's exit code for a missing ssh would look like the jump host's.
  if (!isInstalled('ssh')) return spawn('ssh', args);
  return spawn('/bin/sh', ['-c', 'trap "" HUP INT QUIT; exec ssh "$@"', 'ssh', ...args]);
}

function readChildPids(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
  } catch {
    // macOS has no /proc.
    return spawnSync('/usr/bin/pgrep', ['-P', String(pid)], { encoding: 'utf8' }).stdout ?? '';
  }
}

function listProcessTree(pid: number): readonly number[] {
  const children = readChildPids(pid).match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(listProcessTree)];
}

/** The prompt may be that of a hop or an askpass program. On SIGTERM, ssh turns the terminal's echo back on. */
function endProcessTree(root: number): void {
  for (const pid of listProcessTree(root)) {
    try {
      process.kill(pid, 'SIGTERM');
    } catch {
      // It has just exited.
    }
  }
}

/** Starts an ssh that may prompt on the terminal. */
export function startInteractiveLogin(args: readonly string[]): SshLogin {
  const ssh = spawnIgnoringSignals(args);
  let isCancelled = false;

  function markDone(): void {
    process.off('SIGINT', cancel).off('SIGQUIT', cancelAndQuit).off('exit', cancel);
  }

  function cancel(): void {
    isCancelled = true;
    markDone();
    if (ssh.pid !== undefined) endProcessTree(ssh.pid);
  }

  /** Ctrl+\ ends talos-tui at once, which this listener would otherwise prevent. */
  function cancelAndQuit(): void {
    cancel();
    process.kill(process.pid, 'SIGQUIT');
  }

  process.on('SIGINT', cancel).on('SIGQUIT', cancelAndQuit).on('exit', cancel);
  ssh.on('exit', markDone).on('error', markDone);
  return { ssh, markDone, isCancelled: () => isCancelled };
}
