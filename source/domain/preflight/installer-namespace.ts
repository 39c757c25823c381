import { getLastList, getLastValue } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { isServiceDown } from '../cluster/status/health.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { getNodeSurvey, type PlanSurvey } from './survey.ts';

/** `system`, talosctl's default, is in the CRI's containerd. `inmem` is in Talos' own, which keeps images in memory. */
export type InstallerNamespace = 'system' | 'inmem';

export const isCriDown = ({ facts }: NodeRecord): boolean =>
  getLastList(facts.services).some((service) => service.id === 'cri' && isServiceDown(service));

/** With SELinux enforcing, Talos refuses to run an installer in the CRI (ValidateUpgradeContainerd). */
export function chooseInstallerNamespace(
  survey: PlanSurvey,
  record: NodeRecord,
  talosctlVersion: string | null,
): InstallerNamespace {
  const canChoose = [talosctlVersion, getTalosVersion(record)].every((version) =>
    hasFeature('inmemNamespace', version),
  );
  const isEnforcing = getLastValue(getNodeSurvey(survey, record.address).security)?.isSelinuxEnforcing === true;
  return canChoose && (isEnforcing || isCriDown(record)) ? 'inmem' : 'system';
}
