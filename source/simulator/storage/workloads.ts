import type { FaultName } from '../fault-catalogue.ts';

/** The cluster as the operators see it at one time. Nodes are identified by their Kubernetes names. */
export interface Conditions {
  /** The nodes that store data. */
  readonly hosts: readonly string[];
  readonly up: readonly string[];
  readonly cordoned: readonly string[];
  readonly faults: readonly { readonly name: FaultName; readonly node: string | null }[];
}

export const suffers = ({ faults }: Conditions, name: FaultName, node?: string): boolean =>
  faults.some((one) => one.name === name && (node === undefined || one.node === null || one.node === node));

export const takesPods = ({ up, cordoned }: Conditions, node: string): boolean =>
  up.includes(node) && !cordoned.includes(node);

/** A pod that its controller keeps running. */
export interface Workload {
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

interface Placement {
  /** This is null while the pod is pending. */
  readonly node: string | null;
  /** The number of ticks until the pod is ready. */
  readonly startsIn: number;
  /** The node that the pod's network volume is attached to. */
  readonly attachedTo: string | null;
  /** The number of ticks until the volume detaches from a node that no longer runs the pod. */
  readonly detachesIn: number;
}

/** The key is the pod's ID. A pod without an entry has always run on its `home` node. */
export type Placements = Readonly<Record<string, Placement>>;

const ticks = { start: 2, detach: 3 } as const;

export const getPodPlacement = (all: Placements, { id, home, claim }: Workload): Placement =>
  all[id] ?? { node: home, startsIn: 0, attachedTo: claim ? home : null, detachesIn: ticks.detach };

export const isRunning = (all: Placements, pod: Workload): boolean => getPodPlacement(all, pod).startsIn === 0;

export const restarted = (all: Placements, pod: Workload): Placements => ({
  ...all,
  [pod.id]: { ...getPodPlacement(all, pod), startsIn: ticks.start },
});

/** A volume takes a while to detach from a node, unless that node is down. */
function lingering({ attachedTo, detachesIn }: Placement, { up }: Conditions, isStuck: boolean): string | null {
  return up.includes(attachedTo ?? '') && (isStuck || detachesIn > 0) ? attachedTo : null;
}

/** Simulates one tick of the scheduler, the kubelet and the attach-detach controller. */
export function scheduled(
  before: Placement,
  { home, claim }: Workload,
  now: Conditions,
  { isEvicted, isStuck }: { readonly isEvicted: boolean; readonly isStuck: boolean },
): Placement {
  const isUp = (node: string | null) => node !== null && now.up.includes(node);
  // Kubernetes waits five minutes before it moves pods off a failed node. The simulator moves them at once.
  const leaves = isEvicted || (claim !== undefined && before.node !== null && !isUp(before.node));
  const free = (claim ? now.hosts : [home]).find((one) => takesPods(now, one)) ?? null;
  const node = leaves ? null : (before.node ?? free);
  const isLeftBehind = before.attachedTo !== null && before.attachedTo !== node;
  const attachedTo = isLeftBehind || !claim ? lingering(before, now, isStuck) : node;
  const canStart = isUp(node) && (claim === undefined || attachedTo === node);
  return {
    node,
    attachedTo,
    startsIn: canStart ? Math.max(0, before.startsIn - 1) : ticks.start,
    detachesIn: isLeftBehind ? Math.max(0, before.detachesIn - 1) : ticks.detach,
  };
}

/** The budget applies `rule` to the pods that have these labels. */
export interface Guard {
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
export function application(claim: string, home: string): Workload {
  const labels = { 'app.kubernetes.io/name': parseNamespacedName(claim).name };
  return { id: `${claim}-0`, owner: 'StatefulSet', labels, home, claim };
}

export const getClaimVolumeName = (claim: string): string => `pvc-${claim.replace('/', '-')}`;

/** Kubernetes writes timestamps in whole seconds. */
export const toKubernetesTimestamp = (at: number): string => new Date(at).toISOString().replace(/\.\d+Z$/, 'Z');
