import { getLastValue, getLoadError, type Loaded } from '../base/loaded.ts';
import type { PendingConfigKind } from '../drift/node-drift.ts';
import type { NodeLabel } from './answers.ts';
import { warnAbout } from './finding.ts';
import { type Finding, getNodeSurvey, type MachineConfigSummary, type PlanSurvey } from './survey.ts';

const pendingWarnings: Readonly<Record<PendingConfigKind, readonly [reason: string, remedy: string]>> = {
  staged: [
    'has a staged configuration, which takes effect when it boots',
    'to see both, open the node’s resources of the type machineconfig',
  ],
  trial: ['has a configuration in try mode, which is lost when it boots', 'keep it first, or wait until it reverts'],
};

export type PendingConfiguration = Loaded<Pick<MachineConfigSummary, 'pending'>>;

/** Warns if a node will boot with a different configuration. Talos before 1.10 does not report this. */
function checkKnownPending(configuration: PendingConfiguration, { name, address }: NodeLabel): readonly Finding[] {
  const pending = getLastValue(configuration)?.pending;
  if (pending === undefined) return [];
  const [reason, remedy] = pendingWarnings[pending];
  return warnAbout(address, `pending/${pending}`, `${name} ${reason}`, remedy);
}

/** Warns if a configuration is staged or on trial, and also if the configuration cannot be read. */
export function checkPendingConfig(configuration: PendingConfiguration, node: NodeLabel): readonly Finding[] {
  const { name, address } = node;
  const error = getLoadError(configuration);
  if (!error) return checkKnownPending(configuration, node);
  const reason = `unknown whether ${name} has a configuration staged or in try mode: ${error.message}`;
  return warnAbout(address, 'pending-unknown', reason, null);
}

export const checkSurveyKnownPending = (survey: PlanSurvey, node: NodeLabel): readonly Finding[] =>
  checkKnownPending(getNodeSurvey(survey, node.address).configuration, node);

export const checkSurveyPendingConfig = (survey: PlanSurvey, node: NodeLabel): readonly Finding[] =>
  checkPendingConfig(getNodeSurvey(survey, node.address).configuration, node);
