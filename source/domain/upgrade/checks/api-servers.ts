import { clusterEtcdCheck, etcdUnknown } from '../../doctor/etcd.ts';
import { apiServersPassed, checkApiServers } from '../../preflight/api-servers.ts';
import { type CheckRule, conclude, getUpgradeTargets } from './check.ts';

export const lastApiServerCheck: CheckRule = (input, draft) => {
  // Without quorum no API server serves, and the checks of etcd already block.
  const isNeeded =
    input.etcd.memberCount !== 1 &&
    etcdUnknown(input.etcd) === null &&
    clusterEtcdCheck(input.etcd).findings.length === 0;
  const stopping = getUpgradeTargets(draft)
    .filter(({ role }) => role !== 'worker' && isNeeded)
    .map(({ address, name }) => ({ address, name, gone: [] }));
  return conclude(
    {
      id: 'api-servers',
      title: 'API servers',
      passed: apiServersPassed,
      isNeeded: stopping.length > 0,
      ...checkApiServers(input, stopping),
    },
    input,
  );
};
