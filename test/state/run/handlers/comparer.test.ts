import { expect, it } from 'vitest';
import type { HandlerOptions } from '../../../../source/state/run/effect-handlers.ts';
import { Comparer } from '../../../../source/state/run/handlers/comparer.ts';
import type { ControlPlaneReader } from '../../../../source/state/upgrade-k8s/control-plane-reader.ts';
import { comparedNode } from '../../../domain/compare/compare-lab.ts';
import { before, foundAt, runNode, runPlan } from '../../../domain/run/run-lab.ts';
import { runWith } from '../../../domain/run/state-lab.ts';

const workloads = { broken: [], baseline: comparedNode({ items: [{ kind: 'disk', id: 'lost since' }] }).baseline };
const readsAgain = 'reads the cluster again';

function recordAfter(starts: number) {
  const options = new Proxy({} as HandlerOptions, { get: () => expect.unreachable(readsAgain) });
  const run = runWith(runPlan(), [{ starts, before: { ...before, workloads } }]);
  const node = runNode('m1mac', '10.0.0.3');
  return new Comparer(options, {} as ControlPlaneReader).record(
    run,
    node,
    foundAt(node.address),
    new AbortController().signal,
  );
}

it.each([1, 2])('a retry after %i starts keeps the first baseline', async (starts) => {
  expect((await recordAfter(starts)).found?.before.workloads).toBe(workloads);
});

it('a node that was never started gets a new baseline', async () => {
  await expect(recordAfter(0)).rejects.toThrow(readsAgain);
});
