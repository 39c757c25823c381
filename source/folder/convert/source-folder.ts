import type { ConvertedMachine, PlannedFile } from '../../domain/convert/plan.ts';
import type { FolderMistake } from '../../domain/drift/drift-state.ts';
import type { MatchedNode } from '../../domain/drift/match-nodes.ts';

/** What only the machine itself can say. */
export type Reported = Pick<ConvertedMachine, 'version' | 'bootsWithUki'>;

export type ConvertedNode = MatchedNode & Reported;

export interface SourceFile extends PlannedFile {
  /** null if it is no file of its own. */
  readonly path: string | null;
  readonly text: string | null;
  /** A user can change it by hand. */
  readonly isByHand: boolean;
  /** A dollar is written twice there. */
  readonly hasTwoDollars?: boolean;
  readonly isJsonPatch?: true;
}

export interface SourceFolder {
  readonly files: readonly SourceFile[];
  readonly machines: readonly ConvertedMachine[];
  readonly mistakes: readonly FolderMistake[];
  readonly guesses?: readonly string[];
}
