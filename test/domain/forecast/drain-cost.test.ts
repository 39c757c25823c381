import { expect, it } from 'vitest';
import { estimateDrainCost } from '../../../source/domain/forecast/drain-cost.ts';
import {
  type CoreObject,
  claiming,
  controlledBy,
  deployedPod,
  deploymentObject,
  hostKey,
  nodeObject,
  nodeTerm,
  podObject,
  readWithSurge,
  volumeObjects,
} from '../../helpers/scheduling.ts';

const database = podObject('db-0', 'a', claiming('data'));

it.each<[string, CoreObject[], number, string]>([
  ['only a DaemonSet', [podObject('agent-1', 'a', {}, controlledBy('DaemonSet'))], 0, 'no outage, 0 pods'],
  ['a spare replica', [podObject('web-1', 'a'), podObject('web-2', 'b')], 1, 'no outage, 1 pod'],
  ['a pod that starts first', [deploymentObject('web'), deployedPod('web-1', 'a')], 1, 'no outage, 1 pod'],
  ['a Job', [podObject('job-1', 'a', {}, controlledBy('Job'))], 1, 'no outage, 1 pod'],
  ['both replicas of a workload', [podObject('web-1', 'a'), podObject('web-2', 'a')], 4, '1 outage, 2 pods'],
  ['a volume that can move', [...volumeObjects('data'), database], 6, '1 outage, 1 pod'],
  ['a local volume', [...volumeObjects('data', nodeTerm(hostKey, 'In', 'a')), database], 11, '1 outage, 1 pod'],
  ['a pod without an owner', [podObject('bare-1', 'a', {}, { ownerReferences: [] })], 11, '1 outage, 1 pod'],
])('estimates the cost of a node with %s', async (_, objects, points, summary) => {
  const placement = await readWithSurge([nodeObject('a'), nodeObject('b'), ...objects]);
  expect(estimateDrainCost(placement, 'a')).toEqual({ points, summary: `${summary} to move` });
});
