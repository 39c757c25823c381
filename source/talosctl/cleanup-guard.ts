import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { tryOpenUnlinkedFile } from './unlinked-file.ts';

/**
 * This shell script cleans up after us. However we exit, its standard input closes, and it then stops the registered
 * process groups and deletes the registered paths. Input lines are "+PID", "-PID" or "/PATH". On Linux, it
 * also finds the children whose standard input is its own standard output, a file that it never writes to.
 */
const cleanupScript = `
PATH=$PATH:/usr/bin:/bin
g=' '
while IFS= read -r l; do
  case $l in
    +*) g="$g\${l#+} " ;;
    -*) w=" \${l#-} "; g="\${g%%$w*} \${g#*$w}" ;;
    /*) set -- "$@" "$l" ;;
  esac
done
[ -f /proc/$$/fd/1 ] && for i in /proc/[0-9]*/fd/0; do
  [ "$i" -ef /proc/$$/fd/1 ] && p=\${i#/proc/} && g="$g\${p%%/*} "
done
for p in $g; do kill -TERM "-$p"; done
[ $# = 0 ] || rm -rf "$@"
[ "$g" = ' ' ] && exit
sleep 1
for p in $g; do kill -KILL "-$p"; done
[ $# = 0 ] || rm -rf "$@"`;

interface Guard {
  readonly stdin: Socket;
  /** An empty file, or nothing if no folder is writable. */
  readonly marker: number | 'ignore';
}

let guard: Guard | null = null;

function startGuard(): Guard {
  const marker = tryOpenUnlinkedFile() ?? 'ignore';
  // The shell runs in its own session, so that neither Ctrl+C nor a closed terminal ends it early.
  const shell = spawn('/bin/sh', ['-c', cleanupScript, 'sh'], {
    stdio: ['pipe', marker, 'ignore'],
    detached: true,
    cwd: '/',
  });
  const stdin = shell.stdin as Socket;
  // Errors are ignored because everything works without the shell, though kill -9 may then leave things behind.
  for (const stream of [shell, stdin]) stream.on('error', () => {}).unref();
  return { stdin, marker };
}

function getGuard(): Guard {
  guard ??= startGuard();
  return guard;
}

const sendToGuard = (line: string): void => void getGuard().stdin.write(`${line}\n`);

/** Returns an empty standard input for a child. By it, Linux finds the child even if we are killed as we start it. */
export const getGuardedInput = (): Guard['marker'] => getGuard().marker;

/**
 * Makes the child's process group end when we do, even if we are killed. Call the returned function once the child has
 * exited.
 */
export function killGroupOnExit(pid: number | undefined): () => void {
  if (pid === undefined) return () => {};
  sendToGuard(`+${pid}`);
  return () => sendToGuard(`-${pid}`);
}

/**
 * Makes sure that a private directory or file is deleted when we exit, even if we are killed. The path must be absolute.
 */
export function removeOnExit(path: string): void {
  // The shell reads lines, and would take the first line of such a path for a whole one.
  if (!path.includes('\n')) sendToGuard(path);
}
