import { pluralize } from '../../domain/base/count-text.ts';
import type { Check, CheckStatus } from '../../domain/preflight/plan.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { hasOwnSummary, isCheckDeferred } from '../../views/check-text.ts';
import { type Line, span, statusGlyphs, toLine, wrapHanging } from './lines.ts';

/** These fields are common to the checks of the wizard, of the other plans and of a run. */
interface ShownCheck {
  readonly id: string;
  readonly title: string;
  readonly status: CheckStatus;
  readonly summary: string;
  readonly awaits?: string | null | undefined;
}

const statusWidth = 7;
/** Below this width, the status word is dropped to make room for the summary. The glyph still shows the status. */
const minColumnsForStatus = 100;
const cellSeparator = '  ';
/** The cursor and the glyph. */
const rowMargin = 5;
const maxTitleWidth = 32;
const statusSortOrder: readonly CheckStatus[] = ['blocked', 'warning', 'reading', 'passed', 'skipped'];

/** Passed and skipped checks share one row. The image pull keeps its own row, because its details show the progress. */
export const isCheckFolded = (check: ShownCheck): boolean =>
  (check.status === 'passed' || check.status === 'skipped') && !isCheckDeferred(check) && check.id !== 'image-pulled';

/** Returns the checks that have a row of their own, blockers first. */
export const listUnfoldedChecks = <One extends ShownCheck>(checks: readonly One[]): readonly One[] =>
  checks
    .filter((check) => !isCheckFolded(check))
    .toSorted((a, b) => statusSortOrder.indexOf(a.status) - statusSortOrder.indexOf(b.status));

const getFallbackText = (check: ShownCheck, hasWord: boolean): string =>
  isCheckDeferred(check) && !hasWord ? 'checked later' : '';

export function formatCheckRows(checks: readonly ShownCheck[], columns: number): readonly Line[] {
  const width = Math.min(maxTitleWidth, Math.max(0, ...checks.map(({ title }) => displayWidth(title))));
  const hasWord = columns >= minColumnsForStatus;
  return checks.map((check) => {
    const { title, summary, awaits } = check;
    const [status, word] = isCheckDeferred(check) ? (['skipped', 'later'] as const) : [check.status, check.status];
    // The status word already says "reading", so the text only names what is awaited, unless the title already does.
    const text = hasWord && awaits ? (awaits === title ? '' : awaits) : summary;
    const room =
      columns - rowMargin - (hasWord ? statusWidth + cellSeparator.length : 0) - width - cellSeparator.length;
    // A cut sentence may lose its meaning, and the details have all of it.
    const shown = displayWidth(text) <= room ? text : getFallbackText(check, hasWord);
    return [
      span(`${statusGlyphs[status]} ${hasWord ? fitToWidth(word, statusWidth) + cellSeparator : ''}`, status),
      span(`${fitToWidth(title, width)}${cellSeparator}${shown}`),
    ];
  });
}

/** Returns e.g. "19 checks passed, 2 skipped". */
export function foldedRowText(folded: readonly ShownCheck[]): string {
  const skipped = folded.filter(({ status }) => status === 'skipped').length;
  return `${pluralize(folded.length - skipped, 'check')} passed${skipped === 0 ? '' : `, ${skipped} skipped`}`;
}

export const formatFoldedRow = (folded: readonly ShownCheck[]): Line =>
  toLine(`${statusGlyphs.passed} ${foldedRowText(folded)}`, 'passed');

/** Shows each check as a wrapped sentence. Checks that belong to the shared "passed" row are dimmed. */
export const checkSentenceLines = (checks: readonly ShownCheck[], columns: number): readonly Line[] =>
  checks.flatMap((check) => {
    const { status, title, summary } = check;
    return wrapHanging(
      ` ${statusGlyphs[status]} `,
      `${title}: ${summary}`,
      columns,
      isCheckFolded(check) ? 'dim' : status,
    );
  });

/** Shows the summary above a check's findings, unless one of them repeats it. */
export const ownSummaryLines = (check: Omit<Check, 'id'>, columns: number): readonly Line[] =>
  hasOwnSummary(check) ? wrapHanging(` ${statusGlyphs[check.status]} `, check.summary, columns, check.status) : [];
