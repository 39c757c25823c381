import { createHash } from 'node:crypto';
import path from 'node:path';
import { createFileAtomically, makePrivateFolder, pathExists } from '../../config/private-file.ts';
import type { JumpHostSettings } from '../../config/settings.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** These notices describe each mode's side effects. The screen shows only one line, so the key fact comes first. */
const noticesByMode = {
  remote: (host: string) =>
    `your talosconfig is copied to ${host}:/tmp until you disconnect; --jump-mode forward avoids that`,
  forward: (host: string, hasOneSession: boolean) =>
    `${host} ${hasOneSession ? 'allows only one session (MaxSessions), so talosctl' : 'cannot run talosctl, so it'} runs on this machine and connects through SSH; nothing is copied to the jump host`,
} as const;

/**
 * Returns a notice the first time a mode is used with a jump host. An empty file records the use.
 * @param isConnected - if false, the use is not recorded, because a command exits before it prints the notice
 */
export async function takeFirstUseNotices(
  stateFolder: string,
  { destination, port, mode }: JumpHostSettings,
  isConnected: boolean,
  hasOneSession = false,
): Promise<readonly string[]> {
  const folder = path.join(stateFolder, 'jump-hosts');
  const host = createHash('sha256')
    .update(JSON.stringify([destination, port]))
    .digest('hex')
    .slice(0, 16);
  const file = path.join(folder, `${host}-${mode}`);
  try {
    if (await pathExists(file)) return [];
    if (isConnected) await makePrivateFolder(folder).then(() => createFileAtomically(file, async () => {}));
  } catch {
    // If the use cannot be recorded, the notice is shown again next time.
  }
  return [noticesByMode[mode](sanitizeLine(destination), hasOneSession)];
}
