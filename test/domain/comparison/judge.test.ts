import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Clock, decide } from '../../../source/domain/comparison/clock.ts';
import { differenceVerdicts, getOverallVerdict, type RunFinding } from '../../../source/domain/comparison/findings.ts';
import { type JudgeInput, judge, listBaselineChanges } from '../../../source/domain/comparison/judge.ts';
import type { NodeItem, Workload, WorkloadReading } from '../../../source/domain/comparison/types.ts';
import type { PodFate } from '../../../source/domain/forecast/types.ts';
import { toComparison } from '../../helpers/findings.ts';
import { placementWithPending, podOn, workloadReading } from '../../helpers/workloads.ts';

const web = 'Deployment shop/web';
const db = 'StatefulSet shop/db';
const budget = 'PodDisruptionBudget shop/web';
const items: readonly NodeItem[] = [
  { kind: 'disk', id: 'A', name: 'sdb' },
  { kind: 'link', id: 'mac', name: 'eno1', amount: 2500 },
  { kind: 'service', id: 'ext-iscsid' },
  { kind: 'DaemonSet pod', id: 'shop/agent' },
];

/** What can be changed in a cluster in which ryzen and intel are done. */
const createWorld = () => ({
  workloads: {
    [web]: { wanted: 2, pods: [podOn('ryzen'), podOn('m1mac')] },
    [db]: { wanted: 1, pods: [podOn('intel')] },
  } as Record<string, Workload>,
  budget: { allowed: 1, healthy: 2, expected: 2 },
  items: { ryzen: [...items], intel: [...items] },
  isReadable: true,
  more: {} as Partial<WorkloadReading>,
});

type Change = (world: ReturnType<typeof createWorld>) => unknown;

function inputWith(changes: readonly Change[], more: Partial<JudgeInput> = {}): JudgeInput {
  const world = createWorld();
  for (const change of changes) change(world);
  const nodes = Object.entries(world.items).map(([name, now]) => {
    const shared = { kubernetesName: name, kernel: null, extensions: [], sources: ['dmesg'] };
    return {
      ...{
        name,
        isReconfigured: false,
        isLatest: name === 'intel',
        baseline: {
          ...shared,
          items,
          kernelPatterns: [],
          traits: { labels: { host: name }, taints: [], allocatable: { pods: 110 } },
        },
      },
      now: { ...shared, items: now, unread: {}, kernelMessages: new Map(), hasBootLog: true },
    };
  });
  const kubernetes = world.isReadable
    ? workloadReading(world.workloads, { budgets: new Map([[budget, world.budget]]), ...world.more })
    : { problem: 'refused' };
  return {
    baseline: { [web]: 2, [db]: 1, [budget]: 1 },
    kubernetes,
    nodes,
    away: [],
    isDrained: false,
    accepted: [],
    muted: [],
    ...more,
  };
}

const setPods =
  (key: string, wanted: number | undefined, ...pods: Workload['pods']): Change =>
  (world) =>
    Object.assign(world.workloads, { [key]: { wanted, pods } });
const setItem =
  (node: 'ryzen' | 'intel', index: number, change: Partial<NodeItem>): Change =>
  (world) =>
    world.items[node].splice(index, 1, { ...items[index], ...change } as NodeItem);
const compare = (input: JudgeInput) => toComparison(judge(input));
const verdictOf = (...input: Parameters<typeof inputWith>) => getOverallVerdict(compare(inputWith(...input)));
const stuck = setPods(db, 1, podOn('intel', 'FailedMount'));

describe('a workload', () => {
  it.each([
    ['fine', 'scaled down', setPods(web, 1, podOn('ryzen'))],
    [
      'fine',
      'deleted',
      ((world) => Object.assign(world.workloads, { [web]: { pods: [], isRemoved: true } })) as Change,
    ],
    ['settling', 'without pods, under an owner that names no count', setPods(web, undefined)],
    [
      'fine',
      'rolling out with a surge pod',
      setPods(web, 2, podOn('ryzen'), podOn('m1mac'), podOn('intel', 'pulling')),
    ],
    ['fine', 'broken, but not in the baseline', setPods('Deployment shop/new', 1, podOn('intel', 'ErrImagePull'))],
    ['settling', 'missing a pod that its owner wants', setPods(web, 2, podOn('ryzen'))],
    ['settling', 'pending under an unknown owner', setPods(db, undefined, podOn(null, 'not scheduled'))],
  ])('is %s when it is %s', (verdict, _, change) => {
    expect(verdictOf([change])).toBe(verdict);
  });

  it("with too few ready pods is reported with the count and the pod's reason", () => {
    expect(compare(inputWith([stuck]))).toMatchObject({
      workloads: { back: 2, total: 3 },
      differences: [{ text: 'StatefulSet shop/db has 0 of 1 ready: pod-1 on intel: FailedMount' }],
    });
  });
});

const read =
  (more: Partial<WorkloadReading>): Change =>
  (world) =>
    Object.assign(world.more, more);
const place = (onlyOn?: string, tainted?: string) =>
  read({ placement: placementWithPending(db, ['ryzen', 'intel', 'm1mac'], onlyOn, tainted) });
const crashOn = (node: string) =>
  setPods(web, 2, podOn('ryzen'), podOn(node, 'CrashLoopBackOff', { hasStarted: true }));

describe('while a node is away', () => {
  const away = ['m1mac'];
  const pending = setPods(db, 1, podOn(null, 'not scheduled'));
  const stranded = [pending, place('m1mac')];
  const foresee = (fate: PodFate) => ({
    forecast: [{ key: db, outcome: 'down', reason: null, pods: [{ name: '', fate }] }] as const,
  });

  it.each([
    ['fine', 'a pod that only that node can run', stranded, {}],
    ['fine', 'a pod that is still listed on it', [setPods(db, 1, podOn('m1mac', 'starting'))], {}],
    ['settling', 'a pending pod that fits elsewhere', [pending, place()], {}],
    ['settling', 'a pending pod that no node can run', [pending, place('gone')], {}],
    ['settling', 'a pod that was to move, and is not created', [setPods(db, 1)], foresee('moves')],
    ['fine', 'a pod that was to stay, and is not created', [setPods(db, 1)], foresee('stays')],
    ['settling', 'a pod that was to stay, and fails elsewhere', [stuck], foresee('stays')],
    [
      'settling',
      'a crash on a returned node beside a stranded pod',
      [...stranded, crashOn('intel')],
      { isDrained: true },
    ],
    [
      'fine',
      'that crash after an attempt has stopped the database',
      [...stranded, crashOn('intel')],
      { isRetry: true },
    ],
    ['settling', 'that crash in a retry while the database runs', [crashOn('intel')], { isRetry: true }],
    ['fine', 'a crash on an untouched node beside a stranded pod', [...stranded, crashOn('other')], {}],
    ['settling', 'a crash on an untouched node', [crashOn('other')], {}],
    ['fine', 'a crash on an untouched node during a drain', [crashOn('other')], { isDrained: true }],
    ['settling', 'a crash on it, if it is back but cordoned', [crashOn('intel')], { away: ['intel'] }],
  ])('the verdict is %s for %s', (verdict, _, changes, more) => {
    expect(verdictOf(changes, { away, ...more })).toBe(verdict);
  });

  it('a workload that waits for it does not count as back', () => {
    expect(compare(inputWith(stranded, { away })).workloads).toEqual({ back: 2, total: 3 });
  });
});

it('blames the returned node on which a pod fails', () => {
  expect(compare(inputWith([crashOn('ryzen')])).differences).toMatchObject([{ failsOn: ['ryzen'] }]);
});

it('a new taint is a difference only if it keeps out a pod that the node could run', () => {
  expect(compare(inputWith([place(undefined, 'ryzen')])).differences).toMatchObject([
    { node: 'ryzen', verdict: 'settling', text: 'it can no longer run shop/db: new taint agent:NoSchedule' },
  ]);
  expect(verdictOf([place('m1mac', 'ryzen')])).toBe('fine');
});

describe('a CronJob', () => {
  const job = 'CronJob shop/backup';
  const failOn = (...nodes: string[]) =>
    read({
      cronJobs: new Map([
        [job, { isReliable: false, isFailing: true, failure: { startedAt: 1000, nodes, reason: '' } }],
      ]),
    });
  const returnAt = (readySince: number) =>
    read({ nodes: new Map([['ryzen', { kernel: null, labels: {}, devices: {}, readySince }]]) });
  const dbAt = (readySince: number) => setPods(db, 1, podOn('intel', null, { readySince }));

  it.each([
    ['settling', 'fails on a returned node', [failOn('intel'), returnAt(500), dbAt(500)], 1],
    ['settling', 'cannot be read', [read({ cronJobs: { problem: 'refused' } })], 1],
    ['fine', 'failed before the run too', [failOn('intel')], 0],
    ['fine', 'fails on an untouched node too', [failOn('intel', 'm1mac')], 1],
    ['fine', 'failed while a node was down', [failOn('intel'), returnAt(2000)], 1],
    ['fine', 'failed while a database was moving', [failOn('intel'), dbAt(2000)], 1],
    ['fine', 'was deleted', [read({ cronJobs: new Map() })], 1],
  ])('is %s if it %s', (verdict, _, changes, before) => {
    expect(verdictOf(changes, { baseline: { [job]: before, [db]: 1 } })).toBe(verdict);
  });
});

it('an accepted difference covers neither a larger one nor another node, unless it was accepted for all', () => {
  const slow = (node: 'ryzen' | 'intel', amount = 1000) => [setItem(node, 1, { amount })];
  const accepted = compare(inputWith(slow('ryzen'))).differences;
  expect([slow('ryzen'), slow('ryzen', 100), slow('intel')].map((one) => verdictOf(one, { accepted }))).toEqual([
    'fine',
    'settling',
    'settling',
  ]);
  expect(verdictOf(slow('intel'), { accepted: accepted.map((one) => ({ ...one, extent: null })) })).toBe('fine');
});

it('the baseline records only changes, and only rises once a node has gone down', () => {
  const reading = workloadReading(createWorld().workloads);
  expect(listBaselineChanges({ [web]: 2, [db]: 1 }, reading, true)).toEqual({});
  expect(listBaselineChanges({ [web]: 3 }, reading, false)).toEqual({ [web]: 2, [db]: 1 });
  expect(listBaselineChanges({ [web]: 3 }, reading, true)).toEqual({ [db]: 1 });
});

/** The verdict every 10 s, with a patience of 300 s. */
function watch(getChanges: (seconds: number) => readonly Change[], untilSeconds: number) {
  let last: Clock | null = null;
  return Array.from({ length: untilSeconds / 10 + 1 }, (_, step) => {
    const tracked = decide(judge(inputWith(getChanges(step * 10))), { date: step * 10_000, patienceMs: 300_000 }, last);
    last = tracked.clock;
    return getOverallVerdict(tracked.comparison);
  });
}

describe('the patience timer', () => {
  const findWorseSecond = (getChanges: Parameters<typeof watch>[0]) => watch(getChanges, 1000).indexOf('worse') * 10;

  it('expires after a full period without progress', () => {
    expect(findWorseSecond(() => [stuck])).toBe(300);
  });

  it('restarts when a pod reaches a new stage', () => {
    expect(
      findWorseSecond((at) => [
        setPods(db, 1, podOn('intel', 'starting', { stage: at < 200 ? 'pulling' : 'started' })),
      ]),
    ).toBe(500);
  });

  it('still expires for a pod that flaps', () => {
    expect(findWorseSecond((at) => (at % 20 === 0 ? [stuck] : []))).toBe(320);
  });

  it('waits 30 minutes for a pull, also on behalf of a pod that crashes meanwhile', () => {
    const pull = setPods(db, 1, podOn('intel', 'pulling', { isPulling: true }));
    expect(watch(() => [pull, crashOn('intel')], 2000).indexOf('worse') * 10).toBe(1790);
  });

  it('does not run out while the computer is suspended', () => {
    const at = (date: number, last: Clock | null) =>
      decide(judge(inputWith([stuck])), { date, patienceMs: 300_000 }, last);
    expect(getOverallVerdict(at(3_600_000, at(0, null).clock).comparison)).toBe('settling');
  });
});

describe('with several faults at once', () => {
  const healing: readonly Change[] = [
    stuck,
    setPods(web, 2, podOn('ryzen'), podOn(null, 'not scheduled')),
    (world) => Object.assign(world.budget, { allowed: 0, healthy: 1 }),
    (world) => Object.assign(world, { isReadable: false }),
    ...(['ryzen', 'intel'] as const).flatMap((node) => [
      setItem(node, 0, { id: 'other' }),
      setItem(node, 1, { amount: 1000 }),
      setItem(node, 3, { problem: 'CrashLoopBackOff' }),
    ]),
  ];
  const all: Change[] = [
    ...healing,
    setItem('intel', 2, { problem: 'failed', isFinal: true }),
    (world) =>
      world.items.ryzen.push({ kind: 'finding', id: 'disk', source: 'dmesg', problem: 'I/O errors', isFinal: true }),
  ];

  it('adding one never improves the verdict, and any that lasts stops the run', async () => {
    const ranks = (changes: readonly Change[]) =>
      watch(() => changes, 300).map((one) => differenceVerdicts.indexOf(one));
    await fc.assert(
      fc.property(fc.subarray(all), fc.constantFrom(...all), (faults, added) => {
        const fewer = ranks(faults);
        const more = ranks([...faults, added]);
        expect(more.filter((rank, step) => rank < (fewer[step] ?? 0))).toEqual([]);
        expect(more.at(-1)).toBe(differenceVerdicts.indexOf('worse'));
      }),
    );
  });

  it('faults that clear within the patience period never stop the run', async () => {
    const period = fc.record({ change: fc.constantFrom(...healing), from: fc.nat(400), length: fc.nat(299) });
    await fc.assert(
      fc.property(fc.uniqueArray(period, { selector: ({ change }) => change }), (periods) => {
        const verdicts = watch(
          (at) => periods.filter(({ from, length }) => at >= from && at < from + length).map(({ change }) => change),
          700,
        );
        expect([verdicts.includes('worse'), verdicts.at(-1)]).toEqual([false, 'fine']);
      }),
    );
  });
});

it('does not blame the upgraded node for a pod that fails on an untouched node', () => {
  const verdicts = ['m1mac', 'intel'].map((node) =>
    verdictOf([setPods(db, 1, podOn(node, 'starting'))], { isVerifying: true }),
  );
  expect(verdicts).toEqual(['fine', 'settling']);
});

describe('an application that lacks a pod and has signals', () => {
  const signal = (more: Partial<RunFinding> = {}): RunFinding => ({
    ...{
      key: 'signal',
      subject: { kind: 'pods', app: 'shop/web' },
      node: null,
      verdict: 'stop',
      text: 'crashed',
      extent: 1,
    },
    ...{
      failsOn: ['ryzen'],
      brief: 'shop/web keeps crashing',
      since: 7,
      reason: 'was killed',
      counts: '5 times',
      ...more,
    },
  });
  const list = (change: Change, ...signals: RunFinding[]) => compare(inputWith([change], { signals })).differences;

  it('is one finding, which stops as soon as its crashes do', () => {
    expect(list(crashOn('intel'), signal())).toMatchObject([
      {
        ...{ key: web, verdict: 'worse', failsOn: ['ryzen', 'intel'], brief: 'shop/web keeps crashing', since: 7 },
        text: 'shop/web is not ready: was killed (5 times)',
        cause: 'on ryzen, intel: was killed',
      },
    ]);
  });

  it('does not stop another that lacks a pod too', () => {
    const found = compare(inputWith([crashOn('intel'), stuck], { signals: [signal()] })).differences;
    expect(found.map(({ verdict, key }) => `${verdict} ${key}`)).toEqual([`worse ${web}`, `settling ${db}`]);
  });

  it.each<[string, Change, Partial<RunFinding>, string[]]>([
    ['is one wait while its crashes are awaited', crashOn('intel'), { waitUntil: 1 }, [`settling ${web}`]],
    [
      'keeps a warning apart',
      crashOn('intel'),
      { subject: { kind: 'signal', app: 'shop/web' } },
      ['worse signal', `settling ${web}`],
    ],
    ['keeps a pod on an untouched node apart', crashOn('other'), {}, ['worse signal', `settling ${web}`]],
    ['does not stop for the crashes of another', stuck, {}, ['worse signal', `settling ${db}`]],
    [
      'may be a DaemonSet',
      setItem('intel', 3, { problem: 'crashed' }),
      { subject: { kind: 'pods', app: 'shop/agent' } },
      ['worse DaemonSet pod shop/agent'],
    ],
  ])('%s', (_, change, more, expected) => {
    expect(list(change, signal(more)).map(({ verdict, key }) => `${verdict} ${key}`)).toEqual(expected);
  });
});
