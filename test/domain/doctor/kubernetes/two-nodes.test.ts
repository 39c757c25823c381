import { expect, it } from 'vitest';
import { findStaleNodeObjects } from '../../../../source/domain/doctor/kubernetes/kubernetes.ts';
import { homelabNode } from '../../../helpers/nodes.ts';

const node = homelabNode('m1mac');

it.each([
  ['was renamed', ['installation', 'board'], ['old']],
  ['was reinstalled', ['earlier installation', 'board'], ['old']],
  ['is another machine that once had this address', ['other installation', 'other board'], []],
])('a Node at the same address that %s', (_, machineIds, stale) => {
  const objects = [
    { name: 'm1mac', ready: true, addresses: [node.address], machineIds: ['installation', 'board'] },
    { name: 'old', ready: false, addresses: [node.address], machineIds },
  ];
  expect([...findStaleNodeObjects(objects, [node]).keys()]).toEqual(stale);
});
