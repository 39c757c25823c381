import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as YAML from 'yaml';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { getConfigFacts } from '../../../source/domain/drift/configuration-facts.ts';
import { type ConfigDifference, formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { documentsOf, nodeConfigurations, publicKeyOf, recorded } from '../../helpers/configurations.ts';

const compare = (folder: string, node: string): readonly ConfigDifference[] =>
  compareConfigurations(documentsOf(folder), documentsOf(node), publicKeyOf);
const reported = (folder: string, node: string) =>
  compare(folder, node).map((one) => [formatConfigLocation(one), one.folder, one.node]);

const versions = ['v1.13.3', 'v1.14.0-rc.1'];

describe.each(versions)('a node deployed with talosctl %s', (version) => {
  it('differs from the gen config output only by its own patch', () => {
    const { persistent } = nodeConfigurations(version, 'deploy');
    const found = compareConfigurations(
      documentsOf(recorded(version, 'controlplane.yaml')),
      persistent?.documents ?? [],
      publicKeyOf,
    );
    expect(found.map((one) => [formatConfigLocation(one), one.folder, one.node])).toEqual([
      ['HostnameConfig: auto', 'stable', 'off'],
      ['HostnameConfig: hostname', undefined, 'ryzen'],
    ]);
  });

  it('has identical persistent and active configurations when nothing is staged', () => {
    const { persistent, v1alpha1 } = nodeConfigurations(version, 'deploy');
    expect(compareConfigurations(persistent?.documents ?? [], v1alpha1?.documents ?? [], publicKeyOf)).toEqual([]);
  });
});

it('a Talos 1.9 configuration is equal after a no-op patch drops comments and empty values', () => {
  const [written, patched] = ['controlplane.yaml', 'patched.yaml'].map((file) => recorded('v1.9.5', file));
  expect(patched).not.toContain('registries: {}');
  expect(reported(written ?? '', patched ?? '')).toEqual([]);
});

type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/** The same configuration, as somebody else would have written it. */
function rewritten(text: string, random: () => number): string {
  const shuffled = <T>(list: readonly T[]): readonly T[] =>
    list
      .map((one) => ({ one, at: random() }))
      .sort((a, b) => a.at - b.at)
      .map(({ one }) => one);
  const respelled = (value: Json): Json => {
    if (value === '168h0m0s') return '168h';
    if (random() < 0.5 || typeof value === 'boolean' || value === null) return value;
    if (typeof value !== 'string') return String(value);
    if (value.startsWith('LS0tLS1CRUdJTi')) return atob(value);
    return value.startsWith('-----BEGIN') ? btoa(value) : value;
  };
  const change = (value: Json): Json => {
    if (Array.isArray(value)) return value.map(change);
    if (typeof value !== 'object' || value === null) return respelled(value);
    return Object.fromEntries(shuffled(Object.entries(value)).map(([key, one]) => [key, change(one as Json)]));
  };
  const documents = YAML.parseAllDocuments(text).map((one) => one.toJS() as Json);
  const style = random() < 0.5 ? 'QUOTE_DOUBLE' : 'PLAIN';
  return shuffled(documents)
    .map(
      (one) =>
        `# ${random()}\n${YAML.stringify(change(one), { defaultStringType: style, lineWidth: random() < 0.5 ? 0 : 40 })}`,
    )
    .join('---\n');
}

/** Every value of the documents, with the way to it. */
function leaves(value: Json, path: readonly (string | number)[] = []): readonly (readonly (string | number)[])[] {
  if (typeof value !== 'object' || value === null) return [path];
  return Object.entries(value).flatMap(([key, one]) =>
    leaves(one as Json, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

describe.each(versions)('a configuration of %s', (version) => {
  const text = recorded(version, 'controlplane.yaml');

  it('compares equal regardless of YAML formatting', async () => {
    await fc.assert(
      fc.property(fc.iterator(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: Infinity }), (numbers) => {
        expect(
          reported(
            text,
            rewritten(text, () => numbers.next().value as number),
          ),
        ).toEqual([]);
      }),
      { numRuns: 8 },
    );
  });

  it('differs in exactly the one value that was changed', () => {
    const documents = YAML.parseAllDocuments(text).map((one) => one.toJS() as { [key: string]: Json });
    const ways = documents.flatMap((one, at) =>
      leaves(one)
        // These say which document it is.
        .filter((path) => !(path.length === 1 && ['kind', 'name', 'apiVersion'].includes(String(path[0]))))
        .map((path) => ({ at, path })),
    );
    expect(ways.length).toBeGreaterThan(40);
    const whole = documentsOf(text);
    for (const { at, path } of ways) {
      const changed = documents.map((one) => new YAML.Document(one));
      const before = changed[at]?.getIn(path);
      changed[at]?.setIn(path, typeof before === 'boolean' ? !before : 'changed');
      const found = compareConfigurations(whole, documentsOf(changed.join('---\n')), publicKeyOf);
      expect(found.map(formatConfigLocation), `${at} ${path.join('.')}`).toHaveLength(1);
    }
  });
});

/** Of one key, with other dates and serial numbers. */
const certificates = [
  `-----BEGIN CERTIFICATE-----
MIIBITCB1KADAgECAgEBMAUGAytlcDAQMQ4wDAYDVQQKDAV0YWxvczAeFw0yNjEy
MjAwODQxNDJaFw0yNzAzMzAwODQxNDJaMBAxDjAMBgNVBAoMBXRhbG9zMCowBQYD
K2VwAyEA6Wv8hAl8O277kxZoA/sqKCI+wSKaBAFdBFTcCjmYbfyjUzBRMB0GA1Ud
DgQWBBRSWKnNyZDVKmCrE/GrKFF38WBlyzAfBgNVHSMEGDAWgBRSWKnNyZDVKmCr
E/GrKFF38WBlyzAPBgNVHRMBAf8EBTADAQH/MAUGAytlcANBAGXvwxe8bjd8MqUM
YIhTfI4kCXt2pLvNPMVjvPZhs1e/c3ktoRzL4v9XkLrjbJX/ZHap0ZCNpXagKE3y
P0jJ/gM=
-----END CERTIFICATE-----
`,
  `-----BEGIN CERTIFICATE-----
MIIBITCB1KADAgECAgECMAUGAytlcDAQMQ4wDAYDVQQKDAV0YWxvczAeFw0yNjEy
MjAwODQxNDJaFw0yNzA3MDgwODQxNDJaMBAxDjAMBgNVBAoMBXRhbG9zMCowBQYD
K2VwAyEA6Wv8hAl8O277kxZoA/sqKCI+wSKaBAFdBFTcCjmYbfyjUzBRMB0GA1Ud
DgQWBBRSWKnNyZDVKmCrE/GrKFF38WBlyzAfBgNVHSMEGDAWgBRSWKnNyZDVKmCr
E/GrKFF38WBlyzAPBgNVHRMBAf8EBTADAQH/MAUGAytlcANBAIzIAFHxoKSOKkF9
5pS2Vp1OJYE8pXLHPkRyp1lyVwZ7147FdH5xvJ0WcRIurmRloopmtnOnL2QWV5H9
zPxUDgI=
-----END CERTIFICATE-----
`,
] as const;

describe('finds no difference for', () => {
  it.each([
    [
      'defaults that are written out',
      'machine: {type: worker}',
      'persist: true\ndebug: false\nmachine: {type: worker, certSANs: [], features: {rbac: true, kubePrism: {port: 7445}}}',
    ],
    ['a number in quotes', 'machine: {sysctls: {a: 1}}', 'machine: {sysctls: {a: "1"}}'],
    [
      'a certificate that was issued again for the same key',
      YAML.stringify({ machine: { ca: { crt: certificates[0] } } }),
      YAML.stringify({ machine: { ca: { crt: btoa(certificates[1]) } } }),
    ],
    [
      'other spellings of a size',
      'kind: VolumeConfig\nname: E\nprovisioning: {maxSize: 10GiB}',
      'kind: VolumeConfig\nname: E\nprovisioning: {maxSize: 10 GiB}',
    ],
    [
      'rights of a file',
      'machine: {files: [{path: /a, permissions: 0o600}]}',
      'machine: {files: [{path: /a, permissions: 0600}]}',
    ],
    ['one entry or a list of it', 'machine: {certSANs: [a]}', 'machine: {certSANs: a}'],
    ['the order of what is asked in any order', 'machine: {certSANs: [a, b]}', 'machine: {certSANs: [b, a]}'],
  ])('%s', (_what, folder, node) => {
    expect(reported(folder, node)).toEqual([]);
    expect(reported(node, folder)).toEqual([]);
  });
});

describe('a difference', () => {
  it.each([
    [
      'an empty value among free names',
      'machine: {nodeLabels: {a: ""}}',
      'machine: {type: ""}',
      [['machine.nodeLabels.a', '', undefined]],
    ],
    [
      'a default that is switched off',
      'machine: {type: worker}',
      'machine: {type: worker, features: {rbac: false}}',
      [['machine.features.rbac', undefined, false]],
    ],
    [
      'a list entry that only the node has',
      'machine: {certSANs: [a]}',
      'machine: {certSANs: [a, b]}',
      [['machine.certSANs[1]', undefined, 'b']],
    ],
    [
      'the order of name servers',
      'kind: ResolverConfig\nnameservers: [{address: 1.1.1.1}, {address: 9.9.9.9}]',
      'kind: ResolverConfig\nnameservers: [{address: 9.9.9.9}, {address: 1.1.1.1}]',
      [['ResolverConfig: nameservers', expect.anything(), expect.anything()]],
    ],
    [
      'a value in an entry, by its name',
      'machine: {network: {interfaces: [{interface: eth0, mtu: 9000}, {interface: eth1, mtu: 1}]}}',
      'machine: {network: {interfaces: [{interface: eth1, mtu: 2}, {interface: eth0, mtu: 1500}]}}',
      [
        ['machine.network.interfaces[eth0].mtu', 9000, 1500],
        ['machine.network.interfaces[eth1].mtu', 1, 2],
      ],
    ],
    [
      'a document',
      'machine: {type: worker}',
      'machine: {type: worker}\n---\nkind: KubePrismConfig\nport: 1',
      [['KubePrismConfig', undefined, { kind: 'KubePrismConfig', port: 1 }]],
    ],
    [
      'labels that only look like the same number or duration',
      'machine: {nodeLabels: {rack: "010", age: 60s}}',
      'machine: {nodeLabels: {rack: "10", age: 1m}}',
      [
        ['machine.nodeLabels.rack', '010', '10'],
        ['machine.nodeLabels.age', '60s', '1m'],
      ],
    ],
    [
      'keys of digits that are long',
      'machine: {sysctls: {a: "12345678901234567890"}}',
      'machine: {sysctls: {a: "12345678901234567891"}}',
      [['machine.sysctls.a', '12345678901234567890', '12345678901234567891']],
    ],
  ])('%s', (_what, folder, node, expected) => {
    expect(reported(folder, node)).toEqual(expected);
  });

  it('is not reported for a secret that the node redacts', () => {
    const node = 'machine: {token: REDACTED, ca: {crt: a, key: UkVEQUNURUQ=}, certSANs: [REDACTED, b]}';
    expect(reported('machine: {token: a.b, ca: {crt: a, key: c}, certSANs: [a, b]}', node)).toEqual([]);
    expect(reported('machine: {certSANs: [a, b]}', node)).toEqual([['machine.ca.crt', undefined, 'a']]);
  });

  it('in a secret is reported without showing either value', () => {
    const found = compare(
      'machine: {token: aaaa-canary, env: {PASSWORD: one-canary}}\ncluster: {inlineManifests: [{name: a, contents: "canary"}]}',
      'machine: {token: bbbb-canary, env: {PASSWORD: two-canary}}\ncluster: {inlineManifests: [{name: a, contents: "other canary"}]}',
    );
    expect(found.map(formatConfigLocation)).toEqual([
      'machine.token',
      'machine.env.PASSWORD',
      'cluster.inlineManifests[a].contents',
    ]);
    expect(found.every(({ isSecret }) => isSecret)).toBe(true);
    expect(JSON.stringify(found)).not.toContain('canary');
  });
});

describe('a setting with an old and a new name', () => {
  const cluster = (fields: string) => `version: v1alpha1\ncluster: {${fields}}`;
  const link = (fields: string) =>
    `version: v1alpha1\nmachine: {network: {interfaces: [{interface: eth0, ${fields}}]}}`;
  const oldScheduling = cluster('allowSchedulingOnMasters: true');

  it.each([
    [cluster('allowSchedulingOnControlPlanes: true'), oldScheduling],
    [cluster('allowSchedulingOnControlPlanes: true, allowSchedulingOnMasters: false'), oldScheduling],
    [link('addresses: [10.0.0.2/24]'), link('cidr: 10.0.0.2/24')],
    [link('vlans: [{vlanId: 2, addresses: [10.0.0.2/24]}]'), link('vlans: [{vlanId: 2, cidr: 10.0.0.2/24}]')],
  ])('is no difference if Talos obeys the same value: %j and %j', (one, other) => {
    expect(compare(one, other)).toEqual([]);
    expect(compare(other, one)).toEqual([]);
  });

  it.each([
    [cluster('allowSchedulingOnControlPlanes: false'), oldScheduling],
    [cluster('allowSchedulingOnControlPlanes: false, allowSchedulingOnMasters: true'), oldScheduling],
    [link('addresses: [10.0.0.3/24]'), link('cidr: 10.0.0.2/24')],
    [link('addresses: [10.0.0.2/24, 10.0.0.3/24]'), link('cidr: 10.0.0.2/24')],
    [cluster('etcd: {advertisedSubnets: [10.0.0.0/24]}'), cluster('etcd: {subnet: 10.0.0.0/24}')],
  ])('is a difference if Talos behaves differently: %j and %j', (one, other) => {
    expect(compare(one, other)).not.toEqual([]);
    expect(compare(other, one)).not.toEqual([]);
  });
});

describe('another spelling of a value', () => {
  const machine = (fields: string) => `version: v1alpha1\nmachine: {${fields}}`;
  const document = (kind: string, fields: string) => `{apiVersion: v1alpha1, kind: ${kind}, name: a, ${fields}}`;
  const rule = (fields: string) => document('NetworkRuleConfig', `portSelector: {${fields}}`);

  it.each([
    [machine('type: worker'), machine('type: join')],
    [rule('protocol: tcp, ports: [80, 50000]'), rule('protocol: TCP, ports: [50000-50000, 80]')],
    [document('BondConfig', 'lacpRate: fast'), document('BondConfig', 'lacpRate: Fast')],
    [document('LinkConfig', 'routes: [{table: main}]'), document('LinkConfig', 'routes: [{table: MAIN}]')],
    [document('UserVolumeConfig', 'filesystem: {type: xfs}'), document('UserVolumeConfig', 'filesystem: {type: XFS}')],
  ])('is no difference if Talos reads both alike: %j and %j', (one, other) => {
    expect(compare(one, other)).toEqual([]);
    expect(compare(other, one)).toEqual([]);
  });

  it.each([
    [machine('type: controlplane'), machine('type: join')],
    [rule('ports: [50000]'), rule('ports: [50000-50001]')],
    [rule('protocol: tcp'), rule('protocol: UDP')],
    [document('VLANConfig', 'parent: eth0'), document('VLANConfig', 'parent: ETH0')],
    [machine('nodeLabels: {protocol: tcp}'), machine('nodeLabels: {protocol: TCP}')],
  ])('is a difference otherwise: %j and %j', (one, other) => {
    expect(compare(one, other)).toHaveLength(1);
  });

  it('shows the value of an old field name', () => {
    const [difference] = compare('version: v1alpha1', 'version: v1alpha1\ncluster: {etcd: {subnet: 10.0.0.0/24}}');
    expect(difference).toMatchObject({ node: '10.0.0.0/24', isSecret: false });
  });
});

it('takes a machine of the old type "join" for a worker', () => {
  expect(getConfigFacts(documentsOf('version: v1alpha1\nmachine: {type: join}')).role).toBe('worker');
});

describe('a section that is empty', () => {
  const volume = (key: string) =>
    `{apiVersion: v1alpha1, kind: VolumeConfig, name: STATE, encryption: {provider: luks2, keys: [{slot: 0, ${key}}]}}`;
  const old = (key: string) => `machine: {systemDiskEncryption: {state: {provider: luks2, keys: [{slot: 0, ${key}}]}}}`;
  const bgp = (fields: string) =>
    `{apiVersion: v1alpha1, kind: BGPInstanceConfig, name: a, neighbors: [{address: 10.0.0.1, ${fields}}]}`;

  it.each([
    [volume('tpm: {}'), volume('nodeID: {}')],
    [old('tpm: {}'), old('nodeID: {}')],
    [volume('tpm: {options: {}}'), volume('tpm: {}')],
    [bgp('bfd: {}'), bgp('')],
  ])('makes %s differ from %s', (folder, node) => {
    expect(compare(folder, node)).not.toEqual([]);
  });

  it.each([
    [volume('tpm: {checkSecurebootStatusOnEnroll: false}'), volume('tpm: {}')],
    [volume('nodeID: {}, tpm: null'), volume('nodeID: {}')],
    ['machine: {network: {}}', 'machine: {}'],
  ])('leaves %s the same as %s', (folder, node) => {
    expect(compare(folder, node)).toEqual([]);
  });
});
