import { expect, it } from 'vitest';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { selectFindings } from '../../../source/state/findings.ts';
import { selectClusterVerdict } from '../../../source/state/problems.ts';
import { parseErrorsCell } from '../../../source/talosctl/parse/etcd.ts';
import { etcdView } from '../../../source/views/etcd.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { doctorInput } from '../../helpers/doctor.ts';
import { homelabMembers, homelabNode, member, memberId, ok, readAt } from '../../helpers/nodes.ts';

it.each([
  ['without a member', 'alarm:CORRUPT ', 'CORRUPT on the whole cluster'],
  ['of a removed member', 'memberID:1 alarm:CORRUPT ', 'CORRUPT on 0000000000000001'],
])('health, the doctor and the etcd page report an alarm %s', (_, cell, words) => {
  const names = ['ryzen', 'intel', 'm1mac'] as const;
  const { cluster, viewState } = doctorInput({
    cluster: clusterOf(names.map((name) => member(name, parseErrorsCell(cell)))),
  });
  expect(selectClusterVerdict(cluster).reasons.join()).toContain(words);
  expect(selectDiagnosis(cluster, viewState).groups.map(({ cause }) => cause.text)).toEqual([`etcd alarm ${words}`]);
  const input = { cluster, viewState: null, nodes: cluster.nodes.ids, now: readAt };
  expect(etcdView.remarks?.(input)).toMatchObject([{ text: expect.stringContaining(`alarms: ${words}`) }]);
  expect(etcdView.exitCode(input)).toBe(1);
});

it('calls the cluster degraded if a control plane is no etcd member, although all members are healthy', () => {
  const error = { kind: 'refused', message: 'connection refused', hint: null } as const;
  const intel = homelabNode('intel', { etcdStatus: { status: 'failed', at: readAt, error } });
  const etcdMembers = ok(homelabMembers.filter(({ hostname }) => hostname !== 'intel'));
  const { cluster } = doctorInput({ cluster: clusterOf([member('ryzen'), intel, member('m1mac')], { etcdMembers }) });
  expect(selectClusterVerdict(cluster)).toEqual({
    health: 'degraded',
    reasons: ['intel: is no longer an etcd member'],
  });
});

it('does not call the cluster degraded if a listed member is only slow', () => {
  const error = { kind: 'timeout', message: 'timed out', hint: null } as const;
  const etcd = { id: 'etcd', state: 'Running', health: '?', message: '', changedAt: readAt - 3_600_000 } as const;
  const intel = homelabNode('intel', { services: [etcd], etcdStatus: { status: 'failed', at: readAt, error } });
  const { cluster } = doctorInput({ cluster: clusterOf([member('ryzen'), intel, member('m1mac')]) });
  expect(selectFindings(cluster).map(({ name }) => name)).toEqual(['etcd-member']);
  expect(selectClusterVerdict(cluster).health).not.toBe('degraded');
});

it('advises wiping only the member whose data differs', () => {
  const alarms = [{ alarm: 'CORRUPT', memberId: memberId('intel') }];
  const names = ['ryzen', 'intel', 'm1mac'] as const;
  const { cluster, viewState } = doctorInput({ cluster: clusterOf(names.map((name) => member(name, { alarms }))) });
  const steps = selectDiagnosis(cluster, viewState).problems.flatMap(({ steps = [] }) => steps);
  expect(steps).toMatchObject([{ action: 'wipe', node: { name: 'intel' }, isGraceful: false }]);
});
