import { lastValue } from '../loaded.ts';
import { containerParts, staticPods } from '../logs/source.ts';
import { nodeName, roleOfNode } from '../node.ts';
import { bootedAt } from '../on-the-way.ts';
import { type Container, isRunning, type StaticPod } from '../tabs/containers.ts';
import { counted } from '../words.ts';
import { apiServerCheck, apiServerKey } from './api-server.ts';
import { buildNodeCheck, type DoctorCheck, type DoctorFinding, type NodeFinding, toOurClock } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';
import {
  aboutPod,
  crashesInLog,
  exitedPods,
  isBetweenCrashes,
  longRunMs,
  type PodFailure,
  restartsOften,
} from './pod-failure.ts';

/** Returns "kube-apiserver" for "kube-system/kube-apiserver-ryzen", or undefined for other kinds of pod. */
export const getControlPlaneComponent = (id: string): string | undefined =>
  staticPods.find((name) => id.startsWith(`kube-system/${name}-`));

function isInLoop(pod: PodFailure, { node, now }: Pick<DiagnosedNode, 'node' | 'now'>): boolean {
  const ahead = node.clockDifferenceMs;
  return isBetweenCrashes(pod, now + ahead) || restartsOften(pod, now + ahead, (bootedAt(node) ?? 0) + ahead);
}

/** The scheduler and controller manager exit a few times while they wait for the API server, so they get more tries. */
const getCrashFailureFields = (id: string, diagnosed: DiagnosedNode) =>
  crashesInLog(id, diagnosed) >= (getControlPlaneComponent(id) === 'kube-apiserver' ? 3 : 5) &&
  ({ hasFailed: true } as const);

function podFinding(
  pod: PodFailure & Partial<StaticPod>,
  diagnosed: DiagnosedNode,
  containers: readonly Container[],
): NodeFinding {
  const { node, now } = diagnosed;
  const { id, phase, unmet = [], changedAt, lastExit, running, isReady } = pod;
  const container = getControlPlaneComponent(id);
  // The node name is removed so that the same problem on several nodes is reported once.
  const name = container ?? id.replace(/^kube-system\//, '').replace(`-${nodeName(node)}`, '');
  const hasCrashed =
    isInLoop(pod, { node, now }) ||
    (lastExit !== undefined && !running) ||
    exitedPods(containers).some((one) => one.id === id);
  const about = aboutPod({ ...pod, ...(container && { container }) }, containers, hasCrashed);
  const conditions = [phase ?? [], unmet].flat().map((text) => ({ label: 'why', text }));
  return {
    ...about,
    name: 'static-pods',
    key: `static-pod:${name}`,
    // These components exit whenever they lose their lease, and another control plane then takes over.
    gravity: isReady && container !== 'kube-apiserver' && (lastExit?.ranMs ?? 0) >= longRunMs ? 'notice' : 'warning',
    ...getCrashFailureFields(id, diagnosed),
    text: `${name} ${hasCrashed && pod.waiting === undefined ? 'keeps crashing' : 'is not ready'}`,
    since: isReady ? null : toOurClock(node, changedAt),
    evidence: about.evidence.length > 0 ? about.evidence : conditions,
  };
}

const none: NodeFinding = {
  name: 'static-pods',
  key: 'static-pods',
  gravity: 'bad',
  text: 'runs no control plane components: it has no static pods',
  next: 'Fix the error in the kubelet log or the machined log. If they show none, restart the kubelet, then the machine.',
  fix: { does: 'restart', service: 'kubelet' },
  opens: { log: 'machined' },
  evidenceLogs: [
    // Without an API server, most kubelet errors are about its absence, so filtered logs are tried first.
    { kind: 'service', name: 'kubelet', about: 'kube-apiserver' },
    { kind: 'service', name: 'controller-runtime', about: 'k8s.Render' },
    { kind: 'service', name: 'kubelet' },
  ],
};

/** The kubelet reports no pods while no API server authorises Talos. The list of containers still has them. */
function unreported(diagnosed: DiagnosedNode, containers: readonly Container[]): readonly NodeFinding[] {
  const own = containers.filter(({ id }) => getControlPlaneComponent(id) !== undefined);
  if (own.length > 0) return exitedPods(own).map((pod) => podFinding(pod, diagnosed, own));
  return diagnosed.getDetail('pods').status === 'failed' ? [] : [none];
}

/** Adds the pod's last exit and logs to an API server finding from the live view. */
function withPod(finding: DoctorFinding, diagnosed: DiagnosedNode, containers: readonly Container[]): DoctorFinding {
  const isServer = ({ id }: { readonly id: string }): boolean => getControlPlaneComponent(id) === 'kube-apiserver';
  const listed = containers.find(isServer);
  const pod =
    lastValue(diagnosed.getDetail('staticPods'))?.find(isServer) ??
    (listed && { id: containerParts(listed.id).pod, restarts: null });
  if (!pod) {
    const hasNone =
      diagnosed.getDetail('pods').status === 'ok' && !containers.some(({ id }) => getControlPlaneComponent(id));
    // Without static pods, there is no API server log to check.
    return hasNone ? { ...finding, ...none, key: finding.key } : finding;
  }
  const isUp = containers.some((one) => one.isInPod && isServer(one) && isRunning(one));
  const hasCrashed = diagnosed.node.apiServer?.kind !== 'not serving' || !isUp;
  const { next, ...about } = aboutPod({ ...pod, container: 'kube-apiserver' }, containers, hasCrashed);
  const since = 'isReady' in pod && !pod.isReady ? toOurClock(diagnosed.node, pod.changedAt) : null;
  return { ...finding, ...about, ...getCrashFailureFields(pod.id, diagnosed), since, ...(hasCrashed && { next }) };
}

export function staticPodsCheck(diagnosed: DiagnosedNode): readonly DoctorCheck[] {
  const { node, now, getDetail } = diagnosed;
  if (roleOfNode(node) !== 'controlplane') return [];
  const containers = lastValue(getDetail('pods')) ?? [];
  const server = apiServerCheck({ node }).map((check) => ({
    ...check,
    findings: check.findings.map((one) => withPod(one, diagnosed, containers)),
  }));
  const isServerKnown = server.some(({ findings }) => findings.length > 0);
  function findings(pods: readonly StaticPod[]): readonly NodeFinding[] {
    const failing = pods.filter((pod) => pod.isReady === false || isInLoop(pod, { node, now }));
    const podFindings =
      pods.length === 0
        ? unreported(diagnosed, containers)
        : failing.map((pod) => podFinding(pod, diagnosed, containers));
    if (!isServerKnown && !podFindings.some(({ key }) => key === apiServerKey)) return podFindings;
    const next = 'It needs the API server on this node. Fix that first.';
    return podFindings
      .filter(({ key }) => !isServerKnown || (key !== apiServerKey && key !== none.key))
      .map((one) => (staticPods.slice(1).some((name) => one.key.endsWith(name)) ? { ...one, next } : one));
  }
  return [
    ...server,
    buildNodeCheck(node, {
      name: 'static pods',
      command: 'get staticpodstatus',
      loaded: getDetail('staticPods'),
      findings,
      fine: (pods) => (pods.length === 0 ? 'not reported by the kubelet' : `${counted(pods.length, 'pod')} ready`),
    }),
  ];
}
