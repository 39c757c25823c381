import { describe, expect, it } from 'vitest';
import { findInServiceBlockers, findOutOfServiceBlockers } from '../../../source/domain/actions/plan-out-of-service.ts';
import type { FailureKind } from '../../../source/domain/base/failure.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { outOfServiceTaint } from '../../../source/domain/kubernetes/drain-marks.ts';
import { failingContact, homelabNode, ok } from '../../helpers/nodes.ts';
import { controlledBy, podObject, readPlacementOf } from '../../helpers/scheduling.ts';
import { inputOf, intel, m1mac, silent, stepOf } from './lab.ts';

const plan = (kind: 'out of service' | 'in service', changes: Partial<NodeRecord>) =>
  stepOf({ kind, address: m1mac }, inputOf({ m1mac: homelabNode('m1mac', {}, changes) }));
const failingWith = (kind: FailureKind) => ({
  contact: { ...silent.contact, error: { kind, message: 'failed', hint: null } },
});

describe('the out-of-service taint', () => {
  it('is allowed on a silent machine, after its name is typed under a warning', () => {
    expect(plan('out of service', silent)).toMatchObject({
      blocked: [],
      warnings: [expect.stringContaining('make sure that it is powered off')],
      word: 'm1mac',
    });
  });

  it.each([
    ['responds', {}, /responds, so its pods may be running/],
    ['refuses the connection', failingWith('refused'), /a machine still runs/],
    ['rejects the certificate', failingWith('certificate'), /a machine still answers/],
    ['is in maintenance mode', { ...silent, isInMaintenance: true }, /a machine still answers/],
    ['has missed one poll', { contact: failingContact(1) }, /still checking/],
    ['this computer is cut off from', { contact: { ...silent.contact, isCutOff: true } }, /cannot reach the cluster/],
  ] as const)('is blocked on a machine that %s', (_, changes, reason) => {
    expect(plan('out of service', changes).blocked).toEqual([expect.stringMatching(reason)]);
  });

  it.each([
    [m1mac, true, 1],
    [m1mac, false, 0],
    [intel, true, 0],
  ])('with a member at %s whose health is %s, has %i blockers', (address, healthy, count) => {
    const input = inputOf({ m1mac: homelabNode('m1mac', {}, silent) });
    const members = input.etcd.members?.slice(0, 1).map((member) => ({ ...member, address, healthy })) ?? null;
    const step = stepOf({ kind: 'out of service', address: m1mac }, { ...input, etcd: { ...input.etcd, members } });
    expect(step.blocked).toEqual(Array(count).fill(expect.stringContaining('etcd still runs')));
  });

  it.each(['out of service', 'in service'] as const)('%s is blocked for an unknown node, or read only', (kind) => {
    expect(stepOf({ kind, address: '192.0.2.9' }).blocked).toHaveLength(1);
    const input = inputOf({ m1mac: homelabNode('m1mac', {}, silent) }, { readOnly: true });
    expect(stepOf({ kind, address: m1mac }, input).blocked).toEqual([expect.stringMatching(/read.only/)]);
  });

  it('names the pods that it does not move, because they tolerate it', async () => {
    const tolerating = (toleration: object) => ({ tolerations: [{ operator: 'Exists', ...toleration }] });
    const placement = await readPlacementOf([
      podObject('all-1', 'm1mac', tolerating({})),
      podObject('agent-1', 'm1mac', tolerating({}), controlledBy('DaemonSet')),
      podObject('usual-1', 'm1mac', tolerating({ key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' })),
      podObject('placed-1', 'm1mac', tolerating({ effect: 'NoSchedule' })),
      podObject('elsewhere-1', 'intel', tolerating({})),
    ]);
    const input = inputOf({ m1mac: homelabNode('m1mac', {}, silent) });
    const kubernetes = ok({ nodes: [], evictable: {}, blocked: [], placement });
    const survey = { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } };
    expect(stepOf({ kind: 'out of service', address: m1mac }, { ...input, survey }).warnings.at(-1)).toBe(
      'the taint does not move pods that tolerate it, so delete these afterwards: default/all-1',
    );
  });

  it('can be lifted at any time, with a warning if the node is still away', () => {
    expect(plan('in service', {})).toMatchObject({ blocked: [], warnings: [] });
    expect(plan('in service', silent)).toMatchObject({
      blocked: [],
      warnings: [expect.stringContaining('stay there')],
    });
  });

  const away = { name: 'w1', cordoned: false, ready: false, isSilent: true } as const;
  it.each([
    ['silent', away, null, /is not out of service/],
    ['tainted', { ...away, taints: [{ key: 'a', value: '', effect: '' }, outOfServiceTaint] }, /already/, null],
    ['gone', { ...away, name: 'w2' }, /has no node w1/, /has no node w1/],
  ])('is checked against a Node that is %s', (_, object, toSet, toLift) => {
    const matching = (reason: RegExp | null) => (reason ? [expect.stringMatching(reason)] : []);
    expect(findOutOfServiceBlockers('w1', [object])).toEqual(matching(toSet));
    expect(findInServiceBlockers('w1', [object])).toEqual(matching(toLift));
  });
});
