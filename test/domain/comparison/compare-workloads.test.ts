import { describe, expect, it } from 'vitest';
import {
  type JudgeInput,
  judge,
  listBaselineChanges,
  listOwnerChanges,
} from '../../../source/domain/comparison/judge.ts';
import type { Workload, WorkloadPod } from '../../../source/domain/comparison/types.ts';
import { toComparison } from '../../helpers/findings.ts';
import { placementWithPending, podOn, workloadReading } from '../../helpers/workloads.ts';
import { comparedNode } from './compare-lab.ts';

/** The node intel has returned, and "away" has not. */
const inputOf = (more: Partial<JudgeInput>): JudgeInput => ({
  ...{ baseline: { web: 2 }, kubernetes: workloadReading(), nodes: [comparedNode()], away: ['away'] },
  ...{ isDrained: false, accepted: [], muted: [] },
  ...more,
});
const compare = (more: Partial<JudgeInput>) => toComparison(judge(inputOf(more)));
const withWeb = (...pods: WorkloadPod[]) => ({ kubernetes: workloadReading({ web: { pods } }) });
const well = podOn('intel');
const stranded = podOn('away', 'down');
const failing = podOn('intel', 'slow');
const elsewhere = podOn('other', 'slow');
const earlier = { name: 'ryzen', isLatest: false };
const acceptWeb = {
  accepted: [{ key: 'web', subject: { kind: 'workload' }, node: null, text: '', extent: 1 }],
} as const;
const budget = 'PodDisruptionBudget web';

describe('a workload that had two replicas', () => {
  it.each<[string, string, number, Workload | null]>([
    ['was scaled to 1', 'fine', 0, { pods: [well], wanted: 1 }],
    ['waits for a node to return', 'fine', 1, { pods: [well, stranded] }],
    ['has 0 of 2 ready: a pod is missing', 'settling', 2, null],
    ['has 1 of 2 ready: over quota', 'settling', 1, { pods: [well], problem: 'over quota' }],
    ['has 0 of 2 ready: pod-1 on intel: slow', 'settling', 2, { pods: [elsewhere, failing] }],
    ['has 1 of 2 ready: pod-1: pending', 'settling', 1, { pods: [well, podOn(null, 'pending')] }],
    ['has 0 of 2 ready: pod-1 on other: slow', 'fine', 2, { pods: [stranded, elsewhere] }],
  ])('and %s is %s during a drain', (text, verdict, extent, web) => {
    expect(compare({ kubernetes: workloadReading(web ? { web } : {}), isDrained: true })).toMatchObject({
      workloads: { back: extent ? 0 : 1, total: 1 },
      differences: [{ text: `web ${text}`, verdict, extent }],
    });
  });

  it.each([
    ['db', well],
    ['web', stranded],
  ])('is not excused by a forecast for another pod of %s', (key, pod) => {
    const forecast = [{ key, outcome: 'down', reason: null, pods: [{ name: '', fate: 'stays' }] }] as const;
    expect(compare({ ...withWeb(pod), forecast }).differences).toMatchObject([{ verdict: 'settling' }]);
  });

  it.each([[[well, stranded]], [[failing, failing]]])(
    'is not excused by a database that is not down as forecast: %j',
    (pods) => {
      const kubernetes = workloadReading({ web: { pods: [well, { ...elsewhere, hasStarted: true }] }, db: { pods } });
      expect(compare({ kubernetes, baseline: { web: 2, db: 2 } }).differences[0]).toMatchObject({
        key: 'web',
        verdict: 'settling',
      });
    },
  );

  it.each([
    [{ progress: '0', isPulling: false }, []],
    [{ progress: '0,same', isPulling: false }, [elsewhere]],
    [{ progress: '0,same', failsOn: ['Intel'], isPulling: false }, [failing, failing]],
    [
      { progress: '0,pulling,same', failsOn: ['Intel'], isPulling: true },
      [failing, { ...failing, stage: 'pulling', isPulling: true }],
    ],
  ])('tells the wait %j', (expected, pods) => {
    const { progress, failsOn, isPulling } =
      judge(inputOf({ ...withWeb(...pods), nodes: [{ ...comparedNode(), name: 'Intel' }] })).findings[0] ?? {};
    expect({ progress, failsOn, isPulling }).toEqual(expected);
  });

  it('is accepted alone, and only if it needs to be', () => {
    expect(compare({ ...withWeb(well), ...acceptWeb, baseline: { web: 2, db: 1 } }).differences).toMatchObject([
      { key: 'db', verdict: 'settling' },
      { key: 'web', verdict: 'fine' },
    ]);
    expect(compare({ ...withWeb(well, stranded), ...acceptWeb })).toEqual(compare(withWeb(well, stranded)));
  });

  it('is still listed if it fails only elsewhere', () => {
    expect(compare({ ...withWeb(well, elsewhere), isVerifying: true }).differences).toMatchObject([
      { key: 'web', verdict: 'fine' },
    ]);
  });
});

it.each([
  [0, 1, [], [{ verdict: 'settling', extent: 2 }]],
  [1, 1, [], []],
  [0, 3, [], []],
  [0, 1, ['away'], []],
])('a budget that allows %i with %i of 3 pods, while %j is away: %j', (allowed, healthy, away, differences) => {
  const kubernetes = workloadReading({}, { budgets: new Map([[budget, { allowed, healthy, expected: 3 }]]) });
  expect(compare({ baseline: { [budget]: 1, unused: 0 }, kubernetes, away })).toMatchObject({
    workloads: { back: 0, total: 0 },
    differences,
  });
});

it('waits for an unreadable Kubernetes only if it was read before', () => {
  const kubernetes = { problem: 'refused' };
  expect(compare({ kubernetes, nodes: [] })).toMatchObject({ workloads: null, differences: [{ verdict: 'settling' }] });
  expect(compare({ kubernetes, baseline: undefined })).toEqual({ workloads: null, differences: [] });
});

it('notes harmless changes only of the latest node, and counts no pod that was broken', () => {
  const before = { kernel: '1', items: [{ kind: 'DaemonSet pod', id: 'agent', problem: 'slow' }] } as const;
  const nodes = [earlier, {}].map((more) => comparedNode(before, { kernel: '2' }, more));
  expect(compare({ nodes, baseline: {} })).toMatchObject({ workloads: { total: 0 }, differences: [{ node: 'intel' }] });
});

it.each([
  [{}, 1],
  [{ isReconfigured: true }, 0],
  [{ name: 'unlisted' }, 0],
])('a new taint on the node %j counts: %i', (more, count) => {
  const traits = { labels: {}, taints: [], allocatable: { pods: 110 } };
  const kubernetes = workloadReading({}, { placement: placementWithPending('web', ['intel'], undefined, 'intel') });
  expect(compare({ baseline: {}, kubernetes, nodes: [comparedNode({ traits }, {}, more)] }).differences).toHaveLength(
    count,
  );
});

describe('a CronJob', () => {
  const job = 'CronJob backup';
  const startedAt = 1e9;
  const readyAfter = (...minutes: number[]) => ({
    pods: minutes.map((one) => ({ ...well, readySince: startedAt + one * 60_000 })),
  });
  const cronJobs = new Map([
    [job, { isReliable: false, isFailing: true, failure: { startedAt, nodes: ['intel'], reason: '' } }],
  ]);
  const baseline = { [job]: 1, web: 1 };

  it.each([
    ['came back 29 minutes later', false, { web: readyAfter(29) }],
    ['came back 30 minutes later', true, { web: readyAfter(30) }],
    ['had a ready pod', true, { web: readyAfter(0, 1) }],
    ['has no pods', true, { web: readyAfter() }],
    ['is new', true, { other: readyAfter(1) }],
    ['is down as forecast', false, { web: { pods: [stranded] } }],
  ])('that failed beside a workload that %s counts: %s', (_, counts, workloads) => {
    const { differences } = compare({ baseline, kubernetes: workloadReading(workloads, { cronJobs }) });
    expect(differences.filter(({ key }) => key !== 'web')).toMatchObject(counts ? [{ failsOn: ['intel'] }] : []);
  });

  it.each([
    [{}, []],
    [{ cronJobs: { problem: 'refused' } }, [{ key: job }]],
  ])('is unreadable only after an error: %j', (more, differences) => {
    expect(compare({ baseline, kubernetes: workloadReading({ web: { pods: [well] } }, more) })).toMatchObject({
      differences,
    });
  });
});

it('the baseline has stable pods, open budgets and reliable CronJobs', () => {
  const reading = workloadReading(
    { web: { pods: [well, failing, { ...well, isUnstable: true }] }, 'DaemonSet agent': { pods: [well] } },
    {
      budgets: new Map([[budget, { allowed: 2, healthy: 3, expected: 3 }]]),
      cronJobs: new Map([['job', { isReliable: true, isFailing: false, failure: null }]]),
    },
  );
  const first = listBaselineChanges(undefined, reading, false);
  expect(first).toEqual({ web: 1, [budget]: 1, job: 1 });
  expect(listBaselineChanges({ ...first, deleted: 1 }, reading, false)).toEqual({ deleted: 0 });
});

it('records only the owners that are new', () => {
  const reading = workloadReading({ web: { pods: [] }, db: { pods: [], ownerApi: 'db/v1' } });
  expect([undefined, { db: 'db/v1' }].map((known) => listOwnerChanges(known, reading))).toStrictEqual([
    { db: 'db/v1' },
    {},
  ]);
});

describe('a pod that starts before its old one leaves', () => {
  const starting = (...pods: WorkloadPod[]) => ({
    baseline: { web: 1 },
    kubernetes: workloadReading({ web: { pods, oldPodOn: 'away' } }),
    isDrained: true,
  });

  it.each([
    ['on a returned node', [failing], ['intel']],
    ['on an untouched node', [elsewhere], undefined],
    ['on the drained node', [stranded], undefined],
    ['that was not created', [], undefined],
  ])('holds the drain if it is %s, although the application counts as up', (_, pods, failsOn) => {
    const { workloads, differences } = compare(starting(...pods));
    expect(workloads).toEqual({ back: 1, total: 1 });
    expect(differences.map((one) => [one.verdict, one.isOldPodServing, one.failsOn])).toEqual([
      ['settling', true, failsOn],
    ]);
  });

  it('passes once it is ready, or the user has accepted its failure', () => {
    expect(compare(starting(well)).differences).toEqual([]);
    expect(compare({ ...starting(failing), ...acceptWeb }).differences).toMatchObject([{ verdict: 'fine' }]);
  });

  it('excuses no other application, because its own is not down', () => {
    const kubernetes = workloadReading({
      web: { pods: [stranded], oldPodOn: 'away' },
      client: { pods: [podOn('other', 'slow', { hasStarted: true })] },
    });
    const { differences } = compare({ baseline: { web: 1, client: 1 }, kubernetes });
    expect(differences.map(({ verdict }) => verdict)).toEqual(['settling', 'settling']);
  });
});

describe('a pod whose volume is attached to another node', () => {
  const waiting = { ...failing, volumeHolder: 'ryzen' };

  it('blames no changed node if that node is unchanged', () => {
    const [difference] = compare(withWeb(well, waiting)).differences;
    expect(difference?.verdict).toBe('settling');
    expect(difference?.text).toContain('its volume is still attached to ryzen');
    expect(difference?.failsOn).toBeUndefined();
  });

  it('does not excuse another pod that fails', () => {
    expect(compare(withWeb(failing, waiting)).differences[0]?.failsOn).toEqual(['intel']);
  });
});

it('calls a workload starting only if none of its pods on a returned node fails', () => {
  const starting = podOn('intel', 'ContainerCreating', { isStarting: true });
  expect(compare(withWeb(well, starting)).differences[0]).toMatchObject({ verdict: 'settling', isStarting: true });
  expect(compare(withWeb(failing, starting)).differences[0]).not.toHaveProperty('isStarting');
});
