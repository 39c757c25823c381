import { minuteMs } from '../base/duration.ts';
import { isOfKind } from '../kubernetes/workload.ts';
import type { AppOwner, AppPod, CustomOwner } from './types.ts';

/** What is remembered of a workload whose owner is not watched, because its pods alone would forget it. */
export interface KeptCount {
  readonly count: number;
  /** The owner's generation when it was last read. */
  readonly generation: number | undefined;
  /** Since when it has had more pods than `count`. */
  readonly exceededSince: number | null;
}

/** A rollout or a live migration has an extra pod for a while. */
const maxSurgeMs = 10 * minuteMs;

const countStaying = (pods: readonly AppPod[]): number => pods.filter(({ isLeaving }) => !isLeaving).length;

/** Pods that leave do not lower the count. Only a change of the owner's spec does. */
export function keepCount(
  before: KeptCount | undefined,
  pods: readonly AppPod[],
  owner: CustomOwner | undefined,
  now: number,
): KeptCount {
  const staying = countStaying(pods);
  const generation = owner?.generation ?? before?.generation;
  const reset = (count: number): KeptCount => ({ count, generation, exceededSince: null });
  if (!before) return reset(staying || pods.length);
  if (before.generation !== undefined && generation !== before.generation)
    return reset(Math.min(before.count, staying));
  if (staying <= before.count) return reset(before.count);
  const exceededSince = before.exceededSince ?? now;
  // Pods that were all created at about the same time are no surge.
  const isStarting = pods.every(({ createdAt }) => createdAt !== null && now - createdAt < minuteMs);
  return isStarting || now - exceededSince >= maxSurgeMs ? reset(staying) : { ...before, generation, exceededSince };
}

/** @param owner - undefined until it has been read */
export function countWantedOfCustom(pods: readonly AppPod[], owner: CustomOwner | undefined, kept: KeptCount): number {
  const staying = countStaying(pods);
  if (owner?.isKindUnknown) return staying || pods.length;
  if (owner?.isRemoved || owner?.isSuspended) return staying;
  // An owner that has all its replicas ready, and never had that many pods, counts something else.
  const isOtherCount = Boolean(owner?.isComplete) && Number(owner?.wanted) > Math.max(kept.count, staying);
  return Math.max(staying, (isOtherCount ? undefined : owner?.wanted) ?? kept.count);
}

/**
 * A DaemonSet wants no pod on a node that is down. Once such a node is tainted, the controller leaves it out as well and
 * calls its pod misscheduled, unless the pod tolerates the taint (pkg/controller/daemon/daemon_controller.go).
 */
function countWantedDaemons(pods: readonly AppPod[], owner: AppOwner, downNodes: ReadonlySet<string>): number {
  const countNodes = (some: readonly AppPod[]): number => new Set(some.map(({ node }) => node)).size;
  const down = countNodes(pods.filter(({ node }) => downNodes.has(node)));
  const live = countNodes(pods.filter(({ node, isLeaving }) => node !== '' && !isLeaving && !downNodes.has(node)));
  return Math.max(live, owner.wanted - Math.max(0, down - (owner.misscheduled ?? 0)));
}

/** For a Deployment, StatefulSet or DaemonSet. If it has been deleted, it wants the pods that stay. */
export function countWantedOfBuiltIn(
  key: string,
  pods: readonly AppPod[],
  owner: AppOwner | undefined,
  downNodes: ReadonlySet<string>,
): number {
  if (!isOfKind(key, 'DaemonSet')) return owner?.wanted ?? countStaying(pods);
  return owner
    ? countWantedDaemons(pods, owner, downNodes)
    : countStaying(pods.filter(({ node }) => !downNodes.has(node)));
}
