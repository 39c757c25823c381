import type { PowerCheckId } from '../preflight/check-list.ts';
import type { BlockerOverride, Check, NodePlan, PlannedCommand } from '../preflight/plan.ts';
import type { TalosSwitch } from '../preflight/validation.ts';
import type { KubernetesUpgrade } from '../upgrade-k8s/images.ts';

/** `default` boots the new kernel with kexec. `force` skips the clean shutdown and needs talosctl 1.12+. */
export type RebootMode = 'default' | 'powercycle' | 'force';

type WipeMode = 'all' | 'system-disk' | 'user-disks';

/** Applies a new configuration to nodes, on trial first, or with a reboot if Talos needs one. */
export interface ApplyTask {
  readonly kind: 'apply';
  /** The change comes from the configuration folder, from the user's edit, or from the images of `upgrade`. */
  readonly source: 'folder' | 'edit' | 'upgrade';
  /** The trial reverts after this many seconds unless it is confirmed. */
  readonly trial: number;
  /** If true, changes of Kubernetes versions are applied too, even downgrades. */
  readonly kubernetes: boolean;
  /** If true, settings that exist only on the node are removed. Older journals lack this field. */
  readonly removes?: boolean | undefined;
  /** Set for a Kubernetes upgrade. A healthy result is kept without asking; any other is reverted. */
  readonly upgrade?: KubernetesUpgrade | undefined;
}

export type PowerTask =
  | { readonly kind: 'reboot'; readonly mode: RebootMode; readonly drain: boolean }
  /** `force` skips the drain. */
  | { readonly kind: 'shutdown'; readonly force: boolean }
  | {
      readonly kind: 'rollback';
      /** Whether the run saves an etcd snapshot first. Only a run's plan has it, and older journals lack it. */
      readonly snapshot?: boolean | undefined;
      /** Whether the run drains the node. Only a downgrade's plan has it, and older journals lack it. */
      readonly drain?: boolean | undefined;
    }
  | {
      readonly kind: 'reset';
      /** If true, the node is cordoned and drained, and leaves etcd. */
      readonly graceful: boolean;
      /** If false, the machine powers off. */
      readonly reboot: boolean;
      readonly wipeMode: WipeMode;
      /** These are labels of system disk partitions, e.g. STATE. An empty list means the whole disk. */
      readonly labels: readonly string[];
      /** These are device paths. A user disk is wiped only if it is listed here, whatever the mode. */
      readonly userDisks: readonly string[];
      /** If true, an etcd snapshot is taken first when one of the nodes is a control plane. */
      readonly snapshot: boolean;
    }
  | ApplyTask;

/** These tasks each map to a single talosctl command. */
export type PowerCommandTask = Exclude<PowerTask, ApplyTask>;

export type PowerCheck = Omit<Check, 'id'> & { readonly id: PowerCheckId };

/** A blocker that the user overrode. Its address is null if it concerns the whole cluster. */
export type PowerOverride = BlockerOverride<PowerCheckId, string | null>;

export interface PowerRequest {
  readonly task: PowerTask;
  /** The addresses of the marked nodes, without duplicates. */
  readonly addresses: readonly string[];
  readonly overrides: readonly PowerOverride[];
  /** Set by a run that will not drain first, which a part of its nodes does not show. */
  readonly isDrainLeftToTalos?: boolean;
}

export interface PowerNodePlan
  extends Pick<NodePlan, 'address' | 'name' | 'role' | 'place' | 'meanwhile' | 'forecastRequest' | 'hosted'> {
  /** The running Talos version, or null if it is unknown. */
  readonly version: string | null;
  /** The version that a rollback is expected to boot, if that is known. */
  readonly rollbackVersion?: string | undefined;
  /** What a rollback has to validate. */
  readonly versionChange?: TalosSwitch;
  /** Null if no endpoint reaches the node. */
  readonly command: PlannedCommand | null;
  /** Each sentence describes one effect: what is wiped, the node's final state, or the impact on etcd. */
  readonly does: readonly string[];
  /** With `cluster`, the user must type the cluster's name, because the task destroys the cluster. */
  readonly confirmation: 'y' | 'name' | 'cluster';
}

/** The user must carry out this step by hand after the run. */
export interface FollowUpStep {
  /** The node that makes the step necessary, or null if no single node does. */
  readonly address: string | null;
  /** This sentence describes the step and includes its command, if there is one. */
  readonly words: string;
}

export interface PowerPlan {
  readonly request: PowerRequest;
  /** The nodes are in execution order. */
  readonly nodes: readonly PowerNodePlan[];
  readonly checks: readonly PowerCheck[];
  readonly afterwards: readonly FollowUpStep[];
  readonly verdict: 'reading' | 'ready' | 'blocked' | 'nothing to do';
}

export type ResetTask = Extract<PowerTask, { readonly kind: 'reset' }>;

type WipeScope = Pick<ResetTask, 'wipeMode' | 'labels'>;

function isPartitionWiped({ wipeMode, labels }: WipeScope, label: string): boolean {
  return wipeMode !== 'user-disks' && (labels.length === 0 || labels.includes(label));
}

/** STATE holds the node's configuration. Without it, the node no longer belongs to the cluster. */
export const isStateWiped = (task: WipeScope): boolean => isPartitionWiped(task, 'STATE');

/** EPHEMERAL is /var, with etcd, images and logs. A dedicated ETCD volume (Talos 1.14) has its own label. */
export const isEphemeralWiped = (task: WipeScope): boolean => isPartitionWiped(task, 'EPHEMERAL');

export const isSystemDiskWiped = ({ wipeMode, labels }: WipeScope): boolean =>
  wipeMode !== 'user-disks' && labels.length === 0;

export function isRejoiningAfterReset(task: WipeScope & Pick<ResetTask, 'reboot'>): boolean {
  return task.reboot && !isStateWiped(task);
}
