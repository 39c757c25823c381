import { expect, it, vi } from 'vitest';
import type { AppPod } from '../../../../../source/domain/apps/types.ts';
import { WorkloadReader } from '../../../../../source/state/run/handlers/workload-reader.ts';
import { appPod, openRecorder } from '../../../../helpers/apps.ts';
import { ok, readAt } from '../../../../helpers/nodes.ts';
import { placementWithPending, workloadReading } from '../../../../helpers/workloads.ts';
import { runOf, signal, stubHandlers } from './handler-stubs.ts';

async function openAfterList() {
  const { options, readWorkloads } = stubHandlers();
  readWorkloads.mockResolvedValue(workloadReading({}, { placement: placementWithPending('', ['intel']) }));
  const reader = new WorkloadReader(options);
  await reader.read(runOf(), [], false, signal);
  return async (pod: AppPod, { isFresh = false, heardMs = 1000, ticket = runOf().ticket } = {}) => {
    options.cluster.setState({ apps: { status: 'ok', value: openRecorder(pod).at(0), at: Date.now() + heardMs } });
    await reader.read({ ...runOf(), ticket }, [], isFresh, signal);
    return readWorkloads.mock.lastCall?.[4]?.pods;
  };
}
const running = appPod('web-1', 'intel');

it.each([running, appPod('pod-1', '', { id: 'shop/pod-1' })])(
  'takes $id from the record after one list',
  async (pod) => {
    expect(await (await openAfterList())(pod)).toEqual([pod]);
  },
);

it.each([
  ['before an irreversible step', running, { isFresh: true }],
  ['at a new step', running, { ticket: 99 }],
  ['if the record has heard nothing since the last list', running, { heardMs: 0 }],
  ['if a new pod is pending', appPod('web-2', ''), {}],
])('lists the pods %s', async (_, pod, options) => {
  expect(await (await openAfterList())(pod, options)).toBeUndefined();
});

it.each([
  ['nothing has changed', 1, {}],
  ['a pod changed just before the first', 2, { quietMs: 3000 }],
  ['the first is old', 2, { laterMs: 20_000 }],
  ['the second must be fresh', 2, { isFresh: true }],
  ['the step is new', 2, { ticket: 99 }],
])('of two readings, if %s, %i reach Kubernetes', async (_, count, more) => {
  const own = { quietMs: 3001, laterMs: 1000, isFresh: false, ticket: runOf().ticket, ...more };
  const { options, readWorkloads, cluster } = stubHandlers();
  cluster.setState({ apps: { status: 'ok', value: new Map(), at: Date.now() - own.quietMs } });
  const reader = new WorkloadReader(options);
  await reader.read(runOf(), [], false, signal);
  vi.advanceTimersByTime(own.laterMs);
  await reader.read({ ...runOf(), ticket: own.ticket }, [], own.isFresh, signal);
  expect(readWorkloads).toHaveBeenCalledTimes(count);
});

it('counts a node as back since it was first seen so in this boot', () => {
  const reader = new WorkloadReader(stubHandlers({}, { apps: ok(new Map()) }).options);
  function see(boot: string, isBack: boolean) {
    vi.advanceTimersByTime(1);
    reader.noteNode(boot, isBack);
    return reader.getHistory()?.backAt;
  }
  expect([see('one', true), see('one', true), see('two', true), see('two', false)]).toEqual([
    readAt + 1,
    readAt + 1,
    readAt + 3,
    null,
  ]);
});

it('has no history without a record', () => {
  expect(new WorkloadReader(stubHandlers().options).getHistory()).toBeUndefined();
});
