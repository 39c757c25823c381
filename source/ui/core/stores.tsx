import { createContext, type ReactElement, type ReactNode, useContext, useSyncExternalStore } from 'react';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { DataSource } from '../../state/data-source.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import { selectNodeAddresses, selectVisibleNodes } from '../format/node-rows.ts';
import type { LogReader } from './log-view.ts';
import type { Screen } from './screen.ts';
import { getCursorIndex, type ViewState, type ViewStore } from './view-state.ts';

/** Gives read-only, rate-limited access to the engine's store (source/terminal/throttled-store.ts). */
export type ClusterSource = DataSource<ClusterState>;

export type LogsSource = DataSource<LogState>;

interface Stores {
  readonly cluster: ClusterSource;
  readonly log: LogsSource;
  readonly reader: LogReader;
  readonly view: ViewStore;
}

const StoresContext = createContext<Stores | null>(null);

export function StoresProvider(props: Stores & { readonly children: ReactNode }): ReactElement {
  const { cluster, log, reader, view, children } = props;
  return <StoresContext value={{ cluster, log, reader, view }}>{children}</StoresContext>;
}

function useStores(): Stores {
  const stores = useContext(StoresContext);
  if (!stores) throw new Error('no StoresProvider above');
  return stores;
}

/** The component re-renders whenever the selector returns a different object, so selectors must return stable ones. */
export function useCluster<T>(select: (state: ClusterState) => T): T {
  const { cluster } = useStores();
  return useSyncExternalStore(cluster.subscribe, () => select(cluster.getState()));
}

/** Components that draw log lines also need `useLogState` to notice new lines. */
export function useLogReader(): LogReader {
  return useStores().reader;
}

/** Components that use this hook re-render with every batch of lines. */
export function useLogState(): LogState {
  const { log } = useStores();
  return useSyncExternalStore(log.subscribe, log.getState);
}

/** A selection gets its logs some time after it was opened. */
export function useHasLogs(): boolean {
  const { log } = useStores();
  return useSyncExternalStore(log.subscribe, () => log.getState().sources.length > 0);
}

export function useView<T>(select: (state: ViewState) => T): T {
  const { view } = useStores();
  return useSyncExternalStore(view.subscribe, () => select(view.getState()));
}

/** Returns undefined if the table is empty. */
export function useSelectedNode(): NodeRecord | undefined {
  const filter = useView((view) => view.filter);
  const sort = useView((view) => view.sort);
  const selected = useView((view) => view.selected);
  const shown = useCluster((state) => selectVisibleNodes(state, { filter, sort }));
  return shown[getCursorIndex(selectNodeAddresses(shown), selected)];
}

/** Returns the data read for a plan, and re-renders the component when more arrives. */
export function useSurvey({ upgrade }: Screen): PlanSurvey {
  const { subscribe, getState } = upgrade.survey;
  return useSyncExternalStore(subscribe, getState);
}
