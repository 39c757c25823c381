import { createStore } from 'zustand/vanilla';
import type { appSortKeys } from '../../domain/apps/types.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { getContainerCpuPercents } from '../../domain/tabs/containers.ts';
import { getPodUsages, type PodUsage, type PodWarning } from '../../domain/tabs/pods.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { type ReadTabsOptions, readTabs } from '../tabs/read-tabs.ts';
import { getStoredReading, type TabsState } from '../tabs/tab-store.ts';

/** What the list of applications has beside the record. */
export interface AppListState {
  readonly sort: (typeof appSortKeys)[number];
  /** The application whose pods are listed. */
  readonly opened: string | null;
  /** By pod, from Talos, so it needs no metrics server. */
  readonly usages: ReadonlyMap<string, PodUsage>;
  /** The Warning events of all namespaces. Null until they are read. */
  readonly warnings: ReadResult<readonly PodWarning[]> | null;
  /** For the command: only the names that contain one of these. */
  readonly names?: readonly string[];
}

export const initialAppList: AppListState = { sort: 'trouble', opened: null, usages: new Map(), warnings: null };

/** Each call reads all nodes. The CPU is known from the second on. */
export function createUsageReader(
  cluster: ClusterStore,
  options: ReadTabsOptions,
): () => Promise<AppListState['usages']> {
  let readings: ReadonlyMap<string, TabsState> = new Map();
  return async () => {
    readings = await readTabs(
      selectNodes(cluster.getState().nodes),
      [{ reading: 'podStats', args: [] }],
      options,
      readings,
    );
    return new Map(
      [...readings.values()].flatMap((own) => {
        const { loaded, at, previous } = getStoredReading(own, 'podStats');
        if (loaded.status !== 'ok' || at === null) return [];
        const pair = { now: loaded.value, at, before: previous?.value ?? [], beforeAt: previous?.at ?? at };
        return [...getPodUsages(loaded.value, getContainerCpuPercents(pair))];
      }),
    );
  };
}

export const createAppListStore = () => createStore(() => initialAppList);
