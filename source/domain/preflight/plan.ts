import type { DoctorFinding } from '../doctor/finding.ts';
import type { EtcdSummary } from '../etcd.ts';
import type { Failure } from '../failure.ts';
import type { UpgradeTarget } from '../image-reference.ts';
import type { NodeRecord, Role } from '../node.ts';
import type { ReleaseTable } from '../releases.ts';
import type { SchematicEdit } from '../schematic-change.ts';
import type { Finding, Survey } from './survey.ts';

export type Order = 'controlplanes-first' | 'workers-first';

/** Choices from the user or the configuration. Addresses are as passed to `-n`. */
export interface Choices {
  readonly target: UpgradeTarget;
  readonly order: Order;
  /** The user's own order. Other addresses follow in the computed order. */
  readonly sequence: readonly string[];
  readonly leftOut: readonly string[];
  /** Goes first, whatever its role; null if there is none. */
  readonly canary: string | null;
  /** Blockers that the user overrode by typing the node's name. */
  readonly overrides: readonly Override[];
  /** Drain timeout in seconds. */
  readonly drainTimeout: number;
}

/** No upgrade choices, for code that only needs the cluster as a plan sees it. */
export const noChoices: Choices = {
  target: { version: null, image: null },
  order: 'controlplanes-first',
  sequence: [],
  leftOut: [],
  canary: null,
  overrides: [],
  drainTimeout: 300,
};

/** An overridden blocker: one finding of this check, on this node. */
export interface OverrideOf<Id, Address> {
  readonly check: Id;
  readonly address: Address;
  /** The finding's. Older journals have none: then it covers the whole check. */
  readonly key?: string | undefined;
}

export type Override = OverrideOf<CheckId, string>;

/** The current cluster and everything else a plan depends on. */
export interface PlanInput {
  readonly now: number;
  readonly clusterName: string;
  /** All known nodes of the cluster, as listed. */
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  /** The configured endpoints, and the one in use (null until one has responded). */
  readonly endpoints: readonly string[];
  readonly endpoint: string | null;
  /** All addresses of each machine in discovery; empty if not read yet. */
  readonly memberAddresses: readonly (readonly string[])[];
  readonly roles: readonly string[] | null;
  readonly certificateNotAfter: number | null;
  readonly readOnly: boolean;
  /** True if a single key may not confirm anything. */
  readonly production: boolean;
  /** A failure that prevents every read; null if there is none. */
  readonly trouble: Failure | null;
  /** The problems that the header knows. Missing: only those of each machine count. */
  readonly problems?: readonly DoctorFinding[];
  readonly survey: Survey;
  readonly releases: ReleaseTable;
  readonly choices: Choices;
}

/** One Talos upgrade from one version to the next. */
export interface TalosStep {
  readonly kind: 'talos';
  /** The oldest version running before it. */
  readonly from: string;
  readonly to: string;
  /** Why the step is needed: the latest patch of a minor comes before the next minor. */
  readonly why: 'latest patch' | 'next minor' | 'target';
  /** Set if the step changes the etcd minor: once the last control plane is upgraded, there is no rollback. */
  readonly etcd: { readonly from: string; readonly to: string } | null;
}

/** A Kubernetes upgrade that is required before the next step. */
export interface KubernetesStep {
  readonly kind: 'kubernetes';
  readonly from: string;
  readonly to: string;
  /** Which Talos version requires it, e.g. "Talos v1.12.11 works with Kubernetes 1.30 to 1.35". */
  readonly why: string;
}

export type PathStep = TalosStep | KubernetesStep;

export interface UpgradePath {
  /** Steps in order. The first is planned now, the others later. Empty: everything is at the target. */
  readonly steps: readonly PathStep[];
  /** What blocks the whole path, with remedies. */
  readonly problems: readonly Finding[];
}

/** Which installer image a node gets, and why. */
export interface ImageChoice {
  /** The full reference; null if there is none. */
  readonly image: string | null;
  readonly how: 'given' | 'schematic' | 'stock' | 'empty schematic' | 'none';
  readonly schematicBefore: string | null;
  /** null if the new image has none or it is unknown. */
  readonly schematicAfter: string | null;
  /** Names with versions, e.g. "amd-ucode 20251125". */
  readonly extensions: readonly string[];
  /** What happens to them. */
  readonly extensionsAfter: 'kept' | 'changed' | 'dropped' | 'unknown' | 'none';
  /** What the user changes in its schematic; missing if nothing. */
  readonly edits?: readonly SchematicEdit[];
  /** Additional information, one sentence each. */
  readonly notes: readonly string[];
  readonly refusals: readonly ImageRefusal[];
}

export interface ImageRefusal {
  readonly reason: string;
  readonly remedy: string;
  /** False if it cannot work in any case. */
  readonly canOverride: boolean;
  /** Only if it can be overridden: the key of its finding. */
  readonly key?: string;
}

/** Whether this step upgrades the node. `newer`: it runs something newer than the step's target. */
export type NodePart = 'upgrade' | 'at target' | 'newer' | 'left out' | 'not known';

export interface PlannedCommand {
  /** The configured talosctl program. */
  readonly program: string;
  /** Without `-e`, `-n`, talosconfig and context, as the runner expects it. */
  readonly command: readonly string[];
  readonly endpoint: string;
  readonly node: string;
}

/** The plan for one node in this step. */
export interface NodePlan {
  readonly address: string;
  /** The host name, otherwise the address. */
  readonly name: string;
  readonly role: Role | null;
  readonly part: NodePart;
  /** The running version, and the one after the step; null if unknown. */
  readonly from: string | null;
  readonly to: string | null;
  /** null if the node is not upgraded. */
  readonly image: ImageChoice | null;
  /** null if there is no image or the node is not upgraded. */
  readonly command: PlannedCommand | null;
  /**
   * Why it has this place in the order or is not upgraded, e.g. "etcd leader, goes last of the control planes"; null if
   * there is no reason.
   */
  readonly place: string | null;
  /**
   * What stays available while it is down, one sentence each, e.g. "etcd 2/3, can lose 0". Empty if it is not
   * upgraded.
   */
  readonly meanwhile: readonly string[];
  /** What to type to confirm it. */
  readonly confirmation: 'y' | 'name';
}

/** `skipped`: nothing to check, because no node is upgraded. */
export type CheckStatus = 'reading' | 'passed' | 'warning' | 'blocked' | 'skipped';

/** In display order; docs/dev/checks.md explains each. */
export const checkIds = [
  'nodes',
  'path',
  'kubernetes-range',
  'talosctl',
  'access',
  'certificate',
  'endpoint',
  'cluster-endpoint',
  'stages',
  'other-upgrade',
  'etcd',
  'quorum',
  'api-servers',
  'etcd-version',
  'health',
  'kubernetes',
  'cordons',
  'drain',
  'storage',
  'images',
  'extensions',
  'image-pulled',
  'boot-loader',
  'space',
] as const;

export type CheckId = (typeof checkIds)[number];

/** One preflight check. */
export interface Check {
  readonly id: CheckId;
  readonly title: string;
  readonly status: CheckStatus;
  /** One line: the result, or what is being read. */
  readonly summary: string;
  /** Only while its status is `reading`: what is being read, e.g. "the version of intel". */
  readonly awaits?: string;
  /** What the run takes care of itself. It is no warning, but the JSON lists it among the findings. */
  readonly notes?: readonly Finding[];
  readonly findings: readonly Finding[];
}

/** Everything a run of this step does, in order. */
export interface PlannedStep {
  readonly title: string;
  readonly commands: readonly PlannedCommand[];
}

export interface Plan {
  readonly target: UpgradeTarget;
  readonly path: UpgradePath;
  /** The planned step of the path; null if there is none (Kubernetes comes first, or there is nothing to do). */
  readonly step: TalosStep | null;
  /** Nodes to upgrade, in order; then the others, as listed. */
  readonly nodes: readonly NodePlan[];
  readonly checks: readonly Check[];
  readonly steps: readonly PlannedStep[];
  /** `reading` while the result is still open. */
  readonly verdict: 'reading' | 'ready' | 'blocked' | 'nothing to do';
}
