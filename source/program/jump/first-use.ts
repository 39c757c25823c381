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
    `this context’s key is copied to ${host}:/tmp until you disconnect; --jump-mode forward avoids that`,
  forward: (host: string, hasOneSession: boolean) =>
    `${host} ${hasOneSession ? 'allows only one session (MaxSessions), so talosctl' : 'cannot run talosctl, so it'} runs on this machine and connects through SSH; nothing is copied to the jump host`,
} as const;

/** `remote` and `declined` are the user's answers. `forward` and `remote-notice` say that a notice was shown. */
type JumpHostUse = 'remote' | 'declined' | 'forward' | 'remote-notice';

/** An empty file records each use of a jump host. */
export function getUseRecord(
  stateFolder: string,
  { destination, port }: Pick<JumpHostSettings, 'destination' | 'port'>,
  use: JumpHostUse,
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
  const isRemote = jumpHost.mode === 'remote';
  // Whoever has said yes knows of the copy. But choosing the mode for one command is no yes for the next.
  if (isRemote && (await isRecorded(getUseRecord(stateFolder, jumpHost, 'remote')))) return [];
  const file = getUseRecord(stateFolder, jumpHost, isRemote ? 'remote-notice' : 'forward');
  if (await isRecorded(file)) return [];
  if (isConnected) await record(file);
  return [noticesByMode[jumpHost.mode](sanitizeLine(jumpHost.destination), hasOneSession)];
}

const canAsk = (): boolean =>
  [process.stdin, process.stdout, process.stderr].every(({ isTTY }) => isTTY) && hasControllingTerminal();

const formatCopyQuestion = (host: string, canForward: boolean): readonly string[] => [
  `The talosctl on ${host} needs a copy of the context in use, with its key.`,
  'It stays in a private folder until you disconnect, but root can read it.',
  ...(canForward ? ['If you say no, talosctl runs on this machine and connects through SSH.'] : []),
  `Copy the context to ${host}, now and in future?`,
];

/**
 * Asks once for each jump host whether the context in use may be copied there. Without a terminal, only an earlier yes
 * allows it.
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
    if (await isRecorded(accepted)) return true;
    const answer = canAsk() ? await confirm(formatCopyQuestion(host, canForward)) : null;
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
