import { expect, it } from 'vitest';
import { mapLoaded } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { findFaultSinceCheck } from '../../../../source/domain/run/recheck/since-check.ts';
import { crashedService, timedOutService } from '../../../helpers/flaps.ts';
import { ok } from '../../../helpers/nodes.ts';
import { controlPlanes } from '../../../helpers/plans.ts';

const well = controlPlanes(1)[0] ?? expect.unreachable();
const withFacts = (facts: Partial<NodeRecord['facts']>): NodeRecord => ({
  ...well,
  facts: { ...well.facts, ...facts },
});
const having = (service: TalosService) => withFacts({ services: ok([service]) });
const crashed = having(crashedService('kubelet'));
const notReady = withFacts({ kubernetes: mapLoaded(well.facts.kubernetes, (one) => one && { ...one, ready: false }) });
const rebooting = withFacts({
  machineStatus: mapLoaded(well.facts.machineStatus, (status) => ({ ...status, stage: 'rebooting' })),
});

it.each<[string, string | null, NodeRecord, NodeRecord]>([
  ['a kubelet that has crashed', 'kubelet', well, crashed],
  ['one that waits for its image', 'kubelet', well, having({ ...crashedService('kubelet'), state: 'Preparing' })],
  ['a node that is no longer ready', 'not ready', well, notReady],
  ['a node that has begun to reboot', 'stage rebooting', well, rebooting],
  ['a crash that the check has seen', null, crashed, crashed],
  ['a node that was not ready then', null, notReady, notReady],
  ['a health check that flaps', null, well, having(timedOutService('kubelet'))],
  ['the service of an extension', null, well, having(crashedService('ext-iscsid'))],
])('%s holds the start with %j', (_, text, checked, now) => {
  expect(findFaultSinceCheck([checked], [now])).toEqual(text && expect.stringContaining(text));
});
