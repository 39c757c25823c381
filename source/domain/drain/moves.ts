import type { ServiceSlice } from '../apps/types.ts';
import { getKeptForecast } from '../forecast/forecast.ts';
import type { ForecastRequest } from '../forecast/interruptions.ts';
import { getPlacementLookup } from '../forecast/lookup.ts';
import type { Placement, PlacementPod } from '../forecast/placement.ts';
import { templateHashLabel } from '../kubernetes/drain-marks.ts';
import type { WorkloadRef } from '../kubernetes/workload.ts';
import { parseWorkloadKey } from '../kubernetes/workload.ts';
import type { ReleasedPod } from './temporary-changes.ts';

export interface PodToRelease extends ReleasedPod {
  readonly deploymentUid: string;
}

/** Returns nothing for a pod that cannot be released. */
export function toPodToRelease({ name, workload, labels, surge }: PlacementPod): readonly PodToRelease[] {
  const hash = labels[templateHashLabel];
  return hash && surge?.deploymentUid
    ? [{ name, workload: workload.key, hash, deploymentUid: surge.deploymentUid }]
    : [];
}

/** Lists one pod of each Deployment that starts first, as any strategy with a surge allows one more. */
export function listPodsToRelease(placement: Placement, node: string): readonly PodToRelease[] {
  const pods = getPlacementLookup(placement).listPodsOn(node);
  return getKeptForecast(placement, node).flatMap(({ key, startsFirst }) => {
    const pod = startsFirst && pods.find(({ workload, isTerminating }) => workload.key === key && !isTerminating);
    return pod ? toPodToRelease(pod) : [];
  });
}

/** Whether a drain of this node has to be ours, because another would evict these pods at once. */
export const hasPodsToReplace = (placement: Placement | undefined, node: string | null): boolean =>
  placement !== undefined &&
  node !== null &&
  (placement.pods.some((pod) => pod.node === node && pod.releasedHash && !pod.isTerminating) ||
    listPodsToRelease(placement, node).length > 0);

/** What a plan says of its drains, if any pod may start first. */
export function describeStartFirst(
  nodes: readonly { readonly forecastRequest?: ForecastRequest | undefined }[],
): readonly string[] {
  const placement = nodes.find(({ forecastRequest }) => forecastRequest && forecastRequest.evicted !== 'none')
    ?.forecastRequest?.placement;
  return placement?.pods.some(({ surge }) => surge?.blocker === null)
    ? [
        'Applications stay up if they can, because their new pods start first. This needs temporary pod labels and node taints.',
      ]
    : [];
}

/**
 * Names the pods on a node that may be sent to the preferred nodes. A taint outweighs the scheduler's wish to spread
 * replicas, so each needs a preferred node of its own, with room and without a replica.
 */
export function listPodsToSteer(placement: Placement, node: string, preferred: readonly string[]): readonly string[] {
  const lookup = getPlacementLookup(placement);
  // A drain waits for each one's successor, which a Job may not start.
  const leaving = lookup
    .listPodsOn(node)
    .filter((pod) => pod.hasOwner && !pod.isDaemon && !pod.isTerminating && pod.workload.kind !== 'Job');
  const isPreferred = new Set(preferred);
  function hasFreeNodes(pod: PlacementPod): boolean {
    const replicas = (lookup.podsByWorkload.get(pod.workload.key) ?? []).filter(({ isTerminating }) => !isTerminating);
    const taken = new Set(replicas.map((placementPod) => placementPod.node));
    const free = lookup
      .listRoomy(pod)
      .filter(({ name, isReady, isCordoned }) => isPreferred.has(name) && isReady && !isCordoned && !taken.has(name));
    return free.length >= replicas.filter((placementPod) => placementPod.node === node).length;
  }
  return leaving.filter(hasFreeNodes).map(({ name }) => name);
}

/** What a drain waits for. */
export interface MoveQuery {
  readonly workloads: readonly WorkloadRef[];
  /** "NAMESPACE/NAME". Null for all in the workloads' namespaces. */
  readonly services: readonly string[] | null;
}

/** @param slices - as they were before the pods were released; undefined if they could not be read */
export function toRetireQuery(released: readonly ReleasedPod[], slices: Placement['slices']): MoveQuery {
  const names = new Set(released.map(({ name }) => name));
  const own = slices?.filter(({ endpoints }) => endpoints.some(({ pod }) => names.has(pod)));
  return {
    workloads: released.map(({ workload }) => parseWorkloadKey(workload)),
    services: own?.flatMap(({ service }) => service ?? []) ?? null,
  };
}

/** At least what the query has named. */
export interface MoveReading {
  readonly pods: readonly PlacementPod[];
  readonly slices: readonly ServiceSlice[];
  /** By their workload keys. */
  readonly deployments: ReadonlyMap<string, { readonly replicas: number; readonly minReadySeconds: number }>;
}

const countPlaced = (pods: readonly PlacementPod[], key: string, from: string): number =>
  pods.filter(({ workload, node, isTerminating }) => workload.key === key && node && node !== from && !isTerminating)
    .length;

/** Whether the scheduler has found a node for the successor of each of these pods. */
export function areSuccessorsScheduled(before: Placement, now: MoveReading, moved: readonly string[]): boolean {
  const pods = before.pods.filter(({ name }) => moved.includes(name));
  return [...Map.groupBy(pods, ({ workload }) => workload.key)].every(([key, own]) => {
    const from = own[0]?.node ?? '';
    return countPlaced(now.pods, key, from) >= countPlaced(before.pods, key, from) + own.length;
  });
}

export const isStillRunning = ({ pods }: MoveReading, { name }: ReleasedPod): boolean =>
  pods.some((pod) => pod.name === name && !pod.isTerminating);

/** The Deployment's own pods. */
export const listSiblings = ({ pods }: MoveReading, old: ReleasedPod): readonly PlacementPod[] =>
  pods.filter(
    ({ name, workload, isTerminating, releasedHash }) =>
      workload.key === old.workload && name !== old.name && !isTerminating && !releasedHash,
  );

/** Says why the old pod must stay, or returns null if its Deployment is complete without it. */
export function findReasonToStay(reading: MoveReading, old: ReleasedPod): string | null {
  const { slices, deployments } = reading;
  const { replicas = 0 } = deployments.get(old.workload) ?? {};
  const own = listSiblings(reading, old);
  const ready = own.filter(({ isReady }) => isReady).map(({ name }) => name);
  if (own.length < replicas) return 'not created yet';
  if (ready.length < replicas) return own.some(({ node }) => node === null) ? 'not scheduled' : 'not ready';
  for (const [service, some] of Map.groupBy(slices, (slice) => slice.service)) {
    const serving = new Set(
      some.flatMap(({ endpoints }) => endpoints.flatMap((endpoint) => (endpoint.isReady ? endpoint.pod : []))),
    );
    const isMissing = serving.has(old.name) && ready.filter((name) => serving.has(name)).length < replicas;
    if (service !== null && isMissing) return `not in the Service ${service} yet`;
  }
  return null;
}
