import { describe, expect, it } from 'vitest';
import {
  buildDiskViews,
  type Disk,
  type DiskReadings,
  getUnpartitionedBytes,
  hasVolumeProblem,
  type Partition,
  type VolumeStatus,
} from '../../../../source/domain/cluster/nodes/disks.ts';
import { listFileSystems } from '../../../../source/domain/talos/file-systems.ts';

const disk = (id: string, bytes: number | null = 10e9): Disk => ({
  ...{ id, path: `/dev/${id}`, model: null, serial: null, wwid: null, busPath: null, bytes },
  ...{ transport: null, rotational: null, readOnly: false, madeOf: [] },
});
const partition = (path: string, parent: string | null, content: string | null): Partition => ({
  ...{ path, parent, content, label: null, bytes: 4e9 },
});
const volume = (name: string, changes: Partial<VolumeStatus> = {}): VolumeStatus => ({
  ...{ name, phase: 'ready', type: 'partition', path: null, device: null, bytes: null },
  ...{ encryption: null, error: null },
  ...changes,
});

const view = (changes: Partial<DiskReadings>) =>
  buildDiskViews({
    ...{ disks: [], systemDisk: null, partitions: null, volumes: null, fileSystems: null },
    ...changes,
  });

describe('disks', () => {
  it('and their partitions are sorted in kernel order, e.g. sdb before sdaa', () => {
    const names = ['nvme10n1', 'nvme1n1', 'sda', 'sdaa', 'sdb'];
    const partitions = ['/dev/sda1', '/dev/sda10', '/dev/sda2'].map((path) => partition(path, '/dev/sda', null));
    const shown = view({ disks: names.map((name) => disk(name)), partitions });
    expect(shown.map(({ id }) => id)).toEqual(['nvme1n1', 'nvme10n1', 'sda', 'sdb', 'sdaa']);
    expect(shown[2]?.volumes?.map(({ path }) => path)).toEqual(['/dev/sda1', '/dev/sda2', '/dev/sda10']);
  });

  it('list their volumes, and exclude loop devices and unlocked encrypted devices', () => {
    const mounts = [{ device: '/dev/dm-0', place: '/var', totalBytes: 4e9, availableBytes: 1e9, usedPercent: 75 }];
    const shown = view({
      disks: [disk('loop0'), disk('sda'), disk('sdb'), disk('dm-0')],
      systemDisk: 'sda',
      partitions: [
        partition('/dev/sda', null, 'gpt'),
        partition('/dev/sda1', '/dev/sda', 'vfat'),
        partition('/dev/sda2', '/dev/sda', 'luks'),
        partition('/dev/sdb', null, 'ext4'),
        partition('/dev/dm-0', null, 'xfs'),
      ],
      volumes: [volume('EPHEMERAL', { path: '/dev/sda2', device: '/dev/dm-0' })],
      fileSystems: listFileSystems(mounts),
    });
    expect(
      shown.map(({ id, isSystem, volumes }) => [
        id,
        isSystem,
        volumes?.map(({ path, name, fileSystem }) => [path, name, fileSystem?.places[0] ?? null]),
      ]),
    ).toEqual([
      [
        'sda',
        true,
        [
          ['/dev/sda1', null, null],
          ['/dev/sda2', 'EPHEMERAL', '/var'],
        ],
      ],
      ['sdb', false, [['/dev/sdb', null, null]]],
    ]);
    expect(shown.map(getUnpartitionedBytes)).toEqual([2e9, null]);
  });

  it('are listed even when their volumes are unknown', () => {
    const [one] = view({ disks: [disk('sda', null)] });
    expect(one).toMatchObject({ isSystem: false, volumes: null });
    expect(one && getUnpartitionedBytes(one)).toBeNull();
  });
});

it.each([
  [volume('EPHEMERAL'), false],
  [volume('EPHEMERAL', { phase: 'waiting' }), true],
  [volume('META', { phase: 'missing' }), true],
  [volume('IMAGECACHE-ISO', { phase: 'missing' }), false],
  [volume('IMAGECACHE-DISK', { phase: 'failed' }), true],
  [volume('u-data', { error: 'no disk matches' }), true],
])('detects whether a volume has a problem (case %#)', (one, is) => {
  expect(hasVolumeProblem(one)).toBe(is);
});
