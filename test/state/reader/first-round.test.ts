import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createNodeRecord, type NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { isClusterFullyRead } from '../../../source/state/fully-read.ts';
import { type Needs, needFacts } from '../../../source/state/needs.ts';
import { intel, m1mac, ryzen } from '../../domain/actions/lab.ts';
import { type FeedLabOptions, startLab } from '../../helpers/feed-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const all = [ryzen, intel, m1mac];

interface Round extends FeedLabOptions {
  readonly remembered?: readonly NodeRecord[];
  readonly needs?: Needs;
  /** How long each call takes. */
  readonly delayMs?: number;
  readonly starvedMs?: number;
}

const toRecords = (addresses: readonly string[]) => addresses.map((address) => createNodeRecord(address, []));

function start({ remembered = toRecords(all), needs = needFacts('services'), delayMs = 100, ...options }: Round = {}) {
  const startedAt = Date.now();
  const calls: { command: string; nodes: readonly string[]; at: number; isCancelled: () => boolean }[] = [];
  const parts = needs.facts.map((reading) => ({ reading, args: [] }));
  const lab = startLab({
    ...options,
    once: { needs, firstRound: { nodes: remembered, parts, samples: [], getStarvedMs: () => options.starvedMs ?? 0 } },
    async intercept({ command, nodes, signal }, answer) {
      const isCancelled = () => signal?.aborted === true;
      calls.push({ command: command.slice(0, 2).join(' '), nodes, at: Date.now() - startedAt, isCancelled });
      await new Promise((resolve) => setTimeout(resolve, delayMs));
      return answer();
    },
  });
  return {
    ...lab,
    calls,
    find: (command: string) => calls.filter((call) => call.command === command),
    listRead: () => lab.state().nodes.ids.filter((address) => lab.node(address).facts.services.status === 'ok'),
  };
}

it('asks for the facts and the members at once, and needs no roll call', async () => {
  const lab = start();
  await vi.advanceTimersByTimeAsync(400);
  expect(isClusterFullyRead(lab.state())).toBe(true);
  expect(lab.listRead()).toEqual(all);
  await vi.advanceTimersByTimeAsync(5000);
  expect(lab.calls.map(({ command, at, isCancelled }) => [command, at, isCancelled()])).toEqual([
    ['get members', 0, false],
    ['service', 0, false],
  ]);
});

it('hands out each value once, so that a later read is a new one', async () => {
  const lab = start();
  await vi.advanceTimersByTimeAsync(1000);
  void lab.feed.readNow(new AbortController().signal);
  await vi.advanceTimersByTimeAsync(1000);
  expect(lab.find('service').map(({ nodes }) => nodes)).toEqual([all, all]);
});

it('calls a node that was not remembered, and reads only that again', async () => {
  const lab = start({ remembered: toRecords([ryzen, intel]) });
  await vi.advanceTimersByTimeAsync(3000);
  expect(lab.listRead()).toEqual(all);
  expect(lab.find('get machinestatus').map(({ nodes }) => nodes)).toEqual([[m1mac]]);
  expect(lab.find('service').map(({ nodes }) => nodes)).toEqual([[ryzen, intel], [m1mac]]);
});

it('lists no node that was only remembered', async () => {
  const lab = start({ remembered: toRecords([...all, '192.168.1.199']) });
  await vi.advanceTimersByTimeAsync(5000);
  expect(lab.state().nodes.ids).toEqual(all);
  expect(lab.listRead()).toEqual(all);
});

it('drops a call that a silent node holds up, and reads the others without it', async () => {
  const lab = start({ faults: [{ name: 'node-blackholed', node: 'intel' }] });
  await vi.advanceTimersByTimeAsync(4000);
  expect(lab.listRead()).toEqual([ryzen, m1mac]);
  expect(lab.node(intel).contact.state).not.toBe('answering');
  expect(lab.find('service')[0]?.isCancelled()).toBe(true);
});

it('takes the values of the others if one node refuses the connection', async () => {
  const lab = start({ faults: [{ name: 'node-down', node: 'intel' }] });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(lab.listRead()).toEqual([ryzen, m1mac]);
  expect(lab.node(intel).contact.state).toBe('failing');
  expect(lab.find('get machinestatus').flatMap(({ nodes }) => nodes)).toContain(intel);
});

it('begins a roll call if the round is overdue, but lets a call that is only slow go on', async () => {
  const lab = start({ delayMs: 1500 });
  await vi.advanceTimersByTimeAsync(2400);
  expect(lab.find('get machinestatus')[0]?.at).toBeCloseTo(530, -1);
  expect(lab.find('service').map(({ isCancelled }) => isCancelled())).toEqual([false]);
  expect(lab.listRead()).toEqual(all);
});

it('begins no roll call while talosctl waits for a local CPU', async () => {
  const lab = start({ delayMs: 1500, starvedMs: 400 });
  await vi.advanceTimersByTimeAsync(8000);
  expect(lab.find('get machinestatus')).toEqual([]);
  expect(lab.listRead()).toEqual(all);
});

it('asks for versions in groups that had the same one', async () => {
  const withVersion = (address: string, architecture: string): NodeRecord => {
    const node = createNodeRecord(address, []);
    const value = { talosVersion: 'v1.13.3', architecture, platform: 'metal' };
    return { ...node, facts: { ...node.facts, version: { status: 'ok', value, at: 0 } } };
  };
  const remembered = [withVersion(ryzen, 'amd64'), withVersion(intel, 'amd64'), withVersion(m1mac, 'arm64')];
  const lab = start({ remembered, needs: needFacts('version', 'services') });
  await vi.advanceTimersByTimeAsync(3000);
  expect(lab.find('version --json').map(({ nodes }) => nodes)).toEqual([[ryzen, intel], [m1mac]]);
  expect(lab.find('service').map(({ nodes }) => nodes)).toEqual([all]);
});
