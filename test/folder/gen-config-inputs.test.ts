import { expect, it } from 'vitest';
import { detectContractVersion, listNewerContractNotes } from '../../source/folder/gen-config-inputs.ts';
import { documentsOf, recorded } from '../helpers/configurations.ts';

const made = (features: string) => documentsOf(`machine: {type: worker, features: {${features}}}`);

// The features that `gen config --talos-version` wrote, with talosctl v1.14.0-rc.1.
const until11 =
  'rbac: true, stableHostname: true, apidCheckExtKeyUsage: true, diskQuotaSupport: true, kubePrism: {enabled: true}, hostDNS: {enabled: true, forwardKubeDNSToHost: true}';

it.each([
  ['v1.13.3', 'v1.13.3', made('diskQuotaSupport: true, kubePrism: {enabled: true}')],
  ['v1.11', 'v1.13.3', made(until11)],
  ['v1.9.5', 'v1.9.5', made(until11)],
  ['v1.7', 'v1.13.3', made(until11.replace(', forwardKubeDNSToHost: true', ''))],
  ['v1.6', 'v1.13.3', made(until11.replace(/, hostDNS.*/, ''))],
  ['v1.4', null, made('rbac: true, stableHostname: true, apidCheckExtKeyUsage: true')],
  ['v1.14.2', 'v1.14.2', documentsOf(recorded('v1.14.9', 'controlplane.yaml'))],
  ['v1.13', 'v1.14.2', documentsOf(recorded('v1.13.3', 'controlplane.yaml'))],
])('detects the contract version %s on a node that runs %s', (contract, running, documents) => {
  expect(detectContractVersion(documents, running)).toBe(contract);
});

// After Talos' contract.go and its stability test; talosctl 1.15 is not recorded.
const controlPlane = 'type: controlplane';
const newWorker = 'type: worker, features: {trustdCheckExtKeyUsage: true}';
const optional = ['DiskSMARTConfig', 'KubePrismConfig, readinessCheck: true'];
const defaults = ['EtcdCAConfig', 'EtcdMemberConfig', ...optional];

function withKinds(machine: string, kinds: readonly string[]) {
  const others = ['KubeClusterConfig', ...kinds].map((kind) => `{apiVersion: v1alpha1, kind: ${kind}}`);
  return documentsOf([`machine: {${machine}}`, ...others].join('\n---\n'));
}

it.each([
  ['v1.14', 'v1.15.0', controlPlane, []],
  ['v1.14', 'v1.15.0', controlPlane, optional],
  ['v1.14', 'v1.15.0', controlPlane, ['EtcdCAConfig']],
  ['v1.14', 'v1.15.0', newWorker, ['DiskSMARTConfig']],
  ['v1.15.0', 'v1.15.0', newWorker, optional],
  ['v1.15.0', 'v1.15.0', controlPlane, defaults],
  ['v1.15.0', 'v1.15.0', controlPlane, ['EtcdCAConfig', 'DiskSMARTConfig']],
  ['v1.15', 'v1.99.0', controlPlane, defaults],
  ['v1.99.0', 'v1.99.0', controlPlane, [...defaults, 'FutureConfig']],
])('detects the contract version %s on %s, with %s and %j', (contract, running, machine, kinds) => {
  expect(detectContractVersion(withKinds(machine, kinds), running)).toBe(contract);
});

it.each([
  ['v1.15.0', [], 1],
  ['v1.15.0', defaults, 0],
  ['v1.99.0', defaults, 0],
])('for talosVersion %s and a node with %j, has %i notes', (talosVersion, kinds, count) => {
  const folder = { written: { talosVersion }, valuesFile: { file: 'cluster.yaml', lineOf: () => 1 } };
  expect(listNewerContractNotes(folder as never, withKinds(controlPlane, kinds))).toHaveLength(count);
});

it.each(['controlplane', 'worker'])('tells the defaults of 1.14 from those of 1.15 on a %s that runs 1.15', (role) => {
  const detect = (created: string) => detectContractVersion(documentsOf(recorded(created, `${role}.yaml`)), 'v1.15.0');
  expect(detect('v1.14.9')).toBe('v1.14');
  expect(detect('v1.15.0')).toBe('v1.15.0');
});
