import type { PastChange } from '../../domain/cluster/history/history.ts';
import type { DataSource } from '../data-source.ts';
import { followPastChanges } from '../past-changes.ts';
import type { ClusterStore } from '../store.ts';
import type { RunView } from './run-view.ts';

/** Keeps the live view's copy of the audit log. A step's outcome is often logged before its machine is seen to be down. */
export function keepPastChanges(
  cluster: ClusterStore,
  run: DataSource<RunView>,
  read: () => readonly PastChange[],
): () => void {
  const publish = (pastChanges: readonly PastChange[]): void => cluster.setState({ pastChanges });
  let lastPosition = '';
  const stopRun = run.subscribe(() => {
    const view = run.getState();
    const state = 'run' in view ? view.run?.state : undefined;
    const position = state ? `${state.at} ${state.phase}` : '';
    if (position === lastPosition) return;
    lastPosition = position;
    publish(read());
  });
  const stopNodes = followPastChanges(cluster, read, publish);
  return () => {
    stopRun();
    stopNodes();
  };
}
