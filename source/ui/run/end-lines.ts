import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import { getKubeUpgrade, hasRunSucceeded, isRunComplete } from '../../domain/run/machine/transitions.ts';
import { describeRunLeftovers } from '../../domain/run/recheck/leftovers.ts';
import { describeDowngradeOption, describeNextUpgradeStep, type RunReport } from '../../domain/run/report/report.ts';
import { describeComparison } from '../../domain/run/verify/comparison.ts';
import { getOwnStep, type SummaryItem, summarizeRun } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { columnGap, formatCell, layoutColumns } from '../text/columns.ts';
import { dimFlagsAndHashes } from '../text/command-lines.ts';
import { blankLine, type Line, toLine, wrapHanging } from '../text/lines.ts';
import { type ResultSummary, resultSummaryLines } from '../text/summary.ts';
import { findDismissBlocker, findGoBackBlocker, findRunUncordonBlocker } from './commands.ts';
import type { RunBodyInput } from './run-body.ts';

/** Whether the files of the config folder may still name the versions from before the run. */
export function isFolderOutdated(screen: Screen): boolean {
  const state = getRunProgress(screen.upgrade.run.getState())?.state;
  const { folder } = screen.sources.drift.getState();
  if (!state || !isRunComplete(state) || folder.kind !== 'read') return false;
  return state.plan.step !== null || getKubeUpgrade(state.plan.task) !== null;
}

function listNextSteps(screen: Screen, { state, report, ended }: RunProgress): ResultSummary['next'] {
  const isOnPath = isRunComplete(state) && describeNextUpgradeStep(state) !== null;
  const isKubernetes = getKubeUpgrade(state.plan.task) !== null;
  const isUnfinished = !isRunComplete(state) && (state.plan.task.kind === 'upgrade' || isKubernetes);
  const canPlan = findDismissBlocker(screen) === null;
  const steps = [
    [findRunUncordonBlocker(screen) === null, keyLabel('uncordon', 'U'), 'uncordon the nodes that a run left cordoned'],
    [
      canPlan && isKubernetes && isRunComplete(state),
      keyLabel('manifests', 'm'),
      'update the manifests of kube-proxy, CoreDNS and the network',
    ],
    [canPlan && isOnPath, keyLabel('new-plan', 'n'), 'plan the next step of the upgrade path'],
    [
      canPlan && isUnfinished && !ended?.wayBack?.isLikelyCause,
      keyLabel('new-plan', 'n'),
      'plan the rest of the upgrade',
    ],
    [
      isFolderOutdated(screen),
      keyLabel('compare', 'c'),
      'show drift: your config files may still name the old versions',
    ],
    [findGoBackBlocker(screen) === null, keyLabel('go-back', 'D'), `go back to ${state.plan.step?.from}`],
    [report !== null, formatKey('enter'), 'read the full report'],
  ] as const;
  return steps.flatMap(([isOffered, key, does]) => (isOffered ? { key, does } : []));
}

function listReportFacts(ended: RunReport, reported: readonly SummaryItem[]): ResultSummary['facts'] {
  const { seconds, snapshot, overrides, installImages } = ended;
  const stale = installImages.stale.map(({ name }) => name);
  const facts = [
    ...reported.filter(([label]) => label === 'result'),
    ['took', formatDuration(seconds * 1000)],
    ...reported
      .filter(([label]) => label === 'downtime')
      .map(([label, text], index) => [index === 0 ? label : '', text] as const),
    ['overridden', overrides.length > 0 && pluralize(overrides.length, 'blocker')],
    [
      'installer',
      stale.length > 0 &&
        `the machine config of ${joinFirst(stale, 3)} still names the old image; the report has a patch for that`,
    ],
    ['snapshot', snapshot?.path],
    ...reported.filter(([label]) => label === 'report'),
  ] as const;
  return facts.flatMap(([label, text]) => (text ? [[label, sanitizeLine(text)] as const] : []));
}

const stripInlineMarkdown = (line: string): string => line.replace(/\\(.)|`([^`]*)`/g, '$1$2');

const parseTableCells = (line: string): readonly string[] => line.slice(2, -2).split(' | ').map(stripInlineMarkdown);

/** Renders a heading, a list item or a paragraph. */
function markdownTextLines(line: string, columns: number): readonly Line[] {
  const text = stripInlineMarkdown(line);
  if (line.startsWith('#'))
    return wrapHanging(' ', text.replace(/^#+ /, ''), columns, line.startsWith('## ') ? 'accent' : 'bold');
  return line.startsWith('- ') ? wrapHanging(' · ', text.slice(2), columns) : wrapHanging(' ', text, columns);
}

/** Renders the Markdown of this program's own report without its markup. */
function markdownReportLines(report: string, columns: number): readonly Line[] {
  let isCode = false;
  // The title is dropped because the page has one, and the blank line after each heading is removed.
  const lines = report
    .replace(/^# .*\n\n/, '')
    .replace(/^(##+ .*\n)\n(?!#)/gm, '$1')
    .split('\n');
  const table = lines.filter((line) => line.startsWith('| ')).map(parseTableCells);
  const placed = layoutColumns(table[0]?.map(() => ({})) ?? [], table, columns - 2);
  const tableRowLine = (line: string, next = ''): Line =>
    toLine(
      ` ${placed.map((column) => formatCell(parseTableCells(line), column)).join(' '.repeat(columnGap))}`,
      next.startsWith('| ---') ? 'dim' : 'plain',
    );
  return lines
    .flatMap((line, index) => {
      if (line.startsWith('```')) isCode = !isCode;
      if (line.startsWith('```') || line.startsWith('| ---')) return [];
      if (line === '') return [blankLine];
      if (isCode) return wrapHanging(`   ${/^ */.exec(line)?.[0]}`, line.trimStart(), columns);
      return line.startsWith('| ') ? [tableRowLine(line, lines[index + 1])] : markdownTextLines(line, columns);
    })
    .map(dimFlagsAndHashes);
}

/** Shows the summary of an ended run, or its full report if the user has opened it. */
export function endedRunLines({ screen, run, columns, isBrief }: RunBodyInput): readonly Line[] {
  const { state, report, ended, alsoLeft } = run;
  const { damage, known, reported } = summarizeRun(run, isBrief ? 1 : 3);
  if (report !== null && getPageViewState(screen, 'report').isWhole) return markdownReportLines(report, columns);
  // The report lists the undo hints as remaining work. They need no action, so the summary shows them separately.
  const undoHints = describeDowngradeOption(state);
  // The follow-up tasks for the manifests and the config folder are not listed, as this page offers a key for each.
  const coveredByKeys = getKubeUpgrade(state.plan.task) ? state.plan.afterwards.map(({ words }) => words) : [];
  const unlisted = [...undoHints, ...coveredByKeys];
  const failedStep = state.nodes[state.at]?.state === 'failed' && !state.step?.isEndChosen ? getOwnStep(run) : null;
  const summary = {
    isComplete: hasRunSucceeded(state),
    headline: null,
    left: [...damage, ...(state.finalProblems ?? []), ...(ended?.left ?? [...describeRunLeftovers(state), ...alsoLeft])]
      .filter((text) => !unlisted.includes(text))
      .map(sanitizeLine),
    facts: [
      ...(failedStep?.reported.problems ?? []).map(({ message }) => ['error', message] as const),
      ...describeComparison(state.comparison, null)
        .slice(0, 1)
        .map((text) => ['at the end', text] as const),
      ...known.filter(([label]) => label === 'accepted'),
      // A Talos upgrade has a key for that.
      ...(state.plan.step ? [] : undoHints).map((text) => ['to undo', text] as const),
      // The report names the snapshot too.
      ...(ended ? listReportFacts(ended, reported) : []).filter(
        ([label]) => label !== 'snapshot' || !isBrief || damage.length === 0,
      ),
    ],
    next: listNextSteps(screen, run),
  };
  return [
    ...resultSummaryLines(summary, columns),
    ...(report === null ? [toLine(' … writing the report, once the nodes have responded', 'dim')] : []),
  ];
}
