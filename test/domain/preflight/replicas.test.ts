import { expect, it } from 'vitest';
import { describeLostReplicas } from '../../../source/domain/preflight/replicas.ts';
import { ok } from '../../helpers/nodes.ts';
import { quietKubernetes } from '../../helpers/plans.ts';

it.each([
  [{}, 0],
  [{ unread: { drivers: 'forbidden' } }, 1],
  [{ storage: [{ id: 'vault', title: 'Vault', problem: 'forbidden' }] }, 1],
])('says that the loss of a wipe is unknown for %j: %i', (more, count) => {
  expect(describeLostReplicas(ok({ ...quietKubernetes([]), ...more }), 'intel')).toEqual(
    Array(count).fill(expect.stringMatching(/^unknown .*forbidden$/)),
  );
});
