import { describe, expect, it } from 'vitest';
import { loadingState, withError } from '../../../source/domain/base/loaded.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import { readVolumes } from '../../../source/talosctl/parse/disks.ts';
import {
  findingsAbout,
  planTask,
  planUpgradeTo,
  readHostedRecording,
  reboot,
  resetOf,
  rollback,
  shutdown,
  stagedApply,
  statusesAbout,
  summarize,
  type TalosScene,
  workerAddress,
} from '../../helpers/changing-talos.ts';
import { denied, ok } from '../../helpers/nodes.ts';
import { controlPlanes, talosctl } from '../../helpers/plans.ts';
import { recheckOf } from '../run/preflight/recheck-lab.ts';

const failed = readVolumes(readHostedRecording('failed-tpm-volume'));
const withKey = (key: object, kind = 'UserVolumeConfig', name = 'data') => ({
  kind,
  name,
  encryption: { keys: [{ slot: 0, ...key }] },
});
const tpm = { tpm: {} };

function readOf(documents: readonly object[] = [withKey(tpm)], status: object = {}, machine = {}) {
  return {
    configuration: ok(summarize(documents, machine)),
    volumes: ok(failed.map((volume) => ({ ...volume, ...status }))),
  };
}

const about = /is not ready, and|waits for/;
const judge = (task: PowerTask, scene: Partial<TalosScene> = {}): string =>
  statusesAbout(about, planTask(task, { running: 'v1.15.0', read: readOf(), ...scene }));

describe('a failed volume with a TPM key', () => {
  it('blocks the upgrade to the first release that waits for it', () => {
    const plan = planUpgradeTo('v1.14.9', { running: 'v1.14.8', read: readOf() });
    expect(plan.verdict).toBe('blocked');
    expect(findingsAbout(about, plan)).toEqual([
      'overridable: w-1 would boot without its kubelet and CRI: the volume u-data is not ready, and Talos v1.14.9 waits for it, because it has a TPM key (no disks matched selector for volume)',
    ]);
  });

  it.each([
    ['v1.14.7', 'v1.14.8'],
    ['v1.14.9', 'v1.14.8'],
  ])('does not block the way from %s to %s', (running, target) => {
    expect(planUpgradeTo(target, { running, read: readOf() }).verdict).toBe('ready');
  });

  it.each<[string, PowerTask, Partial<TalosScene>, string]>([
    ['a reboot', reboot, {}, 'overridable'],
    ['a reboot of an older Talos', reboot, { running: 'v1.14.8' }, ''],
    ['a reboot of a pre-release without the patch', reboot, { running: 'v1.15.0-rc.0' }, ''],
    [
      'a reboot into an installed release',
      reboot,
      { running: 'v1.14.8', read: { ...readOf(), defaultVersion: ok('v1.14.9') } },
      'overridable',
    ],
    ['a shutdown', shutdown, {}, 'warning'],
    ['a rollback to a release that waits', rollback, { other: 'v1.14.9' }, 'overridable'],
    ['a rollback to one that does not', rollback, { other: 'v1.14.8' }, ''],
    ['a rollback to an unknown release', rollback, {}, 'overridable'],
    ['a rollback from the first release that waits', rollback, { running: 'v1.14.9' }, ''],
    ['a reset that keeps the configuration', resetOf('EPHEMERAL'), {}, 'overridable'],
    ['a reset that wipes it', resetOf(), {}, ''],
    ['an apply with a reboot', stagedApply.task, { survey: stagedApply.surveyOf('staged') }, 'overridable'],
    ['an apply without one', stagedApply.task, { survey: stagedApply.surveyOf('trial') }, ''],
    [
      'an apply that removes it',
      stagedApply.task,
      { survey: stagedApply.surveyOf('staged', [{ kind: 'UserVolumeConfig', name: 'data' }]) },
      '',
    ],
    [
      'an apply that removes only other documents',
      stagedApply.task,
      {
        survey: stagedApply.surveyOf('staged', [
          { kind: 'UserVolumeConfig', name: 'other' },
          { kind: 'RawVolumeConfig', name: 'data' },
        ]),
      },
      'overridable',
    ],
  ])('and %s', (_, task, scene, expected) => {
    expect(judge(task, scene)).toBe(expected);
  });

  it('can be overridden, as after a disk was attached', () => {
    const overrides = [{ check: 'nodes', address: workerAddress, key: 'volume/u-data' }] as const;
    expect(planTask(reboot, { running: 'v1.15.0', read: readOf() }, workerAddress, overrides).verdict).toBe('ready');
  });
});

const separateLog = { kind: 'VolumeConfig', name: 'LOG', provisioning: { maxSize: '1GB' } };
const oldDisks = { disks: [{ device: '/dev/sdb', partitions: [{ mountpoint: '/var/mnt/a' }] }] };

it.each<[string, TalosScene['read'], string]>([
  ['is ready', readOf(undefined, { phase: 'ready' }), ''],
  ['is missing, which Talos does not wait for', readOf(undefined, { phase: 'missing' }), ''],
  ['still waits for its disk', readOf(undefined, { phase: 'waiting' }), 'overridable'],
  ['has another key', readOf([withKey({ nodeID: {} })]), ''],
  ['is not encrypted', readOf([{ kind: 'UserVolumeConfig', name: 'data' }]), ''],
  ['is not the one with the key', readOf([withKey(tpm, 'RawVolumeConfig')]), 'warning'],
  ['is raw', readOf([withKey(tpm, 'RawVolumeConfig')], { name: 'r-data' }), 'overridable'],
  ['is swap', readOf([withKey(tpm, 'SwapVolumeConfig')], { name: 's-data' }), 'overridable'],
  ['is a system volume with its own partition', readOf([separateLog], { name: 'LOG' }), 'overridable'],
  ['is a partition of machine.disks', readOf([], { name: '/dev/sdb-1' }, oldDisks), 'overridable'],
  ['is such a partition, and ready', readOf([], { name: '/dev/sdb-1', phase: 'ready' }, oldDisks), ''],
  ['cannot be read', { ...readOf(), volumes: denied }, 'overridable'],
  ['cannot be read, but is not waited for', { ...readOf([]), volumes: denied }, ''],
])('judges a reboot with a volume that %s', (_, read, expected) => {
  expect(judge(reboot, read && { read })).toBe(expected);
});

it('finds a ready volume among others', () => {
  const volumes = ok(
    failed.flatMap((volume) => ['u-other', 'u-data'].map((name) => ({ ...volume, name, phase: 'ready' }))),
  );
  expect(judge(reboot, { read: { ...readOf(), volumes } })).toBe('');
});

it('trusts no old reading of a ready volume, and only warns of that before a shutdown', () => {
  const read = readOf(undefined, { phase: 'ready' });
  const volumes = withError(read.volumes, { kind: 'timeout', message: 'no response', hint: null }, 0);
  expect([reboot, shutdown].map((task) => judge(task, { read: { ...read, volumes } }))).toEqual([
    'overridable',
    'warning',
  ]);
});

it('waits for the volumes only if the boot does', () => {
  const verdictOf = (documents?: readonly object[]) =>
    planTask(reboot, { running: 'v1.15.0', read: { ...readOf(documents), volumes: loadingState } }).verdict;
  expect(verdictOf()).toBe('reading');
  expect(verdictOf([])).toBe('ready');
});

describe('a run whose volume fails after its plan', () => {
  const service = (id: string, state: string) => ({ id, state, health: '?', message: '', changedAt: 0 }) as const;
  const clusterOf = (talosVersion: string, phase: string, criState = 'Running') => ({
    nodes: controlPlanes(3, {
      version: { talosVersion, architecture: 'amd64', platform: 'metal' },
      services: ['cri', 'etcd', 'kubelet'].map((id) => service(id, criState)),
    }),
    releases: { ...builtInReleases, regressions: [], withdrawn: [] },
    cluster: { programs: [talosctl('v1.14.9')] },
    choices: { target: { version: 'v1.14.9', image: null } },
    survey: readOf(undefined, { phase }),
  });
  const began = clusterOf('v1.14.8', 'ready');
  const isHeld = (scene: Parameters<typeof recheckOf>[0]): boolean =>
    recheckOf({ began, ...scene }).blocked.some((reason) => about.test(reason));

  it('blocks the next node', () => {
    expect(isHeld({})).toBe(false);
    expect(isHeld({ now: clusterOf('v1.14.8', 'failed') })).toBe(true);
  });

  it('blocks a reboot of a node that works, but not its rollback, nor the repair of one that is held up', () => {
    expect(isHeld({ now: clusterOf('v1.14.9', 'failed'), action: 'reboot' })).toBe(true);
    expect(isHeld({ now: clusterOf('v1.14.9', 'failed'), action: 'rollback' })).toBe(false);
    expect(isHeld({ now: clusterOf('v1.14.9', 'failed', 'Waiting'), action: 'reboot' })).toBe(false);
  });
});
