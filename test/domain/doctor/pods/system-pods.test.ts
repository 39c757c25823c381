import { expect, it } from 'vitest';
import { isCorePod } from '../../../../source/domain/doctor/pods/system-pods.ts';

it.each([
  ['kube-system/weave-net', true],
  ['flux-system/weave-gitops-5d8f7c9b6d', false],
  ['kube-system/cilium', true],
  ['kube-system/cilium-pre-flight-check', false],
  ['kube-system/cilium-operator-5d8f7c9b6d', false],
  ['kube-system/kube-ovn-cni', true],
  ['kube-system/kube-ovn-pinger', false],
  ['kube-system/kube-ovn-monitor-5d8f7c9b6d', false],
])('the pod network needs %s: %s', (name, isNeeded) => {
  expect(isCorePod(`${name}-x2kpq`)).toBe(isNeeded);
});
