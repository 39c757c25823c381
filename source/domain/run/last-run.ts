import type { LastRun } from '../doctor/causes/last-run.ts';
import { getAppName } from '../kubernetes/workload.ts';
import type { NodeCondition, RunState } from './types.ts';
import { listBlamedSteps, listNodeSteps, type PlacedStep } from './undo/move-back.ts';

const failedConditions: readonly NodeCondition[] = ['does not answer', 'on its way', 'not well', 'not as planned'];

function listAnnounced({ node: { address }, nodeState }: PlacedStep): LastRun['announced'] {
  const down = nodeState.before?.forecast?.filter(({ outcome }) => outcome === 'down') ?? [];
  return down.flatMap(({ key, reason, clients = [] }) => [
    { workload: key, address, reason },
    ...clients.map((workload) => ({ workload, address, reason: `it needs ${getAppName(key)}` })),
  ]);
}

/** What the doctor and the header must know of a run, so that they agree with it. */
export function summarizeLastRun(state: RunState): LastRun {
  const open = listNodeSteps(state).filter(({ nodeState }) => nodeState.starts > 0 && nodeState.state !== 'done');
  const failed = open.filter(
    ({ nodeState }) => nodeState.state !== 'working' && failedConditions.includes(nodeState.condition),
  );
  const blamed = listBlamedSteps(state).filter(({ nodeState }) => nodeState.state === 'done');
  return {
    givenUp: [...failed, ...blamed].map(({ node: { address }, nodeState: { observation, before } }) => ({
      address,
      bootMarker: observation?.bootMarker ?? before?.bootMarker ?? null,
    })),
    announced: open.flatMap(listAnnounced),
  };
}
