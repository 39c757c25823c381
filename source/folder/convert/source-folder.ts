import type { FileToConvert, MachineToConvert } from '../../domain/convert/plan.ts';
import type { FolderFileError } from '../../domain/drift/drift-state.ts';
import type { NodeToMatch } from '../../domain/drift/match-nodes.ts';

/** Only the machine itself can report these values. */
export type ReportedMachineInfo = Pick<MachineToConvert, 'version' | 'bootsWithUki'>;

export type ConvertedNode = NodeToMatch & ReportedMachineInfo;

export interface SourceFile extends FileToConvert {
  /** Null if the source is not a file of its own. */
  readonly path: string | null;
  readonly text: string | null;
  /** True if the user has to change the file by hand. */
  readonly isByHand: boolean;
  /** If true, a dollar sign is written as `$$` in this file. */
  readonly escapesDollars?: boolean;
  readonly isJsonPatch?: true;
}

export interface SourceFolder {
  readonly files: readonly SourceFile[];
  readonly machines: readonly MachineToConvert[];
  readonly fileErrors: readonly FolderFileError[];
  readonly guesses?: readonly string[];
}
