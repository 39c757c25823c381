import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import YAML from 'yaml';
import { findRelatedSettings, listChangedSettings, listShownValues } from '../../../source/domain/share/settings.ts';

const listChanged = (yaml: string) =>
  listChangedSettings(
    YAML.parseAllDocuments(yaml)
      .map((one) => one.toJS())
      .map((value) => ({ kind: value.kind ?? 'v1alpha1', name: value.name ?? null, value })),
  );

it.each(globSync('test/fixtures/configurations/*/controlplane.yaml'))(
  'finds only the endpoint and the disk changed in %s',
  (file) => {
    expect(
      listChanged(readFileSync(file, 'utf8'))
        .map(({ path }) => path.at(-1))
        .filter((key) => key !== 'disk' && key !== 'match'),
    ).toEqual(['endpoint']);
  },
);

it.each([
  ['machine: {sysctls: {vm.nr_hugepages: "1024", a: 4096 87380, b: kim}}', ['1024', '4096 87380', '…']],
  ['machine: {features: {kubePrism: {enabled: false, port: 7445}}}', ['false']],
  [
    'cluster: {network: {cni: {name: none}, podSubnets: [10.42.0.0/16, "fd00::/64"]}}',
    ['none', '10.42.0.0/16', 'fd00::/64'],
  ],
  [
    'cluster: {extraManifests: ["https://kim:x@a.example/kim?x", "http://b.example", ""]}',
    ['https://a.example/…', 'http://b.example', '""'],
  ],
  [
    'machine: {install: {extraKernelArgs: [quiet, net.ifnames=0, iommu=pt, ssid=kim, "a:b"]}}',
    ['quiet', 'net.ifnames=0', 'iommu=pt', 'ssid=…', '…'],
  ],
  ['machine: {kubelet: {image: kim/kubelet}, time: null}', ['…']],
  ['machine: {sysctls: {net.ipv6.conf.all.stable_secret: "fd3a::b84d"}}', ['…']],
  ['machine: {env: {PIN: "1234"}, nodeLabels: {name: kim}}', ['…', '…']],
  [
    'cluster: {apiServer: {extraArgs: {oidc-client-id: kim, feature-gates: "A=true,B=false"}}}',
    ['…', 'A=true B=false'],
  ],
  ['machine: {kubelet: {image: "a.example/kim/kubelet:v1.34.1"}}', ['…:v1.34.1']],
  ['machine: {install: {diskSelector: {wwid: "naa.5000", uuid: "123456789012345", model: abc.def}}}', ['…', '…', '…']],
])('shows only allowed values of %s', (yaml, shown) => {
  expect(listChanged(yaml).flatMap(listShownValues)).toEqual(shown);
});

it('counts a document that has only a name', () => {
  expect(listChanged('{kind: KernelModuleConfig, name: zfs}')).toMatchObject([{ name: 'zfs', values: [] }]);
});

it('ranks what the error names, then what only this node has, then what affects all pods', () => {
  const shared = 'sysctls: {a: 1}, udev: {rules: [x]}, logging: {to: 10.0.0.9}}\ncluster: {extraManifests: [""]}';
  const own = listChanged(`machine: {time: {disabled: true}, ${shared}`);
  const related = findRelatedSettings(own, 'ExtraManifestController: 10.0.0.9', [listChanged(`machine: {${shared}`)]);
  expect(related.map(({ path, isUnique }) => [path[1], isUnique])).toEqual([
    ['logging', false],
    ['extraManifests', false],
    ['time', true],
    ['sysctls', false],
  ]);
  expect(findRelatedSettings(own, '', [])).toHaveLength(own.length);
  expect(findRelatedSettings(own, 'crashed', []).map(({ path }) => path[1])).toEqual(['sysctls']);
});

it('relates a document by its name, but no setting by a word that most errors have', () => {
  const own = listChanged('machine: {time: {disabled: true}}\n---\n{kind: LinkConfig, name: eth7, up: false}');
  expect(findRelatedSettings(own, 'this machine has lost eth7', [])).toMatchObject([{ name: 'eth7' }]);
});
