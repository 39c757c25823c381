import type { Role } from '../node.ts';
import type { Check, OverrideOf, PlannedCommand } from '../preflight/plan.ts';
import type { KubernetesUpgrade } from '../upgrade-k8s/images.ts';

/**
 * `default` boots the new kernel from the running one (kexec); `force` skips the clean shutdown (talosctl 1.12 and
 * newer).
 */
export type RebootMode = 'default' | 'powercycle' | 'force';

type WipeMode = 'all' | 'system-disk' | 'user-disks';

/** Gives nodes a new configuration: on trial first, or with a reboot where Talos needs one. */
export interface ApplyTask {
  readonly kind: 'apply';
  /** The folder of configurations, what the user has edited, or only the images of `upgrade`. */
  readonly source: 'folder' | 'edit' | 'upgrade';
  /** How long a trial lasts unless it is kept, in seconds. */
  readonly trial: number;
  /** Also applies Kubernetes versions, even older ones. */
  readonly kubernetes: boolean;
  /** Also removes what only the node has. Journals of before lack it. */
  readonly removes?: boolean | undefined;
  /** Another Kubernetes version. What runs well is kept without a question, and anything else reverts. */
  readonly upgrade?: KubernetesUpgrade | undefined;
}

/** What to do with each node. */
export type PowerTask =
  | { readonly kind: 'reboot'; readonly mode: RebootMode; readonly drain: boolean }
  /** `force` skips the drain. */
  | { readonly kind: 'shutdown'; readonly force: boolean }
  | { readonly kind: 'rollback' }
  | {
      readonly kind: 'reset';
      /** Cordons, drains and leaves etcd. */
      readonly graceful: boolean;
      /** If false, the machine powers off. */
      readonly reboot: boolean;
      readonly wipeMode: WipeMode;
      /** Labels of system disk partitions, e.g. STATE and EPHEMERAL; empty: the whole disk. */
      readonly labels: readonly string[];
      /** Device paths. Only disks named here are wiped, whatever the mode. */
      readonly userDisks: readonly string[];
      /** Takes an etcd snapshot first if one of the nodes is a control plane. */
      readonly snapshot: boolean;
    }
  | ApplyTask;

/** What has a talosctl command of its own. */
export type PowerCommandTask = Exclude<PowerTask, ApplyTask>;

/** In display order; docs/dev/checks.md explains each. */
export const powerCheckIds = [
  'session',
  'nodes',
  'endpoint',
  'etcd',
  'quorum',
  'api-servers',
  'kubernetes',
  'storage',
  'configuration',
  'wipe',
] as const;

export type PowerCheckId = (typeof powerCheckIds)[number];

export type PowerCheck = Omit<Check, 'id'> & { readonly id: PowerCheckId };

/** A blocker that the user overrode. Its address is null for the whole cluster. */
export type PowerOverride = OverrideOf<PowerCheckId, string | null>;

export interface PowerRequest {
  readonly task: PowerTask;
  /** Marked nodes, each address once. */
  readonly addresses: readonly string[];
  readonly overrides: readonly PowerOverride[];
}

/** What would happen to one node. */
export interface PowerNode {
  readonly address: string;
  /** The host name, otherwise the address. */
  readonly name: string;
  readonly role: Role | null;
  /** The running version; null if unknown. */
  readonly version: string | null;
  /** null if no endpoint reaches the node. */
  readonly command: PlannedCommand | null;
  /**
   * Why it has this place in the order, e.g. "etcd leader, goes last of the control planes"; null if there is no
   * reason.
   */
  readonly place: string | null;
  /** What happens to it, one sentence each: what is wiped, how it ends up, what that means for etcd. */
  readonly does: readonly string[];
  /** What stays available while it is down. */
  readonly meanwhile: readonly string[];
  /** `cluster`: type the name of the cluster, because the cluster is gone afterwards. */
  readonly confirmation: 'y' | 'name' | 'cluster';
}

/** A manual step that remains. */
export interface Afterwards {
  /** The node that makes it necessary; null if it is not about a single node. */
  readonly address: string | null;
  /** A sentence, with the command if there is one. */
  readonly words: string;
}

export interface PowerPlan {
  readonly request: PowerRequest;
  /** In execution order. */
  readonly nodes: readonly PowerNode[];
  readonly checks: readonly PowerCheck[];
  /** What remains to do after the last node. */
  readonly afterwards: readonly Afterwards[];
  readonly verdict: 'reading' | 'ready' | 'blocked' | 'nothing to do';
}

export type Reset = Extract<PowerTask, { readonly kind: 'reset' }>;

type Wiped = Pick<Reset, 'wipeMode' | 'labels'>;

/** True if the system disk's partition with this label is wiped. */
function wipesLabel({ wipeMode, labels }: Wiped, label: string): boolean {
  return wipeMode !== 'user-disks' && (labels.length === 0 || labels.includes(label));
}

/** True if the node's own configuration is wiped, so it no longer belongs to this cluster. */
export const wipesState = (task: Wiped): boolean => wipesLabel(task, 'STATE');

/** True if /var is wiped, with etcd, images and logs. A dedicated ETCD volume (Talos 1.14) has its own label. */
export const wipesEphemeral = (task: Wiped): boolean => wipesLabel(task, 'EPHEMERAL');

/** True if the whole system disk is wiped, including Talos. */
export const wipesTalos = ({ wipeMode, labels }: Wiped): boolean => wipeMode !== 'user-disks' && labels.length === 0;

/** True if the node boots after the reset and rejoins this cluster. */
export function comesBack(task: Wiped & Pick<Reset, 'reboot'>): boolean {
  return task.reboot && !wipesState(task);
}
