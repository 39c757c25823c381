import type { FolderFileError, FolderLocation, FolderNote } from '../../domain/drift/drift-state.ts';
import type { RunningVersions } from '../../domain/drift/node-drift.ts';
import type { PatchDestination } from '../cluster-values.ts';
import type { PatchLayer, ToolSetting } from './layer.ts';

/** The paths are relative to the folder and use forward slashes. */
export type TextsByPath = ReadonlyMap<string, string>;

/** Maps each setting (disk, host name, …) to where the tool's own fields define it for a machine. */
export type ToolFieldLocations = Readonly<Partial<Record<ToolSetting, FolderLocation | undefined>>>;

export interface ToolFolderNode {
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
  /** The requested versions and schematic. A value is null if it cannot be read. */
  readonly wanted: RunningVersions;
  /** The layers are in the order in which they apply, so the last one wins. */
  readonly layers: readonly PatchLayer[];
  readonly own: ToolFieldLocations;
}

/** In a command, this placeholder is replaced with the path of the private output folder. */
export const outputPlaceholder = '{output}';
/** In a command, this placeholder is replaced with the machine's id. Without it, the command generates all machines. */
export const nodePlaceholder = '{node}';
/** In a command, this placeholder is replaced with the path of the machine's file. */
export const filePlaceholder = '{file}';

/** Describes how the folder's own tool generates complete configurations. */
export interface GeneratorCommand {
  /** This command runs in the folder, where some tools look for their secrets. It is empty if no command is known. */
  readonly command: readonly string[];
  /** This explains why the command must not run now, or is null if it may. */
  readonly refusal: FolderNote | null;
  /** If true, the output does not include the machine's own file, so talosctl has to add it. */
  readonly lacksNodeFile?: boolean;
  /** This option makes the tool print values that it otherwise hides as `***`. */
  readonly reveals?: string;
  /** If true, the tool may ask for a password or fingerprint, so it never runs in the background. */
  readonly asksUser?: boolean;
  /**
   * If true, the tool adds no list entries of its own to the output of `talosctl gen config`, only those of the
   * patches.
   */
  readonly addsNothing?: boolean;
  /** If true, the tool does not validate its output. */
  readonly isUnchecked?: boolean;
}

/** Describes a folder in a tool's format, as far as it can be read without running the tool. */
export interface ParsedToolFolder {
  readonly nodes: readonly ToolFolderNode[];
  readonly program: GeneratorCommand;
  /** These errors are in addition to those of the layers. */
  readonly fileErrors: readonly FolderFileError[];
  readonly notes: readonly FolderNote[];
  /** Returns where and how to write a patch for one machine, or for all machines if `node` is null. */
  home(node: ToolFolderNode | null): PatchDestination;
}

export interface FolderFormatDefinition {
  /** Each pattern must match some name at the top level of a folder in this format. */
  readonly marks: readonly RegExp[];
  /** Returns null if the folder turns out to be in another format. */
  read(files: TextsByPath): ParsedToolFolder | null;
}
