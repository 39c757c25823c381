import { describe, expect, it } from 'vitest';
import { type KubernetesPart, kubernetesParts } from '../../../source/domain/upgrade-k8s/pods.ts';
import {
  type ControlPlaneStatus,
  findKubernetesStepBlockers,
} from '../../../source/domain/upgrade-k8s/step-blockers.ts';

const down = { kind: 'down', reason: '/readyz is not responding' } as const;

function plane(
  name: string,
  version: string,
  server: ControlPlaneStatus['server'] = { kind: 'serving' },
  isReady = true,
): ControlPlaneStatus {
  const images = [`registry.k8s.io/kube-apiserver:${version}`];
  const pod = {
    id: `kube-system/kube-apiserver-${name}`,
    phase: 'Running',
    isReady,
    unmet: [],
    restarts: 0,
    images,
  };
  return { name, address: name, pods: [pod], server };
}

const unreadControlPlane: ControlPlaneStatus = {
  name: 'm1mac',
  address: 'm1mac',
  pods: undefined,
  server: { kind: 'unasked', reason: '' },
};
const on = (name: string) => ({ name, address: name, role: 'controlplane' }) as const;
const restarts = [expect.stringMatching(/^this step restarts the API server of intel while the one on /)];

describe('a step of an upgrade', () => {
  const upgrade = { to: 'v1.36.3', part: 'kube-apiserver' } as const;

  it('is blocked if it would downgrade or skip a minor, based on the running version', () => {
    expect(findKubernetesStepBlockers(upgrade, [plane('intel', 'v1.37.0')])).toEqual([
      'intel: kube-apiserver is newer than v1.36.3: v1.37.0',
    ]);
    expect(findKubernetesStepBlockers(upgrade, [plane('intel', 'v1.34.1')])).toHaveLength(1);
    expect(findKubernetesStepBlockers(upgrade, [])).toEqual(['no control plane is known']);
  });

  it('does not start while a static pod is not ready or cannot be read', () => {
    expect(findKubernetesStepBlockers(upgrade, [plane('intel', 'v1.36.1')])).toEqual([]);
    expect(
      findKubernetesStepBlockers(upgrade, [plane('intel', 'v1.36.1', undefined, false), unreadControlPlane]),
    ).toEqual(['not ready on intel: kube-apiserver-intel', 'the static pods of m1mac cannot be read']);
  });

  it('is blocked while an already upgraded API server is Ready but not serving', () => {
    const all = [plane('intel', 'v1.36.1'), plane('ryzen', 'v1.36.3', down)];
    expect(findKubernetesStepBlockers(upgrade, all, on('intel'))).toEqual([
      `the API server of ryzen is not serving: ${down.reason}`,
    ]);
  });

  it('may upgrade a broken API server, but not a working one while others are broken', () => {
    const all = [plane('intel', 'v1.36.1'), plane('ryzen', 'v1.36.2', down, false), plane('m1mac', 'v1.36.2', down)];
    expect(findKubernetesStepBlockers(upgrade, all)).toEqual([]);
    expect(findKubernetesStepBlockers(upgrade, all, on('ryzen'))).toEqual([]);
    expect(findKubernetesStepBlockers(upgrade, all, on('intel'))).toEqual(restarts);
  });

  it('never makes a kubelet newer than an API server', () => {
    expect(findKubernetesStepBlockers({ to: 'v1.36.3', part: 'kubelet' }, [plane('intel', 'v1.36.1')])).toEqual([
      'the API server of intel does not run v1.36.3, and kubelet must not be newer',
    ]);
  });
});

describe('a patch downgrade', () => {
  const back = (part: KubernetesPart) => ({ to: 'v1.36.1', part });
  const all = [plane('intel', 'v1.36.3'), plane('ryzen', 'v1.36.3', down), plane('m1mac', 'v1.36.3')];

  it.each(kubernetesParts)('is allowed for %s on a broken control plane, and on a worker', (part) => {
    expect(findKubernetesStepBlockers(back(part), all, on('ryzen'))).toEqual([]);
    expect(findKubernetesStepBlockers(back(part), all, { ...on('worker'), role: 'worker' })).toEqual([]);
  });

  it('does not restart a working API server while another is down or unknown', () => {
    for (const part of ['kube-apiserver', 'kube-scheduler', 'kubelet'] as const) {
      expect(findKubernetesStepBlockers(back(part), all, on('intel'))).toEqual(restarts);
      expect(
        findKubernetesStepBlockers(back(part), [plane('intel', 'v1.36.3'), unreadControlPlane], on('intel')),
      ).toEqual(restarts);
    }
    expect(findKubernetesStepBlockers(back('kube-controller-manager'), all, on('intel'))).toEqual([]);
    expect(findKubernetesStepBlockers(back('kube-apiserver'), [plane('intel', 'v1.36.3')], on('intel'))).toEqual([]);
  });
});
