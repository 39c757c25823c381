import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createNodeRecord, type NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { isClusterFullyRead } from '../../../source/state/fully-read.ts';
import { type Needs, needFacts } from '../../../source/state/needs.ts';
import { FirstRound } from '../../../source/state/reader/first-round.ts';
import { intel, m1mac, ryzen } from '../../domain/actions/lab.ts';
import { type FeedLabOptions, startLab } from '../../helpers/feed-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const all = [ryzen, intel, m1mac];

interface Round extends FeedLabOptions {
  readonly remembered?: readonly NodeRecord[];
  readonly needs?: Needs;
  /** How long a call takes. */
  readonly getDelayMs?: (command: string) => number;
  readonly starvedMs?: number;
}

const toRecords = (addresses: readonly string[]) => addresses.map((address) => createNodeRecord(address, []));

function start({
  remembered = toRecords(all),
  needs = needFacts('services'),
  getDelayMs = () => 100,
  ...options
}: Round = {}) {
  const startedAt = Date.now();
  const calls: { command: string; nodes: readonly string[]; at: number; isCancelled: () => boolean }[] = [];
  const parts = needs.facts.map((reading) => ({ reading, args: [] }));
  const lab = startLab({
    ...options,
    once: { needs, firstRound: { nodes: remembered, parts, samples: [], getStarvedMs: () => options.starvedMs ?? 0 } },
    async intercept({ command, nodes, signal }, answer) {
      const isCancelled = () => signal?.aborted === true;
      calls.push({ command: command.slice(0, 2).join(' '), nodes, at: Date.now() - startedAt, isCancelled });
      await new Promise((resolve) => setTimeout(resolve, getDelayMs(command.join(' '))));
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
  const lab = start({ getDelayMs: () => 1500 });
  await vi.advanceTimersByTimeAsync(2400);
  expect(lab.find('get machinestatus')[0]?.at).toBeCloseTo(530, -1);
  expect(lab.find('service').map(({ isCancelled }) => isCancelled())).toEqual([false]);
  expect(lab.listRead()).toEqual(all);
});

it('begins no roll call while talosctl waits for a local CPU', async () => {
  const lab = start({ getDelayMs: () => 1500, starvedMs: 400 });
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

it('calls no worker that the command does not need, once the members have named the roles', async () => {
  const scenario = createFleetScenario(5, Date.now());
  const addresses = scenario.nodes.map(({ address }) => address);
  const controlPlanes = addresses.slice(0, 3);
  const round = { scenario, nodes: addresses, endpoints: controlPlanes, remembered: toRecords(controlPlanes) };
  const listAsked = async (workers: Needs['workers']) => {
    const lab = start({ ...round, needs: { ...needFacts('services'), workers } });
    await vi.advanceTimersByTimeAsync(3000);
    return lab.find('get machinestatus').map(({ nodes, at }) => [nodes, at]);
  };
  expect(await listAsked('none')).toEqual([]);
  expect(await listAsked('all')).toEqual([[addresses.slice(3), 0]]);
});

it('keeps a slow call whose nodes have all responded to the roll call', async () => {
  const lab = start({ endpoints: [ryzen], getDelayMs: (command) => (command === 'service' ? 1900 : 100) });
  await vi.advanceTimersByTimeAsync(2500);
  expect(lab.find('service').map(({ isCancelled }) => isCancelled())).toEqual([false]);
  expect(lab.listRead()).toEqual(all);
});

it('drops a slow call whose endpoint has not responded to any other', async () => {
  const lab = start({ getDelayMs: (command) => (command === 'service' ? 1900 : 100) });
  await vi.advanceTimersByTimeAsync(1000);
  expect(lab.find('service')[0]?.isCancelled()).toBe(true);
});

describe('a later read', () => {
  const request = { reading: 'processes', args: [] } as const;

  /** In the sample, intel has this error. Returns the result, and the nodes of each call. */
  async function readAfterSample(error: object, wanted = all, endpointFailure: object | null = null) {
    const asked: (readonly string[])[] = [];
    async function read(_: unknown, nodes: readonly string[]) {
      const isSample = asked.push(nodes) === 1;
      const values = nodes.filter((node) => !isSample || node !== intel).map((node) => [node, asked.length] as const);
      const errors = new Map(isSample ? [[intel, error]] : []);
      return { values: new Map(values), errors, endpointFailure: isSample ? endpointFailure : null, durationMs: 0 };
    }
    const channel = { readFromNodes: (nodes: string[], via: typeof read) => via(nodes, { endpoint: ryzen } as never) };
    const plan = { nodes: toRecords(all), parts: [], samples: [request], getStarvedMs: () => 0 };
    const round = new FirstRound(plan, { client: { read }, channel } as never);
    await round.takeSamples();
    const { values, errors, endpointAnswered } = await round.read(request, wanted, { endpoint: ryzen, timeoutMs: 1 });
    return { values: Object.fromEntries(values), failed: [...errors.keys()], again: asked.slice(1), endpointAnswered };
  }

  it.each([{ kind: 'other', isFromNode: true }, { kind: 'parse' }, { kind: 'timeout' }])(
    'takes the error %j, and says nothing about its own endpoint',
    async (error) => {
      expect(await readAfterSample(error)).toEqual({
        values: { [ryzen]: 1, [m1mac]: 1 },
        failed: [intel],
        again: [],
        endpointAnswered: false,
      });
    },
  );

  it('asks a node again whose connection had failed', async () => {
    expect(await readAfterSample({ kind: 'unavailable' })).toMatchObject({
      values: { [ryzen]: 1, [intel]: 2, [m1mac]: 1 },
      failed: [],
      again: [[intel]],
    });
  });

  it('asks again if the error may be the fault of a node that is not wanted', async () => {
    expect(await readAfterSample({ kind: 'timeout' }, [ryzen, intel])).toMatchObject({ failed: [], again: [[intel]] });
  });

  it('takes nothing from a call whose endpoint has failed', async () => {
    expect(await readAfterSample({ kind: 'timeout' }, all, { certain: true })).toMatchObject({ again: [all] });
  });
});
