import { getKubernetesNodeName } from '../../preflight/kubernetes-state.ts';
import { checkStorageForPlan, formatStoragePassed } from '../../preflight/storage.ts';
import { getDrainMode, getUpgradeTargets, type UpgradeRule } from './check.ts';

/** Checks that the data stays available while each node is down. */
export const storageCheck: UpgradeRule = (input, draft) => {
  const outages = getUpgradeTargets(draft).map((node) => ({
    address: node.address,
    kubernetes: getKubernetesNodeName(input, node),
    isDrained: getDrainMode(node) !== 'nobody',
  }));
  const findings = checkStorageForPlan(input, outages, false);
  return { passed: formatStoragePassed(input), findings, isNeeded: outages.length > 0 };
};
