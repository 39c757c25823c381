import type { Engine } from '../../program/engine.ts';
import { takeSnapshot } from '../../program/health/snapshot.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { listUncheckedParts } from '../../state/json-snapshot.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { type ReadSetup, readClusterOnce } from './read-cluster.ts';

/**
 * `--once` and `health` read the same, so that they give the same verdict.
 * @param onNodesRead - may start other work, beside the doctor's round
 */
export async function readSnapshot(
  setup: ReadSetup,
  shutdown: Shutdown,
  onNodesRead?: (engine: Engine) => void,
): Promise<{ readonly engine: Engine; readonly state: ClusterState }> {
  const engine = await readClusterOnce({ ...setup, showsHealth: true }, shutdown);
  onNodesRead?.(engine);
  return { engine, state: await takeSnapshot(engine, setup) };
}

export const describeUnchecked = (state: ClusterState): string =>
  `not checked: ${listUncheckedParts(state).join(', ')}`;
