import type { Failure } from '../failure.ts';
import { isFields } from '../fields.ts';
import { counted } from '../words.ts';
import type { Assignment, Assignments } from './assignment.ts';
import { type ConfigurationDocument, type Deletion, type Difference, placeText } from './difference.ts';
import type { LeftToNode } from './left-to-node.ts';
import type { FolderEntry } from './match-nodes.ts';
import type { NodeDrift, RunningVersions } from './node-drift.ts';

/** A line of the folder that gets the version that runs. */
export interface VersionEdit {
  /** Below the folder. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly before: string;
  readonly after: string;
}

/** What is shown before it is written. */
export interface VersionEdits {
  readonly folder: string;
  readonly edits: readonly VersionEdit[];
  /** The whole text of each file when it was read: it is written only if it is still the same. */
  readonly texts: Readonly<Record<string, string>>;
}

/** Where something is written in the folder. */
export interface FolderPlace {
  /** Below the folder. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
}

/** Why a configuration was not read whole, and how to get the rest. Such a configuration may be compared, but never applied. */
export interface MissingPart {
  /** E.g. "topf is not installed here". */
  readonly reason: string;
  readonly next: string;
  /** The file of the folder's mistake or note that reports the same cause, if there is one. */
  readonly reportedAt?: string;
}

/** A machine configuration of the folder, as it is given to a node. Full of secrets: only compared, never shown. */
export interface FolderConfiguration extends FolderEntry {
  readonly documents: readonly ConfigurationDocument[];
  /** Why it could not be read or made; it has no documents then. */
  readonly problem?: string;
  /** Values that the folder leaves to the node. */
  readonly leftToNode?: LeftToNode;
  /** Instead of documents: the patches that can be read, in the order in which they apply. Only what they say is compared. */
  readonly layers?: readonly (readonly ConfigurationDocument[])[];
  /** The names of fields that something else may set, too; if missing, that may be any. */
  readonly alsoSet?: ReadonlySet<string>;
  /** Only without it was the configuration read whole. */
  readonly missing?: MissingPart;
  /** The versions that the node should run, if the documents do not say. */
  readonly wanted?: RunningVersions;
  /** What the folder deletes from a node that has it, e.g. with `$patch: delete`. */
  readonly deletes?: readonly Deletion[];
  /** Values without a place in the folder are defaults of talosctl for a new cluster, which nobody has chosen. */
  readonly hasDefaults?: true;
  /** Where it begins, if it is one entry of a file. */
  readonly place?: FolderPlace;
  /** Where a difference comes from; null if that is not known. */
  readonly placeOf?: (difference: Difference) => FolderPlace | null;
}

/** A line of a conversion's preview. A detail belongs to the heading above it. */
export interface ConversionLine {
  readonly kind: 'warning' | 'heading' | 'detail';
  readonly text: string;
}

/** A file that could not be read as a configuration. */
export interface FolderMistake {
  /** Below the folder. */
  readonly file: string;
  /** From 1; null if it is about the whole file. */
  readonly line: number | null;
  readonly reason: string;
  /** What to do about it, if it is more than correcting the line. */
  readonly next?: string;
}

/** A hint about the folder that is not a mistake, with the next step. */
export interface FolderNote extends FolderMistake {
  readonly next: string;
}

/** Values that the folder lacks and that were taken from the running nodes, e.g. "cluster name homelab". */
type GivenByNodes = readonly string[];

/** The result of reading the folder. */
export type FolderReading =
  | { readonly kind: 'none' }
  | { readonly kind: 'failed'; readonly path: string; readonly error: Failure }
  /** It is rendered by a program that the user has not allowed here yet. */
  | { readonly kind: 'untrusted'; readonly path: string; readonly command: readonly string[] }
  | {
      readonly kind: 'read';
      readonly path: string;
      readonly entries: readonly FolderConfiguration[];
      readonly mistakes: readonly FolderMistake[];
      readonly given: GivenByNodes;
      /** Some of them hold for the whole cluster, so they can be written into the folder. */
      readonly lacksValues?: true;
      readonly notes?: readonly FolderNote[];
      readonly assignments?: Assignments;
      /** The program that would make whole configurations, while the user has not allowed it. */
      readonly asks?: readonly string[];
    };

/** The same for the screen: without the configurations. */
export type FolderView =
  | { readonly kind: 'reading' }
  | Exclude<FolderReading, { readonly kind: 'read' }>
  | (Omit<Extract<FolderReading, { readonly kind: 'read' }>, 'entries'> & {
      /** Files that are for none of the nodes. */
      readonly unmatched: readonly string[];
      /** Where those of them begin that are one entry of a file. */
      readonly unmatchedPlaces?: Readonly<Record<string, FolderPlace>>;
      /** When all nodes were last compared with it, in ms since 1970; null before the first time. */
      readonly comparedAt: number | null;
    });

/** The program of the folder that the user has not allowed yet; null if there is none. */
export function askedCommand(folder: FolderView): readonly string[] | null {
  if (folder.kind === 'untrusted') return folder.command;
  return folder.kind === 'read' ? (folder.asks ?? null) : null;
}

/** How one node compares with the folder. */
export type NodeComparison =
  | { readonly kind: 'reading' }
  | { readonly kind: 'no file' }
  /** Several configurations are for it. */
  | { readonly kind: 'ambiguous'; readonly files: readonly string[] }
  | { readonly kind: 'unread'; readonly reason: string }
  | {
      readonly kind: 'compared';
      readonly file: string;
      readonly drift: NodeDrift;
      /** Documents of the folder whose settings the node still has in the old form, with the same values. */
      readonly oldForm?: readonly string[];
      /** Only what can be read without the folder's own program was compared. */
      readonly isPart?: boolean;
      /** Why, and how to get the rest. */
      readonly missing?: MissingPart;
      /** Where each of the differences comes from, if the folder tells. */
      readonly places?: readonly (FolderPlace | null)[];
    };

interface OldForm {
  /** How many can be written, and how many only by hand. */
  readonly files: number;
  readonly byHand: number;
}

export interface DriftState {
  readonly folder: FolderView;
  /** By address. Empty while there is no folder. */
  readonly nodes: Readonly<Record<string, NodeComparison>>;
  /** New versions for the folder that wait for a confirmation. */
  readonly edits?: VersionEdits | null;
  /** Which nodes get which patch, while the user is asked. */
  readonly proposal?: { readonly folder: string; readonly patches: readonly Assignment[] };
  /** Files that can leave the form from before Talos 1.14; looked for while the page is open. */
  readonly oldForm?: OldForm | null;
  /** What the conversion of these files does, in lines, while it waits for a confirmation. */
  readonly conversion?: readonly ConversionLine[];
  /** Whether nodes make the same of their converted configuration since their reboot, in a sentence each. */
  readonly proofs?: readonly ConversionProof[];
}

export interface ConversionProof {
  readonly text: string;
  readonly isSame: boolean;
}

/** How a node compares with the folder: words of the JSON, which stay as they are. */
export type DriftWord =
  | 'in step'
  | 'in part'
  | 'differs'
  | 'staged'
  | 'on trial'
  | 'no file'
  | 'several files'
  | 'other cluster'
  | 'not read';

/** What is not compared yet counts as not read. */
export function driftWord(comparison: NodeComparison | undefined): DriftWord {
  if (comparison?.kind === 'no file') return 'no file';
  if (comparison?.kind === 'ambiguous') return 'several files';
  if (comparison?.kind !== 'compared') return 'not read';
  const { isThisCluster, pending, differences } = comparison.drift;
  if (!isThisCluster) return 'other cluster';
  if (pending !== null) return pending === 'trial' ? 'on trial' : 'staged';
  if (differences.length > 0 || comparison.oldForm) return 'differs';
  return comparison.isPart ? 'in part' : 'in step';
}

/** Where a difference comes from. Another node may have the same one from another file. */
export function placeIn(comparison: NodeComparison | undefined, difference: Difference): FolderPlace | null {
  if (comparison?.kind !== 'compared' || !comparison.places) return null;
  const text = placeText(difference);
  const at = comparison.drift.differences.findIndex((one) => placeText(one) === text);
  return comparison.places[at] ?? null;
}

/** In a word or two, for a column: "in sync", "3 differences", "staged". null while it is read. */
export function comparisonText(comparison: NodeComparison | undefined): string | null {
  if (comparison === undefined || comparison.kind === 'reading') return null;
  if (comparison.kind === 'ambiguous') return `${comparison.files.length} files`;
  const word = driftWord(comparison);
  if (word === 'not read') return 'unknown';
  if (word === 'in step') return 'in sync';
  if (word !== 'differs' || comparison.kind !== 'compared') return word;
  if (comparison.drift.differences.length === 0) return 'old form';
  return counted(comparison.drift.differences.length, 'difference');
}

/** A difference, with all nodes that have it. */
interface SharedDifference {
  /** Its own among all, and the same while place and values are. */
  readonly key: string;
  readonly difference: Difference;
  readonly addresses: readonly string[];
}

/** Fields by name: nodes have them in the order of their patches. */
const inOrder = (_key: string, value: unknown): unknown =>
  isFields(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1)))
    : value;

/** The differences of these nodes, each once: nodes share it if place and both values are the same. */
export function sharedDifferences(
  nodes: DriftState['nodes'],
  addresses: readonly string[],
): readonly SharedDifference[] {
  const found = addresses.flatMap((address) => {
    const comparison = nodes[address];
    const differences = comparison?.kind === 'compared' ? comparison.drift.differences : [];
    return differences.map((difference) => ({ address, difference }));
  });
  const groups = Map.groupBy(found, ({ difference }) => {
    const { folder, node } = difference;
    // What is missing must not look like null.
    return JSON.stringify([placeText(difference), { folder }, { node }], inOrder);
  });
  return [...groups].flatMap(([key, [first, ...others]]) =>
    first === undefined
      ? []
      : [
          {
            key,
            difference: first.difference,
            addresses: [first, ...others].map(({ address }) => address),
          },
        ],
  );
}
