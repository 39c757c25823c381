import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, mkdtempSync, readdirSync } from 'node:fs';
import path from 'node:path';

/** How all our ssh commands find the shared connection. */
export interface SshTarget {
  readonly host: {
    /** What ssh connects to: "user@host", or a Host of the user's ssh configuration. */
    readonly destination: string;
    /** null: ssh's own setting. */
    readonly port: number | null;
  };
  /** The socket of the first ssh, which all others share. */
  readonly controlPath: string;
  /** Only use the shared connection: a separate login was refused, and is not tried again. */
  readonly isOnlyShared?: boolean;
  /** Options that undo the user's settings for a tunnel; see `findOverrides`. */
  readonly overrides?: readonly string[];
}

/**
 * Options of every connection: it must respond within 15 s, and parts of the user's configuration that would
 * disturb a single command are off. Whom to trust, keys, agents and ProxyJump remain the user's configuration
 * (ssh_config(5)).
 */
const settings = [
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

const asOptions = (options: readonly string[]): readonly string[] => options.flatMap((option) => ['-o', option]);

const destinationOf = ({ destination, port }: SshTarget['host']): readonly string[] => [
  ...(port === null ? [] : ['-p', String(port)]),
  '--',
  destination,
];

/** What a Host for tunnels may set, as `ssh -G` prints it, and the option that undoes it. With them, no command of ours would run. */
const tunnelSettings = [
  [/^sessiontype (?!default$)/m, 'SessionType=default'],
  [/^stdinnull yes$/m, 'StdinNull=no'],
  [/^forkafterauthentication yes$/m, 'ForkAfterAuthentication=no'],
] as const;

/** `ssh -G` connects to nothing, but it runs the user's `Match exec` commands. In ms. */
const configurationTimeoutMs = 5000;

/** OpenSSH before 8.7 rejects these options, so each is passed only if the user's configuration needs it. */
export function findOverrides(host: SshTarget['host']): readonly string[] {
  const { stdout } = spawnSync('ssh', ['-G', ...destinationOf(host)], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: configurationTimeoutMs,
  });
  // A missing ssh has no output, and is reported by the first connection.
  return tunnelSettings.filter(([pattern]) => pattern.test(stdout ?? '')).map(([, option]) => option);
}

/** `-N` and `-W` set the session type themselves, and ssh refuses a second one. */
const withoutSession = (overrides: readonly string[]): readonly string[] =>
  overrides.filter((option) => !option.startsWith('SessionType='));

/**
 * The arguments of the ssh that all others share; a command line follows.
 *
 * @param isAsking - it may ask on the terminal for a password, a passphrase or trust in a new host
 */
export function masterArguments(
  { host, controlPath, overrides = [] }: SshTarget,
  isAsking: boolean,
): readonly string[] {
  const own = isAsking ? [] : ['BatchMode=yes', 'LogLevel=ERROR'];
  return [
    ...asOptions([
      ...settings,
      ...overrides,
      ...own,
      'ControlMaster=yes',
      'ControlPersist=no',
      `ControlPath=${controlPath}`,
    ]),
    ...destinationOf(host),
  ];
}

/** How long an unused connection without commands stays open, in seconds; it is checked more often. */
const idleSeconds = 60;

/** Like `masterArguments`, for a connection without commands. It goes into the background once connected. */
export function bareArguments({ host, controlPath, overrides = [] }: SshTarget, isAsking: boolean): readonly string[] {
  const own = isAsking ? [] : ['BatchMode=yes', 'LogLevel=ERROR'];
  const shared = ['ControlMaster=yes', `ControlPersist=${idleSeconds}`, `ControlPath=${controlPath}`];
  return [...asOptions([...settings, ...withoutSession(overrides), ...own, ...shared]), '-N', ...destinationOf(host)];
}

/** Ends the background connection: at once, or as soon as nobody uses it. */
export function controlArguments({ host, controlPath }: SshTarget, order: 'exit' | 'stop'): readonly string[] {
  return [...asOptions([`ControlPath=${controlPath}`]), '-O', order, ...destinationOf(host)];
}

/**
 * The arguments of another session on it; a command line follows. Without the shared connection, it opens its
 * own.
 */
export function sessionArguments({
  host,
  controlPath,
  isOnlyShared = false,
  overrides = [],
}: SshTarget): readonly string[] {
  const own = ['BatchMode=yes', 'LogLevel=ERROR', 'ControlMaster=no', `ControlPath=${controlPath}`];
  const noOther = isOnlyShared ? ['ProxyCommand=false'] : [];
  return [...asOptions([...settings, ...overrides, ...own, ...noOther]), ...destinationOf(host)];
}

/**
 * The arguments of a connection from there to this address, on standard input and output. @param to -
 * "host:port"
 */
export function throughArguments({ host, controlPath, overrides = [] }: SshTarget, to: string): readonly string[] {
  const own = ['BatchMode=yes', 'LogLevel=ERROR', 'ControlMaster=no', `ControlPath=${controlPath}`];
  // `-W` is a forwarding itself.
  const options = settings.filter((option) => !option.startsWith('ClearAllForwardings'));
  return [...asOptions([...options, ...withoutSession(overrides), ...own]), '-W', to, ...destinationOf(host)];
}

/** What mkdtemp adds, in characters. */
const random = 6;

/**
 * A private directory for the socket of a connection. Its name depends on the host, so that a step that
 * outlives one talos-tui finds the connection of the next. @throws what the file system says
 */
export function makeControlFolder(parent: string, host: SshTarget['host']): string {
  const hash = createHash('sha256')
    .update(JSON.stringify([host.destination, host.port]))
    .digest('hex');
  return mkdtempSync(path.join(parent, `talos-tui-${hash.slice(0, 8)}-`));
}

export const controlPathIn = (folder: string): string => path.join(folder, 's');

const isOurs = (folder: string): boolean => lstatSync(folder).uid === process.getuid?.();

/** This socket, or that of another talos-tui of ours to the same host; null when there is none. */
export function standingControlPath(own: string): string | null {
  if (existsSync(own)) return own;
  const folder = path.dirname(own);
  const parent = path.dirname(folder);
  const alike = path.basename(folder).slice(0, -random);
  try {
    const folders = readdirSync(parent)
      .filter((name) => name.startsWith(alike))
      .map((name) => path.join(parent, name));
    return (
      folders
        .filter(isOurs)
        .map(controlPathIn)
        .find((socket) => existsSync(socket)) ?? null
    );
  } catch {
    // A directory has just disappeared with its talos-tui, or all of them with the user's last session.
    return null;
  }
}

/** A step that runs through the jump host (carry-step.ts). */
export type Carried =
  /** talosctl runs there, and continues if the connection is lost. */
  | {
      readonly mode: 'remote';
      readonly wire: SshTarget;
      /** The name of the step: letters and digits. */
      readonly step: string;
      readonly program: string;
      readonly arguments: readonly string[];
      /** The path of the talosconfig here; null if it is there. */
      readonly talosconfig: string | null;
      /** It reads a file that we have open as descriptor 3: `inputFileOf(step)` there. */
      readonly hasInput?: boolean;
    }
  /** talosctl runs here, and its connections go through there. */
  | {
      readonly mode: 'forward';
      readonly wire: SshTarget;
      readonly program: string;
      readonly arguments: readonly string[];
      /** It reads a file that we have open as descriptor 3. */
      readonly hasInput?: boolean;
    };
