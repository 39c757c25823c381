import { minuteMs } from '../base/duration.ts';
import type { PodWarning } from '../tabs/pods.ts';
import { listWaitingPods } from './event-reads.ts';
import type { AppEvidence } from './evidence.ts';
import type { Application, AppPod } from './types.ts';
import { isAboutClaimOf, isAboutPod, isStartFailure } from './warnings.ts';

// Tells an error that Kubernetes states from what is merely slow. No rollout gets past an error, so that ends its grace.

/** An operator may need a moment to create a Secret, and a pipeline to push an image. */
export const errorGraceMs = 2 * minuteMs;

const waitingErrorPattern = /Error$|^(?:InvalidImageName|ErrImage\w+|ImagePullBackOff)$/;

/** These say only that something is not there yet, such as a volume that is being created, or leaves another node. */
const delayPattern =
  /timed out waiting|deadline ?exceeded|code = Aborted|Unable to attach or mount volumes|already exclusively attached|QPS exceeded/i;

/** A program that is still starting refuses the connection, or responds with a server error. */
const wrongProbePattern = /^Readiness probe .*(?:statuscode: 40[0-5]|executable file not found|HTTP response to HTTPS)/;

/** A node that is being drained or rebooted will take pods again. */
const absentNodePattern = /were unschedulable|untolerated taint \{node\.kubernetes\.io\//;

const volumeWaitPattern = /unbound immediate PersistentVolumeClaims|PreBind plugin/;

/** The scheduler may not say which taint, and does not check the rest of a node that has one. */
const taintPattern = /untolerated taint/;

interface PodSurroundings extends Pick<AppEvidence, 'listEvents' | 'downNodes'> {
  /** The pod has been reported already, so a node that has left since then is not what it waits for. */
  readonly isReported: boolean;
}

export const findSchedulerVerdict = ({ warnings }: AppPod): string | undefined =>
  warnings.find(({ held }) => held?.state === 'Pending')?.message;

const isClaimError = ({ reason, message }: PodWarning): boolean =>
  ['FailedBinding', 'ProvisioningFailed'].includes(reason) && !delayPattern.test(message);

function cannotBeScheduled(pod: AppPod, { listEvents, downNodes, isReported }: PodSurroundings): boolean {
  const verdict = findSchedulerVerdict(pod);
  const events = listEvents();
  if (verdict === undefined || volumeWaitPattern.test(verdict))
    return events.some((event) => isAboutClaimOf(pod, event) && isClaimError(event));
  const mayWaitForNode = absentNodePattern.test(verdict) || (downNodes.size > 0 && taintPattern.test(verdict));
  if (mayWaitForNode && !isReported) return false;
  // An autoscaler is adding a node for it.
  return !events.some((event) => isAboutPod(pod, event) && ['TriggeredScaleUp', 'Nominated'].includes(event.reason));
}

/** Whether the kubelet has given an error for this pod since that time or longer, and has still not started it. */
export const hasFailedToStartSince = (pod: AppPod, events: readonly PodWarning[], time: number): boolean =>
  pod.phase === 'Pending' &&
  pod.started === 0 &&
  events.some(
    (event) =>
      isAboutPod(pod, event) && isStartFailure(event) && !delayPattern.test(event.message) && (event.at ?? 0) <= time,
  );

/** Whether Kubernetes says why this pod cannot start, and has had time to get over it. */
export function hasLastingError(pod: AppPod, surroundings: PodSurroundings, now: number): boolean {
  const { problem, failing, createdAt, changedAt, node } = pod;
  if (problem === null || surroundings.downNodes.has(node)) return false;
  if (now - (changedAt ?? createdAt ?? now) < errorGraceMs) return false;
  if (node === '') return cannotBeScheduled(pod, surroundings);
  const { reason = '', message = '' } = failing?.waiting ?? {};
  if (waitingErrorPattern.test(reason)) return !message.includes('QPS exceeded');
  const events = surroundings.listEvents().filter((event) => isAboutPod(pod, event));
  if (failing?.isRunning) {
    const probe = events.findLast((event) => event.reason === 'Unhealthy');
    return wrongProbePattern.test(probe?.message ?? '');
  }
  return hasFailedToStartSince(pod, events, now - minuteMs);
}

/** Whether any of an application's pods has one. Of those that wait, only the ones whose events are read count. */
export function hasPodWithLastingError(evidence: AppEvidence, before: Application | undefined, now: number): boolean {
  const { pods, downNodes, listEvents } = evidence;
  const reported = before?.hasProblem ? before.pods : [];
  const started = pods.filter(({ phase, isLeaving }) => phase !== 'Pending' && !isLeaving);
  return [...listWaitingPods(pods, downNodes), ...started].some((pod) => {
    const isReported = reported.some(({ uid }) => uid === pod.uid);
    return hasLastingError(pod, { downNodes, listEvents, isReported }, now);
  });
}

/** Whether pods were still refused a minute after their owner was created or edited. */
export const isLastingRefusal = ({ reason, lastAt }: PodWarning, since: number): boolean =>
  reason === 'FailedCreate' && (lastAt ?? 0) - since >= minuteMs;

/** An older refusal may have nothing to do with a pod that is missing now. */
const maxRefusalAgeMs = 3 * minuteMs;

/** Whether its controller cannot create pods. Only a Deployment says so in its status. */
export function hasLastingRefusal({ owner, pods, wanted, listEvents }: AppEvidence, now: number): boolean {
  const changedAt = owner?.changedAt ?? now;
  if (!owner || now - changedAt < errorGraceMs) return false;
  if (owner.problem) return owner.isRollingOut;
  const isCurrent = ({ lastAt }: PodWarning): boolean => owner.isRollingOut || now - (lastAt ?? 0) < maxRefusalAgeMs;
  return pods.length < wanted && listEvents().some((event) => isLastingRefusal(event, changedAt) && isCurrent(event));
}
