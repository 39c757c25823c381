import { expect, it } from 'vitest';
import { describeForeignMirrors, isRewritingRegistryHosts } from '../../../source/domain/apply/foreign-mirrors.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';

const label = 'machine: {nodeLabels: {a: b}}';
const mirror = '{kind: RegistryMirrorConfig, name: docker.io, endpoints: [{url: "https://a.example"}]}';

it.each([
  [label, 'v1.15.0', 'trial', true],
  [label, 'v1.15.0', 'written', true],
  [label, 'v1.15.0', 'staged', false],
  [label, 'v1.14.9', 'trial', false],
  [label, 'v1.9.0', 'trial', false],
  [label, 'v1.8.4', 'trial', true],
  [mirror, 'v1.13.14', 'trial', true],
  ['machine: {features: {imageCache: {localEnabled: true}}}', 'v1.13.14', 'trial', true],
  ['{kind: CRICustomizationConfig, name: a, content: b}', 'v1.14.9', 'trial', true],
] as const)('adding %s on %s as %s rewrites the registry hosts: %s', (text, version, method, isRewriting) => {
  const differences = compareConfigurations(documentsOf(text), documentsOf('machine: {}'), publicKeyOf);
  expect(isRewritingRegistryHosts({ method, differences }, version)).toBe(isRewriting);
});

it.each([
  [label, []],
  [mirror, ['docker.io']],
  [
    'machine: {registries: {mirrors: {"*": {}}, config: {"a.example:5000": {tls: {}}}}}',
    ['_default', 'a.example_5000_'],
  ],
  ['{kind: RegistryTLSConfig, name: a.example}', ['a.example']],
  ['{kind: ImageCacheConfig, local: {enabled: true}}', ['_default']],
])('does not warn of what Talos wrote for %s', (text, found) => {
  expect(describeForeignMirrors(documentsOf(text), found)).toBeNull();
});

it('names the mirrors that something else wrote', () => {
  expect(describeForeignMirrors(documentsOf(mirror), ['_default', 'docker.io'])).toBe(
    'Talos deletes the registry mirrors that it did not write (_default): restart the pod that wrote them, e.g. Spegel, on this node afterwards',
  );
});

it('says so if the mirrors are unknown', () => {
  expect(describeForeignMirrors([], { problem: 'timed out' })).toContain('could not be checked: timed out');
});
