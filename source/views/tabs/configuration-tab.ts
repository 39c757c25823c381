import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { type ConfigDifference, formatKeyPath, type KeyPathSegment } from '../../domain/drift/difference.ts';
import { isComparedInPart, type NodeComparison } from '../../domain/drift/drift-state.ts';
import { explainDifference } from '../../domain/drift/meaning.ts';
import type { FullAndRedactedConfig } from '../../domain/tabs/secrets.ts';
import { memoize } from '../../state/selectors.ts';
import { createLineFinder } from '../../talosctl/parse/configuration-documents.ts';
import type { DetailLine, SheetRow } from '../sheet.ts';
import { configValueText, shortenValuePair } from '../value-lines.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import { secretsVisibleNote } from './resource-table.ts';
import type { TabDefinition, TabInput } from './tab.ts';
import { yamlRows } from './yaml-rows.ts';

/** Line numbers start at 1. */
type DifferencesByLine = ReadonlyMap<number, readonly ConfigDifference[]>;

/** The text is parsed only once, however many differences are looked up in it. */
const getLineFinder = memoize((lines: readonly string[]) => createLineFinder(lines.join('\n')));

/** A list entry is matched by its value, or else by the field that identifies it. */
function toFinderStep(step: KeyPathSegment, isLast: boolean, node: unknown): string | { readonly text: string } {
  if (typeof step === 'string') return step;
  return { text: isLast && typeof node !== 'object' ? String(node) : step.label };
}

/** A setting that is missing on the node has no line, so its difference goes on its parent's line. */
function groupDifferencesByLine(lines: readonly string[], differences: readonly ConfigDifference[]): DifferencesByLine {
  const located = differences.flatMap((difference) => {
    const { kind, path, node } = difference;
    if (kind === 'running') return [];
    const existingPath = node === undefined ? path.slice(0, -1) : path;
    const steps = existingPath.map((step, at) => toFinderStep(step, at === existingPath.length - 1, node));
    const line = getLineFinder(lines)(difference, steps);
    return line === null ? [] : [{ line, difference }];
  });
  return new Map(
    [...Map.groupBy(located, ({ line }) => line)].map(([line, same]) => [
      line,
      same.map(({ difference }) => difference),
    ]),
  );
}

/** The folder's value is truncated to this width, because the configuration line matters more. */
const maxValueWidth = 20;

function differenceMarkText(differences: readonly ConfigDifference[]): string {
  const [first, ...others] = differences;
  if (!first) return '';
  if (others.length > 0) return `▲ ${differences.length} differ`;
  if (first.folder === undefined) return '▲ not in your files';
  if (first.node === undefined) return '▲ folder has more';
  return `▲ folder: ${shortenValuePair(first.folder, first.node, maxValueWidth)[0]}`;
}

function differenceDetails(
  differences: readonly ConfigDifference[],
  talosVersion: string | null,
): readonly DetailLine[] {
  return differences.flatMap((difference) => [
    {
      label: 'folder',
      text:
        difference.folder === undefined
          ? `does not have ${formatKeyPath(difference.path)}`
          : `${formatKeyPath(difference.path)}: ${configValueText(difference.folder)}`,
      tone: 'warning',
    },
    { label: 'meaning', text: explainDifference(difference, talosVersion).join('; ') },
  ]);
}

/** Returns a title suffix that says how the configuration compares with the folder. It may be empty. */
function comparisonSuffixText(comparison: NodeComparison | undefined): string {
  if (comparison?.kind !== 'compared') return '';
  const { pending, isThisCluster, differences } = comparison.drift;
  if (!isThisCluster) return '';
  if (pending !== null) return pending === 'trial' ? ', in try mode' : ', another one is staged for the next reboot';
  if (differences.length === 0 && comparison.versionLines)
    return `, your files name other versions: ${keyLabel('compare', 'c')} shows them`;
  if (differences.length === 0)
    return isComparedInPart(comparison) ? ', partly compared with your files' : ', same as in your files';
  return `, ${pluralize(differences.length, 'difference')} from your files: ${keyLabel('compare', 'c')} ${differences.length === 1 ? 'shows it' : 'lists them'}`;
}

const secretsHiddenNote: DetailLine = {
  label: null,
  get text() {
    return `secrets and comments are hidden; ${keyLabel('secrets', 'v')} shows them`;
  },
  tone: 'dim',
};
const unparsableConfigNote: DetailLine = {
  label: null,
  get text() {
    return `▲ hidden, because this is not valid YAML or is too long, so its secrets cannot be found; ${keyLabel('secrets', 'v')} shows everything`;
  },
  tone: 'warning',
};

function getVisibleLines({ choices, read }: TabInput): readonly string[] {
  const configuration = getLastValue(read('machineConfiguration').loaded);
  if (configuration === null) return [];
  return choices.configuration.showsSecrets ? configuration.whole : (configuration.hidden ?? []);
}

function getSecretsNotes(configuration: FullAndRedactedConfig | null, isShown: boolean): readonly DetailLine[] {
  if (configuration === null) return [];
  if (isShown) return [secretsVisibleNote];
  return [configuration.hidden === null ? unparsableConfigNote : secretsHiddenNote];
}

/** No lines are marked if a configuration is pending, because the comparison then uses the pending one. */
function findDifferingLines({ comparison }: TabInput, lines: readonly string[]): DifferencesByLine {
  if (comparison?.kind !== 'compared' || comparison.drift.pending !== null) return new Map();
  return groupDifferencesByLine(lines, comparison.drift.differences);
}

function withDifferenceMark(
  row: SheetRow,
  differences: readonly ConfigDifference[],
  talosVersion: string | null,
): SheetRow {
  if (differences.length === 0) return { ...row, cells: [...row.cells, ''] };
  return {
    ...row,
    cells: [...row.cells, differenceMarkText(differences)],
    tone: 'warning',
    details: () => [...(row.details?.() ?? []), ...differenceDetails(differences, talosVersion)],
  };
}

export const configurationTab: TabDefinition = {
  title: 'config',
  everyMs: 120_000,
  shouldDiscard: true,
  facts: [],
  readings: () => [readingRequest('machineConfiguration')],
  sheet(input) {
    const { choices, read, node, comparison } = input;
    const lines = getVisibleLines(input);
    const marks = findDifferingLines(input, lines);
    const rows = yamlRows(lines);
    const version = getTalosVersion(node);
    const configuration = getLastValue(read('machineConfiguration').loaded);
    return {
      summary:
        configuration === null
          ? 'machine configuration'
          : `machine configuration, ${lines.length} lines${comparisonSuffixText(comparison)}`,
      sections: [
        {
          key: 'configuration',
          columns: [{ title: '', grows: true }, ...(marks.size === 0 ? [] : [{ title: '' }])],
          rows:
            marks.size === 0 ? rows : rows.map((row, at) => withDifferenceMark(row, marks.get(at + 1) ?? [], version)),
          from: [getReadingRequestKey('machineConfiguration')],
          none: 'hidden, because its secrets cannot be found',
        },
      ],
      notes: getSecretsNotes(configuration, choices.configuration.showsSecrets),
    };
  },
  json(input) {
    const lines = getVisibleLines(input);
    return { machineConfiguration: lines.length === 0 ? null : `${lines.join('\n')}\n` };
  },
};
