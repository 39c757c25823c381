import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { findNeededUpgrade, selectDifferencesToApply } from '../../../source/domain/apply/differences.ts';
import type { ConfigDifference } from '../../../source/domain/drift/difference.ts';

/** @param place - as "v1alpha1 machine.kubelet.image" */
function difference(place: string, folder: unknown, node: unknown): ConfigDifference {
  const [kind = '', path = ''] = place.split(' ');
  return { kind, name: null, path: path.split('.'), folder, node, isSecret: false };
}

const kubelet = (tag: string): string => `ghcr.io/siderolabs/kubelet:${tag}`;

describe('differences that are not applied', () => {
  it.each([
    ['running Kubernetes', 'v1.36.1', 'v1.35.0', 'Kubernetes stays at v1.35.0: run talos-tui upgrade-k8s --to v1.36.1'],
    [
      'v1alpha1 machine.kubelet.image',
      kubelet('v1.36.1'),
      kubelet('v1.35.0'),
      'machine.kubelet.image stays at v1.35.0: run talos-tui upgrade-k8s --to v1.36.1',
    ],
    [
      'v1alpha1 cluster.apiServer.image',
      'registry.k8s.io/kube-apiserver:v1.33.5',
      `registry.k8s.io/kube-apiserver:v1.34.1@sha256:${'ab'.repeat(32)}`,
      'cluster.apiServer.image stays at v1.34.1: v1.33.5 in your files would downgrade Kubernetes',
    ],
    [
      'KubeletConfig image',
      kubelet('v1.36.1'),
      kubelet('v1.35.0'),
      'KubeletConfig: image stays at v1.35.0: run talos-tui upgrade-k8s --to v1.36.1',
    ],
  ])('%s', (place, folder, node, note) => {
    const one = difference(place, folder, node);
    expect(selectDifferencesToApply([one], false, formatUnboundStep)).toEqual({ applied: [], notes: [note] });
  });
});

it.each([
  ['v1alpha1 machine.sysctls', '1', '2'],
  ['v1alpha1 machine.install.image', 'ghcr.io/siderolabs/installer:v1.13.3', 'installer:v1.13.1'],
  ['v1alpha1 cluster.coreDNS.image', 'registry.k8s.io/coredns/coredns:v1.13.1', 'coredns:v1.12.0'],
  // The same version from another registry.
  ['v1alpha1 machine.kubelet.image', 'mirror.example/kubelet:v1.36.1', kubelet('v1.36.1')],
])('applies %s', (place, folder, node) => {
  const one = difference(place, folder, node);
  expect(selectDifferencesToApply([one], false, formatUnboundStep)).toEqual({ applied: [one], notes: [] });
});

it('several images of the same version share one note', () => {
  const images = ['machine.kubelet.image', 'cluster.apiServer.image', 'cluster.proxy.image'].map((place) =>
    difference(`v1alpha1 ${place}`, 'a/b:v1.36.1', 'a/b:v1.35.0'),
  );
  expect(selectDifferencesToApply(images, false, formatUnboundStep).notes).toEqual([
    'Kubernetes stays at v1.35.0: run talos-tui upgrade-k8s --to v1.36.1',
  ]);
});

it('applies Kubernetes image versions on request, but never a running version', () => {
  const image = difference('v1alpha1 machine.kubelet.image', kubelet('v1.36.1'), kubelet('v1.35.0'));
  const runs = difference('running Talos', 'v1.13.3', 'v1.13.1');
  expect(selectDifferencesToApply([image, runs], true, formatUnboundStep)).toEqual({ applied: [image], notes: [] });
});

describe('findNeededUpgrade', () => {
  const schematics = ['a', 'b'].map((digit) => digit.repeat(64));
  const found = [
    difference('running Talos', 'v1.13.3', 'v1.13.1'),
    difference('running schematic', schematics[1], schematics[0]),
    difference('running Kubernetes', 'v1.36.1', 'v1.35.0'),
  ];

  it('targets the image that the folder names', () => {
    const image = `factory.talos.dev/metal-installer/${schematics[1]}:v1.13.3`;
    expect(findNeededUpgrade(found, image, formatUnboundStep)).toEqual({
      target: { version: 'v1.13.3', image },
      note: `needs an upgrade (Talos v1.13.1 → v1.13.3, schematic aaaaaaaa… → bbbbbbbb…): press u, or run talos-tui upgrade --image ${image}`,
    });
  });

  it('never downgrades a node that is newer than the folder', () => {
    const talos = difference('running Talos', 'v1.13.3', 'v1.13.9');
    const image = 'factory.talos.dev/installer/bbb:v1.13.3';
    expect(findNeededUpgrade([talos], image, formatUnboundStep)).toBeNull();
    expect(selectDifferencesToApply([talos], false, formatUnboundStep).notes).toEqual([
      'Talos stays at v1.13.9: v1.13.3 in your files would downgrade Talos',
    ]);
    const schematic = difference('running schematic', 'bbb', 'aaa');
    expect(findNeededUpgrade([talos, schematic], image, formatUnboundStep)?.target).toEqual({
      version: 'v1.13.9',
      image: 'factory.talos.dev/installer/bbb:v1.13.9',
    });
  });

  it('returns null for other differences', () => {
    expect(findNeededUpgrade(found.slice(2), null, formatUnboundStep)).toBeNull();
  });
});
