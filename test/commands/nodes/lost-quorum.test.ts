import { expect, it } from 'vitest';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../../source/commands/nodes/run.ts';
import type { Loaded } from '../../../source/domain/base/loaded.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { readSnapshot } from '../../helpers/snapshot.ts';

it('the table and JSON report a lost quorum, although a leaderless etcd lists no members', () => {
  const { etcdStatus } = homelabNode('ryzen').facts;
  if (etcdStatus.status !== 'ok') throw new Error('no status');
  const leaderless = ok({ ...etcdStatus.value, leaderId: null, errors: ['etcdserver: no leader'] });
  const lost = { contact: failingContact(2) };
  const nodes = [
    homelabNode('ryzen', { etcdStatus: leaderless }),
    homelabNode('intel', {}, lost),
    homelabNode('m1mac', {}, lost),
  ];
  const error = { kind: 'other', message: 'etcdserver: no leader', hint: null } as const;
  const etcdMembers: Loaded<never> = { status: 'failed', at: readAt, error };
  const state = clusterOf(nodes, { etcdMembers });
  expect(readSnapshot(buildNodesJsonOutput(state, readAt).text).cluster).toMatchObject({
    health: 'unhealthy',
    reasons: expect.arrayContaining(['etcd has no quorum']),
    etcd: { members: 3, healthy: 0, quorum: 2, tolerates: 0, leader: null },
  });
  const { text, exitCode } = buildNodesTableOutput(state, readAt);
  expect(exitCode).toBe(1);
  expect(text).toContain('etcd: no quorum');
  expect(text).toContain('\netcd has no quorum\n');
});
