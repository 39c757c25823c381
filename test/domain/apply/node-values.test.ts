import { describe, expect, it } from 'vitest';
import { withNodeHostname, withNodeValues } from '../../../source/domain/apply/node-values.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import type { ConfigDeletion } from '../../../source/domain/drift/difference.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';

const merged = (folder: string, node: string, ...deletions: readonly ConfigDeletion[]) =>
  withNodeValues(documentsOf(folder), documentsOf(node), deletions, publicKeyOf);

const machine = (text: string): string => `machine: {${text}}`;

it.each([
  ['the old form', '', 'network: {hostname: ryzen}'],
  ['the new form', '\n---\napiVersion: v1alpha1\nkind: HostnameConfig\nauto: off\nhostname: ryzen\n', ''],
])('a node keeps its name in %s if the folder has none', (_, document, inMain) => {
  const stable = '\n---\napiVersion: v1alpha1\nkind: HostnameConfig\nauto: stable\n';
  const node = documentsOf(`${machine(inMain)}${document}`);
  const named = withNodeHostname(documentsOf(`${machine('')}${stable}`), node);
  expect(compareConfigurations(named, node, publicKeyOf)).toEqual([]);
  const other = documentsOf(`${machine('')}${stable.replace('auto: stable', 'hostname: intel')}`);
  expect(withNodeHostname(other, node)).toEqual(other);
});

describe("merging node-only values into the folder's configuration", () => {
  it.each([
    ['a label', 'nodeLabels: {a: b}', 'nodeLabels: {c: d}', 'nodeLabels: {a: b, c: d}'],
    ['a section', 'type: worker', 'env: {A: b}', 'type: worker, env: {A: b}'],
    ['a section that is empty in the folder', 'nodeLabels: {}', 'nodeLabels: {c: d}', 'nodeLabels: {c: d}'],
    [
      'an interface',
      'network: {interfaces: [{interface: eth0, mtu: 9000}]}',
      'network: {interfaces: [{interface: eth1}, {interface: eth0, mtu: 1500, dhcp: true}]}',
      'network: {interfaces: [{interface: eth0, mtu: 9000, dhcp: true}, {interface: eth1}]}',
    ],
    [
      'the only interface, beside another one',
      'network: {interfaces: [{interface: eth0}]}',
      'network: {interfaces: [{interface: eth1}]}',
      'network: {interfaces: [{interface: eth0}, {interface: eth1}]}',
    ],
    ['a name in the certificate', 'certSANs: [a, b]', 'certSANs: [a, c]', 'certSANs: [a, b, c]'],
    ['one more time server', 'time: {servers: [a]}', 'time: {servers: [a, b]}', 'time: {servers: [a, b]}'],
  ])('keeps %s', (_, folder, node, expected) => {
    expect(merged(machine(folder), machine(node))).toEqual(documentsOf(machine(expected)));
  });

  it.each([
    ['a value', 'type: worker', 'type: controlplane'],
    ['time servers, if it has a new one', 'time: {servers: [a, c]}', 'time: {servers: [b, a]}'],
    [
      'an address, and not the values beside it',
      'network: {addresses: [{address: 10.0.0.4/24}]}',
      'network: {addresses: [{address: 10.0.0.5/24, routePriority: 1}]}',
    ],
    [
      'a key, and not what belongs to another one',
      'peers: [{publicKey: a}]',
      'peers: [{publicKey: b, presharedKey: c}]',
    ],
  ])('replaces %s', (_, folder, node) => {
    expect(merged(machine(folder), machine(node))).toEqual(documentsOf(machine(folder)));
  });

  it('replaces lists that Talos treats as one value, e.g. firewall ingress rules', () => {
    const rule = (subnets: string) =>
      `apiVersion: v1alpha1\nkind: NetworkRuleConfig\nname: api\ningress: [${subnets}]\n`;
    const [wide, narrow] = ['{subnet: 10.0.0.0/8}, {subnet: 0.0.0.0/0}', '{subnet: 10.0.0.0/8}'].map(rule);
    expect(merged(narrow ?? '', wide ?? '')).toEqual(documentsOf(narrow ?? ''));
  });

  const label: ConfigDeletion = { kind: 'v1alpha1', name: null, path: ['machine', 'nodeLabels', 'c'] };
  const mirror = 'apiVersion: v1alpha1\nkind: RegistryMirrorConfig\nname: docker.io\n';

  it('keeps documents, unless the folder deletes them', () => {
    const node = `${machine('type: worker')}\n---\n${mirror}`;
    expect(merged(machine('type: worker'), node)).toEqual(documentsOf(node));
    const gone = { kind: 'RegistryMirrorConfig', name: 'docker.io', path: [] };
    expect(merged(machine('type: worker'), node, gone)).toEqual(documentsOf(machine('type: worker')));
  });

  it('removes only the value that the folder deletes', () => {
    const [folder, node] = ['type: worker', 'type: worker, nodeLabels: {c: d, e: f}'].map(machine);
    const expected = machine('type: worker, nodeLabels: {e: f}');
    expect(merged(folder ?? '', node ?? '', label)).toEqual(documentsOf(expected));
  });

  it('removes a list entry that the folder deletes', () => {
    const path = ['machine', 'network', 'interfaces', 'eth1'];
    const node = machine('network: {interfaces: [{interface: eth0}, {interface: eth1}]}');
    expect(merged(machine(''), node, { kind: 'v1alpha1', name: null, path })).toEqual(
      documentsOf(machine('network: {interfaces: [{interface: eth0}]}')),
    );
  });
});
