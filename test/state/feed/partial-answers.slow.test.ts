import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { factNames } from '../../../source/domain/cluster/nodes/node.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { addresses, type FeedLab, standardPoll, startLab } from '../../helpers/feed-lab.ts';

const now = Date.parse('2026-11-23T05:00:00Z');
beforeEach(() => vi.useFakeTimers({ now }));
let lab: FeedLab;
afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
});
const minute = 60_000;
const dead = '10.64.0.12';

/** Workers have no etcd. */
const facts = factNames.filter((fact) => fact !== 'etcdStatus');

/** Every fact of a healthy node that is not well. */
function wrongFacts(): readonly string[] {
  const { ids, byId } = lab.state().nodes;
  return ids
    .filter((id) => id !== dead)
    .flatMap((id) => facts.filter((fact) => byId[id]?.facts[fact].status !== 'ok').map((fact) => `${id} ${fact}`));
}

describe('with talosctl 1.14, which fails the entire call if one node is down', () => {
  it.each<[FaultName, string, 'at the start' | 'later']>([
    ['node-down', 'no route to host', 'at the start'],
    ['node-down', 'no route to host', 'later'],
    ['node-blackholed', 'no response within|i/o timeout', 'at the start'],
    ['node-blackholed', 'no response within|i/o timeout', 'later'],
  ])('the other 19 of 20 nodes are read with few calls: %s (%s), %s', async (name, reason, when) => {
    const endpoints = ['10.64.0.1', '10.64.0.2', '10.64.0.3'];
    const scenario = { ...createFleetScenario(20, now), talosctlVersion: '1.14.9' } as const;
    const fault = { name, node: dead } as const;
    lab = startLab({
      scenario,
      endpoints,
      nodes: scenario.nodes.map(({ address }) => address),
      poll: standardPoll,
      faults: when === 'later' ? [] : [fault],
    });
    await vi.advanceTimersByTimeAsync(3 * minute);
    if (when === 'later') lab.runner.fault(fault);
    const since = Date.now();
    await vi.advanceTimersByTimeAsync(10 * minute);
    expect(wrongFacts()).toEqual([]);
    expect(lab.node(dead).contact).toMatchObject({
      state: 'failing',
      error: { message: expect.stringMatching(reason) },
    });
    // Without it they cost 80.
    expect(lab.runner.calls.filter(({ at }) => at >= since).length).toBeLessThan(130);
  });
});

it('without a quorum, other reads do not wait for the etcd member list to fail', async () => {
  lab = startLab({ scenario: { hasVaryingLoad: true }, faults: [{ name: 'quorum-lost', node: null }] });
  await vi.advanceTimersByTimeAsync(3000);
  expect(lab.state().etcdMembers.status).toBe('loading');
  for (const address of addresses) expect(lab.node(address).facts.cpu.status).toBe('ok');
});

it('without a quorum, the etcd member list is requested from control planes in parallel', async () => {
  lab = startLab({ scenario: { hasVaryingLoad: true }, faults: [{ name: 'quorum-lost', node: null }] });
  await vi.advanceTimersByTimeAsync(8000);
  expect(lab.state().etcdMembers).toMatchObject({ status: 'failed' });
});
