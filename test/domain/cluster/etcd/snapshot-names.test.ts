import { expect, it } from 'vitest';
import {
  buildBackupFileName,
  buildOneOffFileName,
  buildUnfinishedFileName,
  getSnapshotOwnership,
  parseSnapshotName,
  withoutRolePrefix,
} from '../../../../source/domain/cluster/etcd/snapshot-names.ts';

const owner = { name: 'homelab', key: '3fa91c07aabbccdd', aliases: ['home'], addresses: ['10.0.0.1', 'fd00::A'] };
const at = Date.UTC(2026, 11, 1, 2, 30, 5);
const time = '2026-12-01T02-30-05';

it('a name has the cluster, the time, the revision, the node and the fingerprint of the CA', () => {
  const names = [
    buildBackupFileName(owner, { at, revision: 1199, node: '10.0.0.1' }, true),
    buildOneOffFileName({ ...owner, name: 'homelab-v1.13.0-beta.1' }, at),
    buildUnfinishedFileName(owner, at),
  ];
  expect(names).toEqual([
    `etcd-homelab-${time}Z-r1199-from-10.0.0.1-3fa91c07.db.age`,
    `etcd-homelab-v1.13.0-beta.1-${time}.000Z-3fa91c07.db`,
    `etcd-homelab-${time}Z-3fa91c07.unfinished`,
  ]);
  const same = { cluster: 'homelab', fingerprint: '3fa91c07', at };
  expect(names.map(parseSnapshotName)).toMatchObject([
    { ...same, kind: 'backup', revision: 1199, source: '10.0.0.1' },
    { ...same, kind: 'single', revision: 0 },
    { ...same, kind: 'unfinished' },
  ]);
});

it.each([
  [`etcd-homelab-${time}Z-r5-from-10.0.0.1-3fa91c07.db`, 'proven'],
  [`etcd-home-${time}Z-r5-from-fd00__a-3fa91c07.db.age`, 'proven'],
  [`etcd-homelab-${time}Z-r5-3fa91c07.db`, 'proven'],
  [`etcd-homelab-${time}Z-r5-from-10.0.0.11-3fa91c07.db`, 'doubtful'],
  [`etcd-staging-${time}Z-r5-from-10.0.0.1-3fa91c07.db`, 'doubtful'],
  [`etcd-staging-${time}Z-r5-3fa91c07.db`, 'doubtful'],
  [`etcd-staging-${time}Z-r5-from-10.0.0.11-3fa91c07.db`, 'other'],
  [`etcd-homelab-${time}Z-r5-from-10.0.0.1-00000000.db`, 'other'],
  [`etcd-homelab-${time}Z-r5-00000000.db`, 'other'],
  [`etcd-homelab-${time}Z-r5.db`, 'likely'],
  [`etcd-home-${time}Z-r5.db.age`, 'likely'],
  [`etcd-etcd-backup-homelab-${time}Z-r5.db`, 'likely'],
  [`etcd-operator-homelab-${time}Z-r5.db`, 'likely'],
  [`etcd-homelab-apply-${time}.123Z.db`, 'likely'],
  [`etcd-homelab-v1.13.7-${time}.123Z.db`, 'likely'],
  [`etcd-homelab-2-${time}Z-r5.db`, 'unknown'],
  [`etcd-my-homelab-${time}.123Z.db`, 'unknown'],
  [`etcd-homelab-${time}Z-r5-3fa91c07.db.bak`, null],
  ['etcd-homelab-2026-99-01T02-30-05Z-r5.db', null],
])('classifies the ownership of %s as %s', (file, ownership) => {
  const name = parseSnapshotName(file);
  expect(name && getSnapshotOwnership(name, owner)).toBe(ownership);
});

it('ownership is only "likely" without a CA fingerprint', () => {
  const keyless = { ...owner, key: null };
  const name = parseSnapshotName(buildBackupFileName(keyless, { at, revision: 5, node: '10.0.0.1' }, false));
  expect(name && getSnapshotOwnership(name, keyless)).toBe('likely');
});

it('strips a Talos role prefix such as admin@ from the context name', () => {
  const contexts = ['etcd:backup@homelab', 'admin@homelab', 'kim@homelab'];
  expect(contexts.map(withoutRolePrefix)).toEqual(['homelab', 'homelab', 'kim@homelab']);
});

it.each([
  ['the same machine', { '10.0.0.1': 'Hq3vLw' }, 'homelab', 'proven'],
  ['another machine at that address', { '10.0.0.1': 'Kd7yBn' }, 'homelab', 'doubtful'],
  ['another machine and name', { '10.0.0.1': 'Kd7yBn' }, 'staging', 'other'],
  ['a machine that has not given its ID', { '10.0.0.2': 'Kd7yBn' }, 'homelab', 'likely'],
  ['a role that may read no ID', {}, 'homelab', 'proven'],
])('a name with a node ID is judged for %s', (_, nodeIds, name, ownership) => {
  const writer = { ...owner, nodeIds: { '10.0.0.1': 'Hq3vLw' } };
  const file = buildBackupFileName(writer, { at, revision: 5, node: '10.0.0.1' }, false);
  expect(file).toBe(`etcd-homelab-${time}Z-r5-from-10.0.0.1-Hq3v-3fa91c07.db`);
  const parsed = parseSnapshotName(file);
  expect(parsed && getSnapshotOwnership(parsed, { ...owner, name, nodeIds })).toBe(ownership);
});
