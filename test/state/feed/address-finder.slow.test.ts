import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { selectClusterVerdict } from '../../../source/state/problems.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { type Addresses, createAddresses } from '../../helpers/addresses.ts';
import { addresses as all, type FeedLab, type FeedLabOptions, startLab } from '../../helpers/feed-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const [ryzen, intel, m1mac] = all;
const virtual = '192.168.1.100';

let odd: Addresses;
let lab: FeedLab;
beforeEach(() => {
  odd = createAddresses();
});
afterEach(() => lab.feed.stop());

function start(options: FeedLabOptions): void {
  lab = startLab({ addresses: odd, ...options });
}

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const rows = () =>
  selectNodes(lab.state().nodes).map(
    ({ address, facts, contact }) =>
      `${address} ${facts.hostname.status === 'ok' ? facts.hostname.value : '?'} ${contact.state}`,
  );

it('a control plane that lists its virtual IP first has a row with its own address', async () => {
  odd.holders.set(virtual, intel);
  odd.listed.set(intel, [virtual, intel]);
  start({ nodes: [virtual], endpoints: [virtual], source: 'endpoint', scenario: { endpoints: [virtual] } });
  await pass(20);
  expect(rows().toSorted()).toEqual([
    `${ryzen} ryzen answering`,
    `${intel} intel answering`,
    `${m1mac} m1mac answering`,
  ]);
  odd.holders.set(virtual, m1mac);
  odd.listed.set(intel, [intel]).set(m1mac, [virtual, m1mac]);
  await pass(900);
  expect(rows()).toHaveLength(3);
  expect(rows()).toContain(`${intel} intel answering`);
});

it.each([
  ['becomes the row of its holder', [virtual, ryzen], [intel, ryzen]],
  ['is no second row of its holder', [virtual, ryzen, intel], [ryzen, intel]],
])('a virtual IP that the user named %s', async (_, nodes, expected) => {
  odd.holders.set(virtual, intel);
  start({ nodes, endpoints: [ryzen], source: 'configuration', scenario: { endpoints: [ryzen] } });
  await pass(20);
  expect(lab.state().nodes.ids).toEqual(expected);
  odd.holders.set(virtual, m1mac);
  await pass(900);
  expect(rows()).toContain(`${intel} intel answering`);
});

it('a machine that comes back with another address is followed, and its etcd member is not lost', async () => {
  start({});
  await pass(20);
  const moved = '192.168.1.150';
  odd.holders.set(m1mac, null).set(moved, m1mac);
  odd.listed.set(m1mac, [moved]);
  odd.peers.set(m1mac, moved);
  await pass(60);
  expect(rows()).toEqual([`${ryzen} ryzen answering`, `${intel} intel answering`, `${moved} m1mac answering`]);
  expect(lab.state().moved).toEqual({ [m1mac]: moved });
  expect(selectEtcd(lab.state())).toMatchObject({ healthyVoters: 3, memberCount: 3 });
  expect(selectClusterVerdict(lab.state()).health).toBe('healthy');
});

it('does not follow a lost machine to an address that belongs to another machine', async () => {
  start({});
  await pass(20);
  odd.holders.set(m1mac, null).set('192.168.1.150', ryzen);
  odd.listed.set(m1mac, ['192.168.1.150']);
  await pass(60);
  expect(rows()[2]).toBe(`${m1mac} m1mac failing`);
  expect(lab.state().moved).toEqual({});
});

it.each([
  ['no route leads there', 'no-route'],
  ['packets vanish there', 'blackholed'],
])("falls back from a machine's first address to its second when %s", async (_, how) => {
  const first = '10.9.0.1';
  const second = '10.9.0.2';
  const silent = how === 'blackholed' ? m1mac : null;
  odd.holders.set(first, silent).set(second, silent);
  odd.listed.set(ryzen, [first, ryzen]).set(intel, [second, intel]);
  start({
    nodes: ['10.9.0.9'],
    endpoints: ['10.9.0.9'],
    source: 'endpoint',
    scenario: { endpoints: ['10.9.0.9'] },
    faults: how === 'blackholed' ? [{ name: 'node-blackholed', node: m1mac }] : [],
  });
  odd.holders.set('10.9.0.9', ryzen);
  await pass(30);
  expect(rows()).toEqual(expect.arrayContaining([`${ryzen} ryzen answering`, `${intel} intel answering`]));
  expect(rows()).toHaveLength(3);
});

it("repeats reads that were pending on the virtual IP at the machine's own address", async () => {
  odd.holders.set(virtual, intel);
  odd.listed.set(intel, [virtual, intel]);
  start({
    nodes: [ryzen],
    endpoints: [ryzen],
    source: 'endpoint',
    async intercept({ command, nodes }, answer) {
      const isSlow = command[0] === 'version' && nodes.includes(virtual);
      if (isSlow) await new Promise((resolve) => setTimeout(resolve, 4000));
      return answer();
    },
  });
  await pass(30);
  expect(rows()).toContain(`${intel} intel answering`);
  expect(lab.node(intel).facts.version.status).toBe('ok');
});
