import { createHash } from 'node:crypto';
import { existsSync, lstatSync, mkdtempSync, readdirSync } from 'node:fs';
import path from 'node:path';

/** Tells all our ssh commands how to find the shared connection. */
export interface SshTarget {
  readonly host: {
    /** This is "user@host", or a Host from the user's ssh configuration. */
    readonly destination: string;
    /** If this is null, ssh uses its own setting. */
    readonly port: number | null;
  };
  /** The socket of the first ssh process, which all others share. */
  readonly controlPath: string;
  /** If true, ssh logs in by itself when the shared connection is gone or full. */
  readonly canLogIn?: boolean;
  /** If true, that login becomes the shared connection, unless there is one. */
  readonly sharesLogin?: boolean;
  /** The options that follow from the user's ssh configuration; see ssh-config.ts. */
  readonly overrides?: readonly string[];
  /** See unattended.ts. */
  readonly askpassPath?: string;
  readonly mayHaveHops?: boolean;
}

/**
 * Every connection must respond within 15 s, and user settings that would disturb a single command are off. Host trust,
 * keys, agents and ProxyJump still come from the user's configuration (ssh_config(5)).
 */
const commonSshOptions = [
  'ServerAliveInterval=5',
  'ServerAliveCountMax=3',
  'ConnectTimeout=15',
  'EscapeChar=none',
  'ClearAllForwardings=yes',
  'ForwardAgent=no',
  'ForwardX11=no',
  'PermitLocalCommand=no',
  'RemoteCommand=none',
  'RequestTTY=no',
];

const toOptionArguments = (options: readonly string[]): readonly string[] =>
  options.flatMap((option) => ['-o', option]);

export const buildDestinationArgs = ({ destination, port }: SshTarget['host']): readonly string[] => [
  ...(port === null ? [] : ['-p', String(port)]),
  '--',
  destination,
];

/** `-N` and `-W` set the session type themselves, and ssh refuses a second one. */
const withoutSessionType = (overrides: readonly string[]): readonly string[] =>
  overrides.filter((option) => !option.startsWith('SessionType='));

/**
 * ssh also applies its keepalive limit to each wait during the login, and its connect timeout to the prompts of a hop.
 * So a user gets an hour, a congested link 90 s, and the link's own pings notice a dead connection. Of two values, ssh
 * takes the first.
 */
const getMasterOptions = (isInteractive: boolean, mayHaveHops = false): readonly string[] => [
  ...(isInteractive ? ['ServerAliveCountMax=720'] : ['ServerAliveCountMax=18', 'BatchMode=yes']),
  ...commonSshOptions.filter((option) => !(isInteractive && mayHaveHops && option.startsWith('ConnectTimeout'))),
  // Below this level, ssh does not print why the server refused a channel.
  'LogLevel=INFO',
];

export const getMasterLogPath = ({ controlPath }: Pick<SshTarget, 'controlPath'>): string => `${controlPath}.log`;

/**
 * Returns the arguments for the ssh process that all others share. The caller appends a command line.
 * @param isInteractive - ssh may prompt on the terminal for a password, a passphrase or trust in a new host
 */
export function buildMasterArgs(
  { host, controlPath, overrides = [], mayHaveHops }: SshTarget,
  isInteractive: boolean,
): readonly string[] {
  const own = getMasterOptions(isInteractive, mayHaveHops);
  return [
    ...toOptionArguments([
      ...overrides,
      ...own,
      'ControlMaster=yes',
      'ControlPersist=no',
      `ControlPath=${controlPath}`,
    ]),
    ...buildDestinationArgs(host),
  ];
}

/** An unused forwarding-only connection stays open this long. The health check runs more often than that. */
const idleTimeoutSeconds = 60;

/** Returns the master's arguments for a connection that runs no commands. It goes into the background once connected. */
export function buildForwardOnlyArgs(
  { host, controlPath, overrides = [], mayHaveHops }: SshTarget,
  isInteractive: boolean,
): readonly string[] {
  const own = getMasterOptions(isInteractive, mayHaveHops);
  const shared = ['ControlMaster=yes', `ControlPersist=${idleTimeoutSeconds}`, `ControlPath=${controlPath}`];
  return [
    ...toOptionArguments([...withoutSessionType(overrides), ...own, ...shared]),
    '-N',
    '-E',
    getMasterLogPath({ controlPath }),
    ...buildDestinationArgs(host),
  ];
}

/** `exit` ends the background connection at once, while `stop` ends it when nobody uses it any more. */
export function buildControlArgs({ host, controlPath }: SshTarget, order: 'exit' | 'stop'): readonly string[] {
  return [...toOptionArguments([`ControlPath=${controlPath}`]), '-O', order, ...buildDestinationArgs(host)];
}

/** ssh falls back to a login of its own, unless its ProxyCommand fails first. */
const getClientOptions = ({ controlPath, canLogIn, sharesLogin }: SshTarget): readonly string[] => [
  'BatchMode=yes',
  'LogLevel=ERROR',
  ...(sharesLogin ? ['ControlMaster=auto', 'ControlPersist=2'] : ['ControlMaster=no']),
  `ControlPath=${controlPath}`,
  ...(canLogIn ? [] : ['ProxyCommand=false']),
];

export const withOwnLogin = (sshTarget: SshTarget): SshTarget => ({
  ...sshTarget,
  controlPath: 'none',
  canLogIn: true,
});

export const getExtraSocketPath = ({ controlPath }: SshTarget): string => path.join(path.dirname(controlPath), 'x');

/**
 * The sessions that do not fit on the first connection share an extra one. Hops rule that out: with `ControlPersist`, ssh
 * discards their errors, so a refused login would be repeated.
 */
export const withExtraConnection = (sshTarget: SshTarget): SshTarget =>
  sshTarget.mayHaveHops
    ? withOwnLogin(sshTarget)
    : { ...sshTarget, controlPath: getExtraSocketPath(sshTarget), canLogIn: true, sharesLogin: true };

/** The caller appends a command line. */
export function buildSessionArgs(sshTarget: SshTarget): readonly string[] {
  const { host, overrides = [] } = sshTarget;
  return [
    ...toOptionArguments([...commonSshOptions, ...overrides, ...getClientOptions(sshTarget)]),
    ...buildDestinationArgs(host),
  ];
}

/** Returns the arguments that connect stdin and stdout to `to` ("host:port") through the jump host. */
export function buildTunnelArgs(sshTarget: SshTarget, to: string): readonly string[] {
  const { host, overrides = [] } = sshTarget;
  const own = getClientOptions(sshTarget);
  // `-W` is itself a forwarding, so ClearAllForwardings must be left out.
  const options = commonSshOptions.filter((option) => !option.startsWith('ClearAllForwardings'));
  return [
    ...toOptionArguments([...options, ...withoutSessionType(overrides), ...own]),
    '-W',
    to,
    ...buildDestinationArgs(host),
  ];
}

const mkdtempSuffixLength = 6;

/**
 * Creates a private directory for a connection's socket. Its name depends on the host, so that a step that outlives one
 * talos-tui finds the next one's connection. File system errors are thrown.
 */
export function makeControlFolder(parent: string, host: SshTarget['host']): string {
  const hash = createHash('sha256')
    .update(JSON.stringify([host.destination, host.port]))
    .digest('hex');
  return mkdtempSync(path.join(parent, `talos-tui-${hash.slice(0, 8)}-`));
}

export const getControlSocketPath = (folder: string): string => path.join(folder, 's');

const isOwnedByUser = (folder: string): boolean => lstatSync(folder).uid === process.getuid?.();

/**
 * Returns `own` if that socket exists. If not, returns the socket of this user's other talos-tui that is connected to
 * the same host, or null.
 */
export function findLiveControlSocket(own: string): string | null {
  if (existsSync(own)) return own;
  const folder = path.dirname(own);
  const parent = path.dirname(folder);
  const prefix = path.basename(folder).slice(0, -mkdtempSuffixLength);
  try {
    const folders = readdirSync(parent)
      .filter((name) => name.startsWith(prefix))
      .map((name) => path.join(parent, name));
    return (
      folders
        .filter(isOwnedByUser)
        .map(getControlSocketPath)
        .find((socket) => existsSync(socket)) ?? null
    );
  } catch {
    // A directory vanished because its talos-tui exited, or all of them did because the user's last session ended.
    return null;
  }
}

/** Describes a step that runs through the jump host (carry-step.ts). */
export type JumpStepRequest =
  /** talosctl runs on the jump host, and continues if the connection is lost. */
  | {
      readonly mode: 'remote';
      readonly sshTarget: SshTarget;
      /** The step's name consists of letters and digits. */
      readonly step: string;
      /** If true, the shared connection has no session to spare. */
      readonly isCrowded?: boolean;
      readonly program: string;
      readonly arguments: readonly string[];
      /** The path of the local talosconfig, or null if the jump host has its own. */
      readonly talosconfig: string | null;
      /** The jump host gets only this context of the talosconfig. */
      readonly context: string;
      /** If true, talosctl reads the file that is open as descriptor 3, copied to `getStepInputPath(step)` on the jump host. */
      readonly hasInput?: boolean;
    }
  /** talosctl runs locally, and its connections go through the jump host. */
  | {
      readonly mode: 'forward';
      readonly sshTarget: SshTarget;
      readonly program: string;
      readonly arguments: readonly string[];
      readonly context: string;
      /** If true, talosctl reads the file that is open as descriptor 3. */
      readonly hasInput?: boolean;
    };
