import { describe, expect, it } from 'vitest';
import type { EtcdMemberView } from '../../../source/domain/cluster/etcd/etcd-members.ts';
import {
  buildBackupFileName,
  buildOneOffFileName,
  buildPreChangeFileName,
  buildUnfinishedFileName,
} from '../../../source/domain/cluster/etcd/snapshot-names.ts';
import {
  chooseBackup,
  explainForeignSnapshot,
  findNewerBackup,
  hasUpToDateMember,
  isUnattributedSnapshot,
  listAbandonedSnapshots,
  listClusterBackups,
  listSupersededSaves,
  rankSnapshotSources,
} from '../../../source/domain/recovery/snapshots.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const day = 24 * 60 * 60_000;
const first = Date.UTC(2026, 11, 1, 2, 30, 5);
const homelab = { name: 'homelab', key: '3fa91c07aabbccdd', aliases: [], addresses: ['10.0.0.1'] };
const namesake = { ...homelab, key: '0000000000000000' };
const nameOf = (days: number, revision: number, owner: Parameters<typeof buildBackupFileName>[0] = homelab): string =>
  buildBackupFileName(owner, { at: first + days * day, revision, node: owner.addresses[0] ?? '' }, false);

it('matches snapshots to a cluster by CA fingerprint, or by name for older files', () => {
  const own = [
    nameOf(0, 5, { ...homelab, key: null }),
    nameOf(1, 6, { ...homelab, name: 'x' }),
    buildOneOffFileName(homelab, first + 2 * day),
  ];
  const unknown = [nameOf(0, 5, { ...homelab, name: 'talos-default', key: null }), 'etcd.db', 'etcd-monday.db.age'];
  const others = [
    nameOf(0, 5, namesake),
    'secrets.yaml',
    'etcd.db.1-a.decrypted',
    buildUnfinishedFileName(homelab, first),
  ];
  const files = [...others, ...unknown, ...own.toReversed()];
  expect(listClusterBackups(files, homelab)).toMatchObject([
    { file: own[0], at: first, revision: 5, ownership: 'likely' },
    { file: own[1], revision: 6, ownership: 'doubtful' },
    { file: own[2], revision: 0, ownership: 'proven' },
  ]);
  expect(files.filter((file) => isUnattributedSnapshot(file, homelab))).toEqual(unknown);
});

it("treats this cluster's unfinished snapshot files as abandoned after an hour", () => {
  const name = buildUnfinishedFileName(homelab, first);
  const files = [name, `${name}.unverified`, `${name}.unverified.part`, nameOf(0, 5), 'etcd.db.unverified'];
  expect(listAbandonedSnapshots(files, homelab, first + day)).toEqual(files.slice(0, 3));
  expect(listAbandonedSnapshots(files, homelab, first + 60_000)).toEqual([]);
  expect(listAbandonedSnapshots(files, namesake, first + day)).toEqual([]);
  expect(listAbandonedSnapshots(files, { ...homelab, name: 'staging' }, first + day)).toEqual([]);
});

describe('choosing the member to snapshot', () => {
  const member = (name: string, changes: Partial<EtcdMemberView> = {}): EtcdMemberView =>
    ({
      key: name,
      address: name,
      role: 'member',
      health: 'healthy',
      silentSince: null,
      ...changes,
    }) as EtcdMemberView;

  it('prefers healthy members, then those that may still have data, and skips learners', () => {
    const members = [
      member('silent', { health: 'unhealthy', silentSince: 5 }),
      member('a', { health: 'unhealthy' }),
      member('b', { role: 'learner' }),
      member('c'),
      member('d', { address: null }),
      member('e', { role: 'leader' }),
    ];
    expect(rankSnapshotSources(members, ['x'])).toEqual(['c', 'e', 'a', 'silent']);
  });

  it('does not wait for a hanging member, and ranks hanging and lagging members lower', () => {
    const hanging = member('hanging', { id: '1', health: 'reading', lag: null, status: null });
    const known = { health: 'not known', status: {} } as Partial<EtcdMemberView>;
    const late = member('late', { ...known, id: '2', lag: 5000 });
    const good = member('good', { ...known, id: '3', lag: 0 });
    expect(rankSnapshotSources([hanging, late, good], [])).toEqual(['good', 'late', 'hanging']);
    expect(hasUpToDateMember([hanging, late, good])).toBe(true);
    // The other two may have newer data.
    expect(hasUpToDateMember([hanging, { ...late, lag: null }, good])).toBe(false);
    expect(hasUpToDateMember([])).toBe(false);
  });

  it("falls back to the talosconfig's nodes if the role may not list members", () => {
    expect(rankSnapshotSources([], ['x', 'y'])).toEqual(['x', 'y']);
  });
});

describe('the snapshot to restore', () => {
  const of = (...revisions: readonly number[]) =>
    listClusterBackups(
      revisions.map((revision, at) => nameOf(at, revision)),
      homelab,
    );
  const now = first + 9 * day;

  it('is the newest in the directory, with a note if another has a higher revision', () => {
    expect(chooseBackup(of(5, 7, 9), [], now)).toEqual({
      file: nameOf(2, 9),
      why: `${nameOf(2, 9)} is the newest of 3 snapshots of this cluster there, with revision 9.`,
    });
    expect(chooseBackup(of(5, 90, 9), [], now)?.why).toContain(`${nameOf(1, 90)} has a higher revision, 90`);
    expect(chooseBackup([], [], now)).toBeNull();
  });

  it('is not one that is dated in the future', () => {
    const chosen = chooseBackup(listClusterBackups([nameOf(1, 7), nameOf(400, 5)], homelab), [], now);
    expect(chosen).toEqual({ file: nameOf(1, 7), why: expect.stringContaining('Dated in the future') });
    expect(chosen?.why).not.toContain('restored');
  });

  it('has warnings about a missing CA fingerprint and newer files from an unknown cluster', () => {
    const own = listClusterBackups([nameOf(1, 7, { ...homelab, key: null })], homelab);
    const unknown = [
      { file: 'etcd-older.db', at: first },
      { file: 'etcd-newer.db', at: now },
    ];
    const reason = chooseBackup(own, unknown, now)?.why;
    expect(reason).toContain('Its name has no CA fingerprint');
    expect(reason).toContain('Newer, but from an unknown cluster: etcd-newer.db.');
  });

  it('is not a newer one of a cluster with the same secrets and name, which it mentions', () => {
    const foreign = nameOf(2, 5, { ...homelab, addresses: ['10.0.9.1'] });
    expect(chooseBackup(listClusterBackups([nameOf(1, 7), foreign], homelab), [], now)).toEqual({
      file: nameOf(1, 7),
      why: `${nameOf(1, 7)} is the only snapshot of this cluster there, with revision 7. Newer, but from an unknown cluster: ${foreign}. To restore such a file, name it.`,
    });
  });

  it('mentions a higher revision from machines that have since been installed again', () => {
    const old = nameOf(0, 90, { ...homelab, nodeIds: { '10.0.0.1': 'gone' } });
    const owner = { ...homelab, nodeIds: { '10.0.0.1': 'here' } };
    const chosen = chooseBackup(listClusterBackups([old, nameOf(1, 7, owner)], owner), [], now);
    expect(chosen?.why).toContain(`${old} has a higher revision, 90: it is from another cluster, or etcd was restored`);
  });

  it('is one from a machine that is gone if there is no other, with a warning', () => {
    const old = nameOf(2, 9, { ...homelab, addresses: ['10.0.9.1'] });
    const chosen = chooseBackup(listClusterBackups([old], homelab), [], now);
    expect(chosen).toEqual({ file: old, why: expect.stringMatching(/another cluster with the same secrets\.$/) });
  });

  it('is compared with the snapshot saved before the wipe, which may be newer', () => {
    const wipedAt = first + 2 * day + 60_000;
    expect(findNewerBackup(of(5, 7, 9), 8, wipedAt)?.revision).toBe(9);
    expect(findNewerBackup(of(5, 7, 9), 9, wipedAt)).toBeNull();
    expect(findNewerBackup(of(5, 7, 9), null, wipedAt)?.revision).toBe(9);
    // From another time.
    expect(findNewerBackup(of(90, 7, 9), 9, wipedAt)).toBeNull();
  });
});

it("flags a snapshot as foreign if it contains none of this cluster's nodes", () => {
  const nodes = [homelabNode('ryzen'), homelabNode('intel')];
  expect(explainForeignSnapshot(['a', 'b', 'c', 'd'], nodes)).toMatch(
    /no node of this cluster, but a, b, c and 1 more:/,
  );
  // One was replaced since, or is known by its full name.
  expect(explainForeignSnapshot(['a', 'ryzen.example.org'], nodes)).toBeNull();
  expect(explainForeignSnapshot([], nodes)).toBeNull();
  expect(explainForeignSnapshot(['a'], [])).toBeNull();
});

describe('a snapshot saved by an earlier restore', () => {
  const saved = (days: number, revision: number, owner: Parameters<typeof buildBackupFileName>[0] = homelab): string =>
    buildPreChangeFileName(owner, { at: first + days * day, revision }, 'wipe');
  const superseded = (...files: string[]) => listSupersededSaves(listClusterBackups(files, homelab), first + 100 * day);

  it('is deleted unless it belongs to the most recent restore', () => {
    expect(superseded(saved(0, 6), saved(0.1, 5), saved(50, 9), saved(50.5, 8))).toEqual([saved(0, 6), saved(0.1, 5)]);
    expect(superseded(saved(0, 6))).toEqual([]);
    expect(superseded()).toEqual([]);
  });

  it.each([
    ['has a higher revision', saved(0, 10)],
    ['has an unknown revision', saved(0, 0)],
    ['is of another cluster', saved(0, 5, namesake)],
    ['is not proven to be of this cluster', saved(0, 5, { ...homelab, key: null })],
    ['was saved by a user', nameOf(0, 5)],
    ['was saved by replace', buildPreChangeFileName(homelab, { at: first, revision: 5 }, 'replace')],
    ['is dated in the future', saved(900, 10)],
  ])('is kept if it %s', (_, file) => {
    expect(superseded(file, saved(50, 9))).toEqual([]);
  });
});
