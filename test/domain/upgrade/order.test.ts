import { describe, expect, it } from 'vitest';
import type { NodeRole } from '../../../source/domain/cluster/nodes/node.ts';
import { orderNodes } from '../../../source/domain/preflight/order.ts';
import type { UpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import { denied, makeNode } from '../../helpers/nodes.ts';

/** c1 is a control plane, w1 a worker, u1 a node of which the role is not known. */
function nodeOf(name: string) {
  const roles: Readonly<Record<string, NodeRole>> = { c: 'controlplane', w: 'worker' };
  const role = roles[name[0] ?? ''];
  return makeNode(name, { machineType: role ?? denied });
}

function orderOf(names: string, leaderAddress: string | null, choices: Partial<UpgradeChoices> = {}) {
  const nodes = names === '' ? [] : names.split(' ').map(nodeOf);
  const question = { order: 'controlplanes-first', sequence: [], canary: null, ...choices } as const;
  return orderNodes({ nodes, leaderAddress, choices: question }).map(({ address, place }) =>
    place === null ? address : `${address}: ${place}`,
  );
}

const last = 'etcd leader, last of the control planes';

describe('the upgrade order', () => {
  it.each([
    ['one control plane', 'c1', 'c1', ['c1']],
    ['two', 'c1 c2', 'c1', ['c2', `c1: ${last}`]],
    ['three, mixed with workers', 'w1 c1 c2 w2 c3', 'c2', ['c1', 'c3', `c2: ${last}`, 'w1', 'w2']],
    ['five', 'c1 c2 c3 c4 c5', 'c5', ['c1', 'c2', 'c3', 'c4', `c5: ${last}`]],
    ['workers only', 'w2 w1', null, ['w2', 'w1']],
    ['the leader is not known', 'w1 c1 c2', null, ['c1', 'c2', 'w1']],
    ['the leader is not upgraded', 'c1 c2', 'c3', ['c1', 'c2']],
    ['only the leader and workers are left', 'w1 c1', 'c1', ['c1', 'w1']],
    ['a role is not known', 'u1 w1 c1', null, ['c1', 'w1', 'u1']],
    ['no node', '', null, []],
  ])('is computed for: %s', (_, names, leader, expected) => {
    expect(orderOf(names, leader)).toEqual(expected);
  });

  it('has workers first where that is chosen', () => {
    expect(orderOf('c1 w1 c2', 'c1', { order: 'workers-first' })).toEqual(['w1', 'c2', `c1: ${last}`]);
  });

  it('has the canary first, whatever its role', () => {
    expect(orderOf('c1 c2 w1 w2', 'c1', { canary: 'w2' })).toEqual(['w2: canary', 'c2', `c1: ${last}`, 'w1']);
    expect(orderOf('c1 c2 w1', 'c1', { canary: 'c1' })).toEqual(['c1: canary, etcd leader', 'c2', 'w1']);
    expect(orderOf('c1 c2', null, { canary: 'gone' })).toEqual(['c1', 'c2']);
  });

  it('follows a manual sequence, then the default order for the remaining nodes', () => {
    expect(orderOf('c1 c2 c3 w1', 'c3', { sequence: ['c2', 'gone', 'c1', 'c2'] })).toEqual([
      'c2: moved by hand',
      'c1: moved by hand',
      `c3: ${last}`,
      'w1',
    ]);
  });

  it('marks no node as moved if the manual sequence matches the default', () => {
    expect(orderOf('c1 c2 w1', 'c1', { sequence: ['c2', 'c1', 'w1'] })).toEqual(['c2', `c1: ${last}`, 'w1']);
  });

  it('still labels the etcd leader after it is moved manually', () => {
    expect(orderOf('c1 c2', 'c1', { sequence: ['c1'] })).toEqual([
      'c1: etcd leader, moved by hand',
      'c2: moved by hand',
    ]);
  });

  it('puts the canary before the manual sequence', () => {
    expect(orderOf('c1 c2 w1', null, { sequence: ['c2', 'w1', 'c1'], canary: 'w1' })).toEqual([
      'w1: canary',
      'c2: moved by hand',
      'c1: moved by hand',
    ]);
  });
});

describe('the cheapest node', () => {
  function orderBy(points: Record<string, number>, choices: Partial<UpgradeChoices> = {}) {
    const costs = new Map(
      Object.entries(points).map(([name, one]) => [name, { points: one, summary: `${one} points` }]),
    );
    const question = { order: 'controlplanes-first', sequence: [], canary: null, ...choices } as const;
    return orderNodes({ nodes: Object.keys(points).map(nodeOf), leaderAddress: 'c1', costs, choices: question }).map(
      ({ address, place }) => (place === null ? address : `${address}: ${place}`),
    );
  }

  it("goes first among those of its role, and etcd's leader stays last however cheap it is", () => {
    expect(orderBy({ c1: 0, c2: 20, c3: 15, w1: 9, w2: 1 })).toEqual([
      ...[
        'c3: goes sooner, as it disrupts less: 15 points',
        'c2: goes later, as it disrupts more: 20 points',
        `c1: ${last}`,
      ],
      ...['w2: goes sooner, as it disrupts less: 1 points', 'w1: goes later, as it disrupts more: 9 points'],
    ]);
  });

  it('says why even if it was listed first', () => {
    expect(orderBy({ w1: 0, w2: 3, w3: 5 })).toEqual([
      'w1: goes sooner, as it disrupts less: 0 points',
      'w2',
      'w3: goes later, as it disrupts more: 5 points',
    ]);
  });

  it('keeps its place if it saves little', () => {
    expect(orderBy({ w1: 4, w2: 0 })).toEqual(['w1', 'w2']);
  });

  it("gives way to the user's order", () => {
    expect(orderBy({ w1: 9, w2: 0 }, { sequence: ['w1'] })).toEqual(['w1: moved by hand', 'w2: moved by hand']);
  });
});

describe('pools', () => {
  /** The letter after "w" is the pool. */
  function orderPools(names: string, choices: Partial<UpgradeChoices> = {}, points: Record<string, number> = {}) {
    const addresses = names.split(' ');
    const pools = new Map(addresses.flatMap((name) => (/^w[a-z]/.test(name) ? [[name, name.charAt(1)]] : [])));
    return orderNodes({
      nodes: addresses.map(nodeOf),
      leaderAddress: null,
      pools,
      costs: new Map(Object.entries(points).map(([name, cost]) => [name, { points: cost, summary: 'a database' }])),
      choices: { order: 'controlplanes-first', sequence: [], canary: null, ...choices },
    });
  }
  const listNames = (...args: Parameters<typeof orderPools>) =>
    orderPools(...args)
      .map(({ address }) => address)
      .join(' ');

  it('finishes one before the next, and names the first node of each', () => {
    expect(orderPools('wa1 wb1 c1 wa2 w1 wb2')).toEqual([
      { address: 'c1', place: null },
      { address: 'wa1', place: 'first of pool a' },
      { address: 'wa2', place: null },
      { address: 'wb1', place: 'first of pool b' },
      { address: 'wb2', place: null },
      { address: 'w1', place: null },
    ]);
  });

  it("continues with the canary's pool", () => {
    expect(listNames('c1 wa1 wb1 wa2 wb2', { canary: 'wb2' })).toBe('wb2 c1 wb1 wa1 wa2');
  });

  it('puts a cheap node first in its own pool only', () => {
    expect(listNames('wa1 wb1 wa2 wb2', {}, { wa1: 50, wa2: 20, wb1: 10, wb2: 0 })).toBe('wa2 wa1 wb2 wb1');
  });
});
