import { describe, expect, it } from 'vitest';
import {
  normalizeMemberId,
  parseErrorsCell,
  parseEtcdMemberRow,
  parseEtcdStatusRow,
  parseHumanSize,
} from '../../../source/talosctl/parse/etcd.ts';
import { parseEtcdMembers, parseEtcdStatus } from '../../../source/talosctl/parsers.ts';
import { questionOf, readRecordings, recordedScenarios, recordedVersions } from '../../helpers/recordings.ts';

const row = {
  MEMBER: 'f5739d62b6377bf0',
  LEADER: 'f629db32dffa6e3a',
  'DB SIZE': '59 MB',
  'IN USE': '21 MB (36.16%)',
  'RAFT INDEX': '1285231',
  'RAFT TERM': '8',
  'RAFT APPLIED INDEX': '1285230',
  LEARNER: 'false',
  ERRORS: 'memberID:17686653208903515120 alarm:NOSPACE',
};

describe('etcd status', () => {
  it('converts decimal member ids in errors to the hexadecimal form of the tables', () => {
    expect(parseEtcdStatusRow(row)).toEqual({
      memberId: 'f5739d62b6377bf0',
      leaderId: 'f629db32dffa6e3a',
      learner: false,
      raftTerm: 8,
      raftIndex: 1285231,
      raftAppliedIndex: 1285230,
      dbBytes: 59_000_000,
      inUseBytes: 21_334_400,
      protocolVersion: null,
      storageVersion: null,
      alarms: [{ memberId: 'f5739d62b6377bf0', alarm: 'NOSPACE' }],
      errors: [],
    });
  });

  it('has no leader where etcd prints zeroes', () => {
    const status = parseEtcdStatusRow({ ...row, LEADER: '0000000000000000', ERRORS: 'etcdserver: no leader' });
    expect(status).toMatchObject({ leaderId: null, errors: ['etcdserver: no leader'], alarms: [] });
  });

  it('reads an alarm without a member, as a real etcd reports it', () => {
    expect(parseErrorsCell('alarm:CORRUPT , etcdserver: no leader')).toEqual({
      alarms: [{ memberId: normalizeMemberId('0'), alarm: 'CORRUPT' }],
      errors: ['etcdserver: no leader'],
    });
  });

  it('keeps the member of an alarm that has two spaces, as some builds of etcd 3.7 print it', () => {
    expect(parseErrorsCell('memberID:1  alarm:CORRUPT')).toEqual({
      alarms: [{ memberId: '0000000000000001', alarm: 'CORRUPT' }],
      errors: [],
    });
  });

  it('keeps error messages that appear between alarms', () => {
    expect(parseErrorsCell('memberID:1 alarm:CORRUPT etcdserver: no leader memberID:2 alarm:NOSPACE ')).toEqual({
      alarms: [
        { memberId: normalizeMemberId('1'), alarm: 'CORRUPT' },
        { memberId: normalizeMemberId('2'), alarm: 'NOSPACE' },
      ],
      errors: ['etcdserver: no leader'],
    });
  });

  it.each([{ MEMBER: 'no id' }, { LEADER: '' }, { 'RAFT TERM': 'x' }])('rejects a row with %j', (wrong) => {
    expect(parseEtcdStatusRow({ ...row, ...wrong })).toBeNull();
  });
});

describe('parsing sizes in etcd status', () => {
  it.each([
    ['0 B', 0],
    ['999 B', 999],
    ['5.9 kB', 5900],
    ['59 MB', 59_000_000],
    ['2.1 GB', 2_100_000_000],
    ['8 EB', 8e18],
  ])('%s', (cell, bytes) => {
    expect(parseHumanSize(cell)).toBe(bytes);
  });

  it.each(['', '59', 'MB', '59 MiB', '-5 MB', '1e3 MB', '59  MB', '5 9 MB', 'B 59'])('rejects %j', (cell) => {
    expect(parseHumanSize(cell)).toBeNull();
  });

  it.each([
    ['the share tells more than the rounded amount', '2.1 GB', '1.8 GB (84.21%)', 1_768_410_000],
    ['an empty database has no share', '0 B', '0 B (NaN%)', 0],
    ['without a share the amount counts', '59 MB', '21 MB', 21_000_000],
    ['without a size the amount counts', 'much', '21 MB (36.16%)', 21_000_000],
    ['anything else is not known', '59 MB', 'some (much)', null],
  ])('%s', (_, size, inUse, bytes) => {
    expect(parseEtcdStatusRow({ ...row, 'DB SIZE': size, 'IN USE': inUse })?.inUseBytes).toBe(bytes);
  });

  it('returns null for missing columns', () => {
    const { 'DB SIZE': _, 'IN USE': __, 'RAFT INDEX': ___, ...rest } = row;
    expect(parseEtcdStatusRow(rest)).toMatchObject({ dbBytes: null, inUseBytes: null, raftIndex: null });
  });
});

/** Older versions of talosctl print neither. */
const etcdVersionsByTalosctl: Readonly<Record<string, readonly string[]>> = {
  'v1.13.3': ['3.6.5', '3.6.0'],
  'v1.14.9': ['3.7.5', '3.7.0'],
  'v1.15.0': ['3.7.5', '3.7.0'],
};

describe.each(recordedVersions())('the recordings of %s', (version) => {
  const recorded = recordedScenarios(version).flatMap((scenario) =>
    readRecordings(version, scenario).map((recording) => ({ scenario, ...recording })),
  );
  const of = (key: string) =>
    recorded.filter(({ argv, stdout }) => questionOf(argv).key === key && stdout.trim() !== '');

  it('have sizes, indices and versions in every status', () => {
    const statuses = of('etcd status').flatMap(({ argv, stdout }) => {
      const { nodes } = questionOf(argv);
      const { values, unreadable, garbage } = parseEtcdStatus(stdout, nodes, () => true, 0);
      expect({ unreadable: [...unreadable], garbage }).toEqual({ unreadable: [], garbage: false });
      return [...values.values()];
    });
    expect(statuses.length).toBeGreaterThan(8);
    const [protocolVersion = null, storageVersion = null] = etcdVersionsByTalosctl[version] ?? [];
    for (const status of statuses) {
      expect(status).toMatchObject({
        dbBytes: 59_000_000,
        raftIndex: status.raftAppliedIndex,
        protocolVersion,
        storageVersion,
      });
      expect([21_334_400, 21_328_500]).toContain(status.inUseBytes);
    }
  });

  it('have client hosts of every member', () => {
    const lists = of('etcd members').flatMap(({ argv, stdout }) => [
      ...parseEtcdMembers(stdout, questionOf(argv).nodes, () => true, 0).values.values(),
    ]);
    expect(lists.length).toBeGreaterThan(3);
    for (const member of lists.flat()) {
      expect(member.clientHosts).toEqual(member.hostname === '' ? [] : member.hosts);
    }
  });
});

describe('etcd members', () => {
  it('have the hosts of their peer URLs, also IPv6, and no name before they start', () => {
    expect(
      parseEtcdMemberRow({
        ID: '1f',
        HOSTNAME: '',
        'PEER URLS': 'https://[fd00::1]:2380,https://10.0.0.1:2380',
        LEARNER: 'true',
      }),
    ).toEqual({
      id: '000000000000001f',
      hostname: '',
      hosts: ['fd00::1', '10.0.0.1'],
      clientHosts: [],
      learner: true,
    });
  });
});
