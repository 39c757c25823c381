import type { Flags } from '../config/settings.ts';
import type { Order } from '../domain/preflight/plan.ts';

/** The practice clusters. */
export const demoNames = ['homelab', 'storage', 'fleet', 'aged', 'bare', '1.14'] as const;

type DemoName = (typeof demoNames)[number];

/** A practice cluster by its name, or one with the nodes of a snapshot: a file that `--json` has printed. */
export type Demo = DemoName | { readonly snapshot: string };

/** The options that every command has, as typed. */
export interface ProgramOptions {
  readonly flags: Flags;
  /** The most paints of new data a second. */
  readonly framesPerSecond: number;
  /** One snapshot instead of the screen; `json` implies it. */
  readonly once: boolean;
  readonly json: boolean;
  /** The practice cluster instead of a real one; null without. */
  readonly demo: Demo | null;
  /** Faults of the practice cluster, as typed. */
  readonly faults: readonly string[];
  readonly debug: boolean;
  /** The command creates the talosconfig if it is missing. */
  readonly createsTalosconfig?: true;
}

/** Which upgrade is wanted, as typed. Nodes are names or addresses. */
export interface WantedUpgrade {
  /** A version, or a minor for its latest patch. */
  readonly to: string | null;
  readonly image: string | null;
  /** Those that are upgraded. None: all. */
  readonly nodes: readonly string[];
  readonly leaveOut: readonly string[];
  readonly canary: string | null;
  /** Null: as configured. */
  readonly order: Order | null;
}

/** Machines to deploy. */
export interface WantedDeployment {
  /** Their addresses. */
  readonly deploy: readonly string[];
  /** The first one replaces a control plane that is dead. */
  readonly replacesControlPlane?: boolean;
}

/** What the screen opens with, if it is not the live view: the upgrade wizard, or a deployment. */
export type FirstPage = { readonly upgrade: WantedUpgrade } | WantedDeployment;
