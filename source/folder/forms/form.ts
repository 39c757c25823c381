import type { FolderMistake, FolderNote, FolderPlace } from '../../domain/drift/drift-state.ts';
import type { RunningVersions } from '../../domain/drift/node-drift.ts';
import type { PatchHome } from '../written-values.ts';
import type { Layer, Subject } from './layer.ts';

/** The texts of a folder, by their path below it, with slashes. */
export type FormFiles = ReadonlyMap<string, string>;

/** Where the tool's own fields set something for a machine. */
export type OwnPlaces = Readonly<Partial<Record<Subject, FolderPlace | undefined>>>;

/** The entry of one machine. */
export interface FormNode {
  readonly name: string;
  /** A variable hides all or part of its host name, so `name` only describes it. */
  readonly isNameHidden?: boolean;
  /** What the folder's program calls it. */
  readonly id: string;
  readonly addresses: readonly string[];
  readonly role: 'controlplane' | 'worker' | null;
  /** It stands for all machines of its role. */
  readonly isForRole?: boolean;
  readonly place: FolderPlace;
  /** Versions and schematic; null for what cannot be read. */
  readonly wanted: RunningVersions;
  /** In the order in which they apply: the last one wins. */
  readonly layers: readonly Layer[];
  readonly own: OwnPlaces;
}

/** Replaced by the private folder for the output. */
export const outputPlaceholder = '{output}';
/** Replaced by the machine. A command without it makes the configurations of all machines. */
export const nodePlaceholder = '{node}';
/** Replaced by the file of that machine. */
export const filePlaceholder = '{file}';

/** How the folder's own program makes whole configurations. */
export interface FormProgram {
  /** It is run in the folder: some look there for their secrets. Empty if none is known. */
  readonly command: readonly string[];
  /** Why it must not be run now; null if it may be. */
  readonly refusal: FolderNote | null;
  /** Its output is made without the file of the machine, which talosctl then has to add. */
  readonly lacksNodeFile?: boolean;
  /** The option with which it prints values that it hides otherwise, as `***`. */
  readonly reveals?: string;
  /** It may ask for a password or a fingerprint: never in the background. */
  readonly asksUser?: boolean;
  /** It adds to the lists of `talosctl gen config` only what the layers have. */
  readonly addsNothing?: boolean;
  /** It does not check what it makes. */
  readonly isUnchecked?: boolean;
}

/** A folder in the form of a tool, as far as it can be read without that. */
export interface FolderForm {
  readonly nodes: readonly FormNode[];
  readonly program: FormProgram;
  /** Beside those of the layers. */
  readonly mistakes: readonly FolderMistake[];
  readonly notes: readonly FolderNote[];
  /** Where a patch for one machine belongs, or for all of them, and how it is written there. */
  home(node: FormNode | null): PatchHome;
}

/** One form, by the files that it has. */
export interface FormDefinition {
  /** What is at the top of each such folder. */
  readonly marks: readonly RegExp[];
  /** null if the folder is something else after all. */
  read(files: FormFiles): FolderForm | null;
}
