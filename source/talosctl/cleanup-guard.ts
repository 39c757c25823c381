import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/**
 * This shell script cleans up after us. However we exit, its standard input closes, and it then stops the registered
 * process groups and deletes the registered directories. Input lines are "+PID", "-PID" or "/FOLDER".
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
for p in $g; do kill -TERM "-$p"; done
[ $# = 0 ] || rm -rf "$@"
[ "$g" = ' ' ] && exit
sleep 1
for p in $g; do kill -KILL "-$p"; done
[ $# = 0 ] || rm -rf "$@"`;

let guardStdin: Socket | null = null;

function sendToGuard(line: string): void {
  if (guardStdin === null) {
    // The shell runs in its own session, so that neither Ctrl+C nor a closed terminal ends it early.
    const guard = spawn('/bin/sh', ['-c', cleanupScript, 'sh'], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      cwd: '/',
    });
    guardStdin = guard.stdin as Socket;
    // Errors are ignored because everything works without the shell, though kill -9 may then leave things behind.
    for (const one of [guard, guardStdin]) one.on('error', () => {}).unref();
  }
  guardStdin.write(`${line}\n`);
}

/**
 * Makes the child's process group end when we do, even if we are killed. Call the returned function once the child has
 * exited. A kill -9 between the child's start and this call leaves the child running.
 */
export function killGroupOnExit(pid: number | undefined): () => void {
  if (pid === undefined) return () => {};
  sendToGuard(`+${pid}`);
  return () => sendToGuard(`-${pid}`);
}

/**
 * Makes sure that a private directory is deleted when we exit, even if we are killed. `folder` must be an absolute
 * path.
 */
export const removeFolderOnExit = (folder: string): void => sendToGuard(folder);
