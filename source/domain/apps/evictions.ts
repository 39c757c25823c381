import { minuteMs, secondMs } from '../base/duration.ts';
import { parseWorkloadKey } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { Eviction } from './evidence.ts';
import { stableRunMs } from './restart-loops.ts';

// The successor of an evicted pod is ready within seconds, so no outage lasts. Evictions count like crashes instead.

const minEvictionsOfProblem = 3;
/** Replicas that are evicted together count once. */
const minGapMs = 15 * secondMs;
/** A pod's status shows an eviction only after its containers have stopped. */
const sameEvictionMs = 45 * secondMs;
/** The kubelet measures volumes only about once a minute. */
const minRecoveryMs = 2.5 * minuteMs;

const podSuffixes: Readonly<Record<string, RegExp>> = {
  Deployment: /-[^aeiouy-]{5,10}-[a-z\d]{5}$/,
  DaemonSet: /-[^aeiouy-]{5}$/,
  StatefulSet: /-\d+$/,
};

/** A pod that exits with 0 when it is evicted counts as succeeded. The record has none of those, but an event names it. */
export function listEvictionsInEvents(key: string, events: readonly PodWarning[]): readonly Eviction[] {
  const { kind, namespace, name } = parseWorkloadKey(key);
  const suffix = podSuffixes[kind];
  return events
    .filter((event) => suffix && event.namespace === namespace && event.object.replace(suffix, '') === `Pod/${name}`)
    .map(({ object, lastAt, message }) => ({ pod: object.replace('Pod', namespace), at: lastAt ?? 0, message }));
}

/** The kubelet also says "Evicted" of a pod that it has never admitted. */
const hasRun = ({ message }: Eviction): boolean => !message.includes('had condition');

function listSuccessive(evictions: readonly Eviction[]): readonly Eviction[] {
  const successive: Eviction[] = [];
  for (const eviction of evictions.toSorted((a, b) => a.at - b.at)) {
    const isSame = ({ pod, at }: Eviction): boolean =>
      eviction.at - at < (pod === eviction.pod ? sameEvictionMs : minGapMs);
    if (!successive.some(isSame)) successive.push(eviction);
  }
  return successive;
}

/** Returns the last eviction if another is likely. @param changedAt - when the workload was last edited */
export function findRecurringEviction(all: readonly Eviction[], changedAt: number, now: number): Eviction | undefined {
  const successive = listSuccessive(all.filter(hasRun));
  const first = successive.at(-minEvictionsOfProblem);
  const last = successive.at(-1);
  if (!first || !last || last.at - first.at > stableRunMs || changedAt > last.at) return undefined;
  return now - last.at < Math.max(minRecoveryMs, last.at - first.at) ? last : undefined;
}
