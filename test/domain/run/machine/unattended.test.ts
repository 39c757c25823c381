import { expect, it } from 'vitest';
import type { EtcdSummary } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { isQuorumAtStake } from '../../../../source/domain/run/machine/unattended.ts';
import { homelabNode } from '../../../helpers/nodes.ts';
import { workers } from '../../../helpers/plans.ts';
import { inputOf, intel, serviceOf } from '../../actions/lab.ts';

const { nodes, etcd } = inputOf();
const own = homelabNode('intel');
const lost = etcd.quorum && { ...etcd.quorum, held: false };

it.each<[string, boolean, readonly NodeRecord[], Partial<EtcdSummary>]>([
  ['one of three', true, nodes, {}],
  ['an unknown node', true, [], {}],
  ['the only known node of three members', true, [own], {}],
  [
    'one of three whose etcd cannot be read',
    true,
    nodes,
    { list: 'failed', memberCount: 1, quorum: null, leaderId: null },
  ],
  ['one of three that are unwell, but have a leader', true, nodes, { quorum: lost }],
  ['a worker', false, workers(1).map((node) => ({ ...node, address: intel })), {}],
  ['the only member', false, nodes, { memberCount: 1 }],
  ['the only control plane, whose etcd cannot be read', false, [own, ...workers(2)], { list: 'failed' }],
  [
    'a control plane whose etcd has failed',
    false,
    [homelabNode('ryzen'), homelabNode('intel', { services: [serviceOf('etcd', { state: 'Failed' })] })],
    {},
  ],
  ['one of three without a quorum', false, nodes, { quorum: lost, leaderId: null }],
])('the quorum is at stake for %s: %s', (_, isAtStake, known, changes) => {
  expect(isQuorumAtStake(intel, known, { ...etcd, ...changes })).toBe(isAtStake);
});
