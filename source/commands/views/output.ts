import { pluralize } from '../../domain/base/count-text.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { ClusterStore } from '../../state/store.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatPlainTable, wrapWords } from '../../text/width.ts';
import { type DetailLine, splitDetailLines } from '../../views/sheet.ts';
import type { CommandReport, ReportSection, ViewInput } from '../../views/view.ts';
import { toIncompleteField, withMissingNodes } from '../shared/missing-nodes.ts';
import { followWithPreview } from '../shared/preview.ts';
import { type CommandOutput, formatJson, printWarning } from '../shared/print.ts';

/** Text is wrapped to this width. Values are not wrapped, so that they can be copied. */
const wrapWidth = 80;
/** A value is cut off after this many lines. `--json` prints it in full. */
const maxLinesPerValue = 12;

/** Formats details such as "folder   262144". Further lines of a value are aligned below the first. */
function formatRowDetails(details: readonly DetailLine[]): readonly string[] {
  const width = Math.max(...details.map(({ label }) => (label ?? '').length)) + 2;
  return details.flatMap((detail) => {
    const shown = splitDetailLines(
      detail,
      maxLinesPerValue,
      (lines) => `… ${pluralize(lines - maxLinesPerValue, 'more line')}`,
    );
    const lines = detail.kind === 'value' ? shown : shown.flatMap((line) => wrapWords(line, wrapWidth - width - 4));
    return lines.map((line, at) => `  ${(at === 0 ? (detail.label ?? '') : '').padEnd(width)}${line}`);
  });
}

/** Lists each row with its details. Rows that are consequences of another row are indented below it. */
const formatListSection = ({ rows }: ReportSection): readonly string[] =>
  rows.flatMap(({ cells, details, depth = 0 }, at) => [
    ...(at === 0 || depth > 0 ? [] : ['']),
    ...[cells.join('  ').trimEnd(), ...formatRowDetails(details?.() ?? [])].map((line) => '  '.repeat(depth) + line),
  ]);

function formatSection(section: ReportSection): readonly string[] {
  const { rows, none = '', footnotes = [] } = section;
  if (rows.length === 0 && none !== '') return [none];
  if (section.isList) return formatListSection(section);
  const titles = section.columns.map(({ title }) => title);
  const table = formatPlainTable(
    [titles, ...rows.map(({ cells }) => cells)],
    section.columns.map(({ align }) => align),
  );
  return [...table, ...footnotes];
}

/** `part` is the key of the only section to print. If it is missing, all sections are printed. */
export function buildReportText<Own>(report: CommandReport<Own>, input: ViewInput<Own>, part?: string): CommandOutput {
  const sections = report.sections(input).filter(({ key }) => part === undefined || key === part);
  const exitCode = report.exitCode(input);
  // Without a row, only the summary can give the reason for a failure.
  const speaksForItself = ({ isAlone, rows }: ReportSection) =>
    isAlone && (exitCode === exitCodes.healthy || rows.length > 0);
  const isAlone = part !== undefined && sections.every(speaksForItself);
  const blocks = [
    isAlone ? [] : report.head(input).map(sanitizeLine),
    ...sections.map(formatSection),
    report.foot?.(input).map(sanitizeLine) ?? [],
  ];
  const text = blocks.flatMap((lines) => (lines.length === 0 ? [] : [`${lines.join('\n')}\n`])).join('\n');
  return { text, exitCode };
}

/** Shows the report of all nodes on a terminal, from when `isWorthShowing` holds. Returns what ends and erases it. */
export function previewReport<Own>(
  store: ClusterStore,
  isWorthShowing: (state: ClusterState) => boolean,
  {
    report,
    viewState,
    part,
  }: { readonly report: CommandReport<Own>; readonly viewState: Own; readonly part?: string | undefined },
): () => void {
  return followWithPreview(store, isWorthShowing, (cluster) => {
    const { text } = buildReportText(report, { cluster, viewState, nodes: cluster.nodes.ids, now: Date.now() }, part);
    return text.trimEnd().split('\n');
  });
}

/** The fields are listed in docs/json-fields.md. */
export const buildReportJson = <Own>(
  report: CommandReport<Own>,
  input: ViewInput<Own>,
  missing: string | null = null,
): CommandOutput => ({
  text: formatJson({ ...report.json(input), ...toIncompleteField(missing) }),
  exitCode: report.exitCode(input),
});

interface ReportStyle {
  readonly isJson: boolean;
  readonly part?: string | undefined;
  /** Why nodes may be missing, or null. */
  readonly missing: string | null;
}

/** Prints the report's warnings, and returns the rest. */
export function finishReport<Own>(
  report: CommandReport<Own>,
  input: ViewInput<Own>,
  { isJson, part, missing }: ReportStyle,
): CommandOutput {
  for (const warning of report.warnings?.(input) ?? []) printWarning(warning);
  const { text, exitCode } = isJson ? buildReportJson(report, input, missing) : buildReportText(report, input, part);
  return { text, exitCode: withMissingNodes(exitCode, missing, report.partialExitCode) };
}
