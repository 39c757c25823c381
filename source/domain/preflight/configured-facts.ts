import { getLastValue } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { getNodeSurvey, type PlanSurvey } from './survey.ts';

/** These are read after a node's configuration, and only if that has such a thing. */
export const configuredFacts = ['volumes', 'hostedContainers', 'hostedMachines'] as const;

export type ConfiguredFact = (typeof configuredFacts)[number];

export function isFactConfigured(fact: ConfiguredFact, survey: PlanSurvey, record: NodeRecord): boolean {
  const { configuration } = getNodeSurvey(survey, record.address);
  const { awaitedVolumes, containers, machines } = getLastValue(configuration) ?? {};
  const version = getTalosVersion(record);
  if (fact === 'volumes') return awaitedVolumes !== undefined && hasFeature('diskResources', version) === true;
  if (hasFeature('hostedStatuses', version) !== true) return false;
  // An operator may reboot a node and read these states, but not its configuration.
  if (configuration.status === 'failed') return true;
  return (fact === 'hostedContainers' ? containers : machines) !== undefined;
}
