import type { SettingsFlags } from '../config/settings.ts';
import type { UpgradeOrder, UpgradeRebootMode } from '../domain/preflight/plan.ts';

/** The names of the built-in practice clusters. */
export const demoNames = ['homelab', 'storage', 'pools', 'fleet', 'aged', 'bare', '1.14', '1.15'] as const;

type DemoName = (typeof demoNames)[number];

/** Selects a built-in practice cluster, or one built from a snapshot file that `--json` printed. */
export type DemoChoice = DemoName | { readonly snapshot: string };

/** These options are common to all commands, and hold the values as typed. */
export interface ProgramOptions {
  readonly flags: SettingsFlags;
  /** New data is painted at most this many times a second. */
  readonly framesPerSecond: number;
  /** Prints one snapshot instead of opening the screen. `json` implies this. */
  readonly once: boolean;
  readonly json: boolean;
  /** Selects a practice cluster. This is null for a real cluster. */
  readonly demo: DemoChoice | null;
  /** The faults to inject into the practice cluster, as typed. */
  readonly faults: readonly string[];
  readonly debug: boolean;
  readonly createsTalosconfig?: true;
  /** Set if `--context` names several. `flags.context` is then the first. */
  readonly contexts?: readonly string[];
  /** Other clusters are read beside this one, so its warnings name it, and nobody can type a password for it. */
  readonly isOneOfSeveral?: true;
}

/** Holds the command-line options that select nodes, by name or address. */
export interface NodeArgs {
  /** Lists the nodes to upgrade. An empty list means all nodes. */
  readonly nodes: readonly string[];
  readonly leaveOut: readonly string[];
  readonly canary: string | null;
  /** If this is null, the configured order is used. */
  readonly order: UpgradeOrder | null;
  /** If set, this overrides the configuration for every node. */
  readonly rebootMode?: UpgradeRebootMode | undefined;
}

/** Holds the upgrade options as typed. Nodes are given by name or address. */
export interface UpgradeArgs extends NodeArgs {
  /** A full version, or a minor version that stands for its latest patch. */
  readonly to: string | null;
  readonly image: string | null;
}

export interface DeployArguments {
  /** Lists the addresses of the machines to deploy. */
  readonly deploy: readonly string[];
  /** If true, the first machine replaces a dead control plane. */
  readonly replacesControlPlane?: boolean;
}

/** The screen can open on the upgrade wizard or a deployment instead of the live view. */
export type FirstPage = { readonly upgrade: UpgradeArgs } | DeployArguments;
