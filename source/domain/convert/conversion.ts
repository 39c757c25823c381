import type { FolderMistake, FolderPlace } from '../drift/drift-state.ts';
import type { FilePlan } from './plan.ts';

/** What the user has to do in a file that is not written. Both are empty for a JSON patch, which has to be rewritten. */
export interface ByHand {
  /** Places that go. */
  readonly removes: readonly string[];
  /** The documents that come, with placeholders for secrets. */
  readonly adds: string;
}

export interface ConvertedFile extends FilePlan {
  /** Why it is not changed here; null if it may be. */
  readonly fixed: string | null;
  /** null if it is not written. */
  readonly change: { readonly path: string; readonly before: string; readonly after: string } | null;
  readonly byHand: ByHand | null;
}

/** Whether a machine can have its new configuration. */
export interface MachineProof {
  readonly name: string;
  /** What talosctl says against the configuration as it is: nothing is written for this machine. */
  readonly refused: string | null;
  /** Why talosctl could not check the new one. */
  readonly unchecked: string | null;
}

export interface Conversion {
  readonly files: readonly ConvertedFile[];
  /** Of machines whose files change, also by hand, and of those that talosctl refuses. */
  readonly machines: readonly MachineProof[];
  readonly mistakes: readonly FolderMistake[];
  /** Files that may have more of the old form than could be seen. */
  readonly unexamined: readonly string[];
  /** What the folder does not say, and what was assumed instead. */
  readonly guesses: readonly string[];
}

/** A place in the repository that uses a talosctl that is too old for the new documents. */
export interface OtherUser extends FolderPlace {
  readonly minor: string;
}

/** All that is shown of a conversion. */
export interface ShownConversion extends Conversion {
  readonly folder: string;
  readonly others: readonly OtherUser[];
  /** Machines that did not say which Talos they run, with the reason. */
  readonly unread: readonly string[];
}

export const changedIn = ({ files }: Conversion): readonly ConvertedFile[] =>
  files.filter(({ change }) => change !== null);

/** Whether anything can leave the old form, if only by hand. */
export const hasWork = ({ files }: Conversion): boolean =>
  files.some(({ change, byHand }) => change !== null || byHand !== null);

/** Whether a file or a machine could not be read, or talosctl refuses a configuration as it is. */
export const hasProblems = ({ mistakes, unread, machines }: ShownConversion): boolean =>
  mistakes.length + unread.length > 0 || machines.some(({ refused }) => refused !== null);
