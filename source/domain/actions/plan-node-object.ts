import { type Advise, asPlanned, lookWithKubectl } from '../advice/steps.ts';
import { toCanonicalHost } from '../base/address.ts';
import { pluralize } from '../base/count-text.ts';
import { getLastValue } from '../base/loaded.ts';
import { getHostname, isUnresponsive, type NodeRecord, toStepNode } from '../cluster/nodes/node.ts';
import { planImagePulls, pullFirstText } from '../drain/images.ts';
import { hasPodsToReplace } from '../drain/moves.ts';
import { formatRestoreCommand, listReleasedPods } from '../drain/temporary-changes.ts';
import { requestForecast } from '../preflight/availability.ts';
import { checkSlowPods, listRefusedEvictions } from '../preflight/evictions.ts';
import { checkUnmovablePods } from '../preflight/kubernetes-state.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { describePodLosses } from '../preflight/pod-losses.ts';
import { describeLostReplicas } from '../preflight/replicas.ts';
import { describeStoppedPod, listAllStoppablePods } from '../preflight/stop-pods.ts';
import { checkStorageSystems, warnUncheckedStorage } from '../preflight/storage.ts';
import type { KubernetesReport } from '../preflight/survey.ts';
import { checkVirtualMachines, warnUnreadVirtualMachines } from '../preflight/virtual-machines.ts';
import { findRunningMachineBlockers, hasHealthyMember } from './dead-machine.ts';
import { createActionStep, findPermissionBlockers, planNodeObjectStep } from './plan-helpers.ts';
import { findStopOffer, listConfirmedPods } from './stop-offer.ts';
import type { ActionStep, StopAnswers } from './types.ts';

/* Plans the actions on a Kubernetes Node object: cordon, drain, uncordon and delete. */

/** Returns what blocks a cordon, based on the Node list that is read just before it. */
export function findCordonBlockers(name: string, nodes: KubernetesReport['nodes']): readonly string[] {
  const nodeObject = nodes.find((node) => node.name === name);
  if (!nodeObject) return [`Kubernetes has no node ${name}`];
  return nodeObject.cordoned ? [`${name} is already cordoned`] : [];
}

/** Returns true if it is certain that no other node can take new pods while this one is cordoned. */
function isLastSchedulableNode({ nodes }: PlanInput, address: string): boolean {
  const others = nodes.filter((node) => node.address !== address).map(({ facts }) => facts.kubernetes);
  const isRead = others.every(({ status }) => status !== 'loading' && status !== 'failed');
  return isRead && !others.some((fact) => getLastValue(fact)?.ready && !getLastValue(fact)?.cordoned);
}

/** Plans the equivalent of `kubectl cordon`. */
export function planCordon(input: PlanInput, address: string): ActionStep {
  return planNodeObjectStep(input, 'cordon', 'cordon of', address, (_, name) => ({
    instead: input.advise(asPlanned('kubectl', 'cordon', name)),
    does: [`Kubernetes starts no new pods on ${name}.`, `The pods on ${name} keep running.`],
    blocked: findPermissionBlockers(input, 'cordon'),
    warnings: isLastSchedulableNode(input, address)
      ? ['no other node is Ready and uncordoned, so new pods have to wait']
      : [],
  }));
}

/** Returns what blocks an uncordon, based on the Node list that is read just before it. */
export function findUncordonBlockers(name: string, nodes: KubernetesReport['nodes']): readonly string[] {
  const nodeObject = nodes.find((node) => node.name === name);
  if (!nodeObject) return [`Kubernetes has no node ${name}`];
  return nodeObject.cordoned ? [] : [`${name} is no longer cordoned`];
}

/**
 * Plans the equivalent of `kubectl uncordon`.
 * @param includesManualCordons - if false, only a cordon left by a talos-tui run is removed
 */
export function planUncordon(input: PlanInput, address: string, includesManualCordons: boolean): ActionStep {
  return planNodeObjectStep(input, 'uncordon', 'cordon of', address, (node, name) => {
    const isNotReady = getLastValue(node.facts.kubernetes)?.ready === false;
    const isOwn = input.survey.ownCordons.includes(address);
    return {
      instead: input.advise(asPlanned('kubectl', 'uncordon', name)),
      does: [
        `Kubernetes can schedule pods on ${name} again.`,
        ...(isOwn || !includesManualCordons ? ['An interrupted talos-tui run left the node cordoned.'] : []),
      ],
      blocked: [
        ...findPermissionBlockers(input, 'uncordon'),
        ...(isOwn || includesManualCordons ? [] : [`${name} was not cordoned by a talos-tui run`]),
      ],
      warnings: isNotReady ? [`${name} is not Ready, so it gets no pods until it is`] : [],
    };
  });
}

/** Lists the node's pods that have no controller, which kubectl evicts only with `--force`. */
const listUnmanagedPods = ({ unmanaged = [] }: KubernetesReport, name: string): readonly string[] =>
  unmanaged.flatMap(({ node, pod }) => (node === name ? [pod] : []));

function describeDrainEffects(name: string, report: KubernetesReport | null): readonly string[] {
  const pods = report?.evictable[name] ?? 0;
  const evicted =
    report === null
      ? [`The pods on ${name} are evicted.`]
      : pods === 0
        ? [`${name} has no pods to evict.`]
        : [
            `${pluralize(pods, 'pod')} on ${name} ${pods === 1 ? 'is' : 'are'} evicted, and emptyDir volumes are deleted.`,
          ];
  return [
    `Kubernetes starts no new pods on ${name}.`,
    ...evicted,
    ...(hasPodsToReplace(report?.placement, name)
      ? ['If an application can run an extra pod, its old pod is relabeled so that the new one starts first.']
      : []),
    ...listReleasedPods(report?.placement, name).map(
      (pod) => `${pod.name}, which an interrupted drain has left, is evicted too.`,
    ),
    ...(report?.placement && planImagePulls(report.placement, name).length > 0 ? [pullFirstText] : []),
    'Static pods and DaemonSet pods keep running.',
    `${name} stays cordoned until you uncordon it.`,
  ];
}

function listDrainWarnings(
  report: KubernetesReport,
  name: string,
  address: string,
  timeout: number,
  stopped: readonly string[],
  advise: Advise,
): readonly string[] {
  const stoppedKeys = listAllStoppablePods(report, name).flatMap(({ pod, key }) => (stopped.includes(pod) ? key : []));
  const isNotReady = report.nodes.some((node) => node.name === name && !node.ready);
  const node = { address, kubernetes: name, isDrained: true, drainsItself: false };
  // Storage findings are only warnings, because a drain can be undone and may itself move replicas off the node.
  const dataFindings = [
    ...checkStorageSystems(report, [node], false).filter(
      ({ topics }) => !topics?.every(({ id }) => stoppedKeys.includes(id)),
    ),
    ...warnUncheckedStorage(report, false),
    ...checkVirtualMachines(report, node, false, advise),
    ...warnUnreadVirtualMachines(report, advise),
    ...checkSlowPods(report, [node], timeout),
  ];
  return [
    ...dataFindings.map(({ reason, remedy }) => (remedy === null ? reason : `${reason}; ${remedy}`)),
    ...listRefusedEvictions(report, name)
      .filter(({ pod }) => !stopped.includes(pod))
      .map(
        (eviction) =>
          `disruption budget ${eviction.budget} blocks the eviction of ${eviction.pod} now, so the drain would time out: ${eviction.remedy}`,
      ),
    ...describePodLosses(report, name),
    ...checkUnmovablePods(report, { name, address, kubernetes: name }).map(({ reason }) => reason),
    ...(isNotReady
      ? [`${name} is not Ready: if its kubelet is down, its pods stay until it is back, and the drain times out`]
      : []),
  ];
}

/** Plans the equivalent of `kubectl drain`, which cordons a node and evicts its pods. */
export function planDrain(input: PlanInput, address: string, answers: StopAnswers = {}): ActionStep {
  return planNodeObjectStep(input, 'drain', 'drain of', address, (node, name) => {
    const report = getLastValue(input.survey.cluster.kubernetes);
    const force = report && listUnmanagedPods(report, name).length > 0 ? ['--force'] : [];
    const stopped = listConfirmedPods(answers, report, name);
    const blocked = findPermissionBlockers(input, 'drain');
    const isDead =
      isUnresponsive(node) && report?.nodes.some((candidate) => candidate.name === name && candidate.isSilent);
    if (isDead && report?.evictable[name]) {
      const command = input.advise({ action: 'out of service', node: toStepNode(node) });
      const reason = `${name} is down, so its pods cannot stop and a drain would never end; if it is off, move them: ${command}`;
      return { blocked: [...blocked, reason] };
    }
    return {
      instead: input.advise(
        asPlanned('kubectl', 'drain', name, '--ignore-daemonsets', '--delete-emptydir-data', ...force),
      ),
      does: [...stopped.map(describeStoppedPod), ...describeDrainEffects(name, report)],
      ...(report && { stopOffer: findStopOffer(answers, report, name) }),
      forecastRequest: requestForecast(input, node, 'all'),
      blocked,
      warnings: report
        ? listDrainWarnings(report, name, address, input.choices.drainTimeout, stopped, input.advise)
        : [],
    };
  });
}

function findMachineForNodeObject({ nodes }: PlanInput, name: string): NodeRecord | null {
  const matching = nodes.filter(
    (node) => (getLastValue(node.facts.kubernetes)?.name ?? getHostname(node) ?? node.address) === name,
  );
  // If two machines share a name, the live one owns the Node object.
  return matching.find(({ contact }) => contact.state === 'answering') ?? matching[0] ?? null;
}

/** @param name - the node's name in Kubernetes */
export function planCleanUp(input: PlanInput, name: string): ActionStep {
  const pods = listReleasedPods(getLastValue(input.survey.cluster.kubernetes)?.placement, name);
  const isRead = input.survey.cluster.kubernetes.status === 'ok';
  return createActionStep({
    key: `clean up ${name}`,
    about: findMachineForNodeObject(input, name)?.address ?? null,
    name,
    instead:
      pods.map((item) => formatRestoreCommand(item, input.advise)).join('; ') ||
      input.advise(lookWithKubectl('get', 'pods', '-A')),
    does: [
      ...pods.map((pod) => `${pod.name} goes back to its ReplicaSet, or is deleted if a rollout has removed that.`),
      'The ReplicaSet then deletes its extra pod: one that is not ready, or else the newest.',
    ],
    blocked: [
      ...findPermissionBlockers(input, 'drain'),
      ...(isRead && pods.length === 0 ? [`no drain has left a pod on ${name}`] : []),
    ],
    word: name,
  });
}

/** Discovery usually drops a machine when it is reset, and an unreachable machine after half an hour. */
function isListedInDiscovery(machine: NodeRecord | null, { memberAddresses }: PlanInput): boolean {
  const own = machine ? [toCanonicalHost(machine.address), ...machine.announced.addresses] : [];
  return memberAddresses.flat().some((address) => own.includes(toCanonicalHost(address)));
}

/** Plans the equivalent of `kubectl delete node` for a machine that is gone. */
export function planDeleteNode(input: PlanInput, name: string): ActionStep {
  const machine = findMachineForNodeObject(input, name);
  const member = (input.etcd.members ?? []).find((candidate) => candidate.name === name);
  const isEtcdHealthy = hasHealthyMember(input.etcd, machine?.address);
  return createActionStep({
    key: `delete node ${name}`,
    about: machine?.address ?? null,
    name: `Node ${name}`,
    instead: input.advise(asPlanned('kubectl', 'delete', 'node', name)),
    does: [
      `The Node object ${name} is deleted, with its labels, taints and annotations.`,
      'Its pods are deleted; their controllers (e.g. Deployments) start new ones elsewhere.',
      'The machine is not touched. If it comes back, it registers again.',
    ],
    blocked: [
      ...findPermissionBlockers(input, 'delete node'),
      ...findRunningMachineBlockers(name, { node: machine, isEtcdHealthy }, 'removal'),
    ],
    warnings: [
      ...(isListedInDiscovery(machine, input)
        ? [
            `discovery still lists ${name} (talosctl get members); if it is only down, it will register again when it is back`,
          ]
        : []),
      ...(member ? [`etcd still has a member ${member.name}; remove it, too`] : []),
      ...describeLostReplicas(input.survey.cluster.kubernetes, name),
      ...describePodLosses(getLastValue(input.survey.cluster.kubernetes), name),
    ],
    word: name,
  });
}
