import type { TalosconfigSearch } from './find-talosconfig.ts';
import type { Config } from './schema.ts';
import type { Talosconfig } from './talosconfig.ts';

/** The flags that affect the settings; undefined if not given. */
export interface Flags {
  readonly config?: string | undefined;
  readonly talosconfig?: string | undefined;
  readonly context?: string | undefined;
  /** Where the context comes from, if not from `--context`. */
  readonly contextBy?: string | undefined;
  readonly nodes?: readonly string[] | undefined;
  readonly endpoints?: readonly string[] | undefined;
  /** The configured nodes and endpoints belong to another context: those of the talosconfig are used. */
  readonly ownAddresses?: boolean | undefined;
  readonly talosctl?: string | undefined;
  readonly readOnly?: boolean | undefined;
  /** "user@host[:port]"; "none" for none. */
  readonly jump?: string | undefined;
  readonly jumpMode?: Config['jumpMode'] | undefined;
  /** The folder with the machine configurations; empty: as configured. */
  readonly folder?: string | undefined;
}

/** A machine through which the cluster is reached. */
export interface JumpSettings {
  /** "user@host", or a Host of the user's ssh configuration. */
  readonly destination: string;
  /** Null: ssh's own setting. */
  readonly port: number | null;
  /** `remote`: talosctl runs there. `forward`: it runs here, and its connections go through there. */
  readonly mode: 'remote' | 'forward';
  /** The user chose no mode: `forward` is used instead if the jump host cannot run talosctl. */
  readonly mayForward?: true;
  /** On the jump host. */
  readonly talosctlPath: string;
  /** On the jump host; null: that of this machine is used there. */
  readonly talosconfig: string | null;
}

/** How and of what the user is notified. */
export interface NotifySettings {
  readonly bell: boolean;
  readonly desktop: Config['notify']['desktop'];
  /** A program and its arguments. */
  readonly command: readonly string[] | null;
  readonly health: boolean;
  readonly questions: boolean;
  /** The least time between two notifications about health, in ms. */
  readonly pause: number;
}

/** The whole configuration, resolved once at the start. All paths are absolute, all times in milliseconds. */
export interface Settings {
  /** The config.json that was read; null when there is none. */
  readonly configFile: string | null;
  /** For the user, one line each. */
  readonly warnings: readonly string[];
  /** Null if there is none: then nothing can be read, and `lookedFor` shows why. */
  readonly talosconfig: Talosconfig | null;
  /** The context in use, for `--context`; null without a talosconfig. */
  readonly context: string | null;
  /** The values for `-e`; not empty unless `talosconfig` is null. */
  readonly endpoints: readonly string[];
  /** The values for `-n`; the cluster may report others. */
  readonly nodes: readonly string[];
  /** `configuration` is config.json or the command line. */
  readonly nodesFrom: 'configuration' | 'talosconfig' | 'none';
  /** A path, or a bare name to be looked up in PATH. */
  readonly talosctlPath: string;
  /** The same for nodes of one Talos minor, by "1.12". */
  readonly talosctlPerMinor: Readonly<Record<string, string>>;
  /** Milliseconds. The keys are those of config.json. */
  readonly poll: Readonly<Config['poll']>;
  readonly readOnly: boolean;
  readonly theme: Config['theme'];
  readonly mouse: boolean;
  /** The context is marked as production: a single key never confirms a change. */
  readonly production: boolean;
  readonly logs: Readonly<Config['logs']>;
  readonly upgrade: {
    /** A version or a minor, as written. */
    readonly to: string | null;
    readonly installerImage: string | null;
    /** A program and its arguments. */
    readonly gateCommand: readonly string[] | null;
    /** How often the gate command is run again before it counts as failed. */
    readonly gateRetries: number;
    /** Seconds to wait between two nodes. */
    readonly soak: number;
    /** Seconds that the workloads of a rebooted node must stay ready. */
    readonly steadyTime: number;
    readonly order: Config['upgrade']['order'];
    /** Seconds, as talosctl takes it. */
    readonly drainTimeout: number;
    /** Additions to the release table. */
    readonly releases: NonNullable<Config['upgrade']['releases']>;
    /** The address of the Image Factory that lists newer releases. */
    readonly imageFactory: string;
    /** The address of Kubernetes' release files, if it is set. */
    readonly kubernetesReleases: string | undefined;
    /** Whether both may be read without a key press. */
    readonly updateReleases: boolean;
  };
  readonly configDirectory: string | null;
  /** A program and its arguments that print the machine configuration of `{node}`. */
  readonly configCommand: readonly string[] | null;
  /** Notifications while the user looks elsewhere; null for none. */
  readonly notify: NotifySettings | null;
  readonly doctor: Config['doctor'];
  readonly jumpHost: JumpSettings | null;
  /** The user's own keys in the live view, by action. */
  readonly keys: Config['keys'];
  /** The roles of the client certificate, as `os:admin`; null when they are not known. */
  readonly roles: readonly string[] | null;
  /** When the client certificate ends, in ms since the epoch; null when it is not known. */
  readonly certificateNotAfter: number | null;
  /** Where there was no talosconfig, in order. */
  readonly lookedFor: readonly TalosconfigSearch[];
}
