import { describe, expect, it } from 'vitest';
import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { type EvictedPods, listInterruptions } from '../../../source/domain/forecast/interruptions.ts';
import type { Placement } from '../../../source/domain/forecast/placement.ts';
import { describeInterruptions } from '../../../source/domain/forecast/text.ts';
import { budgetsListRequest } from '../../../source/kubernetes/cluster/read-kubernetes.ts';
import { loadPostgresRecording } from '../../helpers/postgres-recordings.ts';
import { nodeObject, podObject, readPlacementOf } from '../../helpers/scheduling.ts';
import { listPostgresSlices, sliceObject } from '../../helpers/slices.ts';
import { placeOnTwoNodes } from './fate-lab.ts';

const describeDrain = (placement: Placement, node = 'a', evicted: EvictedPods = 'all', away: string[] = []) =>
  describeInterruptions(listInterruptions(forecastDrain(placement, node, away), evicted), node);

const pair = [podObject('db-0', 'a'), podObject('db-1', 'b')];

describe('a Service', () => {
  it.each([
    ['only the pod on the node', [sliceObject('db-leader', ['db-0'])], 'interrupted briefly: db-leader'],
    ['only a pod elsewhere', [sliceObject('db-leader', ['db-1'])], 'keeps running: db'],
    ['both pods', [sliceObject('db', ['db-0', 'db-1'])], 'keeps running: db'],
    [
      'a slice for each pod',
      [sliceObject('db', ['db-0']), sliceObject('db', ['db-1'], 'default', 'b')],
      'keeps running: db',
    ],
    ['no endpoint', [sliceObject('db-leader', [])], 'keeps running: db'],
    ["its pod's name", [sliceObject('db-0', ['db-0'])], 'keeps running: db'],
    ["its pod's name and a suffix", [sliceObject('db-0-external', ['db-0'])], 'keeps running: db'],
    ["its pod's ordinal", [sliceObject('db-external-0', ['db-0'])], 'keeps running: db'],
    ['the last follower', [sliceObject('db-ro', ['db-0'])], 'keeps running: db'],
    ['a twin', [sliceObject('db-ui', ['db-0']), sliceObject('db-rw', ['db-0'])], 'interrupted briefly: db-rw, db-ui'],
  ])('with %s gives its forecast', async (_, slices, line) => {
    expect(describeDrain(await placeOnTwoNodes([...pair, ...slices]))).toEqual([line]);
  });

  it("is named if only the workload's name has the pod's ordinal", async () => {
    const objects = [podObject('pg-1-1', 'a'), podObject('pg-1-2', 'b'), sliceObject('pg-1-rw', ['pg-1-1'])];
    expect(describeDrain(await placeOnTwoNodes(objects))).toEqual(['interrupted briefly: pg-1-rw']);
  });

  it('is named if its other endpoint is not ready, or on a node that is away', async () => {
    const slice = sliceObject('db-rw', ['db-0', 'db-2']);
    const objects = [...pair, nodeObject('c'), podObject('db-2', 'c')];
    const endpoints = slice.endpoints.map((one, index) => ({ ...one, conditions: { ready: index === 0 } }));
    const unready = { ...slice, endpoints };
    const line = 'interrupted briefly: db-rw';
    expect(describeDrain(await placeOnTwoNodes([...objects, unready]))).toEqual([line]);
    expect(describeDrain(await placeOnTwoNodes([...objects, slice]), 'a', 'all', ['c'])).toEqual([line]);
  });

  it('is not named if its workload is', async () => {
    const placement = await placeOnTwoNodes([podObject('db-0', 'a'), sliceObject('db-rw', ['db-0'])]);
    expect(describeDrain(placement)).toEqual(['restarts elsewhere: db']);
  });

  it('is left out if the EndpointSlices cannot be read', async () => {
    const objects = [nodeObject('a'), nodeObject('b'), ...pair, sliceObject('db-rw', ['db-0'])];
    const refuseSlices = (resource: string) => {
      if (resource === 'endpointslices') throw new Error('forbidden');
    };
    expect(describeDrain(await readPlacementOf(objects, refuseSlices, true))).toEqual(['keeps running: db']);
  });
});

describe('the recorded database, whose primary is on intel', () => {
  const objects = loadPostgresRecording('healthy');
  const budgets = objects.flatMap((one) =>
    one.kind === 'PodDisruptionBudget' ? budgetsListRequest.item.parse(one) : [],
  );

  it.each([
    ['intel', true, 'interrupted briefly: shop-rw'],
    ['intel', false, 'interrupted briefly: shop'],
    ['m1mac', true, 'keeps running: shop'],
    ['m1mac', false, 'keeps running: shop'],
  ])('on %s, with known Services (%s), is "%s"', async (node, hasSlices, line) => {
    const placement = await readPlacementOf([...objects, ...(hasSlices ? listPostgresSlices(objects, 'shop') : [])]);
    expect(describeDrain({ ...placement, budgets }, node)).toEqual([line]);
  });
});

it.each([
  ['keeps running', 2, 1, 'all'],
  ['restarts elsewhere', 2, 0, 'all'],
  ['restarts elsewhere', 2, 2, 'all'],
  ['restarts elsewhere', 1, 1, 'all'],
  ['restarts elsewhere', 2, 1, 'owned'],
] as const)(
  'says "%s" of %i pods on one node whose budget needs %i, if %s are evicted',
  async (outcome, count, desiredHealthy, evicted) => {
    const placement = await placeOnTwoNodes([podObject('web-0', 'a'), podObject('web-1', 'a')].slice(0, count));
    const budgets = [
      {
        namespace: 'default',
        selector: { matchLabels: { app: 'web' }, matchExpressions: [] },
        desiredHealthy,
        currentHealthy: count,
        disruptionsAllowed: count - desiredHealthy,
      },
    ];
    expect(describeDrain({ ...placement, budgets }, 'a', evicted)).toEqual([`${outcome}: web`]);
  },
);
