import { expect, it } from 'vitest';
import { toValueChanges } from '../../../source/domain/apply/differences.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';

const changes = (wanted: string, node: string) => {
  const documents = documentsOf(wanted);
  const found = compareConfigurations(documents, documentsOf(node), publicKeyOf);
  return toValueChanges(found, documents).map(({ kind, name, path, value }) => [
    [kind, name, ...path].filter((part) => part !== null).join(' '),
    value,
  ]);
};

it.each([
  ['a value', 'machine: {type: a}', 'machine: {type: b}', [['v1alpha1 machine type', 'a']]],
  ['a removed value', 'machine: {}', 'machine: {env: {A: b}}', [['v1alpha1 machine env A', undefined]]],
  [
    'a secret, which the difference hides',
    'machine: {token: a.b}',
    'machine: {token: c.d}',
    [['v1alpha1 machine token', 'a.b']],
  ],
  [
    'a list as a whole, and once',
    'machine: {certSANs: [a, b, c]}',
    'machine: {certSANs: [c, x, y]}',
    [['v1alpha1 machine certSANs', ['a', 'b', 'c']]],
  ],
  [
    'the list that holds a value',
    'machine: {network: {interfaces: [{interface: eth0, mtu: 9000}]}}',
    'machine: {network: {interfaces: [{interface: eth0, mtu: 1500}]}}',
    [['v1alpha1 machine network interfaces', [{ interface: 'eth0', mtu: 9000 }]]],
  ],
  [
    'a new document and one of two with a kind',
    'kind: LinkConfig\nname: a\nmtu: 1\n---\nkind: LinkConfig\nname: b\nmtu: 2\n---\nkind: New\n',
    'kind: LinkConfig\nname: a\nmtu: 1\n---\nkind: LinkConfig\nname: b\nmtu: 3\n',
    [
      ['LinkConfig b mtu', 2],
      ['New', { kind: 'New' }],
    ],
  ],
  ['a removed document', 'a: 1', 'a: 1\n---\nkind: Old\n', [['Old', undefined]]],
] as const)('lists the value changes for %s', (_, wanted, node, expected) => {
  expect(changes(wanted, node)).toEqual(expected);
});
