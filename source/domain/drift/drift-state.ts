import { pluralize } from '../base/count-text.ts';
import type { Failure } from '../base/failure.ts';
import { isPlainObject } from '../base/plain-object.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { compareVersions } from '../talos/versions.ts';
import type { PatchAssignment, PatchAssignments } from './assignment.ts';
import { type ConfigDeletion, type ConfigDifference, type ConfigDocument, formatConfigLocation } from './difference.ts';
import type { ValuesLeftToNode } from './left-to-node.ts';
import type { FolderConfigEntry } from './match-nodes.ts';
import type { NodeDrift, RunningVersions } from './node-drift.ts';
import type { VersionLine } from './version-lines/judge.ts';
import type { RepositoryMention } from './version-lines/repository.ts';

/** The lines that the user is choosing from. They stay as they are while the nodes are compared again. */
export interface VersionChoice {
  readonly folder: string;
  readonly lines: readonly VersionLine[];
  readonly chosen: readonly VersionLine[];
}

export interface FolderLocation {
  /** The path is relative to the folder. */
  readonly file: string;
  /** Lines are numbered from 1. */
  readonly line: number;
}

/**
 * Explains why a configuration was only partly read, and how to get the rest. Such a configuration may be compared, but
 * never applied.
 */
export interface PartialReadReason {
  /** Why the rest could not be read, e.g. "topf is not installed here". */
  readonly reason: string;
  readonly next: string;
  /** The file of the folder error or note that reports the same cause, if there is one. */
  readonly reportedAt?: string;
}

/** The context of the cluster that a folder was first applied to, or the file that should tell it. */
export type OtherOwner =
  { readonly context: string; readonly hasSameSecrets?: boolean } | { readonly unreadableFile: string };

/** The folder's machine configuration for one node. It contains secrets, so it is compared but never shown. */
export interface FolderConfig extends FolderConfigEntry {
  readonly documents: readonly ConfigDocument[];
  /** The reason why the configuration could not be read or rendered. If set, there are no documents. */
  readonly problem?: string;
  readonly leftToNode?: ValuesLeftToNode;
  /** Only the cluster's own ID or CA counts more. */
  readonly otherOwner?: OtherOwner;
  /** Returns a file that has this value but is assigned to no node. Such a value must not be removed. */
  readonly findUnassigned?: (difference: ConfigDifference) => (FolderLocation & { readonly next: string }) | null;
  /** The readable patches, in order. They replace `documents`, and only the fields that they set are compared. */
  readonly layers?: readonly (readonly ConfigDocument[])[];
  /** The names of the fields that an unreadable source may also set. If this is undefined, it may set any field. */
  readonly alsoSet?: ReadonlySet<string>;
  /** Set if the configuration was only partly read. */
  readonly missing?: PartialReadReason;
  /** The versions that the node should run, if the documents do not specify them. */
  readonly wanted?: RunningVersions;
  /** The paths that the folder deletes from the node's configuration, e.g. with `$patch: delete`. */
  readonly deletes?: readonly ConfigDeletion[];
  /** If set, a value that is written nowhere in the folder is talosctl's default, not the user's choice. */
  readonly hasDefaults?: true;
  /** Where the configuration starts, if its file holds several entries. */
  readonly place?: FolderLocation;
  /** Returns the location that a difference comes from, or null if that is unknown. */
  readonly locate?: (difference: ConfigDifference) => FolderLocation | null;
}

/** A detail line belongs to the heading above it. */
export interface ConversionPreviewLine {
  readonly kind: 'warning' | 'heading' | 'detail';
  readonly text: string;
}

export interface FolderFileError {
  /** The path is relative to the folder. */
  readonly file: string;
  /** Lines are numbered from 1. This is null if the error concerns the whole file. */
  readonly line: number | null;
  readonly reason: string;
  /** The remedy, if it takes more than correcting the line. */
  readonly next?: string;
}

/** A hint about the folder that is not an error. */
export interface FolderNote extends FolderFileError {
  readonly next: string;
}

export interface VersionSearch {
  readonly mentions: readonly RepositoryMention[];
  /** These say what could not be searched. */
  readonly notes: readonly FolderNote[];
}

/** Values that the folder lacks and that were taken from the running nodes, e.g. "cluster name homelab". */
type ValuesFromNodes = readonly string[];

export type FolderReading =
  | { readonly kind: 'none' }
  | { readonly kind: 'failed'; readonly path: string; readonly error: Failure }
  /** The folder is rendered by a program that the user has not yet allowed for it. */
  | { readonly kind: 'untrusted'; readonly path: string; readonly command: readonly string[] }
  | {
      readonly kind: 'read';
      readonly path: string;
      readonly entries: readonly FolderConfig[];
      readonly fileErrors: readonly FolderFileError[];
      readonly given: ValuesFromNodes;
      /** Some of the `given` values apply to the whole cluster, so they can be written into the folder. */
      readonly lacksValues?: true;
      readonly notes?: readonly FolderNote[];
      readonly assignments?: PatchAssignments;
      /** The command that would render complete configurations. Only set while the user has not allowed it yet. */
      readonly untrustedCommand?: readonly string[];
    };

export type FoundFolder = Exclude<FolderReading, { readonly kind: 'none' }>;

/** The folder reading as it is displayed, without the configurations. */
export type FolderView =
  | { readonly kind: 'reading' }
  | Exclude<FolderReading, { readonly kind: 'read' }>
  | (Omit<Extract<FolderReading, { readonly kind: 'read' }>, 'entries'> & {
      readonly unmatched: readonly string[];
      /** Where each unmatched configuration starts, if its file holds several entries. */
      readonly unmatchedPlaces?: Readonly<Record<string, FolderLocation>>;
      /** The time of the last comparison of all nodes in epoch milliseconds, or null before the first one. */
      readonly comparedAt: number | null;
    });

export function getUntrustedCommand(folder: FolderView): readonly string[] | null {
  if (folder.kind === 'untrusted') return folder.command;
  return folder.kind === 'read' ? (folder.untrustedCommand ?? null) : null;
}

export type NodeComparison =
  | { readonly kind: 'reading' }
  | { readonly kind: 'no file' }
  /** Several configurations match the node. */
  | { readonly kind: 'ambiguous'; readonly files: readonly string[] }
  | { readonly kind: 'unread'; readonly reason: string }
  | {
      readonly kind: 'compared';
      readonly file: string;
      readonly drift: NodeDrift;
      /** The folder's documents whose settings the node still has in the legacy format, with the same values. */
      readonly oldForm?: readonly string[];
      /** If true, only the parts that can be read without the folder's own program were compared. */
      readonly isPart?: boolean;
      /** The search of the repository has failed, so a line may name another version. */
      readonly hasSearchFailed?: true;
      readonly missing?: PartialReadReason;
      /** The places where the folder has a placeholder, if there are any. Unlike `missing`, they block no change. */
      readonly skipped?: readonly string[];
      /** The location that each difference comes from, if it is known. */
      readonly places?: readonly (FolderLocation | null)[];
      /** The sure lines that name another version than the node runs, and that no difference points to. */
      readonly versionLines?: readonly VersionLine[];
    };

interface LegacyFileCounts {
  /** `files` counts the files that can be converted automatically, and `byHand` those that cannot. */
  readonly files: number;
  readonly byHand: number;
}

export interface DriftState {
  readonly folder: FolderView;
  /** The keys are node addresses. This is empty while there is no folder. */
  readonly nodes: Readonly<Record<string, NodeComparison>>;
  /** The lines of the repository that name other versions than the nodes run, also those that are not sure. */
  readonly versionLines?: readonly VersionLine[];
  readonly versionChoice?: VersionChoice | null;
  /** The proposed patch assignments, while the user is being asked to confirm them. */
  readonly proposal?: { readonly folder: string; readonly patches: readonly PatchAssignment[] };
  /** The files that can be converted from the pre-1.14 format. They are searched for while the page is open. */
  readonly oldForm?: LegacyFileCounts | null;
  /** The preview of the conversion, while it awaits confirmation. */
  readonly conversion?: readonly ConversionPreviewLine[];
  /** For each node, whether the converted configuration still produces the same state after a reboot. */
  readonly proofs?: readonly ConversionCheckResult[];
}

export interface ConversionCheckResult {
  readonly text: string;
  readonly isSame: boolean;
}

/** These values appear in the JSON output, so they must not change. */
export type DriftStatus =
  | 'in step'
  | 'in part'
  | 'differs'
  | 'staged'
  | 'on trial'
  | 'no file'
  | 'several files'
  | 'other cluster'
  | 'not read';

export const isComparedInPart = (comparison: NodeComparison): boolean =>
  comparison.kind === 'compared' && Boolean(comparison.isPart || comparison.skipped || comparison.hasSearchFailed);

/** A node that has not been compared yet counts as "not read". */
export function getDriftStatus(comparison: NodeComparison | undefined): DriftStatus {
  if (comparison?.kind === 'no file') return 'no file';
  if (comparison?.kind === 'ambiguous') return 'several files';
  if (comparison?.kind !== 'compared') return 'not read';
  const { isThisCluster, pending, differences } = comparison.drift;
  if (!isThisCluster) return 'other cluster';
  if (pending !== null) return pending === 'trial' ? 'on trial' : 'staged';
  if (differences.length > 0 || comparison.oldForm || comparison.versionLines) return 'differs';
  return isComparedInPart(comparison) ? 'in part' : 'in step';
}

/** The location is looked up per node, because another node may get the same difference from another file. */
export function findDifferenceLocation(
  comparison: NodeComparison | undefined,
  difference: ConfigDifference,
): FolderLocation | null {
  if (comparison?.kind !== 'compared' || !comparison.places) return null;
  const text = formatConfigLocation(difference);
  const at = comparison.drift.differences.findIndex(
    (configDifference) => formatConfigLocation(configDifference) === text,
  );
  return comparison.places[at] ?? null;
}

export const countDifferences = ({
  drift,
  versionLines = [],
}: NodeComparison & { readonly kind: 'compared' }): number => drift.differences.length + versionLines.length;

/** Returns a short label such as "in sync", "3 differences" or "staged", or null while the node is being read. */
export function formatComparison(comparison: NodeComparison | undefined): string | null {
  if (comparison === undefined || comparison.kind === 'reading') return null;
  if (comparison.kind === 'ambiguous')
    return comparison.files.length === 1 ? 'shared name' : `${comparison.files.length} files`;
  const status = getDriftStatus(comparison);
  if (status === 'not read') return 'unknown';
  if (status === 'in step') return 'in sync';
  if (status === 'on trial') return 'in try mode';
  if (status !== 'differs' || comparison.kind !== 'compared') return status;
  const count = countDifferences(comparison);
  return count === 0 ? 'old form' : pluralize(count, 'difference');
}

interface SharedDifference {
  /** The key is unique, and stays the same as long as the location and the values do. */
  readonly key: string;
  readonly difference: ConfigDifference;
  readonly addresses: readonly string[];
}

/** Keys are sorted because their order on a node depends on the order of its patches. */
const sortKeysReplacer = (_key: string, value: unknown): unknown =>
  isPlainObject(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([firstKey], [other]) => (firstKey < other ? -1 : 1)))
    : value;

/** Groups the differences of these nodes that have the same location and the same values on both sides. */
export function groupDifferences(
  nodes: DriftState['nodes'],
  addresses: readonly string[],
): readonly SharedDifference[] {
  const all = addresses.flatMap((address) => {
    const comparison = nodes[address];
    const differences = comparison?.kind === 'compared' ? comparison.drift.differences : [];
    return differences.map((difference) => ({ address, difference }));
  });
  const groups = Map.groupBy(all, ({ difference }) => {
    const { folder, node } = difference;
    // The values are wrapped in objects so that a missing value is not serialised as null.
    return JSON.stringify([formatConfigLocation(difference), { folder }, { node }], sortKeysReplacer);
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

export type WantedVersions = Readonly<Partial<Record<'Talos' | 'Kubernetes', string>>>;

/** The versions in the folder that are newer than a node's. Of several, the oldest comes first. */
export function findWantedVersions({ nodes }: Pick<DriftState, 'nodes'>): WantedVersions {
  const newer = Object.values(nodes)
    .flatMap((comparison) => (comparison.kind === 'compared' ? (comparison.drift.versions ?? []) : []))
    .map(({ path, folder, node }) => ({
      product: path[0],
      wanted: String(folder).replace(/-(fat|slim)$/, ''),
      running: String(node),
    }))
    .filter(
      ({ wanted, running }) => isFullVersion(wanted) && isFullVersion(running) && compareVersions(wanted, running) > 0,
    )
    .sort((a, b) => compareVersions(b.wanted, a.wanted));
  return Object.fromEntries(newer.map(({ product, wanted }) => [product, wanted.replace(/^v?/, 'v')]));
}
