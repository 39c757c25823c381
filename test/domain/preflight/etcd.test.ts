import { expect, it } from 'vitest';
import { formatUnboundStep as advise } from '../../../source/domain/advice/actions.ts';
import { checkEtcdMembers, checkQuorum } from '../../../source/domain/preflight/check-etcd.ts';
import { type EtcdNodeOutage, findEtcdBlockers } from '../../../source/domain/preflight/etcd.ts';
import { type DownNode, repairPolicy } from '../../../source/domain/preflight/policy.ts';
import { controlPlanes, makeInput } from '../../helpers/plans.ts';

/** The members 1, 2, … by a letter each: a healthy Voter, a Sick one, or a Learner. */
function etcdOf(letters: string) {
  const { etcd } = makeInput({ nodes: controlPlanes(letters.length) });
  const members = (etcd.members ?? []).map((one, index) => ({
    ...one,
    id: String(index + 1),
    healthy: letters[index] !== 'S',
    learner: letters[index] === 'L',
    reason: letters[index] === 'S' ? 'is behind' : null,
  }));
  return { ...etcd, members };
}

const outage = (more: Partial<EtcdNodeOutage> = {}): EtcdNodeOutage => ({
  name: 'cp-1',
  role: 'controlplane',
  memberId: '1',
  leaves: false,
  down: [],
  left: [],
  ...more,
});
const address = '10.0.0.1';
const node = (loss: Partial<EtcdNodeOutage>, more = {}): DownNode => ({
  address,
  name: 'cp-1',
  loss: outage(loss),
  ...more,
});
const worker = { role: 'worker', memberId: null } as const;

it.each<[string, Partial<EtcdNodeOutage>, string]>([
  ['VVV', { left: ['3'] }, '1 of 2 members'],
  ['VVV', { memberId: null }, ''],
  ['VVS', { memberId: null }, '1 of 3 members'],
  ['VVS', { memberId: 'removed' }, ''],
  ['VL', {}, ''],
  ['VL', { leaves: true }, 'no voting member'],
  ['V', { leaves: true }, ''],
  ['VS', { leaves: true }, '0 of 1 member healthy'],
  ['VVS', worker, ''],
  ['VSL', worker, '1 of 2 members'],
  ['VVS', { ...worker, down: ['2'] }, '1 of 3 members'],
])('of the members %s, the outage %j leaves too few: "%s"', (letters, more, counts) => {
  expect(findEtcdBlockers(etcdOf(letters), outage(more)).breaks).toEqual(
    counts ? expect.stringContaining(counts) : null,
  );
});

it.each([
  ['VVVV', []],
  ['VV', [expect.stringContaining('1 member stays')]],
])('warns if a member that leaves %s takes the last spare vote', (letters, warnings) => {
  expect(findEtcdBlockers(etcdOf(letters), outage({ leaves: true })).warnings).toEqual(warnings);
});

it.each<[string, Partial<EtcdNodeOutage>, string[]]>([
  ['SSVVV', {}, ['2']],
  ['VSSSL', { down: ['2', '3'] }, []],
  ['VVS', worker, []],
])('of the members %s, the outage %j needs an override for %j', (letters, more, ids) => {
  const { findings } = checkEtcdMembers({ etcd: etcdOf(letters), advise }, [node(more)], repairPolicy);
  expect(findings.filter(({ status }) => status === 'blocked')).toMatchObject(
    ids.map((id) => ({ address, key: `etcd-member/${id}` })),
  );
});

it.each([
  ['warning', true, ['2']],
  ['blocked', true, []],
  ['blocked', false, ['2']],
])('an unknown etcd gives "%s" (last node: %s, taken down: %j)', (status, isLast, down) => {
  expect(
    checkEtcdMembers({ etcd: { ...etcdOf('VV'), members: null }, advise }, [node({ down }, { isLast })], repairPolicy)
      .findings,
  ).toMatchObject([{ status }]);
});

it.each([
  [
    'the second of three',
    node({ down: ['2'] }),
    [{ status: 'blocked', remedy: expect.stringContaining('leave more control planes running') }],
  ],
  ['the last, which wants to leave', node({ leaves: true }, { isLast: true }), [{ status: 'blocked', address }]],
  [
    'the last, which stays down',
    node({ down: ['2', '3'] }, { isLast: true, losesMember: true }),
    [{ status: 'warning', address }],
  ],
  ['a worker at the end', node({ ...worker, leaves: true }, { isLast: true }), []],
])('checks the quorum without %s', (_, one, findings) => {
  expect(checkQuorum({ advise, etcd: etcdOf('VVV'), nodes: [] }, [one], repairPolicy, () => []).findings).toMatchObject(
    findings,
  );
});

it.each([
  [2, /^etcd would have no quorum/, /^add a third control plane/],
  [3, /^cp-3 is not an etcd member, so etcd would have no quorum/, /^get cp-3 to join etcd first/],
])('explains why two members of %i control planes are too few', (count, reason, remedy) => {
  const { etcd } = makeInput({ nodes: controlPlanes(2) });
  const own = node({ memberId: etcd.members?.[0]?.id ?? null });
  const [found] = checkQuorum({ advise, etcd, nodes: controlPlanes(count) }, [own], repairPolicy, () => []).findings;
  expect([found?.reason, found?.remedy]).toEqual([expect.stringMatching(reason), expect.stringMatching(remedy)]);
});
