import type { Application } from '../../apps/types.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import { identify, isAbout } from '../../cluster/status/finding-subject.ts';
import type { PodFailure, PodWarning } from '../../tabs/pods.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding } from '../finding.ts';
import { buildCheckIfFound, type DoctorCheck, type Findings } from '../finding.ts';
import { getControlPlaneComponent } from '../kubernetes/static-pods.ts';
import { cleanMessage } from '../logs/evidence-line.ts';
import {
  buildPodFindingFields,
  countCrashesInLog,
  describeRestartLoop,
  findExitedPods,
  isBetweenCrashes,
  minStableRunMs,
} from './pod-failure.ts';

/** Matches the CNI and kube-proxy, without which no other pod on the node works. */
const networkWorkloadPattern =
  /flannel|cilium|calico|canal|kube-proxy|kube-router|kube-ovn|weave(?:-net|$)|antrea|multus/;
/** These come with a CNI, but carry no traffic of pods. */
const networkHelperPattern = /operator|pre-?flight|pinger|monitor\b|exporter/;

export const isNetworkWorkload = (workload: string): boolean =>
  networkWorkloadPattern.test(workload) && !networkHelperPattern.test(workload);

/** Matches the namespaces in which storage, load balancers and device plugins usually run. */
const systemNamespacePattern =
  /-system$|rook|ceph|longhorn|openebs|mayastor|piraeus|linstor|\bcsi\b|metallb|gpu-operator|nvidia|tigera/;

/** Only the logs of system pods are read, because those of the user's own pods may hold secrets. */
export const isSystemPod = (id: string): boolean => {
  const [namespace = ''] = id.split('/');
  const isSystemNamespace = systemNamespacePattern.test(namespace) || networkWorkloadPattern.test(namespace);
  return isSystemNamespace && getControlPlaneComponent(id) === undefined;
};

export const isAboutSystemPod = ({ pod }: PodWarning): boolean => pod !== undefined && isSystemPod(pod.id);

/** Turns "kube-system/coredns-97b497d9-c5twl" into "coredns". A ReplicaSet's hash has no vowels. */
export const getWorkloadName = (id: string): string =>
  id.replace(/^.*\//, '').replace(/(?:-[^aeiouy-]{5,10})?-[a-z\d]{5}$/, '');

export function isFindingAbout({ apps, pods, subject, namespace }: DoctorFinding, app: Application): boolean {
  if (apps) return apps.includes(app.key);
  if (pods) return app.pods.some(({ id }) => pods.includes(id));
  // A system pod's finding names its workload.
  return app.pods.some(({ id }) => id.startsWith(`${namespace}/`) && isAbout({ subject }, 'pod', getWorkloadName(id)));
}

export const podStartTimeoutMs = 5 * minuteMs;

interface FailingPod {
  readonly pod: PodFailure;
  readonly hasCrashed: boolean;
  readonly since: number | null;
  /** The last Kubernetes warning about the pod, which explains why it cannot be created. */
  readonly event?: string | undefined;
}

/** An exit after a long run is not a crash loop, as operators exit whenever their API server restarts. */
export const isPodCrashLooping = ({ restarts, lastExit }: PodFailure): boolean =>
  (restarts ?? 0) >= 3 && (lastExit?.ranMs ?? 0) < minStableRunMs;

/** An application cannot cause these failures, except by naming a missing ConfigMap or Secret. */
export const isPlatformFailure = ({ reason, message }: Pick<PodWarning, 'reason' | 'message'>): boolean =>
  /^Failed(?:CreatePodSandBox|CreatePodContainer|AttachVolume|Mount|MapVolume|KillPod)$/.test(reason) &&
  !/(?:configmap|secret) "/.test(message);

function toFailingPods(
  { pod, at, reason, namespace, object }: PodWarning,
  all: readonly PodWarning[],
  now: number,
): readonly FailingPod[] {
  // An image that cannot be pulled is no fault of one node.
  if (!pod || /Image/.test(reason)) return [];
  const { lastExit, running, isReady } = pod;
  // This is the container of a job that has completed.
  if (lastExit?.code === 0 && pod.restarts === 0) return [];
  const isLate = !isReady && at !== null && now - at >= podStartTimeoutMs;
  const isLoop = isPodCrashLooping(pod);
  const hasCrashed = isBetweenCrashes(pod, now) || (lastExit !== undefined && !running && (isLoop || isLate));
  if (!hasCrashed && !isLate) return [];
  const isAbout = (warning: PodWarning): boolean =>
    warning.lastAt != null && warning.object === object && warning.namespace === namespace;
  const event = /^(?:ContainerCreating|PodInitializing)$/.test(reason) ? all.findLast(isAbout) : undefined;
  // Without a sandbox or volume failure, the pod is just waiting for an init container.
  if (reason === 'PodInitializing' && !event?.reason.startsWith('Failed')) return [];
  return [{ pod, hasCrashed, since: isReady ? null : at, event: event?.message }];
}

/**
 * The list of containers may be minutes old, and shows a finished init container like a crashed one. So what the
 * kubelet states comes first: that the pod is ready, or why a container cannot start. It is current on a Ready node.
 */
const isStatedOtherwise = ({ id }: PodFailure, warnings: readonly PodWarning[], { object }: DiagnosedNode): boolean =>
  object?.ready === true && warnings.some(({ pod }) => pod?.id === id && (pod.isReady || pod.waiting !== undefined));

function findSystemPodProblems(
  diagnosed: DiagnosedNode,
  reported: readonly FailingPod[],
  warnings: readonly PodWarning[],
): Findings {
  const { node, getReading } = diagnosed;
  const containers = getLastList(getReading('pods'));
  // A node lists containers even while Kubernetes is down. After a drain, they may be stopped on purpose.
  const exited = findExitedPods(getLastValue(node.facts.kubernetes)?.cordoned ? [] : containers)
    .filter((pod) => isSystemPod(pod.id) && !isStatedOtherwise(pod, warnings, diagnosed))
    .map((pod): FailingPod => ({ pod, hasCrashed: true, since: null }));
  return [...Map.groupBy([...reported, ...exited], ({ pod }) => getWorkloadName(pod.id))].flatMap(([workload, group]) =>
    group.slice(0, 1).map(({ pod, hasCrashed, since, event }) => ({
      ...buildPodFindingFields(pod, containers, hasCrashed),
      ...(event && { evidence: [{ label: 'event', text: cleanMessage(event) }] }),
      name: isNetworkWorkload(workload) ? 'network-pod' : 'system-pod',
      ...identify('pod', workload),
      node: node.address,
      namespace: pod.id.replace(/\/.*/, ''),
      text: `${workload} ${hasCrashed ? describeRestartLoop(pod) : 'is not ready'}`,
      since,
      ...(hasCrashed && (isPodCrashLooping(pod) || countCrashesInLog(pod.id, diagnosed) >= 5) && { hasFailed: true }),
    })),
  );
}

/** Without these, the other pods have no network or no DNS. */
export const isCorePod = (id: string): boolean =>
  isSystemPod(id) && (isNetworkWorkload(getWorkloadName(id)) || getWorkloadName(id) === 'coredns');

/** Checks CoreDNS, the CNI, kube-proxy and the other system pods on the nodes that respond. */
export function checkSystemPods(
  all: readonly PodWarning[],
  diagnosedNodes: readonly DiagnosedNode[],
  readAt: number,
): readonly DoctorCheck[] {
  const byNode = Map.groupBy(all.filter(isAboutSystemPod), ({ pod }) => pod?.node);
  return diagnosedNodes.flatMap((diagnosed) => {
    const { node } = diagnosed;
    const reported = (byNode.get(getKubernetesName(node) ?? '') ?? []).flatMap((warning) =>
      toFailingPods(warning, all, readAt),
    );
    const findings = node.contact.state === 'answering' ? findSystemPodProblems(diagnosed, reported, all) : [];
    return buildCheckIfFound('system pods', 'containers -k', findings);
  });
}
