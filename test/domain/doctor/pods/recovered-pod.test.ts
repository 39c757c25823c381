import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { checkSystemPods } from '../../../../source/domain/doctor/pods/system-pods.ts';
import { homelabNodes } from '../../../helpers/cluster.ts';
import { ok, readAt } from '../../../helpers/nodes.ts';

const id = 'kube-system/cilium-x2k4q';
const containers = ok([
  { id, isInPod: false, status: 'SANDBOX_READY' },
  { id: `${id}:agent:0123456789ab`, isInPod: true, status: 'CONTAINER_EXITED' },
]);

it.each([
  [true, 0],
  [false, 1],
])('believes a ready pod over its exited container only if its node is Ready: %s', (ready, count) => {
  const getReading = (part: string) => (part === 'pods' ? containers : loadingState);
  const diagnosed = { node: homelabNodes[0], now: readAt, object: { ready }, getReading } as unknown as DiagnosedNode;
  const pod = { id, container: 'agent', node: 'ryzen', isReady: true, restarts: 5 };
  const warning = { namespace: 'kube-system', object: 'Pod/cilium-x2k4q', reason: '', message: '', at: null, pod };
  expect(checkSystemPods([warning], [diagnosed], readAt)).toHaveLength(count);
});

it.each([
  ['ImagePullBackOff: not found', 0],
  [undefined, 1],
])('takes an exited container for a crash only if the kubelet states no other error: %s', (waiting, count) => {
  const getReading = (part: string) => (part === 'pods' ? containers : loadingState);
  const object = { ready: true };
  const diagnosed = { node: homelabNodes[0], now: readAt, object, getReading } as unknown as DiagnosedNode;
  const pod = { id, container: 'driver', node: 'ryzen', isReady: false, restarts: 0, ...(waiting && { waiting }) };
  const warning = { namespace: 'kube-system', object: 'Pod/cilium-x2k4q', reason: 'ImagePullBackOff', message: '' };
  expect(checkSystemPods([{ ...warning, at: null, pod }], [diagnosed], readAt)).toHaveLength(count);
});
