import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { type AdviceStep, lookWithTalosctl } from '../../source/domain/advice/steps.ts';
import type { KubernetesMachine } from '../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { toStepNode } from '../../source/domain/cluster/nodes/node.ts';
import { selectAdvise, selectShownAdvice } from '../../source/state/advice.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { etcdStatusOf, homelabMembers, homelabNode, memberId, ok, readAt, silentMember } from '../helpers/nodes.ts';

const [ryzen, intel, m1mac] = homelabNodes as readonly [NodeRecord, NodeRecord, NodeRecord];
const healthy = clusterOf(homelabNodes);
const withoutM1mac = clusterOf([ryzen, intel, silentMember('m1mac', 600_000)]);
const node = toStepNode(intel);
const look = lookWithTalosctl(intel.address, 'dmesg');

describe.each<AdviceStep>([
  { action: 'reboot', node },
  { action: 'force reboot', node },
  { action: 'rollback', node },
  { action: 'defragment', node },
  { action: 'wipe', node, partition: 'EPHEMERAL', isGraceful: false },
])('$action on a control plane', (step) => {
  it('is shown while the others are healthy', () => {
    expect(selectShownAdvice(healthy, [step])).toEqual({
      steps: [step],
      commands: [formatUnboundStep(step)],
      blocker: null,
    });
  });

  it('is shown in a read-only session, for another terminal', () => {
    expect(selectShownAdvice({ ...healthy, readOnly: true }, [step]).steps).toEqual([step]);
  });

  it('gives way to its reason while another is off, and only looks stay', () => {
    const { steps, blocker } = selectShownAdvice(withoutM1mac, [look, step, { action: 'disarm', node }]);
    expect(steps).toEqual([look]);
    expect(blocker).toContain('m1mac');
    expect(selectAdvise(withoutM1mac)(step)).toBe(`not yet, because ${blocker}`);
  });
});

describe('a node that is rebooting', () => {
  function findBlocker(action: 'reboot' | 'force reboot', minutes: number) {
    const changedAt = Date.now() - minutes * 60_000;
    const machineStatus = { stage: 'rebooting', ready: false, unmetConditions: [], changedAt, bootMarker: '' };
    const state = clusterOf([ryzen, homelabNode('intel', { machineStatus }), m1mac]);
    return selectShownAdvice(state, [{ action, node }]).blocker;
  }

  it('may be forced once it hangs', () => expect(findBlocker('force reboot', 4)).toBeNull());
  it('is left to finish at first', () => expect(findBlocker('force reboot', 1)).toContain('intel is rebooting'));
  function findBlockerWithoutEtcd(state: string, others: readonly NodeRecord[]) {
    const error = { kind: 'unavailable', message: 'connection refused', hint: null } as const;
    const hung = homelabNode('intel', {
      machineStatus: { stage: 'rebooting', ready: false, unmetConditions: [], changedAt: 1, bootMarker: '' },
      services: [{ id: 'etcd', state, health: '?', message: '', changedAt: readAt }],
      etcdStatus: { status: 'failed', at: readAt, error },
    });
    const cluster = clusterOf([hung, ...others], { members: { status: 'failed', at: readAt, error } });
    return selectShownAdvice(cluster, [{ action: 'force reboot', node }]).blocker;
  }

  it('may be forced as the only control plane, once its etcd has stopped', () => {
    expect(findBlockerWithoutEtcd('Finished', [])).toBeNull();
    expect(findBlockerWithoutEtcd('Running', [])).toContain('etcd');
    expect(findBlockerWithoutEtcd('Finished', [silentMember('m1mac', 600_000)])).toContain('etcd');
  });

  it('gets no second orderly reboot', () => expect(findBlocker('reboot', 4)).toContain('intel is rebooting'));
});

it('a step is shown for the nodes that can take it', () => {
  const restart = (record: NodeRecord): AdviceStep => ({
    action: 'restart',
    node: toStepNode(record),
    service: 'kubelet',
  });
  const { commands, blocker } = selectShownAdvice(withoutM1mac, [restart(m1mac), restart(intel)]);
  expect(commands).toEqual(['talos-tui restart intel kubelet']);
  expect(blocker).toContain('m1mac');
});

it('a member is to be removed only once its machine is gone', () => {
  const step = { action: 'remove member', memberId: memberId('m1mac') } as const;
  expect(selectShownAdvice(healthy, [step]).blocker).toContain('m1mac is healthy');
  expect(selectShownAdvice(withoutM1mac, [step]).steps).toEqual([step]);
});

it('a blocked step does not advise removing a member whose machine responds', () => {
  const error = { kind: 'unavailable', message: 'connection refused', hint: null } as const;
  const services = [{ id: 'etcd', state: 'Preparing', health: '?', message: '', changedAt: readAt } as const];
  const booting = homelabNode('m1mac', { services, etcdStatus: { status: 'failed', at: readAt, error } });
  const { blocker } = selectShownAdvice(clusterOf([ryzen, intel, booting]), [{ action: 'reboot', node }]);
  expect(blocker).toMatch(/^etcd member m1mac is not responding; check the node’s disk, .* port 2380$/);
});

describe('a member whose Talos API is silent', () => {
  const removal = { action: 'remove member', memberId: memberId('m1mac') } as const;
  function withNodeObject(ready: boolean): ClusterState {
    const value = [
      {
        name: 'm1mac',
        ready,
        ...(!ready && { isSilent: true }),
        addresses: [m1mac.address],
      } as Partial<KubernetesMachine> as KubernetesMachine,
    ];
    return { ...withoutM1mac, kubernetesNodes: { status: 'ok', at: readAt, value } };
  }

  it('stays while its Node is Ready', () => {
    expect(selectShownAdvice(withNodeObject(true), [removal]).blocker).toContain('m1mac is still Ready');
    expect(selectShownAdvice(withNodeObject(false), [removal]).blocker).toBeNull();
  });

  it('is not removed to unblock another step either', () => {
    const findBlocker = (ready: boolean) =>
      selectShownAdvice(withNodeObject(ready), [{ action: 'reboot', node }]).blocker;
    expect(findBlocker(true)).toContain('remove it: not yet, because m1mac is still Ready');
    expect(findBlocker(false)).toContain(`remove it: ${formatUnboundStep(removal)}`);
  });
});

describe('a bootstrap', () => {
  const error = { kind: 'unavailable', message: 'connection refused', hint: null } as const;
  const waiting = (name: 'ryzen' | 'intel' | 'm1mac') =>
    homelabNode(name, {
      services: [{ id: 'etcd', state: 'Preparing', health: '?', message: 'Running pre state', changedAt: readAt }],
      etcdStatus: { status: 'failed', at: readAt, error },
    });
  const findBlocker = (nodes: readonly NodeRecord[]) =>
    selectShownAdvice(clusterOf(nodes, { members: { status: 'ok', at: readAt, value: [] } }), [
      { action: 'bootstrap', node },
    ]).blocker;

  it('is shown if every control plane waits', () => {
    expect(findBlocker([waiting('ryzen'), waiting('intel'), waiting('m1mac')])).toBeNull();
  });

  it.each<[string, readonly NodeRecord[]]>([
    ['another runs etcd', [ryzen, waiting('intel')]],
    ['another does not respond', [silentMember('ryzen', 600_000), waiting('intel')]],
    ['--nodes may hide another', [{ ...waiting('intel'), sources: ['configuration'] }]],
  ])('is held back if %s', (_, nodes) => {
    expect(findBlocker(nodes)).toContain('a bootstrap could make a second cluster');
  });
});

describe('a control plane whose etcd has failed, while another is off', () => {
  const error = { kind: 'unavailable', message: 'etcd does not run', hint: null } as const;
  const service = {
    id: 'etcd',
    state: 'Failed',
    health: '?',
    message: 'failed to pull image',
    changedAt: readAt,
  } as const;
  const adviseWith = (services: NodeRecord['facts']['services'], step: AdviceStep): string => {
    const failed = homelabNode('intel', { services, etcdStatus: { status: 'failed', error, at: readAt } });
    return selectAdvise(clusterOf([ryzen, failed, silentMember('m1mac', 600_000)]))(step);
  };

  it('may reboot, because it has no vote to lose', () => {
    expect(adviseWith(ok([service]), { action: 'reboot', node })).toBe('talos-tui reboot intel');
  });

  it('may not be wiped, because it may have the newest data', () => {
    const wipe = { action: 'wipe', node, partition: 'EPHEMERAL', isGraceful: false } as const;
    expect(adviseWith(ok([service]), wipe)).toMatch(/^not yet/);
  });

  it('may not reboot if its etcd still runs, or the failure is only an old reading', () => {
    expect(adviseWith(ok([{ ...service, state: 'Running' }]), { action: 'reboot', node })).toMatch(/^not yet/);
    const old = { status: 'stale', value: [service], at: readAt - 600_000, error } as const;
    expect(adviseWith(old, { action: 'reboot', node })).toMatch(/^not yet/);
  });
});

describe('a change in Kubernetes', () => {
  const step: AdviceStep = { action: 'run job', cronJob: { kind: 'CronJob', namespace: 'apps', name: 'backup' } };

  it('is shown while a control plane is off', () => {
    expect(selectAdvise(withoutM1mac)(step)).toBe(formatUnboundStep(step));
  });

  it('waits while etcd has no quorum', () => {
    const alone = clusterOf([ryzen, silentMember('intel', 600_000), silentMember('m1mac', 600_000)]);
    expect(selectAdvise(alone)(step)).toMatch(/^not yet, because etcd has no quorum/);
  });

  it('waits while no member’s status can be read', () => {
    const error = { kind: 'timeout', message: 'context deadline exceeded', hint: null } as const;
    const unread = (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
      homelabNode(name, { etcdStatus: { status: 'failed', error, at: readAt } }),
    );
    expect(selectAdvise(clusterOf(unread))(step)).toMatch(/^not yet, because etcd cannot be read/);
  });

  it('waits while etcd is full', () => {
    const alarms = [{ alarm: 'NOSPACE', memberId: memberId('ryzen') }];
    const full = homelabNode('ryzen', { etcdStatus: ok({ ...etcdStatusOf('ryzen'), alarms }) });
    expect(selectAdvise(clusterOf([full, intel, m1mac]))(step)).toMatch(/^not yet, because etcd is full/);
  });
});

it('never advises wiping the only copy of etcd', () => {
  const etcdMembers = ok(homelabMembers.filter(({ id }) => id === memberId('intel')));
  const etcdStatus = { ...etcdStatusOf('intel'), leaderId: memberId('intel') };
  const members = { status: 'failed', at: readAt, error: { kind: 'other', message: 'off', hint: null } } as const;
  const alone = clusterOf([homelabNode('intel', { etcdStatus })], { etcdMembers, members });
  const wipe: AdviceStep = { action: 'wipe', node, partition: 'EPHEMERAL', isGraceful: false };
  expect(selectShownAdvice(alone, [wipe]).blocker).toContain('intel has the only copy of etcd');
  expect(selectShownAdvice(alone, [{ action: 'reboot', node }]).blocker).toBeNull();
});

it('shows steps that only look, whatever the cluster’s state', () => {
  expect(selectShownAdvice(withoutM1mac, [look])).toMatchObject({ steps: [look], blocker: null });
});

it('leaves a later step of another kind to its paste', () => {
  const steps: AdviceStep[] = [
    { action: 'restart', node, service: 'kubelet' },
    { action: 'reboot', node },
  ];
  expect(selectShownAdvice(withoutM1mac, steps)).toMatchObject({ steps, blocker: null });
});

it('shows a change in Kubernetes while nothing is known of etcd', () => {
  expect(selectShownAdvice(clusterOf([]), [{ action: 'uncordon', name: 'intel' }]).blocker).toBeNull();
});
