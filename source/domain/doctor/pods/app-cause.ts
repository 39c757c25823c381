import { type AdviceStep, lookWithKubectl } from '../../advice/steps.ts';
import type { Application, AppPod } from '../../apps/types.ts';
import { pluralize } from '../../base/count-text.ts';
import { isOfKind, parseWorkloadKey } from '../../kubernetes/workload.ts';
import { withWhatChanged } from '../differences/of-workloads.ts';
import type { FindingEvidenceItem, Remedy } from '../finding.ts';
import { cleanMessage } from '../logs/evidence-line.ts';
import { admitNoCause, admitNoCure } from '../remedies/error-cures.ts';
import { findFailedWebhook, findPodCure, podSecurityPattern } from '../remedies/pod-cures.ts';
import { type AppCause, type AppFacts, findFailingPod, formatOwner, type PodCase, splitPodId } from './app-facts.ts';
import {
  explainCrash,
  explainMemoryKill,
  explainProbeKill,
  explainUnfinishedInit,
  explainUnready,
} from './crash-causes.ts';
import { explainFullVolume } from './full-volumes.ts';
import {
  explainImage,
  explainMissingObject,
  explainMount,
  explainStartError,
  explainUnscheduled,
  withoutPreemption,
} from './start-causes.ts';

/** The first rule that applies wins. What keeps a pod from starting now comes before how it ended last. */
const podRules: readonly ((podCase: PodCase) => AppCause | null)[] = [
  explainImage,
  explainMissingObject,
  explainUnscheduled,
  explainMount,
  explainStartError,
  explainMemoryKill,
  explainFullVolume,
  explainProbeKill,
  explainUnfinishedInit,
  explainUnready,
  explainCrash,
];

function explainPod(podCase: PodCase): AppCause | null {
  for (const rule of podRules) {
    const cause = rule(podCase);
    if (cause) return cause;
  }
  return null;
}

function toOwnerLook({ key }: Application): AdviceStep {
  const { kind, namespace, name } = parseWorkloadKey(key);
  return lookWithKubectl('describe', kind.toLowerCase(), '-n', namespace, name);
}

function explainEviction(app: Application): AppCause | null {
  const { evictedFrom = 'its node', eviction } = app;
  if (!eviction) return null;
  const isOverLimit = /exceeds the (?:total )?limit|exceeded its local/.test(eviction);
  const next = isOverLimit
    ? `Raise the storage limit in ${formatOwner(app)}, or make the pod write less.`
    : `Free what ${evictedFrom} lacks, or give ${formatOwner(app)} requests that fit its use.`;
  return {
    brief: isOverLimit ? 'it exceeds its storage limit' : 'its pod was evicted',
    evidence: [{ label: 'kubelet', text: cleanMessage(eviction) }],
    remedy: { next },
  };
}

/** A Job cannot be edited or started again. */
function adviseNewRun(app: Application): Remedy {
  const { namespace, name } = parseWorkloadKey(app.key);
  if (isOfKind(app.key, 'Job'))
    return { next: 'Delete the Job, create it again, and read the new pod’s log.', steps: [toOwnerLook(app)] };
  return {
    next: 'Run the job again by hand, and read the new pod’s log.',
    steps: [{ action: 'run job', cronJob: { kind: 'CronJob', namespace, name } }],
  };
}

function explainFailedRun(app: Application, ofPod: AppCause | null, { crashErrors }: AppFacts): AppCause {
  const { failedJob, failedPod } = app;
  const ofJob: FindingEvidenceItem = {
    kind: 'object',
    key: 'details',
    label: 'Job',
    text: failedJob ? `${failedJob.name}: ${failedJob.reason}` : app.reason,
  };
  if (failedJob?.reason === 'DeadlineExceeded') {
    const next = `Check what the job waits for. If it only needs longer, raise activeDeadlineSeconds in ${formatOwner(app)}.`;
    return { brief: 'its last run timed out', evidence: [ofJob], remedy: { next, steps: [toOwnerLook(app)] } };
  }
  const evidence = [...(ofPod?.evidence ?? []), ofJob];
  if (ofPod && !failedPod?.isLeaving) return { ...ofPod, evidence };
  // No command may name a pod that is gone.
  if (ofPod?.brief) return { ...ofPod, evidence, remedy: { ...ofPod.remedy, steps: [toOwnerLook(app)] } };
  const newRun = adviseNewRun(app);
  const next = crashErrors.get(failedPod?.id ?? '')?.lines.length
    ? 'The job’s pod is gone, but the report to share has the last error from its log.'
    : `The job’s pods are gone, and so are their logs. ${newRun.next}`;
  return { brief: null, evidence, remedy: { ...newRun, next, isCauseUnknown: true } };
}

function shareRefusal(error: string, namespace: string): Pick<AppCause, 'shared'> {
  if (podSecurityPattern.test(error)) {
    const text = `Pod Security refuses pods in the namespace ${namespace}`;
    return { shared: { name: 'pod-security', key: `pod-security:${namespace}`, error: '', text } };
  }
  const webhook = findFailedWebhook(error);
  if (webhook === undefined) return {};
  const text = `an admission webhook fails for the namespace ${namespace}`;
  return { shared: { name: 'pods', key: `pods:${namespace}`, error: webhook, text } };
}

/** Only a Deployment has its controller's error in its status. */
function explainOwner(app: Application): AppCause {
  const { namespace } = parseWorkloadKey(app.key);
  const isPodMissing = app.pods.length < app.wanted || (app.state === 'up' && !findFailingPod(app));
  const event = app.events?.findLast(({ reason }) => isPodMissing && reason === 'FailedCreate');
  const error = event?.message ?? withoutPreemption(app.reason);
  const cure = findPodCure(error, 'start', { owner: formatOwner(app), namespace });
  const unknown = event ? admitNoCure() : admitNoCause('Check the application’s events.');
  return {
    brief: cure?.brief ?? (event ? 'its pods cannot be created' : null),
    evidence: [{ kind: 'error', label: event ? 'error' : 'status', text: cleanMessage(error) }],
    remedy: { steps: [toOwnerLook(app)], ...(cure?.remedy ?? unknown) },
    ...shareRefusal(error, namespace),
  };
}

function describePod(pod: AppPod): FindingEvidenceItem {
  const { node, restarts, crash } = pod;
  const place = node === '' ? splitPodId(pod).name : `${splitPodId(pod).name} on ${node}`;
  const history = [
    restarts > 0 && pluralize(restarts, 'restart'),
    crash?.exitCode !== undefined && `exit code ${crash.exitCode}`,
    pod.isLeaving && 'deleted',
  ];
  return { kind: 'pod', label: 'pod', text: [place, ...history].filter(Boolean).join(', ') };
}

/** Says why an application fails, from what Kubernetes states about it. Nothing else explains an application. */
export function explainApp(app: Application, facts: AppFacts): AppCause {
  const pod = findFailingPod(app);
  if (pod?.isNodeDown)
    return { brief: null, evidence: [describePod(pod)], remedy: { next: `Bring ${pod.node} back.` } };
  const ofPod = pod ? explainPod({ app, pod, facts }) : null;
  // The successor of an evicted pod often just waits for the node.
  const hasOwnFault = pod?.failing && (pod.failing.exit || ofPod?.brief);
  const eviction = hasOwnFault ? null : explainEviction(app);
  const cause =
    app.trouble === 'failed run' ? explainFailedRun(app, ofPod, facts) : (eviction ?? ofPod ?? explainOwner(app));
  const explained = withWhatChanged(cause, app, facts);
  if (!pod) return explained;
  return { ...explained, evidence: [...explained.evidence, describePod(pod)] };
}
