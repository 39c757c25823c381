import { getLastValue } from '../../base/loaded.ts';
import { getNodeIdentity } from '../../cluster/nodes/machine.ts';
import type { NodeRecord } from '../../cluster/nodes/node.ts';
import { getBootTime } from '../../cluster/status/transitions.ts';
import type { NodeTaint } from '../../forecast/types.ts';
import type { NodePlan, PlanInput, UpgradePlan } from '../../preflight/plan.ts';
import type { RunPlan, UpgradedNode } from '../types.ts';

// A new node is one that runs the target, whichever run put it there.

export const isControlPlaneTaint = ({ key, effect }: NodeTaint): boolean =>
  key === 'node-role.kubernetes.io/control-plane' && effect !== 'PreferNoSchedule';

/** If only the image changes, the version proves nothing. */
function isRunningTarget({ part, from }: NodePlan, record: NodeRecord, { step, nodes, target }: UpgradePlan): boolean {
  if (part === 'upgrade' || from !== step?.to) return false;
  const planned = nodes.filter((node) => node.part === 'upgrade');
  if (planned.some((node) => node.from !== node.to)) return true;
  const schematic = getLastValue(record.facts.extensions)?.schematic;
  if (schematic && planned.some(({ image }) => image?.schematicAfter === schematic)) return true;
  return part === 'at target' && !target.schematics;
}

/** The nodes that run the target before the run begins, also those that the user has left out. */
export function listUpgradedBefore(plan: UpgradePlan, input: PlanInput): readonly UpgradedNode[] {
  const report = getLastValue(input.survey.cluster.kubernetes);
  const records = new Map(input.nodes.map((record) => [record.address, record]));
  const objects = new Map(report?.placement?.nodes.map((object) => [object.name, object]));
  return plan.nodes.flatMap((node) => {
    const { address, name, role } = node;
    const record = records.get(address);
    if (!record || !isRunningTarget(node, record, plan)) return [];
    const kubernetesName = getLastValue(record.facts.kubernetes)?.name ?? (objects.has(name) ? name : null);
    const taints = objects.get(kubernetesName ?? '')?.taints ?? [];
    return {
      address,
      name,
      identity: getNodeIdentity(record),
      role,
      kubernetesName,
      bootedAt: getBootTime(record),
      takesPods: !taints.some(isControlPlaneTaint),
    };
  });
}

/** Whether the very first drain of the run can try applications on the new version. */
export const canTryFromStart = ({ upgradedBefore = [] }: RunPlan): boolean =>
  upgradedBefore.some(({ takesPods }) => takesPods);
