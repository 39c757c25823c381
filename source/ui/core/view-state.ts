import { createStore, type StoreApi } from 'zustand/vanilla';
import type { LogSource } from '../../domain/logs/source.ts';
import { type Pane, panes, usualShare } from '../format/layout.ts';
import { listedOrder, type Sort } from '../format/rows.ts';
import type { TextFieldState } from '../input/text-field.ts';
import type { SupportWanted } from './data-sources.ts';
import { initialLogView, initialPicker, type LogView, type Picker } from './log-view.ts';
import type { PageName } from './page-names.ts';
import {
  type DeployView,
  type FaultLine,
  initialDeploy,
  initialKubeconfig,
  initialNodeScreen,
  initialRehearsal,
  initialUpgradeView,
  type KubeconfigView,
  type NodeScreenView,
  notAsked,
  type PageView,
  type PowerView,
  type RehearsalView,
  type SilenceQuestion,
  type SnapshotProgress,
  type UpgradeView,
} from './page-states.ts';

/**
 * What the user is looking at. Contains no cluster data and is never rate-limited, so that keys respond immediately.
 */
export interface ViewState {
  /** Address of the selected node; null before the first selection (then the first node is selected). */
  readonly selected: string | null;
  readonly dialog: 'none' | 'help' | 'faults' | 'rehearsal' | 'line' | 'sources' | 'quit';
  /** First visible line of the dialog. */
  readonly dialogTop: number;
  /** True while the help lists the keys of all pages. */
  readonly helpShowsAll: boolean;
  /** The help only lists keys with these words; empty lists all. */
  readonly helpSearch: string;
  /** The help's search field while the user is typing. */
  readonly helpField: TextFieldState | null;
  /** The table's filter; empty shows all. */
  readonly filter: string;
  /** The filter's text field while it is being edited. */
  readonly filterField: TextFieldState | null;
  readonly sort: Sort;
  /** The pane that gets the keys if no dialog is open. */
  readonly pane: Pane;
  /** The table's maximum share of the lines for table and panes, in percent. */
  readonly tableShare: number;
  /** The chosen service, on any node; null before the first choice. */
  readonly service: string | null;
  /**
   * The log of the selected service. If the user has not chosen a service, it stays the same while the node's services
   * change.
   */
  readonly shownLog: LogSource | null;
  readonly log: LogView;
  /** The selection of logs (dialog `sources`). */
  readonly picker: Picker;
  /** The result of the last key if the screen does not show it. Disappears with the next key. */
  readonly note: string | null;
  /** The list in the dialog `faults`, read when it opens and after each toggle. */
  readonly faults: readonly FaultLine[];
  readonly faultIndex: number;
  /** The address of their node. It stays while the table changes below the dialog. */
  readonly faultsOf: string;
  /** The selection of faults (dialog `rehearsal`). */
  readonly rehearsal: RehearsalView;
  /** The choices in the wizard, and its last step. */
  readonly upgrade: UpgradeView;
  /** Open pages, top page last. They are on top of the nodes, and a dialog is on top of them. */
  readonly pages: readonly PageName[];
  readonly pageViews: Readonly<Partial<Record<PageName, PageView>>>;
  /** Settings for a reboot, shutdown, rollback or reset; null before the first. */
  readonly power: PowerView | null;
  readonly kubeconfig: KubeconfigView;
  /** Settings for support bundles; null before the first. */
  readonly support: SupportWanted | null;
  /** Addresses of the marked nodes, in the order they were marked. */
  readonly marked: readonly string[];
  /** An etcd snapshot in progress, or the result of the last one. */
  readonly etcdSnapshot: SnapshotProgress | null;
  /** Names of the marked services, on any node. */
  readonly markedServices: readonly string[];
  readonly node: NodeScreenView;
  readonly deploy: DeployView;
  /** The question on the page of an action. */
  readonly action: SilenceQuestion;
  /** True while the mouse is ours; otherwise the terminal uses it, e.g. to select text. */
  readonly hasMouse: boolean;
}

export type ViewStore = StoreApi<ViewState>;

export const initialView: ViewState = {
  selected: null,
  dialog: 'none',
  dialogTop: 0,
  helpShowsAll: false,
  helpSearch: '',
  helpField: null,
  filter: '',
  filterField: null,
  sort: listedOrder,
  pane: 'table',
  tableShare: usualShare,
  service: null,
  shownLog: null,
  log: initialLogView,
  picker: initialPicker,
  note: null,
  faults: [],
  faultIndex: 0,
  faultsOf: '',
  rehearsal: initialRehearsal,
  upgrade: initialUpgradeView,
  pages: [],
  pageViews: {},
  power: null,
  kubeconfig: initialKubeconfig,
  support: null,
  marked: [],
  etcdSnapshot: null,
  markedServices: [],
  node: initialNodeScreen,
  deploy: initialDeploy,
  action: notAsked,
  hasMouse: false,
};

export function createViewStore(): ViewStore {
  return createStore<ViewState>()(() => initialView);
}

/**
 * The part that gets the keys: exactly one at a time, but an open text field comes first. `logs`: the full-screen log.
 */
export type Focus = Pane | 'logs' | 'line' | 'dialog' | 'faults' | 'rehearsal' | 'sources' | 'quit' | PageName;

export function focusOf({ dialog, pane, log, pages }: ViewState): Focus {
  const page = pages.at(-1);
  if (dialog === 'none' && page !== undefined) return page;
  if (dialog === 'none') return pane === 'log' && log.isFull ? 'logs' : pane;
  return dialog === 'help' ? 'dialog' : dialog;
}

/** Whether no page or dialog covers the first screen. */
export const isFirstScreen = (view: ViewState): boolean => panes.some((pane) => pane === focusOf(view));

/** Index of the selected node in the visible list; the first if it is not in the list. */
export function cursorIndex(ids: readonly string[], selected: string | null): number {
  return Math.max(0, selected === null ? 0 : ids.indexOf(selected));
}

/** The address this many rows further, stopping at the ends; null in an empty list. */
export function moveSelection(ids: readonly string[], selected: string | null, steps: number): string | null {
  const index = Math.min(ids.length - 1, Math.max(0, cursorIndex(ids, selected) + steps));
  return ids[index] ?? null;
}

/** The chosen service, or the one whose log is shown for this node; null if there is neither. */
export function chosenService({ service, shownLog }: ViewState, address: string | undefined): string | null {
  return service ?? (shownLog && shownLog.address === address ? shownLog.name : null);
}
