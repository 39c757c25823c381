import { checkEtcdQuorum, explainUnknownEtcdState } from '../../doctor/etcd/etcd.ts';
import { apiServersPassedText, checkApiServers } from '../../preflight/api-servers.ts';
import { getUpgradeTargets, type UpgradeRule } from './check.ts';

export const lastApiServerCheck: UpgradeRule = (input, draft) => {
  // The check is skipped without etcd quorum: no API server serves then, and the etcd checks already block.
  const isNeeded =
    input.etcd.memberCount !== 1 &&
    explainUnknownEtcdState(input.etcd) === null &&
    checkEtcdQuorum(input.etcd).findings.length === 0;
  const stopping = getUpgradeTargets(draft)
    .filter(({ role }) => role !== 'worker' && isNeeded)
    .map(({ address, name }) => ({ address, name, gone: [] }));
  return {
    passed: apiServersPassedText,
    isNeeded: stopping.length > 0,
    ...checkApiServers(input, stopping),
  };
};
