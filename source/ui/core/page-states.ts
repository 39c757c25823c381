import type { DeployChoices } from '../../domain/deploy/choices.ts';
import type { Wishes } from '../../domain/kubeconfig/types.ts';
import type { PowerRequest } from '../../domain/power/types.ts';
import { type Choices, noChoices } from '../../domain/preflight/plan.ts';
import type { TabName } from '../../views/sheet.ts';
import { initialChoices, type TabChoices } from '../../views/tabs/tab.ts';
import type { TextFieldState } from '../input/text-field.ts';
import type { PageName, WizardPage } from './page-names.ts';

/** A text field at the bottom. */
export interface Field {
  readonly state: TextFieldState;
  /** Why the submitted text was refused, or null. */
  readonly problem: string | null;
}

/** The text field of a page. */
export interface PageField extends Field {
  /** Its purpose; each page defines its own kinds. */
  readonly kind: string;
  /** The ticket of the question it answers; 0 if none. */
  readonly ticket: number;
}

/** The user's position on a page. */
export interface PageView {
  /** Key of the selected row; null for the first. */
  readonly cursor: string | null;
  /** First visible line of the details, on a page without rows. */
  readonly top: number;
  /** True while the page only shows the full details of the selected row. */
  readonly isWhole: boolean;
  readonly field: PageField | null;
  /** Only rows with these words are shown; empty shows all. */
  readonly filter: string;
}

export const initialPageView: PageView = { cursor: null, top: 0, isWhole: false, field: null, filter: '' };

/** A fault of the practice cluster with its current state. */
export interface FaultLine {
  readonly name: string;
  readonly description: string;
  readonly active: boolean;
}

/** A question that needs a typed text, and whether it accepts keys yet. */
export interface SilenceQuestion {
  /** Ticket of the visible question; null if there is none. */
  readonly question: number | null;
  /** True while all keys are dropped, because a question just appeared or a field was closed automatically. */
  readonly isHeld: boolean;
}

export const notAsked: SilenceQuestion = { question: null, isHeld: false };

/** The state of the node screen: its node and the choices in its tabs. The visible tab is the top page. */
export interface NodeScreenView {
  /** null before it is first opened. */
  readonly address: string | null;
  /** The last visible tab; the next node opens on it. */
  readonly tab: TabName;
  readonly choices: TabChoices;
  /** The tab or page to return to from a full-screen log. */
  readonly behindLog: TabName | { readonly page: PageName } | null;
}

export const initialNodeScreen: NodeScreenView = {
  address: null,
  tab: 'overview',
  choices: initialChoices,
  behindLog: null,
};

export interface DeployView {
  /** null before the page with the choices. */
  readonly choices: DeployChoices | null;
  /** The question before a machine is changed. */
  readonly asked: SilenceQuestion;
}

export const initialDeploy: DeployView = { choices: null, asked: notAsked };

/** The settings for the kubeconfig while its page is open. */
export interface KubeconfigView {
  /** As typed. Each way has its own path. */
  readonly paths: Readonly<Record<Wishes['way'], string>>;
  readonly wishes: Wishes;
  /** The result after writing, as sentences; null before. */
  readonly written: readonly string[] | null;
  /** Why writing failed; null if it succeeded or was not tried. */
  readonly problem: string | null;
}

export const initialKubeconfig: KubeconfigView = {
  paths: { merge: '', own: '' },
  wishes: { way: 'merge', contextName: null, makesCurrent: false, overwrites: false },
  written: null,
  problem: null,
};

/** The user's settings on the page for reboot, shutdown, rollback and reset. */
export interface PowerView {
  /** As chosen. Until the user decides about draining a reboot, the cluster does (`powerRequest`). */
  readonly request: PowerRequest;
  readonly isDrainChosen: boolean;
}

/** An etcd snapshot requested on its page. */
export type SnapshotProgress =
  | { readonly state: 'taking'; readonly name: string; readonly path: string }
  | { readonly state: 'taken'; readonly sentences: readonly string[] }
  | { readonly state: 'failed'; readonly problem: string };

/** A fault for an upgrade rehearsal. */
export interface RehearsalRow {
  /** Name in the practice cluster; null: nothing goes wrong. */
  readonly fault: string | null;
  /** One sentence: what the user will see. */
  readonly seen: string;
  /** False if it affects the whole cluster. */
  readonly isOfNode: boolean;
}

/** The choice of faults for the rehearsal. */
export interface RehearsalView {
  readonly rows: readonly RehearsalRow[];
  readonly cursor: number;
  /** The node address for each fault, by fault name. Faults that are missing here use the default node. */
  readonly places: Readonly<Record<string, string>>;
  /** Names of the chosen faults. */
  readonly marked: readonly string[];
}

export const initialRehearsal: RehearsalView = { rows: [], cursor: 0, places: {}, marked: [] };

export type RunLogName = 'none' | 'talosctl' | 'kernel';

/** The user's position on the run page. */
export interface RunPageView extends SilenceQuestion {
  /** The log that the user has chosen; null before the first choice. */
  readonly log: RunLogName | null;
  /** True once the user has dismissed the list of what happened while nobody was watching. */
  readonly isNewsRead: boolean;
}

export const initialRunPage: RunPageView = {
  ...notAsked,
  log: null,
  isNewsRead: false,
};

/** The user's position and choices in the wizard. Kept after closing it. */
export interface UpgradeView {
  readonly page: WizardPage;
  /** The last open page of the plan, because the run page is empty without a run. */
  readonly planPage: WizardPage;
  readonly choices: Choices;
  /** Set while the nodes of the command line are looked up, or if one does not exist: then no run may start. */
  readonly unknownNodes: { readonly verdict: 'reading' | 'blocked'; readonly reason: string } | null;
  readonly run: RunPageView;
}

export const initialUpgradeView: UpgradeView = {
  page: 'target',
  planPage: 'target',
  choices: noChoices,
  unknownNodes: null,
  run: initialRunPage,
};
