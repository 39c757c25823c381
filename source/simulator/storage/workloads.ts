import type { FaultName } from '../cluster/fault-catalogue.ts';

/** The cluster as the operators see it at one time. Nodes are identified by their Kubernetes names. */
export interface ClusterConditions {
  /** The nodes that store data. */
  readonly hosts: readonly string[];
  readonly up: readonly string[];
  readonly cordoned: readonly string[];
  readonly faults: readonly { readonly name: FaultName; readonly node: string | null }[];
}

export const hasStorageFault = ({ faults }: ClusterConditions, name: FaultName, node?: string): boolean =>
  faults.some((fault) => fault.name === name && (node === undefined || fault.node === null || fault.node === node));

export const canSchedulePods = ({ up, cordoned }: ClusterConditions, node: string): boolean =>
  up.includes(node) && !cordoned.includes(node);

export interface WorkloadPod {
  /** The format is `NAMESPACE/NAME`. */
  readonly id: string;
  readonly owner: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The node on which the pod first runs. */
  readonly home: string;
  /** The `NAMESPACE/NAME` of the pod's network volume. A pod without one can only run on its `home` node. */
  readonly claim?: string;
  readonly graceSeconds?: number;
}

interface PodPlacement {
  /** How often the pod was replaced by a new one of the same name. */
  readonly replacements: number;
  /** Null while the pod is pending. */
  readonly node: string | null;
  /** The number of ticks until the pod is ready. */
  readonly startsIn: number;
  /** The node that the pod's network volume is attached to. */
  readonly attachedTo: string | null;
  /** The number of ticks until the volume detaches from a node that no longer runs the pod. */
  readonly detachesIn: number;
}

/** The key is the pod's ID. A pod without an entry has always run on its `home` node. */
export type PlacementsByPod = Readonly<Record<string, PodPlacement>>;

const durationsInTicks = { start: 2, detach: 3 } as const;

export const getPodPlacement = (all: PlacementsByPod, { id, home, claim }: WorkloadPod): PodPlacement =>
  all[id] ?? {
    replacements: 0,
    node: home,
    startsIn: 0,
    attachedTo: claim ? home : null,
    detachesIn: durationsInTicks.detach,
  };

export const isWorkloadRunning = (all: PlacementsByPod, pod: WorkloadPod): boolean =>
  getPodPlacement(all, pod).startsIn === 0;

export const withPodRestarted = (all: PlacementsByPod, pod: WorkloadPod): PlacementsByPod => ({
  ...all,
  [pod.id]: { ...getPodPlacement(all, pod), startsIn: durationsInTicks.start },
});

/** A volume takes a while to detach from a node, unless that node is down. */
function findLingeringAttachment(
  { attachedTo, detachesIn }: PodPlacement,
  { up }: ClusterConditions,
  isStuck: boolean,
): string | null {
  return up.includes(attachedTo ?? '') && (isStuck || detachesIn > 0) ? attachedTo : null;
}

/** Simulates one tick of the scheduler, the kubelet and the attach-detach controller. */
export function advancePlacement(
  before: PodPlacement,
  { home, claim }: WorkloadPod,
  conditions: ClusterConditions,
  { isEvicted, isStuck }: { readonly isEvicted: boolean; readonly isStuck: boolean },
): PodPlacement {
  const isUp = (node: string | null) => node !== null && conditions.up.includes(node);
  // Kubernetes waits five minutes before it moves pods off a failed node. The simulator moves them at once.
  const leaves = isEvicted || (claim !== undefined && before.node !== null && !isUp(before.node));
  const free = (claim ? conditions.hosts : [home]).find((placedOn) => canSchedulePods(conditions, placedOn)) ?? null;
  const node = leaves ? null : (before.node ?? free);
  const isLeftBehind = before.attachedTo !== null && before.attachedTo !== node;
  const attachedTo = isLeftBehind || !claim ? findLingeringAttachment(before, conditions, isStuck) : node;
  const canStart = isUp(node) && (claim === undefined || attachedTo === node);
  return {
    replacements: before.replacements + Number(leaves),
    node,
    attachedTo,
    startsIn: canStart ? Math.max(0, before.startsIn - 1) : durationsInTicks.start,
    detachesIn: isLeftBehind ? Math.max(0, before.detachesIn - 1) : durationsInTicks.detach,
  };
}

/** The budget applies `rule` to the pods that have these labels. */
export interface SimulatedBudget {
  /** The format is `NAMESPACE/NAME`. */
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly rule: { readonly minAvailable: number } | { readonly maxUnavailable: number };
}

export function parseNamespacedName(id: string): { readonly namespace: string; readonly name: string } {
  const [namespace = '', name = ''] = id.split('/');
  return { namespace, name };
}

/** Returns the application pod that uses a network volume. */
export function buildApplicationPod(claim: string, home: string): WorkloadPod {
  const labels = { 'app.kubernetes.io/name': parseNamespacedName(claim).name };
  return { id: `${claim}-0`, owner: 'StatefulSet', labels, home, claim };
}

export const getClaimVolumeName = (claim: string): string => `pvc-${claim.replace('/', '-')}`;

/** Kubernetes writes timestamps in whole seconds. */
export const toKubernetesTimestamp = (at: number): string => new Date(at).toISOString().replace(/\.\d+Z$/, 'Z');
