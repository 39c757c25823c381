import { expect, it } from 'vitest';
import { listNestedChanges } from '../../source/views/plan-diff.ts';

it('nests the changes, and names a parent once if neighbours share it', () => {
  const main = { kind: 'v1alpha1', name: null, isSecret: false, node: undefined, folder: undefined };
  const differences = [
    { ...main, path: ['machine', 'nodeLabels', 'gpu'], folder: 'i915' },
    { ...main, path: ['machine', 'nodeLabels', 'zone'], node: 'a' },
    { ...main, path: ['machine', 'token'], node: '***', folder: '***', isSecret: true },
    { ...main, kind: 'LinkConfig', name: 'eth0', path: ['mtu'], node: 1500, folder: 9000 },
  ];
  const lines = listNestedChanges({ differences, lines: ['', '', '', '', 'moved'], notes: [], method: 'trial' });
  expect(lines.map(({ sign, depth, text }) => `${sign} ${'  '.repeat(depth)}${text}`)).toEqual([
    '  machine:',
    '    nodeLabels:',
    '+     gpu: i915',
    '-     zone: a',
    '~   token: changed, hidden',
    '  LinkConfig eth0:',
    '~   mtu: 1500 → 9000',
    '~ moved',
  ]);
});
