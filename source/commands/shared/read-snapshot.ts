import type { Engine } from '../../program/engine.ts';
import { takeSnapshot } from '../../program/health/snapshot.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { listUncheckedParts } from '../../state/json-snapshot.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { formatNodeTable } from './node-table.ts';
import { followWithPreview } from './preview.ts';
import { isAnyNodeResponding, type ReadSetup, readClusterOnce } from './read-cluster.ts';

const previewLines = (state: ClusterState): readonly string[] => [
  '○ checking the cluster …',
  '',
  ...formatNodeTable(state, Date.now(), process.stdout.rows),
];

/**
 * `--once` and `health` read the same, so that they give the same verdict.
 * @param onNodesRead - may start other work, beside the doctor's round
 */
export async function readSnapshot(
  { hasPreview, ...setup }: ReadSetup & { readonly hasPreview?: boolean },
  shutdown: Shutdown,
  onNodesRead?: (engine: Engine) => void,
): Promise<{ readonly engine: Engine; readonly state: ClusterState }> {
  using preview = new DisposableStack();
  const onOpen = ({ store }: Engine): void => {
    if (hasPreview) preview.defer(followWithPreview(store, isAnyNodeResponding, previewLines));
  };
  const engine = await readClusterOnce({ ...setup, showsHealth: true, onOpen }, shutdown);
  onNodesRead?.(engine);
  return { engine, state: await takeSnapshot(engine, setup) };
}

export const describeUnchecked = (state: ClusterState): string =>
  `not checked: ${listUncheckedParts(state).join(', ')}`;
