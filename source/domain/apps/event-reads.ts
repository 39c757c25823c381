import { minuteMs, secondMs } from '../base/duration.ts';
import { toWorkloadKey } from '../kubernetes/workload.ts';
import { isRestartingAgain } from './restart-loops.ts';
import type { Application, AppPod } from './types.ts';
import { listPodObjects } from './warnings.ts';

// Decides whose events are read. Several causes are only in Normal events, of which a cluster has too many to list.

/** An object whose events may explain a failure. */
export interface EventSubject {
  /** "KIND NAMESPACE/NAME" */
  readonly key: string;
  /** A new value calls for another read. */
  readonly version: string;
  readonly isReported: boolean;
}

export interface EndedPod {
  readonly id: string;
  readonly at: number;
}

/** Most pods are ready sooner. */
export const usualStartMs = minuteMs;
const rereadMs = { undecided: 30 * secondMs, reported: 2 * minuteMs };
/** If more fail at once, they take turns. */
const limit = { subjects: 6, perMs: 15 * secondMs };

/** Looking for subjects goes through all pods. */
const idleMs = 5 * secondMs;

const isLate = ({ problem, changedAt, createdAt, isFiller }: AppPod, now: number): boolean =>
  problem !== null && !isFiller && now - (changedAt ?? createdAt ?? now) >= usualStartMs;

const maxWaitingPods = 10;

/** Only Normal events show that a pod has got past a warning, so each of these pods has its own read. */
export const listWaitingPods = (pods: readonly AppPod[], downNodes: ReadonlySet<string>): readonly AppPod[] =>
  pods
    .filter(({ phase, isLeaving, node }) => phase === 'Pending' && !isLeaving && !downNodes.has(node))
    .slice(0, maxWaitingPods);

export const listPodSubjects = (pod: AppPod, isReported: boolean): readonly EventSubject[] =>
  listPodObjects(pod).map((key) => ({ key, version: `${pod.uid} ${pod.restarts} ${isReported}`, isReported }));

interface AppSubjectSources {
  readonly key: string;
  readonly pods: readonly AppPod[];
  /** Undefined until it has been assessed. */
  readonly app: Application | undefined;
  readonly downNodes: ReadonlySet<string>;
}

/**
 * Returns one failing pod and those that are late to start, with their claims, or else the owner of missing pods. A
 * node that is down explains its own.
 */
export function listAppSubjects(
  { key, pods, app, downNodes }: AppSubjectSources,
  now: number,
): readonly EventSubject[] {
  const isReported = app?.hasProblem ?? false;
  const candidates = pods.filter(({ node, isLeaving }) => !isLeaving && !downNodes.has(node));
  const pod =
    candidates.find((candidate) => isRestartingAgain(candidate, now)) ??
    candidates.find((candidate) => isLate(candidate, now) || (isReported && candidate.problem !== null));
  if (pod) {
    const late = listWaitingPods(pods, downNodes).filter((waiting) => waiting !== pod && isLate(waiting, now));
    return [pod, ...late].flatMap((subject) => listPodSubjects(subject, isReported));
  }
  const isPodMissing = app && pods.length < app.wanted && now - app.since >= usualStartMs;
  return isPodMissing ? [{ key, version: '', isReported }] : [];
}

/** A pod that exits with 0 when it is evicted leaves the list without being deleted. Only its events say why. */
export const listEndedSubjects = (endedPods: readonly EndedPod[], now: number): readonly EventSubject[] =>
  endedPods
    .filter(({ at }) => now - at < minuteMs)
    .map(({ id, at }) => ({ key: toWorkloadKey('Pod', id), version: String(at), isReported: true }));

/** Paces the reads. */
export class EventReadPlan {
  #reads = new Map<string, { readonly version: string; readonly at: number }>();
  #nextPlanAt = 0;

  /** Returns the keys of the subjects that are due, which then count as read. */
  takeDue(listSubjects: () => readonly EventSubject[], now: number): readonly string[] {
    if (now < this.#nextPlanAt) return [];
    const subjects = new Map(listSubjects().map((subject) => [subject.key, subject]));
    this.#reads = new Map([...this.#reads].filter(([key]) => subjects.has(key)));
    const getReadTime = ({ key, version }: EventSubject): number => {
      const read = this.#reads.get(key);
      return read?.version === version ? read.at : Number.NEGATIVE_INFINITY;
    };
    const due = [...subjects.values()]
      .filter((subject) => now - getReadTime(subject) >= rereadMs[subject.isReported ? 'reported' : 'undecided'])
      .sort((a, b) => getReadTime(a) - getReadTime(b))
      .slice(0, limit.subjects);
    for (const { key, version } of due) this.#reads.set(key, { version, at: now });
    this.#nextPlanAt = now + (due.length > 0 ? limit.perMs : idleMs);
    return due.map(({ key }) => key);
  }

  isFollowed(key: string): boolean {
    return this.#reads.has(key);
  }
}
