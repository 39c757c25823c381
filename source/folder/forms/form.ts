import type { FolderFileError, FolderLocation, FolderNote } from '../../domain/drift/drift-state.ts';
import type { RunningVersions } from '../../domain/drift/node-drift.ts';
import type { PatchDestination } from '../cluster-values.ts';
import type { PatchLayer, ToolSetting } from './layer.ts';

/** The paths are relative to the folder and use forward slashes. */
export type FileTextsByPath = ReadonlyMap<string, string>;

/** Records where the tool's own fields set each subject for a machine. */
export type ToolFieldLocations = Readonly<Partial<Record<ToolSetting, FolderLocation | undefined>>>;

export interface FolderNodeEntry {
  readonly name: string;
  /** If true, a variable hides all or part of the host name, so `name` is only a description. */
  readonly isNameHidden?: boolean;
  /** The folder's tool uses this name for the machine. */
  readonly id: string;
  readonly addresses: readonly string[];
  readonly role: 'controlplane' | 'worker' | null;
  /** If true, the entry stands for all machines of its role. */
  readonly isForRole?: boolean;
  readonly place: FolderLocation;
  /** These are the requested versions and schematic. A value is null if it cannot be read. */
  readonly wanted: RunningVersions;
  /** The layers are in the order in which they apply, so the last one wins. */
  readonly layers: readonly PatchLayer[];
  readonly own: ToolFieldLocations;
}

/** The private output folder replaces this text in a command. */
export const outputPlaceholder = '{output}';
/** The machine replaces this text in a command. A command without it generates all machines' configurations. */
export const nodePlaceholder = '{node}';
/** The machine's file replaces this text in a command. */
export const filePlaceholder = '{file}';

/** Describes how the folder's own tool generates complete configurations. */
export interface GeneratorCommand {
  /** The command runs in the folder, because some tools look for their secrets there. It is empty if unknown. */
  readonly command: readonly string[];
  /** This explains why the command must not run now, or is null if it may. */
  readonly refusal: FolderNote | null;
  /** If true, the output does not include the machine's own file, so talosctl has to add it. */
  readonly lacksNodeFile?: boolean;
  /** This option makes the tool print values that it otherwise hides as `***`. */
  readonly reveals?: string;
  /** If true, the tool may ask for a password or fingerprint, so it never runs in the background. */
  readonly asksUser?: boolean;
  /** If true, the tool adds only the layers' entries to the lists from `talosctl gen config`. */
  readonly addsNothing?: boolean;
  /** If true, the tool does not validate its output. */
  readonly isUnchecked?: boolean;
}

/** Describes a folder in a tool's format, as far as it can be read without running the tool. */
export interface ParsedToolFolder {
  readonly nodes: readonly FolderNodeEntry[];
  readonly program: GeneratorCommand;
  /** These errors are in addition to those of the layers. */
  readonly mistakes: readonly FolderFileError[];
  readonly notes: readonly FolderNote[];
  /** Returns where and how to write a patch for one machine, or for all machines if `node` is null. */
  home(node: FolderNodeEntry | null): PatchDestination;
}

export interface FolderFormatDefinition {
  /** Each pattern must match some name at the top level of a folder in this format. */
  readonly marks: readonly RegExp[];
  /** Returns null if the folder turns out to be in another format. */
  read(files: FileTextsByPath): ParsedToolFolder | null;
}
