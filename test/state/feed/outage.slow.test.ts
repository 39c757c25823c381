import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { isClusterFullyRead } from '../../../source/state/fully-read.ts';
import { updateStore } from '../../../source/state/store.ts';
import { applyReloadedTalosconfig } from '../../../source/state/talosconfig-reload.ts';
import type { CallResult, RunnerCall } from '../../../source/talosctl/runner.ts';
import { addresses, type FeedLab, standardPoll, startLab } from '../../helpers/feed-lab.ts';

const now = Date.parse('2026-11-23T05:00:00Z');
beforeEach(() => vi.useFakeTimers({ now }));
let lab: FeedLab;
afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
});
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const minute = 60_000;
const [ryzen, , m1mac] = addresses;

function startsSince(since: number): number {
  return lab.runner.calls.filter(({ at }) => at >= since).length;
}

/** An answer that never comes: what our own time limit makes of it. */
function hang({ timeoutMs, signal }: RunnerCall): Promise<CallResult> {
  return new Promise((resolve) => {
    const end = (kind: 'timeout' | 'cancelled') => (): void =>
      resolve({
        stdout: '',
        stderr: '',
        exitCode: null,
        durationMs: timeoutMs,
        failure: { kind, message: `no response within ${timeoutMs / 1000} s`, hint: null },
      });
    const timer = setTimeout(end('timeout'), timeoutMs);
    signal?.addEventListener('abort', () => {
      clearTimeout(timer);
      end('cancelled')();
    });
  });
}

describe('a node that hangs on one reading', () => {
  it.each(['service', 'memory', 'etcd'])('(%s) stays on the screen and does not delay other nodes', async (word) => {
    let hangs = false;
    lab = startLab({
      poll: standardPoll,
      intercept: (call, answer) =>
        hangs && call.command[0] === word && call.nodes.includes(m1mac) ? hang(call) : answer(),
    });
    await pass(2 * minute);
    hangs = true;
    const away: string[] = [];
    lab.store.subscribe(({ nodes: { ids, byId } }) => {
      away.push(...ids.filter((id) => byId[id]?.contact.state === 'failing'));
    });
    await pass(10 * minute);
    expect(away).toEqual([]);
    const since = Date.now();
    await pass(10 * minute);
    expect(startsSince(since)).toBeLessThan(120);
    expect(lab.node(m1mac).facts.services.status).toBe(word === 'service' ? 'stale' : 'ok');
    // The others' services are read as ever: alone they are not held up.
    lab.runner.fault({ name: 'service-failed', node: ryzen });
    await pass(4 * minute);
    const kubelet = lab.node(ryzen).facts.services;
    expect(kubelet.status === 'ok' && kubelet.value.find(({ id }) => id === 'kubelet')?.state).toBe('Waiting');
    hangs = false;
    await pass(4 * minute);
    expect(lab.node(m1mac).facts.services.status).toBe('ok');
  });
});

it.each([
  ['is frozen', 'Running   Fail'],
  ['keeps exiting', 'Waiting   ?   '],
])('an etcd that %s holds up neither the other members nor the first snapshot', async (_, state) => {
  const sick = new RegExp(`^(${m1mac} +etcd +)Running   OK  `, 'm');
  lab = startLab({
    poll: standardPoll,
    async intercept(call, answer) {
      if (call.command[0] === 'etcd' && call.nodes.includes(m1mac)) return hang(call);
      const { stdout, ...rest } = await answer();
      return { ...rest, stdout: stdout.replace(sick, `$1${state}`) };
    },
  });
  await pass(8000);
  expect(lab.node(ryzen).facts.etcdStatus.status).toBe('ok');
  expect(lab.node(m1mac).facts.etcdStatus.status).toBe('failed');
  expect(isClusterFullyRead(lab.state())).toBe(true);
});

describe('a network outage', () => {
  it.each([
    ['3 nodes', 3],
    ['200 nodes', 200],
  ])('with %s causes few calls, and all nodes recover soon after it', async (_, count) => {
    const scenario = createFleetScenario(count, now);
    const nodes = scenario.nodes.slice(0, 3).map(({ address }) => address);
    lab = startLab({ scenario, nodes, endpoints: nodes, poll: standardPoll });
    await pass(2 * minute);
    const answering = () => {
      const { ids, byId } = lab.state().nodes;
      return ids.filter((id) => byId[id]?.contact.state === 'answering').length;
    };
    expect(answering()).toBe(count);
    lab.runner.fault({ name: 'endpoint-dead', node: null });
    const began = Date.now();
    await pass(3 * minute);
    expect(answering()).toBe(0);
    expect(lab.state().accessFailure).toMatchObject({ kind: 'refused' });
    expect(startsSince(began)).toBeLessThan(120);
    const later = Date.now();
    await pass(120 * minute);
    expect(startsSince(later) / 120).toBeLessThan(14);
    lab.runner.clear();
    await pass(75_000);
    expect(answering()).toBe(count);
    expect(lab.state().accessFailure).toBeNull();
  });
});

describe('a node that comes back while many others are unresponsive', () => {
  it('is fully read right away, without waiting for the probes of the others', async () => {
    const scenario = createFleetScenario(300, now);
    const all = scenario.nodes.map(({ address }) => address);
    const [back = ''] = all.slice(100);
    const faults = all.slice(101).map((node) => ({ name: 'node-blackholed', node }) as const);
    const failure = { kind: 'timeout', message: 'no response', hint: null } as const;
    const silence = { stdout: '', stderr: '', exitCode: null, durationMs: 0, failure };
    const backAt = Date.now() + 2 * minute;
    lab = startLab({
      scenario,
      faults,
      nodes: all.slice(0, 3),
      endpoints: all.slice(0, 3),
      poll: standardPoll,
      intercept: (call, answer) =>
        call.nodes.includes(back) && Date.now() < backAt ? Promise.resolve(silence) : answer(),
    });
    await pass(minute);
    while (lab.node(back).contact.state !== 'answering') await pass(1000);
    expect(Date.now()).toBeGreaterThanOrEqual(backAt);
    await pass(10_000);
    const { hostname, extensions, identity } = lab.node(back).facts;
    expect([hostname, extensions, identity].map(({ status }) => status)).toEqual(['ok', 'ok', 'ok']);
  });
});

describe('replacing an expired certificate', () => {
  it('brings all nodes back, including those that were not probed meanwhile', async () => {
    lab = startLab({ poll: standardPoll, faults: [{ name: 'certificate-expired', node: null }] });
    await pass(5 * minute);
    const states = () => lab.state().nodes.ids.map((id) => lab.node(id).contact.state);
    expect(states()).toEqual(['failing', 'failing', 'failing']);
    expect(lab.state().accessFailure).toMatchObject({ kind: 'certificate-expired' });
    lab.runner.clear();
    const { endpoints } = lab.state();
    const replaced = {
      endpoints,
      nodes: addresses,
      source: 'talosconfig',
      roles: null,
      certificateNotAfter: null,
    } as const;
    updateStore(lab.store, (state) => applyReloadedTalosconfig(state, replaced));
    lab.feed.replaceEndpoints(endpoints);
    await pass(10_000);
    expect(states()).toEqual(['answering', 'answering', 'answering']);
    expect(lab.state().accessFailure).toBeNull();
  });
});

describe('an event stream that dies silently', () => {
  it('is replaced when a poll finds a change that it did not announce', async () => {
    const streams: string[] = [];
    lab = startLab({
      poll: standardPoll,
      follow: async (call) => {
        if (call.command[0] === 'events') streams.push(call.command.join(' '));
        await new Promise((resolve) => call.signal.addEventListener('abort', resolve));
        return { stderr: '', exitCode: null, durationMs: 0, failure: null };
      },
    });
    await pass(5 * minute);
    expect(streams).toHaveLength(1);
    lab.runner.fault({ name: 'service-failed', node: ryzen });
    await pass(3 * minute);
    expect(streams).toHaveLength(2);
    await pass(60 * minute);
    expect(streams).toHaveLength(2);
  });
});
