import { minuteMs } from '../duration.ts';
import type { Application, AppOwner, AppPeriod, AppPod, Setback } from './types.ts';

/** Everything that is known of one workload at this moment. */
export interface AppEvidence {
  readonly key: string;
  readonly pods: readonly AppPod[];
  readonly owner: AppOwner | undefined;
  readonly refusal: string | null;
  readonly setbacks: readonly Setback[];
  readonly downNodes: ReadonlySet<string>;
}

const maxKeptPerApp = 50;
/** A pod usually moves or restarts sooner. */
const graceMs = minuteMs;
/** A Deployment's default `progressDeadlineSeconds`. */
const rolloutGraceMs = 10 * minuteMs;
const minSetbacksOfTrouble = 3;

/** Returns the workload's setbacks after this change of a pod. A failed probe and the crash that follows it count once. */
export function noteSetback(
  all: readonly Setback[],
  before: AppPod | undefined,
  pod: AppPod,
  now: number,
): readonly Setback[] {
  const { id, node, crash, restarts, createdAt } = pod;
  const add = (one: Omit<Setback, 'pod' | 'node'>) => [...all, { ...one, pod: id, node }].slice(-maxKeptPerApp);
  if (before?.uid !== pod.uid) {
    if (!crash || createdAt === null) return all;
    return add({ at: crash.at, crash: crash.reason, readyMs: 0, meanGapMs: (now - createdAt) / Math.max(1, restarts) });
  }
  // The kubelet reports one exit twice: as the state, and after the restart as the last state.
  const isNewCrash =
    crash && (crash.container !== before.crash?.container || (before.problem === null && restarts > before.restarts));
  const reason = isNewCrash ? crash.reason : null;
  if (before.problem === null)
    return reason || pod.problem ? add({ at: now, crash: reason, readyMs: now - (before.changedAt ?? now) }) : all;
  if (reason === null) return all;
  const last = all.findLast((one) => one.pod === id);
  if (last?.crash !== null) return add({ at: now, crash: reason, readyMs: 0 });
  return all.map((one) => (one === last ? { ...one, crash: reason } : one));
}

/** An operator's own kind is not watched, so it wants the pods that it has. A DaemonSet wants none on a node that is down. */
function countWanted({ key, pods, owner, downNodes }: AppEvidence): number {
  const wanted = owner?.wanted ?? pods.length;
  return key.startsWith('DaemonSet ')
    ? Math.max(0, wanted - pods.filter(({ node }) => downNodes.has(node)).length)
    : wanted;
}

/** What began before we looked is dated by its pods. */
function estimateStart(pods: readonly AppPod[], now: number): number {
  const times = pods.flatMap(({ changedAt, createdAt }) => changedAt ?? createdAt ?? []);
  return times.length === 0 ? now : Math.min(now, Math.max(...times));
}

function isAppTroubled(
  { state, since, pods, setbacks, isRollingOut }: Omit<Application, 'isTroubled'>,
  now: number,
): boolean {
  if (state === 'up') return false;
  const keepsFailing =
    pods.some(({ isInCrashLoop }) => isInCrashLoop) ||
    setbacks.filter(({ at }) => now - at < rolloutGraceMs).length >= minSetbacksOfTrouble;
  return keepsFailing || now - since >= (isRollingOut ? rolloutGraceMs : graceMs);
}

function extendPeriods(
  before: Application | undefined,
  state: Application['state'],
  { pods, setbacks }: AppEvidence,
  now: number,
): readonly AppPeriod[] {
  const { periods = [] } = before ?? {};
  const last = periods.at(-1);
  if (last?.state === state) return periods;
  const failing = pods.filter(({ problem }) => problem !== null);
  if (!last) return [{ state, since: state === 'up' ? now : estimateStart(failing, now) }];
  return [
    ...periods,
    { state, since: now, isDisplaced: last.state !== 'not seen' && setbacks === before?.setbacks },
  ].slice(-maxKeptPerApp);
}

export function assessApp(evidence: AppEvidence, before: Application | undefined, now: number): Application {
  const { key, owner, downNodes, setbacks, refusal } = evidence;
  const pods = evidence.pods
    .filter(({ isLeaving }) => !isLeaving)
    .map((pod) => (downNodes.has(pod.node) ? { ...pod, problem: 'its node is down' } : pod));
  const failing = pods.filter(({ problem }) => problem !== null);
  const [ready, wanted] = [pods.length - failing.length, countWanted({ ...evidence, pods })];
  const state = ready >= wanted ? 'up' : ready > 0 ? 'short' : 'down';
  const periods = extendPeriods(before, state, evidence, now);
  const telling = failing.find(({ isInCrashLoop }) => isInCrashLoop) ?? failing[0];
  const reason = [refusal, telling?.problem, owner?.problem].find(Boolean) ?? 'a pod is missing';
  const app = {
    key,
    state,
    since: before?.state === state ? before.since : (periods.at(-1)?.since ?? now),
    ready,
    wanted,
    reason: state === 'up' ? '' : reason,
    node: (telling ?? pods[0])?.node || before?.node || '',
    isRollingOut: owner?.isRollingOut ?? false,
    refusal: state === 'up' ? null : refusal,
    pods,
    periods,
    setbacks,
  } as const;
  return { ...app, isTroubled: isAppTroubled(app, now) || (state !== 'up' && Boolean(owner?.problem)) };
}
