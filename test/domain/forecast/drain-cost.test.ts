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
  [
    'only a DaemonSet',
    [podObject('agent-1', 'a', {}, controlledBy('DaemonSet'))],
    0,
    'evicts 0 pods, interrupts no app',
  ],
  ['a spare replica', [podObject('web-1', 'a'), podObject('web-2', 'b')], 1, 'evicts 1 pod, interrupts no app'],
  [
    'a pod that starts first',
    [deploymentObject('web'), deployedPod('web-1', 'a')],
    1,
    'evicts 1 pod, interrupts no app',
  ],
  ['a Job', [podObject('job-1', 'a', {}, controlledBy('Job'))], 1, 'evicts 1 pod, interrupts no app'],
  [
    'both replicas of a workload',
    [podObject('web-1', 'a'), podObject('web-2', 'a')],
    4,
    'evicts 2 pods, interrupts 1 app',
  ],
  ['a volume that can move', [...volumeObjects('data'), database], 6, 'evicts 1 pod, interrupts 1 app'],
  [
    'a local volume',
    [...volumeObjects('data', nodeTerm(hostKey, 'In', 'a')), database],
    11,
    'evicts 1 pod, interrupts 1 app',
  ],
  [
    'a pod without an owner',
    [podObject('bare-1', 'a', {}, { ownerReferences: [] })],
    11,
    'evicts 1 pod, interrupts 1 app',
  ],
])('estimates the cost of a node with %s', async (_, objects, points, summary) => {
  const placement = await readWithSurge([nodeObject('a'), nodeObject('b'), ...objects]);
  expect(estimateDrainCost(placement, 'a')).toEqual({ points, summary });
});
