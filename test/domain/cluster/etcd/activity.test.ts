import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { loadingState, withError } from '../../../../source/domain/base/loaded.ts';
import {
  describeEtcdActivity,
  type EtcdReadings,
  hasEtcdFailedForGood,
  isEtcdKnownNotToRun,
  isEtcdNotRunning,
  isWaitingToJoin,
  needsEtcdMembership,
} from '../../../../source/domain/cluster/etcd/activity.ts';
import type { EtcdMembership, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { readEtcdMembership } from '../../../../source/talosctl/parse/etcd-membership.ts';
import { parseServices } from '../../../../source/talosctl/parsers.ts';
import { denied, failingContact, homelabNode, ok } from '../../../helpers/nodes.ts';

const readRecorded = (name: string): string => readFileSync(`test/fixtures/real-etcd-1.15/${name}`, 'utf8');
const readServices = (name: string) =>
  parseServices(readRecorded(name), ['10.77.0.2'], () => true, 0).values.get('10.77.0.2') ?? null;

const etcdService = (state: string, message = ''): TalosService[] => [
  { id: 'etcd', state, health: '?', message, changedAt: 1000 },
];
const stated = (phase: string, changes: Partial<EtcdMembership> = {}) =>
  ok({ phase, memberId: null, error: null, since: 500, ...changes });
const describeOn = (talosVersion: string | null, readings: Partial<EtcdReadings>) =>
  describeEtcdActivity({ services: [], membership: loadingState, talosVersion, ...readings });

describe('on a real machine of Talos 1.15', () => {
  it('a wiped control plane is empty, although it lists no etcd service', () => {
    const membership = ok(readEtcdMembership([parse(readRecorded('wiped-membership.yaml'))]));
    expect(describeOn('v1.15.0', { services: readServices('wiped-services.txt'), membership })).toEqual({
      kind: 'empty',
      text: 'it has no data, and waits to join',
      since: Date.parse('2027-01-09T14:06:26Z'),
      joinError: 'error getting etcd member list: context deadline exceeded',
    });
  });

  it('an etcd that waits for the container runtime is starting', () => {
    expect(describeOn('v1.15.0', { services: readServices('blocked-services.txt') })).toMatchObject({
      kind: 'starting',
      text: 'Waiting: Waiting for service "cri" to be "up"',
    });
  });
});

describe('without an etcd service', () => {
  it.each([
    ['none', 'starting'],
    ['preparing', 'starting'],
    ['joining', 'empty'],
    ['learner', 'starting'],
    ['member', 'starting'],
    ['leaving', 'stopping'],
    ['left', 'stopped'],
    ['resting', 'unknown'],
  ])('the phase %s means %s', (phase, kind) => {
    expect(describeOn('v1.15.0', { membership: stated(phase) }).kind).toBe(kind);
  });

  it('a node that has no membership resource is starting', () => {
    expect(describeOn('v1.15.0', { membership: ok(readEtcdMembership([])) }).kind).toBe('starting');
  });

  it('an interrupted learner is not empty', () => {
    const membership = stated('joining', { memberId: '8a98461c846bea96', error: 'no leader' });
    expect(describeOn('v1.15.0', { membership })).toMatchObject({
      kind: 'rejoining',
      text: 'its interrupted join is being undone: no leader',
    });
  });

  it('a failed restore leaves it empty, and has its own error', () => {
    const error = 'failed to recover etcd from the snapshot: no space left on device; no endpoints';
    expect(describeOn('v1.15.0', { membership: stated('joining', { error }) })).toMatchObject({
      kind: 'empty',
      restoreError: 'no space left on device',
      joinError: 'no endpoints',
    });
  });

  it('files that block a restore need a wipe', () => {
    const error = 'failed to recover etcd from the snapshot: etcd data directory is not empty';
    expect(describeOn('v1.15.0', { membership: stated('joining', { error }) }).kind).toBe('restore failed');
  });

  it('names the reading that is missing, and trusts no old one', () => {
    const error = { kind: 'timeout', message: 'no response', hint: null } as const;
    const old = {
      status: 'stale',
      value: { phase: 'joining', memberId: null, error: null, since: 0 },
      at: 0,
      error,
    } as const;
    const toUnknown = (text: string) => ({ kind: 'unknown', text, since: null });
    expect(describeOn('v1.15.0', { services: null })).toEqual(toUnknown('the services have not been read'));
    expect(describeOn('v1.15.0', {})).toEqual(toUnknown('its membership has not been read'));
    expect(describeOn('v1.15.0', { membership: old })).toEqual(toUnknown('its membership cannot be read: no response'));
  });

  it('an older Talos is still booting', () => {
    expect(describeOn('v1.14.9', {}).kind).toBe('starting');
    expect(describeOn(null, { membership: ok(null) }).kind).toBe('starting');
  });
});

describe('with an etcd service', () => {
  it.each([
    ['Running', '', 'running'],
    ['Starting', '', 'starting'],
    ['Waiting', 'Waiting for time sync', 'starting'],
    ['Waiting', 'Error running Containerd(etcd), going to restart forever: exit code 1', 'crashing'],
    ['Waiting', 'Runner Containerd(etcd) exited without error, going to restart it', 'crashing'],
    ['Stopping', '', 'stopping'],
    ['Finished', '', 'stopped'],
    ['Skipped', '', 'stopped'],
    ['Failed', 'failed to build initial etcd cluster: timeout', 'gave up'],
    ['Failed', 'failed to pull image "etcd"', 'pull failed'],
    ['Failed', 'error recovering from the snapshot: no space', 'restore failed'],
    ['Failed', 'something else', 'failed'],
  ])('%s with "%s" means %s', (state, message, kind) => {
    expect(describeOn('v1.14.9', { services: etcdService(state, message) })).toMatchObject({ kind, since: 1000 });
  });

  it.each([
    ['v1.14.9', loadingState, 'pulling or empty'],
    ['v1.15.0', loadingState, 'pulling'],
    ['v1.16.0', loadingState, 'pulling'],
    [null, ok(null), 'pulling or empty'],
    [null, stated('member'), 'pulling'],
    [null, denied, 'pulling'],
  ])('Preparing on %s with the membership %j means %s', (version, membership, kind) => {
    expect(describeOn(version, { services: etcdService('Preparing'), membership }).kind).toBe(kind);
  });

  it('the membership tells whether a stopped etcd has lost its data, but never overrules a running one', () => {
    const describeWith = (state: string, phase: string) =>
      describeOn('v1.15.0', { services: etcdService(state), membership: stated(phase) }).kind;
    expect(describeWith('Finished', 'joining')).toBe('empty');
    expect(describeWith('Finished', 'member')).toBe('stopped');
    expect(describeWith('Running', 'joining')).toBe('running');
  });
});

it.each<[string, string, Partial<EtcdReadings>, boolean, boolean]>([
  ['is joining', 'v1.15.0', { membership: stated('joining') }, true, false],
  ['undoes a join', 'v1.15.0', { membership: stated('joining', { memberId: 'a1' }) }, false, true],
  ['is about to start', 'v1.15.0', { membership: stated('member') }, false, true],
  ['prepares', 'v1.15.0', { services: etcdService('Preparing') }, false, true],
  ['prepares', 'v1.14.9', { services: etcdService('Preparing') }, true, false],
  ['has given up', 'v1.14.9', { services: etcdService('Failed', 'failed to build initial etcd cluster') }, true, false],
  ['has failed', 'v1.14.9', { services: etcdService('Failed') }, false, false],
])(
  'an etcd that %s on %s: whether it waits to join, and is known as a member',
  (_, version, readings, waits, isMember) => {
    const activity = describeOn(version, readings);
    expect([isWaitingToJoin(activity), activity.isMember === true]).toEqual([waits, isMember]);
  },
);

describe('of a node', () => {
  const version = (talosVersion: string) => ({ talosVersion, architecture: null, platform: null });
  const onTalos = (talosVersion: string, services: TalosService[]) =>
    homelabNode('ryzen', { version: version(talosVersion), services });

  it('an unlisted etcd does not run, except on a worker or before the services are read', () => {
    expect(isEtcdNotRunning(onTalos('v1.15.0', []))).toBe(true);
    expect(isEtcdNotRunning(homelabNode('ryzen', { services: [], machineType: 'worker' }))).toBe(false);
    expect(isEtcdNotRunning(homelabNode('ryzen', { services: loadingState }))).toBe(false);
  });

  it('a listed etcd runs only in the state Running, and no other service stands in for it', () => {
    const apid = etcdService('Running').map((service) => ({ ...service, id: 'apid' }));
    expect(isEtcdNotRunning(onTalos('v1.15.0', [...apid, ...etcdService('Waiting')]))).toBe(true);
    expect(isEtcdNotRunning(onTalos('v1.15.0', [...apid, ...etcdService('Running')]))).toBe(false);
  });

  it('an old list of services proves neither that etcd is down, nor that it has failed', () => {
    const fresh = onTalos('v1.14.9', etcdService('Failed'));
    const services = withError(fresh.facts.services, { kind: 'timeout', message: 'no response', hint: null }, 0);
    const old = { ...fresh, facts: { ...fresh.facts, services } };
    expect([fresh, old].map(isEtcdKnownNotToRun)).toEqual([true, false]);
    expect([fresh, old].map(hasEtcdFailedForGood)).toEqual([true, false]);
  });

  it('the membership is read only where it exists and can matter', () => {
    expect(needsEtcdMembership(onTalos('v1.15.0', []))).toBe(true);
    expect(needsEtcdMembership(homelabNode('ryzen', { services: [], version: denied }))).toBe(true);
    expect(needsEtcdMembership(homelabNode('ryzen', { services: [], version: loadingState }))).toBe(false);
    expect(needsEtcdMembership(onTalos('v1.14.9', []))).toBe(false);
    expect(needsEtcdMembership(onTalos('v1.15.0', etcdService('Running')))).toBe(false);
    expect(needsEtcdMembership({ ...onTalos('v1.15.0', []), contact: failingContact(1) })).toBe(false);
  });

  it('a failed etcd stays down until a reboot only before Talos 1.15', () => {
    expect(hasEtcdFailedForGood(onTalos('v1.14.9', etcdService('Failed')))).toBe(true);
    expect(hasEtcdFailedForGood(onTalos('v1.15.0', etcdService('Failed')))).toBe(false);
    expect(hasEtcdFailedForGood(onTalos('v1.14.9', etcdService('Waiting')))).toBe(false);
  });
});
