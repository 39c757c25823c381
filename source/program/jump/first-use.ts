import { createHash } from 'node:crypto';
import path from 'node:path';
import { createFileAtomically, makePrivateFolder, pathExists } from '../../config/private-file.ts';
import type { JumpHostSettings } from '../../config/settings.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { hasControllingTerminal } from './log-in.ts';

/** These notices describe each mode's side effects. The screen shows only one line, so the key fact comes first. */
const noticesByMode = {
  remote: (host: string) =>
    `your talosconfig is copied to ${host}:/tmp until you disconnect; --jump-mode forward avoids that`,
  forward: (host: string, hasOneSession: boolean) =>
    `${host} ${hasOneSession ? 'allows only one session (MaxSessions), so talosctl' : 'cannot run talosctl, so it'} runs on this machine and connects through SSH; nothing is copied to the jump host`,
} as const;

/** An empty file records that a mode was used with a jump host, or that the user has declined the copy. */
export function getUseRecord(
  stateFolder: string,
  { destination, port }: Pick<JumpHostSettings, 'destination' | 'port'>,
  use: JumpHostSettings['mode'] | 'declined',
): string {
  const host = createHash('sha256')
    .update(JSON.stringify([destination, port]))
    .digest('hex')
    .slice(0, 16);
  return path.join(stateFolder, 'jump-hosts', `${host}-${use}`);
}

// If a record cannot be read or written, the notice or the question comes again next time.
const isRecorded = (file: string): Promise<boolean> => pathExists(file).catch(() => false);
const record = (file: string): Promise<unknown> =>
  makePrivateFolder(path.dirname(file))
    .then(() => createFileAtomically(file, async () => {}))
    .catch(() => {});

/**
 * Returns a notice the first time a mode is used with a jump host.
 * @param isConnected - if false, the use is not recorded, because a command exits before it prints the notice
 */
export async function takeFirstUseNotices(
  stateFolder: string,
  jumpHost: JumpHostSettings,
  isConnected: boolean,
  hasOneSession = false,
): Promise<readonly string[]> {
  const file = getUseRecord(stateFolder, jumpHost, jumpHost.mode);
  if (await isRecorded(file)) return [];
  if (isConnected) await record(file);
  return [noticesByMode[jumpHost.mode](sanitizeLine(jumpHost.destination), hasOneSession)];
}

const canAsk = (): boolean =>
  [process.stdin, process.stdout, process.stderr].every(({ isTTY }) => isTTY) && hasControllingTerminal();

const formatCopyQuestion = (host: string, canForward: boolean): readonly string[] => [
  `The talosctl on ${host} needs a copy of your talosconfig.`,
  'It stays in a private folder until you disconnect, but root can read it.',
  ...(canForward ? ['If you say no, talosctl runs on this machine and connects through SSH.'] : []),
  'Copy it, now and in future?',
];

/**
 * Asks once for each jump host whether the talosconfig may be copied there. Without a terminal it may, unless the user
 * has declined before.
 * @param canForward - talosctl is installed here, so there is another way
 * @throws AppError if it may not be copied, and there is no other way
 */
export async function mayCopyTalosconfig(
  stateFolder: string,
  jumpHost: JumpHostSettings,
  canForward: boolean,
  confirm: (text: readonly string[]) => Promise<boolean | null>,
): Promise<boolean> {
  const host = sanitizeLine(jumpHost.destination);
  const declined = getUseRecord(stateFolder, jumpHost, 'declined');
  const accepted = getUseRecord(stateFolder, jumpHost, 'remote');
  if (!(await isRecorded(declined))) {
    if ((await isRecorded(accepted)) || !canAsk()) return true;
    const answer = await confirm(formatCopyQuestion(host, canForward));
    if (answer || (answer === false && canForward)) await record(answer ? accepted : declined);
    if (answer) return true;
  }
  if (canForward) return false;
  throw new AppError(
    'jump-host',
    `your talosconfig was not copied to ${host}`,
    'install talosctl on this machine, set jumpHost.talosconfig in config.json to a talosconfig on the jump host, or allow the copy with --jump-mode remote',
  );
}
