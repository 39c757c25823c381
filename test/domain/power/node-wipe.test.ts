import { describe, expect, it } from 'vitest';
import type { Loaded } from '../../../source/domain/base/loaded.ts';
import type { DiskLayout, DiskPart } from '../../../source/domain/cluster/nodes/disk-layout.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import { getNodeWipe, listUnwipedParts } from '../../../source/domain/power/node-wipe.ts';
import type { ResetTask } from '../../../source/domain/power/types.ts';
import { denied, ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, volumeAt } from '../../helpers/plans.ts';

const address = '10.0.0.1';
const layoutOf = (...parts: readonly DiskPart[]): DiskLayout => ({
  parts: [volumeAt('META', '/dev/sda2'), volumeAt('STATE', '/dev/sda3'), ...parts],
  directories: [],
});
const ephemeral = volumeAt('EPHEMERAL', '/dev/sda4');
const photos = volumeAt('u-photos', '/dev/sdb2');
const shared = layoutOf(volumeAt('EPHEMERAL', '/dev/sdb1'), photos);
const etcdApart = layoutOf(ephemeral, volumeAt('ETCD', '/dev/sdc1'));

function plan(disks: Loaded<DiskLayout | null>, choices: Partial<ResetTask>, talosVersion = 'v1.14.0', count = 3) {
  const nodes = controlPlanes(count, { version: ok({ talosVersion, architecture: 'amd64', platform: 'metal' }) });
  const input = makeInput({ nodes });
  const survey = { ...input.survey, disks: { [address]: disks } };
  const defaults = {
    graceful: true,
    reboot: true,
    wipeMode: 'all',
    labels: [],
    userDisks: [],
    snapshot: false,
  } as const;
  const task: ResetTask = { kind: 'reset', ...defaults, ...choices };
  const made = buildPowerPlan({ ...input, survey }, { task, addresses: [address], overrides: [] });
  const findings = made.checks.find(({ id }) => id === 'wipe')?.findings ?? [];
  return {
    ...made,
    findings,
    blockers: findings.filter(({ status }) => status === 'blocked').map(({ reason }) => reason),
    does: made.nodes[0]?.does.join(' '),
    marks: nodes.flatMap((node) => getNodeWipe(survey, task, node).marks),
  };
}

describe('a second disk with a system volume', () => {
  it.each([
    [shared, 'Talos would also wipe all of /dev/sdb on cp-1, with EPHEMERAL, u-photos'],
    [etcdApart, 'Talos would also wipe all of /dev/sdc on cp-1, with ETCD'],
  ])('blocks the reset of the system disk', (layout, reason) => {
    expect(plan(ok(layout), {}).blockers).toEqual([reason]);
  });

  it('is wiped once the user has named it', () => {
    const { verdict, does } = plan(ok(shared), { userDisks: ['/dev/sdb'] });
    expect(verdict).toBe('ready');
    expect(does).toContain('All of /dev/sdb is wiped, with EPHEMERAL, u-photos.');
  });

  it('keeps its other volumes if only partitions are wiped', () => {
    const { verdict, does } = plan(ok(shared), { labels: ['STATE', 'EPHEMERAL'] });
    expect(verdict).toBe('ready');
    expect(does).toContain('STATE on the system disk and EPHEMERAL on /dev/sdb are wiped');
  });

  it('is kept before Talos 1.10', () => {
    const { verdict, does } = plan(ok(shared), {}, 'v1.9.5');
    expect(verdict).toBe('ready');
    expect(does).toContain('Not wiped, because of a separate partition: EPHEMERAL.');
  });

  it('cannot be wiped as a mere user disk', () => {
    expect(plan(ok(shared), { wipeMode: 'user-disks', userDisks: ['/dev/sdb'] }).blockers).toEqual([
      '/dev/sdb on cp-1 holds EPHEMERAL, which this reset is meant to keep',
    ]);
  });
});

it('names the user volumes on the system disk and on EPHEMERAL, and leaves a disk with only user volumes alone', () => {
  const layout = { ...layoutOf(ephemeral, volumeAt('u-mail', '/dev/sda5'), photos), directories: ['u-cache'] };
  const { verdict, does } = plan(ok(layout), {});
  expect(verdict).toBe('ready');
  expect(does).toContain('including Talos, u-mail. Other disks are kept. Wiped with EPHEMERAL: u-cache.');
});

it('is not ready until the volumes have been read', () => {
  expect(plan({ status: 'loading' }, {}).verdict).toBe('reading');
  expect(plan(denied, {}).verdict).toBe('blocked');
  expect(plan(ok(null), {}, 'v1.7.7').verdict).toBe('ready');
});

describe("etcd's data", () => {
  const forced = { graceful: false, labels: ['EPHEMERAL'] };

  it('survives EPHEMERAL on a partition of its own', () => {
    expect(plan(ok(etcdApart), forced, 'v1.14.0', 1).nodes[0]?.confirmation).toBe('name');
    expect(plan(ok(layoutOf(ephemeral)), forced, 'v1.14.0', 1).nodes[0]?.confirmation).toBe('cluster');
  });

  it('leaves a member to remove only if the node does not come back', () => {
    expect(plan(ok(layoutOf(ephemeral)), forced).afterwards).toEqual([]);
    expect(plan(ok(layoutOf(ephemeral)), { ...forced, reboot: false }).afterwards).toHaveLength(1);
  });

  it('is deleted by a graceful reset of user disks', () => {
    const { does } = plan(ok(layoutOf(ephemeral, photos)), { wipeMode: 'user-disks', userDisks: ['/dev/sdb'] });
    expect(does).toContain('which deletes its etcd data');
  });
});

describe('the proof of a wipe', () => {
  const { marks } = plan(ok(layoutOf(ephemeral, photos)), { labels: ['EPHEMERAL'], userDisks: ['/dev/sdb'] });
  const fresh = { ...ephemeral, uuid: 'new' };

  it('finds an old file system, even under another path', () => {
    expect(listUnwipedParts(marks, layoutOf(fresh, { ...photos, path: '/dev/sdc2' }))).toEqual(['u-photos']);
    expect(listUnwipedParts(marks, layoutOf(fresh))).toEqual([]);
  });

  it('waits until the node has found EPHEMERAL', () => {
    expect(listUnwipedParts(marks, layoutOf())).toBeNull();
  });

  it('warns of a disk whose content Talos does not recognise, and not of one with a file system', () => {
    const task = { wipeMode: 'user-disks', userDisks: ['/dev/sdb'] } as const;
    const warning = expect.objectContaining({ reason: expect.stringContaining('would go unnoticed') });
    expect(plan(ok(layoutOf(ephemeral)), task).findings).toContainEqual(warning);
    expect(plan(ok(layoutOf(ephemeral, photos)), task).findings).not.toContainEqual(warning);
  });

  it("takes a partition's UUID only from a Talos that removes the partition", () => {
    const layout = ok(layoutOf({ ...ephemeral, uuid: null, partitionUuid: 'p' }));
    expect(plan(layout, { labels: ['EPHEMERAL'] }, 'v1.12.0').marks).toEqual([{ name: 'EPHEMERAL', uuid: 'p' }]);
    expect(plan(layout, { labels: ['EPHEMERAL'] }, 'v1.11.0').findings).toMatchObject([
      { status: 'warning', reason: expect.stringContaining('would go unnoticed') },
    ]);
  });
});
