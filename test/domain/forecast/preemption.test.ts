import { describe, expect, it } from 'vitest';
import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { getPlacementLookup } from '../../../source/domain/forecast/lookup.ts';
import { findContenders, listPreemptors } from '../../../source/domain/forecast/preemption.ts';
import { buildDrainScene } from '../../../source/domain/forecast/scene.ts';
import {
  apartFrom,
  appTerm,
  type CoreObject,
  hostKey,
  nodeObject,
  podObject,
  readPlacementOf,
  requesting,
} from '../../helpers/scheduling.ts';
import { cores, terminating } from './fate-lab.ts';

/** Each node has four cores, so a pod with one is large. */
const place = (...objects: CoreObject[]) =>
  readPlacementOf([...['a', 'b', 'c'].map((name) => nodeObject(name)), ...objects]);
const only = (node: string) => ({ nodeSelector: { [hostKey]: node } });
const urgent = (spec = {}) => podObject('urgent', 'a', { ...cores(3), priority: 9, ...spec });
const fillers = [podObject('left', 'b', cores(3)), podObject('right', 'c', cores(3))];
const small = (name: string, node: string | null, spec = {}) => podObject(name, node, { ...cores(0.6), ...spec });
const large = (count: number) => Array.from({ length: count }, (_, at) => podObject(`large-${at}`, 'a', cores(1)));

describe('the large pods that fight for room', () => {
  /** Null if the fight may concern others. All pods on b and c may be preempted. */
  async function countContenders(...objects: CoreObject[]) {
    const placement = await place(...objects);
    const victims = placement.pods.filter(({ node }) => node === 'b' || node === 'c');
    const scene = buildDrainScene(getPlacementLookup(placement), { drained: 'a', victims });
    return (
      findContenders(
        scene,
        placement.pods.filter(({ priority }) => priority > 0),
      )?.length ?? null
    );
  }

  it.each<[string, number | null, ...CoreObject[]]>([
    ['a small pod fits whoever wins', 3, small('x', 'a')],
    ['two small pods just fit', 3, small('x', 'a'), small('y', 'a', cores(0.4))],
    ['two evicted pods may not fit', null, small('x', 'a'), small('y', 'a')],
    ['a pending pod may not fit', null, small('x', 'a'), small('y', null)],
    ['one node may be too full', null, small('x', 'a'), small('y', 'b')],
    ['the small pods are on different nodes', 3, small('x', 'c'), small('y', 'b')],
    ['the small pods cannot meet', 3, small('x', 'a', only('c')), small('y', 'b')],
    ['there are eight', 8, ...large(5)],
    ['there are nine', null, ...large(6)],
    ['a small pod preempts too', null, small('x', 'a', { priority: 1 })],
    [
      'a small pod avoids a large one',
      null,
      small('x', 'a', apartFrom(appTerm('left'))),
      podObject('y', 'a', apartFrom(appTerm('y'))),
    ],
    ['a small pod avoids only its like', 3, small('x', 'a', apartFrom(appTerm('x')))],
    ['a pod is large in one resource', 4, podObject('x', 'a', requesting({ cpu: '1', memory: '1Mi' }))],
  ])('if %s: %s', async (_, count, ...others) => {
    expect(await countContenders(urgent(), ...fillers, ...others)).toBe(count);
  });

  it.each([
    apartFrom(appTerm('other')),
    { containers: [{ name: 'main', resources: { requests: { cpu: '3' } }, ports: [{ hostPort: 80 }] }] },
  ])('are not set apart if one has the rule %j', async (spec) => {
    expect(await countContenders(urgent(spec), ...fillers)).toBeNull();
  });
});

it('suspects only a pod that fits nowhere and has victims', async () => {
  const others = [
    podObject('humble', 'a', cores(3)),
    small('x', 'a', { priority: 9 }),
    small('y', 'a', { priority: 9 }),
    small('z', 'a', { priority: 9 }),
  ];
  const lookup = getPlacementLookup(await place(urgent(), ...fillers, ...others));
  expect(listPreemptors(lookup, { drained: 'a' }).map(({ name }) => name)).toEqual(['default/urgent']);
});

describe('the victims in a forecast', () => {
  const listVictims = async (...objects: CoreObject[]) =>
    forecastDrain(await place(urgent(), ...fillers, ...objects), 'a')
      .filter(({ pods }) => pods.length === 0)
      .map(({ key }) => key.split('/')[1]);

  it('leave out a small pod that is spared, and one that is leaving', async () => {
    expect(await listVictims(small('x', 'b'))).toEqual(['left', 'right']);
    expect(await listVictims(podObject('old', 'c', cores(1), terminating))).toEqual(['left', 'right']);
  });

  it('leave out a workload that is listed for its pod on the drained node', async () => {
    expect(await listVictims(podObject('left-1', 'a'))).toEqual(['right']);
  });

  it('are at most ten', async () => {
    const crowd = [...'defghijklm'].map((name) => podObject(name, 'b'));
    expect(await listVictims(small('x', 'a'), small('y', 'a'), ...crowd)).toHaveLength(10);
  });
});
