import { isUnwell } from '../../domain/apps/assess.ts';
import type { WorkloadHistory } from '../../domain/apps/history.ts';
import { watchedOwnerKinds } from '../../domain/apps/recorder.ts';
import { getCurrentApps } from '../../domain/apps/summary.ts';
import { isOfKind } from '../../domain/kubernetes/workload.ts';
import type { ClusterStore } from '../store.ts';
import type { DoctorStore } from './select-diagnosis.ts';

/** Resolves to null if the workload cannot be read. */
export type WorkloadHistoryReader = (key: string, signal: AbortSignal) => Promise<WorkloadHistory | null>;

interface HistorySources {
  readonly cluster: ClusterStore;
  readonly store: DoctorStore;
  readonly readHistory?: WorkloadHistoryReader | undefined;
  readonly signal: AbortSignal;
}

/** Reads what has changed about these applications. A reading stays until another succeeds or its application works. A DaemonSet may explain other problems. */
export async function loadHistories(
  keys: readonly string[],
  { cluster, store, readHistory, signal }: HistorySources,
): Promise<void> {
  const read = await Promise.all(
    keys
      .filter((key) => isOfKind(key, ...watchedOwnerKinds))
      .map(async (key) => {
        const history = await readHistory?.(key, signal);
        return history ? [[key, history] as const] : [];
      }),
  );
  const record = getCurrentApps(cluster.getState());
  const known = [...(store.getState().histories ?? [])];
  const kept = known.filter(([key]) => {
    const app = record?.get(key);
    return app ? isUnwell(app) || isOfKind(key, 'DaemonSet') : record === null;
  });
  const histories = new Map([...kept, ...read.flat()]);
  if (!signal.aborted && (histories.size > 0 || known.length > 0)) store.setState({ histories });
}
