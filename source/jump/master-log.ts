import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { getMasterLogPath, type SshTarget } from './jump-host.ts';

/**
 * Only the ssh process that holds the connection learns why the server refused a tunnel. Its messages are kept in a
 * file, because it may run in the background and steps dial from other processes. Without the file, only the reason
 * is lost.
 */

const maxLogLength = 65_536;

export function readMasterLog(sshTarget: SshTarget): string {
  try {
    return readFileSync(getMasterLogPath(sshTarget), 'utf8');
  } catch {
    return '';
  }
}

/** Starts the log over if it has grown too long. */
export function appendToMasterLog(sshTarget: SshTarget, text: string): void {
  const write = readMasterLog(sshTarget).length > maxLogLength ? writeFileSync : appendFileSync;
  try {
    write(getMasterLogPath(sshTarget), text);
  } catch {
    // The directory is gone, or the disk is full.
  }
}
