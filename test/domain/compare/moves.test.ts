import { describe, expect, it } from 'vitest';
import type { Application, RecordedFailure } from '../../../source/domain/apps/types.ts';
import { type ComparisonInput, compareWithBaseline } from '../../../source/domain/compare/compare.ts';
import { type AppHistory, describeMovesBefore } from '../../../source/domain/compare/moves.ts';
import { appKey, appPod } from '../../helpers/apps.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';
import { comparedNode } from './compare-lab.ts';

// Times are in seconds. intel has been back since 100.
const crash = (at: number, more: Partial<RecordedFailure> = {}): RecordedFailure => ({
  at: at * 1000,
  pod: 'apps/web-1',
  node: 'intel',
  crash: 'exit code 1',
  readyMs: 20_000,
  ...more,
});
const app = (name: string, more: Partial<Application> = {}) =>
  ({
    key: appKey(name),
    pods: [1, 2].map((n) => appPod(`${name}-${n}`, 'intel')),
    periods: [],
    failures: [],
    ...more,
  }) as Application;
const toHistory = (...apps: Application[]): AppHistory => ({
  apps: new Map(apps.map((one) => [one.key, one])),
  backAt: 100_000,
});
const returned = new Map([['intel', 'intel']]);
const second = { pod: 'apps/web-2' };

describe('what moved before a failure', () => {
  const moved = (name: string, at: number | null, node = 'intel') =>
    app(name, { pods: [appPod(`${name}-1`, node, { createdAt: at && at * 1000 })] });
  const describeFor = (...apps: Application[]) => describeMovesBefore(crash(150), toHistory(...apps), returned);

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
  const web = appKey('web');
  const compare = (own: Partial<Application>, more: Partial<ComparisonInput>) =>
    compareWithBaseline({
      baseline: { [web]: 1 },
      kubernetes: workloadReading({ [web]: { wanted: 1, pods: [podOn('intel')] } }),
      nodes: [comparedNode({}, { kubernetesName: 'intel' }, { name: 'nuc' })],
      history: toHistory(app('web', own)),
      ...{ away: [], isDrained: true, accepted: [], muted: [] },
      ...more,
    }).differences;
  const failingOn = (node: string) => ({
    kubernetes: workloadReading({
      [web]: { wanted: 2, pods: [1, 3].map((n) => ({ ...podOn(node, 'not ready'), name: `apps/web-${n}` })) },
    }),
  });

  it.each<[string, boolean, Partial<Application>, boolean?]>([
    ['failed after the return', true, { failures: [crash(101)] }],
    ['failed before it', false, { failures: [crash(100)] }],
    ['was never seen ready', false, { failures: [crash(101, second)] }],
    ['is being rolled out', false, { failures: [crash(101)], isRollingOut: true }],
    ['failed before a retry', false, { failures: [crash(101)] }, true],
    ['is not in the record', false, { key: 'other' }],
  ])('waits for a pod on another node that %s: %s', (_, waits, own, isRetry = false) => {
    const found = compare(own, { ...failingOn('ryzen'), isRetry }).find(({ key }) => key === web);
    expect([found?.verdict, found?.wasReady]).toEqual(waits ? ['settling', true] : ['fine', undefined]);
  });

  it.each([
    [null, 'not ready'],
    ['no AppArmor', 'no AppArmor'],
  ])('prefers the refusal %s of the kubelet as the cause', (refusal, cause) => {
    const found = compare({ refusal }, failingOn('intel')).find(({ key }) => key === web);
    expect(found).toMatchObject({ cause: `on nuc: ${cause}`, text: expect.stringContaining(cause) });
  });
});
