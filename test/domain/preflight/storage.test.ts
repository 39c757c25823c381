import { describe, expect, it } from 'vitest';
import { planDeleteNode, planDrain } from '../../../source/domain/actions/plan-node-object.ts';
import { loadingState, withError } from '../../../source/domain/base/loaded.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerOverride, PowerTask } from '../../../source/domain/power/types.ts';
import type { Check, PlanInput } from '../../../source/domain/preflight/plan.ts';
import type { Finding, KubernetesReport } from '../../../source/domain/preflight/survey.ts';
import { initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import { buildPowerRunPlan } from '../../../source/domain/run/plan-run.ts';
import { recheckStep } from '../../../source/domain/run/preflight/recheck.ts';
import type { DataDamage, NodeHazard, StorageState } from '../../../source/domain/storage/types.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { ok } from '../../helpers/nodes.ts';
import { controlPlanes, type InputOptions, makeInput, workers } from '../../helpers/plans.ts';
import { reboot, resetVar, rollback, shutdown } from '../run/power-lab.ts';

const nodes = [...controlPlanes(3), ...workers(3)];
const [one = '', two = '', three = ''] = workers(3).map(({ address }) => address);
const names = ['cp-1', 'cp-2', 'cp-3', 'w-1', 'w-2', 'w-3'];
const drained: PowerTask = { kind: 'reboot', mode: 'default', drain: true };

const healthy: StorageState = {
  damages: [],
  hazards: [],
  copies: [],
  liftedBudgets: ['storage/manager'],
  healingBudgets: ['storage/osd'],
  primaries: [],
  quickPods: [],
  busy: [],
  absentNodes: [],
  checkedAt: null,
};

const about = (kind: string, subject: string) => ({
  key: `longhorn/${kind}/${subject}`,
  subject,
  message: `${subject}: ${kind}`,
  remedy: 'the cure',
});
const damage = (subject: string, severity: DataDamage['severity'] = 'degraded'): DataDamage => ({
  ...about('degraded', subject),
  severity,
});
const hazard = (subject: string, rest: Partial<NodeHazard> = {}): NodeHazard => ({
  ...about('last', subject),
  node: 'w-1',
  status: 'blocked',
  when: 'down',
  budget: null,
  ...rest,
});
const held = (budget: string, node = 'w-1') => ({ node, pod: 'storage/pod', budget });

function inputOf(
  state: Partial<StorageState>,
  rest: Partial<KubernetesReport> = {},
  options: Partial<InputOptions> = {},
): PlanInput {
  const input = makeInput({ nodes, ...options });
  const kubernetes = ok<KubernetesReport>({
    nodes: names.slice(0, input.nodes.length).map((name) => ({ name, ready: true, cordoned: false })),
    evictable: {},
    blocked: [],
    storage: [{ id: 'longhorn', title: 'Longhorn', state: { ...healthy, ...state } }],
    ...rest,
  });
  return { ...input, survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } } };
}

interface Checked {
  readonly checks: readonly (Pick<Check, 'findings'> & { readonly id: string })[];
}

const found = ({ checks }: Checked, id = 'storage'): readonly Finding[] =>
  checks.find((check) => check.id === id)?.findings ?? [];
const open = (plan: Checked, id?: string) =>
  found(plan, id).flatMap(({ status, isOverridden, address, key }) =>
    status === 'blocked' && !isOverridden ? [`${address} ${key}`] : [],
  );
const reasons = (plan: Checked, id?: string) => found(plan, id).map(({ reason }) => reason);
const power = (input: PlanInput, task: PowerTask, addresses = [one], overrides: readonly PowerOverride[] = []) =>
  buildPowerPlan(input, { task, addresses, overrides });

describe('disruption budgets', () => {
  it('do not block if the storage operator lifts them itself', () => {
    const input = inputOf({}, { blocked: names.map((name) => held('storage/manager', name)) });
    expect(buildUpgradePlan(input).verdict).toBe('ready');
    expect(found(buildUpgradePlan(input), 'drain')).toEqual([]);
    expect(found(power(input, drained), 'kubernetes')).toEqual([]);
    expect(planDrain(input, one).warnings).toEqual([]);
  });

  it('are not reported on top of a matching hazard, and advise waiting for storage to recover', () => {
    const blocked = [held('db/single'), held('storage/osd'), held('default/web')];
    const plan = buildUpgradePlan(inputOf({ hazards: [hazard('db', { budget: 'db/single' })] }, { blocked }));
    expect(open(plan)).toEqual([`${one} longhorn/last/db`]);
    expect(open(plan, 'drain')).toEqual([`${one} budget/storage/osd`, `${one} budget/default/web`]);
    expect(found(plan, 'drain')[0]?.remedy).toBe('wait until Longhorn has recovered');
  });
});

describe('the storage check', () => {
  it('is left out without a storage system', () => {
    const input = makeInput({ nodes });
    const ids = [...buildUpgradePlan(input).checks, ...power(input, drained).checks].map(({ id }) => id);
    expect(ids).not.toContain('storage');
  });

  it.each([drained, reboot, shutdown, rollback, resetVar])(
    'blocks a $kind only on the node that has the hazard',
    (task) => {
      const input = inputOf({ hazards: [hazard('photos')] });
      expect(open(power(input, task))).toEqual([`${one} longhorn/last/photos`]);
      expect(open(power(input, task, [two]))).toEqual([]);
    },
  );

  it('ignores a drain-only hazard when the node is not drained', () => {
    const input = inputOf({ hazards: [hazard('db', { when: 'drain' })] });
    expect(open(power(input, drained))).toHaveLength(1);
    expect(found(power(input, { ...drained, drain: false }))).toEqual([]);
  });

  it('needs one override for damaged or unreadable storage, and none for a notice', () => {
    const input = inputOf({ damages: [damage('photos'), damage('clock', 'notice')] });
    expect(open(power(input, drained, [one, two]))).toEqual([`${one} longhorn/degraded/photos`]);
    expect(reasons(power(input, drained))).toContain('clock: degraded');
    const unread = buildUpgradePlan(inputOf({}, { storage: [{ id: 'ceph', title: 'Ceph', problem: 'forbidden' }] }));
    expect(open(unread)).toEqual([`${unread.nodes[0]?.address} ceph/unknown`]);
  });

  it('does not blame the first node for a problem of the cluster', () => {
    const { checks } = buildUpgradePlan(inputOf({ damages: [damage('photos')] }));
    const findings = checks.find(({ id }) => id === 'storage')?.findings;
    expect(findings).toMatchObject([{ canOverride: true, concerns: [] }]);
  });

  it('only warns if the API has become unreachable', () => {
    const input = inputOf({ hazards: [hazard('photos')] });
    const error = { kind: 'refused', message: 'connection refused', hint: null };
    const kubernetes = { ...input.survey.cluster.kubernetes, status: 'stale', error };
    const stale = { ...input, survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } } };
    const plan = power(stale as PlanInput, drained);
    expect([plan.verdict, ...reasons(plan)]).toEqual(['ready', 'could not check Longhorn: connection refused']);
  });

  it.each([drained, reboot, shutdown, rollback, resetVar])(
    'reports before a $kind that storage detection failed',
    (task) => {
      const input = makeInput({ nodes });
      const kubernetes = withError(loadingState, { kind: 'refused', message: 'no forwarding', hint: null }, 0);
      const unread = {
        ...input,
        survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } },
      };
      for (const plan of [power(unread, task), buildUpgradePlan(unread)]) {
        expect(found(plan)).toMatchObject([
          { status: 'warning', reason: 'the state of the storage is unknown: no forwarding' },
        ]);
      }
      const lost = 'unknown whether w-1 has the last replica of a volume: no forwarding';
      expect(reasons(power(unread, resetVar), 'wipe')).toContain(lost);
      expect(planDeleteNode(unread, 'w-1').warnings).toContain(lost);
    },
  );

  it('warns instead of blocking when no node stays up, or for a standalone drain', () => {
    const state = { hazards: [hazard('photos', { node: 'cp-1' })], damages: [damage('music')] };
    const all = nodes.map(({ address }) => address);
    expect(open(power(inputOf(state), shutdown, all))).toEqual([]);
    expect(open(power(inputOf(state), drained, all))).toHaveLength(2);
    const single = buildUpgradePlan(inputOf(state, {}, { nodes: controlPlanes(1) }));
    expect(found(single).map(({ status }) => status)).toEqual(['warning', 'warning']);
    expect(planDrain(inputOf(state), all[0] ?? '')).toMatchObject({
      blocked: [],
      warnings: ['music: degraded; the cure', 'photos: last; the cure'],
    });
  });

  it('does not apply an override to another finding, or to a group that has grown', () => {
    const withVolumes = (count: number, overrides: readonly PowerOverride[] = []) =>
      power(
        inputOf({ hazards: Array.from({ length: count }, (_, index) => hazard(`v${index}`)) }),
        drained,
        [one],
        overrides,
      );
    const first = (count: number) => [
      { check: 'storage', address: one, key: found(withVolumes(count))[0]?.key } as const,
    ];
    expect(open(withVolumes(2, first(2)))).toEqual([`${one} longhorn/last/v1`]);
    expect(reasons(withVolumes(9))).toEqual(['v0: last; also v1, v2, v3 and 5 more']);
    expect(withVolumes(9, first(9)).verdict).toBe('ready');
    expect(withVolumes(10, first(9)).verdict).toBe('blocked');
  });
});

describe('volume replicas on a node that goes down', () => {
  const copies = [
    { node: 'w-1', subject: 'media/photos', elsewhere: 1 },
    { node: 'w-2', subject: 'media/photos', elsewhere: 1 },
    { node: 'w-1', subject: 'tmp/cache', elsewhere: 0 },
    { node: 'w-3', subject: 'osd.2', elsewhere: null },
  ];
  const input = inputOf({ copies });

  it('are listed before a reset; copies on nodes wiped earlier do not count as safe', () => {
    expect(reasons(power(input, resetVar, [one, two, three]), 'wipe').slice(0, 4)).toEqual([
      'w-1 loses Longhorn data permanently, because no other node has a good replica: tmp/cache',
      'w-1 loses Longhorn data that other nodes also have: media/photos',
      'w-2 loses Longhorn data whose other replicas are wiped first, so it may be lost permanently: media/photos',
      'w-3 loses Longhorn data that other nodes may not have: osd.2',
    ]);
  });

  it('are listed before its Node object is deleted', () => {
    expect(planDeleteNode(input, 'w-2').warnings.join()).toContain('media/photos');
  });

  it('block a shutdown that would take every replica of a volume offline', () => {
    expect(open(power(input, shutdown, [one, two]))).toEqual([`${two} longhorn/all-replicas/media/photos`]);
    expect(open(power(input, shutdown, [two, three]))).toEqual([]);
    expect(open(power(input, drained, [one, two]))).toEqual([]);
  });

  it('do not stop a shutdown of several nodes halfway', () => {
    const options = { soak: 0, gateCommand: null, gateRetries: 0 };
    const plan = buildPowerRunPlan(power(input, shutdown, [two, three]), input, options);
    if (!plan) throw new Error('the plan is not ready');
    const { state } = initRunState(plan);
    const nodes = state.nodes.map((own, at) => (at === 0 ? { ...own, state: 'done' as const, starts: 1 } : own));
    const { blocked, found: asked } = recheckStep(
      { ...state, nodes, at: 1 },
      'shutdown',
      inputOf({ damages: [damage('photos')] }),
      'boot',
    );
    expect(blocked).toEqual([]);
    expect(asked?.warnings).toContain('photos: degraded');
  });
});

it('warns once of pods that may take longer to stop than the drain waits', () => {
  const slow = [
    { node: 'w-1', pod: 'web/proxy', seconds: 300 },
    { node: 'w-1', pod: 'db/main-1', seconds: 1800 },
    { node: 'w-2', pod: 'db/main-2', seconds: 1800 },
  ];
  const input = inputOf({}, { slow });
  expect(reasons(buildUpgradePlan(input), 'drain')).toEqual([
    'db/main-1, db/main-2 may take up to 30 min to stop, but the drain times out after 5 min',
  ]);
  // The run drains the node before Talos does, unless no node remains.
  expect(reasons(power(input, shutdown), 'kubernetes')).toEqual([
    'db/main-1 may take up to 30 min to stop, but the drain times out after 5 min',
  ]);
  const alone = [{ name: 'w-1', ready: true, cordoned: false }];
  expect(reasons(power(inputOf({}, { slow, nodes: alone }), shutdown), 'kubernetes')).toContain(
    'db/main-1, web/proxy may take up to 30 min to stop, but Talos kills a pod after 1 min',
  );
  expect(reasons(power(input, drained, [three]), 'kubernetes')).toEqual([]);
});

describe('the storage check for a configuration change', () => {
  const options = { soak: 0, gateCommand: null, gateRetries: 0 };
  const apply = { kind: 'apply', source: 'folder', trial: 120, kubernetes: true } as const;
  const kubelet = { kind: 'v1alpha1', name: null, path: ['machine', 'kubelet', 'image'], isSecret: false };

  function changing(method: 'trial' | 'staged'): PlanInput {
    const input = inputOf({ hazards: [hazard('db', { when: 'drain' })] });
    const differences = [{ ...kubelet, node: 'a/b:v1.35.2', folder: 'a/b:v1.36.3' }];
    const change = { differences, lines: [], notes: [], method };
    return { ...input, survey: { ...input.survey, changes: { [one]: { kind: 'ready', change } } } };
  }

  it('applies only if the change needs a reboot', () => {
    expect(open(power(changing('staged'), apply))).toHaveLength(1);
    expect(open(power(changing('trial'), apply))).toEqual([]);
  });

  it('applies to a kubelet upgrade only with a drain, and passes its override on to the run', () => {
    const input = changing('trial');
    const task = (drain: boolean) => ({ ...apply, source: 'upgrade', upgrade: { to: 'v1.36.3', drain } }) as const;
    expect(open(power(input, task(false)))).toEqual([]);
    expect(open(power(input, task(true)))).toHaveLength(1);
    const overrides = [{ check: 'storage', address: one, key: 'longhorn/last/db' }] as const;
    const run = buildPowerRunPlan(power(input, task(true), [one], overrides), input, options);
    expect(run?.nodes.map((step) => step.task)).toMatchObject([{ overrides }]);
  });
});
