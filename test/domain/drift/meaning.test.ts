import { describe, expect, it } from 'vitest';
import { chooseApplyMethod } from '../../../source/domain/apply/differences.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import type { ConfigDifference } from '../../../source/domain/drift/difference.ts';
import { explainDifference, getEffectTiming, getFolderVersionUpdate } from '../../../source/domain/drift/meaning.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';

const compared = (folder: string, node: string): readonly ConfigDifference[] =>
  compareConfigurations(documentsOf(folder), documentsOf(node), publicKeyOf);

describe('when a change to the v1alpha1 document takes effect', () => {
  it.each([
    ['machine.sysctls.a', 'v1.6.4', 'at once'],
    ['machine.install.disk', 'v1.13.3', 'upgrade'],
    ['machine.files', 'v1.14.0', 'reboot'],
    ['machine.features.hostDNS.enabled', 'v1.6.4', 'reboot'],
    ['machine.features.hostDNS.enabled', 'v1.7.0', 'at once'],
    ['machine.features.imageCache', 'v1.9.5', 'at once'],
    ['machine.ca.crt', 'v1.6.4', 'reboot'],
    ['machine.nodeAnnotations.a', 'v1.6.4', 'reboot'],
    ['machine.nodeAnnotations.a', 'v1.10.0', 'at once'],
    ['cluster.etcd.extraArgs', 'v1.14.7', 'reboot'],
    ['cluster.etcd.extraArgs', 'v1.15.0', 'at once'],
    ['cluster.etcd.extraArgs', null, 'reboot'],
    ['cluster.apiServer.image', 'v1.14.7', 'at once'],
    // 1.14 does these while it runs.
    ['machine.udev.rules', 'v1.13.3', 'reboot'],
    ['machine.udev.rules', 'v1.14.0', 'at once'],
    ['machine.udev.rules', null, 'reboot'],
    ['machine.baseRuntimeSpecOverrides', 'v1.13.3', 'reboot'],
    ['machine.baseRuntimeSpecOverrides', 'v1.14.0', 'at once'],
    ['machine.token', 'v1.13.3', 'reboot'],
    ['machine.token', 'v1.14.0', 'at once'],
    ['machine.registries.config.ghcr-io.auth.password', 'v1.13.3', 'reboot'],
    ['machine.registries.config.ghcr-io.auth.password', 'v1.14.0', 'at once'],
    ['machine.registries.mirrors.ghcr-io.endpoints', 'v1.13.3', 'at once'],
    // Accepted without a reboot, and waiting for one.
    ['machine.kernel.modules.parameters', 'v1.10.0', 'reboot'],
    ['machine.systemDiskEncryption.state', 'v1.14.0', 'reboot'],
    ['machine.env.http_proxy', 'v1.14.0', 'reboot'],
    ['debug', 'v1.13.3', 'reboot'],
  ])('%s on Talos %s: %s', (path, version, effect) => {
    expect(getEffectTiming({ kind: 'v1alpha1', path: path.split('.') }, version)).toBe(effect);
  });
});

describe('when a change to another document takes effect', () => {
  it.each([
    ['EnvironmentConfig', 'variables', 'reboot'],
    ['SecurityProfileConfig', 'workloadIsolation', 'reboot'],
    ['KernelModuleConfig', 'parameters', 'reboot'],
    ['VolumeConfig', 'encryption', 'reboot'],
    ['UserVolumeConfig', 'provisioning', 'reboot'],
    ['VolumeConfig', 'trim', 'at once'],
    ['UdevRulesConfig', 'rules', 'at once'],
    ['ExtensionServiceConfig', 'environment', 'at once'],
    ['WatchdogTimerConfig', 'timeout', 'at once'],
    ['CRICustomizationConfig', 'content', 'at once'],
    ['SomethingNewConfig', 'a', 'at once'],
    ['UnattendedInstallConfig', 'installer', 'upgrade'],
  ])('%s %s on Talos 1.14: %s', (kind, field, effect) => {
    expect(getEffectTiming({ kind, path: [field] }, 'v1.14.0')).toBe(effect);
  });
});

describe('on Talos 1.15', () => {
  it.each([
    ['EtcdMemberConfig', ['extraArgs'], 'at once'],
    ['EtcdCAConfig', ['acceptedCAs'], 'at once'],
    ['CPUPartitionConfig', [], 'reboot'],
    ['CPUPartitionConfig', ['kubepods', 'cpus'], 'reboot'],
    ['CPUScalingConfig', ['governor'], 'at once'],
    ['WorkloadResourceConfig', ['reserved', 'memory'], 'at once'],
    ['SecurityProfileConfig', ['selinuxCategories'], 'reboot'],
    ['SecurityProfileConfig', ['ignoreCtrlAltDelete'], 'at once'],
    ['UserVolumeConfig', ['volumeType'], 'reboot'],
    ['UserVolumeConfig', ['mount', 'owner'], 'at once'],
    ['ExistingVolumeConfig', ['discovery'], 'reboot'],
    ['ContainerConfig', ['image'], 'at once'],
  ])('%s %s takes effect: %s', (kind, path, effect) => {
    expect(getEffectTiming({ kind, path }, 'v1.15.0')).toBe(effect);
  });

  it.each([
    ['cluster: {etcd: {extraArgs: {a: $}}}', 'v1.15.0', 'restarts etcd, so change one control plane at a time'],
    ['cluster: {etcd: {extraArgs: {a: $}}}', 'v1.14.9', 'needs a reboot to take effect'],
    ['{kind: VirtualMachineConfig, name: a, profile: $}', 'v1.15.0', 'takes effect when a virtual machine next starts'],
  ])('explains %s on %s', (text, version, explanation) => {
    const differences = compared(text.replace('$', 'b'), text.replace('$', 'c'));
    expect(differences.map((difference) => explainDifference(difference, version).at(-1))).toEqual([explanation]);
  });
});

describe('the apply method', () => {
  it.each([
    ['machine: {sysctls: {a: 1}}', 'machine: {sysctls: {a: 2}}', 'trial'],
    ['machine: {sysctls: {a: 1}, env: {b: c}}', 'machine: {sysctls: {a: 2}}', 'staged'],
    ['machine: {install: {disk: /dev/a}}', 'machine: {install: {disk: /dev/b}}', 'written'],
    // One part of a section that is new as a whole.
    ['machine: {features: {hostDNS: {enabled: true}, diskQuotaSupport: true}}', 'machine: {}', 'staged'],
    // A new thing is made at once; what is there already is not made again.
    ['kind: UserVolumeConfig\nname: data\nprovisioning: {maxSize: 1GB}', 'machine: {}', 'trial'],
    ['kind: KernelModuleConfig\nname: btrfs\nparameters: [a=1]', 'machine: {}', 'trial'],
    ['machine: {}', 'kind: KernelModuleConfig\nname: btrfs', 'staged'],
    ['machine: {}', 'machine: {kernel: {modules: [{name: btrfs}]}}', 'staged'],
    ['machine: {kernel: {modules: [{name: btrfs}]}}', 'machine: {}', 'trial'],
  ])('for %j replacing %j is %s', (folder, node, method) => {
    expect(chooseApplyMethod(compared(folder, node), 'v1.14.0')).toBe(method);
  });
});

const behind = (folder: string, node: string) =>
  compareConfigurations(documentsOf(folder), documentsOf(node), () => null).map(getFolderVersionUpdate);

it.each([
  ['machine: {kubelet: {image: "ghcr.io/siderolabs/kubelet:v1.36.1"}}', 'machine'],
  ['cluster: {apiServer: {image: "registry.k8s.io/kube-apiserver:v1.36.1"}}', 'cluster'],
  ['{apiVersion: v1alpha1, kind: KubeSchedulerConfig, image: "kube-scheduler:v1.36.1"}', 'document'],
])("treats a component's image tag as a version (%s)", (folder) => {
  expect(behind(folder, folder.replace('1.36.1', '1.36.2'))).toEqual([{ from: '1.36.1', to: '1.36.2' }]);
});

it.each([
  ['cluster: {network: {podSubnets: [10.42.0.0/16]}}', '10.42', '10.244'],
  ['machine: {network: {nameservers: [1.0.0.1]}}', '1.0.0.1', '1.1.1.1'],
  ['{apiVersion: v1alpha1, kind: ResolverConfig, nameservers: [{address: 1.0.0.1}]}', '1.0.0.1', '1.1.1.1'],
  ['machine: {nodeLabels: {release: v1.2.3}}', '1.2.3', '1.2.4'],
  ['machine: {pods: [{spec: {containers: [{name: a, image: "a:v1.2.3"}]}}]}', '1.2.3', '1.2.4'],
])('does not treat other version-like values as versions (%s)', (folder, from, to) => {
  expect(behind(folder, folder.replace(from, to))).toEqual([null]);
});
