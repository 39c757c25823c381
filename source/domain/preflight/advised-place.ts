import { getLastValue } from '../base/loaded.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { nameUsedPlace } from '../talos/setting-advice.ts';
import type { MachineSetting } from '../talos/setting-table.ts';
import type { PlanInput } from './plan.ts';
import { getNodeSurvey } from './survey.ts';

/** Names the place that this node's configuration uses for a setting, as far as the plan has read it. */
export function namePlaceOnNode(
  { nodes, survey }: PlanInput,
  address: string | undefined,
  setting: MachineSetting,
): string {
  const node = nodes.find((record) => record.address === address);
  const summary = node && getLastValue(getNodeSurvey(survey, node.address).configuration);
  return nameUsedPlace(setting, {
    version: node ? getTalosVersion(node) : null,
    documents: summary ? (summary.fields ?? []) : null,
  });
}
