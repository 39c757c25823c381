import { type Advise, lookWithTalosTui, openPlan } from '../../domain/advice/steps.ts';
import { formatClockTime } from '../../domain/base/clock-time.ts';
import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { formatAssignments, formatConfigSnippet, type PatchAssignments } from '../../domain/drift/assignment.ts';
import { type ConfigDifference, formatConfigLocation, type KeyPathSegment } from '../../domain/drift/difference.ts';
import {
  type DriftState,
  type FolderLocation,
  type FolderView,
  findDifferenceLocation,
  getDriftStatus,
  getUntrustedCommand,
  groupDifferences,
  isComparedInPart,
} from '../../domain/drift/drift-state.ts';
import { explainDifference, findOlderSide, getEffectTiming } from '../../domain/drift/meaning.ts';
import { isSure, type VersionLine } from '../../domain/drift/version-lines/judge.ts';
import { listLineDiffs, versionSubjectLabels } from '../../domain/drift/version-lines/line-text.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth } from '../../text/width.ts';
import type { DetailLine, SheetColumn, SheetRow } from '../sheet.ts';
import type { Tone } from '../tone.ts';
import { configValueLines, shortenValuePair } from '../value-lines.ts';
import type { CommandReport, ViewDefinition, ViewInput } from '../view.ts';
import {
  type DriftFinding,
  type DriftRow,
  driftCountsText,
  driftFindingCell,
  driftFindingSummary,
  getDriftAdvice,
  isForOtherCluster,
  listDriftRows,
  listVersionRows,
} from './drift-rows.ts';

type DriftInput = ViewInput<DriftState>;

const textDetail = (text: string, tone: Tone = 'plain'): DetailLine => ({
  label: null,
  text: sanitizeLine(text),
  tone,
});

/** Invisible characters are escaped, because they could hide part of the command. */
const invisibleCharPattern = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/** Returns the folder's generator command with invisible characters escaped, or null if no command awaits permission. */
export function formatUntrustedCommand(folder: FolderView): string | null {
  const command = getUntrustedCommand(folder);
  if (command === null) return null;
  return quoteForShell(command).replace(
    invisibleCharPattern,
    (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`,
  );
}

/** Shows the program that generates the configurations, and warns about the risk of allowing it. */
export function trustPromptDetails(folder: FolderView): readonly DetailLine[] {
  const command = formatUntrustedCommand(folder) ?? '';
  const path = 'path' in folder ? folder.path : '';
  return [
    textDetail(`A program is needed to read the configurations in ${path}. talos-tui would run:`),
    textDetail(''),
    { label: null, text: command, kind: 'command' },
    ...(command.includes('{node}') ? [textDetail('{node} stands for the name of each node.')] : []),
    ...(command.includes('{output}')
      ? [textDetail('{output} stands for a private folder, which is deleted right after it is read.')]
      : []),
    textDetail(''),
    textDetail(
      '▲ This runs code from that folder, with your permissions. Allow it only if you trust the folder.',
      'warning',
    ),
  ];
}

function explainMissingFolder(folder: Exclude<FolderView, { readonly kind: 'read' }>): readonly DetailLine[] {
  switch (folder.kind) {
    case 'reading':
      return [textDetail('… Looking for a folder with machine configurations.', 'dim')];
    case 'none':
      return [
        textDetail('No folder with machine configurations found.'),
        textDetail('Set it in config.json, or when you start talos-tui:'),
        { label: null, text: '"configDirectory": "PATH"', kind: 'command' },
        { label: null, text: 'talos-tui --folder PATH', kind: 'command' },
        textDetail('Otherwise, talos-tui searches from the working directory up to the top of its git repository.'),
      ];
    case 'failed':
      return [
        textDetail(`✖ ${folder.path}: ${folder.error.message}`, 'blocked'),
        ...(folder.error.hint === null ? [] : [{ label: null, text: `  → ${sanitizeLine(folder.error.hint)}` }]),
      ];
    case 'untrusted':
      return [...trustPromptDetails(folder), textDetail(`Press ${keyLabel('allow', 't')} to allow it.`)];
  }
}

/** The search needs no machine configuration, so it also works in a folder whose layout is unknown. */
function unreadFolderVersionDetails({ versionLines = [] }: DriftState): readonly DetailLine[] {
  if (!versionLines.some(isSure)) return [];
  const text = `▲ Your files name other versions than the nodes run: press ${keyLabel('write-versions', 'v')} to see the lines.`;
  return [textDetail(''), textDetail(text, 'warning')];
}

function emptyPageDetails({ viewState, nodes: addresses, cluster }: DriftInput): readonly DetailLine[] {
  const { folder, nodes } = viewState;
  if (folder.kind !== 'read') return [...explainMissingFolder(folder), ...unreadFolderVersionDetails(viewState)];
  if (isForOtherCluster(viewState)) {
    return [
      textDetail(
        `▲ ${folder.path} has the configuration of another cluster, so it is not compared. Set the right one with --folder PATH, or as configDirectory under contexts in config.json.`,
        'warning',
      ),
    ];
  }
  const done = addresses.filter((address) => (nodes[address]?.kind ?? 'reading') !== 'reading');
  const count = pluralize(addresses.length, 'node');
  if (done.length < addresses.length) {
    return [textDetail(`… comparing: ${done.length} of ${count} done, no difference so far`, 'dim')];
  }
  if (addresses.some((address) => getDriftStatus(nodes[address]) === 'in part')) {
    const text = '▲ No difference in what can be compared without the folder’s program.';
    return [textDetail(text, 'warning')];
  }
  const [only = ''] = addresses;
  const subject =
    addresses.length === 1 ? `${selectNodeNameLookup(cluster)(only)} is` : `All ${addresses.length} nodes are`;
  return [textDetail(`✔ ${subject} in sync with your config files.`, 'passed')];
}

/** Reports how many of the folder's files still need converting to the Talos 1.14 form. */
function oldFormNoticeText({ oldForm }: DriftState, advise: Advise): string | null {
  if (!oldForm || oldForm.files + oldForm.byHand === 0) return null;
  const { files, byHand } = oldForm;
  const hint =
    files === 0
      ? `to see what to write there, run: ${advise(lookWithTalosTui('convert', '--dry-run'))}`
      : `press ${keyLabel('convert', 'D')} to convert ${files === 1 ? 'it' : 'them'}`;
  return `▲ ${pluralize(files || byHand, 'file')} in the pre-1.14 form: ${hint}`;
}

function headerRemarks({ cluster, viewState }: DriftInput): readonly DetailLine[] {
  const { folder, nodes } = viewState;
  if (folder.kind !== 'read' || isForOtherCluster(viewState)) return [];
  const { path, comparedAt, given, fileErrors, untrustedCommand } = folder;
  const isPart = Object.values(nodes).some(isComparedInPart);
  const statusText =
    comparedAt === null ? 'comparing' : `compared at ${formatClockTime(comparedAt)}${isPart ? ' in part' : ''}`;
  const oldForm = oldFormNoticeText(viewState, selectAdvise(cluster));
  return [
    textDetail(`folder ${path} · ${statusText}`, 'dim'),
    ...(oldForm === null ? [] : [textDetail(oldForm)]),
    ...(viewState.proofs ?? []).map(({ text, isSame }) =>
      isSame ? textDetail(`✔ ${text}`, 'passed') : textDetail(`▲ ${text}`, 'warning'),
    ),
    ...(given.length === 0 ? [] : [textDetail(`not in your patches, so taken from the nodes: ${given.join(', ')}`)]),
    ...(folder.assignments?.isConfirmed === false
      ? [textDetail(`▲ press ${keyLabel('assign-patches', 'P')} to confirm which nodes get which patch`, 'warning')]
      : []),
    ...(untrustedCommand
      ? [
          textDetail(
            `▲ only partly compared: press ${keyLabel('allow', 't')} to allow ${untrustedCommand[0]} for the rest`,
            'warning',
          ),
        ]
      : []),
    ...(fileErrors.length === 0
      ? []
      : [textDetail(`✖ ${pluralize(fileErrors.length, 'mistake')} in its files, listed first`, 'blocked')]),
  ];
}

const maxListedFiles = 3;
const fileListText = (files: readonly string[]): string => sanitizeLine(joinFirst([...new Set(files)], maxListedFiles));

const comparedFilesText = ({ nodes }: DriftState, addresses: readonly string[]): string =>
  fileListText(
    addresses.flatMap((address) => {
      const comparison = nodes[address];
      return comparison?.kind === 'compared' ? comparison.file : [];
    }),
  );

/** Lists where the folder sets the value, if known. Different nodes may get it from different patches. */
const sourceLocationsText = (
  { nodes }: DriftState,
  addresses: readonly string[],
  difference: ConfigDifference,
): string =>
  fileListText(
    addresses.flatMap((address) => {
      const location = findDifferenceLocation(nodes[address], difference);
      return location ? `${location.file}:${location.line}` : [];
    }),
  );

const valueDetail = (label: string, value: unknown): DetailLine =>
  value === undefined
    ? { label, text: 'does not have it', tone: 'dim' }
    : { label, text: configValueLines(value).join('\n'), kind: 'value' };

const getNodeTalosVersion = (node: NodeRecord | undefined): string | null => (node ? getTalosVersion(node) : null);

/** @param file - the fallback if the value's location is unknown; empty if the file is named elsewhere */
function differenceDetails(
  { viewState, cluster }: DriftInput,
  addresses: readonly string[],
  difference: ConfigDifference,
  file: string,
): readonly DetailLine[] {
  const location = sourceLocationsText(viewState, addresses, difference) || file;
  const meaning = explainDifference(difference, getNodeTalosVersion(cluster.nodes.byId[addresses[0] ?? ''])).join('; ');
  return [
    valueDetail('folder', difference.folder),
    valueDetail('node', difference.node),
    ...(location === '' ? [] : [{ label: 'file', text: location }]),
    { label: 'meaning', text: meaning },
  ];
}

const maxListedNodeNames = 6;

const versionLineDetails = (line: VersionLine): readonly DetailLine[] => [
  { label: 'folder', text: line.from },
  { label: 'node', text: line.to },
  { label: 'line', text: sanitizeLine(listLineDiffs([line])[0]?.before ?? '') },
];

function findingDetails(input: DriftInput, { finding, addresses }: DriftRow): readonly DetailLine[] {
  if (finding.kind === 'version') return versionLineDetails(finding.line);
  if (finding.kind === 'difference')
    return differenceDetails(input, addresses, finding.difference, comparedFilesText(input.viewState, addresses));
  const { roles } = input.cluster;
  return getDriftAdvice(finding, roles === null || roles.includes('os:admin')).map((text, at) => ({
    ...textDetail(text),
    label: at === 0 ? 'why' : 'what to do',
  }));
}

function driftRowDetails(input: DriftInput, row: DriftRow): readonly DetailLine[] {
  const names = row.addresses.map(selectNodeNameLookup(input.cluster));
  return [
    ...findingDetails(input, row),
    // The names are listed here only if the table does not show them all.
    ...(nodesCellText(names) === names.join(', ')
      ? []
      : [{ label: 'nodes', text: joinFirst(names, maxListedNodeNames) }]),
  ];
}

const maxNodesCellWidth = 20;
const maxValueWidth = 24;

const driftColumns: readonly SheetColumn[] = [
  { title: 'DIFFERENCE', grows: true, min: 38, isName: true },
  { title: 'NODES', max: maxNodesCellWidth },
  { title: 'IN FOLDER', dropOrder: 1 },
  { title: 'ON NODE', dropOrder: 2 },
];

/** Returns the names of the nodes, or their count if the names do not fit. */
function nodesCellText(names: readonly string[]): string {
  const text = names.slice(0, 3).join(', ');
  return names.length > 1 && (names.length > 3 || displayWidth(text) > maxNodesCellWidth)
    ? `${names.length} nodes`
    : text;
}

function getValuePair(finding: DriftFinding): { readonly folder: unknown; readonly node: unknown } | null {
  if (finding.kind === 'version') return { folder: finding.line.from, node: finding.line.to };
  return finding.kind === 'difference' ? finding.difference : null;
}

function toSheetRow(input: DriftInput, row: DriftRow): SheetRow {
  const { finding, addresses } = row;
  const names = addresses.map(selectNodeNameLookup(input.cluster));
  const values = getValuePair(finding);
  const isDifference = values !== null;
  return {
    key: row.key,
    cells: [
      sanitizeLine(driftFindingCell(finding)),
      nodesCellText(names),
      ...(isDifference ? shortenValuePair(values.folder, values.node, maxValueWidth) : []),
    ],
    text: `${names.join(' ')} ${driftFindingSummary(finding)}`,
    ...(isDifference || names.length === 0 ? {} : { title: nodesCellText(names) }),
    details: () => driftRowDetails(input, row),
    ...(isDifference ? {} : { tone: finding.kind === 'mistake' ? 'blocked' : 'warning' }),
  };
}

const nodeNamesText = ({ cluster }: DriftInput, addresses: readonly string[]): string =>
  joinFirst(addresses.map(selectNodeNameLookup(cluster)), 30);

/** Groups the differences under the names of the nodes that share them, for the printed report. */
function groupedDifferenceRows(input: DriftInput): readonly SheetRow[] {
  const shared = groupDifferences(input.viewState.nodes, input.nodes);
  return [...Map.groupBy(shared, ({ addresses }) => addresses.join(' '))].flatMap(([key, same]) => {
    const addresses = same[0]?.addresses ?? [];
    const title = `${nodeNamesText(input, addresses)} (${comparedFilesText(input.viewState, addresses)})`;
    return [
      { key, cells: [title] },
      ...same.map(({ key: own, difference }) => ({
        key: own,
        cells: [sanitizeLine(formatConfigLocation(difference))],
        depth: 1,
        details: () => differenceDetails(input, addresses, difference, ''),
      })),
    ];
  });
}

function groupedVersionRows(input: DriftInput): readonly SheetRow[] {
  const rows = listVersionRows(input.viewState.nodes, input.nodes);
  return [...Map.groupBy(rows, ({ addresses }) => addresses.join(' '))].flatMap(([key, same]) => [
    { key: `versions ${key}`, cells: [`${nodeNamesText(input, same[0]?.addresses ?? [])} (versions in your files)`] },
    ...same.map(({ key: own, finding }) => ({
      key: own,
      cells: [sanitizeLine(driftFindingSummary(finding))],
      depth: 1,
      details: () => versionLineDetails(finding.line),
    })),
  ]);
}

const versionLineToJson = ({ file, line, subject, from, to }: VersionLine): object => ({
  file,
  line,
  subject: versionSubjectLabels[subject],
  folder: from,
  node: to,
});

const keyStepText = (step: KeyPathSegment): string => (typeof step === 'string' ? step : step.label);

function differenceToJson(
  difference: ConfigDifference,
  talos: string | null,
  from: FolderLocation | null | undefined,
): object {
  const { kind, name, path, folder, node, isSecret } = difference;
  return {
    place: formatConfigLocation(difference),
    kind,
    name,
    path: path.map(keyStepText),
    folder: folder ?? null,
    node: node ?? null,
    isSecret,
    effect: getEffectTiming(difference, talos),
    older: findOlderSide(difference),
    ...(from && { from }),
  };
}

function nodeToJson(node: NodeRecord, { nodes }: DriftState): object {
  const comparison = nodes[node.address];
  const isRead = comparison?.kind === 'compared';
  return {
    address: node.address,
    hostname: getLastValue(node.facts.hostname) ?? node.announced.hostname,
    state: getDriftStatus(comparison),
    files: comparison?.kind === 'ambiguous' ? comparison.files : isRead ? [comparison.file] : [],
    reason: comparison?.kind === 'unread' ? comparison.reason : null,
    differences: isRead
      ? comparison.drift.differences.map((difference, index) =>
          differenceToJson(difference, getNodeTalosVersion(node), comparison.places?.[index]),
        )
      : null,
    versionLines: isRead ? (comparison.versionLines ?? []).map(versionLineToJson) : null,
    ...(isRead && comparison.skipped && { skipped: comparison.skipped }),
    ...(isRead && comparison.oldForm && { oldForm: comparison.oldForm }),
    ...(isRead &&
      comparison.isPart && {
        isPart: true,
        missing: comparison.missing && { reason: comparison.missing.reason, next: comparison.missing.next },
      }),
  };
}

function folderToJson(folder: FolderView): object | null {
  if (folder.kind === 'none' || folder.kind === 'reading') return null;
  const { path } = folder;
  const empty = {
    path,
    error: null,
    command: null,
    mistakes: [],
    notes: [],
    unmatched: [],
    notInFolder: [],
    patches: [],
  };
  if (folder.kind === 'failed') return { ...empty, error: folder.error };
  if (folder.kind === 'untrusted') return { ...empty, command: folder.command };
  const { fileErrors, notes = [], unmatched, given, untrustedCommand: command = null } = folder;
  return {
    ...empty,
    command,
    mistakes: fileErrors,
    notes,
    unmatched,
    notInFolder: given,
    patches: folder.assignments?.patches ?? [],
  };
}

const folderSettingHint = 'set it with --folder PATH, or configDirectory in config.json';

/** A script cannot be prompted, so the warning gives the lines to add to config.json. */
function unconfirmedPatchWarnings(
  folder: string,
  assignments: PatchAssignments | undefined,
  advise: Advise,
): readonly string[] {
  if (!assignments || assignments.isConfirmed) return [];
  const { patches } = assignments;
  const lines = [
    'the patches are assigned as follows:',
    ...formatAssignments(patches).map((line) => `  ${line}`),
    `→ ${advise(openPlan('apply'))} asks you to confirm this once; or add it to config.json:`,
    ...formatConfigSnippet(folder, patches).map((line) => `  ${line}`),
  ];
  return [lines.join('\n')];
}

function listFolderWarnings({ cluster, viewState: { folder } }: DriftInput): readonly string[] {
  switch (folder.kind) {
    case 'reading':
      return ['the folder of machine configurations was not read in time'];
    case 'none':
      return [`no folder with machine configurations found\n→ ${folderSettingHint}`];
    case 'failed':
      return [`${folder.path}: ${folder.error.message}\n→ ${folder.error.hint ?? folderSettingHint}`];
    case 'untrusted':
      return [
        `${folder.path}: its configurations are printed by a program that is not allowed yet: ${quoteForShell(folder.command)}\n→ to allow it, run ${selectAdvise(cluster)(openPlan('trust', '--folder'))}`,
      ];
    case 'read':
      return [
        ...(folder.untrustedCommand
          ? [
              `${folder.path}: compared in part: the rest is generated by a program that is not allowed yet: ${quoteForShell(folder.untrustedCommand)}\n→ to allow it, run ${selectAdvise(cluster)(openPlan('trust', '--folder'))}`,
            ]
          : []),
        ...[...folder.fileErrors, ...(folder.notes ?? [])].map(
          ({ file, line, reason, next }) =>
            `${file}${line === null ? '' : `:${line}`}: ${reason}${next === undefined ? '' : `\n→ ${next}`}`,
        ),
        ...folder.unmatched.map((file) => `${file}: matches no node`),
        ...unconfirmedPatchWarnings(folder.path, folder.assignments, selectAdvise(cluster)),
      ];
  }
}

const clusterNameText = (cluster: ClusterState): string => getLastValue(cluster.clusterName) ?? cluster.context;

/** As with `diff`, a failure to compare takes precedence over a difference. */
function getDriftExitCode({ viewState: { folder, nodes }, nodes: addresses }: DriftInput): number {
  const statuses = addresses.map((address) => {
    const comparison = nodes[address];
    // The parts that only the folder's own program can generate were not compared.
    return comparison?.kind === 'compared' && comparison.isPart ? 'in part' : getDriftStatus(comparison);
  });
  const isCompared = statuses.every((status) => ['in step', 'differs', 'staged', 'on trial'].includes(status));
  if (folder.kind !== 'read' || statuses.length === 0 || !isCompared) return exitCodes.nothingRead;
  return statuses.every((status) => status === 'in step') ? exitCodes.healthy : exitCodes.notHealthy;
}

/** This view shows where the nodes differ from the configuration folder. */
export const driftView: ViewDefinition<DriftRow, DriftState> & CommandReport<DriftState> = {
  title: 'Drift',
  key: 'c',
  keyName: 'compare',
  description: 'show drift: compare the nodes with your config files',
  searchNames: ['drift', 'diff', 'compare'],
  refresh: 'read your files and the nodes again',
  filter: 'filter the differences by place or node',
  rows: ({ viewState, nodes }) => (isForOtherCluster(viewState) ? [] : listDriftRows(viewState, nodes)),
  getKey: ({ key }) => key,
  getNodes: ({ addresses }) => addresses,
  getTitle: ({ finding }) => sanitizeLine(driftFindingCell(finding)),
  none: 'no difference is selected',
  waiting: emptyPageDetails,
  verdict: ({ viewState, nodes }) => ({
    text:
      viewState.folder.kind !== 'read' || isForOtherCluster(viewState)
        ? 'The nodes are not compared with any files yet.'
        : `Your files are compared with ${driftCountsText(viewState, nodes)}.`,
    mood: 'plain',
  }),
  remarks: headerRemarks,
  table(input) {
    const rows = driftView.rows(input);
    const hasValues = rows.some(({ finding }) => getValuePair(finding) !== null);
    return {
      key: 'drift',
      columns: hasValues ? driftColumns : driftColumns.slice(0, 2),
      rows: rows.map((row) => toSheetRow(input, row)),
    };
  },
  actions: [],
  warnings: listFolderWarnings,
  head({ viewState: { folder }, cluster }) {
    if (folder.kind !== 'read') return [];
    const given = folder.given.join(', ');
    return [
      `${clusterNameText(cluster)}, compared with ${folder.path}`,
      ...(given === '' ? [] : [`Not in your patches, so taken from the nodes: ${given}`]),
    ];
  },
  sections: (input) => [
    {
      key: 'differences',
      columns: [],
      rows: [...groupedDifferenceRows(input), ...groupedVersionRows(input)],
      isList: true,
    },
  ],
  foot(input) {
    const { viewState, nodes } = input;
    if (viewState.folder.kind !== 'read') return [];
    const notes = listDriftRows(viewState, nodes).flatMap(({ finding, addresses }) =>
      getValuePair(finding) !== null || addresses.length === 0
        ? []
        : [`${nodeNamesText(input, addresses)}: ${driftFindingSummary(finding)}`],
    );
    return [...notes, ...(notes.length === 0 ? [] : ['']), driftCountsText(viewState, nodes)];
  },
  json: ({ viewState, nodes, cluster }) => ({
    cluster: { name: clusterNameText(cluster), context: cluster.context },
    folder: folderToJson(viewState.folder),
    nodes: nodes.flatMap((address) => {
      const node = cluster.nodes.byId[address];
      return node ? [nodeToJson(node, viewState)] : [];
    }),
  }),
  exitCode: getDriftExitCode,
  partialExitCode: exitCodes.nothingRead,
};
