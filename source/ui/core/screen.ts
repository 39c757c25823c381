import { getLastValue } from '../../domain/base/loaded.ts';
import type { Route } from '../../domain/cluster/inventory/endpoint-failure.ts';
import type { TalosService } from '../../domain/cluster/nodes/node.ts';
import type { ClusterToJoin, PreparedMachine } from '../../domain/deploy/choices.ts';
import type { MachinePatchFile } from '../../domain/deploy/machine.ts';
import type { ListedContainer, LogSource } from '../../domain/logs/source.ts';
import type { PlannedCommand, UpgradeChoices, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import type { WaySize } from '../../domain/run/overview/estimate.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import type { UpgradeGoal } from '../../domain/upgrade/goal.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { DataSource } from '../../state/data-source.ts';
import type { DeployedCluster } from '../../state/deploy/deploy-state.ts';
import type { DeploymentController } from '../../state/deploy/deployment.ts';
import type { DeployRecord } from '../../state/deploy/record.ts';
import type { EarlierLinesLoader } from '../../state/logs/earlier-lines.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import type { RunDriver } from '../../state/run/run-driver.ts';
import type { PaletteEntryNames } from '../../views/view.ts';
import type { LayoutWithInput } from '../format/layout.ts';
import type { KeyName } from '../input/keys.ts';
import type { PageDataSource, PageSources } from './data-sources.ts';
import type { LogPickerEntry, LogReader, LogWindowSize } from './log-view.ts';
import type { PageName } from './page-names.ts';
import type { FaultListItem } from './page-states.ts';
import type { ShownExplanation } from './shown-explanation.ts';
import type { KeyboardFocus, ViewStore } from './view-state.ts';

export interface PracticeFaults {
  /** True if the practice cluster was started with a fault. */
  readonly wereGiven?: boolean;
  /** Lists all faults, and whether each is active for this node (or for the cluster, if it is cluster-wide). */
  list(address: string): readonly FaultListItem[];
  /** Toggles a fault. The address is used only if the fault affects a single node. */
  toggle(name: string, address: string): void;
}

/** Copies, saves or opens lines from the screen. Each result is a single sentence for the user. */
export interface LineExporter {
  /** Relative paths are saved in this folder, e.g. "~/talos". */
  readonly folder: string;
  /** @param what - how the result message names the text; the default is its number of lines */
  copy(text: string, what?: string): Promise<string>;
  save(
    path: string,
    lines: AsyncIterable<string>,
  ): Promise<{ readonly sentence: string } | { readonly problem: string }>;
  /**
   * Opens the lines in $PAGER or $EDITOR. `at` is called once they are written and gives the line number, from 1.
   * Resolves to an error message, or null on success.
   */
  open(
    program: 'pager' | 'editor',
    lines: AsyncIterable<string>,
    title: string,
    at: () => number,
  ): Promise<string | null>;
  /** Opens an existing file in $EDITOR at this line. Resolves to an error message, or null on success. */
  edit(path: string, line: number): Promise<string | null>;
  /** Lets the user change the lines in $EDITOR. `saved` is null unless they saved another text. */
  revise(
    lines: readonly string[],
    fileName: string,
    line: number,
  ): Promise<{ readonly saved: string | null; readonly problem: string | null }>;
}

/** Resolves to the Kubernetes containers of a node, or to the reason why they are unknown. */
export type ContainerReader = (address: string) => Promise<readonly ListedContainer[] | { readonly message: string }>;

/** Resolves to the logs of the containers and virtual machines that a node's Talos runs itself. */
export type HostedLogReader = (address: string) => Promise<readonly LogSource[]>;

/** Gives read-only access to the survey, which holds the data read for a plan. */
export type SurveySource = DataSource<PlanSurvey>;

export interface ReleaseListUpdater {
  /**
   * Fetches the releases and updates the release table. Calling it also permits later automatic `refresh` calls.
   * @returns the result as a sentence
   */
  update(): Promise<string>;
  /** Does the same as `update` if the user has consented and six hours have passed. Otherwise resolves to null. */
  refresh(): Promise<string | null>;
}

/** Where the last run was one step towards. It outlasts the program. */
export interface GoalRecord {
  read(): UpgradeGoal | null;
  /** Null forgets it. */
  save(goal: UpgradeGoal | null): void;
}

export interface UpgradeSource {
  readonly goal: GoalRecord;
  readonly survey: SurveySource;
  /** This table is always current, because it changes when the list of releases is updated. */
  readonly releases: ReleaseTable;
  /** Null in the practice cluster. */
  readonly releaseList: ReleaseListUpdater | null;
  /** These choices come from the configuration or the command line. */
  readonly defaults: UpgradeChoices;
  /**
   * Resolves to the command line's choices once the node names are known, and rejects if a node does not exist. If this
   * is set, the program opens the wizard. It is null if the program was not started for an upgrade.
   */
  readonly commandLine: (() => Promise<UpgradeChoices>) | null;
  /** Starts reading the data for a plan, and continues until `stop` is called. */
  start(): void;
  stop(): void;
  /** Reads everything again. The existing data stays visible meanwhile. */
  refresh(): void;
  /** Pulls the given images, which are keyed by node address. */
  pull(images: Readonly<Record<string, string>>): void;
  plan(choices: UpgradeChoices): UpgradePlan;
  /** Says how long the run of this plan should take. Null if it upgrades no node. */
  describeDuration(plan: UpgradePlan): string | null;
  /** Only the time, e.g. "7 to 16 min". */
  estimateDuration(plan: UpgradePlan): string | null;
  estimateWay(size: WaySize): string;
  /** Returns the exact command line as a user would type it. */
  shown(command: PlannedCommand): string;
  readonly run: RunSource;
}

/** Provides the state of the run and takes the user's decisions. */
export interface RunSource extends Omit<RunDriver, 'unfinished' | 'open' | 'begin' | 'nudge' | 'close'> {
  /**
   * Describes an unfinished run from the journal of a cluster with this name, before the cluster has responded. Returns
   * null if there is none.
   */
  unfinished(clusterName: string): string | null;
  /**
   * Looks for an unfinished run once the cluster's id is known, and resumes it. This only checks the current state and
   * starts nothing. A run that another talos-tui owns is only shown. A second call does nothing.
   */
  open(): void;
  /** Starts a run with the plan for these choices. Returns the reason why it cannot start, or null if it started. */
  begin(choices: UpgradeChoices): string | null;
}

export interface DeploySource extends DeploymentController {
  /** The absolute path of the folder that the deployment writes. */
  readonly folder: string;
  readonly releases: ReleaseTable;
  /** The host of the Image Factory, such as "factory.talos.dev". */
  readonly factory: string;
  /** A cluster that the machines can join. It is undefined while that is still being checked. */
  readonly running: ClusterToJoin | null | undefined;
  /** The patches of the machines that an earlier deployment wrote into the folder. */
  readonly patches: readonly MachinePatchFile[];
  /** The machines that the folder has configurations for. It is empty if this deployment writes the folder. */
  readonly prepared: readonly PreparedMachine[];
  routeTo?(address: string): Route | undefined;
  getCluster(record: DeployRecord): DeployedCluster;
  readonly isPractice: boolean;
}

/** The user leaves a deployment either for the live view or to quit the program. */
export type DeployExitChoice = 'view' | 'quit';

/** A screen has this instead of a cluster while a cluster is being deployed. */
export interface DeploySession {
  readonly source: DeploySource;
  end(choice: DeployExitChoice): void;
}

/** One entry in the table that drives the key handler, the footer, the help and the README. */
export interface KeyBinding {
  /** The name under `keys` in config.json, shared by all bindings of an action. Without it, the keys are fixed. */
  readonly name?: string;
  readonly keys: readonly KeyName[];
  readonly focus: readonly KeyboardFocus[];
  /** The footer label, of one or two words. With null, the key only appears there through `footerNow`. */
  readonly footer: string | null;
  /** Returns a footer label that depends on the current state, or null to omit the key. */
  readonly footerNow?: (screen: Screen) => string | null;
  /** In a footer that is too narrow for all keys, this one gets space as early as an urgent one. */
  readonly isPreferred?: true;
  readonly description: string;
  /** The palette finds the key by these words. */
  readonly searchNames?: PaletteEntryNames;
  /** Returns true if the user probably wants this key now, which puts it first in the footer. */
  readonly urgent?: (screen: Screen) => boolean;
  /** Returns the reason why the key is unavailable now, or null. The help shows the key with this reason. */
  readonly unavailable?: (screen: Screen) => string | null;
  /** The key only opens another page, so the list of all actions can run it from anywhere. */
  readonly isPage?: true;
  /**
   * The key acts on the selected row. If no such row is in view, the list of all actions only navigates to the rows.
   * For node actions, an open node screen counts as the selected row.
   */
  readonly isRowAction?: true;
  /** The palette runs the action on top of any page, without going back to the nodes. */
  readonly keepsPage?: true;
  /** The key only works on the practice cluster, and is hidden on others. */
  readonly practice?: true;
  readonly run: (screen: Screen) => void;
}

/**
 * Derives a binding's `unavailable` and `run` from one function.
 * @param plan - returns either the reason why the key is unavailable or the function to run
 */
export const defineKeyAction = (
  plan: (screen: Screen) => string | (() => unknown),
): Pick<KeyBinding, 'run'> & Required<Pick<KeyBinding, 'unavailable'>> => ({
  unavailable(screen) {
    const reason = plan(screen);
    return typeof reason === 'string' ? reason : null;
  },
  run(screen) {
    const act = plan(screen);
    if (typeof act !== 'string') act();
  },
});

type PageBinding = Omit<KeyBinding, 'focus' | 'footer'> & Partial<KeyBinding>;

/** Binds keys on the given pages or panes. A binding may name its own `focus`, and has no footer label by default. */
export function bindKeys(
  places: KeyboardFocus | readonly KeyboardFocus[],
  bindings: readonly PageBinding[],
): readonly KeyBinding[] {
  const focus = [places].flat();
  return bindings.map((binding) => ({ focus, footer: null, ...binding }));
}

/** The part of a page's definition that commands read through `Screen`, because the registry imports them. */
export interface PageControls {
  /** Returns the data that the page reads beyond the shared cluster data. */
  source?(screen: Screen): PageDataSource;
  /** The keys of a view or a tool page. A tool page's keys include the one that opens it from the node table. */
  readonly bindings?: readonly KeyBinding[];
  /** Call this after closing the page, because some pages then stop reading data. */
  onClose?(screen: Screen): void;
}

/** Holds everything that key handlers can use. Commands and views reach the program only through this. */
export interface Screen {
  readonly view: ViewStore;
  noteKeyPress(): void;
  /** Null on a real cluster. */
  readonly faults: PracticeFaults | null;
  /** This deployment is shown instead of a cluster. It is null in the live view. */
  readonly deploy: DeploySession | null;
  /** Returns the addresses of the nodes in the table, in order. */
  shownIds(): readonly string[];
  /** Returns the address of the selected node, or null if the table is empty. */
  selectedId(): string | null;
  /** Returns the selected node's services, in the order of their pane. */
  shownServices(): readonly TalosService[];
  log(): LogState;
  readonly reader: LogReader;
  readonly loadEarlierLines: EarlierLinesLoader;
  logSize(): LogWindowSize;
  /** Returns the log picker's entries that match the typed text. */
  choices(): readonly LogPickerEntry[];
  readonly readContainers: ContainerReader;
  readonly readHostedLogs: HostedLogReader;
  readonly exporter: LineExporter;
  /** Returns the binding whose default key is `key` in this focus, with the user's custom keys applied. */
  bindingOf(key: KeyName, focus: KeyboardFocus): KeyBinding | undefined;
  /** The whole key table, with the user's custom keys applied. */
  readonly bindings: readonly KeyBinding[];
  nodeName(address: string): string;
  /** Returns the notice to show below the nodes, or null if there is none. */
  notice(state: ClusterState): string | null;
  /** Returns the fault that the live view explains, or null if there is none. */
  explanation(): ShownExplanation | null;
  /** Returns true if the cluster's answer stands above whatever hides the table. */
  hasAnswerAbove(): boolean;
  /** Returns the current time in ms since the epoch. */
  now(): number;
  /** Runs a callback once after a delay, and returns a function that cancels it. */
  later(ms: number, callback: () => void): () => void;
  /** A key or paste must be dropped if it may have been typed before the user could read a prompt. */
  shouldDropKey(key?: KeyName): boolean;
  pageControls(page: PageName): PageControls;
  /** Shows the result of a key in the footer until the next key press. */
  showNote(note: string): void;
  cluster(): ClusterState;
  readonly upgrade: UpgradeSource;
  readonly sources: PageSources;
  plan(): UpgradePlan;
  layout(): LayoutWithInput;
  /** Returns how far the open dialog can scroll, in lines. */
  dialogOverflow(): number;
  /** Requests the logs that the screen needs now, e.g. after the terminal was resized. */
  syncLogs(): void;
  refresh(): void;
  /** Hands the terminal to ssh's prompt. */
  logIn(): void;
  quit(): void;
  suspend(): void;
  /** Redraws every cell of the terminal, including those that are believed to be unchanged. */
  repaint(): void;
  /** Switches to the next theme until the program ends, and returns the theme's name. */
  nextTheme(): string;
  /** Sends a notification, and resolves to a message that says how. It is null on a screen that sends none. */
  readonly testNotification: (() => Promise<string>) | null;
}

/** This marks a simulated cluster, so that nobody confuses it with a real one. */
export const practiceBadgeText = 'PRACTICE';

/** Returns the name that users type to confirm an operation on the cluster. */
export function getClusterDisplayName({ cluster }: Pick<Screen, 'cluster'>): string {
  const { clusterName, context } = cluster();
  return getLastValue(clusterName) ?? context;
}

/** A page or dialog draws the screen's data into an area of this size. */
export interface PageProps {
  readonly screen: Screen;
  readonly columns: number;
  readonly rows: number;
}
