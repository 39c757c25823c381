import { expect, it } from 'vitest';
import { evaluateActionStep } from '../../../source/domain/actions/evaluate-step.ts';
import { createEmptyObservation } from '../../../source/domain/actions/observation.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { inputOf, type Name, ryzen, serviceOf, silent, status, stepOf } from './lab.ts';

const leaderless = (name: Name): NodeRecord => homelabNode(name, { etcdStatus: status(name, { leaderId: null }) });

/** Its etcd has no data, and waits. */
function empty(name: Name): NodeRecord {
  const node = homelabNode(name);
  const services = ok([serviceOf('etcd', { state: 'Preparing' })]);
  return { ...node, facts: { ...node.facts, services, etcdStatus: loadingState } };
}

const gone = (name: Name): NodeRecord => homelabNode(name, {}, silent);
const lost = { list: 'failed', members: null, quorum: null } as const;
const after = (nodes: Partial<Record<Name, NodeRecord>>) => {
  const input = inputOf(nodes);
  return { ...input, etcd: { ...input.etcd, ...lost } };
};

const wipe = { kind: 'wipe etcd', address: ryzen, isApart: false } as const;
const restore = { kind: 'restore etcd', address: ryzen, file: '/backup.db', isCopy: false } as const;

it('only the ETCD partition is wiped if there is one', () => {
  const input = after({ ryzen: leaderless('ryzen'), intel: gone('intel'), m1mac: gone('m1mac') });
  const step = stepOf({ ...wipe, isApart: true }, input);
  expect(step).toMatchObject({ blocked: [], warnings: [], word: 'ryzen' });
  expect(step.command?.command).toContain('--system-labels-to-wipe=ETCD');
  expect(stepOf(wipe, input).command?.command).toContain('--system-labels-to-wipe=EPHEMERAL');
});

it('a healthy etcd is not wiped just because its status cannot be read', () => {
  const mute = (health: 'OK' | 'Fail') =>
    homelabNode('ryzen', { etcdStatus: loadingState, services: [serviceOf('etcd', { health })] });
  const blocked = (health: 'OK' | 'Fail') => stepOf(wipe, after({ ryzen: mute(health) })).blocked;
  expect(blocked('OK')).toContain('etcd on ryzen is healthy, although its status cannot be read');
  expect(blocked('Fail').join()).not.toContain('although');
});

it('Talos in a container is not wiped: a reset would only stop it', () => {
  const version = ok({ talosVersion: 'v1.13.3', architecture: 'amd64', platform: 'container' });
  const node = leaderless('ryzen');
  const input = after({ ryzen: { ...node, facts: { ...node.facts, version } } });
  expect(stepOf(wipe, input).blocked.join()).toContain('ryzen runs in a container, which a reset only stops');
});

it('nothing is wiped or restored while a member has a leader', () => {
  for (const request of [wipe, restore]) {
    expect(stepOf(request).blocked).toContain('etcd has a leader again, so nothing is lost');
  }
});

it('a member is not wiped if it has data that is newer than what was saved', () => {
  const node = homelabNode('ryzen', { etcdStatus: status('ryzen', { leaderId: null, raftAppliedIndex: 501 }) });
  const input = after({ ryzen: node, intel: gone('intel'), m1mac: gone('m1mac') });
  expect(stepOf({ ...wipe, savedIndex: 501 }, input).blocked).toEqual([]);
  expect(stepOf({ ...wipe, savedIndex: 500 }, input).blocked).toEqual([
    'etcd on ryzen has new data since it was saved',
  ]);
});

it('a control plane with data is wiped before another one is restored', () => {
  const nodes = { ryzen: empty('ryzen'), intel: leaderless('intel'), m1mac: empty('m1mac') };
  expect(stepOf(restore, after(nodes)).blocked).toEqual(['etcd still has data on intel; wipe it first']);
  const wiped = stepOf(restore, after({ ...nodes, intel: empty('intel') }));
  expect(wiped).toMatchObject({ blocked: [], warnings: [], word: 'ryzen' });
  expect(wiped.command?.command).toEqual(['bootstrap', '--recover-from=/backup.db']);
});

it('warns of a second cluster, and of a file without a checksum', () => {
  const input = after({ ryzen: empty('ryzen'), intel: empty('intel'), m1mac: gone('m1mac') });
  const { warnings, command } = stepOf({ ...restore, isCopy: true }, input);
  expect(warnings).toEqual([
    expect.stringContaining('has no checksum'),
    expect.stringMatching(/^not responding: m1mac\. If etcd still runs there, this creates a second cluster/),
  ]);
  expect(command?.command).toContain('--recover-skip-hash-check');
});

it('a wipe is complete once the machine is back and its etcd is waiting', () => {
  const step = stepOf(wipe);
  const looked = (changes: object, heldMs: number) => ({
    now: { ...createEmptyObservation(readAt + 60_000), answers: true, ...changes },
    before: { ...createEmptyObservation(readAt), service: serviceOf('etcd') },
    startedAt: readAt,
    isLost: false,
    heldMs,
  });
  const is = (changes: object, heldMs = 0) => evaluateActionStep(wipe, step, looked(changes, heldMs)).is;
  expect(is({ answers: false })).toBe('not yet');
  expect(is({ service: serviceOf('etcd') })).toBe('not yet');
  // One with data prepares its start, too.
  const waits = { service: serviceOf('etcd', { state: 'Preparing', changedAt: readAt + 50_000 }) };
  expect([is(waits), is(waits, 10_000)]).toEqual(['not yet', 'so']);
  // It has restarted with its data, or hangs.
  const back = { service: serviceOf('etcd', { changedAt: readAt + 50_000 }) };
  expect([is(back), is(back, 10_000)]).toEqual(['not yet', 'never']);
  expect(is({ service: serviceOf('etcd') }, 600_000)).toBe('not yet');
  const stopped = { service: serviceOf('etcd', { state: 'Finished', changedAt: readAt + 5000 }) };
  expect([is(stopped, 60_000), is(stopped, 300_000)]).toEqual(['not yet', 'never']);
});

it.each([
  ['Failed to run pre stage: failed to build initial etcd cluster: timeout', 50_000, 'so'],
  ['Failed to run pre stage: failed to pull image "registry.k8s.io/etcd:v3.6.5"', 50_000, 'never'],
  ['Failed to run pre stage: error recovering from the snapshot', -50_000, 'not yet'],
])('a wipe is not awaited for longer once etcd has failed after it: %s', (message, afterMs, result) => {
  const service = serviceOf('etcd', { state: 'Failed', message, changedAt: readAt + afterMs });
  const looked = {
    now: { ...createEmptyObservation(readAt + 60_000), answers: true, service },
    before: { ...createEmptyObservation(readAt), service: serviceOf('etcd', { changedAt: readAt - 50_000 }) },
    ...{ startedAt: readAt, isLost: false, heldMs: 10_000 },
  };
  expect(evaluateActionStep(wipe, stepOf(wipe), looked).is).toBe(result);
});

it('an etcd with a leader is wiped only for a restore of corrupt data, and only while it has the alarm', () => {
  const alarms = [{ memberId: '00000000000000a1', alarm: 'CORRUPT' }];
  const corrupt = inputOf({ ryzen: homelabNode('ryzen', { etcdStatus: status('ryzen', { alarms }) }) });
  const request = { ...wipe, isCorrupt: true };
  expect(stepOf(request, corrupt).blocked).toEqual([]);
  expect(stepOf(wipe, corrupt).blocked).toHaveLength(1);
  expect(stepOf(request).blocked).toHaveLength(1);
});
