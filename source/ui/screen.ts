import type { Service } from '../domain/node.ts';
import type { Choices, Plan, PlannedCommand } from '../domain/preflight/plan.ts';
import type { Survey } from '../domain/preflight/survey.ts';
import type { ReleaseTable } from '../domain/releases.ts';
import type { Choice as RunChoice } from '../domain/run/types.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { LogState } from '../state/logs/log-tail.ts';
import type { RunView } from '../state/run/run-view.ts';
import type { Binding } from './binding.ts';
import type { EverydaySources } from './data-sources.ts';
import type { Deploying } from './deploy/deploy-view.ts';
import type { MeasuredLayout } from './format/layout.ts';
import type { Key } from './input/keys.ts';
import type { ContainerChoice, LogChoice } from './logs/picker.ts';
import type { LogReader } from './logs/reader.ts';
import type { WindowSize } from './logs/window.ts';
import type { PageName } from './pages/page.ts';
import type { FaultLine, Focus, ViewStore } from './view-state.ts';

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
export type ReadContainers = (
  address: string,
) => Promise<readonly ContainerChoice[] | { readonly message: string }>;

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
