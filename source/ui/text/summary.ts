import { displayWidth, padEnd } from '../../text/width.ts';
import { blankLine, type Line, labelledLines, span, statusGlyphs, wrapHanging } from './lines.ts';

export interface ResultSummary {
  readonly isComplete: boolean;
  /** Null if the page shows it elsewhere. */
  readonly headline: string | null;
  /** Each sentence names something that still needs attention. None of them is ever omitted. */
  readonly left: readonly string[];
  readonly facts: readonly (readonly [label: string, text: string])[];
  /** The most likely next step comes first. */
  readonly next: readonly { readonly key: string; readonly does: string }[];
}

function nextKeyLines(next: ResultSummary['next'], columns: number): readonly Line[] {
  const keyWidth = Math.max(0, ...next.map(({ key }) => displayWidth(key)));
  return next.flatMap(({ key, does }) =>
    labelledLines('', does, columns, 'plain', keyWidth).map((line, index) =>
      index === 0 ? [span(` ${padEnd(key, keyWidth)} `, 'accent'), ...line.slice(1)] : line,
    ),
  );
}

/** Shows, in order of urgency, the result, what still needs attention, the next steps with their keys, and a few facts. */
export function resultSummaryLines(
  { isComplete, headline, left, facts, next }: ResultSummary,
  columns: number,
): readonly Line[] {
  const status = isComplete ? 'passed' : 'warning';
  const labelWidth = Math.max(0, ...facts.map(([label]) => displayWidth(label))) + 1;
  const parts = [
    [
      ...(headline === null ? [] : wrapHanging(` ${statusGlyphs[status]} `, headline, columns, status)),
      ...left.flatMap((text) => wrapHanging(` ${statusGlyphs.warning} `, text, columns, 'warning')),
    ],
    nextKeyLines(next, columns),
    facts.flatMap(([label, text]) => labelledLines(label, text, columns, 'plain', labelWidth)),
  ];
  return parts.filter((part) => part.length > 0).flatMap((part, index) => (index === 0 ? part : [blankLine, ...part]));
}
