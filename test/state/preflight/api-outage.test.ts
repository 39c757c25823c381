import { expect, it } from 'vitest';
import type { FailureKind } from '../../../source/domain/base/failure.ts';
import { loadingState, withError } from '../../../source/domain/base/loaded.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { createApiOutageTracker } from '../../../source/state/preflight/api-outage.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { ok, readAt } from '../../helpers/nodes.ts';

const failure = (kind: FailureKind) => ({ kind, message: kind, hint: null });
const serving = clusterOf(homelabNodes, { kubernetesNodes: ok([]) });
const failing = (kind: FailureKind, before = serving.kubernetesNodes): ClusterState => ({
  ...serving,
  kubernetesNodes: withError(before, failure(kind), readAt),
});
const refused = failing('refused');
const thrice = (state: ClusterState) => [state, state, state];

/** The reads are 30 s apart. */
function track(states: readonly ClusterState[]): readonly boolean[] {
  const isLost = createApiOutageTracker();
  return states.map((state, index) => isLost(state, readAt + 3_600_000 + index * 30_000));
}

it.each(['refused', 'timeout'] as const)('calls the API lost after a minute of "%s", until it responds', (kind) => {
  expect(track([...thrice(failing(kind)), serving])).toEqual([false, false, true, false]);
});

it.each([
  ['it has never responded', thrice(failing('refused', loadingState))],
  ['it fails briefly', [refused, refused, serving, refused]],
  ['our own link was lost', [...thrice({ ...refused, accessFailure: failure('no-route') }), refused]],
  [
    'the only control plane reboots',
    thrice({ ...refused, nodes: clusterOf([{ ...homelabNodes[0], isTakenDown: true }]).nodes }),
  ],
])('does not call the API lost if %s', (_, states) => {
  expect(track(states)).not.toContain(true);
});
