import { getLastValue } from '../base/loaded.ts';
import { getEtcdActivity } from '../cluster/etcd/activity.ts';
import { hasNoEtcdYet } from '../cluster/etcd/bootstrap.ts';
import { getNodeRole, joinNodeNames, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import type { PlanInput } from '../preflight/plan.ts';
import {
  buildNodeCommand,
  findPermissionBlockers,
  findReachabilityBlockers,
  planTalosctlStep,
} from './plan-helpers.ts';
import type { ActionStep } from './types.ts';

export const secondClusterMessage = (reason: string): string => `${reason}; a bootstrap could make a second cluster`;

function explainPossibleEtcd(nodes: readonly NodeRecord[]): string {
  const reason = 'not every control plane is known to be without etcd';
  const states = nodes
    .filter((node) => getNodeRole(node) === 'controlplane' && !hasNoEtcdYet(node))
    .map((node) => `${nodeName(node)}: ${getEtcdActivity(node).text}`);
  return states.length === 0 ? reason : `${reason} (${states.join('; ')})`;
}

/** A control plane that only waits to join looks like that of a new cluster, so every other one must be ruled out. */
function findOtherClusterBlockers({ nodes, etcd, memberAddresses }: PlanInput): readonly string[] {
  const unknown = nodes.filter((node) => getNodeRole(node) !== 'worker' && node.contact.state !== 'answering');
  if (unknown.length > 0)
    return [secondClusterMessage(`etcd may run on ${joinNodeNames(unknown)}, without a response`)];
  if (!etcd.needsBootstrap) return [secondClusterMessage(explainPossibleEtcd(nodes))];
  const isLimited = nodes.some(({ sources }) => sources.includes('configuration'));
  if (isLimited && memberAddresses.length === 0)
    return [`${secondClusterMessage('only the chosen nodes were read')}; look at all nodes first`];
  return [];
}

export function planBootstrap(input: PlanInput, address: string): ActionStep {
  return planTalosctlStep(input, 'bootstrap', 'etcd on', address, (node, name) => {
    const registered = input.nodes.filter(({ facts }) => getLastValue(facts.kubernetes) !== null);
    return {
      command: buildNodeCommand(input, node, ['bootstrap']),
      does: [`etcd starts on ${name} without any data, as a new cluster. Other control planes join it.`],
      blocked: [
        ...findPermissionBlockers(input, 'bootstrap'),
        ...findReachabilityBlockers(input, node),
        ...(getNodeRole(node) === 'controlplane' ? [] : [`${name} is not a control plane`]),
        ...findOtherClusterBlockers(input),
      ],
      warnings:
        registered.length === 0
          ? []
          : [`Kubernetes has run on ${joinNodeNames(registered)}; to keep its objects, restore a snapshot instead`],
    };
  });
}
