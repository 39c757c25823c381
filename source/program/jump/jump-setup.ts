import { getStateFolder } from '../../config/paths.ts';
import { type ResolveSettingsInput, resolveSettings } from '../../config/resolve.ts';
import type { JumpHostSettings, Settings, SettingsFlags } from '../../config/settings.ts';
import type { SshLink } from '../../jump/link.ts';
import { AppError } from '../../text/errors.ts';
import type { Transport } from '../transport.ts';

/** Lends the terminal to ssh while it connects, as it may ask for a password, a passphrase or host trust. */
export type TerminalHandover = <T>(work: () => Promise<T>) => Promise<T>;

// The jump host modules are imported lazily, because most clusters need no jump host.

/** Opens the first connection. @throws AppError if a retry cannot succeed without the user */
async function connectToJumpHost(jumpHost: JumpHostSettings, handOver: TerminalHandover): Promise<SshLink> {
  const { prepareSshLink } = await import('./jump-transport.ts');
  const link = prepareSshLink(jumpHost);
  const state = await handOver(() => link.open(true));
  if (state.kind !== 'lost' || state.retryInSeconds !== null) return link;
  await link.close();
  const { message, hint } = state.failure;
  throw new AppError('jump-host', message, hint);
}

/** @throws AppError if the file on the jump host is unreadable or empty */
async function readRemoteTalosconfig({ sshTarget }: SshLink, file: string) {
  const { buildReadFileCommand } = await import('../../jump/scripts.ts');
  const { runRemoteCommand } = await import('../../jump/session.ts');
  const { exitCode, stdout, stderr } = await runRemoteCommand(sshTarget, buildReadFileCommand(file));
  const end = stdout.indexOf('\n');
  if (exitCode === 0 && end > 0) return { path: stdout.slice(0, end), text: stdout.slice(end + 1) };
  throw new AppError(
    'configuration',
    `the talosconfig ${file} could not be read on the jump host: ${stderr.trim() || 'it is empty'}`,
    'fix jumpHost.talosconfig in config.json, or remove it to use this machine’s talosconfig',
  );
}

/** Checks whether the jump host can run this talosctl. Returns null while the host is unreachable. */
async function checkRemoteTalosctl(link: SshLink, program: string): Promise<'found' | 'missing' | 'no shell' | null> {
  if (link.getState().kind !== 'up') return null;
  const { buildFindProgramCommand } = await import('../../jump/scripts.ts');
  const { runRemoteCommand } = await import('../../jump/session.ts');
  // If the server refuses the session, a second login would not help.
  const { stdout } = await runRemoteCommand(
    { ...link.sshTarget, isOnlyShared: true },
    buildFindProgramCommand(program),
  );
  const response = stdout.trim();
  return response === 'found' || response === 'missing' ? response : 'no shell';
}

export interface JumpSetup {
  readonly settings: Settings;
  /** This is null if there is no jump host. */
  readonly transport: Transport | null;
  readonly settle: (flags: SettingsFlags) => Promise<Settings>;
  /** Connects to the jump host, even before a cluster exists. This is null without one. @throws AppError */
  readonly openLink: (() => Promise<SshLink>) | null;
}

/**
 * Resolves the settings and, if there is a jump host, its transport, which may still be connecting.
 * @throws AppError
 */
export async function resolveJumpSetup(
  input: ResolveSettingsInput,
  handOver: TerminalHandover,
  isInstalled: (program: string) => boolean,
): Promise<JumpSetup> {
  let link: SshLink | null = null;
  const readRemote = async (jumpHost: JumpHostSettings) => {
    link ??= await connectToJumpHost(jumpHost, handOver);
    return readRemoteTalosconfig(link, jumpHost.talosconfig ?? '');
  };
  const settle = (flags: SettingsFlags) => resolveSettings({ ...input, flags, readRemote });
  const configured = await settle(input.flags);
  const { jumpHost: requested, talosconfig } = configured;
  const asRequested = withRemoteTalosctl(configured, input.flags);
  if (!requested) return { settings: asRequested, transport: null, settle, openLink: null };
  if (!talosconfig) {
    return {
      settings: asRequested,
      transport: null,
      settle,
      openLink: async () => link ?? connectToJumpHost(requested, handOver),
    };
  }
  const open = link ?? (await connectToJumpHost(requested, handOver));
  const remoteStatus = requested.mode === 'remote' ? await checkRemoteTalosctl(open, asRequested.talosctlPath) : null;
  // If neither machine has talosctl, the mode stays `remote`, so that the error names the jump host.
  const shouldForward =
    requested.mayForward === true &&
    (remoteStatus === 'no shell' || (remoteStatus === 'missing' && isInstalled(configured.talosctlPath)));
  const resolveInMode = async (flags: SettingsFlags): Promise<Settings> =>
    withRemoteTalosctl(await settle(shouldForward ? { ...flags, jumpMode: 'forward' } : flags), flags);
  const settings = shouldForward ? await resolveInMode(input.flags) : asRequested;
  const jumpHost = settings.jumpHost ?? requested;
  const { readTalosconfigText } = await import('../../jump/session.ts');
  const { createJumpTransport } = await import('./jump-transport.ts');
  const { takeFirstUseNotices } = await import('./first-use.ts');
  const { remoteTalosctlMissingFailure } = await import('../../jump/link-runner.ts');
  const isSent = jumpHost.mode === 'remote' && jumpHost.talosconfig === null;
  const send = (path: string): void => open.sendTalosconfig(readTalosconfigText(path));
  if (isSent) send(talosconfig.path);
  const isUp = open.getState().kind === 'up';
  const notes = isSent || shouldForward ? await takeFirstUseNotices(getStateFolder(input), jumpHost, isUp) : [];
  // A warning is added because some commands do not print why their nodes could not be read.
  const missing =
    remoteStatus === 'missing' && !shouldForward
      ? [`${remoteTalosctlMissingFailure.message}: ${remoteTalosctlMissingFailure.hint}`]
      : [];
  return {
    settings: { ...settings, warnings: [...missing, ...notes, ...settings.warnings] },
    openLink: async () => open,
    transport: await createJumpTransport(settings, jumpHost, open),
    async settle(flags) {
      const renewed = await resolveInMode(flags);
      if (isSent && renewed.talosconfig) send(renewed.talosconfig.path);
      return renewed;
    },
  };
}

/** In remote mode, `talosctlPath` must name the talosctl on the jump host. */
function withRemoteTalosctl(settings: Settings, { talosctl }: SettingsFlags): Settings {
  const { jumpHost } = settings;
  if (jumpHost?.mode !== 'remote') return settings;
  return { ...settings, talosctlPath: talosctl ?? jumpHost.talosctlPath };
}
