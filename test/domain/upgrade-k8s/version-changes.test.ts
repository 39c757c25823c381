import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { canChangeKubernetesVersion } from '../../../source/domain/upgrade-k8s/images.ts';
import {
  checkVersionChanges,
  findJoinVersionBlocker,
  type VersionCheckInput,
} from '../../../source/domain/upgrade-k8s/version-changes.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const kubelet = (tag: string, more = '') =>
  `machine: { kubelet: { image: "ghcr.io/siderolabs/kubelet:${tag}"${more} } }`;

const check = (after: string, more: Partial<VersionCheckInput> = {}) =>
  checkVersionChanges(
    {
      before: documentsOf(kubelet('v1.34.1')),
      after: documentsOf(after),
      ...{ role: 'controlplane', running: 'v1.34.1', others: ['v1.34.1'], isWanted: true },
      ...more,
    },
    formatUnboundStep,
  );

describe('a configuration that changes the Kubernetes version', () => {
  it('may not drop an image', () => {
    expect(check('machine: {}')).toMatchObject({
      problem: expect.stringMatching(/without an image for kubelet,/),
    });
  });

  it('may go back one minor on request, with a warning', () => {
    expect(check(kubelet('v1.33.5'))).toEqual({ notes: [expect.stringMatching(/^downgrades Kubernetes/)] });
  });

  it('may not move the cluster to a different minor', () => {
    expect(check(kubelet('v1.36.1'))).toMatchObject({
      remedy: 'run talos-tui upgrade-k8s --to v1.36.1 first',
    });
    expect(check(kubelet('v1.32.5'))).toHaveProperty('problem');
    expect(check(kubelet('v1.33.5'), { isWanted: false })).toHaveProperty('problem');
    expect(check(kubelet('v1.35.0'), { others: [] })).toHaveProperty('problem');
    expect(check(kubelet('v1.35.0'), { others: ['v1.35.0', null] })).toHaveProperty('problem');
    const server = `${kubelet('v1.34.1')}\n---\napiVersion: v1alpha1\nkind: KubeAPIServerConfig\nimage: r.io/a:v1.35.0`;
    expect(check(server)).toHaveProperty('problem');
  });

  it('may catch up with the other control planes, unless it uses a removed setting', () => {
    const others = ['v1.35.2', 'v1.35.2'];
    expect(check(kubelet('v1.35.2'), { others })).toHaveProperty('notes.length', 1);
    expect(check(kubelet('v1.35.2', ', extraArgs: { pod-infra-container-image: a }'), { others })).toMatchObject({
      problem: expect.stringContaining('pod-infra-container-image'),
    });
  });

  it('may change the patch version on request, with a warning', () => {
    expect(check(kubelet('v1.34.3'))).toEqual({
      notes: [expect.stringContaining('kubelet v1.34.1 → v1.34.3')],
    });
    expect(check(kubelet('v1.34.3'), { isWanted: false })).toHaveProperty('problem');
  });

  it('is not assumed when only the registry, variant or document format differs', () => {
    const moved = 'apiVersion: v1alpha1\nkind: KubeletConfig\nimage: mirror.lan/kubelet:v1.34.1-fat';
    expect(check(moved, { isWanted: false })).toEqual({ notes: [] });
  });
});

it("a machine may join only with the cluster's Kubernetes minor", () => {
  const whyNot = (text: string) => findJoinVersionBlocker(documentsOf(text), 'worker', 'v1.34.1');
  expect(whyNot(kubelet('v1.34.0'))).toBeNull();
  expect(whyNot(kubelet('v1.33.5'))).toMatch(/kubelet v1\.33\.5/);
  expect(whyNot('machine: {}')).toMatch(/no image for kubelet/);
});

it('a configuration diff can change the Kubernetes version if it adds, removes or retags an image', () => {
  const changes = (path: string, folder: unknown, node: unknown) =>
    canChangeKubernetesVersion({ kind: 'v1alpha1', name: null, path: path.split('.'), folder, node, isSecret: false });
  const image = 'registry.k8s.io/kube-proxy:v1.34.1';
  expect(changes('cluster.proxy.image', undefined, image)).toBe(true);
  expect(changes('cluster.proxy', { image }, undefined)).toBe(true);
  expect(changes('cluster.proxy.image', image.replace('34', '35'), image)).toBe(true);
  expect(changes('cluster.proxy.image', 'mirror.lan/kube-proxy:v1.34.1', image)).toBe(false);
  expect(changes('cluster.coreDNS.image', undefined, 'coredns:v1.12.4')).toBe(false);
});
