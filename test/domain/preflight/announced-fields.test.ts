import { expect, it } from 'vitest';
import { listNewerFields, listUnknownFields } from '../../../source/domain/preflight/config-fields.ts';
import { findUnsupportedKinds } from '../../../source/domain/preflight/documents.ts';
import { getFieldsForKind } from '../../../source/domain/tabs/known-fields.ts';
import { documentsOf } from '../../helpers/configurations.ts';

it.each([
  ['DiskSMARTConfig', 'interval: 30m0s', 'DiskSMARTConfig'],
  ['EtcdCAConfig', 'issuingCA: {cert: a, key: b}', 'EtcdCAConfig'],
  ['EtcdMemberConfig', 'extraArgs: {election-timeout: "5000"}', 'EtcdMemberConfig'],
  ['KubePrismConfig', 'port: 7445, readinessCheck: true', 'KubePrismConfig.readinessCheck'],
])('knows that Talos 1.15 is the first to accept %s with %s', (kind, text, id) => {
  const fields = listNewerFields(documentsOf(`{apiVersion: v1alpha1, kind: ${kind}, ${text}}`));
  expect(listUnknownFields(fields, 'v1.14.9')).toMatchObject([{ id }]);
  expect(listUnknownFields(fields, 'v1.15.0')).toEqual([]);
});

it('refuses no kind for a minor that is only announced, since its release may have more', () => {
  expect(findUnsupportedKinds(['EtcdCAConfig', 'FutureConfig'], 'v1.15.0')).toEqual([]);
});

it.each([
  ['EtcdCAConfig', 'issuingCA.key', 'secret'],
  ['KubeAuthenticationWebhookConfig', 'kubeconfig', 'secret'],
  ['KubeAuthorizerConfig', 'kubeconfig', 'secret'],
  ['KubeCredentialProviderConfig', 'configFiles.content', 'secret'],
  ['BGPInstanceConfig', 'neighbors.authPassword', 'secret'],
  ['EtcdMemberConfig', 'image', 'shown'],
  ['KubePrismConfig', 'readinessCheck', 'shown'],
])('in %s, %s is %s', (kind, path, rule) => {
  const [key = '', below] = path.split('.');
  const field = getFieldsForKind(kind).fields?.get(key);
  expect((below ? field?.fields?.get(below) : field)?.rule).toBe(rule);
});
