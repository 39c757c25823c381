import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import type { KubernetesUpgrade } from '../../../source/domain/upgrade-k8s/images.ts';
import { buildConfigForUpgrade } from '../../../source/state/apply/from-upgrade.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { makeNode } from '../../helpers/nodes.ts';

const kept = `
version: v1alpha1
machine:
  type: controlplane
  kubelet:
    image: ghcr.io/siderolabs/kubelet:v1.36.1
    extraArgs: { container-hints: /etc/hints }
cluster:
  apiServer:
    image: registry.k8s.io/kube-apiserver:v1.36.1
  inlineManifests:
    - { name: "gro\\aups", contents: "apiVersion: scheduling.k8s.io/v1alpha2\\nkind: PodGroup\\n" }
`;

const made = (upgrade: KubernetesUpgrade, talosVersion = 'v1.14.9', kubernetesVersion: string | null = 'v1.36.1') => {
  const version = { talosVersion, architecture: 'amd64', platform: 'metal' };
  const facts = { machineType: 'controlplane', kubernetesVersion, version } as const;
  const configuration = { documents: documentsOf(kept), updatedAt: 0 };
  const there = { active: configuration, disk: configuration, kept };
  return buildConfigForUpgrade(
    upgrade,
    makeNode('192.168.1.101', facts as never),
    there,
    builtInReleases,
    formatUnboundStep,
  );
};

it('blocks the upgrade of a component whose new version does not support a configured flag', () => {
  const reason = 'kubelet 1.37 does not know this flag: machine.kubelet.extraArgs.container-hints';
  expect(made({ to: 'v1.37.1' })).toMatchObject({ kind: 'blocked', reason });
  expect(made({ to: 'v1.37.1', part: 'kubelet' })).toMatchObject({ kind: 'blocked', reason });
  expect(made({ to: 'v1.37.1', part: 'kube-apiserver' })).toMatchObject({
    notes: ['Kubernetes 1.37 does not know scheduling.k8s.io/v1alpha2 PodGroup: cluster.inlineManifests[groups]'],
  });
  expect(made({ to: 'v1.36.3' })).toMatchObject({ notes: [] });
  // The kubelet is down.
  expect(made({ to: 'v1.37.1' }, 'v1.14.9', null)).toMatchObject({ kind: 'blocked', reason });
});

it('blocks if Talos is too old, and suggests the command that upgrades it', () => {
  expect(made({ to: 'v1.37.1' }, 'v1.13.3')).toMatchObject({
    kind: 'blocked',
    remedy: 'run talos-tui upgrade --to v1.14.9, then this command again',
  });
});
