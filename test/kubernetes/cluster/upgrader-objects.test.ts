import { expect, it } from 'vitest';
import { createTupprSchema } from '../../../source/kubernetes/cluster/upgrader-objects.ts';

const createdAt = '2020-01-01T00:00:00Z';

it.each([
  ['2020-01-02T00:00:00Z', '2020-01-02T00:00:00Z'],
  ['2999-01-01T00:00:00Z', createdAt],
])('an upgrade of tuppr that says it began at %s is timed from %s', (startedAt, since) => {
  const listed = createTupprSchema('Talos').parse({
    metadata: { name: 'cluster', creationTimestamp: createdAt },
    spec: { talos: { version: 'v1.13.9' } },
    status: { phase: 'Upgrading', startedAt },
  });
  expect(listed).toMatchObject([{ progress: { since: Date.parse(since) } }]);
});
