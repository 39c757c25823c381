import { describe, expect, it } from 'vitest';
import { listFileSystems, type Mount } from '../../../source/domain/talos/file-systems.ts';

const mount = (device: string, place: string, usedPercent: number | null, totalBytes = 1e11): Mount => ({
  device,
  place,
  totalBytes,
  availableBytes: usedPercent === null ? null : totalBytes * (1 - usedPercent / 100),
  usedPercent,
});

const judged = (...mounts: readonly Mount[]) =>
  listFileSystems(mounts).map(({ places, fullness }) => [places.join(' '), fullness]);

describe('file systems', () => {
  it('are listed once each, fullest first, with /var as the primary mount point', () => {
    expect(
      judged(
        mount('tmpfs', '/run', 1),
        mount('/dev/sda4', '/etc/cni', 40),
        mount('/dev/sda4', '/var', 40),
        mount('/dev/sda4', '/opt', 40),
        mount('tmpfs', '/tmp', 2, 5e9),
        mount('/dev/sdb1', '/var/mnt/data', 60),
      ),
    ).toEqual([
      ['/var/mnt/data', null],
      ['/var /etc/cni /opt', null],
      ['/tmp', null],
      ['/run', null],
    ]);
  });

  it('in memory are not merged by size alone, since one may be full', () => {
    expect(
      judged(mount('tmpfs', '/run', 1), mount('tmpfs', '/system', 1), mount('tmpfs', '/var/lib/cache', 97)),
    ).toEqual([
      ['/var/lib/cache', 'full'],
      ['/run /system', null],
    ]);
  });

  it.each([
    [84.99, null],
    [85, 'filling'],
    [94.99, 'filling'],
    [95, 'full'],
    [100, 'full'],
    [null, null],
  ])('at %s %% are %s', (percent, fullness) => {
    expect(judged(mount('/dev/sda4', '/var', percent))).toEqual([['/var', fullness]]);
  });

  it('that cannot fill up are listed last and never flagged', () => {
    expect(
      judged(
        mount('/dev/loop0', '/', 100),
        mount('overlay', '/run/containerd/rootfs', 97),
        mount('/dev/loop3', '/var/mnt/file', 90),
        mount('/dev/sda4', '/var', 97),
      ),
    ).toEqual([
      ['/var', 'full'],
      ['/var/mnt/file', 'filling'],
      ['/', null],
      ['/run/containerd/rootfs', null],
    ]);
  });
});

it('lists disk-backed file systems before fuller virtual ones', () => {
  const sizes = { totalBytes: 1e9, availableBytes: 9e8 };
  const all = listFileSystems([
    { device: 'efivarfs', place: '/sys/firmware/efi/efivars', usedPercent: 11, ...sizes },
    { device: '/dev/vda4', place: '/var', usedPercent: 5, ...sizes },
  ]);
  expect(all[0]?.places).toEqual(['/var']);
});
