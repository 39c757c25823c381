import { describeHeldStep } from '../../domain/advice/actions.ts';
import { andMore, capitalize } from '../../domain/base/count-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import { factLines, keyChoiceLines, sectionLine } from '../text/frame-lines.ts';
import { blankLine, type Line, type Tone, toLine, wrapToRows } from '../text/lines.ts';
import { type ChoiceKeys, isLeftToRepair, listExplanationChoices } from './explanation-choices.ts';

/** A problem has no remedy until the doctor's rules have seen it. */
const pendingAdvice = 'Its cause is being examined.';

function commandLines(explanation: ShownExplanation, keys: ChoiceKeys, columns: number, rows: number): readonly Line[] {
  const { advice } = explanation;
  if (advice.blocker !== null) return textLines(capitalize(describeHeldStep(advice.blocker)), columns, rows, 'warning');
  const [first, ...others] = advice.commands;
  if (!first || isLeftToRepair(explanation, keys)) return [];
  const wrapped =
    rows < 1 ? [] : wrapToRows(sanitizeLine(first + andMore(others.length, ' ')), Math.max(1, columns - 6), rows);
  return wrapped.map((row, index) => toLine(`   ${index === 0 ? '$' : ' '} ${row}`, 'accent'));
}

function textLines(text: string, columns: number, rows: number, tone?: Tone): readonly Line[] {
  if (text === '' || rows < 1) return [];
  return wrapToRows(sanitizeLine(text), Math.max(1, columns - 4), rows).map((row) => toLine(`   ${row}`, tone));
}

/** The doctor's page has the rest. */
const maxFactRows = 16;
const minRemedyRows = 2;
const maxCommandRows = 3;
const minRowsForCommand = 5;
const maxBlankRows = 1;

/** Rows go to one choice, the command, a row for each fact, the remedy, the rest of the facts, and the other choices. */
export function explanationLines(
  explanation: ShownExplanation,
  keys: ChoiceKeys,
  columns: number,
  rows = Infinity,
): readonly Line[] {
  const choices = listExplanationChoices(explanation, keys);
  const firstChoices = (count: number) => keyChoiceLines(choices.slice(0, count), columns);
  const { remedy: advice, subject } = explanation.problem;
  const isAllShown = rows === Infinity || rows >= explanationLines(explanation, keys, columns).length - maxBlankRows;
  const command = commandLines(
    explanation,
    keys,
    columns,
    isAllShown ? maxCommandRows : Number(rows > minRowsForCommand),
  );
  const room = rows - 2 - command.length;
  const next = advice?.next ?? (subject.kind === 'run' ? '' : pendingAdvice);
  const remedyRows = Math.min(minRemedyRows, textLines(next, columns, Infinity).length);
  const facts = explanation.facts.slice(0, Math.max(1, room - firstChoices(1).length - remedyRows));
  const remedy = textLines(next, columns, room - facts.length - firstChoices(1).length);
  const happened = factLines(facts, columns, Math.min(maxFactRows, room - remedy.length - firstChoices(1).length));
  const left = room - remedy.length - happened.length;
  const offered = firstChoices(1 + choices.findLastIndex((_, index) => firstChoices(index + 1).length <= left));
  const gap = left - offered.length >= 2 ? [blankLine] : [];
  const top = happened.length === 0 ? [] : [sectionLine('what happened'), ...happened, ...gap];
  const title = explanation.subjectName ? `what now for ${explanation.subjectName}` : 'what now';
  return [...top, sectionLine(title), ...remedy, ...command, ...offered];
}
