import { expect, it } from 'vitest';
import { detectContractVersion } from '../../source/folder/gen-config-inputs.ts';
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
  ['v1.14.2', 'v1.14.2', documentsOf(recorded('v1.14.0-rc.1', 'controlplane.yaml'))],
  ['v1.13', 'v1.14.2', documentsOf(recorded('v1.13.3', 'controlplane.yaml'))],
])('detects the contract version %s on a node that runs %s', (contract, running, documents) => {
  expect(detectContractVersion(documents, running)).toBe(contract);
});
