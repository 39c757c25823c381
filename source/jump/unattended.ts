import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { accessSync, constants, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promptMarker } from './failures.ts';
import { getMasterLogPath, type SshTarget } from './jump-host.ts';

/*
 * `BatchMode` does not reach the ssh of a ProxyJump or ProxyCommand. Without a terminal, or if its askpass program
 * fails, that one sends an empty password (OpenSSH, readpass.c), and three of those lock many accounts. Every hop
 * inherits the environment, so it names an askpass program that kills whoever asks.
 */

/** `none` only asks for a touch of a hardware key. The log is for hops whose stderr is closed. */
const askpassScript = `#!/bin/sh
[ "$SSH_ASKPASS_PROMPT" = none ] && exit
trap '' PIPE
echo ${promptMarker} >&2
echo ${promptMarker} 2>/dev/null >>"$TALOS_TUI_SSH_LOG"
kill -9 $PPID
`;

/** Fails on a file system that is mounted `noexec`. */
function isAskpassReady(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return readFileSync(file, 'utf8') === askpassScript;
  } catch {
    return false;
  }
}

function installAskpass(file: string): boolean {
  if (isAskpassReady(file)) return true;
  try {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(`${file}.${process.pid}`, askpassScript, { mode: 0o700 });
    renameSync(`${file}.${process.pid}`, file);
  } catch {
    return false;
  }
  return isAskpassReady(file);
}

/** Starts an ssh that answers no prompt on any hop. Ctrl+C does not reach a detached one. */
export function spawnUnattendedSsh(
  sshTarget: SshTarget,
  args: readonly string[],
  detached = true,
): ChildProcessWithoutNullStreams {
  const { askpassPath, controlPath, mayHaveHops } = sshTarget;
  if (askpassPath === undefined || !installAskpass(askpassPath)) {
    // No hop is contacted then. An open connection can still be shared.
    const barrier = mayHaveHops ? ['-o', `ProxyCommand=sh -c 'echo ${promptMarker} >&2'`] : [];
    return spawn('ssh', [...barrier, ...args], { detached });
  }
  const env = {
    ...process.env,
    SSH_ASKPASS: askpassPath,
    SSH_ASKPASS_REQUIRE: 'force',
    // OpenSSH before 8.4 uses askpass only if this is set.
    DISPLAY: process.env.DISPLAY || 'none',
    TALOS_TUI_SSH_LOG: controlPath === 'none' ? '/dev/null' : getMasterLogPath(sshTarget),
  };
  return spawn('ssh', args, { detached, env });
}
