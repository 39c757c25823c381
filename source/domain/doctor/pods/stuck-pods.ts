import { lookWithKubectl } from '../../advice/steps.ts';
import { isWaitingBecauseOf, type NodePressure } from '../../apps/pressure.ts';
import { withDetails } from '../../base/sentence.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { type Findings, getEarliestTime, type Remedy } from '../finding.ts';
import { asLongerDetails } from '../finding-facts.ts';
import { getControlPlaneComponent } from '../kubernetes/static-pods.ts';
import { cleanMessage } from '../logs/evidence-line.ts';
import { isHarmlessMessage } from '../logs/harmless-messages.ts';
import { admitNoCause, admitNoCure, admitNoPullCure, getPressureCure } from '../remedies/error-cures.ts';
import { findPodCure } from '../remedies/pod-cures.ts';
import { describeLastExit, isBetweenCrashes } from './pod-failure.ts';
import { withoutNames } from './start-causes.ts';
import {
  getWorkloadName,
  isAboutSystemPod,
  isPlatformFailure,
  isPodCrashLooping,
  isSystemPod,
  podStartTimeoutMs,
} from './system-pods.ts';

// Reports what belongs to no application: single pods, those of Jobs, and those that are being deleted.

type StuckState = 'crashing' | 'not ready' | 'stuck starting' | 'stuck in Pending' | 'stuck in Terminating';

const hasStarted = (state: StuckState): boolean => state === 'crashing' || state === 'not ready';

interface StuckPod {
  readonly id: string;
  readonly node: string;
  readonly state: StuckState;
  readonly since: number | null;
  /** The reason of the pod's last event, or OOMKilled. It is empty if there is neither. */
  readonly reason: string;
  readonly message: string;
  readonly isPulling: boolean;
  /** False for system pods, which have their own findings. */
  readonly isApplication: boolean;
  /** The pressure that keeps it waiting, if any. */
  readonly pressure: NodePressure | undefined;
}

const isPullError = ({ reason }: PodWarning): boolean => reason.includes('Image');

const getPodId = ({ namespace, object }: PodWarning): string => object.replace('Pod', namespace);

/** Returns the failure state of a pod whose containers have started, or null if it is not failing. */
function getStartedPodState(pod: NonNullable<PodWarning['pod']>, now: number): StuckState | null {
  const { id, isReady, running, lastExit } = pod;
  if (isBetweenCrashes(pod, now) || (!isReady && !running && isPodCrashLooping(pod))) return 'crashing';
  const isLate = !isReady && (running ? now - running.since >= podStartTimeoutMs : (lastExit?.code ?? 0) !== 0);
  return isLate && !getControlPlaneComponent(id) ? 'not ready' : null;
}

function getStuckState(warning: PodWarning, now: number): StuckState | null {
  const { pod, held, at } = warning;
  const isLate = at !== null && now - at >= podStartTimeoutMs;
  if (pod && isPullError(warning)) return isLate && !getControlPlaneComponent(pod.id) ? 'stuck starting' : null;
  const failure = pod && getStartedPodState(pod, now);
  if (failure !== 'crashing' && !isLate) return null;
  if (failure) return isAboutSystemPod(warning) ? null : failure;
  return held ? `stuck in ${held.state}` : getUnstartedState(warning);
}

function getUnstartedState(warning: PodWarning): StuckState | null {
  const { pod, reason } = warning;
  // If its container has an error of its own, the finding about the system pod quotes it.
  if (isAboutSystemPod(warning) && reason !== '' && reason !== 'ContainerCreating') return null;
  return pod && !pod.lastExit && pod.waiting && reason !== 'PodInitializing' ? 'stuck starting' : null;
}

function describePodStatus({ pod, message }: PodWarning, state: StuckState): string {
  if (state === 'not ready' && pod?.running) return 'it is running, but fails its readiness probe';
  return pod?.lastExit ? (pod.lastExit.startError ?? describeLastExit(pod)) : (pod?.waiting ?? message);
}

function findStuckPods(
  warnings: readonly PodWarning[],
  now: number,
  pressures: readonly NodePressure[],
): readonly StuckPod[] {
  const byPod = Map.groupBy(
    warnings.filter(({ object }) => object.startsWith('Pod/')),
    getPodId,
  );
  return [...byPod].flatMap(([id, all]): StuckPod | [] => {
    const event = all
      .filter(({ lastAt, reason }) => lastAt !== undefined && reason !== 'BackOff')
      // These only repeat the status, and hide why the pull has failed.
      .filter(({ message }) => !/^Error: (?:ErrImagePull|ImagePullBackOff)$/.test(message))
      .toSorted((a, b) => (a.lastAt ?? 0) - (b.lastAt ?? 0))
      .at(-1);
    // A pod with init containers also reports PodInitializing while it waits for its sandbox or volumes.
    const waits = (warning: PodWarning): PodWarning =>
      event && isPlatformFailure(event) && warning.reason === 'PodInitializing' ? { ...warning, reason: '' } : warning;
    const own = all.find((warning) => getStuckState(waits(warning), now));
    const state = own && getStuckState(waits(own), now);
    if (!own || !state) return [];
    const { pod, held, at } = own;
    const lastEvent = state === 'crashing' ? undefined : event;
    const runtime = pod?.runtimeClass ? ` (runtime class ${pod.runtimeClass})` : '';
    const message = cleanMessage(`${lastEvent?.message ?? describePodStatus(own, state)}${runtime}`);
    return {
      id,
      node: pod?.node ?? held?.node ?? '',
      state,
      since: at,
      reason: lastEvent?.reason ?? (state === 'crashing' && pod?.lastExit?.isOutOfMemory ? 'OOMKilled' : ''),
      message,
      isPulling: isPullError(own),
      pressure: pressures.find((pressure) => isWaitingBecauseOf(own, pressure)),
      isApplication: !isSystemPod(id) && !getControlPlaneComponent(id),
    };
  });
}

const findCure = ({ message, isPulling }: StuckPod, owner: string): Remedy | undefined =>
  findPodCure(message, isPulling ? 'pull' : 'start', { owner })?.remedy;

/** It takes several workloads with the same error, or a system pod that cannot start. */
function isClusterProblem(pods: readonly StuckPod[]): boolean {
  const unstarted = pods.filter(({ state }) => !hasStarted(state));
  if (unstarted.some(({ id, state }) => isSystemPod(id) && state !== 'stuck in Terminating')) return true;
  const byError = Map.groupBy(unstarted, (pod) => `${withoutNames(pod.message)} ${findCure(pod, pod.id)?.next}`);
  return [...byError.values()].some((same) => new Set(same.map(getOwnerName)).size > 1);
}

const getOwnerName = ({ id }: StuckPod): string => getWorkloadName(id).replace(/-\d+$/, '');

/** For an error of no known class. */
function getGeneralAdvice({ state, reason, node, isPulling }: StuckPod, count: number): Remedy {
  if (isPulling) return admitNoPullCure();
  if (hasStarted(state)) return admitNoCause(`Read ${count === 1 ? 'the pod’s log' : 'the pods’ logs'}.`);
  if (state === 'stuck in Terminating')
    return admitNoCause('Check the pod’s finalizers, and that the storage of its volumes is reachable.');
  if (node === '') return admitNoCure();
  if (/Volume|Mount/.test(reason)) return admitNoCure("Check the storage driver's pod on the node.");
  return admitNoCure(/SandBox/.test(reason) ? "Check the CNI's pod on the node." : '');
}

function getRemedy(pod: StuckPod, count: number): Remedy {
  const { state, id, pressure } = pod;
  const [namespace = '', name = ''] = id.split('/');
  const cure = pressure ? getPressureCure(pressure) : findCure(pod, 'the workload');
  const look =
    state === 'crashing'
      ? lookWithKubectl('logs', '--previous', '--all-containers', '-n', namespace, name)
      : lookWithKubectl('describe', 'pod', '-n', namespace, name);
  return { ...(cure ?? getGeneralAdvice(pod, count)), ...(/^[a-z\d][a-z\d./-]+$/.test(id) && { steps: [look] }) };
}

function buildPodGroupFindings(group: readonly StuckPod[], key: string): Findings {
  const name = isClusterProblem(group) ? 'pods' : 'application';
  const pods = name === 'pods' ? group : group.filter(({ isApplication }) => isApplication);
  const [first] = pods;
  if (!first) return [];
  const { state, reason, node, id } = first;
  const nodeText = node !== '' && pods.every((pod) => pod.node === node) ? ` on ${node}` : '';
  const subject = pods.length === 1 ? `pod ${id}${nodeText} is` : `${pods.length} pods${nodeText} are`;
  const quotes = pods.slice(0, 3).map(({ id, message }) => ({ label: 'pod', text: `${id}: ${message}` }));
  return {
    name,
    key: `${name}:${key}`,
    variant: [...new Set(pods.map((pod) => getWorkloadName(pod.id)))].toSorted().join(),
    text: withDetails(`${subject} ${state}`, reason),
    ...(nodeText !== '' && { podHost: node }),
    pods: pods.map((pod) => pod.id),
    ...(pods.some(({ message }) => /untolerated taint/.test(message)) && { causedBy: ['node-condition'] }),
    ...getRemedy(first, pods.length),
    ...(!hasStarted(state) && { quotesError: true }),
    isAlone: true,
    since: getEarliestTime(pods.map(({ since }) => since)),
    // The status of a pod that crashes has its reason.
    evidence: state === 'crashing' ? quotes.map(asLongerDetails) : quotes,
  };
}

/**
 * Reports failing pods in any namespace. Failures of single applications have their own finding name, so they can be
 * muted separately. Pods on `notReadyNodes` are skipped, because the node explains their state.
 */
export function findStuckPodProblems(
  warnings: readonly PodWarning[],
  notReadyNodes: ReadonlySet<string>,
  now: number,
  pressures: readonly NodePressure[] = [],
): Findings {
  const pods = findStuckPods(warnings, now, pressures).filter(({ node }) =>
    node === '' ? notReadyNodes.size === 0 : !notReadyNodes.has(node),
  );
  // Unready pods come last, because they often just wait for a pod that cannot run.
  const ordered = pods.toSorted((a, b) => Number(a.state === 'not ready') - Number(b.state === 'not ready'));
  return [...Map.groupBy(ordered, ({ state, reason, pressure }) => `${state}:${pressure?.type ?? reason}`)].map(
    ([key, group]) => buildPodGroupFindings(group, key),
  );
}

/** If a controller keeps failing on one of these objects, some storage, address or pod is missing. */
const platformObjectPattern =
  /^(?:PersistentVolume(?:Claim)?|Service(?:Account)?|DaemonSet|ReplicaSet|StatefulSet|Job|VirtualMachineInstance|CephCluster)\//;

function getEventCure(events: readonly PodWarning[]): Remedy {
  const cures = events.flatMap(({ message, namespace }) => findPodCure(message, 'start', { namespace }) ?? []);
  return cures[0]?.remedy ?? admitNoCure('Check the controller that manages the failing objects.');
}

/** Reports warning events that Kubernetes has been repeating for minutes. */
export function findRepeatedWarnings(warnings: readonly PodWarning[], now: number): Findings {
  const lasting = warnings.filter(
    ({ object, reason, at, lastAt }) =>
      !object.startsWith('Pod/') &&
      reason !== 'Rebooted' &&
      !isHarmlessMessage('event', reason) &&
      now - (lastAt ?? 0) < 2 * podStartTimeoutMs &&
      (lastAt ?? 0) - (at ?? now) >= podStartTimeoutMs,
  );
  return [...Map.groupBy(lasting, ({ reason }) => reason)].map(([reason, group]) => ({
    name: 'events',
    key: `events:${reason}`,
    variant: group
      .map(({ object }) => object)
      .toSorted()
      .join(),
    severity:
      /Fail/.test(reason) && group.some(({ object }) => platformObjectPattern.test(object)) ? 'warning' : 'notice',
    text: withDetails('Kubernetes keeps warning', reason),
    ...getEventCure(group),
    since: Math.min(...group.map(({ at }) => at ?? now)),
    evidence: group.slice(0, 3).map(({ object, message }) => ({
      label: 'event',
      text: `${object}: ${cleanMessage(message)}`,
    })),
  }));
}

/** A CronJob with this many failed runs within an hour counts as crashing. */
const minFailedRuns = 3;

/** Kubernetes reports only once that it has given up on a job, and keeps that event for an hour. */
export function findFailedJobs(warnings: readonly PodWarning[]): Findings {
  const failed = warnings.filter(({ reason }) => reason === 'BackoffLimitExceeded');
  // A CronJob appends the scheduled time to the name of each run.
  const byJob = Map.groupBy(failed, ({ namespace, object }) => object.replace('Job', namespace).replace(/-\d{8}$/, ''));
  return [...byJob].map(([job, runs]) => ({
    name: 'application',
    key: 'application:jobs',
    variant: job,
    severity: runs.length >= minFailedRuns ? 'warning' : 'notice',
    text: `job ${job} has failed${runs.length === 1 ? '' : ` ${runs.length} times`}`,
    next: 'Check the log of the job’s last pod.',
    since: runs[0]?.at ?? null,
    evidence: runs.slice(-1).map(({ message }) => ({ label: 'event', text: cleanMessage(message) })),
  }));
}
