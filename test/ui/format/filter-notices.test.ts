import { expect, it } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { listFilterNotices } from '../../../source/ui/format/node-rows.ts';
import { makeNode } from '../../helpers/nodes.ts';

const labelled = makeNode('192.0.2.1', { hostname: 'alpha' }, { labels: { pool: 'gpu' } });
const joining = makeNode('192.0.2.2', { hostname: 'joining' });

function listNotices(filter: string, ...all: (typeof joining)[]) {
  const nodes = {
    ids: all.map(({ address }) => address),
    byId: Object.fromEntries(all.map((node) => [node.address, node])),
  };
  return listFilterNotices({ nodes } as unknown as ClusterState, filter);
}

it('a filter by label names the machines that it cannot judge', () => {
  expect(listNotices('pool!=gpu', labelled, joining)).toEqual([
    expect.stringContaining('labels of joining are unknown'),
  ]);
  expect(listNotices('pool!=gpu', labelled)).toEqual([]);
  expect(listNotices('alpha', labelled, joining)).toEqual([]);
});
