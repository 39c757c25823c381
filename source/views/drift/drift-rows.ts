import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { type ConfigDifference, formatConfigLocation } from '../../domain/drift/difference.ts';
import {
  type DriftState,
  type DriftStatus,
  type FolderFileError,
  type FolderNote,
  type FolderView,
  getDriftStatus,
  groupDifferences,
  type NodeComparison,
  type PartialReadReason,
} from '../../domain/drift/drift-state.ts';
import { describeAmbiguousFiles } from '../../domain/drift/match-nodes.ts';
import type { PendingConfigKind } from '../../domain/drift/node-drift.ts';
import type { VersionLine } from '../../domain/drift/version-lines/judge.ts';
import { formatLinePlace, versionSubjectLabels } from '../../domain/drift/version-lines/line-text.ts';

export type DriftFinding =
  | { readonly kind: 'difference'; readonly difference: ConfigDifference }
  | { readonly kind: 'version'; readonly line: VersionLine }
  | { readonly kind: 'pending'; readonly pending: PendingConfigKind }
  | { readonly kind: 'no file' }
  | { readonly kind: 'other cluster' }
  | { readonly kind: 'ambiguous'; readonly files: readonly string[] }
  | { readonly kind: 'unread'; readonly reason: string }
  | { readonly kind: 'part'; readonly missing: PartialReadReason }
  | { readonly kind: 'skipped'; readonly places: readonly string[] }
  | { readonly kind: 'old form'; readonly documents: readonly string[] }
  | { readonly kind: 'mistake'; readonly fileError: FolderFileError }
  | { readonly kind: 'note'; readonly note: FolderNote }
  | { readonly kind: 'unmatched'; readonly file: string };

const formatFileAndLine = ({ file, line }: FolderFileError): string => (line === null ? file : `${file}:${line}`);

/** Returns e.g. "nodes/ryzen.yaml:12: a tab stands where YAML wants spaces". */
const folderErrorText = (fileError: FolderFileError): string => `${formatFileAndLine(fileError)}: ${fileError.reason}`;

const maxListedPlaces = 5;

const describeSkipped = (places: readonly string[]): string =>
  `placeholders are not compared: ${joinFirst(places, maxListedPlaces)}`;

/** Returns the location of a difference, or a description of any other finding. */
export function driftFindingSummary(finding: DriftFinding): string {
  switch (finding.kind) {
    case 'difference':
      return formatConfigLocation(finding.difference);
    case 'version':
      return `${versionSubjectLabels[finding.line.subject]} in ${formatLinePlace(finding.line)}`;
    case 'pending':
      return finding.pending === 'trial' ? 'in try mode: it will revert' : 'staged for the next reboot';
    case 'no file':
      return 'no file in the folder';
    case 'other cluster':
      return 'the file is for another cluster';
    case 'ambiguous':
      return describeAmbiguousFiles(finding.files);
    case 'unread':
      return `not compared: ${finding.reason}`;
    case 'part':
      return `in part: ${finding.missing.reason}`;
    case 'skipped':
      return `in part: ${describeSkipped(finding.places)}`;
    case 'old form':
      return `old form of ${finding.documents.length === 1 ? finding.documents[0] : pluralize(finding.documents.length, 'document')}`;
    case 'mistake':
      return folderErrorText(finding.fileError);
    case 'note':
      return folderErrorText(finding.note);
    case 'unmatched':
      return `${finding.file}: matches no node`;
  }
}

/** Returns the short text of the first column, with its glyph. The details give the reason. */
export function driftFindingCell(finding: DriftFinding): string {
  switch (finding.kind) {
    case 'difference':
    case 'version':
      return driftFindingSummary(finding);
    case 'mistake':
      return `✖ mistake in ${formatFileAndLine(finding.fileError)}`;
    case 'note':
      return `▲ note on ${formatFileAndLine(finding.note)}`;
    case 'unread':
      return '▲ not compared';
    case 'part':
    case 'skipped':
      return '▲ compared in part';
    case 'ambiguous':
      return finding.files.length === 1 ? '▲ its name is shared' : `▲ ${finding.files.length} files match`;
    default:
      return `▲ ${driftFindingSummary(finding)}`;
  }
}

/** Explains what a finding means and what to do next. For differences, see `explainDifference`. */
export function getDriftAdvice(
  finding: Exclude<DriftFinding, { readonly kind: 'difference' | 'version' }>,
  isAdmin: boolean,
): readonly string[] {
  switch (finding.kind) {
    case 'pending':
      return finding.pending === 'trial'
        ? [
            'The configuration in use is not the one on disk: it was applied with --mode=try.',
            'It reverts automatically, or at the next reboot. To keep it, apply its file without --mode=try.',
            'Do not patch the node before that: a patch makes the whole trial permanent.',
          ]
        : [
            'The configuration on disk is newer than the one in use.',
            `Reboot the node to use it: ${keyLabel('reboot', 'R')} in the list of nodes checks first.`,
            'Do not patch the node before that: a patch drops what is staged.',
          ];
    case 'no file':
      return [
        'A file matches a node if it has its host name or address, or is named after it, e.g. ryzen.yaml. A file without a machine is for all nodes of its type.',
        'Add one, or correct the host name in the file.',
      ];
    case 'other cluster':
      return [
        'Its cluster ID and certificate authority do not match this node.',
        'Correct the file, or the host name in it.',
      ];
    case 'ambiguous':
      return [
        `These files could be for it: ${finding.files.join(', ')}.`,
        'Set the full host name in each file, or remove the old ones.',
      ];
    case 'unread':
      return [
        finding.reason,
        isAdmin ? `Press ${keyLabel('refresh', 'r')} to try again.` : 'Use a talosconfig with the role os:admin.',
      ];
    case 'part':
      return [finding.missing.reason, finding.missing.next];
    case 'skipped':
      return [
        describeSkipped(finding.places),
        'To compare them too, set a command that prints the real values: configCommand in config.json.',
      ];
    case 'old form':
      return [
        `The node has these settings in the pre-1.14 form, with the same values: ${finding.documents.join(', ')}.`,
        `${keyLabel('apply', 'A')} applies the new form. Then reboot the node to verify that it behaves the same.`,
      ];
    case 'mistake':
      return [
        folderErrorText(finding.fileError),
        finding.fileError.next ?? `Correct it there; ${keyLabel('open-file', 'o')} opens the file.`,
      ];
    case 'note':
      return [folderErrorText(finding.note), finding.note.next];
    case 'unmatched':
      return [
        'The file is for a machine that is not in this cluster now.',
        'Remove it if the machine is permanently gone; otherwise check the host name in it.',
      ];
  }
}

export interface DriftRow {
  readonly key: string;
  readonly finding: DriftFinding;
  /** The affected nodes. The list is empty if the row is about a file. */
  readonly addresses: readonly string[];
}

/** Returns the reason that a node was not compared, or its findings other than differences. */
function listComparisonFindings(comparison: NodeComparison | undefined): readonly DriftFinding[] {
  if (comparison === undefined || comparison.kind === 'reading') return [];
  if (comparison.kind !== 'compared') return [comparison];
  const { missing, drift, oldForm, skipped } = comparison;
  if (!drift.isThisCluster) return [{ kind: 'other cluster' }];
  return [
    ...(drift.pending !== null
      ? [{ kind: 'pending', pending: drift.pending } as const]
      : missing
        ? [{ kind: 'part', missing } as const]
        : []),
    ...(skipped ? [{ kind: 'skipped', places: skipped } as const] : []),
    ...(oldForm ? [{ kind: 'old form', documents: oldForm } as const] : []),
  ];
}

/** The reason for a partial comparison may already have its own line: a program to allow, an error or a note. */
const isAlreadyReported = (
  { untrustedCommand, fileErrors, notes = [] }: Extract<FolderView, { readonly kind: 'read' }>,
  finding: DriftFinding,
): boolean =>
  finding.kind === 'part' &&
  (untrustedCommand !== undefined || [...fileErrors, ...notes].some(({ file }) => file === finding.missing.reportedAt));

const toDriftRow = (finding: DriftFinding, addresses: readonly string[] = []): DriftRow => ({
  key: JSON.stringify(finding),
  finding,
  addresses,
});

function listNodeFindingRows(nodes: DriftState['nodes'], addresses: readonly string[]): readonly DriftRow[] {
  const entries = addresses.flatMap((address) =>
    listComparisonFindings(nodes[address]).map((finding) => ({ address, ...toDriftRow(finding) })),
  );
  return [...Map.groupBy(entries, ({ key }) => key).values()].flatMap((same) =>
    same[0]
      ? toDriftRow(
          same[0].finding,
          same.map(({ address }) => address),
        )
      : [],
  );
}

export function listVersionRows(nodes: DriftState['nodes'], addresses: readonly string[]) {
  const entries = addresses.flatMap((address) => {
    const comparison = nodes[address];
    return comparison?.kind === 'compared' ? (comparison.versionLines ?? []).map((line) => ({ address, line })) : [];
  });
  const groups = Map.groupBy(entries, ({ line }) => `${formatLinePlace(line)}:${line.column}`);
  return [...groups].flatMap(([key, same]) =>
    same[0]
      ? {
          key,
          finding: { kind: 'version', line: same[0].line } as const,
          addresses: same.map(({ address }) => address),
        }
      : [],
  );
}

/** If every configuration in the folder is for another cluster, one sentence replaces the rows. */
export function isForOtherCluster({ nodes }: DriftState): boolean {
  const compared = Object.values(nodes).filter(({ kind }) => kind === 'compared');
  return compared.length > 0 && compared.every((comparison) => getDriftStatus(comparison) === 'other cluster');
}

/** Errors in the folder, and the reasons that nodes were not compared, come first. */
export function listDriftRows(state: DriftState, addresses: readonly string[]): readonly DriftRow[] {
  const { folder, nodes } = state;
  if (folder.kind !== 'read') return [];
  return [
    ...folder.fileErrors.map((fileError) => toDriftRow({ kind: 'mistake', fileError })),
    ...listNodeFindingRows(nodes, addresses).filter(({ finding }) => !isAlreadyReported(folder, finding)),
    ...groupDifferences(nodes, addresses).map(
      ({ key, difference, addresses: own }): DriftRow => ({
        key,
        finding: { kind: 'difference', difference },
        addresses: own,
      }),
    ),
    ...listVersionRows(nodes, addresses),
    ...(folder.notes ?? []).map((note) => toDriftRow({ kind: 'note', note })),
    ...folder.unmatched.map((file) => toDriftRow({ kind: 'unmatched', file })),
  ];
}

const countLabelByStatus: Readonly<Record<DriftStatus, string>> = {
  'in step': 'in sync',
  'in part': 'compared in part',
  differs: 'differ',
  staged: 'staged',
  'on trial': 'in try mode',
  'no file': 'without a file',
  'several files': 'with several files',
  'other cluster': 'for another cluster',
  'not read': 'not compared',
};

/** Returns e.g. "3 nodes: 1 in sync, 2 differ". */
export function driftCountsText({ nodes }: DriftState, addresses: readonly string[]): string {
  const labels = addresses.map((address) => {
    const comparison = nodes[address];
    const isReading = comparison === undefined || comparison.kind === 'reading';
    return isReading ? 'being read' : countLabelByStatus[getDriftStatus(comparison)];
  });
  const counts = [...Map.groupBy(labels, (label) => label)].map(([label, same]) =>
    same.length === 1 && label === 'differ' ? '1 differs' : `${same.length} ${label}`,
  );
  return `${pluralize(addresses.length, 'node')}: ${counts.join(', ')}`;
}
