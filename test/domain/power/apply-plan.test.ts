import { expect, it } from 'vitest';
import type { ApplyMethod, ChangeBlocker } from '../../../source/domain/apply/change.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { ConfigDifference } from '../../../source/domain/drift/difference.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import { buildPlanPage } from '../../../source/views/plan-page.ts';
import { ok, readAt } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, workers } from '../../helpers/plans.ts';

const worker = '10.0.1.1';

/** A plan that gives the node a new configuration in this way. */
function planFor(
  method: ApplyMethod,
  nodes: readonly NodeRecord[],
  address: string,
  differences: readonly ConfigDifference[] = [],
  blockers: readonly ChangeBlocker[] = [],
) {
  const input = makeInput({ nodes });
  const change = { differences, lines: ['machine.env: A → B'], notes: [], blockers, method };
  const survey = { ...input.survey, changes: { [address]: { kind: 'ready', change } as const } };
  const task = { kind: 'apply', source: 'folder', trial: 120, kubernetes: false } as const;
  return buildPowerPlan({ ...input, survey }, { task, addresses: [address], overrides: [] });
}

function checkNodes(method: ApplyMethod, nodes: readonly NodeRecord[]) {
  const plan = planFor(method, nodes, worker);
  return { verdict: plan.verdict, check: plan.checks.find(({ id }) => id === 'nodes') };
}

it.each([
  ['trial', []],
  ['staged', ['the only etcd member, so etcd and Kubernetes are down until it is back']],
] as const)(
  'warns of downtime on the only control plane only if the change needs a reboot (%s)',
  (method, expected) => {
    const { checks } = planFor(method, controlPlanes(1), '10.0.0.1');
    const found = checks.filter(({ id }) => id === 'endpoint' || id === 'quorum');
    expect(found.flatMap(({ findings }) => findings.map(({ reason }) => reason))).toEqual(expected);
  },
);

it.each(['trial', 'staged'] as const)('allows applying a fix to a machine that is stuck booting (%s)', (method) => {
  const bootMarker = new Date(readAt - 3_600_000).toISOString();
  const machineStatus = ok({ stage: 'booting', ready: false, unmetConditions: [], bootMarker });
  const message = 'Waiting for file /dev/sdx to exist';
  const waiting = { id: 'ext-iscsid', state: 'Waiting', health: '?', message, changedAt: null } as const;
  const stuck = workers(1, { machineStatus, services: ok([waiting]) });
  const { verdict, check } = checkNodes(method, [...controlPlanes(3), ...stuck]);
  expect(check).toMatchObject({
    status: 'warning',
    summary: 'w-1 is stuck: booting for 1 h: ext-iscsid waiting for file /dev/sdx to exist',
  });
  expect(verdict).toBe('ready');
});

it.each([
  ['staged', 'LinkConfig', [], undefined, ['untried-network']],
  ['staged', 'BGPInstanceConfig', [], undefined, ['untried-network']],
  ['staged', 'VethConfig', [], undefined, ['untried-network']],
  ['staged', 'VXLANConfig', [], undefined, ['untried-network']],
  ['staged', 'HTTPProbeConfig', [], undefined, []],
  ['staged', 'NetworkDefaultActionConfig', [], undefined, ['untried-network']],
  ['staged', 'v1alpha1', ['machine', 'network'], { interfaces: [] }, ['untried-network']],
  ['staged', 'v1alpha1', ['machine', 'network'], { nameservers: [] }, []],
  ['trial', 'LinkConfig', [], undefined, []],
] as const)(
  'blocks a network change only if no trial protects it (%s, %s %j %j)',
  (method, kind, path, folder, keys) => {
    const difference = { kind, name: null, path, folder, node: undefined, isSecret: false };
    const { checks } = planFor(method, [...controlPlanes(3), ...workers(1)], worker, [difference]);
    const blockers = checks.flatMap(({ findings }) => findings).filter(({ status }) => status === 'blocked');
    expect(blockers.map(({ key }) => key)).toEqual(keys);
  },
);

it('blocks a change with which the node would not boot, until the user overrides that', () => {
  const failure = {
    key: 'boot-failure',
    reason: 'would not finish its next boot: Talos cannot encrypt STATE',
    remedy: 'leave it',
  } as const;
  const { checks } = planFor('staged', [...controlPlanes(3), ...workers(1)], worker, [], [failure]);
  expect(checks.flatMap(({ findings }) => findings).filter(({ status }) => status === 'blocked')).toMatchObject([
    {
      key: 'boot-failure',
      reason: 'w-1 would not finish its next boot: Talos cannot encrypt STATE',
      canOverride: true,
    },
  ]);
});

it('Talos in a container accepts only changes that need no reboot', () => {
  const version = ok({ talosVersion: 'v1.13.3', architecture: 'amd64', platform: 'container' });
  const nodes = [...controlPlanes(3), ...workers(1, { version })];
  expect(checkNodes('trial', nodes).check?.status).toBe('passed');
  expect(checkNodes('staged', nodes).check).toMatchObject({
    status: 'blocked',
    summary: 'w-1 runs in a container, which cannot be rebooted through Talos',
  });
});

it('has nothing to do, and is not blocked, if every node is up to date', () => {
  const input = makeInput({ nodes: [...controlPlanes(3), ...workers(1)] });
  const changes = { [worker]: { kind: 'left out', reason: 'up to date' } as const };
  const task = { kind: 'apply', source: 'folder', trial: 120, kubernetes: false } as const;
  const plan = (...addresses: readonly string[]) =>
    buildPowerPlan({ ...input, survey: { ...input.survey, changes } }, { task, addresses, overrides: [] });
  expect(plan(worker).verdict).toBe('nothing to do');
  expect(plan(worker).checks.filter(({ status }) => status === 'blocked')).toEqual([]);
  expect(plan(worker, '10.9.9.9').verdict).toBe('blocked');
});

it.each([
  ['trial', false, []],
  ['staged', true, null],
] as const)('shows the change, and promises no outage only without a reboot (%s)', (method, hasReboot, down) => {
  const plan = planFor(method, [...controlPlanes(3), ...workers(1)], worker);
  const change = { differences: [], lines: ['machine.env: A → B'], notes: [], method };
  const page = buildPlanPage({ kind: 'power', plan, changes: { [worker]: { kind: 'ready', change } } });
  expect(page).toMatchObject({ hasReboot, nodes: [{ down, diff: [{ sign: '~', text: 'machine.env: A → B' }] }] });
});
