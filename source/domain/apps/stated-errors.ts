import { minuteMs } from '../base/duration.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { AppEvidence } from './assess.ts';
import type { AppPod } from './types.ts';

// No rollout gets past these errors, so they end its grace.

/** An operator may need a moment to create a Secret, and a pipeline to push an image. */
const specErrorGraceMs = 2 * minuteMs;
/** A volume, a node or the pod network may take this long to become available. */
const startErrorGraceMs = 5 * minuteMs;

const specErrorPattern = /^(?:CreateContainerConfigError|InvalidImageName|ErrImage\w+|ImagePullBackOff)$/;

const isFailureOf = ({ id }: AppPod, { namespace, object, reason }: PodWarning): boolean =>
  object.replace('Pod', namespace) === id && /^Failed(?:Mount|AttachVolume|MapVolume|CreatePod\w+)$/.test(reason);

/** Whether Kubernetes says why this pod cannot start, and has had time to get over it. */
export function hasLastingError(pod: AppPod, evidence: AppEvidence, now: number): boolean {
  if (pod.problem === null) return false;
  const waiting = pod.failing?.waiting?.reason ?? '';
  const ageMs = now - (pod.createdAt ?? now);
  if (specErrorPattern.test(waiting)) return ageMs >= specErrorGraceMs;
  if (pod.phase !== 'Pending' || ageMs < startErrorGraceMs) return false;
  if (waiting.endsWith('Error') || pod.warnings.some(({ held }) => held?.state === 'Pending')) return true;
  return pod.started === 0 && evidence.listEvents().some((event) => isFailureOf(pod, event));
}

/** Whether its controller cannot create pods. Only a Deployment says so in its status. */
export function hasLastingRefusal({ owner, pods, wanted, listEvents }: AppEvidence, now: number): boolean {
  const changedAt = owner?.changedAt ?? now;
  if (now - changedAt < specErrorGraceMs) return false;
  if (owner?.problem) return owner.isRollingOut;
  const isRefusal = ({ reason, lastAt }: PodWarning): boolean =>
    reason === 'FailedCreate' && (lastAt ?? 0) - changedAt >= minuteMs;
  return owner?.isRollingOut === true && pods.length < wanted && listEvents().some(isRefusal);
}
