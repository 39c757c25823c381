import { formatMemory } from '../../base/bytes.ts';
import { pluralize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { parseLogLine } from '../../logs/line.ts';
import { isSafeLogName, parseContainerId } from '../../logs/source.ts';
import { type Container, isContainerRunning } from '../../tabs/containers.ts';
import type { PodFailure } from '../../tabs/pods.ts';
import { getReadTime, type NodeContext } from '../diagnosed-node.ts';
import type { DoctorFinding, EvidenceLog, FindingEvidenceItem, Remedy } from '../finding.ts';
import { cleanMessage } from '../logs/evidence-line.ts';
import { admitNoCause, admitNoCure } from '../remedies/error-cures.ts';
import { findPodCure, outOfMemoryCure } from '../remedies/pod-cures.ts';

/** A container that has run this long is stable. The kubelet also forgets earlier crashes after this time. */
export const minStableRunMs = 10 * minuteMs;

/** Detects a crash loop while the container is briefly up. Without a readiness probe, it then counts as ready. */
export function isBetweenCrashes({ restarts, running, lastExit }: PodFailure, now: number): boolean {
  const ranMs = lastExit?.ranMs ?? minStableRunMs;
  if (!running || (restarts ?? 0) < 5 || ranMs >= 2 * minuteMs) return false;
  return now - running.since < Math.max(minuteMs, 2 * ranMs);
}

/** Detects a ready pod whose last run was short and ended long after the boot, so that another exit is likely. */
export function isRestartingOften({ restarts, running, lastExit }: PodFailure, now: number, bootAt: number): boolean {
  if (!running || (restarts ?? 0) < 5 || !lastExit?.ranMs || lastExit.code === 0) return false;
  const { ranMs } = lastExit;
  return ranMs < 60 * minuteMs && running.since - bootAt > minStableRunMs && now - running.since < 2 * ranMs;
}

/**
 * Counts a pod's consecutive crashes from the kubelet's back-off delay, which doubles from 10 s. The delay is read from
 * the kubelet log, which is available even while Kubernetes is down.
 */
export function countCrashesInLog(id: string, { node, now, getReading }: NodeContext): number {
  const pod = ` pod=${id.split('/').toReversed().join('_')}(`;
  const log = getReading('serviceLog', 'kubelet');
  const line = getLastValue(log)?.findLast((logLine) => logLine.includes(pod)) ?? '';
  const [, minutes = '0', seconds] = /back-off (?:(\d+)m)?(\d+)s restarting failed container/.exec(line) ?? [];
  const age = getReadTime(log, now) + node.clockDifferenceMs - (parseLogLine(line, now).time ?? 0);
  if (seconds === undefined || age > 3 * minuteMs) return 0;
  return 1 + Math.round(Math.log2((60 * Number(minutes) + Number(seconds)) / 10));
}

const hasContainerExited = ({ status }: Container): boolean => status === 'CONTAINER_EXITED';

/** Finds pods whose sandbox is up while all their containers have exited. A finished job has no sandbox. */
export function findExitedPods(containers: readonly Container[]): readonly PodFailure[] {
  return [...Map.groupBy(containers, ({ id }) => parseContainerId(id).pod)].flatMap(([id, rows]) => {
    const inPod = rows.filter(({ isInPod }) => isInPod);
    const isUp = rows.some((container) => !container.isInPod && isContainerRunning(container));
    return isUp && inPod.length > 0 && inPod.every(hasContainerExited) ? [{ id, restarts: null }] : [];
  });
}

/** Lists up to two container logs, starting with the container that exited last, and then the kubelet's log. */
function listPodEvidenceLogs(pod: PodFailure, containers: readonly Container[]): readonly EvidenceLog[] {
  const { id, container, lastExit } = pod;
  const listed = containers.filter((candidate) =>
    candidate.id.startsWith(container === undefined ? `${id}:` : `${id}:${container}`),
  );
  // The ID has the form "containerd://HASH", and Talos shows the first 12 digits.
  const hash = lastExit?.container.split('//')[1]?.slice(0, 12);
  const ended = [
    ...(hash && container ? [`${id}:${container}:${hash}`] : []),
    ...listed.filter(hasContainerExited).map((exited) => exited.id),
  ];
  const others = [
    ...listed.filter(isContainerRunning).map((runningContainer) => runningContainer.id),
    ...(container ? [`${id}:${container}`] : []),
  ];
  const isStopped = lastExit !== undefined && pod.running === undefined;
  const logs = [...new Set([...ended, ...others])].filter(isSafeLogName).map(
    (name): EvidenceLog => ({
      kind: 'container',
      name,
      hasExited: isStopped || ended.includes(name),
      ...(lastExit?.code === sigkillExitCode && { wasKilled: true }),
    }),
  );
  return [...logs.slice(0, 2), { kind: 'service', name: 'kubelet', about: id.replace(/^.*\//, '') }];
}

/** This is 128 plus the signal number. */
export const sigkillExitCode = 137;

/** Returns a text such as "exit code 1, 9 restarts". */
export function describeLastExit({ lastExit, restarts, memoryLimitBytes }: PodFailure): string {
  const cause = lastExit?.isOutOfMemory ? ' (OOMKilled)' : lastExit?.code === sigkillExitCode ? ' (killed)' : '';
  const limit = lastExit?.isOutOfMemory && memoryLimitBytes && `memory limit ${formatMemory(memoryLimitBytes)}`;
  return [lastExit && `exit code ${lastExit.code}${cause}`, limit, restarts && pluralize(restarts, 'restart')]
    .filter(Boolean)
    .join(', ');
}

/** A program that the kubelet stops, e.g. for a failed liveness probe, may exit with 0. That is not a crash. */
export const describeRestartLoop = ({ lastExit }: PodFailure): string =>
  lastExit?.code === 0 ? 'keeps restarting' : 'keeps crashing';

function getStartRemedy(error: string): Remedy {
  if (/^\w*Image/.test(error))
    return (
      findPodCure(error, 'pull')?.remedy ?? {
        next: 'Check that the pod’s image tag exists and that the node can reach the registry.',
      }
    );
  const cure = findPodCure(error, 'start');
  return cure?.remedy ?? admitNoCure('Check the container’s command, mounts and capabilities.');
}

function getPodRemedy({ waiting, lastExit, running }: PodFailure, hasCrashed: boolean): Remedy {
  const startError = waiting ?? (hasCrashed ? lastExit?.startError : undefined);
  if (startError !== undefined) return getStartRemedy(startError);
  if (hasCrashed && lastExit?.isOutOfMemory) return { next: outOfMemoryCure };
  if (hasCrashed && lastExit?.code === sigkillExitCode) {
    return admitNoCause(
      'Check the pod’s memory limit and the load of the node. Lack of memory or a failed liveness probe usually kills a container.',
    );
  }
  if (hasCrashed && lastExit?.code === 0) {
    return admitNoCause(
      'Check the load of the node, and the events of the pod. An exit without an error often follows a failed liveness probe.',
    );
  }
  if (hasCrashed) return admitNoCure('The end of its log says why it exits. A restart will not help.');
  return admitNoCause(
    running
      ? 'The pod runs, but fails its readiness probe. Check what it connects to.'
      : 'Check that the pod’s volumes and the pod network are ready.',
  );
}

/** Returns the fields that all pod findings share: the remedy, the last exit and the logs to quote. */
export function buildPodFindingFields(
  pod: PodFailure,
  containers: readonly Container[],
  hasCrashed: boolean,
): Remedy & Required<Pick<DoctorFinding, 'opens' | 'evidenceLogs' | 'evidence'>> {
  const startError = hasCrashed ? pod.lastExit?.startError : undefined;
  const evidence: readonly FindingEvidenceItem[] = [
    { label: 'cannot start', text: cleanMessage(startError ?? '') },
    { label: 'waiting', text: cleanMessage(pod.waiting ?? '') },
    { kind: 'exit', label: 'last exit', text: describeLastExit(pod) },
  ];
  // An exit long ago says nothing about a container that has been running since.
  const [logSource, listed] = hasCrashed
    ? [pod, containers]
    : [
        { id: pod.id, restarts: null, ...(pod.container && { container: pod.container }) },
        containers.filter(isContainerRunning),
      ];
  return {
    ...getPodRemedy(pod, hasCrashed),
    opens: { tab: 'containers' },
    // No logs are needed if the error is known, because the kubelet would only add that it is backing off.
    evidenceLogs: startError || pod.waiting?.includes(': ') ? [] : listPodEvidenceLogs(logSource, listed),
    evidence: evidence.filter(({ text }) => text !== ''),
  };
}
