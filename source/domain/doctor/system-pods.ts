import { getKubernetesName } from '../kubernetes-nodes.ts';
import { type Loaded, lastValue } from '../loaded.ts';
import { buildCheckIfFound, type DoctorCheck, type DoctorFinding } from './finding.ts';
import type { PodWarning } from './kubernetes.ts';
import type { DiagnosedNode } from './patient.ts';
import { aboutPod, crashesInLog, exitedPods, isBetweenCrashes, longRunMs, type PodFailure } from './pod-failure.ts';
import { getControlPlaneComponent } from './static-pods.ts';
import { cleanMessage } from './witness-line.ts';

/** Matches the CNI and kube-proxy, without which no other pod on the node works. */
const network = /flannel|cilium|calico|canal|kube-proxy|kube-router|kube-ovn|weave|antrea|multus/;

export const isNetworkWorkload = (workload: string): boolean =>
  network.test(workload) && !workload.includes('operator');

/** Matches the namespaces in which storage, load balancers and device plugins usually run. */
const platform =
  /-system$|rook|ceph|longhorn|openebs|mayastor|piraeus|linstor|\bcsi\b|metallb|gpu-operator|nvidia|tigera/;

/** Only the logs of system pods are read, because those of the user's own pods may hold secrets. */
export const isSystemPod = (id: string): boolean => {
  const [namespace = ''] = id.split('/');
  return (platform.test(namespace) || network.test(namespace)) && getControlPlaneComponent(id) === undefined;
};

/** A DaemonSet pod serves its node regardless of its namespace. */
export const servesNode = ({ pod, isDaemon }: PodWarning): boolean =>
  pod !== undefined && (isDaemon === true || isSystemPod(pod.id));

/** Turns "kube-system/coredns-97b497d9-c5twl" into "coredns". A ReplicaSet's hash has no vowels. */
export const getWorkloadName = (id: string): string =>
  id.replace(/^.*\//, '').replace(/(?:-[^aeiouy-]{5,10})?-[a-z\d]{5}$/, '');

export const podStartMs = 5 * 60_000;

interface Failing {
  readonly pod: PodFailure;
  readonly hasCrashed: boolean;
  readonly since: number | null;
  /** The last Kubernetes warning about the pod, which explains why it cannot be created. */
  readonly event?: string | undefined;
}

/** An exit after a long run is not a crash loop, as operators exit whenever their API server restarts. */
export const keepsExiting = ({ restarts, lastExit }: PodFailure): boolean =>
  (restarts ?? 0) >= 3 && (lastExit?.ranMs ?? 0) < longRunMs;

function toFailingPods(
  { pod, at, reason, namespace, object }: PodWarning,
  all: readonly PodWarning[],
  now: number,
): readonly Failing[] {
  // Image pull errors are reported separately, per namespace.
  if (!pod || /Image/.test(reason)) return [];
  const { lastExit, running, isReady } = pod;
  // This is the container of a job that has completed.
  if (lastExit?.code === 0 && pod.restarts === 0) return [];
  const isLate = !isReady && at !== null && now - at >= podStartMs;
  const isLoop = keepsExiting(pod);
  const hasCrashed = isBetweenCrashes(pod, now) || (lastExit !== undefined && !running && (isLoop || isLate));
  if (!hasCrashed && !isLate) return [];
  const isAbout = (one: PodWarning): boolean =>
    one.lastAt != null && one.object === object && one.namespace === namespace;
  const event = /^(?:ContainerCreating|PodInitializing)$/.test(reason) ? all.findLast(isAbout) : undefined;
  // Without a sandbox or volume failure, the pod is just waiting for an init container.
  if (reason === 'PodInitializing' && !event?.reason.startsWith('Failed')) return [];
  return [{ pod, hasCrashed, since: isReady ? null : at, event: event?.message }];
}

function findingsOfNode(diagnosed: DiagnosedNode, reported: readonly Failing[]): readonly DoctorFinding[] {
  const { node, getDetail } = diagnosed;
  const containers = lastValue(getDetail('pods')) ?? [];
  // A node lists containers even while Kubernetes is down. After a drain, they may be stopped on purpose.
  const exited = exitedPods(lastValue(node.facts.kubernetes)?.cordoned ? [] : containers)
    .filter(({ id }) => isSystemPod(id))
    .map((pod): Failing => ({ pod, hasCrashed: true, since: null }));
  return [...Map.groupBy([...reported, ...exited], ({ pod }) => getWorkloadName(pod.id))].flatMap(([workload, same]) =>
    same.slice(0, 1).map(
      ({ pod, hasCrashed, since, event }): DoctorFinding => ({
        ...aboutPod(pod, containers, hasCrashed),
        ...(event && { evidence: [{ label: 'event', text: cleanMessage(event) }] }),
        name: isNetworkWorkload(workload) ? 'network-pod' : 'system-pod',
        key: `pod:${workload}`,
        node: node.address,
        namespace: pod.id.replace(/\/.*/, ''),
        gravity: 'warning',
        text: `${workload} ${hasCrashed ? 'keeps crashing' : 'is not ready'}`,
        since,
        ...(hasCrashed && (keepsExiting(pod) || crashesInLog(pod.id, diagnosed) >= 5) && { hasFailed: true }),
      }),
    ),
  );
}

/** Checks CoreDNS, the CNI, kube-proxy and the other system pods on the nodes that respond. */
export function systemPodChecks(
  warnings: Loaded<readonly PodWarning[]>,
  diagnosedNodes: readonly DiagnosedNode[],
): readonly DoctorCheck[] {
  const all = lastValue(warnings) ?? [];
  const byNode = Map.groupBy(all.filter(servesNode), ({ pod }) => pod?.node);
  return diagnosedNodes.flatMap((diagnosed) => {
    const { node, now } = diagnosed;
    const reported = (byNode.get(getKubernetesName(node) ?? '') ?? []).flatMap((one) => toFailingPods(one, all, now));
    const findings = node.contact.state === 'answering' ? findingsOfNode(diagnosed, reported) : [];
    return buildCheckIfFound('system pods', 'containers -k', findings);
  });
}
