import { expect, it } from 'vitest';
import { lacksOnlySurplus } from '../../../source/domain/apps/surplus.ts';
import type { Application } from '../../../source/domain/apps/types.ts';
import type { KubernetesMachine } from '../../../source/domain/cluster/inventory/kubernetes-nodes.ts';

const machines = [
  { name: 'intel', ready: true },
  { name: 'virtual', ready: true, isVirtual: true },
] as unknown as readonly KubernetesMachine[];

const message = "0/1 nodes are available: 1 node(s) didn't match pod anti-affinity rules.";
const running = { node: 'intel', problem: null, warnings: [] };
const apart = {
  node: '',
  problem: 'not scheduled',
  warnings: [{ message: 'other' }, { held: { state: 'Pending' }, message }],
};
const crashing = { node: 'intel', problem: 'crashing', warnings: [] };
const agents = { key: 'DaemonSet apps/agent' };

it.each([
  ['its second replica must keep apart from the first', true, {}],
  ['a rollout has added a pod that finds no node', false, { pods: [running, apart, apart] }],
  ['a third replica crashes', false, { wanted: 3, pods: [running, apart, crashing] }],
  ['a third replica has not been created', false, { wanted: 3 }],
  ['it is short for another reason', false, { ready: 2, pods: [running, running] }],
  ['its agent fails only on a virtual node', true, { ...agents, pods: [running, { ...crashing, node: 'virtual' }] }],
  ['its agent works on the virtual node', false, { ...agents, pods: [crashing, { ...running, node: 'virtual' }] }],
  [
    'its only agent is on a virtual node',
    false,
    { ...agents, state: 'down', ready: 0, wanted: 1, pods: [{ ...crashing, node: 'virtual' }] },
  ],
])('if %s, says %s to whether an application lacks only surplus pods', (_, expected, more) => {
  const app = { key: 'Deployment apps/web', state: 'short', ready: 1, wanted: 2, pods: [running, apart], ...more };
  expect(lacksOnlySurplus(app as unknown as Application, machines)).toBe(expected);
});
