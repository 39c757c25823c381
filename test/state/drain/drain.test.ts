import { expect, it, vi } from 'vitest';
import type { Comparison } from '../../../source/domain/comparison/findings.ts';
import type { PortResponse } from '../../../source/domain/drain/serving.ts';
import { createMemoryRecord } from '../../../source/state/drain/change-keeper.ts';
import { type DrainJob, drainNode } from '../../../source/state/drain/drain.ts';
import type { DrainOptions } from '../../../source/state/drain/options.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { permit } from '../../helpers/gate.ts';
import { createMovingCluster } from '../../helpers/moving-cluster.ts';
import { finish, signal, stubHandlers } from '../run/handlers/stubbed/handler-stubs.ts';

const limits = { command: { drain: 300_000 }, evict: 2000 };

/** Drains intel, where wiki starts in 5 s and slow in 45 s. Returns the second at which each old pod was evicted. */
async function drain(job: Partial<DrainJob> = {}, getResponse?: (pod: string, seconds: number) => PortResponse) {
  const { options } = stubHandlers();
  const from = Date.now();
  const getSeconds = (): number => (Date.now() - from) / 1000;
  const cluster = createMovingCluster({ wiki: ['intel'], slow: ['intel'] }, (name) => name === 'intel', {
    slow: 45_000,
  });
  const calls = cluster.connect();
  const evicted: Record<string, number> = {};
  const own: DrainOptions = {
    ...{ ...options, ...calls, limits },
    async readKubernetes(...access) {
      const { placement = expect.unreachable(), ...report } = await calls.readKubernetes(...access);
      const pods = placement.pods.map((pod) =>
        getResponse && pod.surge ? { ...pod, surge: { ...pod.surge, unprobedPorts: [80] } } : pod,
      );
      return { ...report, placement: { ...placement, pods } };
    },
    async evictPods(...args) {
      const remaining = await calls.evictPods(...args);
      for (const { pod } of remaining) evicted[pod] = getSeconds();
      return remaining;
    },
    moves: {
      ...calls.moves,
      callPorts: async (_, ports) => ports.map(({ pod }) => getResponse?.(pod, getSeconds()) ?? 'unknown'),
    },
  };
  const progress = { record: createMemoryRecord(), notify() {}, warn() {}, signal };
  const reason = await finish(
    drainNode(own, { name: 'intel', address: null, permit, purpose: { kind: 'drain' }, ...progress, ...job }),
  );
  return [evicted['default/wiki-0'], evicted['default/slow-1'], reason];
}

/** A judge that compares every 5 s, and decides after 50 s. */
const judging = (subject: object, verdict: string | null = null): Pick<DrainJob, 'awaitMoved' | 'nodes'> => ({
  nodes: { changed: ['ryzen', 'm1mac'], preferred: [], avoided: [] },
  async awaitMoved(_, onWait) {
    for (let round = 0; round < 10; round++) {
      onWait?.({ differences: [{ verdict: 'settling', subject }] } as unknown as Comparison);
      await abortableDelay(5000);
    }
    return verdict;
  },
});
const slowPods = { kind: 'workload', app: 'default/slow' };

it('retires each old pod as soon as its own successor has served for two seconds', async () => {
  expect(await drain()).toEqual([7, 47, null]);
});

it('does not wait for the judge if the successors run on nodes that the run has not changed', async () => {
  expect(await drain({ ...judging(slowPods), nodes: { changed: ['other'], preferred: [], avoided: [] } })).toEqual([
    7,
    47,
    null,
  ]);
});

it('trusts a successor on a changed node after a whole comparison that waits only for other pods', async () => {
  expect(await drain(judging(slowPods))).toEqual([14, 54, null]);
});

it('retires no old pod while the judge doubts the pod network, or after it has stopped the drain', async () => {
  expect(await drain(judging({ kind: 'pod network' }, 'pods cannot be reached'))).toEqual([
    undefined,
    undefined,
    'pods cannot be reached',
  ]);
});

it('keeps an old pod without a readiness probe until its successor responds as it does', async () => {
  expect(
    await drain({}, (pod, seconds) => (pod === 'default/wiki-3' && seconds < 25 ? 'refuses' : 'responds')),
  ).toEqual([25, 47, null]);
});

it('gives a successor 15 s if no call shows whether it serves', async () => {
  expect(await drain({}, () => 'unknown')).toEqual([20, 60, null]);
});

it('deletes a confirmed pod once its eviction is refused, logs that, and deletes no other', async () => {
  const { options, evictPods, note } = stubHandlers();
  const deletePod = vi.fn().mockResolvedValue(undefined);
  const pods = ['data/db-0', 'data/other-0'].map((pod) => ({ pod, uid: `uid of ${pod}`, refusal: 'its budget' }));
  evictPods.mockResolvedValueOnce(pods.map((one) => ({ ...one, refusal: null }))).mockResolvedValueOnce(pods);
  const own = { ...options, limits, moves: { ...options.moves, deletePod } };
  const job = { name: 'intel', address: null, permit, record: createMemoryRecord(), notify() {}, warn() {}, signal };
  expect(await finish(drainNode(own, { ...job, purpose: { kind: 'drain' }, stopped: ['data/db-0'] }))).toBeNull();
  expect(deletePod.mock.calls.map(([, pod, uid]) => [pod, uid])).toEqual([['data/db-0', 'uid of data/db-0']]);
  expect(note).toHaveBeenCalledWith({
    node: null,
    what: ['DELETE', '/api/v1/namespaces/data/pods/db-0'],
    outcome: 'begun',
  });
});

it('does not count a sleep towards the wait for a new pod', async () => {
  let hasSlept = false;
  const [, , reason] = await drain({}, (_, seconds) => {
    if (seconds > 3610) return 'responds';
    if (!hasSlept) vi.setSystemTime(Date.now() + 3_600_000);
    hasSlept = true;
    return 'refuses';
  });
  expect([reason, hasSlept]).toEqual([null, true]);
});
