import type { DeployChoices } from '../../domain/deploy/choices.ts';
import type { KubeconfigWriteOptions } from '../../domain/kubeconfig/types.ts';
import type { PowerRequest } from '../../domain/power/types.ts';
import { defaultUpgradeChoices, type UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { TabName } from '../../views/sheet.ts';
import { initialTabChoices, type TabChoices } from '../../views/tabs/tab.ts';
import type { TextFieldState } from '../input/text-field.ts';
import type { PageName, WizardPage } from './page-names.ts';

export interface FieldState {
  readonly state: TextFieldState;
  /** The reason why the submitted text was rejected, or null. */
  readonly problem: string | null;
}

export interface PageField extends FieldState {
  /** The kind identifies the field's purpose. Each page defines its own kinds. */
  readonly kind: string;
  /** This identifies the prompt that the field answers, or is 0 if there is none. */
  readonly ticket: number;
}

export interface PageViewState {
  /** The key of the selected row, or null for the first row. */
  readonly cursor: string | null;
  /** On a page without rows, this is the first visible line of the details. */
  readonly top: number;
  /** True while the page shows only the full details of the selected row. */
  readonly isWhole: boolean;
  readonly field: PageField | null;
  /** Only rows that contain these words are shown. An empty filter shows all rows. */
  readonly filter: string;
}

export const initialPageViewState: PageViewState = { cursor: null, top: 0, isWhole: false, field: null, filter: '' };

export interface FaultListItem {
  readonly name: string;
  readonly description: string;
  readonly active: boolean;
}

/** Tracks a prompt that needs typed text, and whether it accepts keys yet. */
export interface PromptHoldState {
  /** The ticket of the visible prompt, or null if there is none. */
  readonly question: number | null;
  /** All keys are dropped while this is true, because a prompt just appeared or a field closed automatically. */
  readonly isHeld: boolean;
}

export const noPromptState: PromptHoldState = { question: null, isHeld: false };

/** Holds the node screen's node and the choices in its tabs. The visible tab is the top page. */
export interface NodeScreenState {
  /** Null until the node screen is first opened. */
  readonly address: string | null;
  /** The last visible tab. The next node opens on it. */
  readonly tab: TabName;
  readonly choices: TabChoices;
  /** Closing a full-screen log returns to this tab or page. */
  readonly behindLog: TabName | { readonly page: PageName } | null;
}

export const initialNodeScreenState: NodeScreenState = {
  address: null,
  tab: 'overview',
  choices: initialTabChoices,
  behindLog: null,
};

export interface DeployView {
  /** Null until the choices page has been opened. */
  readonly choices: DeployChoices | null;
  /** The state of the question that is asked before a machine is changed. */
  readonly promptHold: PromptHoldState;
}

export const initialDeployView: DeployView = { choices: null, promptHold: noPromptState };

export interface KubeconfigView {
  /** The paths as typed. Merging and writing a separate file each have their own. */
  readonly paths: Readonly<Record<KubeconfigWriteOptions['mode'], string>>;
  readonly options: KubeconfigWriteOptions;
  /** The sentences that describe the result. It is null until the file has been written. */
  readonly written: readonly string[] | null;
  /** The reason why writing failed, or null if it succeeded or was not tried. */
  readonly problem: string | null;
}

export const initialKubeconfigView: KubeconfigView = {
  paths: { merge: '', own: '' },
  options: { mode: 'merge', contextName: null, makesCurrent: false, overwrites: false },
  written: null,
  problem: null,
};

/** Holds the user's settings on the page for reboot, shutdown, rollback and reset. */
export interface PowerViewState {
  /** Until the user chooses whether a reboot drains, `applyDrainDefault` decides from the cluster's state. */
  readonly request: PowerRequest;
  readonly isDrainChosen: boolean;
}

export type SnapshotProgress =
  | { readonly state: 'taking'; readonly name: string; readonly path: string }
  | { readonly state: 'taken'; readonly sentences: readonly string[] }
  | { readonly state: 'failed'; readonly problem: string };

export interface FaultPickerRow {
  /** The fault's name in the practice cluster, or null for the row without a fault. */
  readonly fault: string | null;
  /** This describes in one sentence what the user will see. */
  readonly symptom: string;
  /** False if the fault affects the whole cluster. */
  readonly isOfNode: boolean;
}

export interface FaultPickerState {
  readonly rows: readonly FaultPickerRow[];
  readonly cursor: number;
  /** This maps fault names to node addresses. A fault that is missing here uses the default node. */
  readonly places: Readonly<Record<string, string>>;
  readonly marked: readonly string[];
}

export const initialFaultPicker: FaultPickerState = { rows: [], cursor: 0, places: {}, marked: [] };

export type RunLogName = 'none' | 'talosctl' | 'kernel';

export interface RunPageState extends PromptHoldState {
  /** The log that the user has chosen, or null before the first choice. */
  readonly log: RunLogName | null;
  /** True once the user has dismissed the "While you were away" list. */
  readonly isNewsRead: boolean;
  /** The question shows its commands in full. */
  readonly isCommandWhole?: boolean;
}

export const initialRunPageState: RunPageState = {
  ...noPromptState,
  log: null,
  isNewsRead: false,
};

/** The user's position and choices are retained after the wizard closes. */
export interface UpgradeViewState {
  readonly page: WizardPage;
  /** If there is no run to show, the wizard falls back from the run page to this planning page. */
  readonly planPage: WizardPage;
  readonly choices: UpgradeChoices;
  /** The choices leave out the nodes that were not marked. */
  readonly isForMarks?: boolean;
  /** Set once the user has asked for more than the next steps. */
  readonly showsAllTargets?: boolean;
  /** This blocks a run while the nodes from the command line are being looked up, or if one does not exist. */
  readonly unknownNodes: { readonly verdict: 'reading' | 'blocked'; readonly reason: string } | null;
  readonly run: RunPageState;
}

export const initialUpgradeView: UpgradeViewState = {
  page: 'target',
  planPage: 'target',
  choices: defaultUpgradeChoices,
  unknownNodes: null,
  run: initialRunPageState,
};
