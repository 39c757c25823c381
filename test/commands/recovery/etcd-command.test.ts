import { describe, expect, it } from 'vitest';
import { parseEtcdRequest, type ReportRequest } from '../../../source/commands/views/command.ts';
import { buildReportJson, buildReportText } from '../../../source/commands/views/output.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { etcdView } from '../../../source/views/etcd.ts';
import { memberId, readAt } from '../../helpers/nodes.ts';
import { etcdStates } from '../../ui/etcd/etcd-states.ts';

const inputOf = (cluster: ClusterState) => ({ cluster, viewState: null, nodes: cluster.nodes.ids, now: readAt });
const etcdText = (state: ClusterState, part?: string) => buildReportText(etcdView, inputOf(state), part);
const etcdJson = (state: ClusterState) => buildReportJson(etcdView, inputOf(state));

describe('the etcd arguments', () => {
  it.each([
    [[], {}],
    [['members'], { part: 'members' }],
    [['status'], { part: 'status' }],
    [['alarms'], { part: 'alarms' }],
    [['snapshot', 'etcd.db'], { snapshot: { path: 'etcd.db', keep: null, recipients: [] } }],
    [['restore', 'etcd.db'], { restore: 'etcd.db' }],
  ] satisfies [string[], ReportRequest][])('parses %j', (words, wanted) => {
    expect(parseEtcdRequest(words)).toEqual(wanted);
  });

  it.each([
    [['snapshot'], 'etcd snapshot needs a path to write to'],
    [['snapshot', ''], 'etcd snapshot needs a path to write to'],
    [['snapshot', 'a', 'b'], 'etcd snapshot takes one path'],
    [['restore'], 'etcd restore needs one snapshot'],
    [['defrag'], 'etcd does not take "defrag"'],
    [['members', 'ryzen'], 'etcd does not take "members ryzen"'],
  ])('rejects %j', (words, message) => {
    expect(() => parseEtcdRequest(words)).toThrow(expect.objectContaining({ kind: 'configuration', message }));
  });
});

describe('etcd snapshot options', () => {
  const read =
    (values: Parameters<typeof parseEtcdRequest>[1], words = ['snapshot', 'backups']) =>
    () =>
      parseEtcdRequest(words, values);

  it('parses --keep and --age-recipient', () => {
    expect(read({ keep: '14', 'age-recipient': ['age1abc', 'age1def'] })()).toEqual({
      snapshot: { path: 'backups', keep: 14, recipients: ['age1abc', 'age1def'] },
    });
  });

  it.each([
    [{ keep: '0' }, '--keep takes a number from 1 to 9999, not "0"'],
    [{ keep: '1.5' }, '--keep takes a number from 1 to 9999, not "1.5"'],
    [{ 'age-recipient': ['kim'] }, '--age-recipient takes a public key, which starts with age1'],
    [
      { 'age-recipient': ['AGE-SECRET-KEY-1QQ'] },
      '--age-recipient: this is a secret key; give its public key, which starts with age1',
    ],
    [{ 'age-recipient': ['ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 kim'] }, '--age-recipient does not support SSH keys'],
  ])('rejects %j', (values, message) => {
    expect(read(values)).toThrow(expect.objectContaining({ kind: 'configuration', message }));
  });

  const key = `AGE-SECRET-KEY-1${'Q'.repeat(58)}`;
  it.each([key, key.toLowerCase(), `# created: today\n${key}`, '-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl'])(
    'never echoes a secret key, whichever argument it was pasted into: %#',
    (text) => {
      const message = 'an argument is a secret key; --age-identity takes the path of the key file';
      const slips = [
        read({ 'age-identity': text }, ['restore', 'etcd.db']),
        read({}, ['restore', text]),
        read({}, ['members', text]),
        read({ keep: text }),
      ];
      for (const slip of slips) expect(slip).toThrow(expect.objectContaining({ message }));
    },
  );

  it('takes a key file whose name only looks like a key', () => {
    const ageIdentity = 'age-secret-key-1.txt';
    expect(read({ 'age-identity': ageIdentity }, ['restore', 'etcd.db'])()).toMatchObject({ ageIdentity });
  });

  it('rejects --keep with other subcommands', () => {
    expect(read({ keep: '3' }, ['members'])).toThrow('--keep works only with etcd snapshot');
    const both = { 'dry-run': true, keep: '3' };
    expect(read(both, ['restore', 'etcd.db'])).toThrow('--keep works only with etcd snapshot');
  });

  it('rejects options that belong to etcd restore', () => {
    expect(read({ 'dry-run': true })).toThrow('--dry-run works only with etcd restore');
    expect(read({ 'age-identity': 'key.txt' })).toThrow('--age-identity works only with etcd restore');
  });
});

const exitCodes: Readonly<Record<keyof typeof etcdStates, number>> = {
  healthy: 0,
  degraded: 1,
  'no quorum': 1,
  alarm: 1,
  learner: 1,
  reader: 1,
  'read-only': 0,
  empty: 2,
  'no node': 2,
  stale: 1,
  'wide names': 1,
  'a member that no node runs': 1,
};

describe.each(Object.entries(etcdStates))('%s', (name, state) => {
  const exitCode = exitCodes[name as keyof typeof etcdStates];

  it('as text', () => {
    const output = etcdText(state);
    expect(output.exitCode).toBe(exitCode);
    expect(output.text).toMatchSnapshot();
  });

  it('as JSON', () => {
    const output = etcdJson(state);
    expect(output.exitCode).toBe(exitCode);
    const parsed = JSON.parse(output.text);
    expect(parsed).toMatchObject({ schema: 1, context: 'homelab' });
    for (const member of parsed.members) expect(Object.values(member)).not.toContain(undefined);
  });
});

it.each(['members', 'status', 'alarms'] as const)('etcd %s prints only that section', (what) => {
  expect(etcdText(etcdStates.alarm, what).text).toMatchSnapshot();
});

it('the JSON output includes every detail of a member', () => {
  const { members, etcd, cluster } = JSON.parse(etcdJson(etcdStates.alarm).text);
  const id = memberId('intel');
  expect(cluster).toBe('homelab');
  expect(etcd).toEqual({
    members: 3,
    healthy: 3,
    learners: 0,
    quorum: 2,
    hasQuorum: true,
    tolerates: 1,
    leader: { memberId: memberId('ryzen'), node: '192.168.1.101' },
    alarms: [{ memberId: id, node: '192.168.1.102', alarm: 'NOSPACE' }],
    notAllowed: false,
    error: null,
  });
  expect(members[1]).toEqual({
    id,
    name: 'intel',
    node: '192.168.1.102',
    role: 'member',
    state: 'healthy',
    reason: null,
    dbBytes: 59_000_000,
    inUseBytes: 21_334_400,
    fragmentation: 0.6384,
    raftTerm: 7,
    raftIndex: 1_284_249,
    raftAppliedIndex: 1_284_249,
    lag: 0,
    protocolVersion: '3.6.5',
    storageVersion: '3.6.0',
    peerHosts: ['192.168.1.102'],
    clientHosts: ['192.168.1.102'],
    errors: [],
    alarms: ['NOSPACE'],
    silentMs: null,
  });
});

it('the JSON output reports how long a member has not responded', () => {
  const { members } = JSON.parse(etcdJson(etcdStates.degraded).text);
  expect(members[2]).toMatchObject({ name: 'm1mac', state: 'unhealthy', silentMs: 720_000, lag: null });
});
