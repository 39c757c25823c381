import { expect, it } from 'vitest';
import type { VolumeStatus } from '../../../source/domain/cluster/nodes/disks.ts';
import { describeWipeLosses, listFoldersLostInWipe } from '../../../source/domain/recovery/wipe-loss.ts';
import { type Plane, sightOf } from './restore-world.ts';

it('lists the folders that a wipe deletes, excluding volumes on their own partition', () => {
  const folders = Object.entries({
    '.': 9e9,
    lib: 8e9,
    'lib/containerd': 5e9,
    'lib/longhorn': 3e9,
    'lib/longhorn/replicas': 3e9,
    local: 4e9,
    'mnt/apart': 7e9,
    'mnt/inside': 2e6,
    opt: 4096,
  }).map(([name, bytes]) => ({ name, bytes }));
  const volume = (name: string, type: string) => ({ name, type }) as VolumeStatus;
  const volumes = [volume('u-apart', 'partition'), volume('u-inside', 'directory')];
  expect(listFoldersLostInWipe({ folders, mayBeIncomplete: false }, volumes)).toEqual([
    '/var/local (4.0 GB)',
    '/var/lib/longhorn (3.0 GB)',
    '/var/mnt/inside (2.0 MB)',
  ]);
});

function warnings(rest: Partial<Plane>): readonly string[] {
  const sight = sightOf([
    { etcd: 'runs', ...rest },
    { etcd: 'runs', ...rest },
  ]);
  const measured = new Map([
    ['10.0.0.1', ['/var/lib/longhorn (80 GB)']],
    ['10.0.0.2', null],
  ]);
  return describeWipeLosses(sight, { measured }, sight.nodes);
}

it('names what is lost on every control plane, and the image that must be pulled again', () => {
  expect(warnings({})).toEqual([
    expect.stringMatching(/all of EPHEMERAL on cp1, cp2: .* loses every replica/),
    'cp1 also loses /var/lib/longhorn (80 GB).',
    expect.stringContaining('What else cp2 loses is unknown'),
    expect.stringContaining('must pull the etcd image (registry.k8s.io/etcd:v3.6.5)'),
  ]);
});

it('with an ETCD partition, nothing else is lost', () => {
  expect(warnings({ partitions: ['ETCD'] })).toEqual([
    expect.stringContaining('Only the ETCD partition is wiped on cp1, cp2'),
  ]);
});

it('images on a partition of their own are not pulled again', () => {
  expect(warnings({ partitions: ['CRI'] }).join()).not.toContain('pull');
});

it.each([[[]], [['ETCD']]])(
  'warns that the wipe reboots nodes with a staged configuration (partitions %j)',
  (partitions) => {
    const configuration = { status: 'ok', value: { pending: 'staged' }, at: 0 } as const;
    expect(warnings({ partitions, configuration }).slice(-2)).toEqual([
      expect.stringContaining('The wipe includes a reboot: cp1 has a staged configuration'),
      expect.stringContaining('cp2 has a staged configuration'),
    ]);
  },
);
