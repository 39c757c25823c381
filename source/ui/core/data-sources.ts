import type { ActionPlan, ActionRequest, ActionState } from '../../domain/actions/types.ts';
import type { Difference } from '../../domain/drift/difference.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import type { Proposal } from '../../domain/extensions/proposal.ts';
import type { Wishes } from '../../domain/kubeconfig/types.ts';
import type { WantedMeters } from '../../domain/meters/meters.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { PowerPlan, PowerRequest } from '../../domain/power/types.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import type { SchematicEdit } from '../../domain/schematic-change.ts';
import type { Timeline } from '../../domain/timeline/types.ts';
import type { RenewalState } from '../../state/certificate/renewal.ts';
import type { ContextsState } from '../../state/contexts/context-list.ts';
import type { DoctorState } from '../../state/doctor/select-diagnosis.ts';
import type { ExtensionsDraft } from '../../state/extensions/draft.ts';
import type { KubeconfigState, KubeconfigWritten } from '../../state/kubeconfig/kubeconfig.ts';
import type { NewestBackup } from '../../state/recovery/backup.ts';
import type { Recoveries } from '../../state/recovery/recoveries.ts';
import type { SupportState, SupportTarget } from '../../state/support/support-bundle.ts';
import type { NodeFileResult } from '../../state/tabs/node-file.ts';
import type { WantedTab } from '../../state/tabs/tab-reader.ts';
import type { TabsState } from '../../state/tabs/tab-store.ts';
import type { ManifestsSource } from '../../state/upgrade-k8s/manifests-source.ts';

/** A store whose values are ready to draw. */
export interface DataSource<S> {
  getState(): S;
  subscribe(listener: () => void): () => void;
}

/** What happened in the cluster. */
export interface TimelineSource extends DataSource<Timeline> {
  /** Asks the machines for new memory kills and configuration changes, which are not polled. */
  again(): void;
}

/** Short commands that change something: services, etcd, Node objects. null if none was requested. */
export interface ActionsSource extends DataSource<ActionState | null> {
  plan(request: ActionRequest): ActionPlan;
  /**
   * Starts with the first target: checks it, then asks for confirmation.
   * @returns why it cannot start; null if it started
   */
  begin(request: ActionRequest): string | null;
  /**
   * Answers the question with this ticket.
   * @returns whether the text confirms it
   */
  confirm(ticket: number, typed: string): boolean;
  /** Tries a failed or refused step again, with new checks and a new confirmation. */
  retry(): void;
  /** Skips a step that is waiting, was refused or failed, and continues with the next. */
  skip(): void;
  /** Drops steps that have not started and closes the request. A running step finishes. */
  close(): void;
}

/** Reboot, shutdown, rollback and reset. They use the same run engine as upgrades. */
export interface PowerSource {
  /** Makes the new configurations that the plan of an `apply` needs; what was made before is forgotten. */
  prepare(request: PowerRequest): void;
  plan(request: PowerRequest): PowerPlan;
  /**
   * Starts a run. No node goes down before its own confirmation.
   * @returns why it cannot start; null if it started
   */
  begin(request: PowerRequest): string | null;
}

/** What the doctor reads beyond the live view, while its page is open or it has found a problem. */
export interface DoctorSource extends DataSource<DoctorState> {
  /** Reads now, then from time to time. */
  start(): void;
  stop(): void;
  /** Mutes the finding with this ID; null unmutes all. @throws if that cannot be saved */
  mute(id: string | null): Promise<void>;
}

/** Writes files on this machine. Each method returns a sentence about the result or the error. */
export interface FilesSource {
  /** The suggested path for an etcd snapshot. */
  snapshotPath(): string;
  /** The newest snapshot that was saved from this account; null if none is known, undefined before that is read. */
  newestSnapshot(): NewestBackup | null | undefined;
  /** Saves an etcd snapshot from this control plane and verifies it. `refused`: another path may work. */
  takeSnapshot(address: string, path: string): Promise<Written>;
  readonly kubeconfig: KubeconfigSource;
  readonly support: SupportSource;
}

/** The user's settings for the kubeconfig, as typed. */
export interface KubeconfigWanted extends Wishes {
  /** The path of the file. */
  readonly typed: string;
}

/** The cluster's admin kubeconfig. Its secrets only go into the file. */
export interface KubeconfigSource extends DataSource<KubeconfigState> {
  /** Suggested paths in short form: kubectl's own file, and a separate one. */
  paths(): { readonly merge: string; readonly own: string };
  /** Requests it from the cluster, then plans the changes. */
  open(wanted: KubeconfigWanted): void;
  /** Plans the changes for these settings and puts them into the state. */
  look(wanted: KubeconfigWanted): void;
  /** Writes the last plan. */
  write(): Promise<KubeconfigWritten>;
  /** Forgets it and stops reading. */
  close(): void;
}

export interface SupportWanted {
  readonly addresses: readonly string[];
  /** As typed. */
  readonly folder: string;
  /** True to encrypt for Sidero Labs, if this talosctl supports it. */
  readonly encrypts: boolean;
  /** Time for the file names, in ms since the epoch. */
  readonly at: number;
}

export interface SupportPlan extends SupportTarget {
  readonly command: PlannedCommand;
}

/** Support bundles, collected one node at a time. */
export interface SupportSource extends DataSource<SupportState> {
  /** The suggested directory, in short form. */
  folder(): string;
  /** Whether this talosctl encrypts by default; null while its version is unknown. */
  canEncrypt(): boolean | null;
  plan(wanted: SupportWanted): readonly SupportPlan[];
  /** Reads what users should know before collecting. */
  open(): void;
  start(wanted: SupportWanted): void;
  /** Cancels collecting, deletes the incomplete file and forgets the rest. */
  close(): void;
}

/** The result of writing a file: sentences about it, or why it failed. */
export type Written =
  | { readonly sentences: readonly string[] }
  | { readonly problem: string; readonly isRefused?: true };

/** Data for the tabs of the node screen, only read while visible. */
export interface TabsSource extends DataSource<TabsState> {
  /** Reads this tab from now on; null: none. If it is already being read, nothing changes. */
  want(wanted: WantedTab | null): void;
  /** Refreshes now. */
  again(): void;
  /** Reads a file from the node. Cancels the previous read if it is still running. */
  readFile(address: string, path: string): Promise<NodeFileResult>;
  /** A command as it would run; null if no endpoint is known. */
  command(command: readonly string[], address: string): PlannedCommand | null;
}

/** Feeds `meters` in the cluster's state. */
export interface MetersSource {
  /** Says what is on the screen; nothing else is read. */
  want(wanted: WantedMeters): void;
  /** Somebody is looking, so the graphs are sampled every few seconds for a while. */
  wake(): void;
  /** The terminal has gained the focus, which counts as looking, or lost it. */
  setFocus(hasFocus: boolean): void;
}

/** The client certificate of the talosconfig in use. */
export interface CertificateSource extends DataSource<RenewalState> {
  /** The path of the talosconfig, in short form. */
  readonly file: string;
  /** Why it cannot be renewed from here; null if it can. */
  whyNot(): string | null;
  /** The command that creates a new one; null if no control plane responds. */
  command(): PlannedCommand | null;
  /** Replaces the certificate in the talosconfig. */
  renew(): void;
  /** Forgets the last result. */
  reset(): void;
  /** Makes a new talosconfig from the secrets of the cluster, after the certificate has expired. */
  regainCommand(): string;
}

/** The clusters of the talosconfig, only checked while their page is open. */
export interface ContextsSource extends DataSource<ContextsState> {
  /** Reads them now and every minute. */
  start(): void;
  stop(): void;
  /** Replaces the cluster on the screen by this one. */
  open(context: string): void;
}

/** Brings the configuration folder to the documents of Talos 1.14. What it finds is in the state of the differences. */
export interface ConversionSource {
  /** Looks for files in the old form while the page is open. */
  open(): void;
  close(): void;
  /**
   * Plans the conversion, and has talosctl check it.
   * @returns why there is nothing to write, or null
   */
  find(): Promise<string | null>;
  /**
   * Writes the files as shown.
   * @returns the result, for the footer
   */
  write(): Promise<string>;
}

/** Changes to extensions and kernel arguments, up to the point where the upgrade wizard takes over. */
export interface ExtensionsSource extends DataSource<ExtensionsDraft> {
  /** Reads the factory's list for the Talos version of these nodes. */
  list(nodes: readonly NodeRecord[]): Promise<void>;
  /** The edit for a typed name, or what is wrong with it. */
  typed(edit: SchematicEdit): SchematicEdit | string;
  mark(edits: readonly SchematicEdit[]): void;
  /** The new schematics of these nodes; null if that fails or the page was closed. */
  propose(nodes: readonly NodeRecord[]): Promise<Proposal | null>;
  /** Registers them at the factory; null if that fails or the page was closed. */
  send(proposal: Proposal): Promise<Proposal | null>;
  /** Forgets everything. */
  close(): void;
}

export interface EverydaySources {
  readonly actions: ActionsSource;
  readonly power: PowerSource;
  readonly doctor: DoctorSource;
  readonly timeline: TimelineSource;
  readonly files: FilesSource;
  readonly recovery: Recoveries;
  readonly tabs: TabsSource;
  readonly meters: MetersSource;
  readonly drift: DriftSource;
  readonly conversion: ConversionSource;
  readonly extensions: ExtensionsSource;
  readonly certificate: CertificateSource;
  readonly contexts: ContextsSource;
  readonly editConfiguration: ConfigurationEditor;
  readonly manifests: ManifestsSource;
}

/** Opens a file in the user's editor at this line, until the editor ends; null on success, else a sentence. */
export type OpenEditor = (file: string, line: number) => Promise<string | null>;

/** `changed`: the file has a valid new configuration, with placeholders for secrets. */
export type EditResult =
  | { readonly kind: 'changed'; readonly file: string }
  /** `keptIn`: the file with the edit, as it is shown, if there is an edit to continue. */
  | { readonly kind: 'ended'; readonly sentence: string; readonly keptIn?: string };

/** Edits machine configurations. Changes nothing on a node. */
export interface ConfigurationEditor {
  /** Opens the editor until the configuration is valid, or the user gives up. */
  edit(address: string, name: string, open: OpenEditor): Promise<EditResult>;
}

/** A patch for the configuration folder itself. */
export interface FolderPatch {
  readonly text: string;
  /** Path relative to the folder. */
  readonly file: string;
  /** The place in the file, as text; null for a new file. */
  readonly where: string | null;
  /** How many other nodes need the same patch, each in its own file. */
  readonly others: number;
}

/** How the nodes compare with the configuration folder. */
export interface DriftSource extends DataSource<DriftState> {
  /** Reads the folder and the nodes now. */
  refresh(): void;
  /** The patch that makes a node match the folder, as YAML; or why there is none. */
  patch(difference: Difference): { readonly text: string } | { readonly problem: string };
  /** Where the folder defines the value: full path and line number from 1. null if unknown. */
  place(address: string, difference: Difference): Promise<{ readonly file: string; readonly line: number } | null>;
  /** The reverse: a patch that makes the folder match the nodes, in the folder's own style; or why there is none. */
  forFolder(addresses: readonly string[], difference: Difference): Promise<FolderPatch | { readonly problem: string }>;
  /**
   * Finds version lines in the folder that an upgrade made outdated and puts them into the state.
   * @returns why there are none, or null
   */
  findVersions(): Promise<string | null>;
  /**
   * Writes these lines as shown.
   * @returns the result; its message is for the footer
   */
  writeVersions(): Promise<{ readonly isWritten: boolean; readonly message: string }>;
  /**
   * Adds cluster name, endpoint and versions to the folder if it does not have them.
   * @returns the result, for the footer
   */
  writeDown(): Promise<string>;
  /** Which nodes get which patch. */
  readonly patches: {
    /** Puts the current assignment into the state, as a proposal. */
    propose(): void;
    /** @returns why the response is not understood, or null */
    change(typed: string, nodes: readonly string[]): string | null;
    /** Saves the proposal in config.json. @returns the result, for the footer */
    save(): Promise<string>;
  };
  /**
   * Allows the program that renders this folder, after the user's confirmation.
   * @returns the result, for the footer
   */
  trust(): Promise<string>;
}
