import { describe, expect, it } from 'vitest';
import type { MemberView } from '../../../source/domain/etcd-members.ts';
import {
  abandoned,
  backupName,
  backupsOf,
  hasWholeCopy,
  newerBackup,
  newestBackup,
  outdated,
  revisionIn,
  snapshotSources,
  unfinishedName,
  whyForeign,
} from '../../../source/domain/recovery/snapshots.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const day = 24 * 60 * 60_000;
const first = Date.UTC(2026, 11, 1, 2, 30, 5);
const nameOf = (days: number, revision: number, cluster = 'homelab', isEncrypted = false): string =>
  backupName(cluster, { at: first + days * day, revision }, isEncrypted);

/** One a day, with these revisions; the last one is new. */
const deletedOf = (revisions: readonly number[], keep: number) => {
  const files = revisions.map((revision, at) => nameOf(at, revision));
  const result = outdated(backupsOf(files.toReversed(), 'homelab'), files.at(-1) ?? '', keep);
  const days = (names: readonly string[]): readonly number[] => names.map((name) => files.indexOf(name));
  return { expired: days(result.expired), earlier: days(result.earlier) };
};

it('the name has the date and the revision', () => {
  expect(nameOf(0, 1199)).toBe('etcd-homelab-2026-12-01T02-30-05Z-r1199.db');
  expect(nameOf(0, 1199, 'homelab', true)).toBe('etcd-homelab-2026-12-01T02-30-05Z-r1199.db.age');
});

it('only files with such a name are its own', () => {
  const own = [nameOf(0, 5), nameOf(1, 6, 'homelab', true)];
  const others = [
    nameOf(0, 5, 'homelab-2'),
    nameOf(0, 5, 'my-homelab'),
    'etcd-homelab-2026-12-01T02-30-05.123Z.db',
    'etcd-homelab-ryzen-2026-12-01T02-30-05.123Z.db',
    'etcd-homelab-2026-12-01T02-30-05Z-r5.db.bak',
    'etcd-homelab-2026-99-01T02-30-05Z-r5.db',
    'secrets.yaml',
    'etcd.db',
    unfinishedName('homelab', first),
  ];
  expect(backupsOf([...others, ...own.toReversed()], 'homelab')).toEqual([
    { file: own[0], at: first, revision: 5 },
    { file: own[1], at: first + day, revision: 6 },
  ]);
});

it('what a killed job has left is known after an hour', () => {
  const name = unfinishedName('homelab', first);
  const files = [name, `${name}.unverified`, `${name}.unverified.part`, nameOf(0, 5), 'etcd.db.unverified'];
  expect(abandoned(files, 'homelab', first + day)).toEqual(files.slice(0, 3));
  expect(abandoned(files, 'homelab', first + 60_000)).toEqual([]);
  expect(abandoned(files, 'other', first + day)).toEqual([]);
});

describe('--keep', () => {
  it.each<[string, number[], number, number[], number[]]>([
    ['the oldest ones go', [1, 2, 3, 4, 5], 3, [0, 1], []],
    ['fewer than that stay', [1, 2], 3, [], []],
    ['an idle cluster', [7, 7, 7], 2, [0], []],
    ['unknown revisions say nothing', [5, 0, 6], 1, [0, 1], []],
    ['etcd was restored, or is new: what was there before stays', [100, 200, 3, 4, 5], 2, [2], [0, 1]],
    ['the new one is the first of a new etcd', [100, 200, 3], 1, [], [0, 1]],
  ])('%s', (_, revisions, keep, expired, earlier) => {
    expect(deletedOf(revisions, keep)).toEqual({ expired, earlier });
  });

  it('never deletes the new one, even if the clock went back', () => {
    const files = [nameOf(0, 9), nameOf(5, 7), nameOf(6, 8)];
    expect(outdated(backupsOf(files, 'homelab'), nameOf(0, 9), 1)).toEqual({
      expired: [nameOf(5, 7), nameOf(6, 8)],
      earlier: [],
    });
  });
});

describe('whom to ask', () => {
  const member = (name: string, changes: Partial<MemberView> = {}): MemberView =>
    ({
      key: name,
      address: name,
      role: 'member',
      standing: 'healthy',
      silentSince: null,
      ...changes,
    }) as MemberView;

  it('healthy members, then those that may still have data, never a learner', () => {
    const members = [
      member('silent', { standing: 'unhealthy', silentSince: 5 }),
      member('a', { standing: 'unhealthy' }),
      member('b', { role: 'learner' }),
      member('c'),
      member('d', { address: null }),
      member('e', { role: 'leader' }),
    ];
    expect(snapshotSources(members, ['x'])).toEqual(['c', 'e', 'a', 'silent']);
  });

  it('does not wait for one that hangs, nor ask it or one that lags behind first', () => {
    const hanging = member('hanging', { id: '1', standing: 'reading', lag: null, status: null });
    const known = { standing: 'not known', status: {} } as Partial<MemberView>;
    const late = member('late', { ...known, id: '2', lag: 5000 });
    const good = member('good', { ...known, id: '3', lag: 0 });
    expect(snapshotSources([hanging, late, good], [])).toEqual(['good', 'late', 'hanging']);
    expect(hasWholeCopy([hanging, late, good])).toBe(true);
    // The other two may have newer data.
    expect(hasWholeCopy([hanging, { ...late, lag: null }, good])).toBe(false);
    expect(hasWholeCopy([])).toBe(false);
  });

  it('those of the talosconfig, if its role may not read the members', () => {
    expect(snapshotSources([], ['x', 'y'])).toEqual(['x', 'y']);
  });
});

describe('the snapshot to restore', () => {
  const of = (...revisions: readonly number[]) =>
    backupsOf(
      revisions.map((revision, at) => nameOf(at, revision)),
      'homelab',
    );

  it('is the newest in the directory; one with a higher revision is named', () => {
    expect(newestBackup(of(5, 7, 9))).toEqual({
      file: nameOf(2, 9),
      why: `${nameOf(2, 9)} is the newest of 3 snapshots, with revision 9.`,
    });
    expect(newestBackup(of(5, 90, 9))?.why).toContain(`${nameOf(1, 90)} has a higher revision, 90`);
    expect(newestBackup([])).toBeNull();
  });

  it('may lack what a control plane had before it was wiped', () => {
    const wipedAt = first + 2 * day + 60_000;
    expect(newerBackup(of(5, 7, 9), 8, wipedAt)?.revision).toBe(9);
    expect(newerBackup(of(5, 7, 9), 9, wipedAt)).toBeNull();
    expect(newerBackup(of(5, 7, 9), null, wipedAt)?.revision).toBe(9);
    // From another time.
    expect(newerBackup(of(90, 7, 9), 9, wipedAt)).toBeNull();
  });

  it('has its revision in its name', () => {
    expect([nameOf(0, 1199), nameOf(0, 5, 'x', true), 'etcd.db'].map(revisionIn)).toEqual([1199, 5, null]);
  });
});

it('a snapshot without any node of this cluster is probably of another one', () => {
  const nodes = [homelabNode('ryzen'), homelabNode('intel')];
  expect(whyForeign(['a', 'b', 'c', 'd'], nodes)).toMatch(/no node of this cluster, but a, b, c and 1 more:/);
  // One was replaced since, or is known by its full name.
  expect(whyForeign(['a', 'ryzen.example.org'], nodes)).toBeNull();
  expect(whyForeign([], nodes)).toBeNull();
  expect(whyForeign(['a'], [])).toBeNull();
});
