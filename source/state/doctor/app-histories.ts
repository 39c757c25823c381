import type { WorkloadHistory } from '../../domain/apps/history.ts';
import { watchedOwnerKinds } from '../../domain/apps/recorder.ts';
import { isOfKind } from '../../domain/kubernetes/workload.ts';
import type { DoctorStore } from './select-diagnosis.ts';

/** Resolves to null if the workload cannot be read. */
export type WorkloadHistoryReader = (key: string, signal: AbortSignal) => Promise<WorkloadHistory | null>;

interface HistorySources {
  readonly store: DoctorStore;
  readonly readHistory?: WorkloadHistoryReader | undefined;
  readonly signal: AbortSignal;
}

/** Reads what has changed about these applications, and forgets all others. A failed read keeps the one before. */
export async function loadHistories(
  keys: readonly string[],
  { store, readHistory, signal }: HistorySources,
): Promise<void> {
  const entries = await Promise.all(
    keys
      .filter((key) => isOfKind(key, ...watchedOwnerKinds))
      .map(async (key) => {
        const history = (await readHistory?.(key, signal)) ?? store.getState().histories?.get(key);
        return history ? [[key, history] as const] : [];
      }),
  );
  const histories = new Map(entries.flat());
  if (!signal.aborted && (histories.size > 0 || store.getState().histories?.size)) store.setState({ histories });
}
