import { apiServersPassed, checkApiServers } from '../../preflight/api-servers.ts';
import { type CheckRule, conclude, targetsOf } from './check.ts';

export const lastApiServerCheck: CheckRule = (input, draft) => {
  const stopping = targetsOf(draft)
    .filter(({ role }) => role !== 'worker' && input.etcd.memberCount !== 1)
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
