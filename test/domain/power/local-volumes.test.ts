import { expect, it } from 'vitest';
import { describeLocalVolumes } from '../../../source/domain/power/preflight/local-volumes.ts';

const nodes = ['ryzen', 'intel'].map((name) => ({ name, labels: { host: name, zone: 'attic' } }));

function describeFor(key: string | null, value: string, wiped = 'intel') {
  const terms = [{ matchExpressions: [{ key, operator: 'In', values: [value] }], matchFields: [] }];
  const pod = { name: 'apps/photos-0', node: 'intel', volumeRules: key === null ? [] : [terms] };
  return describeLocalVolumes({ nodes, pods: [pod] } as never, wiped);
}

it('names a pod whose volume only the wiped node can mount', () => {
  expect(describeFor('host', 'intel')).toBe('the wipe of intel may destroy the local volumes of apps/photos-0');
});

it('names no pod whose volume another node can mount, or that runs elsewhere', () => {
  expect(describeFor('zone', 'attic')).toBeNull();
  expect(describeFor(null, '')).toBeNull();
  expect(describeFor('host', 'intel', 'ryzen')).toBeNull();
});
