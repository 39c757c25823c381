import { expect, it, vi } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { RoundResult } from '../../../source/state/cluster.ts';
import { watchHostnames } from '../../../source/state/feed/hostnames.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';

const intel = homelabNode('intel');
const announcedAs = (hostname: string | null): NodeRecord => ({
  ...intel,
  announced: { ...intel.announced, hostname },
});
const configuredAt = (at: number) =>
  ({ readings: { getNodeReadings: () => ({ getReading: () => ok(at) }) } }) as unknown as RoundResult;

it.each([
  ['reads a host name again when its member is renamed', { nodes: clusterOf([announcedAs('new')]).nodes }, 1],
  ['reads it again when its configuration changes', { round: configuredAt(2) }, 1],
  ['does not when the same configuration is read again', { round: configuredAt(1) }, 0],
  ['does not when discovery forgets the node', { nodes: clusterOf([announcedAs(null)]).nodes }, 0],
])('%s', async (_, change, reads) => {
  const store = createClusterStore({ ...clusterOf([announcedAs('intel')]), round: configuredAt(1) });
  const read = vi.fn(async () => true);
  watchHostnames(store, { facts: { read }, budget: { awaitTurn: async () => {} } });
  store.setState(change);
  await Promise.resolve();
  expect(read.mock.calls).toEqual(Array(reads).fill(['hostname', [intel.address]]));
});
