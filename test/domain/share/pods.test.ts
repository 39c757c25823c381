import { expect, it } from 'vitest';
import type { WorkloadKey } from '../../../source/domain/kubernetes/workload.ts';
import { findNamedAgent } from '../../../source/domain/share/pods.ts';
import { appPod } from '../../helpers/apps.ts';

const daemon = (id: string, node = 'a') =>
  appPod('', node, { id: `${id}-x7k2p`, workload: `DaemonSet ${id}` as WorkloadKey });

const all = [
  daemon('kube-system/cilium', 'b'),
  ...['kube-system/kube-proxy', 'kube-system/cilium-envoy', 'kube-system/cilium'].map((id) => daemon(id)),
  ...['longhorn-system/longhorn-manager', 'longhorn-system/longhorn-csi-plugin'].map((id) => daemon(id)),
  ...['rook-ceph/csi-cephfsplugin', 'rook-ceph/csi-rbdplugin'].map((id) => daemon(id)),
  ...['gpu-operator/nvidia-container-toolkit', 'apps/zigbee'].map((id) => daemon(id)),
  appPod('', 'a', { id: 'kube-system/coredns-1', workload: 'Deployment kube-system/coredns' }),
];

const find = (error: string, pod = appPod('web-1', 'a')) => findNamedAgent(pod, [error], all);

it.each([
  ['failed to setup network for sandbox "1f": plugin type="cilium-cni" failed (add)', 'kube-system/cilium'],
  [
    'driver name driver.longhorn.io not found in the list of registered CSI drivers',
    'longhorn-system/longhorn-csi-plugin',
  ],
  ['driver name rook-ceph.rbd.csi.ceph.com not found in the list of registered CSI drivers', 'rook-ceph/csi-rbdplugin'],
])('finds the agent on the pod’s node that "%s" names', (error, id) => {
  expect(find(error)).toMatchObject({ id: `${id}-x7k2p`, node: 'a' });
});

it.each([
  ['names none', 'Back-off restarting failed container web in pod web-1_kube-system on this node'],
  ['names an application, whose log is not ours to add', 'cannot reach zigbee'],
  ['names a system pod that is no agent of the node', 'cannot reach coredns'],
])('finds no agent if the error %s', (_, error) => expect(find(error)).toBeUndefined());

it('does not take a pod’s own name for that of another agent', () => {
  expect(find('Back-off restarting pod cilium-envoy-x7k2p', daemon('kube-system/cilium-envoy'))).toBeUndefined();
});
