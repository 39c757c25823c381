import type { JoinedCluster, PreparedMachine } from '../../domain/deploy/choices.ts';
import type { NamedPatch } from '../../domain/deploy/machine.ts';
import { lastValue } from '../../domain/loaded.ts';
import type { Service } from '../../domain/node.ts';
import type { Choices, Plan, PlannedCommand } from '../../domain/preflight/plan.ts';
import type { Survey } from '../../domain/preflight/survey.ts';
import type { ReleaseTable } from '../../domain/releases.ts';
import type { Choice as RunChoice } from '../../domain/run/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { Deployment } from '../../state/deploy/deployment.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { productionMark } from '../format/header.ts';
import type { MeasuredLayout } from '../format/layout.ts';
import type { Key } from '../input/keys.ts';
import type { EverydaySources } from './data-sources.ts';
import type { ContainerChoice, LogChoice, LogReader, WindowSize } from './log-view.ts';
import type { PageName } from './page-names.ts';
import type { FaultLine } from './page-states.ts';
import type { Focus, ViewStore } from './view-state.ts';

/** Faults of the practice cluster. */
export interface Faults {
  /** True if the practice cluster was started with a fault. */
  readonly wereGiven?: boolean;
  /** All faults, and whether each is on for this node (or for the cluster, if it affects the whole cluster). */
  list(address: string): readonly FaultLine[];
  /** Toggles a fault, on this node if it affects a single one. */
  toggle(name: string, address: string): void;
}

/** Copies, saves or opens lines from the screen. Results are a single sentence. */
export interface ExportSource {
  /** Where files are saved whose path is not absolute, e.g. "~/talos". */
  readonly folder: string;
  /** @param what - names it in the sentence; by default the number of lines */
  copy(text: string, what?: string): Promise<string>;
  save(
    path: string,
    lines: AsyncIterable<string>,
  ): Promise<{ readonly sentence: string } | { readonly problem: string }>;
  /**
   * Opens the lines in $PAGER or $EDITOR, at a line number (from 1) that is requested after all lines are written; null
   * on success.
   */
  open(
    program: 'pager' | 'editor',
    lines: AsyncIterable<string>,
    title: string,
    at: () => number,
  ): Promise<string | null>;
  /** Opens an existing file in $EDITOR, at this line; null on success. */
  edit(path: string, line: number): Promise<string | null>;
}

/** The Kubernetes containers of a node, or why they are unknown. */
export type ReadContainers = (address: string) => Promise<readonly ContainerChoice[] | { readonly message: string }>;

/** Data read for a plan, ready to draw: a view of the survey's store. */
export interface SurveySource {
  getState(): Survey;
  subscribe(listener: () => void): () => void;
}

/** The source of newer releases. */
export interface ReleaseList {
  /**
   * Requests them now and updates the release table. That counts as agreeing to `refresh`.
   * @returns the result as a sentence
   */
  update(): Promise<string>;
  /** The same if the user has agreed and six hours have passed; otherwise null. */
  refresh(): Promise<string | null>;
}

/** Plans and data for the upgrade wizard. */
export interface UpgradeSource {
  readonly survey: SurveySource;
  /** Always current: changes after the list of releases was updated. */
  readonly releases: ReleaseTable;
  /** null in the practice cluster. */
  readonly releaseList: ReleaseList | null;
  /** Choices from the configuration or the command line. */
  readonly defaults: Choices;
  /**
   * Choices from the command line, once the node names are known. Then the program starts with the wizard; null if it
   * was not started for an upgrade. Rejects if a node does not exist.
   */
  readonly commandLine: (() => Promise<Choices>) | null;
  /** Starts reading the data for a plan, until `stop`. */
  start(): void;
  stop(): void;
  /** Refreshes everything; existing data stays visible. */
  refresh(): void;
  /** Pulls these images, by node address. */
  pull(images: Readonly<Record<string, string>>): void;
  /** The plan for these choices, from all current data. */
  plan(choices: Choices): Plan;
  /** The exact command line as users would type it. */
  shown(command: PlannedCommand): string;
  readonly run: RunSource;
}

/** The run: its state and the user's decisions. */
export interface RunSource {
  getState(): RunView;
  subscribe(listener: () => void): () => void;
  /**
   * An unfinished run for a cluster with this name, according to its journal, before the cluster has responded; null if
   * there is none.
   */
  unfinished(clusterName: string): string | null;
  /**
   * Looks for an unfinished run once the cluster's id is known, and resumes it. This only checks the current state and
   * starts nothing. If another talos-tui has the run, only shows it. Does nothing the second time.
   */
  open(): void;
  /**
   * Starts a run with the plan for these choices.
   * @returns why it cannot start; null if it started
   */
  begin(choices: Choices): string | null;
  /**
   * Answers the question with this ticket.
   * @returns whether the text confirms it
   */
  confirm(ticket: number, typed: string): boolean;
  choose(choice: RunChoice): void;
  pause(): void;
  resume(): void;
  /**
   * Collects a support bundle from the current node.
   * @returns a sentence with its path, or why it failed
   */
  collectSupport(): Promise<string>;
  /** Closes a finished run, so that a new plan is possible. */
  dismiss(): void;
  /** What continues after the program quits, one sentence each; empty if nothing does. */
  leftRunning(): readonly string[];
}

/** A deployment, and what its pages have to know of it. */
export interface DeploySource extends Deployment {
  /** The folder that comes out of it; a whole path. */
  readonly folder: string;
  readonly releases: ReleaseTable;
  /** The Image Factory that the images come from, as in "factory.talos.dev". */
  readonly factory: string;
  /** A cluster that the machines can join; undefined while it is asked. */
  readonly running: JoinedCluster | null | undefined;
  /** Of the machines that an earlier deployment wrote into the folder. */
  readonly patches: readonly NamedPatch[];
  /** The machines that the folder has configurations for; none if it is written here. */
  readonly prepared: readonly PreparedMachine[];
  readonly isPractice: boolean;
}

/** How the deployment is left: for the live view, or for good. */
export type DeployEnd = 'view' | 'quit';

/** What a screen has instead of a cluster while one is made. */
export interface Deploying {
  readonly source: DeploySource;
  end(how: DeployEnd): void;
}

/** An entry in the table behind the key handler, the footer, the help and the README. */
export interface Binding {
  /** For `keys` in config.json; the same for the same action in other places. Without one, its keys are fixed. */
  readonly name?: string;
  readonly keys: readonly Key[];
  /** Where the key works. */
  readonly focus: readonly Focus[];
  /** One or two words for the footer; null to leave it out, but for `footerNow`. */
  readonly footer: string | null;
  /** Its word in the footer right now, if that depends on something; null to leave it out. */
  readonly footerNow?: (screen: Screen) => string | null;
  /** The text in the help. */
  readonly description: string;
  /** True if users most likely want this key now: then it comes first in the footer. */
  readonly urgent?: (screen: Screen) => boolean;
  /** Why it is not available now; null if it is. The key stays in the help with this reason. */
  readonly unavailable?: (screen: Screen) => string | null;
  /** Leaves its keys to an action that the user has given them: for keys that came later than users' own. */
  readonly yields?: true;
  /** Only shows another page, so the list of all actions does it from everywhere. */
  readonly isPage?: true;
  /**
   * Starts something for the selected row, so from elsewhere the list of all actions only leads to the rows. If it is for nodes, the
   * screen of a node counts as its row.
   */
  readonly isOfRow?: true;
  /** Only works on the practice cluster, and is not listed elsewhere. */
  readonly practice?: true;
  readonly run: (screen: Screen) => void;
}

/**
 * What a key does, and why it does nothing now, in one place.
 *
 * @param plan - the reason, or what to do
 */
export const planned = (
  plan: (screen: Screen) => string | (() => unknown),
): Pick<Binding, 'run'> & Required<Pick<Binding, 'unavailable'>> => ({
  unavailable(screen) {
    const reason = plan(screen);
    return typeof reason === 'string' ? reason : null;
  },
  run(screen) {
    const act = plan(screen);
    if (typeof act !== 'string') act();
  },
});

/** Everything that keys can use. Commands and views only use this part of the program. */
export interface Screen {
  readonly view: ViewStore;
  /** null on a real cluster. */
  readonly faults: Faults | null;
  /** The deployment that is shown instead of a cluster; null in the live view. */
  readonly deploy: Deploying | null;
  /** Addresses of the nodes in the table, in order. */
  shownIds(): readonly string[];
  /** Address of the selected node; null if the table is empty. */
  selectedId(): string | null;
  /** The selected node's services, in the order of their pane. */
  shownServices(): readonly Service[];
  /** The logs, ready to draw. */
  log(): LogState;
  readonly reader: LogReader;
  /** The current size of the log window. */
  logSize(): WindowSize;
  /** The logs to choose from that match the typed text. */
  choices(): readonly LogChoice[];
  readonly readContainers: ReadContainers;
  readonly takeAway: ExportSource;
  /** The binding that has this key in this focus by default, with the user's keys; undefined if none has. */
  bindingOf(key: Key, focus: Focus): Binding | undefined;
  /** The whole key table, with the user's keys. */
  readonly bindings: readonly Binding[];
  nodeName(address: string): string;
  /** The notice above the nodes; null if there is none. */
  notice(state: ClusterState): string | null;
  /** The current time, in ms since the epoch. */
  now(): number;
  /** Calls back once after a delay; returns a function to cancel that. */
  later(ms: number, callback: () => void): () => void;
  /** True if a key or paste must be dropped, because it may have been typed before the user read a question. */
  dropsKey(): boolean;
  /** Call it after closing a page, because some pages then stop reading. */
  pageClosed(page: PageName): void;
  /** Shows the result of a key until the next key press. */
  tell(note: string): void;
  /** The cluster, ready to draw. */
  cluster(): ClusterState;
  readonly upgrade: UpgradeSource;
  readonly everyday: EverydaySources;
  /** The plan for the choices in the wizard, ready to draw. */
  plan(): Plan;
  layout(): MeasuredLayout;
  /** How far the open dialog can scroll, in lines. */
  dialogOverflow(): number;
  /** Requests the log that is needed now, after the terminal was resized. */
  retarget(): void;
  refresh(): void;
  quit(): void;
  suspend(): void;
  /** Redraws every cell of the terminal, whatever it shows. */
  repaint(): void;
  /** Uses the next theme until the program ends. @returns its name */
  nextTheme(): string;
}

/** Marks a simulated cluster, so that nobody confuses it with a real one. */
export const practiceMark = 'PRACTICE';

/** The name of the cluster, as users type it to confirm something. */
export function nameOfCluster({ cluster }: Pick<Screen, 'cluster'>): string {
  const { clusterName, context } = cluster();
  return lastValue(clusterName) ?? context;
}

/** The cluster name for page titles: "homelab", "PRACTICE homelab" or "PRODUCTION shop". */
export function clusterTitle(screen: Pick<Screen, 'cluster' | 'faults'>): string {
  return [
    ...(screen.faults === null ? [] : [practiceMark]),
    ...(screen.cluster().production ? [productionMark] : []),
    nameOfCluster(screen),
  ].join(' ');
}
