import { closeSync, openSync } from 'node:fs';
import type { SshLink } from '../../jump/link.ts';
import { isLoginNeeded } from '../../state/cluster.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** ssh prompts on the controlling terminal, wherever our own streams lead. */
export function hasControllingTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns a function that lets ssh prompt again, while nothing else uses the terminal. Returns null if nobody could
 * answer.
 */
export function offerLogins(link: SshLink | null): (() => Promise<void>) | null {
  if (!link || !hasControllingTerminal()) return null;
  link.waitForLogins();
  return async () => {
    if (!isLoginNeeded(link.getState())) return;
    process.stderr.write(`Logging in to ${sanitizeLine(link.sshTarget.host.destination)} again. Ctrl+C cancels.\n`);
    await link.open(true);
  };
}
