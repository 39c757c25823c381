import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { MachineStatus, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { denied, type FactOverrides, failingContact, homelabNode, makeNode, readAt } from '../../../helpers/nodes.ts';
import { checkOf, type InputOptions, makeInput } from '../../../helpers/plans.ts';

/** With these facts of m1mac. */
function stagesCheck(facts: FactOverrides, options: InputOptions = {}): Check {
  const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', facts)];
  return checkOf(buildUpgradePlan(makeInput({ ...options, nodes })), 'stages');
}

const status = (rest: Partial<MachineStatus>): MachineStatus => ({
  stage: 'running',
  ready: true,
  unmetConditions: [],
  bootMarker: null,
  ...rest,
});

const service = (id: string, rest: Partial<TalosService> = {}): TalosService => ({
  id,
  state: 'Running',
  health: 'OK',
  message: '',
  changedAt: null,
  ...rest,
});

describe('stages', () => {
  it('passes if all nodes are running and ready with healthy services', () => {
    expect(stagesCheck({})).toMatchObject({
      status: 'passed',
      summary: 'all nodes are running and ready, and all services are healthy',
    });
  });

  it.each(['booting', 'maintenance', 'upgrading', 'shutting down', 'unknown'])(
    'blocks on the stage %s, with no override',
    (stage) => {
      const bootMarker = new Date(readAt - 60_000).toISOString();
      const check = stagesCheck({ machineStatus: status({ stage, ready: false, bootMarker }) });
      expect(check).toMatchObject({
        status: 'blocked',
        summary: expect.stringMatching(`^m1mac is (in stage )?${stage}$`),
      });
      expect(check.findings[0]?.canOverride).toBe(false);
    },
  );

  it('allows upgrading a node stuck booting for an hour, and says what it waits for', () => {
    const machineStatus = status({
      stage: 'booting',
      ready: false,
      bootMarker: new Date(readAt - 3_600_000).toISOString(),
    });
    const message = 'Waiting for file /dev/sdx';
    const services = [
      service('ext-iscsid', { state: 'Waiting', health: '?', message }),
      service('kubelet', { state: 'Waiting', message: 'Waiting for service "ext-iscsid" to be "up"' }),
    ];
    const kubernetes = { name: 'm1mac', ready: false, cordoned: false };
    const nodes = [
      homelabNode('ryzen'),
      homelabNode('intel'),
      homelabNode('m1mac', { machineStatus, services, kubernetes }),
    ];
    const plan = buildUpgradePlan(makeInput({ nodes }));
    expect(checkOf(plan, 'stages')).toMatchObject({
      status: 'warning',
      summary: `m1mac is stuck: booting for 1 h: ext-iscsid waiting for file /dev/sdx`,
    });
    expect(checkOf(plan, 'other-upgrade').status).toBe('passed');
    expect(checkOf(plan, 'kubernetes').status).toBe('warning');
    expect(plan.verdict).toBe('ready');
    const commands = plan.nodes.map(({ name, command }) => [name, command?.command.includes('--drain=false')]);
    expect(Object.fromEntries(commands)).toEqual({ ryzen: false, intel: false, m1mac: true });
  });

  const unmetConditions = [{ name: 'staticPods', reason: 'kube-scheduler is not ready' }];

  it('blocks on a node that is not ready, unless overridden', () => {
    const facts = { machineStatus: status({ ready: false, unmetConditions }) };
    expect(stagesCheck(facts)).toMatchObject({
      status: 'blocked',
      summary: 'm1mac: waiting for staticPods: kube-scheduler is not ready',
    });
    const overrides = [{ check: 'stages', address: '192.168.1.103' }] as const;
    expect(stagesCheck(facts, { choices: { overrides } }).status).toBe('warning');
  });

  it('blocks on a node that is not ready and gives no reason', () => {
    expect(stagesCheck({ machineStatus: status({ ready: false }) })).toMatchObject({
      status: 'blocked',
      summary: 'm1mac: not ready; Talos gives no reason',
    });
  });

  const services = [
    service('apid'),
    service('kubelet', { health: 'Fail' }),
    service('ext-iscsid', { state: 'Failed', health: '?' }),
    service('ext-once', { state: 'Finished', health: '?' }),
    service('ext-none', { state: 'Skipped', health: '?' }),
    service('dashboard', { health: '?' }),
  ];

  it('warns of services that are not up, by name', () => {
    const { status: verdict, findings } = stagesCheck({ services });
    expect(verdict).toBe('warning');
    expect(findings.map(({ reason }) => reason)).toEqual(['m1mac: kubelet not healthy', 'm1mac: ext-iscsid failed']);
  });

  it('warns of clock skew, which endangers etcd', () => {
    const nodes = [
      homelabNode('ryzen'),
      homelabNode('intel'),
      homelabNode('m1mac', {}, { clockDifferenceMs: -7_200_000 }),
    ];
    expect(checkOf(buildUpgradePlan(makeInput({ nodes })), 'stages')).toMatchObject({
      status: 'warning',
      summary: 'm1mac: its clock is 2 h behind',
    });
  });

  it('does not report an unhealthy service again as an unmet condition', () => {
    const machineStatus = status({
      ready: false,
      unmetConditions: [{ name: 'services', reason: 'kubelet not healthy, ext-iscsid not running' }],
    });
    expect(stagesCheck({ services, machineStatus }).findings).toHaveLength(2);
    expect(stagesCheck({ services, machineStatus }).status).toBe('warning');
    // Not seen in the list of services: it may not be swallowed.
    expect(stagesCheck({ machineStatus }).status).toBe('blocked');
  });

  it.each([
    ['machineStatus', 'the stage'],
    ['services', 'the services'],
  ] as const)('does not pass while %s is unreadable or loading', (fact, what) => {
    expect(stagesCheck({ [fact]: denied })).toMatchObject({
      status: 'warning',
      summary: `could not check ${what} of m1mac: not authorized`,
    });
    expect(stagesCheck({ [fact]: loadingState })).toMatchObject({
      status: 'reading',
      summary: `reading ${what} of m1mac`,
    });
  });
});

it('ignores the last known stage of an excluded worker that is powered off', () => {
  const off = makeNode(
    '10.0.1.9',
    {
      machineType: 'worker',
      hostname: 'off',
      identity: 'off',
      machineStatus: status({ stage: 'shutting down', ready: false }),
      kubernetes: { name: 'off', ready: false, cordoned: true },
      etcdMemberId: null,
    },
    { contact: failingContact(5) },
  );
  const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac'), off];
  const overrides = [
    { check: 'nodes', address: '10.0.1.9' },
    { check: 'kubernetes', address: '10.0.1.9' },
  ] as const;
  const plan = buildUpgradePlan(makeInput({ nodes, choices: { leftOut: ['10.0.1.9'], overrides } }));
  expect(checkOf(plan, 'stages').findings.every((one) => one.status === 'warning')).toBe(true);
  expect(checkOf(plan, 'other-upgrade').status).not.toBe('blocked');
  expect(plan.verdict).toBe('ready');
  const unread = { ...off, contact: failingContact(1) };
  const back = buildUpgradePlan(
    makeInput({ nodes: [...nodes.slice(0, 3), unread], choices: { leftOut: ['10.0.1.9'] } }),
  );
  expect(checkOf(back, 'stages').status).toBe('blocked');
});
