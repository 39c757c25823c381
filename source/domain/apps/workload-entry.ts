import { minuteMs } from '../base/duration.ts';
import type { Eviction } from './evidence.ts';
import type { Application, AppOwner, AppPod, CustomOwner, RecordedFailure, SeenImage } from './types.ts';
import type { KeptCount } from './wanted.ts';

/** What is kept about one workload between two assessments. */
export interface WorkloadEntry {
  readonly pods: Map<string, AppPod>;
  owner?: AppOwner | undefined;
  /** Set if its owner is not watched. */
  custom?: { readonly api: string | undefined; owner?: CustomOwner; kept?: KeptCount };
  /** When it last wanted fewer pods than before. */
  loweredAt?: number;
  refusal: string | null;
  /** The latest eviction since it was last up. */
  evicted?: (Eviction & { readonly node: string }) | undefined;
  evictions: readonly Eviction[];
  images: readonly SeenImage[];
  failures: readonly RecordedFailure[];
}

const maxKeptEvictions = 50;

export function noteEvictions(entry: WorkloadEntry, added: readonly Eviction[]): void {
  entry.evictions = [...entry.evictions, ...added].sort((a, b) => a.at - b.at).slice(-maxKeptEvictions);
}

export function noteFinishedPod(entry: WorkloadEntry, before: AppPod | undefined, pod: AppPod, now: number): void {
  if (pod.isEvicted) {
    const eviction = { pod: pod.id, at: pod.changedAt ?? pod.createdAt ?? now, message: pod.problem ?? '' };
    if (eviction.at >= (entry.evicted?.at ?? 0)) entry.evicted = { ...eviction, node: pod.node };
    noteEvictions(entry, [eviction]);
  }
  if (before?.phase === 'Pending' && !pod.isLeaving) entry.refusal = `${pod.node} refuses its pods: ${pod.problem}`;
}

/** An evicted pod stays listed for a long time. One that ended this long before a failure has not begun it. */
const maxEvictionLeadMs = 10 * minuteMs;

/** Forgets an eviction once the application is up again, unless another is likely. */
export function settleEviction(entry: WorkloadEntry, app: Application): Pick<Application, 'evictedFrom' | 'eviction'> {
  const { evicted } = entry;
  const isOver = app.state === 'up' && app.eviction === undefined;
  if (isOver) entry.evicted = undefined;
  if (isOver || !evicted || app.since - evicted.at > maxEvictionLeadMs) return {};
  return { evictedFrom: evicted.node, eviction: app.eviction ?? evicted.message };
}

export const getSeenImages = (
  { images }: WorkloadEntry,
  { hasProblem }: Application,
): Pick<Application, 'seenImages'> => (hasProblem ? { seenImages: images } : {});

export function getOwnerTimes({ owner, custom }: WorkloadEntry): Pick<Application, 'changedAt' | 'unavailableSince'> {
  const changedAt = (custom?.owner ?? owner)?.changedAt;
  return {
    ...(changedAt && { changedAt }),
    ...(owner?.unavailableSince && { unavailableSince: owner.unavailableSince }),
  };
}
