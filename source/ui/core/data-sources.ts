import type { ActionPlan, ActionRequest, ActionState } from '../../domain/actions/types.ts';
import type { AppPod } from '../../domain/apps/types.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ConfigDifference } from '../../domain/drift/difference.ts';
import type { DriftState, FolderLocation } from '../../domain/drift/drift-state.ts';
import type { VersionLine } from '../../domain/drift/version-lines/judge.ts';
import type { SchematicProposal } from '../../domain/extensions/proposal.ts';
import type { KubeconfigWriteOptions } from '../../domain/kubeconfig/types.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import type { VisibleMeters } from '../../domain/meters/meters.ts';
import type { PowerPlan, PowerRequest } from '../../domain/power/types.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import type { SchematicEdit } from '../../domain/talos/schematic-change.ts';
import type { Timeline } from '../../domain/timeline/types.ts';
import type { AppListState } from '../../state/apps/app-list.ts';
import type { RenewalState } from '../../state/certificate/renewal.ts';
import type { ContextListState } from '../../state/contexts/context-list.ts';
import type { DataSource } from '../../state/data-source.ts';
import type { DoctorState } from '../../state/doctor/select-diagnosis.ts';
import type { CollectedReport, ShareSubject } from '../../state/doctor/share-reads.ts';
import type { ExtensionsDraft } from '../../state/extensions/draft.ts';
import type { IncidentKeeper } from '../../state/incidents/incident-keeper.ts';
import type { KubeconfigState, KubeconfigWriteResult } from '../../state/kubeconfig/kubeconfig.ts';
import type { NewestBackup } from '../../state/recovery/backup.ts';
import type { RecoveryManager } from '../../state/recovery/recoveries.ts';
import type { BundleCollectorState, SupportTarget } from '../../state/support/support-bundle.ts';
import type { NodeFileResult } from '../../state/tabs/node-file.ts';
import type { TabReadRequest } from '../../state/tabs/tab-reader.ts';
import type { TabsState } from '../../state/tabs/tab-store.ts';
import type { ManifestsUpdateSource } from '../../state/upgrade-k8s/manifests-source.ts';

export interface PageDataSource {
  /** The page and the footer are redrawn when this changes. */
  readonly store: DataSource<unknown>;
  /** A view calls this when it opens. The default is `refresh`. */
  readonly open?: () => void;
  /** A view calls this for its refresh key. The default refreshes the cluster data. */
  readonly refresh?: () => void;
}

export interface TimelineSource extends DataSource<Timeline> {
  /** Reads new out-of-memory kills and configuration changes from the machines, because these are not polled. */
  again(): void;
}

/** Runs short commands that change services, etcd or Node objects. The state is null if none was requested. */
export interface ActionsSource extends DataSource<ActionState | null> {
  plan(request: ActionRequest): ActionPlan;
  /**
   * Checks the first target and then asks for confirmation.
   * @returns the reason why the request cannot start, or null if it started
   */
  /** @param isJustRead - the cluster was read for this request, so the first check does not read it again */
  begin(request: ActionRequest, isJustRead?: boolean): string | null;
  confirm(ticket: number, input: string): boolean;
  /** Tries a failed or refused step again, with new checks and a new confirmation. */
  retry(): void;
  /** Skips a step that is waiting, was refused or failed, and continues with the next. */
  skip(): void;
  /** Drops steps that have not started and closes the request. A running step finishes. */
  close(): void;
}

/** Plans and starts reboots, shutdowns, rollbacks and resets, which use the same run engine as upgrades. */
export interface PowerSource {
  /** Builds the new configurations that an `apply` plan needs, and discards any built earlier. */
  prepare(request: PowerRequest): void;
  plan(request: PowerRequest): PowerPlan;
  /**
   * Starts a run. Each node is confirmed separately before it goes down.
   * @returns the reason why the run cannot start, or null if it started
   */
  begin(request: PowerRequest): string | null;
}

/** The doctor's rounds run in the background, whatever is on the screen. */
export interface DoctorSource extends DataSource<DoctorState> {
  /** Hurries the rounds, beginning with one now. */
  start(): void;
  /** Returns the rounds to their idle pace. */
  stop(): void;
  /** Runs the doctor, and reads what a report to share adds. */
  collect(subject: ShareSubject): Promise<CollectedReport>;
}

/** Writes files on the user's computer. The methods that write return a sentence about the result or the error. */
export interface FilesSource {
  snapshotPath(): string;
  /** Returns this account's newest saved snapshot, null if none is known, or undefined until that has been read. */
  newestSnapshot(): NewestBackup | null | undefined;
  /** Saves and verifies an etcd snapshot from this control plane. If the result has `isRefused`, another path may work. */
  takeSnapshot(address: string, path: string): Promise<FileWriteResult>;
  readonly kubeconfig: KubeconfigSource;
  readonly support: SupportBundleSource;
}

/** The user's settings for the kubeconfig, exactly as typed. */
export interface KubeconfigFormValues extends KubeconfigWriteOptions {
  /** The path of the file. */
  readonly typed: string;
}

/** Provides the cluster's admin kubeconfig. Its secrets go nowhere but into the file. */
export interface KubeconfigSource extends DataSource<KubeconfigState> {
  /** Returns the abbreviated paths of kubectl's own file and of a suggested separate one. */
  paths(): { readonly merge: string; readonly own: string };
  /** Requests the kubeconfig from the cluster, then plans the changes. */
  open(requested: KubeconfigFormValues): void;
  /** Plans the changes for these settings and puts them into the state. */
  loadPreview(requested: KubeconfigFormValues): void;
  /** Writes the last plan. */
  write(): Promise<KubeconfigWriteResult>;
  /** Discards the kubeconfig and stops reading. */
  close(): void;
}

export interface SupportBundleRequest {
  readonly addresses: readonly string[];
  /** The path as the user typed it. */
  readonly folder: string;
  /** If this is true and talosctl supports it, the bundle is encrypted for Sidero Labs. */
  readonly encrypts: boolean;
  /** The timestamp for the file names, in ms since the epoch. */
  readonly at: number;
}

export interface SupportBundlePlan extends SupportTarget {
  readonly command: PlannedCommand;
}

export interface SupportBundleSource extends DataSource<BundleCollectorState> {
  /** Returns the suggested directory as an abbreviated path. */
  folder(): string;
  /** Returns whether this talosctl encrypts by default, or null while its version is unknown. */
  canEncrypt(): boolean | null;
  plan(requested: SupportBundleRequest): readonly SupportBundlePlan[];
  /** Loads the information that is shown before a bundle is collected. */
  open(): void;
  start(requested: SupportBundleRequest): void;
  /** Cancels the collection, deletes the incomplete file and resets the state. */
  close(): void;
}

export type FileWriteResult =
  { readonly sentences: readonly string[] } | { readonly problem: string; readonly isRefused?: true };

/** Provides the data for the node screen's tabs, which is only read while a tab is visible. */
export interface TabsSource extends DataSource<TabsState> {
  /** Starts reading this tab, or stops if it is null. Has no effect if the tab is already being read. */
  want(requested: TabReadRequest | null): void;
  again(): void;
  /** Reads a file from the node. Cancels the previous read if it is still running. */
  readFile(address: string, path: string): Promise<NodeFileResult>;
  /** Returns the command as it would run, or null if no endpoint is known. */
  command(command: readonly string[], address: string): PlannedCommand | null;
}

export interface MetersSource {
  /** Declares which meters are on the screen. No others are read. */
  want(requested: VisibleMeters): void;
  /** Signals user activity, after which the graphs are sampled every 10 s for a while. */
  wake(): void;
  /** Reports whether the terminal has the focus. Gaining it counts as user activity. */
  setFocus(hasFocus: boolean): void;
}

export interface CertificateSource extends DataSource<RenewalState> {
  /** The abbreviated path of the talosconfig. */
  readonly file: string;
  /** Returns the reason why the certificate cannot be renewed from here, or null. */
  blocker(): string | null;
  /** Returns the command that creates a new certificate, or null if no control plane responds. */
  command(): PlannedCommand | null;
  renew(): void;
  /** Forgets the last result. */
  reset(): void;
  /** Returns the command that creates a new talosconfig from the cluster's secrets once the certificate has expired. */
  recoveryCommand(): string;
}

/** Provides the talosconfig's clusters, which are only checked while their page is open. */
export interface ContextsSource extends DataSource<ContextListState> {
  /** Watches the clusters until `stop`. */
  start(): void;
  stop(): void;
  open(context: string): void;
}

/** Converts the configuration folder to Talos 1.14 documents. The results go into the drift state. */
export interface ConversionSource {
  /** Searches for files in the old format while the page is open. */
  open(): void;
  close(): void;
  /**
   * Plans the conversion and has talosctl check it.
   * @returns the reason why there is nothing to write, or null
   */
  find(): Promise<string | null>;
  /** Writes the files as shown, and returns a message for the footer. */
  write(): Promise<string>;
}

/** Holds draft changes to extensions and kernel arguments before they are passed to the upgrade wizard. */
export interface ExtensionsSource extends DataSource<ExtensionsDraft> {
  /** Reads the factory's list for the Talos version of these nodes. */
  list(nodes: readonly NodeRecord[]): Promise<void>;
  /** Returns the edit for a typed name, or an error message. */
  typed(edit: SchematicEdit): SchematicEdit | string;
  mark(edits: readonly SchematicEdit[]): void;
  /** Builds the new schematics for these nodes. Returns null if that fails or the page was closed. */
  propose(nodes: readonly NodeRecord[]): Promise<SchematicProposal | null>;
  /** Registers the schematics at the factory. Returns null if that fails or the page was closed. */
  send(proposal: SchematicProposal): Promise<SchematicProposal | null>;
  close(): void;
}

export interface PageSources {
  readonly actions: ActionsSource;
  readonly power: PowerSource;
  readonly doctor: DoctorSource;
  readonly timeline: TimelineSource;
  readonly files: FilesSource;
  readonly recovery: RecoveryManager;
  readonly tabs: TabsSource;
  readonly meters: MetersSource;
  readonly apps: AppsSource;
  readonly mutes: Pick<IncidentKeeper, 'mute' | 'unmute'>;
  readonly drift: DriftSource;
  readonly conversion: ConversionSource;
  readonly extensions: ExtensionsSource;
  readonly certificate: CertificateSource;
  readonly contexts: ContextsSource;
  readonly editConfiguration: ConfigurationEditor;
  readonly manifests: ManifestsUpdateSource;
}

/** Opens a file at this line in the user's editor and waits for it to exit. Returns an error message or null. */
export type EditorLauncher = (file: string, line: number) => Promise<string | null>;

/** With `changed`, the file holds a valid new configuration, with placeholders for secrets. */
export type EditResult =
  | { readonly kind: 'changed'; readonly file: string }
  /** `savedPath` is the display path of the edited file, if there is an edit to continue. */
  | { readonly kind: 'ended'; readonly sentence: string; readonly savedPath?: string };

/** Edits machine configurations without changing anything on a node. */
export interface ConfigurationEditor {
  /** Reopens the editor until the configuration is valid or the user gives up. */
  edit(address: string, name: string, open: EditorLauncher): Promise<EditResult>;
}

export interface FolderPatch {
  readonly text: string;
  /** The path relative to the folder. */
  readonly file: string;
  /** A description of the position in the file, or null for a new file. */
  readonly where: string | null;
  /** The number of other nodes that need the same patch, each in its own file. */
  readonly others: number;
}

export interface DriftSource extends DataSource<DriftState> {
  refresh(): void;
  /** Returns the YAML patch that makes a node match the folder, or the reason why there is none. */
  patch(difference: ConfigDifference): { readonly text: string } | { readonly problem: string };
  /** Returns the full path and the line (from 1) where the folder defines the value, or null if unknown. */
  place(address: string, difference: ConfigDifference): Promise<FolderLocation | null>;
  /** Returns a patch in the folder's own style that makes it match the nodes, or the reason why there is none. */
  forFolder(
    addresses: readonly string[],
    difference: ConfigDifference,
  ): Promise<FolderPatch | { readonly problem: string }>;
  readonly versions: {
    /** Puts the lines that disagree with the nodes into the state, to choose from. Returns why there are none, or null. */
    propose(): Promise<string | null>;
    toggle(line: VersionLine): void;
    /** Writes the chosen lines as shown. The result's message is for the footer. */
    write(): Promise<{ readonly isWritten: boolean; readonly message: string }>;
  };
  /** Adds the cluster's name, endpoint and versions to the folder if missing. Returns a message for the footer. */
  saveClusterSettings(): Promise<string>;
  readonly patches: {
    /** Copies the current assignment of patches to nodes into the state, as a proposal to edit. */
    propose(): void;
    /** Returns the reason why the input is invalid, or null. */
    change(input: string, nodes: readonly string[]): string | null;
    /** Saves the proposal in config.json, and returns a message for the footer. */
    save(): Promise<string>;
  };
  /** Allows this folder's rendering program to run, once the user has confirmed. Returns a message for the footer. */
  trust(): Promise<string>;
}

export interface AppsSource extends DataSource<AppListState> {
  setState(change: Partial<AppListState>): void;
  /** The usage and the warnings are read only while the list is shown. */
  setShown(isShown: boolean): void;
  /** Returns the logs of the containers that crashed. A text says why there are none. */
  findCrashLogs(pod: AppPod): Promise<readonly LogSource[] | string>;
}
