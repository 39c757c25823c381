import { getStateFolder } from '../../config/paths.ts';
import { type ResolveSettingsInput, resolveSettings } from '../../config/resolve.ts';
import type { JumpHostSettings, Settings, SettingsFlags } from '../../config/settings.ts';
import type { Talosconfig } from '../../config/talosconfig.ts';
import { isSessionRefused, sessionLimitFailure } from '../../jump/failures.ts';
import type { SshLink } from '../../jump/link.ts';
import { AppError } from '../../text/errors.ts';
import type { Transport } from '../transport.ts';
import { hasControllingTerminal } from './log-in.ts';

/** Lends the terminal to ssh while it connects, as it may ask for a password, a passphrase or host trust. */
export type TerminalHandover = <T>(work: () => Promise<T>) => Promise<T>;

/** How the setup reaches the user while it connects to a jump host. */
export interface SetupTerminal {
  readonly handOver: TerminalHandover;
  /** Asks for yes or no. Returns null if the input ends. */
  readonly confirm: (text: readonly string[]) => Promise<boolean | null>;
}

/** For a cluster that is opened beside others. A jump host that needs a password then fails. */
export const unattendedTerminal: SetupTerminal = { handOver: (work) => work(), confirm: async () => null };

// The jump host modules are imported lazily, because most clusters need no jump host.

/** Opens the first connection. @throws AppError if a retry cannot succeed without the user */
async function connectToJumpHost(jumpHost: JumpHostSettings, handOver: TerminalHandover): Promise<SshLink> {
  const { prepareSshLink } = await import('./jump-transport.ts');
  const link = prepareSshLink(jumpHost);
  // The user's own askpass program needs no terminal, but ssh uses it only with a display, or if told to.
  const { SSH_ASKPASS, SSH_ASKPASS_REQUIRE = '', DISPLAY } = process.env;
  const hasAskpass = SSH_ASKPASS && (SSH_ASKPASS_REQUIRE === 'force' || (DISPLAY && SSH_ASKPASS_REQUIRE !== 'never'));
  const mayAsk = handOver !== unattendedTerminal.handOver && (Boolean(hasAskpass) || hasControllingTerminal());
  const state = await handOver(() => link.open(mayAsk));
  if (state.kind !== 'lost' || state.retryInSeconds !== null) return link;
  await link.close();
  const { message, hint } = state.failure;
  throw new AppError('jump-host', message, hint);
}

/** @throws AppError if the jump host has no session for the command */
async function runSetupCommand(link: SshLink, commandLine: string) {
  const { runRemoteCommand } = await import('../../jump/session.ts');
  const result = await link.inSession((sshTarget) => runRemoteCommand(sshTarget, commandLine));
  if (!isSessionRefused(result.stderr)) return result;
  await link.close();
  throw new AppError('jump-host', sessionLimitFailure.message, sessionLimitFailure.hint);
}

/** @throws AppError if the file on the jump host is unreadable or empty */
async function readRemoteTalosconfig(link: SshLink, file: string) {
  const { buildReadFileCommand } = await import('../../jump/scripts.ts');
  const state = link.getState();
  if (state.kind === 'lost') {
    await link.close();
    throw new AppError('jump-host', state.failure.message, state.failure.hint);
  }
  const { exitCode, stdout, stderr } = await runSetupCommand(link, buildReadFileCommand(file));
  const end = stdout.indexOf('\n');
  if (exitCode === 0 && end > 0) return { path: stdout.slice(0, end), text: stdout.slice(end + 1) };
  throw new AppError(
    'configuration',
    `the talosconfig ${file} could not be read on the jump host: ${stderr.trim() || 'it is empty'}`,
    'fix jumpHost.talosconfig in config.json, or remove it to use this machine’s talosconfig',
  );
}

type RemoteStatus = 'found' | 'one session' | 'missing' | 'no shell' | null;

/**
 * Checks whether the jump host can run this talosctl. Returns null while the host is unreachable.
 * @param canForward - talosctl could run here instead, which is better than a login for each session
 */
async function checkRemoteTalosctl(link: SshLink, program: string, canForward: boolean): Promise<RemoteStatus> {
  if (link.getState().kind !== 'up') return null;
  if (!link.canRunCommands()) return 'no shell';
  const { buildFindProgramCommand } = await import('../../jump/scripts.ts');
  const { runRemoteCommand } = await import('../../jump/session.ts');
  const line = buildFindProgramCommand(program);
  const { stdout, stderr } = await (canForward ? runRemoteCommand(link.sshTarget, line) : runSetupCommand(link, line));
  if (isSessionRefused(stderr)) return 'one session';
  const response = stdout.trim();
  return response === 'found' || response === 'missing' ? response : 'no shell';
}

/** If neither machine has talosctl, the mode stays `remote`, so that the error names the jump host. */
function isForwardingNeeded(status: RemoteStatus, { mayForward }: JumpHostSettings, canForward: boolean): boolean {
  if (status === 'no shell') return mayForward === true;
  return canForward && (status === 'missing' || status === 'one session');
}

export interface JumpSetup {
  readonly settings: Settings;
  /** Null if there is no jump host. */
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
  { handOver, confirm }: SetupTerminal,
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
  const openLink = async () => link ?? connectToJumpHost(requested, handOver);
  if (!talosconfig) return { settings: asRequested, transport: null, settle, openLink };
  const open = await openLink();
  const canForward = requested.mayForward === true && isInstalled(configured.talosctlPath);
  const remoteStatus =
    requested.mode === 'remote' ? await checkRemoteTalosctl(open, asRequested.talosctlPath, canForward) : null;
  const mustForward = isForwardingNeeded(remoteStatus, requested, canForward);
  const { mayCopyTalosconfig, takeFirstUseNotices } = await import('./first-use.ts');
  const askToCopy = () =>
    mayCopyTalosconfig(getStateFolder(input), requested, canForward, confirm).catch(async (error: unknown) => {
      await open.close();
      throw error;
    });
  // Whoever has chosen the mode needs no question.
  const shouldForward = mustForward || (requested.mayForward && !(await askToCopy()));
  const resolveInMode = async (flags: SettingsFlags): Promise<Settings> =>
    withRemoteTalosctl(await settle(shouldForward ? { ...flags, jumpMode: 'forward' } : flags), flags);
  const settings = shouldForward ? await resolveInMode(input.flags) : asRequested;
  const jumpHost = settings.jumpHost ?? requested;
  const { extractContext } = await import('../../jump/one-context.ts');
  const { createJumpTransport } = await import('./jump-transport.ts');
  const { remoteTalosctlMissingFailure } = await import('../../jump/link-runner.ts');
  const isSent = jumpHost.mode === 'remote' && jumpHost.talosconfig === null;
  const send = ({ path, contextName }: Talosconfig): void => open.sendTalosconfig(extractContext(path, contextName));
  if (isSent) send(talosconfig);
  const isUp = open.getState().kind === 'up';
  const notes =
    (isSent && !requested.mayForward) || mustForward
      ? await takeFirstUseNotices(getStateFolder(input), jumpHost, isUp, remoteStatus === 'one session')
      : [];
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
      if (isSent && renewed.talosconfig) send(renewed.talosconfig);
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
