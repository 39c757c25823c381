import { type AdviceStep, lookWithKubectl } from '../../advice/steps.ts';
import { findSchedulerVerdict } from '../../apps/stated-errors.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import type { FindingEvidenceItem, Remedy } from '../finding.ts';
import { admitNoCure, admitNoPullCure } from '../remedies/error-cures.ts';
import { findPodCure, type PodStage } from '../remedies/pod-cures.ts';
import {
  type AppCause,
  findClaimEvent,
  findPodEvent,
  formatOwner,
  type PodCase,
  type SharedFault,
  splitPodId,
  toCurePlace,
  withClaimNames,
} from './app-facts.ts';

// Explains a pod whose containers have not started.

export function toPodLook({ pod }: Pick<PodCase, 'pod'>): AdviceStep {
  const { namespace, name } = splitPodId(pod);
  return lookWithKubectl('describe', 'pod', '-n', namespace, name);
}

const toClaimEvidence = ({ pod }: PodCase): readonly FindingEvidenceItem[] =>
  pod.claims ? [{ kind: 'object', label: 'claim', text: pod.claims.join(', ') }] : [];

/** Pods with the same fault differ in their names, IDs and addresses. */
export const withoutNames = (error: string): string => error.replace(/"[^"\s]*"|\S*\d\S*/g, '');

const shareStartError = (reason: string, error: string): SharedFault => ({
  name: 'pods',
  key: `pods:stuck starting:${reason}`,
  error: withoutNames(error),
});

/** Looks the error up in the table of cures. */
function explainError(podCase: PodCase, error: string, stage: PodStage, brief: string, unknown: Remedy) {
  const cure = findPodCure(error, stage, toCurePlace(podCase));
  return { brief: cure?.brief ?? brief, remedy: { steps: [toPodLook(podCase)], ...(cure?.remedy ?? unknown) } };
}

/** An image without a host is on Docker Hub. */
const getRegistry = (image: string): string => /^[^/]*[.:][^/]*(?=\/)/.exec(image)?.[0] ?? 'docker.io';

export function explainImage(podCase: PodCase): AppCause | null {
  const { waiting, image = '' } = podCase.pod.failing ?? {};
  if (!waiting?.reason.includes('Image')) return null;
  // While it backs off, an older kubelet keeps the error only in an event.
  const event = findPodEvent(podCase, ({ message }) => message.includes('Failed to pull image'));
  const whole = withClaimNames(event?.message ?? (waiting.message || waiting.reason), podCase);
  // Each layer of the error names the image again.
  const error = whole.replace(/^.*(?:image|reference) "[^"]+": /, '');
  const { namespace } = splitPodId(podCase.pod);
  return {
    ...explainError(podCase, `${waiting.reason} ${whole}`, 'pull', 'its image cannot be pulled', admitNoPullCure()),
    evidence: [
      { kind: 'object', label: 'image', text: image },
      { kind: 'error', label: 'error', text: error },
    ],
    shared: {
      name: 'image-pull',
      key: `image-pull:${namespace}`,
      // A kubelet that only says that it backs off shows no error to compare.
      error: event || whole !== error ? getRegistry(image) : image,
      text: `images cannot be pulled in the namespace ${namespace}`,
    },
  };
}

const missingObjectPattern = /(secret|configmap) "([^"]+)" not found/;
const missingKeyPattern = /couldn't find key (\S+) in (Secret|ConfigMap) [^/\s]+\/(\S+)/;

export function explainMissingObject(podCase: PodCase): AppCause | null {
  const { app, pod } = podCase;
  const event = pod.failing ? undefined : findPodEvent(podCase, ({ reason }) => reason === 'FailedMount');
  const error = event?.message ?? pod.failing?.waiting?.message ?? '';
  const { namespace } = splitPodId(pod);
  const [, resource, name] = missingObjectPattern.exec(error) ?? [];
  if (resource && name) {
    const kind = resource === 'secret' ? 'Secret' : 'ConfigMap';
    return {
      brief: `a ${kind} is missing`,
      evidence: [{ kind: 'object', label: 'missing', text: `${kind} ${namespace}/${name}` }],
      remedy: {
        next: `Create the missing ${kind}, or correct its name in ${formatOwner(app)}. If an operator creates it, check that operator.`,
        steps: [lookWithKubectl('get', resource, '-n', namespace)],
      },
    };
  }
  const [, key, kind, holder] = missingKeyPattern.exec(error) ?? [];
  if (!key || !kind || !holder) return null;
  return {
    brief: `a key is missing in its ${kind}`,
    evidence: [{ kind: 'object', label: 'missing', text: `the key ${key} in ${kind} ${namespace}/${holder}` }],
    remedy: {
      next: `Add the missing key to the ${kind}, or correct its name in ${formatOwner(app)}.`,
      steps: [lookWithKubectl('describe', kind.toLowerCase(), '-n', namespace, holder)],
    },
  };
}

const claimVerdictPattern = /persistentvolumeclaim|persistent volumes to bind|PreBind plugin "VolumeBinding"/i;

export function explainUnscheduled(podCase: PodCase): AppCause | null {
  const { pod } = podCase;
  // The scheduler says nothing while it waits for a volume to be provisioned.
  const verdict = findSchedulerVerdict(pod) ?? (pod.node === '' ? findClaimEvent(podCase)?.message : undefined);
  if (verdict === undefined) return null;
  const message = withoutPreemption(verdict);
  const isAboutClaim = findSchedulerVerdict(pod) === undefined || claimVerdictPattern.test(message);
  const event = isAboutClaim ? findClaimEvent(podCase) : undefined;
  const evidence: readonly FindingEvidenceItem[] = [
    ...(isAboutClaim ? toClaimEvidence(podCase) : []),
    event
      ? { kind: 'error', label: 'error', text: withClaimNames(event.message, podCase) }
      : { kind: 'error', label: 'scheduler', text: message },
  ];
  const unknown = admitNoCure('Check the pod’s selector, affinity, tolerations and requests.');
  const error = event && findPodCure(event.message, 'start') ? event.message : message;
  return {
    ...explainError(
      podCase,
      error,
      'start',
      isAboutClaim ? 'its claim has no volume' : 'no node fits its pod',
      unknown,
    ),
    evidence,
    shared: {
      name: 'pods',
      key: 'pods:stuck in Pending:FailedScheduling',
      // The scheduler says the same of every claim that has no volume.
      error: isAboutClaim ? (event?.message ?? pod.id) : message,
    },
  };
}

/** The scheduler adds at length that evicting other pods would not help. */
export const withoutPreemption = (message: string): string =>
  message.replace(/\. (?:no new claims to deallocate, )?preemption: .*/, '');

const volumeReasons = ['FailedAttachVolume', 'FailedMount', 'FailedMapVolume'];

const isAboutVolume = ({ reason }: PodWarning): boolean => volumeReasons.includes(reason);

/** The kubelet repeats this for as long as it waits, whatever the cause. */
const isMountTimeout = (message: string): boolean => message.includes('Unable to attach or mount volumes');

export function explainMount(podCase: PodCase): AppCause | null {
  if (podCase.pod.failing) return null;
  const event =
    findPodEvent(podCase, (warning) => isAboutVolume(warning) && !isMountTimeout(warning.message)) ??
    findPodEvent(podCase, isAboutVolume);
  if (!event) return null;
  const { app, pod } = podCase;
  const unknown = admitNoCure(
    pod.claims
      ? 'Check that the volume’s storage is reachable, and the storage driver’s pod on the node.'
      : `Check the volume in ${formatOwner(app)}, and that its source exists.`,
  );
  return {
    ...explainError(podCase, event.message, 'start', 'its volume does not mount', unknown),
    evidence: [
      ...toClaimEvidence(podCase),
      { kind: 'error', label: 'error', text: withClaimNames(event.message, podCase) },
    ],
    shared: shareStartError(event.reason, event.message),
  };
}

/** Covers a sandbox or container that the runtime cannot create, or a command that it cannot start. */
export function explainStartError(podCase: PodCase): AppCause | null {
  const { failing } = podCase.pod;
  const event = failing ? undefined : findPodEvent(podCase, ({ reason }) => reason === 'FailedCreatePodSandBox');
  const isWaiting = failing?.waiting && failing.waiting.reason !== 'CrashLoopBackOff';
  const startError = failing?.exit?.reason === 'StartError' ? failing.exit.message : undefined;
  const error = event?.message ?? (isWaiting ? failing.waiting?.message : startError);
  if (!error) return null;
  const advice = event
    ? 'Check the CNI’s pod on the node.'
    : 'Check the container’s command, mounts and securityContext.';
  return {
    ...explainError(podCase, error, 'start', `its ${event ? 'pod' : 'container'} cannot start`, admitNoCure(advice)),
    evidence: [{ kind: 'error', label: 'error', text: withClaimNames(error, podCase) }],
    shared: shareStartError(event?.reason ?? '', error),
  };
}
