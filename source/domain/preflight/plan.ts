import type { Advise } from '../advice/steps.ts';
import type { Application } from '../apps/types.ts';
import type { Failure } from '../base/failure.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import type { HostedWorkload } from '../cluster/nodes/hosted.ts';
import type { NodeRecord, NodeRole } from '../cluster/nodes/node.ts';
import type { DoctorFinding } from '../doctor/finding.ts';
import type { ForecastRequest } from '../forecast/interruptions.ts';
import type { UpgradeTarget } from '../talos/image-reference.ts';
import type { ReleaseTable } from '../talos/releases.ts';
import type { SchematicEdit } from '../talos/schematic-change.ts';
import type { CheckId } from './check-list.ts';
import type { Finding, PlanSurvey } from './survey.ts';

export type UpgradeOrder = 'controlplanes-first' | 'workers-first';

export type UpgradeRebootMode = 'default' | 'powercycle';

/** These choices come from the user or the configuration. Addresses are as passed to `-n`. */
export interface UpgradeChoices {
  readonly target: UpgradeTarget;
  readonly order: UpgradeOrder;
  /** The user's own order. Addresses that are not listed follow in the computed order. */
  readonly sequence: readonly string[];
  readonly leftOut: readonly string[];
  /** Set if the user chose some nodes: all that were known then. A node that joins later is left out too. */
  readonly chosenAmong?: readonly string[] | undefined;
  /** The canary node is upgraded first, whatever its role. */
  readonly canary: string | null;
  /** The user overrode these blockers by typing the node's name. */
  readonly overrides: readonly UpgradeOverride[];
  /** The timeout is in seconds. */
  readonly drainTimeout: number;
  /** A node that goes back gets a new installation, even if it could boot its previous one. */
  readonly isInstalling?: boolean | undefined;
  /** The nodes that reboot through their firmware instead of with kexec, by name or address. */
  readonly powercycle?: 'all' | readonly string[] | undefined;
}

/** This placeholder is for code that needs a `PlanInput` but does not plan an upgrade. */
export const defaultUpgradeChoices: UpgradeChoices = {
  target: { version: null, image: null },
  order: 'controlplanes-first',
  sequence: [],
  leftOut: [],
  canary: null,
  overrides: [],
  drainTimeout: 300,
};

/** This identifies an overridden finding by its check, node and key. */
export interface BlockerOverride<Id, Address> {
  readonly check: Id;
  readonly address: Address;
  /** The finding's key. Older journals have none, and the override then covers the whole check. */
  readonly key?: string | undefined;
}

export type UpgradeOverride = BlockerOverride<CheckId, string>;

export interface PlanInput {
  readonly now: number;
  readonly clusterName: string;
  /** All known nodes of the cluster, in list order. */
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  /** The configured endpoints. `endpoint` is the one in use, or null until one has responded. */
  readonly endpoints: readonly string[];
  readonly endpoint: string | null;
  /** If true, talosctl runs here and connects through a jump host. */
  readonly isForwarded?: boolean | undefined;
  /** The jump host, if talosctl runs there. */
  readonly remoteHost?: string | undefined;
  /** The cluster is reached through the talosconfig's `proxy-url`. */
  readonly hasProxyUrl?: boolean | undefined;
  /** Each entry holds all addresses of one machine in discovery. The list is empty until discovery is read. */
  readonly memberAddresses: readonly (readonly string[])[];
  readonly roles: readonly string[] | null;
  readonly certificateNotAfter: number | null;
  readonly readOnly: boolean;
  /** If true, a single key press is not enough to confirm anything. */
  readonly production: boolean;
  /** Set if a failure prevents every read. */
  readonly accessFailure: Failure | null;
  /** The applications that have been failing since an upgrade, whoever ran it. */
  readonly blamedApps?: readonly Application[];
  /** The problems shown in the header. If omitted, only each machine's own problems count. */
  readonly problems?: readonly DoctorFinding[];
  /** As the live view last saw them. Only the guard of advice has these, because an action reads them again. */
  readonly nodeObjects?: readonly KubernetesMachine[];
  readonly advise: Advise;
  readonly survey: PlanSurvey;
  readonly releases: ReleaseTable;
  readonly choices: UpgradeChoices;
  /** Set in the check before a downgrade's rollback, which keeps to the run's plan. */
  readonly isRollbackDrained?: boolean | undefined;
}

export interface TalosUpgradeStep {
  readonly kind: 'talos';
  /** The oldest version that runs before the step, or the newest if the step goes back. */
  readonly from: string;
  readonly to: string;
  /** This says why the step is needed. The latest patch of a minor is installed before the next minor. */
  readonly why: 'latest patch' | 'next minor' | 'target';
  /** Set if the etcd minor changes. Once the last control plane is upgraded, going back needs an etcd downgrade. */
  readonly etcd: { readonly from: string; readonly to: string } | null;
}

/** This Kubernetes upgrade is required before the next Talos step, or follows the last one. */
export interface KubernetesUpgradeStep {
  readonly kind: 'kubernetes';
  readonly from: string;
  readonly to: string;
  /** This says why it is there, e.g. "Talos v1.12.11 works with Kubernetes 1.30 to 1.35". */
  readonly why: string;
}

export type PathStep = TalosUpgradeStep | KubernetesUpgradeStep;

export interface UpgradePath {
  /** Only the first step is planned now. The list is empty if every node is at the target version. */
  readonly steps: readonly PathStep[];
  /** These findings block the whole path. */
  readonly problems: readonly Finding[];
}

export interface ImageChoice {
  /** The full image reference, or null if there is none. */
  readonly image: string | null;
  readonly how: 'given' | 'schematic' | 'stock' | 'empty schematic' | 'none';
  readonly schematicBefore: string | null;
  /** Null if the new image has no schematic or its schematic is unknown. */
  readonly schematicAfter: string | null;
  /** Each entry is a name with a version, e.g. "amd-ucode 20251125". */
  readonly extensions: readonly string[];
  readonly extensionsAfter: 'kept' | 'changed' | 'dropped' | 'unknown' | 'none';
  readonly edits?: readonly SchematicEdit[];
  readonly notes: readonly string[];
  readonly refusals: readonly ImageRefusal[];
}

export interface ImageRefusal {
  readonly reason: string;
  readonly remedy: string;
  /** False if the image cannot possibly work. */
  readonly canOverride: boolean;
  /** The finding's key. It is set only if the refusal can be overridden. */
  readonly key?: string;
}

/** This says whether the step upgrades a node. `newer` means that the node is already past the target. */
export type NodeParticipation = 'upgrade' | 'at target' | 'newer' | 'left out' | 'not known';

export interface PlannedCommand {
  /** The configured talosctl program. */
  readonly program: string;
  /** The arguments omit `-e`, `-n`, talosconfig and context, as the runner expects. */
  readonly command: readonly string[];
  readonly endpoint: string;
  readonly node: string;
  /** If set, these two calls run instead of `command`. They do the same, but leave room for a check between them. */
  readonly parts?: { readonly install: readonly string[]; readonly reboot: readonly string[] } | undefined;
  /** Set if only the run drains the node. */
  readonly drainByRun?: 'all' | undefined;
}

export interface NodePlan {
  readonly address: string;
  /** The host name, or the address if the name is unknown. */
  readonly name: string;
  readonly role: NodeRole | null;
  readonly part: NodeParticipation;
  /** The versions before and after the step. Each is null if it is unknown. */
  readonly from: string | null;
  readonly to: string | null;
  /** Null if the node is not upgraded. */
  readonly image: ImageChoice | null;
  /** Null if there is no image or the node is not upgraded. */
  readonly command: PlannedCommand | null;
  /** The node goes back by booting its other installation, so it needs no image. */
  readonly isRollback?: boolean;
  /** Only for a rollback. */
  readonly isDrainedByRun?: boolean;
  /** This explains the node's position in the order or why it is skipped, e.g. "etcd leader, goes last…". */
  readonly place: string | null;
  /** Each sentence says what stays available while the node is upgraded, e.g. "etcd 2/3, can lose 0". */
  readonly meanwhile: readonly string[];
  readonly forecastRequest?: ForecastRequest | undefined;
  /** What Talos itself runs on the node, and stops with it. Absent if there is nothing. */
  readonly hosted?: readonly HostedWorkload[];
  /** The user confirms the node by typing "y" or its name. */
  readonly confirmation: 'y' | 'name';
}

/** `skipped` means that there is nothing to check because no node is upgraded. */
export type CheckStatus = 'reading' | 'passed' | 'warning' | 'blocked' | 'skipped';

export interface Check {
  readonly id: CheckId;
  readonly title: string;
  readonly status: CheckStatus;
  /** This single line gives the result or says what is being read. */
  readonly summary: string;
  /** While the status is `reading`, this names what is being read, e.g. "the version of intel". */
  readonly awaits?: string;
  /** Notes on things that the run handles itself. They are not warnings, but the JSON lists them as findings. */
  readonly notes?: readonly Finding[];
  readonly findings: readonly Finding[];
}

/** One of the things that a run does, with its commands in order. */
export interface PlannedStep {
  readonly title: string;
  readonly commands: readonly PlannedCommand[];
}

export interface UpgradePlan {
  readonly target: UpgradeTarget;
  readonly path: UpgradePath;
  /** The step being planned, or null if Kubernetes must be upgraded first or there is nothing to do. */
  readonly step: TalosUpgradeStep | null;
  /** The nodes to upgrade come first, in execution order. The others follow in list order. */
  readonly nodes: readonly NodePlan[];
  readonly checks: readonly Check[];
  readonly steps: readonly PlannedStep[];
  /** The verdict is `reading` until the result is known. */
  readonly verdict: 'reading' | 'ready' | 'blocked' | 'nothing to do';
}

export const isTargetSet = ({ version, image }: UpgradeTarget): boolean => version !== null || image !== null;

/** @param chosen - the addresses of the nodes to upgrade; none means all */
export const limitToNodes = (
  chosen: readonly string[],
  all: readonly string[],
): Pick<UpgradeChoices, 'leftOut' | 'chosenAmong'> =>
  chosen.length === 0
    ? { leftOut: [], chosenAmong: undefined }
    : { leftOut: all.filter((address) => !chosen.includes(address)), chosenAmong: all };

export function withNewNodesLeftOut(
  { chosenAmong, ...choices }: UpgradeChoices,
  all: readonly string[],
): UpgradeChoices {
  const joined = all.filter((address) => chosenAmong?.includes(address) === false);
  return { ...choices, leftOut: [...choices.leftOut, ...joined] };
}

/** Excludes the node, or includes it again. An excluded node is no canary. */
export function withNodeToggled(choices: UpgradeChoices, address: string): UpgradeChoices {
  if (choices.chosenAmong?.includes(address) === false)
    return { ...choices, chosenAmong: [...choices.chosenAmong, address] };
  const others = choices.leftOut.filter((leftOut) => leftOut !== address);
  const leftOut = others.length < choices.leftOut.length ? others : [...others, address];
  return { ...choices, leftOut, canary: choices.canary === address ? null : choices.canary };
}
