import { asPlanned } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { getLastValue } from '../base/loaded.ts';
import { canTolerate } from '../forecast/node-rules.ts';
import { formatOutOfServiceTaint, outOfServiceTaint } from '../kubernetes/drain-marks.ts';
import { requestForecast } from '../preflight/availability.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { describePodLosses } from '../preflight/pod-losses.ts';
import type { KubernetesReport } from '../preflight/survey.ts';
import { findRunningMachineBlockers, hasHealthyMember } from './dead-machine.ts';
import { findPermissionBlockers, planNodeObjectStep } from './plan-helpers.ts';
import type { ActionStep } from './types.ts';

/*
 * Kubernetes never replaces a StatefulSet's pod, or detaches a volume, while it cannot hear from their node. Its taint
 * out-of-service says that the machine is off. If that is false, two pods write to one volume.
 */

type NodeObjects = KubernetesReport['nodes'];

export const isOutOfService = ({ taints = [] }: NodeObjects[number]): boolean =>
  taints.some(({ key }) => key === outOfServiceTaint.key);

/** Returns what blocks the taint, based on the Node list that is read just before it. */
export function findOutOfServiceBlockers(name: string, nodes: NodeObjects): readonly string[] {
  const nodeObject = nodes.find((node) => node.name === name);
  if (!nodeObject) return [`Kubernetes has no node ${name}`];
  return isOutOfService(nodeObject) ? [`${name} is already out of service`] : [];
}

export function findInServiceBlockers(name: string, nodes: NodeObjects): readonly string[] {
  const nodeObject = nodes.find((node) => node.name === name);
  if (!nodeObject) return [`Kubernetes has no node ${name}`];
  return isOutOfService(nodeObject) ? [] : [`${name} is not out of service`];
}

/** Kubernetes deletes no pod that tolerates the taint. A DaemonSet's pod would not move anyway. */
function warnOfTolerantPods({ survey }: PlanInput, name: string): readonly string[] {
  const pods = (getLastValue(survey.cluster.kubernetes)?.placement?.pods ?? []).filter(
    (pod) => pod.node === name && !pod.isDaemon && !pod.isTerminating && canTolerate(pod, outOfServiceTaint),
  );
  if (pods.length === 0) return [];
  const names = formatNameList(pods.map((pod) => pod.name));
  return [`the taint does not move pods that tolerate it, so delete these afterwards: ${names}`];
}

export function planOutOfService(input: PlanInput, address: string): ActionStep {
  return planNodeObjectStep(input, 'out of service', 'taint of', address, (node, name) => ({
    instead: input.advise(asPlanned('kubectl', 'taint', 'nodes', name, formatOutOfServiceTaint(true))),
    does: [
      `Kubernetes deletes the pods of ${name} and detaches its volumes at once.`,
      `${name} takes no pods until you put it back in service.`,
    ],
    forecastRequest: requestForecast(input, node, 'all'),
    blocked: [
      ...findPermissionBlockers(input, 'taint'),
      ...findRunningMachineBlockers(name, { node, isEtcdHealthy: hasHealthyMember(input.etcd, address) }, 'taint'),
    ],
    warnings: [
      `if ${name} is only cut off, two pods write to one volume and can corrupt it; make sure that it is powered off`,
      ...describePodLosses(getLastValue(input.survey.cluster.kubernetes), name),
      ...warnOfTolerantPods(input, name),
    ],
  }));
}

export function planInService(input: PlanInput, address: string): ActionStep {
  return planNodeObjectStep(input, 'in service', 'taint of', address, (node, name) => ({
    instead: input.advise(asPlanned('kubectl', 'taint', 'nodes', name, formatOutOfServiceTaint(false))),
    does: [`${name} takes pods again. Those that have moved stay where they are.`],
    blocked: findPermissionBlockers(input, 'taint'),
    warnings:
      node.contact.state === 'answering' ? [] : [`${name} is not responding, so pods that are left on it stay there`],
  }));
}
