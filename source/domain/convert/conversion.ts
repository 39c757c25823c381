import type { FolderFileError, FolderLocation } from '../drift/drift-state.ts';
import type { FileConversionPlan } from './plan.ts';

/** The edit that the user must make by hand. Both fields are empty for a JSON patch, which must be rewritten. */
export interface ManualEdit {
  readonly removes: readonly string[];
  /** The documents to add, with placeholders for secrets. */
  readonly adds: string;
}

export interface ConvertedFile extends FileConversionPlan {
  /** The reason why the file cannot be changed automatically, or null if it can. */
  readonly fixed: string | null;
  /** Null if the file will not be written. */
  readonly change: { readonly path: string; readonly before: string; readonly after: string } | null;
  readonly byHand: ManualEdit | null;
}

/** The result of validating a machine's new configuration with talosctl. */
export interface MachineValidation {
  readonly name: string;
  /** The error if talosctl rejects the current configuration. Nothing is then written for this machine. */
  readonly refused: string | null;
  /** The reason why talosctl could not validate the new configuration. */
  readonly unchecked: string | null;
}

export interface Conversion {
  readonly files: readonly ConvertedFile[];
  /** This covers machines whose files change (even by hand) and machines that talosctl rejects. */
  readonly machines: readonly MachineValidation[];
  readonly fileErrors: readonly FolderFileError[];
  /** These files may contain old-form settings that could not be detected. */
  readonly unexamined: readonly string[];
  /** These assumptions were made because the folder lacks the information. */
  readonly guesses: readonly string[];
}

/** A location in the repository that refers to a talosctl version too old for the new documents. */
export interface OldTalosctlReference extends FolderLocation {
  readonly minor: string;
}

export interface ConversionReport extends Conversion {
  readonly folder: string;
  readonly others: readonly OldTalosctlReference[];
  /** These machines did not report their Talos version. Each entry includes the reason. */
  readonly unread: readonly string[];
}

export const listChangedFiles = ({ files }: Conversion): readonly ConvertedFile[] =>
  files.filter(({ change }) => change !== null);

/** Changes that must be made by hand also count. */
export const hasAnythingToConvert = ({ files }: Conversion): boolean =>
  files.some(({ change, byHand }) => change !== null || byHand !== null);

/** Returns true if a file or machine could not be read, or talosctl rejects a current configuration. */
export const hasConversionProblems = ({ fileErrors, unread, machines }: ConversionReport): boolean =>
  fileErrors.length + unread.length > 0 || machines.some(({ refused }) => refused !== null);
