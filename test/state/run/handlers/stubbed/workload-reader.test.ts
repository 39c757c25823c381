import { expect, it } from 'vitest';
import type { AppPod } from '../../../../../source/domain/apps/types.ts';
import { WorkloadReader } from '../../../../../source/state/run/handlers/workload-reader.ts';
import { appPod, openLedger } from '../../../../helpers/apps.ts';
import { placementWithPending, workloadReading } from '../../../../helpers/workloads.ts';
import { runOf, signal, stubHandlers } from './handler-stubs.ts';

async function openAfterList() {
  const { options, readWorkloads } = stubHandlers();
  readWorkloads.mockResolvedValue(workloadReading({}, { placement: placementWithPending('', ['intel']) }));
  const reader = new WorkloadReader(options);
  await reader.read(runOf(), [], false, signal);
  return async (pod: AppPod, { isFresh = false, heardMs = 1000, ticket = runOf().ticket } = {}) => {
    options.cluster.setState({ apps: { status: 'ok', value: openLedger(pod).at(0), at: Date.now() + heardMs } });
    await reader.read({ ...runOf(), ticket }, [], isFresh, signal);
    return readWorkloads.mock.lastCall?.[5]?.pods;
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
