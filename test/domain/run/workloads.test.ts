import { describe, expect, it } from 'vitest';
import { listHealthProblems } from '../../../source/domain/run/health.ts';
import {
  assessWorkloads,
  buildWorkloadBaseline,
  findRegressions,
  initialWorkloadTimer,
  type Workload,
  type WorkloadReading,
} from '../../../source/domain/run/workloads.ts';
import { upgraded } from './run-lab.ts';

const ready = { problem: null, restarts: 0 };
const agent: Workload = {
  kind: 'DaemonSet pod',
  id: 'kube-system/cilium',
  name: 'kube-system/cilium-x1',
  ...ready,
};
const tunnel: Workload = { kind: 'service', id: 'ext-tailscale', name: 'ext-tailscale', ...ready };
const proxy: Workload = {
  kind: 'static pod',
  id: 'default/haproxy',
  name: 'default/haproxy-intel',
  ...ready,
};
const crashing = (restarts: number): Workload => ({
  ...agent,
  problem: 'CrashLoopBackOff',
  failure: 'backing off',
  restarts,
});

const reading = (workloads: readonly Workload[], more: Partial<WorkloadReading> = {}): WorkloadReading => ({
  ...{ kubernetesName: 'intel', extensions: ['tailscale'], workloads, unread: {}, deletedDaemonSets: [] },
  ...more,
});

/** The state of the node at each observation, given with its time in seconds. */
function statesOf(before: readonly Workload[], ...seen: readonly (readonly [number, WorkloadReading])[]) {
  const baseline = buildWorkloadBaseline(reading(before));
  const node = { stage: 'running', kubernetesReady: true };
  let timer = initialWorkloadTimer;
  return seen.map(([seconds, now]) => {
    const question = {
      baseline,
      reading: now,
      isReconfigured: false,
      node,
      at: seconds * 1000,
      steadyMs: 30_000,
    };
    const judged = assessWorkloads(question, timer);
    timer = judged.timer;
    return judged.report.state;
  });
}

describe('after a reboot, a node', () => {
  it('is steady once everything has stayed ready, even in a new pod', () => {
    const again = reading([{ ...agent, name: 'kube-system/cilium-y2', restarts: 1 }]);
    expect(statesOf([agent], [0, reading([crashing(2)])], [10, again], [39, again], [40, again])).toEqual([
      ...['starting', 'settling', 'settling', 'steady'],
    ]);
  });

  it('waits again after a restart that nobody saw, and gives up on a pod that keeps doing that', () => {
    const seen = Array.from({ length: 16 }, (_, n) => [n * 20, reading([{ ...agent, restarts: n }])] as const);
    const states = statesOf([agent], ...seen);
    expect([states.includes('steady'), states.at(-1)]).toEqual([false, 'broken']);
  });

  it.each([
    ['a crash loop', crashing(5)],
    ['a service that Talos has given up', { ...tunnel, problem: 'failed', failure: 'given up' } as const],
  ])('is broken at once by %s', (_, workload) => {
    expect(statesOf([{ ...workload, ...ready }], [0, reading([workload])])).toEqual(['broken']);
  });

  it('gives a missing or unreadable pod five minutes', () => {
    for (const now of [reading([]), reading([], { unread: { 'DaemonSet pod': 'refused' } })]) {
      expect(statesOf([agent], [0, now], [299, now], [300, now])).toEqual(['starting', 'starting', 'broken']);
    }
  });

  it('is broken if it has another name', () => {
    expect(statesOf([agent], [0, reading([agent], { kubernetesName: 'talos-x1' })])).toEqual(['broken']);
  });

  it('believes the worse of two reports of a static pod', () => {
    expect(statesOf([proxy], [0, reading([{ ...proxy, problem: 'exit code 1' }, proxy])])).toEqual(['starting']);
  });
});

describe('it does not count', () => {
  it('what was broken before', () => {
    expect(statesOf([crashing(3)], [0, reading([crashing(30)])])).toEqual(['steady']);
    const workloads = buildWorkloadBaseline(reading([{ ...tunnel, problem: 'failed' }]));
    const now = { ...upgraded, ready: false, unmet: ['services'], servicesDown: ['ext-tailscale'] };
    const ailments = (seen: typeof now) => listHealthProblems({ cordoned: false, workloads }, { isMember: true }, seen);
    expect(ailments(now)).toEqual([]);
    expect(ailments({ ...now, servicesDown: ['ext-tailscale', 'kubelet'] })).toHaveLength(1);
    expect(ailments({ ...now, unmet: ['services', 'time'] })).toEqual(['not ready']);
  });

  it('what was removed on purpose', () => {
    const noted = buildWorkloadBaseline(reading([agent, tunnel, proxy]));
    const count = (now: WorkloadReading, isReconfigured = false) => findRegressions(noted, now, isReconfigured).length;
    expect(count(reading([]))).toBe(3);
    expect(count(reading([tunnel, proxy], { deletedDaemonSets: [agent.id] }))).toBe(0);
    expect(count(reading([agent, proxy], { extensions: [] }))).toBe(0);
    expect(count(reading([agent], { kubernetesName: 'renamed' }), true)).toBe(0);
  });
});

it('a repair has to bring back what the failed try has broken', () => {
  const noted = buildWorkloadBaseline(reading([crashing(6)]), buildWorkloadBaseline(reading([agent])));
  expect(noted.ready).toEqual([{ kind: agent.kind, id: agent.id, restarts: 6 }]);
  expect(findRegressions(noted, reading([crashing(7)]), false)).toMatchObject([{ isFinal: false }]);
});
