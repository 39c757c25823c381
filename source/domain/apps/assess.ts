import { formatNameList } from '../base/count-text.ts';
import { minuteMs } from '../base/duration.ts';
import { findRecurringEviction } from './evictions.ts';
import type { AppEvidence } from './evidence.ts';
import { findRecurringExit, withoutOldExit } from './restart-loops.ts';
import { listStillServingPods } from './services.ts';
import { hasLastingRefusal, hasPodWithLastingError } from './stated-errors.ts';
import type { Application, AppPeriod, AppPod, PodCrash, RecordedFailure } from './types.ts';

const maxKeptPerApp = 50;
/** A pod usually moves or restarts sooner. */
const graceMs = minuteMs;
/** A Deployment's default `progressDeadlineSeconds`. */
const rolloutGraceMs = 10 * minuteMs;
/** An exit's time moves a little with our estimate of the cluster's clock. */
const sameExitMs = 5000;
const minFailuresOfProblem = 3;
const nodeDownProblem = 'its node is down';

/** The kubelet reports one exit twice: as the state, and after the restart as the last state. */
function isNewCrash(before: AppPod, crash: PodCrash, restarts: number): boolean {
  if (crash.container !== before.crash?.container || crash.at - before.crash.at > sameExitMs) return true;
  return before.problem === null && restarts > before.restarts;
}

/** Returns the workload's failures after this change of a pod. A failed probe and the crash that follows it count once. */
export function noteFailure(
  all: readonly RecordedFailure[],
  before: AppPod | undefined,
  pod: AppPod,
  now: number,
): readonly RecordedFailure[] {
  const { id, node, crash, restarts } = pod;
  const add = (failure: Omit<RecordedFailure, 'pod' | 'node'>) =>
    [...all, { ...failure, pod: id, node }].slice(-maxKeptPerApp);
  if (before?.uid !== pod.uid) {
    return crash ? add({ at: crash.at, crash: crash.reason, exitCode: crash.exitCode, readyMs: 0 }) : all;
  }
  const reason = crash && isNewCrash(before, crash, restarts) ? crash.reason : null;
  const exitCode = reason === null ? undefined : crash?.exitCode;
  if (before.problem === null)
    return reason || pod.problem
      ? add({ at: now, crash: reason, exitCode, readyMs: now - (before.changedAt ?? now) })
      : all;
  if (reason === null) return all;
  const last = all.findLast((failure) => failure.pod === id);
  if (last?.crash !== null) return add({ at: now, crash: reason, exitCode, readyMs: 0 });
  return all.map((failure) => (failure === last ? { ...failure, crash: reason, exitCode } : failure));
}

/** What began before we looked is dated by its pods. */
function estimateStart(pods: readonly AppPod[], now: number): number {
  const times = pods.flatMap(({ changedAt, createdAt }) => changedAt ?? createdAt ?? []);
  return times.length === 0 ? now : Math.min(now, Math.max(...times));
}

/** Each new pod that becomes ready is progress. */
const getLastProgressAt = (pods: readonly AppPod[]): number =>
  Math.max(
    0,
    ...pods.map(({ problem, restarts, changedAt }) => (problem === null && restarts === 0 && changedAt) || 0),
  );

/** A DaemonSet counts its last pod as updated before that is ready. */
function isStillRollingOut({ owner }: AppEvidence, state: Application['state'], before?: Application): boolean {
  if (owner?.isRollingOut) return true;
  return state !== 'up' && before?.isRollingOut === true && !before.hasProblem && !owner?.isPastDeadline;
}

function hasAppProblem(
  app: Omit<Application, 'hasProblem'>,
  evidence: AppEvidence,
  before: Application | undefined,
  now: number,
): boolean {
  const { state, since, pods, failures, isRollingOut } = app;
  if (state === 'up') return app.reason !== '';
  if (app.isFiller) return false;
  const keepsFailing =
    pods.some(({ isInCrashLoop }) => isInCrashLoop) ||
    hasPodWithLastingError(evidence, before, now) ||
    failures.filter(({ at }) => now - at < rolloutGraceMs).length >= minFailuresOfProblem;
  if (keepsFailing || evidence.owner?.problem || hasLastingRefusal(evidence, now)) return true;
  return isRollingOut ? now - Math.max(since, getLastProgressAt(pods)) >= rolloutGraceMs : now - since >= graceMs;
}

const areFillers = (pods: readonly AppPod[]): boolean => pods.length > 0 && pods.every(({ isFiller }) => isFiller);

/** Enough old pods are ready, but the new ones do not come up. */
function isRolloutStuck(
  evidence: AppEvidence,
  failing: readonly AppPod[],
  before: Application | undefined,
  now: number,
): boolean {
  const { owner, downNodes } = evidence;
  const isLate = ({ isInCrashLoop, changedAt, createdAt }: AppPod): boolean =>
    isInCrashLoop || (Boolean(owner?.isRollingOut) && now - (changedAt ?? createdAt ?? now) >= rolloutGraceMs);
  if (areFillers(failing)) return false;
  return (
    Boolean(owner?.isPastDeadline) ||
    hasLastingRefusal(evidence, now) ||
    hasPodWithLastingError(evidence, before, now) ||
    failing.some((pod) => !downNodes.has(pod.node) && isLate(pod))
  );
}

function describeEmptyServices(names: readonly string[]): string {
  const list = formatNameList(names.map((name) => name.slice(name.indexOf('/') + 1)));
  return names.length === 1 ? `Service ${list} has no ready endpoint` : `Services ${list} have no ready endpoint`;
}

function extendPeriods(
  before: Application | undefined,
  state: Application['state'],
  { pods, failures }: AppEvidence,
  now: number,
): readonly AppPeriod[] {
  const { periods = [] } = before ?? {};
  const last = periods.at(-1);
  if (last?.state === state) return periods;
  const failing = pods.filter(({ problem }) => problem !== null);
  if (!last) return [{ state, since: state === 'up' ? now : estimateStart(failing, now) }];
  return [
    ...periods,
    { state, since: now, isDisrupted: last.state !== 'not seen' && failures === before?.failures },
  ].slice(-maxKeptPerApp);
}

function getState(ready: number, { wanted, emptyServices }: AppEvidence): Application['state'] {
  if (emptyServices.length > 0) return 'down';
  return ready >= wanted ? 'up' : ready > 0 ? 'short' : 'down';
}

/**
 * Whether any pod takes requests, which is what a run times. Unlike the state, it counts a terminating pod that still
 * serves, and leaves Services to be timed apart.
 * @param silentNode - one that is known to be away, although Kubernetes has not noticed yet
 */
export const isAppServed = (
  { wanted, pods, stillServingOn = [] }: Application,
  silentNode: string | false | null,
): boolean =>
  wanted === 0 ||
  [...pods.flatMap(({ problem, node }) => (problem === null ? node : [])), ...stillServingOn].some(
    (node) => node !== silentNode,
  );

/** Why an application is not up. @param cause - what its pods or its owner say */
function describeShortage(
  { pods, wanted, emptyServices, downNodes }: AppEvidence,
  ready: number,
  cause: string,
): string {
  if (emptyServices.length > 0 && ready > 0) return describeEmptyServices(emptyServices);
  const leaving = pods.find(({ isLeaving }) => isLeaving);
  const missing = wanted - pods.length;
  if (cause || !leaving) return cause || (missing > 1 ? `${missing} pods are missing` : 'a pod is missing');
  return downNodes.has(leaving.node) ? nodeDownProblem : 'its pod is terminating';
}

function assessState(evidence: AppEvidence, before: Application | undefined, now: number): Application {
  const { key, owner, wanted, emptyServices, downNodes, failures, refusal } = evidence;
  const pods = evidence.pods
    .filter(({ isLeaving }) => !isLeaving)
    .map((pod) =>
      downNodes.has(pod.node) ? { ...pod, problem: nodeDownProblem, isNodeDown: true as const } : withoutOldExit(pod),
    );
  const failing = pods.filter(({ problem }) => problem !== null);
  const ready = pods.length - failing.length;
  const state = getState(ready, evidence);
  const periods = extendPeriods(before, state, evidence, now);
  const worst = failing.find(({ isInCrashLoop }) => isInCrashLoop) ?? failing[0];
  const cause = refusal || worst?.problem || owner?.problem || '';
  const isFiller = state !== 'up' && pods.length >= wanted && areFillers(failing);
  const isReplacing = pods.some(({ releasedHash }) => releasedHash);
  const stillServingOn = listStillServingPods(evidence.pods, evidence.services).map(({ node }) => node);

  function describeReason(): string {
    if (isFiller) return 'waits for spare room';
    if (state !== 'up') return describeShortage(evidence, ready, cause);
    const what = isReplacing ? 'its new pod fails' : 'rollout is stuck';
    return isRolloutStuck(evidence, failing, before, now) ? `${what}: ${cause || 'ProgressDeadlineExceeded'}` : '';
  }

  const app = {
    key,
    state,
    since: before?.state === state ? before.since : (periods.at(-1)?.since ?? now),
    ready,
    wanted,
    reason: describeReason(),
    node: (worst ?? pods[0] ?? evidence.pods[0])?.node || before?.node || '',
    isRollingOut: isStillRollingOut(evidence, state, before),
    isFiller,
    services: evidence.services,
    emptyServices,
    ...(stillServingOn.length > 0 && { stillServingOn }),
    refusal: state === 'up' && !isReplacing ? null : refusal,
    pods,
    periods,
    failures,
  } as const;
  return withAppProblem(app, evidence, before, now);
}

/** Being up between two crashes or evictions is no recovery. */
function withAppProblem(
  app: Omit<Application, 'hasProblem'>,
  evidence: AppEvidence,
  before: Application | undefined,
  now: number,
): Application {
  const eviction = findRecurringEviction(evidence.evictions, evidence.owner?.changedAt ?? 0, now);
  const troubled = { ...app, hasProblem: true, ...(eviction && { eviction: eviction.message }) };
  if (hasAppProblem(app, evidence, before, now)) return troubled;
  const exit = findRecurringExit(evidence, before, now);
  if (!exit && !eviction) return { ...app, hasProblem: false };
  if (app.state !== 'up') return troubled;
  if (!exit) return { ...troubled, trouble: 'between evictions', reason: 'its pods keep being evicted' };
  return { ...troubled, trouble: 'between crashes', reason: `restarted after ${exit.exit}`, node: exit.node };
}

/** Whether something is wrong with it, even if that is not worth reporting yet. */
export const isUnwell = ({ state, hasProblem, pods }: Application): boolean =>
  state !== 'up' || hasProblem || pods.some(({ problem }) => problem !== null);

export function assessApp(evidence: AppEvidence, before: Application | undefined, now: number): Application {
  const app = assessState(evidence, before, now);
  if (!isUnwell(app)) return app;
  const events = evidence.listEvents();
  return {
    ...app,
    ...(app.hasProblem && { problemSince: before?.problemSince ?? now }),
    ...(events.length > 0 && { events }),
  };
}
