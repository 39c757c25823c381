import { expect, it } from 'vitest';
import { formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import {
  getCoverage,
  hasSameFields,
  listNewerFields,
  listUnknownFields,
} from '../../../source/domain/preflight/config-fields.ts';
import { documentsOf, recorded } from '../../helpers/configurations.ts';

const listUnknown = (text: string, version: string): readonly string[] =>
  listUnknownFields(listNewerFields(documentsOf(text)), version).map(formatConfigLocation);

const generated = [
  'v1.6.8',
  'v1.7.7',
  'v1.8.4',
  'v1.9.6',
  'v1.10.9',
  'v1.11.6',
  'v1.12.6',
  'v1.13.3',
  'v1.14.9',
  'v1.15.0',
];

it.each(generated.flatMap((version) => ['controlplane', 'worker'].map((role) => [version, role])))(
  'accepts what Talos %s generates for a %s, from the first patch of its minor on',
  (version, role) => {
    const text = recorded(version, `${role}.yaml`);
    expect(listUnknown(text, version.replace(/^(v1\.\d+).*/, '$1.0'))).toEqual([]);
  },
);

it('names what Talos 1.11 lacks of a configuration that 1.12 generates', () => {
  expect(listUnknown(recorded('v1.12.6', 'worker.yaml'), 'v1.11.6')).toEqual([
    'machine.install.grubUseUKICmdline',
    'HostnameConfig',
  ]);
});

it.each([
  [
    'cluster: {network: {cni: {flannel: {kubeNetworkPoliciesEnabled: false}}}}',
    'cluster.network.cni.flannel.kubeNetworkPoliciesEnabled',
    'v1.12.11',
    'v1.13.0',
  ],
  ['machine: {kubelet: {extraArgs: {a: b, c: [d]}}}', 'machine.kubelet.extraArgs.c', 'v1.12.11', 'v1.13.0'],
  [
    'machine: {network: {interfaces: [{mtu: 1}, {bridgePort: {master: a}}]}}',
    'machine.network.interfaces[1].bridgePort',
    'v1.8.4',
    'v1.9.0',
  ],
  [
    'machine: {registries: {mirrors: {a.io: {skipFallback: true}}}}',
    'machine.registries.mirrors["a.io"].skipFallback',
    'v1.8.4',
    'v1.9.0',
  ],
  ['{kind: UserVolumeConfig, name: a, volumeType: disk}', 'UserVolumeConfig a: volumeType', 'v1.11.6', 'v1.12.0'],
  ['{kind: UserVolumeConfig, name: a, volumeType: disk}', 'UserVolumeConfig a', 'v1.9.6', 'v1.13.0'],
  ['kind: InlineDataVolumeConfig', 'InlineDataVolumeConfig', 'v1.14.9', 'v1.15.0'],
  [
    '{kind: KubePrismConfig, port: 7445, readinessCheck: true}',
    'KubePrismConfig: readinessCheck',
    'v1.14.9',
    'v1.15.0',
  ],
  [
    '{kind: ContainerConfig, name: a, dependsOn: {network: [b]}}',
    'ContainerConfig a: dependsOn.network',
    'v1.14.9',
    'v1.15.0',
  ],
  ['kind: KubeSpanEndpointsConfig', 'KubeSpanEndpointsConfig', 'v1.7.7', 'v1.8.0'],
])('finds what is new in %s', (text, field, before, since) => {
  expect([listUnknown(text, before), listUnknown(text, since)]).toEqual([[field], []]);
});

it.each([
  ['v1.12.8', false],
  ['v1.12.9', true],
  ['v1.13.3', false],
  ['v1.13.4', true],
  ['v1.14.0', true],
])('decides whether %s knows a backported field: %s', (version, isKnown) => {
  expect(listUnknown('{kind: OOMConfig, strictCgroupClassOrdering: true}', version).length === 0).toBe(isKnown);
});

it.each([
  'persist: true\ncluster: {allowSchedulingOnMasters: true, etcd: {subnet: a}}',
  'machine: {kubelet: {extraConfig: {any: {thing: 1}}}, pods: [{spec: {}}], sysctls: {a.b: c}, install: null}',
  '{kind: NetworkRuleConfig, name: a, ingress: [{subnet: b}]}',
])('reports no hidden field, free-form key or first document: %s', (text) => {
  expect(listNewerFields(documentsOf(text))).toEqual([]);
});

it('looks through a merge key', () => {
  const value = { machine: { install: { '<<': { grubUseUKICmdline: null } } } };
  const fields = listNewerFields([{ kind: 'v1alpha1', name: null, value }]);
  expect(fields.map(formatConfigLocation)).toEqual(['machine.install.grubUseUKICmdline']);
});

it('reports a field that no release has, but nothing below it', () => {
  expect(listUnknown('machine: {later: {secret: a}}', 'v1.15.0')).toEqual(['machine.later']);
});

it.each([
  ['v1.6.0', 'release'],
  ['v1.13.9', 'release'],
  ['v1.14.9', 'release'],
  ['v1.15.0', 'release'],
  ['v1.13.99', 'minor'],
  ['v1.13.0-beta.1', 'minor'],
  ['v1.5.5', 'nothing'],
  ['v1.99.0', 'nothing'],
])('knows of %s: %s', (version, coverage) => {
  expect(getCoverage(version)).toBe(coverage);
});

it.each([
  ['v1.13.4', 'v1.13.9', true],
  ['v1.13.3', 'v1.13.9', false],
  ['v1.13.9', 'v1.13.99', false],
])('decides whether %s reads all that %s does: %s', (older, running, isSame) => {
  expect(hasSameFields(older, running)).toBe(isSame);
});
