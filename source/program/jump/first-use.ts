import { createHash } from 'node:crypto';
import path from 'node:path';
import { createFile, isThere, makePrivateFolder } from '../../config/private-file.ts';
import type { JumpSettings } from '../../config/settings.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** What the user did not ask for, and should know. The screen has one line for it, so the fact comes first. */
const notes = {
  remote: (host: string) =>
    `your talosconfig is copied to a private directory in ${host}:/tmp until you disconnect; --jump-mode forward keeps it on this machine`,
  forward: (host: string) =>
    `${host} cannot run talosctl, so it runs on this machine and connects through SSH; nothing is copied to the jump host`,
} as const;

/**
 * The note about this mode, the first time that it is used with this jump host. An empty file remembers that.
 *
 * @param isConnected - without a connection a command ends before it prints the note, so this use does not count
 */
export async function firstUseNotes(
  stateFolder: string,
  { destination, port, mode }: JumpSettings,
  isConnected: boolean,
): Promise<readonly string[]> {
  const folder = path.join(stateFolder, 'jump-hosts');
  const host = createHash('sha256')
    .update(JSON.stringify([destination, port]))
    .digest('hex')
    .slice(0, 16);
  const file = path.join(folder, `${host}-${mode}`);
  try {
    if (await isThere(file)) return [];
    if (isConnected) await makePrivateFolder(folder).then(() => createFile(file, async () => {}));
  } catch {
    // If it cannot be remembered, it is shown again next time.
  }
  return [notes[mode](sanitizeLine(destination))];
}
