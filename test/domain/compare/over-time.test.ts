import { describe, expect, it } from 'vitest';
import { getAppMuteId } from '../../../source/domain/apps/summary.ts';
import type { Application, Setback } from '../../../source/domain/apps/types.ts';
import { type ComparisonInput, compareWithBaseline } from '../../../source/domain/compare/compare.ts';
import { type AppHistory, describeMovesBefore, findRelapses } from '../../../source/domain/compare/relapses.ts';
import { appKey, appPod } from '../../helpers/apps.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';
import { comparedNode } from './compare-lab.ts';

// Times are in seconds. The run began at 0, and intel has been back since 100.
const crash = (at: number, more: Partial<Setback> = {}): Setback => ({
  at: at * 1000,
  pod: 'apps/web-1',
  node: 'intel',
  crash: 'exit code 1',
  readyMs: 20_000,
  ...more,
});
const probe = (at: number) => crash(at, { crash: null, readyMs: 0 });
const elsewhere = (at: number) => crash(at, { node: 'ryzen' });
const app = (name: string, more: Partial<Application> = {}) =>
  ({
    key: appKey(name),
    pods: [1, 2].map((n) => appPod(`${name}-${n}`, 'intel')),
    periods: [],
    setbacks: [],
    ...more,
  }) as Application;
const historyAt = (now: number, ...apps: Application[]): AppHistory => ({
  apps: new Map(apps.map((one) => [one.key, one])),
  now: now * 1000,
  begunAt: 0,
  backAt: 100_000,
});
const returned = new Map([['intel', 'intel']]);
const judge = (now: number, setbacks: Setback[], ...others: Application[]) =>
  findRelapses(historyAt(now, app('web', { setbacks }), ...others), returned, () => true)[0];
const second = { pod: 'apps/web-2' };
const twice = [crash(200), crash(210)];

it.each<[string, number, Setback[], string | undefined]>([
  ['a crash just after the return', 140, [crash(129)], undefined],
  ['a crash 30 s after it', 140, [crash(130)], 'settling'],
  ['a pod that was hardly ready', 210, [crash(200, { readyMs: 9999 })], undefined],
  ['a pod that was ready for 10 s', 210, [crash(200, { readyMs: 10_000 })], 'settling'],
  ['a pod that is gone', 210, [crash(200, { pod: 'apps/web-9' })], undefined],
  ['one crash of each of two pods', 220, [crash(200), crash(210, second)], 'settling'],
  ['two crashes of the second pod', 220, [crash(190, second), ...twice], 'worse'],
  ['two failed probes', 220, [probe(200), probe(210)], 'settling'],
  ['the last second of a probation', 289, [crash(200)], 'settling'],
  ['the end of a probation', 290, [crash(200)], 'fine'],
  ['a pod that was ready since before the return', 410, [crash(200, { readyMs: 900_000 })], 'fine'],
  ['one earlier crash', 230, [crash(-10), ...twice], 'worse'],
  ['earlier crashes every 200 s', 230, [crash(-400), crash(-390), ...twice], undefined],
  ['earlier crashes every 300 s', 230, [crash(-600), crash(-10), ...twice], 'worse'],
  ['a crash as the run began', 230, [crash(-10), crash(0), ...twice], 'worse'],
  ['a crash loop two hours before', 230, [crash(-7200, { meanGapMs: 1000 }), ...twice], 'worse'],
  ['a pod that crashes every two hours', 230, [crash(-10, { meanGapMs: 7_200_000 }), crash(200)], 'settling'],
])('judges %s', (_, now, setbacks, verdict) => {
  expect(judge(now, setbacks)?.verdict).toBe(verdict);
});

it('blames no node for one crash on another, but does not excuse two', () => {
  expect(judge(220, [elsewhere(200)])).toMatchObject({
    text: expect.stringContaining('failed once'),
    isOnProbation: true,
    isElsewhere: true,
    hasRelapsed: true,
  });
  expect(judge(220, [200, 210].map(elsewhere))).not.toHaveProperty('isElsewhere');
});

describe('while a database is moved, from 300 to 400 s,', () => {
  const periods = [
    { state: 'down', since: 300_000, isDisplaced: true },
    { state: 'up', since: 400_000, isDisplaced: true },
  ] as const;

  it.each([
    [298, false],
    [299, true],
    [415, true],
    [416, false],
  ])('a crash of another pod at %i s is excused: %s', (at, isExcused) => {
    expect(judge(420, [elsewhere(at)], app('db', { periods })) === undefined).toBe(isExcused);
  });

  it('its own crash is not excused', () => {
    const own = app('web', { periods, setbacks: [elsewhere(350)] });
    expect(findRelapses(historyAt(420, own), returned, () => true)).toHaveLength(1);
  });
});

describe('what moved before a failure', () => {
  const moved = (name: string, at: number | null, node = 'intel') =>
    app(name, { pods: [appPod(`${name}-1`, node, { createdAt: at && at * 1000 })] });
  const describeFor = (...apps: Application[]) => describeMovesBefore(crash(150), historyAt(200, ...apps), returned);

  it('is listed with the nearest first', () => {
    expect(describeFor(moved('db', -29), moved('broker', 159))).toMatch(/apps\/broker.*apps\/db moved to intel$/);
  });

  it.each([
    moved('early', -30),
    moved('late', 160),
    moved('undated', null),
    moved('far', 140, 'ryzen'),
    moved('web', 140),
  ])('leaves out $key', (one) => {
    expect(describeFor(one)).toBe('');
  });
});

describe('a comparison with the record', () => {
  const [web, agent] = [appKey('web'), 'DaemonSet apps/agent'];
  const compare = (own: Partial<Application>, more: Partial<ComparisonInput>) =>
    compareWithBaseline({
      baseline: { [web]: 1 },
      kubernetes: workloadReading({ [web]: { wanted: 1, pods: [podOn('intel')] } }),
      nodes: [comparedNode({}, { kubernetesName: 'intel' }, { name: 'nuc' })],
      history: historyAt(220, app('web', own)),
      ...{ away: [], isDrained: true, accepted: [], muted: [] },
      ...more,
    }).differences;
  const findRelapse = (key: string, more: Partial<ComparisonInput> = {}) =>
    compare({ key, setbacks: twice }, more).find((one) => one.key === `relapse ${key}`);
  const accepting = (...keys: string[]) => ({
    accepted: keys.map((key) => ({ key, node: null, text: key, extent: null })),
  });
  const reconfigured = comparedNode({}, {}, { isReconfigured: true });
  const running = (id: string, more = {}): Partial<ComparisonInput> => ({
    nodes: [
      comparedNode(),
      comparedNode({
        items: [
          { kind: 'service', id: 'cri' },
          { kind: 'DaemonSet pod', id, ...more },
        ],
      }),
    ],
  });

  it('names the node as the run knows it', () => {
    expect(findRelapse(web)).toMatchObject({ verdict: 'worse', failsOn: ['nuc'] });
  });

  it.each<[string, boolean, string, Partial<ComparisonInput>]>([
    ['after a retry', false, web, { isRetry: true }],
    ['after new configurations only', false, web, { nodes: [reconfigured] }],
    ['if one node has rebooted', true, web, { nodes: [reconfigured, comparedNode()] }],
    ['if it is muted', false, web, { muted: [getAppMuteId(web)] }],
    ['if it was accepted', false, web, accepting('other', web)],
    ['if another was accepted', true, web, accepting('other')],
    ['if it was down before', false, web, { baseline: {} }],
    ['of a DaemonSet that was well', true, agent, running('apps/agent')],
    ['of a DaemonSet that was not', false, agent, running('apps/agent', { problem: 'crashing' })],
    ['of a new DaemonSet', false, agent, running('apps/other')],
    ['of an accepted DaemonSet', false, agent, { ...running('apps/agent'), ...accepting('DaemonSet pod apps/agent') }],
  ])('reports repeated crashes %s: %s', (_, isReported, key, more) => {
    expect(findRelapse(key, more) !== undefined).toBe(isReported);
  });

  const failingOn = (node: string) => ({
    kubernetes: workloadReading({
      [web]: { wanted: 2, pods: [1, 3].map((n) => ({ ...podOn(node, 'not ready'), name: `apps/web-${n}` })) },
    }),
  });

  it.each<[string, boolean, Partial<Application>, boolean?]>([
    ['failed after the return', true, { setbacks: [crash(101)] }],
    ['failed before it', false, { setbacks: [crash(100)] }],
    ['was never seen ready', false, { setbacks: [crash(101, second)] }],
    ['is being rolled out', false, { setbacks: [crash(101)], isRollingOut: true }],
    ['failed before a retry', false, { setbacks: [crash(101)] }, true],
    ['is not in the record', false, { key: 'other' }],
  ])('waits for a pod on another node that %s: %s', (_, waits, own, isRetry = false) => {
    const found = compare(own, { ...failingOn('ryzen'), isRetry }).find(({ key }) => key === web);
    expect([found?.verdict, found?.hasRelapsed]).toEqual(waits ? ['settling', true] : ['fine', undefined]);
  });

  it.each([
    [null, 'not ready'],
    ['no AppArmor', 'no AppArmor'],
  ])('prefers the refusal %s of the kubelet as the cause', (refusal, cause) => {
    const found = compare({ refusal }, failingOn('intel')).find(({ key }) => key === web);
    expect(found).toMatchObject({ cause: `on nuc: ${cause}`, text: expect.stringContaining(cause) });
  });
});
