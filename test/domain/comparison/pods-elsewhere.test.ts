import { describe, expect, it } from 'vitest';
import type { Application, RecordedFailure } from '../../../source/domain/apps/types.ts';
import type { AppHistory } from '../../../source/domain/comparison/compare-workloads.ts';
import { type JudgeInput, judge } from '../../../source/domain/comparison/judge.ts';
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
const second = { pod: 'apps/web-2' };

const web = appKey('web');

/** Two pods of web are not ready on this node, during a drain. */
const findWeb = (node: string, apps: Application[], more: Partial<JudgeInput> = {}) =>
  judge({
    baseline: { [web]: 1 },
    kubernetes: workloadReading({
      [web]: { wanted: 2, pods: [1, 3].map((n) => ({ ...podOn(node, 'not ready'), name: `apps/web-${n}` })) },
    }),
    nodes: [comparedNode({}, { kubernetesName: 'intel' }, { name: 'nuc' })],
    history: toHistory(...apps),
    ...{ away: [], isDrained: true, accepted: [], muted: [] },
    ...more,
  }).findings.find(({ key }) => key === web);

describe('what moved before a failure', () => {
  const moved = (name: string, at: number | null, node = 'intel') =>
    app(name, { pods: [appPod(`${name}-1`, node, { createdAt: at && at * 1000 })] });
  const describeFor = (...apps: Application[]) =>
    findWeb('ryzen', [{ ...moved('web', 140), failures: [crash(150)] }, ...apps])?.text.split('; ')[1];

  it('is listed with the nearest first', () => {
    expect(describeFor(moved('db', -29), moved('broker', 159))).toBe(
      'just before, apps/broker, apps/db moved to intel',
    );
  });

  it.each([
    moved('early', -30),
    moved('late', 160),
    moved('undated', null),
    moved('far', 140, 'ryzen'),
    { ...moved('agent', 140), key: 'DaemonSet apps/agent' },
  ])('leaves out $key', (one) => {
    expect(describeFor(one)).toBeUndefined();
  });
});

describe('a pod on an untouched node', () => {
  const createdAt = (...seconds: number[]) => ({
    pods: [1, 3].map((n, index) => appPod(`web-${n}`, 'ryzen', { createdAt: Number(seconds[index]) * 1000 })),
  });
  const afterDrain = { isDrained: false };

  it.each<[string, boolean, Partial<Application>, Partial<JudgeInput>?]>([
    ['failed after the return', true, { failures: [crash(101)] }],
    ['failed before it', false, { failures: [crash(100)] }],
    ['was never seen ready', false, { failures: [crash(101, second)] }],
    ['is being rolled out', false, { failures: [crash(101)], isRollingOut: true }],
    ['failed before a retry', false, { failures: [crash(101)] }, { isRetry: true }],
    ['fails while a node is verified', false, { failures: [crash(101)] }, { isVerifying: true }],
    ['is not in the record', false, { key: 'other' }],
    ['a step has left unready', true, createdAt(100, 101), afterDrain],
    ['was created after the step', false, createdAt(101, 101), afterDrain],
    ['may be either, without the record', true, createdAt(101, 101), { ...afterDrain, history: undefined }],
  ])('that %s is waited for: %s', (_, waits, own, more = {}) => {
    expect(findWeb('ryzen', [app('web', own)], more)?.verdict).toBe(waits ? 'stop' : 'pass');
  });
});

it.each([
  [null, 'not ready'],
  ['no AppArmor', 'no AppArmor'],
])('prefers the refusal %s of the kubelet as the cause', (refusal, cause) => {
  expect(findWeb('intel', [app('web', { refusal })])).toMatchObject({
    cause: `on nuc: ${cause}`,
    text: expect.stringContaining(cause),
  });
});
