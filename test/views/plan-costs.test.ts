import { expect, it } from 'vitest';
import { listNodeCosts } from '../../source/views/plan-costs.ts';
import {
  claiming,
  hostKey,
  nodeObject,
  nodeTerm,
  podObject,
  readPlacementOf,
  volumeObjects,
} from '../helpers/scheduling.ts';

/** The last node has a database on a local volume. */
async function listCosts(nodeCount: number, podsPerNode: number) {
  const names = Array.from({ length: nodeCount }, (_, at) => `node-${at}`);
  const last = `node-${nodeCount - 1}`;
  const placement = await readPlacementOf([
    ...names.map((name) => nodeObject(name)),
    ...names.flatMap((name, at) => Array.from({ length: podsPerNode }, (_, app) => podObject(`app${app}-${at}`, name))),
    podObject('postgres-0', last, claiming('data')),
    ...volumeObjects('data', nodeTerm(hostKey, 'In', last)),
  ]);
  return listNodeCosts(
    names.map((name) => ({ name, forecastRequest: { placement, node: name, away: [], evicted: 'all' } })),
  );
}

const postgres = [{ name: 'postgres', kind: 'down', reason: 'local volume' }];

it('names what is down with each node', async () => {
  expect((await listCosts(3, 1)).map(({ down }) => down)).toEqual([[], [], postgres]);
});

it('forecasts the costliest nodes of a very large cluster, and leaves the others unknown', async () => {
  expect((await listCosts(400, 3)).slice(-2).map(({ down }) => down)).toEqual([null, postgres]);
});
