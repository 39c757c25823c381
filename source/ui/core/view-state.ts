import { createStore, type StoreApi } from 'zustand/vanilla';
import type { LogSource } from '../../domain/logs/source.ts';
import type { ReportDraft } from '../../domain/share/draft.ts';
import { defaultTableSharePercent, type Pane, panesInTabOrder } from '../format/layout.ts';
import { inventoryOrderSort, type NodeSort } from '../format/node-rows.ts';
import type { TextFieldState } from '../input/text-field.ts';
import type { SupportBundleRequest } from './data-sources.ts';
import { initialLogPicker, initialLogView, type LogPickerState, type LogView } from './log-view.ts';
import type { PageName } from './page-names.ts';
import {
  type DeployView,
  type FaultListItem,
  type FaultPickerState,
  initialDeployView,
  initialFaultPicker,
  initialKubeconfigView,
  initialNodeScreenState,
  initialUpgradeView,
  type KubeconfigView,
  type NodeScreenState,
  noPromptState,
  type PageViewState,
  type PowerViewState,
  type PromptHoldState,
  type SnapshotProgress,
  type UpgradeViewState,
} from './page-states.ts';

/** The view state holds no cluster data and is never rate-limited, so that keys respond immediately. */
export interface ViewState {
  /** The selected node's address. Before the first selection it is null, meaning the first node. */
  readonly selected: string | null;
  readonly dialog: 'none' | 'help' | 'faults' | 'rehearsal' | 'line' | 'sources' | 'quit';
  /** The index of the dialog's first visible line. */
  readonly dialogTop: number;
  readonly helpShowsAll: boolean;
  /** The help lists only the keys that match these words, or all keys if this is empty. */
  readonly helpSearch: string;
  readonly helpField: TextFieldState | null;
  /** The node table shows only matching rows, or all rows if this is empty. */
  readonly filter: string;
  readonly filterField: TextFieldState | null;
  readonly sort: NodeSort;
  /** This pane receives the keys if no dialog is open. */
  readonly pane: Pane;
  /** The table gets at most this percentage of the lines that it shares with the other panes. */
  readonly tableShare: number;
  /** The chosen service applies to every node. This is null until the user chooses one. */
  readonly service: string | null;
  /** Unless the user has chosen a service, the shown log stays the same while the node's services change. */
  readonly shownLog: LogSource | null;
  readonly log: LogView;
  readonly picker: LogPickerState;
  /** This message reports the result of the last key press, if nothing else shows it. The next key press clears it. */
  readonly note: string | null;
  /** The `faults` dialog reads this list when it opens and after each toggle. */
  readonly faults: readonly FaultListItem[];
  readonly faultIndex: number;
  /** The dialog stays on this node even if the table changes beneath it. */
  readonly faultsNodeAddress: string;
  readonly rehearsal: FaultPickerState;
  readonly upgrade: UpgradeViewState;
  /** The top page is last. Pages cover the node list, and a dialog covers the pages. */
  readonly pages: readonly PageName[];
  readonly pageViews: Readonly<Partial<Record<PageName, PageViewState>>>;
  /** These settings for a reboot, shutdown, rollback or reset are null until one is planned. */
  readonly power: PowerViewState | null;
  readonly kubeconfig: KubeconfigView;
  /** These settings are null until the first support bundle is planned. */
  readonly support: SupportBundleRequest | null;
  /** The report for an issue, while its page is open. `draft` is null until it is ready. */
  readonly share: {
    readonly draft: ReportDraft | null;
    /** The index of the line that is selected until the cursor moves. */
    readonly startLine?: number;
    readonly problem?: string;
  } | null;
  /** The addresses of the marked nodes, in the order in which they were marked. */
  readonly marked: readonly string[];
  /** This holds the progress of a running etcd snapshot, or the result of the last one. */
  readonly etcdSnapshot: SnapshotProgress | null;
  /** Services are marked by name, so a mark applies to every node. */
  readonly markedServices: readonly string[];
  readonly node: NodeScreenState;
  readonly deploy: DeployView;
  readonly action: PromptHoldState;
  /** If this is false, the terminal handles the mouse, e.g. to select text. */
  readonly hasMouse: boolean;
}

export type ViewStore = StoreApi<ViewState>;

export const initialViewState: ViewState = {
  selected: null,
  dialog: 'none',
  dialogTop: 0,
  helpShowsAll: false,
  helpSearch: '',
  helpField: null,
  filter: '',
  filterField: null,
  sort: inventoryOrderSort,
  pane: 'table',
  tableShare: defaultTableSharePercent,
  service: null,
  shownLog: null,
  log: initialLogView,
  picker: initialLogPicker,
  note: null,
  faults: [],
  faultIndex: 0,
  faultsNodeAddress: '',
  rehearsal: initialFaultPicker,
  upgrade: initialUpgradeView,
  pages: [],
  pageViews: {},
  power: null,
  kubeconfig: initialKubeconfigView,
  support: null,
  share: null,
  marked: [],
  etcdSnapshot: null,
  markedServices: [],
  node: initialNodeScreenState,
  deploy: initialDeployView,
  action: noPromptState,
  hasMouse: false,
};

export function createViewStore(): ViewStore {
  return createStore<ViewState>()(() => initialViewState);
}

/** Names the part of the UI that receives the keys, unless a text field is open. `logs` is the full-screen log. */
export type KeyboardFocus = Pane | 'logs' | 'line' | 'dialog' | 'faults' | 'rehearsal' | 'sources' | 'quit' | PageName;

export function getFocus({ dialog, pane, log, pages }: ViewState): KeyboardFocus {
  const page = pages.at(-1);
  if (dialog === 'none' && page !== undefined) return page;
  if (dialog === 'none') return pane === 'log' && log.isFull ? 'logs' : pane;
  return dialog === 'help' ? 'dialog' : dialog;
}

/** Returns true if no page or dialog covers the first screen. */
export const isOverviewFocused = (view: ViewState): boolean => panesInTabOrder.some((pane) => pane === getFocus(view));

/** Falls back to the first row if the selected id is not in the list. */
export function getCursorIndex(ids: readonly string[], selected: string | null): number {
  return Math.max(0, selected === null ? 0 : ids.indexOf(selected));
}

/** Returns the id that is `steps` rows away, stopping at either end, or null if the list is empty. */
export function moveSelection(ids: readonly string[], selected: string | null, steps: number): string | null {
  const index = Math.min(ids.length - 1, Math.max(0, getCursorIndex(ids, selected) + steps));
  return ids[index] ?? null;
}

/** Falls back to the service whose log is shown for this node, and then to null. */
export function getSelectedService({ service, shownLog }: ViewState, address: string | undefined): string | null {
  return service ?? (shownLog && shownLog.address === address ? shownLog.name : null);
}
