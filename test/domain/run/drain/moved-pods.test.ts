import { describe, expect, it } from 'vitest';
import type { Difference } from '../../../../source/domain/comparison/findings.ts';
import type { WorkloadForecast } from '../../../../source/domain/forecast/types.ts';
import {
  hasServingOldPods,
  listChangesToUndo,
  listSteeringNodes,
} from '../../../../source/domain/run/drain/moved-pods.ts';
import { explainDowntime } from '../../../../source/domain/run/report/downtime-advice.ts';
import { describeDowntimes, measureDowntime } from '../../../../source/domain/run/report/report-downtime.ts';
import type { TimedEvent } from '../../../../source/domain/run/report/report-history.ts';
import type { RunNodeState, RunState } from '../../../../source/domain/run/types.ts';
import { foundAt, runNode, runPlan } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const workers = (count: number) =>
  Array.from({ length: count }, (_, at) => runNode(`w-${at}`, `10.0.0.${at}`, 'worker'));
const baseline = { kubernetesName: null, kernel: null, extensions: null, items: [], sources: [], kernelPatterns: null };
const done: Partial<RunNodeState> = {
  state: 'done',
  starts: 1,
  before: { ...foundAt('').before, workloads: { broken: [], baseline } },
};

describe('during the second drain, pods', () => {
  const steer = (nodes: ReturnType<typeof workers>, more: Partial<RunState> = {}) => {
    const { preferred, avoided } = listSteeringNodes(runWith(runPlan({ nodes }), [done, {}], more));
    return { preferred, avoided: avoided.map(({ name }) => name) };
  };

  it('prefer the first node, and avoid those that follow', () => {
    expect(steer(workers(4))).toEqual({ preferred: ['w-0'], avoided: ['w-2', 'w-3'] });
  });

  it('avoid at most 50 nodes', () => {
    expect(steer(workers(60)).avoided).toHaveLength(50);
  });

  it('do not prefer a node that goes down again, and do not taint the one that they leave', () => {
    expect(steer([...workers(2), ...workers(3)])).toEqual({ preferred: [], avoided: ['w-0', 'w-2'] });
  });

  it('do not avoid a node whose step leaves it running', () => {
    const task = { kind: 'apply', source: 'folder', trial: 0, kubernetes: false, overrides: [] } as const;
    expect(steer(workers(3).map((node, at) => (at === 2 ? { ...node, task } : node))).avoided).toEqual([]);
  });

  it('avoid neither a later node that has had its turn, nor an earlier one that has not', () => {
    const state = runWith(runPlan({ nodes: workers(4) }), [{}, {}, { state: 'skipped' }, {}], { at: 1 });
    expect(listSteeringNodes(state).avoided.map(({ name }) => name)).toEqual(['w-3']);
  });

  it('prefer no node in a rollback', () => {
    expect(steer(workers(3), { action: 'rollback' }).preferred).toEqual([]);
  });
});

const about = (app: string, more: Partial<Difference> = {}): Difference => ({
  ...{
    key: app,
    subject: { kind: 'workload', app },
    node: null,
    verdict: 'worse',
    text: '',
    extent: 1,
    isOldPodServing: true,
  },
  ...more,
});
const [web, wiki] = ['web', 'wiki'].map((name) => ({
  name: `apps/${name}-1`,
  workload: `Deployment apps/${name}`,
  hash: '5d8f',
}));
const stopped = (differences: readonly Difference[], more: Partial<RunState> = {}) =>
  runWith(runPlan(), [{}], {
    ...{
      phase: 'failed',
      temporary: { pods: [web, wiki], nodes: ['ryzen'] },
      comparison: { workloads: null, differences },
    },
    ...more,
  } as Partial<RunState>);

it.each([
  [
    'keeps the old pod whose successor has stopped the run',
    stopped([about('apps/web'), about('apps/wiki', { verdict: 'settling' })]),
    [wiki],
  ],
  ['undoes all if the run was only waiting', stopped([about('apps/web', { verdict: 'settling' })]), [web, wiki]],
  ['undoes all if nothing was compared', stopped([], { comparison: undefined }), [web, wiki]],
  ['undoes all once the run has ended', stopped([about('apps/web')], { phase: 'ended' }), [web, wiki]],
])('the end of a drain %s', (_, run, pods) => {
  expect(listChangesToUndo(run)).toEqual({ pods, nodes: ['ryzen'] });
});

it.each([
  [true, stopped([about('apps/web'), about('apps/dns', { isOldPodServing: undefined })])],
  [true, stopped([about('apps/wiki', { verdict: 'settling' })])],
  [false, stopped([about('apps/wiki', { verdict: 'fine' })])],
  [false, stopped([about('apps/web', { isOldPodServing: undefined })])],
  [false, stopped([], { comparison: undefined })],
])('old pods serve beside failing new ones: %s (%#)', (isServing, run) => {
  expect(hasServingOldPods(run)).toBe(isServing);
});

const forecast = (more: Partial<WorkloadForecast>): WorkloadForecast => ({
  key: 'Deployment apps/web',
  outcome: 'restarts elsewhere',
  reason: null,
  pods: [],
  ...more,
});

it.each<[Partial<WorkloadForecast>, RegExp, RegExp]>([
  [
    { reason: 'Recreate', blocker: 'Recreate' },
    /evicted before a new one ran \(Recreate\)$/,
    /annotate its Deployment with talos-tui\/start-first/,
  ],
  [{ reason: 'host port', blocker: 'host port' }, /\(host port\)$/, /second replica/],
  [{}, /a new one ran$/, /second replica/],
  [{ outcome: 'down', reason: 'local volume' }, /could not move \(local volume\)$/, /other nodes too/],
  [{ outcome: 'lost' }, /no owner/, /Deployment/],
  [{ startsFirst: true }, /kept running/, /what it was missing/],
  [{ isKeptByBudget: true }, /kept running/, /what it was missing/],
  [{ outcome: 'keeps running' }, /kept running/, /what it was missing/],
])('the report explains the outage of a workload with the forecast %j', (more, cause, advice) => {
  expect(explainDowntime([forecast(more)])).toEqual({
    cause: expect.stringMatching(cause),
    advice: expect.stringMatching(advice),
  });
});

it('the report explains an outage by the worst drain that took place', () => {
  const { key } = forecast({});
  const checked = (more: Partial<WorkloadForecast>) => ({
    type: 'checked',
    found: { before: { forecast: [forecast(more)] } },
  });
  const events = [
    ...[checked({ outcome: 'lost' }), checked({}), { type: 'confirmed' }],
    ...[checked({ outcome: 'down', reason: 'local volume' }), { type: 'confirmed' }],
    ...[
      { type: 'availability', down: [key], up: [] },
      { type: 'availability', down: [], up: [key] },
    ],
  ];
  const entries = events.map((event, index) => ({ at: index * 5000, event })) as TimedEvent[];
  expect(describeDowntimes(measureDowntime(entries, 60_000), true)).toEqual([
    `${key}: about 5 s; its pod could not move (local volume). To avoid that, let it run on other nodes too, or add a replica there.`,
  ]);
});
