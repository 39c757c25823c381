import { describe, expect, it } from 'vitest';
import { type Loaded, loadingState } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { EtcdStatus } from '../../../../source/domain/cluster/nodes/node.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import {
  denied,
  etcdStatusOf,
  failingContact,
  homelabMembers,
  homelabNode,
  member,
  memberId,
  ok,
  readAt,
} from '../../../helpers/nodes.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput, workers } from '../../../helpers/plans.ts';

const etcdCheck = (options: InputOptions): Check => checkOf(buildUpgradePlan(makeInput(options)), 'etcd');

const homelab = [homelabNode('ryzen'), homelabNode('intel')];
const onlyWorkers = { leftOut: ['192.168.1.101', '192.168.1.102', '192.168.1.103'] };

describe('etcd', () => {
  it.each([1, 2, 3, 5])('passes with %i healthy members', (count) => {
    expect(etcdCheck({ nodes: controlPlanes(count) })).toMatchObject({
      status: 'passed',
      summary: `etcd ${count}/${count} started, healthy and in sync; no alarms or learners`,
    });
  });

  const { raftAppliedIndex } = etcdStatusOf('m1mac');

  it.each([
    ['is silent', homelabNode('m1mac', {}, { contact: failingContact(3) }), 'etcd member m1mac is not responding'],
    ['lags behind', member('m1mac', { raftAppliedIndex: raftAppliedIndex - 5000 }), 'etcd member m1mac lags behind'],
    ['has an error', member('m1mac', { errors: ['etcdserver: no leader'] }), 'etcd member m1mac sees no leader'],
    ['sees no leader', member('m1mac', { leaderId: null }), 'etcd member m1mac sees no leader'],
    ['is a learner', member('m1mac', { learner: true }), 'etcd member m1mac is a learner'],
  ])('blocks for control planes while a member %s, and warns for workers', (_, node, summary) => {
    const nodes = [...homelab, node, ...workers(2)];
    expect(etcdCheck({ nodes })).toMatchObject({ status: 'blocked', summary });
    expect(etcdCheck({ nodes, choices: onlyWorkers })).toMatchObject({ status: 'warning', summary });
  });

  const gone = `bring the member back; if its machine is permanently gone, remove it: talos-tui fix remove-member ${memberId('m1mac')}`;
  const behind = 'wait until the member catches up; if it does not, check its disk and network';
  const notUp = {
    status: 'failed',
    at: readAt,
    error: { kind: 'unavailable', message: 'not up', hint: null },
  };
  const starting = {
    id: memberId('m1mac'),
    hostname: '',
    hosts: ['192.168.1.103'],
    clientHosts: [],
    learner: false,
  };

  it.each([
    ['is not responding', homelabNode('m1mac', {}, { contact: failingContact(3) }), homelabMembers, gone],
    [
      'has not started',
      homelabNode('m1mac', { etcdStatus: notUp as Loaded<EtcdStatus> }),
      [...homelabMembers.slice(0, 2), starting],
      gone,
    ],
    ['lags behind', member('m1mac', { raftAppliedIndex: 1 }), homelabMembers, behind],
    ['complains', member('m1mac', { errors: ['etcdserver: no space'] }), homelabMembers, behind],
    [
      'is a learner',
      member('m1mac', { learner: true }),
      homelabMembers,
      'the learner becomes a voting member on its own once it has caught up',
    ],
  ] as const)('suggests removing a member only if it is unreachable: one that %s', (_, node, members, remedy) => {
    const nodes = [...homelab, node];
    const etcd = summarizeEtcd(nodes, ok(members));
    expect(etcdCheck({ nodes, etcd }).findings).toMatchObject([{ address: '192.168.1.103', remedy }]);
  });

  it('blocks if the member list is unreadable, even when only workers are upgraded', () => {
    const nodes = [homelabNode('ryzen'), ...workers(2)];
    const etcd = summarizeEtcd(nodes, denied);
    expect(etcd.members).toHaveLength(1);
    for (const choices of [{}, { leftOut: ['192.168.1.101'] }]) {
      expect(etcdCheck({ nodes, etcd, choices })).toMatchObject({
        status: 'blocked',
        findings: [
          {
            reason: 'the etcd member list is unknown, so there may be more voting members',
            remedy: 'check that the control planes respond, and try again',
            canOverride: false,
          },
        ],
      });
    }
  });

  it('waits while the member list is loading', () => {
    const nodes = controlPlanes(3);
    expect(etcdCheck({ nodes, etcd: summarizeEtcd(nodes, loadingState) })).toMatchObject({
      status: 'reading',
      summary: 'reading etcd status and members',
    });
  });

  it('blocks instead of waiting if no control plane can provide the member list', () => {
    const nodes = workers(3);
    expect(etcdCheck({ nodes, etcd: summarizeEtcd(nodes, loadingState) })).toMatchObject({
      status: 'blocked',
      summary: expect.stringMatching(/^the etcd status is unknown/),
    });
  });

  it('blocks on an alarm, even when only workers are upgraded', () => {
    const alarms = [{ memberId: memberId('m1mac'), alarm: 'NOSPACE' }];
    const nodes = [...homelab, member('m1mac', { alarms }), ...workers(2)];
    for (const choices of [{}, onlyWorkers]) {
      expect(etcdCheck({ nodes, choices })).toMatchObject({
        status: 'blocked',
        summary: 'etcd alarm NOSPACE on m1mac',
        findings: [
          {
            address: '192.168.1.103',
            remedy: expect.stringMatching(/disarm the alarm.*: talos-tui doctor$/),
          },
        ],
      });
    }
  });

  it('suggests wiping a corrupt member', () => {
    const alarms = [{ memberId: 'ffffffffffffffff', alarm: 'CORRUPT' }];
    const nodes = [...homelab, member('m1mac', { alarms })];
    expect(etcdCheck({ nodes })).toMatchObject({
      status: 'blocked',
      summary: 'etcd alarm CORRUPT on ffffffffffffffff',
      findings: [{ address: null, remedy: expect.stringContaining('wipe this member’s etcd data') }],
    });
  });

  it('blocks if a member matches no known node', () => {
    const nodes = [...homelab, homelabNode('m1mac')];
    const ghost = {
      id: 'f'.repeat(16),
      hostname: 'ghost',
      hosts: ['192.168.1.109'],
      clientHosts: [],
      learner: false,
    };
    const etcd = summarizeEtcd(nodes, ok([...homelabMembers, ghost]));
    expect(etcdCheck({ nodes, etcd })).toMatchObject({
      status: 'blocked',
      summary: 'the etcd status is unknown: not every member is on a known node',
      findings: [{ remedy: expect.stringContaining('permanently gone, replace it') }],
    });
  });

  it.each([
    [
      'may not be read',
      { nodes: controlPlanes(3, { etcdStatus: denied }) },
      /^this talosconfig is not allowed to read the etcd status$/,
    ],
    [
      'cannot be read',
      {
        nodes: controlPlanes(3, {
          etcdStatus: {
            status: 'failed',
            at: 0,
            error: { kind: 'unavailable', message: 'not up', hint: null },
          },
        }),
      },
      /^the etcd status is unknown: not up$/,
    ],
    ['has no control plane to ask', { nodes: workers(3) }, /^the etcd status is unknown/],
  ] satisfies readonly (readonly [string, InputOptions, RegExp])[])('blocks if etcd %s', (_, options, summary) => {
    const check = etcdCheck(options);
    expect(check.status).toBe('blocked');
    expect(check.summary).toMatch(summary);
  });

  it("waits while a member's status is loading", () => {
    const nodes = [...homelab, homelabNode('m1mac', { etcdStatus: loadingState })];
    expect(etcdCheck({ nodes })).toMatchObject({
      status: 'reading',
      summary: 'reading etcd status and members',
    });
  });
});
