import { describe, expect, it } from 'vitest';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { hiddenFields } from '../../../source/domain/preflight/hidden-fields.ts';
import { publishedFields } from '../../../source/domain/preflight/published-fields.ts';
import { getFieldsForKind, type KnownConfigField } from '../../../source/domain/tabs/known-fields.ts';
import { withoutSecrets } from '../../../source/domain/tabs/secrets.ts';
import { documentsOf, publicKeyOf, recorded } from '../../helpers/configurations.ts';

function isDecided(field: KnownConfigField | undefined, [key, ...rest]: readonly string[]): boolean {
  if (field === undefined) return false;
  if (key === undefined || key === '[]' || field.rule !== 'shown') return true;
  return isDecided(field.fields?.get(key) ?? field.fields?.get('*'), rest);
}

it('decides for every field that Talos accepts whether it may be shown', () => {
  const ids = `${publishedFields}${hiddenFields}`.split('\n').flatMap((line) => {
    const [parent, fields = ''] = line.split(': ');
    return parent ? fields.split(' ').map((field) => `${parent}.${field.split('@')[0]}`) : [];
  });
  const undecided = ids.filter((id) => {
    const [kind, ...path] = id.split('.');
    return !isDecided(getFieldsForKind(kind), path);
  });
  expect(ids.length).toBeGreaterThan(1300);
  expect(undecided).toEqual([]);
});

const show = (text: string): string => JSON.stringify(withoutSecrets(documentsOf(text)[0]?.value));

// Each of these is a field that a `Redact` method of Talos 1.15.0 replaces.
it.each([
  'BGPInstanceConfig, neighbors: [{authPassword: $}]',
  'DiscoveryIdentityConfig, clusterSecret: $',
  'EtcdCAConfig, issuingCA: {key: $}',
  'HCloudVIPConfig, apiToken: $',
  'InlineDataVolumeConfig, secret: true, files: {$: {contents: $}}',
  'InlineDataVolumeConfig, files: {a.txt: {contents: $}}',
  'KubeAPIServerCAConfig, issuingCA: {key: $}',
  'KubeAggregatorCAConfig, issuingCA: {key: $}',
  'KubeAuthenticationWebhookConfig, kubeconfig: $',
  'KubeAuthorizerConfig, kubeconfig: $',
  'KubeCredentialProviderConfig, configFiles: [{content: $}]',
  'KubeEtcdEncryptionConfig, config: {resources: [{providers: [{secretbox: {keys: [{secret: $}]}}]}]}',
  'KubeServiceAccountConfig, issuer: {privateKey: $}',
  'RegistryAuthConfig, password: $, auth: $, identityToken: $',
  'RegistryTLSConfig, clientIdentity: {key: $}',
  'SideroLinkConfig, apiUrl: "https://a.example/?jointoken=$", uniqueToken: $',
  ...['', 'Raw', 'Swap', 'User'].map((type) => `${type}VolumeConfig, encryption: {keys: [{static: {passphrase: $}}]}`),
  'VirtualMachineConfig, guest: {cloudInit: {userData: $}}',
  'WireguardConfig, privateKey: $, peers: [{presharedKey: $}]',
])('hides the secrets of %s', (text) => {
  const shown = show(`{kind: ${text.replaceAll('$', 'sunflower')}}`);
  expect(shown).not.toContain('sunflower');
  expect(shown).not.toContain('unknown field');
});

it.each([
  'WorkloadResourceConfig, reserved: {memory: 512Mi}',
  'CPUPartitionConfig, virtualMachines: {slices: [{name: a, cpus: 2-3}]}',
  'VirtualMachineConfig, memory: {size: 2GiB}, disks: [{provision: {fromImage: {library: a, file: b.iso}}}]',
  'ContainerConfig, lifecycle: {healthCheck: {http: {port: 80}}, dependsOn: {paths: [/var/a], containers: [{name: a}]}}',
  'ContainerConfig, dependsOn: {containers: [database]}',
  'InlineDataVolumeConfig, files: {a.txt: {mode: 420}}',
])('shows all of %s', (text) => {
  expect(show(`{kind: ${text}}`)).not.toContain('hidden');
});

it.each(['v1.14.9', 'v1.15.0'])('knows every field that talosctl %s generates', (version) => {
  const documents = documentsOf(recorded(version, 'controlplane.yaml'));
  const shown = JSON.stringify(documents.map(({ value }) => withoutSecrets(value)));
  expect(shown).not.toContain('unknown field');
  expect(shown).not.toContain('PRIVATE KEY');
});

describe('a difference in the files of an inline data volume', () => {
  const volume = (fields: string) => documentsOf(`{kind: InlineDataVolumeConfig, name: app, ${fields}}`);
  const compare = (folder: string, node: string) => compareConfigurations(volume(folder), volume(node), publicKeyOf);

  it.each([
    ['secret: true, files: {sunflower: {contents: a}}', 'secret: true, files: {sunflower: {contents: b}}'],
    ['secret: true, files: {sunflower: {contents: a}}', 'secret: true'],
    ['files: {tulip: {contents: a}}', 'secret: true, files: {sunflower: {contents: a}}'],
  ])('names no file of a secret one: %s', (folder, node) => {
    const differences = compare(folder, node);
    expect(differences).toContainEqual(expect.objectContaining({ path: ['files'], isSecret: true }));
    expect(JSON.stringify(differences)).not.toContain('sunflower');
  });

  it('names the file of another one', () => {
    expect(compare('files: {a.txt: {contents: a}}', 'files: {a.txt: {contents: b}}')).toMatchObject([
      { path: ['files', 'a.txt', 'contents'], isSecret: true },
    ]);
  });
});
