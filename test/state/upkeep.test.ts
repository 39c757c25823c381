import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadingState } from '../../source/domain/base/loaded.ts';
import { isNonNodeEndpoint } from '../../source/domain/cluster/inventory/own-endpoint.ts';
import { startCoarseClock } from '../../source/state/feed/polls.ts';
import { createEndpointSelector } from '../../source/state/reader/endpoints.ts';
import { pollTransitioningNodes } from '../../source/state/reader/probes.ts';
import { createClusterStore, updateStore } from '../../source/state/store.ts';
import { applyReloadedTalosconfig, onStreamRestartNeeded } from '../../source/state/talosconfig-reload.ts';
import { applyContactStatuses, applyReading } from '../../source/state/updates.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { failingContact, homelabNode, makeNode } from '../helpers/nodes.ts';

beforeEach(() => vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => vi.useRealTimers());
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const minute = 60_000;

describe('the clock', () => {
  it('ticks once a minute', async () => {
    const store = createClusterStore(clusterOf(homelabNodes, { clock: 0 }));
    let changes = 0;
    store.subscribe(() => changes++);
    const clock = startCoarseClock(store, () => expect.unreachable());
    await pass(3 * minute + 59_000);
    expect(changes).toBe(3);
    expect(store.getState().clock).toBe(1_000_000 + 3 * minute);
    clock.stop();
    await pass(10 * minute);
    expect(changes).toBe(3);
  });

  it('notices that the machine slept', async () => {
    let woken = 0;
    const clock = startCoarseClock(createClusterStore(clusterOf(homelabNodes)), () => woken++);
    await pass(30_000);
    vi.setSystemTime(1_000_000 + 8 * 60 * minute);
    await pass(5000);
    expect(woken).toBe(1);
    await pass(10 * minute);
    expect(woken).toBe(1);
    clock.stop();
  });
});

describe('a node in transition, such as a reboot', () => {
  const rebooting = { stage: 'rebooting', ready: false, unmetConditions: [], bootMarker: 'x' };

  it('is polled with backoff until it is running or gone', async () => {
    const store = createClusterStore(clusterOf([homelabNode('ryzen'), homelabNode('intel')]));
    const asked: string[] = [];
    const transitions = pollTransitioningNodes(store, async (address) => {
      asked.push(address);
    });
    const put = (node: ReturnType<typeof makeNode>) =>
      updateStore(store, (state) => ({
        ...state,
        nodes: { ...state.nodes, byId: { ...state.nodes.byId, [node.address]: node } },
      }));
    await pass(10 * minute);
    expect(asked).toEqual([]);
    put(homelabNode('intel', { machineStatus: rebooting }));
    await pass(30_000);
    expect(new Set(asked)).toEqual(new Set(['192.168.1.102']));
    expect(asked.length).toBeGreaterThan(3);
    const early = asked.length;
    await pass(20 * minute);
    expect(asked.length - early).toBeLessThan(26);
    expect(asked.length - early).toBeGreaterThan(15);
    updateStore(store, (state) => applyContactStatuses(state, new Map([['192.168.1.102', failingContact(1)]])));
    await pass(2 * minute);
    const until = asked.length;
    await pass(20 * minute);
    expect(asked).toHaveLength(until);
    put(homelabNode('intel', { machineStatus: rebooting }));
    await pass(5000);
    expect(asked.length).toBeGreaterThan(until);
    transitions.stop();
  });
});

describe('the endpoint selector', () => {
  it('suggests a preferred endpoint, with backoff after it has failed', () => {
    const endpoints = createEndpointSelector(['vip', 'own-1', 'own-2']);
    const isOwn = (endpoint: string) => endpoint.startsWith('own');
    expect(endpoints.findPreferred(isOwn)).toBeNull();
    endpoints.recordResponse('vip', 0);
    expect(endpoints.findPreferred(isOwn)).toBe('own-1');
    endpoints.avoid('own-1');
    expect(endpoints.findPreferred(isOwn)).toBe('own-2');
    endpoints.avoid('own-2');
    expect(endpoints.findPreferred(isOwn)).toBeNull();
    const wait = (minutes: number) => vi.setSystemTime(Date.now() + minutes * minute);
    wait(6);
    expect(endpoints.findPreferred(isOwn)).toBe('own-1');
    endpoints.avoid('own-1');
    endpoints.avoid('own-2');
    wait(6);
    expect(endpoints.findPreferred(isOwn)).toBeNull();
    wait(5);
    expect(endpoints.findPreferred(isOwn)).toBe('own-1');
    endpoints.use('own-1');
    expect([endpoints.current(), endpoints.for('x'), endpoints.findPreferred(isOwn)]).toEqual(['own-1', 'own-1', null]);
  });

  it('suggests nothing if no endpoint is preferred', () => {
    const endpoints = createEndpointSelector(['vip', 'vip-2']);
    endpoints.recordResponse('vip-2', 0);
    expect(endpoints.findPreferred(() => false)).toBeNull();
  });

  it('keeps the current endpoint only if a new list still contains it', () => {
    const endpoints = createEndpointSelector(['a', 'b']);
    endpoints.recordResponse('b', 0);
    endpoints.replace(['b', 'c']);
    expect([endpoints.current(), endpoints.alternatives('x', 'b')]).toEqual(['b', ['c']]);
    endpoints.replace(['c', 'd']);
    expect([endpoints.current(), endpoints.for('x')]).toEqual([null, 'c']);
    // What was asked before may be answered through one that is no longer named.
    endpoints.recordResponse('b', 0);
    expect(endpoints.current()).toBeNull();
  });

  const nodes = [
    makeNode('192.168.1.101'),
    makeNode('node-2', {}, { announced: { hostname: null, role: null, addresses: ['fd00::2', '10.0.0.2'] } }),
  ];
  it.each([
    ['192.168.1.101', false],
    ['192.168.1.101:50000', false],
    ['https://10.0.0.2:50000', false],
    ['[fd00:0:0::2]:50000', false],
    ['192.168.1.100', true],
    ['fd00::3', true],
    ['cluster.example', false],
    ['127.0.0.1', false],
    ['[::1]:50000', false],
  ])('treats %s as a non-node endpoint: %s', (endpoint, isForeign) => {
    expect(isNonNodeEndpoint(endpoint, nodes, [])).toBe(isForeign);
  });
});

describe('a replaced talosconfig', () => {
  it('updates endpoints and certificate and adds new nodes, but removes no node', () => {
    const before = clusterOf(homelabNodes, {
      accessFailure: { kind: 'certificate-expired', message: 'expired', hint: null },
    });
    const after = applyReloadedTalosconfig(before, {
      endpoints: ['192.168.1.104'],
      nodes: ['192.168.1.104', '192.168.1.101'],
      source: 'talosconfig',
      roles: ['os:reader'],
      certificateNotAfter: 5,
    });
    expect(after).toMatchObject({
      endpoints: ['192.168.1.104'],
      roles: ['os:reader'],
      certificateNotAfter: 5,
      accessFailure: null,
    });
    expect(after.nodes.ids).toEqual(['192.168.1.101', '192.168.1.102', '192.168.1.103', '192.168.1.104']);
    expect(after.nodes.byId['192.168.1.101']).toBe(before.nodes.byId['192.168.1.101']);
    expect(after.nodes.byId['192.168.1.104']).toMatchObject({ contact: { state: 'unasked' } });
  });
});

describe('a stream restart', () => {
  it('is triggered by an endpoint change, a returning node, a reboot or a refresh', () => {
    const store = createClusterStore(clusterOf(homelabNodes));
    const [, intel] = homelabNodes;
    let count = 0;
    const stop = onStreamRestartNeeded(store, intel.address, () => count++);
    const change = (changes: Partial<ReturnType<typeof store.getState>>) =>
      updateStore(store, (state) => ({ ...state, ...changes }));
    const contact = (one: typeof intel.contact) =>
      updateStore(store, (state) => applyContactStatuses(state, new Map([[intel.address, one]])));
    change({ clock: 5 });
    expect(count).toBe(0);
    change({ endpoint: null });
    change({ endpoint: '192.168.1.102' });
    expect(count).toBe(1);
    change({ refreshed: 1 });
    expect(count).toBe(2);
    contact(failingContact(1));
    expect(count).toBe(2);
    contact(intel.contact);
    expect(count).toBe(3);
    const booted = { stage: 'running', ready: true, unmetConditions: [], bootMarker: 'another' };
    updateStore(store, (state) =>
      applyReading(state, 'machineStatus', new Map([[intel.address, booted]]), new Map(), 0),
    );
    expect(count).toBe(4);
    stop();
    change({ refreshed: 2 });
    expect(count).toBe(4);
  });

  it("is not triggered by the first read of a node's boot marker", () => {
    const [, intel] = homelabNodes;
    const unread = { ...intel, facts: { ...intel.facts, machineStatus: loadingState } };
    const store = createClusterStore(clusterOf([unread]));
    let count = 0;
    onStreamRestartNeeded(store, intel.address, () => count++);
    const read = (bootMarker: string) => {
      const status = { stage: 'running', ready: true, unmetConditions: [], bootMarker };
      const values = new Map([[intel.address, status]]);
      updateStore(store, (state) => applyReading(state, 'machineStatus', values, new Map(), 0));
    };
    read('first');
    expect(count).toBe(0);
    read('second');
    expect(count).toBe(1);
  });
});
