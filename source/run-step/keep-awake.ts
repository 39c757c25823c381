import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/** Only the versions of systemd-inhibit that have this flag may ask for a password. The others refuse it. */
const noPromptFlag = '--no-ask-password';

const inhibitorLabels = ['--who=talos-tui', '--why=A node is being changed'];

/** The program has no terminal, never delays our exit, and may be missing. */
function startSilently(file: string, args: readonly string[]) {
  try {
    const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'ignore'], detached: true, cwd: '/' });
    for (const stream of [child, child.stdin as Socket, child.stdout as Socket]) stream.on('error', () => {}).unref();
    return child;
  } catch {
    return null;
  }
}

/**
 * Keeps the computer from going to sleep, if it lets us, until the returned function is called. The inhibitor lasts as
 * long as a `cat` that reads from us, so it ends with this process even after `kill -9`.
 */
export function keepAwake(platform: NodeJS.Platform = process.platform): () => void {
  let inhibitor = platform === 'darwin' ? startSilently('caffeinate', ['-i', '-s', 'cat']) : null;
  let isReleased = false;
  const probe = platform === 'linux' ? startSilently('systemd-inhibit', ['--help']) : null;
  let help = '';
  probe?.stdin.end();
  probe?.stdout.on('data', (chunk) => {
    help += chunk;
  });
  probe?.on('close', (code) => {
    if (code !== 0 || isReleased) return;
    const flags = help.includes(noPromptFlag) ? [noPromptFlag] : [];
    const inhibit = (what: string) =>
      startSilently('systemd-inhibit', [...flags, `--what=${what}`, ...inhibitorLabels, 'cat']);
    inhibitor = inhibit('sleep');
    // Over SSH, logind's policy refuses to block sleep, but lets anyone keep the computer from counting as idle.
    inhibitor?.on('exit', () => {
      if (!isReleased) inhibitor = inhibit('idle');
    });
  });
  return () => {
    isReleased = true;
    inhibitor?.stdin.end();
  };
}
