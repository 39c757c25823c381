import { kubernetesName } from '../../preflight/kubernetes-state.ts';
import { outageFindings, storagePassed } from '../../preflight/storage.ts';
import { type CheckRule, conclude, getDrainMode, getUpgradeTargets } from './check.ts';

/** Checks that the data stays available while each node is down. */
export const storageCheck: CheckRule = (input, draft) => {
  const outages = getUpgradeTargets(draft).map((node) => ({
    address: node.address,
    kubernetes: kubernetesName(input, node),
    isDrained: getDrainMode(node) !== 'nobody',
  }));
  const findings = outageFindings(input, outages, false);
  return conclude(
    { id: 'storage', title: 'Storage', passed: storagePassed(input), findings, isNeeded: outages.length > 0 },
    input,
  );
};
