import type { Engine } from '../../program/engine.ts';
import { takeSnapshot } from '../../program/health/snapshot.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { listUncheckedParts } from '../../state/json-snapshot.ts';
import type { ClusterStore } from '../../state/store.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { formatNodeTable } from './node-table.ts';
import { canShowPreview, erasePreview, showPreview } from './preview.ts';
import { isAnyNodeResponding, type ReadSetup, readClusterOnce } from './read-cluster.ts';

const previewIntervalMs = 100;

/** Shows the table from the first response on, while the verdict is being proved. Returns what ends and erases it. */
function previewNodes(store: ClusterStore): () => void {
  let shown = '';
  let timer: NodeJS.Timeout | undefined;
  function draw(): void {
    timer = undefined;
    const lines = [
      '○ checking the cluster …',
      '',
      ...formatNodeTable(store.getState(), Date.now(), process.stdout.rows),
    ];
    if (lines.join('\n') !== shown) showPreview(lines);
    shown = lines.join('\n');
  }
  const unsubscribe = store.subscribe((state) => {
    if (isAnyNodeResponding(state)) timer ??= setTimeout(draw, shown === '' ? 0 : previewIntervalMs);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
    erasePreview();
  };
}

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
    if (hasPreview && canShowPreview()) preview.defer(previewNodes(store));
  };
  const engine = await readClusterOnce({ ...setup, showsHealth: true, onOpen }, shutdown);
  onNodesRead?.(engine);
  return { engine, state: await takeSnapshot(engine, setup) };
}

export const describeUnchecked = (state: ClusterState): string =>
  `not checked: ${listUncheckedParts(state).join(', ')}`;
