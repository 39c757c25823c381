import { expect, it } from 'vitest';
import { withUniqueNames } from '../../../source/domain/support/distinct-names.ts';

it('appends the address to duplicate node names, and leaves unique names alone', () => {
  const nodes = [
    { address: '10.0.0.1', name: 'talos' },
    { address: '10.0.0.2', name: 'ryzen' },
    { address: '10.0.0.3', name: 'talos' },
    { address: '10.0.0.4', name: '10.0.0.4' },
  ];
  expect(withUniqueNames(nodes).map(({ name }) => name)).toEqual([
    'talos-10.0.0.1',
    'ryzen',
    'talos-10.0.0.3',
    '10.0.0.4',
  ]);
});
