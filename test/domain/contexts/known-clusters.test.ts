import { describe, expect, it } from 'vitest';
import {
  areOneCluster,
  getClusterNumber,
  listRoutes,
  mustReadMembers,
  withSighting,
} from '../../../source/domain/contexts/known-clusters.ts';

const see = (routes: string, members: string, clusterKey = 'ca') => ({
  clusterKey,
  routes: routes.split(' '),
  members: [...members],
});
const known = [see('a1 a2', 'xyz'), see('b1', 'uv'), see('c1', 'xy', 'rotated')].reduce(withSighting, []);

it('tells endpoints apart by their port and by what leads to them', () => {
  expect(listRoutes(['CP.example:50000', '127.0.0.1:50001'], '')).toEqual(['cp.example', '127.0.0.1:50001']);
  expect(listRoutes(['10.0.0.1:500001'], 'kim@jump')).toEqual(['kim@jump 10.0.0.1:500001']);
});

describe('a cluster', () => {
  it.each([
    ['at a known endpoint', see('a2 a3', ''), 1],
    ['with the same secrets, at its own endpoint', see('b1', ''), 2],
    ['with a known member, at a new endpoint', see('lb', 'vw'), 2],
    ['with a known member, at the other’s endpoint', see('a1', 'u'), 2],
    ['that was restored', see('b1', 'pq'), 2],
    ['with other members and endpoints', see('d1', 'pq'), 3],
    ['that does not respond at a new endpoint', see('d1', ''), 1],
    ['with new secrets, at a known endpoint', see('b1', 'uv', 'new'), 1],
  ])('%s has its number', (_, seen, number) => {
    expect(getClusterNumber(known, seen)).toBe(number);
  });

  it.each([
    ['known endpoints', see('a1', ''), true, false],
    ['new endpoints and a known CA', see('lb', ''), false, true],
    ['a new CA', see('a1', '', 'new'), false, false],
    ['a new CA that another context has too', see('a1', '', 'new'), true, true],
  ])('with %s is asked only if that can tell something', (_, seen, hasTwinContext, isAsked) => {
    expect(mustReadMembers(known, seen, hasTwinContext)).toBe(isAsked);
  });

  it('is the same after its CA was rotated, and another if it only shares the CA', () => {
    const first = { clusterKey: 'ca', number: 1 };
    expect(areOneCluster(known, first, { clusterKey: 'rotated', number: 1 })).toBe(true);
    expect(areOneCluster(known, { ...first, number: 2 }, { clusterKey: 'rotated', number: 1 })).toBe(false);
    expect(areOneCluster(known, first, { ...first, number: 2 })).toBe(false);
    expect(areOneCluster([], first, first)).toBe(true);
    expect(areOneCluster([], first, { clusterKey: 'other', number: 1 })).toBe(false);
  });
});

describe('what is remembered', () => {
  it('does not change without members, or with the same ones in another order', () => {
    expect(withSighting(known, see('d1', ''))).toBe(known);
    expect(withSighting(known, see('a2', 'zyx'))).toEqual(known);
  });

  it('gives an endpoint to the cluster that it led to last', () => {
    expect(withSighting(known, see('a1 c1', 'vw'))).toEqual([
      { ...see('a2', 'xyz'), number: 1 },
      { ...see('b1 a1 c1', 'vw'), number: 2 },
      known[2],
    ]);
  });

  it('has the newest fifty endpoints', () => {
    const routes = Array.from({ length: 50 }, (_, index) => `e${index}`);
    expect(withSighting(known, see(routes.join(' '), 'x'))[0]?.routes).toEqual(routes);
  });
});
