import { formatBytes } from '../../domain/base/bytes.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import { getChoicePrompt } from '../../domain/run/choices/choices.ts';
import { infoByAction } from '../../domain/run/kinds.ts';
import { describeRowExtras, describeStepQuestion, shortenRepeatedCommand } from '../../domain/run/machine/dialogue.ts';
import { canConfirmRow, describeRowEnd } from '../../domain/run/machine/worker-row.ts';
import { getRunConfirmationText } from '../../domain/run/overview/run-text.ts';
import type { RunCheck } from '../../domain/run/recheck/recheck-repair.ts';
import { truncate } from '../../text/width.ts';
import { checkSentenceLines, formatFoldedRow } from '../text/check-lines.ts';
import { dimFlagsAndHashes, fullCommandLines } from '../text/command-lines.ts';
import { statementLines } from '../text/forecast-lines.ts';
import { joinParagraphs, type Line, span, statusGlyphs, toLine, wrapHanging } from '../text/lines.ts';
import { comparisonLines } from './comparison-lines.ts';
import { hasSpaceForGaps, type RunBodyInput } from './run-body.ts';

/** The path and checksum are left out because the summary and the report show them. */
export function snapshotSavedLines({ run, columns }: RunBodyInput): readonly Line[] {
  const { snapshot } = run.state;
  if (!snapshot) return [];
  return wrapHanging(
    ` ${statusGlyphs.passed} `,
    `etcd snapshot saved (${formatBytes(snapshot.bytes)})`,
    columns,
    'passed',
  );
}

/** Warnings are left out, because the question lists their findings. */
function checkSummaryLines(checks: readonly RunCheck[], columns: number): readonly Line[] {
  const passed = checks.filter(({ status }) => status === 'passed');
  const others = checks.filter(({ status }) => !['passed', 'skipped', 'warning'].includes(status));
  const folded = passed.length === 0 ? [] : [[span(' '), ...formatFoldedRow(passed)]];
  return [...checkSentenceLines(others, columns), ...folded];
}

function pendingCommandLines({ screen, run: { state }, columns }: RunBodyInput): readonly Line[] {
  if (!state.pendingConfirmation) return [];
  const short = shortenRepeatedCommand(state);
  if (short)
    return [toLine(` Command${short.sameAs ? `, as for ${short.sameAs}` : ''}:`, 'dim'), toLine(`   ${short.text}`)];
  return listCalls(state.pendingConfirmation.command).flatMap((call, index) => {
    const label = index === 0 ? 'Command:' : 'Then, after new checks:';
    const command = screen.upgrade.shown(call);
    return hasSpaceForGaps(screen)
      ? [toLine(` ${label}`, 'dim'), ...fullCommandLines(command, columns)]
      : wrapHanging(' ', `${label} ${command}`, columns, 'plain', 3).map(dimFlagsAndHashes);
  });
}

/** What the user must see to confirm all remaining workers with one word. */
function rowOfferLines({ screen, run: { state }, columns }: RunBodyInput): readonly Line[] {
  const word = canConfirmRow(state) ? getChoicePrompt('all workers', state)?.word : undefined;
  if (!word) return [];
  const extras = describeRowExtras(state, hasSpaceForGaps(screen) ? 8 : 3);
  return [
    toLine(` With "${word}", the other workers follow one by one, without a question:`, 'bold'),
    ...statementLines(extras, columns - 2).map((line) => [span('  '), ...line]),
  ];
}

interface QuestionLayout {
  readonly lines: readonly Line[];
  /** The row's warnings and outages. It is empty if they did not fit, so that they need a question of their own. */
  readonly row: readonly Line[];
}

/** What is fine gives way first, then the row, and then the ends of sentences. The command never does. */
export function layoutQuestion(input: RunBodyInput): QuestionLayout {
  const { screen, run, columns, questionRows = Infinity } = input;
  const { state } = run;
  const prompt = getRunConfirmationText(state);
  if (!prompt) return { lines: [], row: [] };
  const isRoomy = hasSpaceForGaps(screen);
  const maxWarnings = isRoomy ? 8 : 3;
  const statements = describeStepQuestion(state, maxWarnings);
  const areWarningsShown = Number(state.pendingConfirmation?.warnings.length) <= maxWarnings;
  const row = areWarningsShown ? rowOfferLines(input) : [];
  const command = pendingCommandLines(input);
  const isFirst = state.nodes.every(({ starts }) => starts === 0);
  const rowEnd = (cut = (text: string) => text) =>
    describeRowEnd(state).flatMap((text) => wrapHanging(' ', cut(text), columns, 'bold'));
  const parts = [
    rowEnd(),
    comparisonLines(state, input.now, columns, isRoomy ? 8 : 1),
    statementLines(statements, columns),
    [...checkSummaryLines(run.checks, columns), ...(isFirst ? snapshotSavedLines(input) : [])],
    command,
    row.length > 0 ? [] : wrapHanging(' ', prompt.scope, columns, 'dim'),
  ];
  const whole = { lines: isRoomy ? joinParagraphs(parts) : parts.flat(), row };
  // A configuration's scope line may name further nodes.
  if (!infoByAction[state.action].takesDown) return whole;
  const needed = [...rowEnd(), ...statementLines(statements, columns), ...command];
  const clip = (text: string): string => truncate(text, columns - 4);
  const clipped = statements.map((one) => ({ ...one, text: clip(one.text) }));
  const layouts = [
    whole,
    { lines: needed, row },
    { lines: needed, row: [] },
    // Only an upgrade's sentences are mild enough to be cut.
    ...(state.action === 'upgrade'
      ? [{ lines: [...rowEnd(clip), ...statementLines(clipped, columns), ...command], row: [] }]
      : []),
  ];
  return layouts.find((one) => one.lines.length + one.row.length <= questionRows) ?? { ...whole, row: [] };
}
