import type { SearchedLocation } from './find-talosconfig.ts';
import type { Config } from './schema.ts';
import type { Talosconfig } from './talosconfig.ts';

/** The command-line flags that affect the settings. A flag that was not given is undefined. */
export interface SettingsFlags {
  readonly config?: string | undefined;
  readonly talosconfig?: string | undefined;
  readonly context?: string | undefined;
  /** The start of the fingerprint that the cluster's CA must have. */
  readonly ca?: string | undefined;
  /** Names the origin of `context` for messages, if it is not `--context`. */
  readonly contextOrigin?: string | undefined;
  readonly nodes?: readonly string[] | undefined;
  readonly endpoints?: readonly string[] | undefined;
  /** {@link Settings.configuredContext}, once it is known, so that it cannot change with the talosconfig. */
  readonly configuredContext?: string | undefined;
  /** The context as it was opened. It must still name that cluster. */
  readonly opened?: Talosconfig | undefined;
  readonly talosctl?: string | undefined;
  readonly readOnly?: boolean | undefined;
  /** The value is "user@host[:port]", or "none" to connect directly. */
  readonly jump?: string | undefined;
  readonly jumpMode?: Config['jumpMode'] | undefined;
  /** The folder with the machine configurations. An empty string means the configured folder. */
  readonly folder?: string | undefined;
}

export interface JumpHostSettings {
  /** This is "user@host", or a Host from the user's ssh configuration. */
  readonly destination: string;
  /** If this is null, ssh chooses the port. */
  readonly port: number | null;
  /** With `remote`, talosctl runs on the jump host. With `forward`, it runs locally through a tunnel. */
  readonly mode: 'remote' | 'forward';
  /** Set if the mode is `auto`. The connection may then fall back to `forward` if the jump host cannot run talosctl. */
  readonly mayForward?: true;
  /** The path of talosctl on the jump host. */
  readonly talosctlPath: string;
  /** The path of a talosconfig on the jump host. If it is null, the local talosconfig is used there. */
  readonly talosconfig: string | null;
}

export interface NotifySettings {
  /** If this is null, the bell rings only when no popup can be shown. */
  readonly bell: boolean | null;
  readonly desktop: Config['notify']['desktop'];
  /** The program to run for each notification, followed by its arguments. */
  readonly command: readonly string[] | null;
  readonly health: boolean;
  readonly questions: boolean;
  /** The minimum time between two health notifications, in ms. */
  readonly pause: number;
}

/** The whole configuration, resolved once at start-up. Paths are absolute, and times are in ms unless noted. */
export interface Settings {
  /** The path of the config.json that was read, or null if there is none. */
  readonly configFile: string | null;
  /** Each entry is a one-line message for the user. */
  readonly warnings: readonly string[];
  /** If this is null, nothing can be read from the cluster, and `searched` lists the searched locations. */
  readonly talosconfig: Talosconfig | null;
  /** The context to pass to `--context`, or null if there is no talosconfig. */
  readonly context: string | null;
  /** The context that config.json's `nodes`, `endpoints` and `configDirectory` are for, or '' if there is none. */
  readonly configuredContext: string;
  /** The values for `-e`. The list is empty only if `talosconfig` is null. */
  readonly endpoints: readonly string[];
  /** The values for `-n`. The cluster may report further nodes. */
  readonly nodes: readonly string[];
  /** `configuration` means config.json or the command line. */
  readonly nodesFrom: 'configuration' | 'talosconfig' | 'none';
  /** Set if a label selector has chosen `nodes` and could not judge some machine. It says which. */
  readonly selectionGap?: string;
  /** A path, or a bare name to look up in PATH. */
  readonly talosctlPath: string;
  /** Overrides `talosctlPath` for nodes of a Talos minor version. The keys look like "1.12". */
  readonly talosctlPerMinor: Readonly<Record<string, string>>;
  /** The keys are the same as in config.json, but the values are in milliseconds. */
  readonly poll: Readonly<Config['poll']>;
  readonly readOnly: boolean;
  readonly theme: Config['theme'];
  readonly mouse: boolean;
  /** In a context that is marked as production, a single key press never confirms a change. */
  readonly production: boolean;
  readonly logs: Readonly<Config['logs']>;
  /** config/schema.ts describes each key, with its unit. */
  readonly upgrade: Readonly<Omit<Config['upgrade'], 'to' | 'installerImage' | 'gateCommand' | 'releases'>> & {
    /** A full or minor version, as it is written in config.json. */
    readonly to: string | null;
    readonly installerImage: string | null;
    /** The program to run between nodes, followed by its arguments. */
    readonly gateCommand: readonly string[] | null;
    /** These releases are added to the built-in release table. */
    readonly releases: NonNullable<Config['upgrade']['releases']>;
  };
  readonly configDirectory: string | null;
  /** Whom the folder was named for: this cluster, with `--folder` or under `contexts`, or only `configuredContext`. */
  readonly folderNamedFor?: 'this cluster' | 'another cluster';
  /** The program that prints the machine configuration of `{node}`, followed by its arguments. */
  readonly configCommand: readonly string[] | null;
  readonly notify: NotifySettings;
  readonly doctor: Config['doctor'];
  readonly jumpHost: JumpHostSettings | null;
  /** The user's custom keys for the live view, by action. */
  readonly keys: Config['keys'];
  /** The roles of the client certificate, e.g. `os:admin`, or null if they are unknown. */
  readonly roles: readonly string[] | null;
  /** The expiry time of the client certificate in ms since the epoch, or null if it is unknown. */
  readonly certificateNotAfter: number | null;
  /** The locations that were searched for a talosconfig without success, in order. */
  readonly searched: readonly SearchedLocation[];
}
