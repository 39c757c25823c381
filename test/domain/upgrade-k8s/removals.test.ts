import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import {
  describeRemovedUse,
  lastMinorWithRemovalData,
  listRemovedUses,
} from '../../../source/domain/upgrade-k8s/removals.ts';
import { removedFeaturesByMinor } from '../../../source/domain/upgrade-k8s/removed-by-minor.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const uses = (text: string, from: string, to: string) =>
  listRemovedUses(documentsOf(text), from, to).map(describeRemovedUse);

const old = `
machine:
  type: controlplane
  kubelet:
    extraArgs:
      cloud-config: /etc/cloud.conf
      feature-gates: GracefulNodeShutdown=true,AppArmor=true
    extraConfig:
      featureGates: { LegacySidecarContainers: true }
cluster:
  apiServer:
    extraArgs:
      cloud-config: /etc/cloud.conf
      enable-admission-plugins: NodeRestriction,SecurityContextDeny
      feature-gates: [AppArmor=true, MutatingAdmissionPolicy=true]
  inlineManifests:
    - name: flows
      contents: |
        apiVersion: v1
        kind: Namespace
        metadata: { name: a }
        ---
        apiVersion: flowcontrol.apiserver.k8s.io/v1beta3
        kind: "FlowSchema"
`;

describe('a setting or API removed in a new Kubernetes minor', () => {
  it('is found anywhere in a v1alpha1 configuration', () => {
    expect(uses(old, '1.32', '1.33')).toEqual([
      'kube-apiserver 1.33 does not know this flag: cluster.apiServer.extraArgs.cloud-config',
      'kube-apiserver 1.33 does not know the feature gate AppArmor: cluster.apiServer.extraArgs.feature-gates',
      'kubelet 1.33 does not know the feature gate AppArmor: machine.kubelet.extraArgs.feature-gates',
    ]);
    expect(uses(old, '1.33', '1.34')).toEqual([
      'kubelet 1.34 does not know this flag: machine.kubelet.extraArgs.cloud-config',
      'kubelet 1.34 does not know this feature gate: machine.kubelet.extraConfig.featureGates.LegacySidecarContainers',
    ]);
    expect(uses(old, '1.31', '1.32')).toEqual([
      'Kubernetes 1.32 does not know flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema: cluster.inlineManifests[flows]',
    ]);
    expect(uses(old, '1.29', '1.30')).toEqual([
      'kube-apiserver 1.30 does not know the admission plugin SecurityContextDeny: cluster.apiServer.extraArgs.enable-admission-plugins',
    ]);
  });

  it('is found in the documents of Talos 1.14', () => {
    const documents = `
apiVersion: v1alpha1
kind: KubeletConfig
extraArgs: { container-hints: /etc/hints }
config:
  featureGates: { GangScheduling: true }
---
apiVersion: v1alpha1
kind: KubeInlineManifestConfig
name: groups
manifest: |
  apiVersion: scheduling.k8s.io/v1alpha2
  kind: PodGroup
`;
    expect(uses(documents, '1.36', '1.37')).toEqual([
      'kubelet 1.37 does not know this flag: KubeletConfig: extraArgs.container-hints',
      'kubelet 1.37 does not know this feature gate: KubeletConfig: config.featureGates.GangScheduling',
      'Kubernetes 1.37 does not know scheduling.k8s.io/v1alpha2 PodGroup: KubeInlineManifestConfig groups',
    ]);
  });

  it('is ignored within a minor, or if it was removed in an earlier one', () => {
    expect(uses(old, '1.33', '1.33')).toEqual([]);
    expect(uses(old, '1.35', '1.36')).toEqual([]);
  });

  it('is unknown at most for the newest Kubernetes that a stable Talos supports', () => {
    const stable = builtInReleases.releases.filter(({ latest }) => !latest.includes('-'));
    expect(stable.slice(-2).map((one) => one.kubernetesRange?.newest)).toContain(lastMinorWithRemovalData);
  });
});

describe('the table of removals', () => {
  type Printed = Record<string, { gates: string; refused: Record<string, string[]> }>;
  const file = new URL('../../fixtures/kubernetes/gates-and-flags.json', import.meta.url);
  const printed = JSON.parse(readFileSync(file, 'utf8')) as Printed;
  const words = (text = '') => text.split(/\s+/).toSorted();
  const flagsGoneIn = (...minors: readonly string[]) =>
    minors
      .flatMap((minor) => Object.entries(removedFeaturesByMinor[minor]?.flags ?? {}))
      .flatMap(([program, flags]) => words(flags).map((flag) => `${program}: unknown flag: --${flag}`))
      .toSorted();
  const refusedBy = (minor: string) =>
    Object.entries(printed[minor]?.refused ?? {})
      .flatMap(([program, errors]) => errors.map((error) => `${program}: ${error}`))
      .toSorted();

  it.each([30, 31, 32, 33, 34])('matches the feature gates and flags removed from the real 1.%i binaries', (number) => {
    const minor = `1.${number}`;
    const before = words(printed[`1.${number - 1}`]?.gates);
    const after = words(printed[minor]?.gates);
    expect(words(removedFeaturesByMinor[minor]?.gates)).toEqual(before.filter((gate) => !after.includes(gate)));
    expect(flagsGoneIn(minor)).toEqual(refusedBy(minor));
  });

  it('matches the flags removed from the real binaries between 1.25 and 1.29', () => {
    expect(flagsGoneIn('1.26', '1.27', '1.28', '1.29')).toEqual(refusedBy('1.29'));
  });

  it('has the gate for user namespaces that 1.35 removes, not the one that it adds', () => {
    const gates = 'UserNamespacesPodSecurityStandards=true,UserNamespacesHostNetworkSupport=true';
    expect(uses(`cluster: { apiServer: { extraArgs: { feature-gates: "${gates}" } } }`, '1.34', '1.35')).toEqual([
      expect.stringContaining('UserNamespacesPodSecurityStandards'),
    ]);
  });
});
