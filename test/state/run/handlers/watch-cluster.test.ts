import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import type { PowerOverride } from '../../../../source/domain/power/types.ts';
import { initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import type { RunPhase, RunState, RunTask } from '../../../../source/domain/run/types.ts';
import { watchForDisturbances } from '../../../../source/state/run/handlers/watch-cluster.ts';
import { createClusterStore, updateStore } from '../../../../source/state/store.ts';
import { before, nodesOfLab, runPlan, unchanged } from '../../../domain/run/run-lab.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import { type FactOverrides, failingContact, homelabNode } from '../../../helpers/nodes.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const names = ['ryzen', 'intel', 'm1mac'] as const;
type Name = (typeof names)[number];
const addressOf = (name: Name): string => `192.168.1.10${names.indexOf(name) + 1}`;

const cordoned = (name: Name): FactOverrides => ({ kubernetes: { name, ready: true, cordoned: true } });
const failedStatus = {
  status: 'failed',
  at: 0,
  error: { kind: 'other', message: 'broken', hint: null },
} as const;
const booted = (bootMarker: string): FactOverrides => ({
  machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker },
});

/** A run of intel, then m1mac, and what the watch says of it. */
function startWatch(phase: RunPhase = 'checking', task: RunTask = { kind: 'upgrade' }) {
  const [first, second] = nodesOfLab;
  if (!first || !second) throw new Error('no nodes');
  const plan = runPlan({
    task,
    nodes: [
      { ...first, name: 'intel', address: addressOf('intel') },
      { ...second, name: 'm1mac', address: addressOf('m1mac') },
    ],
  });
  let state: RunState = { ...initRunState(plan).state, phase };
  let nodes: Record<Name, NodeRecord> = {
    ryzen: homelabNode('ryzen'),
    intel: homelabNode('intel'),
    m1mac: homelabNode('m1mac'),
  };
  const store = createClusterStore(clusterOf(Object.values(nodes)));
  const reported: string[] = [];
  const stop = watchForDisturbances(
    { cluster: store },
    () => state,
    (reasons) => void reported.push(...reasons.map(({ text }) => text)),
  );
  return {
    told: reported,
    stop,
    go(next: RunPhase, at = state.at) {
      state = { ...state, phase: next, at };
    },
    awaitLease(holder: RunState['awaitedLease']) {
      state = { ...state, awaitedLease: holder };
    },
    /** The user is asked whether it keeps its new configuration. */
    onTrial() {
      state = { ...state, phase: 'confirming', action: 'keep' };
    },
    /** This node of the run was confirmed. */
    started(index: number) {
      const nodes = state.nodes.map((own, at) => (at === index ? { ...own, starts: 1 } : own));
      state = { ...state, nodes };
    },
    /** Its step was between these boots. */
    rebooted(index: number, from: string, to: string) {
      const was = { before: { ...before, bootMarker: from }, observation: { ...unchanged, bootMarker: to } };
      const nodes = state.nodes.map((own, at) => (at === index ? { ...own, ...was } : own));
      state = { ...state, nodes };
    },
    set(name: Name, facts: FactOverrides = {}, rest: Partial<NodeRecord> = {}) {
      nodes = { ...nodes, [name]: homelabNode(name, facts, rest) };
      updateStore(store, (cluster) => ({ ...cluster, nodes: clusterOf(Object.values(nodes)).nodes }));
    },
    pass: () => vi.advanceTimersByTime(250),
  };
}

describe('losing contact with all nodes', () => {
  it('is not reported while the run is working on the only endpoint', () => {
    const watch = startWatch('working');
    for (const name of names) watch.set(name, {}, { contact: failingContact(3) });
    vi.advanceTimersByTime(60_000);
    watch.set('ryzen');
    vi.advanceTimersByTime(20_000);
    expect(watch.told).toEqual([]);
    for (const name of names) watch.set(name);
    vi.advanceTimersByTime(60_000);
    expect(watch.told).toEqual([]);
    watch.stop();
  });

  it('reports a node that stays unresponsive after the endpoint is back', () => {
    const watch = startWatch('working');
    for (const name of names) watch.set(name, {}, { contact: failingContact(3) });
    vi.advanceTimersByTime(10_000);
    watch.set('ryzen');
    vi.advanceTimersByTime(60_000);
    expect(watch.told.join()).toContain('m1mac');
    watch.stop();
  });

  it('pauses the run if it has not yet taken a node down', () => {
    const watch = startWatch('confirming');
    for (const name of names) watch.set(name, {}, { contact: failingContact(3) });
    watch.pass();
    expect(watch.told).not.toEqual([]);
    watch.stop();
  });
});

describe('the cluster watch during a run', () => {
  it('ignores a node that is cut off by its trial configuration', () => {
    const watch = startWatch();
    watch.onTrial();
    watch.set('intel', {}, { contact: failingContact(3) });
    watch.pass();
    expect(watch.told).toEqual([]);
    watch.set('ryzen', {}, { contact: failingContact(3) });
    watch.pass();
    expect(watch.told).toContain('ryzen stopped responding');
    watch.stop();
  });

  it('reports a disturbance once, and again only if it clears and returns', () => {
    const { told: reported, set, pass } = startWatch();
    set('ryzen', cordoned('ryzen'));
    expect(reported).toEqual([]);
    pass();
    expect(reported).toEqual([expect.stringContaining('ryzen was cordoned')]);
    set('ryzen', { ...cordoned('ryzen'), ...booted('2026-11-21T01:00:00Z') });
    pass();
    expect(reported).toHaveLength(1);
    set('ryzen');
    pass();
    set('ryzen', cordoned('ryzen'));
    pass();
    expect(reported).toHaveLength(2);
  });

  it('evaluates a burst of changes only once', () => {
    const { told: reported, set, pass } = startWatch();
    set('ryzen', cordoned('ryzen'));
    set('ryzen');
    pass();
    expect(reported).toEqual([]);
  });

  it('ignores changes to the node being worked on', () => {
    const { told: reported, set, pass, go } = startWatch('working');
    set('intel', cordoned('intel'));
    pass();
    set('intel', {}, { contact: failingContact(4) });
    pass();
    set('intel', booted('after'));
    pass();
    go('failed');
    set('intel', cordoned('intel'));
    pass();
    expect(reported).toEqual([]);
    set('m1mac', booted('after'));
    pass();
    expect(reported).toEqual([expect.stringContaining('m1mac has rebooted')]);
  });

  it('ignores a boot that began while another run held the lease, and reports the next', () => {
    const { told: reported, set, pass, awaitLease } = startWatch();
    const bootNow = () => booted(new Date().toISOString());
    const duringLease = bootNow();
    awaitLease({ identity: 'ann@laptop_1', node: 'ryzen', since: 0, until: 0 });
    set('intel');
    pass();
    awaitLease(undefined);
    set('ryzen', duringLease);
    pass();
    expect(reported).toEqual([]);
    set('ryzen', bootNow());
    pass();
    expect(reported).toEqual([expect.stringContaining('ryzen has rebooted')]);
  });

  it('ignores changes to a node until it is done, and reports later ones', () => {
    const { told: reported, set, pass, go } = startWatch('working');
    // Its last news comes together with its verdict.
    set('intel', { ...booted('after'), ...cordoned('intel') });
    go('checking', 1);
    pass();
    expect(reported).toEqual([]);
    go('working', 1);
    set('intel', booted('again'));
    pass();
    expect(reported).toEqual([expect.stringContaining('intel has rebooted')]);
  });

  it('ignores a reboot caused by the run, even if the step finished between two checks', () => {
    const { told: reported, set, pass, go, rebooted } = startWatch('working');
    set('intel', booted('first'));
    go('checking', 1);
    pass();
    rebooted(0, 'first', 'second');
    set('intel', booted('second'));
    pass();
    expect(reported).toEqual([]);
    set('intel', booted('third'));
    pass();
    expect(reported).toEqual([expect.stringContaining('intel has rebooted')]);
  });

  it('reports a change on another node that coincides with the end of a step', () => {
    const { told: reported, set, pass, go } = startWatch('working');
    set('intel', booted('after'));
    set('ryzen', cordoned('ryzen'));
    go('checking', 1);
    pass();
    expect(reported).toEqual([expect.stringContaining('ryzen was cordoned')]);
  });

  it('does not report existing disturbances again when a paused run resumes', () => {
    const { told: reported, set, pass, go } = startWatch();
    set('ryzen', cordoned('ryzen'));
    pass();
    go('paused');
    set('m1mac', cordoned('m1mac'));
    pass();
    expect(reported).toHaveLength(2);
    go('checking');
    set('m1mac', { ...cordoned('m1mac'), hostname: 'm1mac' });
    pass();
    expect(reported).toHaveLength(2);
    set('ryzen', { ...cordoned('ryzen'), ...booted('after') });
    pass();
    expect(reported.at(-1)).toContain('ryzen has rebooted');
  });

  it('reports a node that was unresponsive, came back, and stops responding again', () => {
    const { told: reported, set, pass } = startWatch('paused');
    set('ryzen', {}, { contact: failingContact(4) });
    pass();
    set('ryzen');
    pass();
    reported.splice(0);
    set('ryzen', {}, { contact: failingContact(4) });
    pass();
    expect(reported.join()).toContain('ryzen stopped responding');
  });

  it('reports a cordon on a node whose cordon state was unknown at first', () => {
    const { told: reported, set, pass } = startWatch();
    set('ryzen', { kubernetes: { status: 'loading' } });
    pass();
    set('ryzen');
    pass();
    set('ryzen', cordoned('ryzen'));
    pass();
    expect(reported).toEqual([expect.stringContaining('ryzen was cordoned')]);
  });

  it('reports quorum loss if another member is lost besides the node being worked on', () => {
    const { told: reported, set, pass } = startWatch('working');
    const lost = { contact: failingContact(4) };
    set('intel', {}, lost);
    pass();
    expect(reported).toEqual([]);
    set('ryzen', {}, lost);
    pass();
    expect(reported).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/etcd lost its quorum|etcd members could be read/),
        expect.stringContaining('ryzen stopped responding'),
      ]),
    );
  });
});

it('reports nothing after the watch is stopped', () => {
  const { told: reported, set, stop, pass } = startWatch();
  set('ryzen', cordoned('ryzen'));
  stop();
  pass();
  set('m1mac', cordoned('m1mac'));
  pass();
  expect(reported).toEqual([]);
});

describe('a run that switches nodes off', () => {
  const off = { contact: failingContact(3) };
  const task = (overrides: readonly PowerOverride[] = []) => ({ kind: 'shutdown', force: false, overrides }) as const;

  it('ignores the nodes it has shut down, but reports other disturbances', () => {
    const watch = startWatch('working', task());
    watch.started(0);
    watch.set('intel', {}, off);
    watch.pass();
    watch.go('checking', 1);
    watch.pass();
    watch.set('intel', booted('another boot'));
    watch.pass();
    expect(watch.told).toEqual([]);
    watch.set('ryzen', cordoned('ryzen'));
    watch.pass();
    expect(watch.told).toEqual(['ryzen was cordoned: somebody else may be about to upgrade it']);
  });

  it('reports a node that goes down before its turn', () => {
    const watch = startWatch('working', task());
    watch.started(0);
    watch.set('intel', {}, off);
    watch.pass();
    watch.go('confirming', 1);
    watch.set('m1mac', {}, off);
    watch.pass();
    expect(watch.told.join()).toContain('m1mac');
  });

  it('reports an unexpected quorum loss, unless the quorum check was overridden', () => {
    for (const [overrides, count] of [
      [[], 1],
      [[{ check: 'quorum', address: addressOf('m1mac') }], 0],
    ] as const) {
      const watch = startWatch('working', task(overrides));
      watch.started(0);
      watch.set('intel', { etcdStatus: failedStatus }, off);
      watch.pass();
      watch.go('checking', 1);
      watch.pass();
      watch.set('ryzen', { etcdStatus: failedStatus });
      watch.pass();
      expect(watch.told.filter((words) => /quorum|could be read/.test(words))).toHaveLength(count);
      watch.stop();
    }
  });
});
