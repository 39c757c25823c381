import type { Answer, Fact, KeyChoice, Mood } from '../../domain/base/frame.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, padEnd, truncate, truncateMiddle } from '../../text/width.ts';
import { edgeColumns, frameColumns } from './edges.ts';
import { asideSpan, type Line, span, type Tone, wrapText } from './lines.ts';

export const stylesByMood: Readonly<Record<Mood, { readonly mark: string; readonly tone: Tone }>> = {
  plain: { mark: '', tone: 'plain' },
  healthy: { mark: '● ', tone: 'passed' },
  done: { mark: '✔ ', tone: 'passed' },
  planned: { mark: '◆ ', tone: 'accent' },
  warning: { mark: '▲ ', tone: 'warning' },
  failure: { mark: '✖ ', tone: 'blocked' },
  unknown: { mark: '○ ', tone: 'dim' },
};

/** The aside gives way to the sentence. A sentence that is too long for the frame's top edge wraps. */
export function answerLines({ mood, text, aside = '' }: Answer, columns: number): readonly Line[] {
  const { mark, tone } = stylesByMood[mood];
  const rows = wrapText(mark + sanitizeLine(text), columns + frameColumns - edgeColumns);
  return rows.map((row, index) => {
    const gap = columns - 2 - displayWidth(row) - displayWidth(aside);
    const hasAside = aside !== '' && gap >= 2 && index === rows.length - 1;
    return [
      span(` ${row}`, tone === 'plain' ? 'bold' : tone),
      ...(hasAside ? [asideSpan(' '.repeat(gap) + aside)] : []),
    ];
  });
}

export function oneAnswerLine(answer: Answer, columns: number): Line {
  const width = columns + frameColumns - edgeColumns - stylesByMood[answer.mood].mark.length;
  return answerLines({ ...answer, text: truncate(sanitizeLine(answer.text), width) }, columns)[0] ?? [];
}

/** Divides a pane, or is its title. The hint, such as "d 2 more", stands on the right. */
export const sectionLine = (title: string, hint = ''): Line => [
  { text: title, tone: 'bold', role: 'section' },
  asideSpan(hint),
];

export const withSectionTitle = (title: string, lines: readonly Line[], hint = ''): readonly Line[] =>
  lines.length === 0 ? [] : [sectionLine(title, hint), ...lines];

/** Without colours, only the mark shows which pane of the live view has the focus. */
export const paneTitleLine = (title: string, hint: string, isFocused: boolean): Line =>
  isFocused ? [span(`▸ ${title}`, 'accent'), asideSpan(hint)] : sectionLine(title, hint);

/** The column in which the values of facts begin. */
export const factIndent = 15;
/** A longer label of evidence moves them. */
const maxFactIndent = 23;

function wrapItems({ items, isList, mood }: Fact<string>, count: number, width: number): readonly string[] {
  const mark = mood === 'done' ? stylesByMood.done.mark : '';
  const more = count < items.length ? `+${items.length - count}` : '';
  const shown = items.slice(0, count).map((text) => sanitizeLine(text));
  if (isList) return wrapText(mark + [...shown, more].filter(Boolean).join(', '), width);
  return shown.flatMap((text, at) => wrapText(mark + text + (more && at === count - 1 ? ` (${more})` : ''), width));
}

/** A program's error has its cause at the end, so that gets half of the rows. */
function keepBothEnds(lines: readonly string[], width: number, rows: number, more: string): readonly string[] {
  const tailRows = more === '' ? Math.floor((rows - 1) / 2) : 0;
  const head = lines.slice(0, rows - 1 - tailRows);
  const tailStart = lines.length - tailRows;
  const middle = truncateMiddle(lines.slice(head.length, tailStart).join(' '), width - more.length);
  return [...head, middle + more, ...lines.slice(tailStart)];
}

function fitItems(fact: Fact<string>, width: number, rows: number): readonly string[] {
  const { items, keep = 0 } = fact;
  const all = wrapItems(fact, items.length, width);
  if (all.length <= rows) return all;
  let count = Math.min(items.length, Math.max(1, keep));
  while (count < items.length && wrapItems(fact, count + 1, width).length <= rows) count += 1;
  const wrapped = wrapItems(fact, count, width);
  if (keep > 0 || wrapped.length <= rows) return wrapped;
  const first = wrapItems({ ...fact, items: items.slice(0, 1) }, 1, width);
  const rest = fact.isList ? `, +${items.length - 1}` : ` (+${items.length - 1})`;
  const more = items.length > 1 ? rest : '';
  if (fact.keepsEnd) return keepBothEnds(first, width, rows, more);
  return [...first.slice(0, rows - 1), truncate(first.slice(rows - 1).join(' '), width - more.length) + more];
}

/** Each fact gets a row, and all that it must keep, even beyond `rows`. Further rows are shared in turn. */
export function factLines(facts: readonly Fact<string>[], columns: number, rows = Infinity): readonly Line[] {
  const indent = Math.min(maxFactIndent, Math.max(factIndent, ...facts.map(({ label }) => displayWidth(label) + 5)));
  const width = Math.max(1, columns - indent - 1);
  const fitted = facts
    .filter(({ items }) => items.length > 0)
    .map((fact) => ({ fact, texts: fitItems(fact, width, Number.isFinite(rows) ? 1 : rows) }));
  let spare = Number.isFinite(rows) ? rows - fitted.flatMap(({ texts }) => texts).length : 0;
  for (const share of [1, 2, rows]) {
    for (const fittedFact of spare > 0 ? fitted : []) {
      const texts = fitItems(fittedFact.fact, width, fittedFact.texts.length + Math.min(share, spare));
      spare -= texts.length - fittedFact.texts.length;
      fittedFact.texts = texts;
    }
  }
  return fitted.flatMap(({ fact, texts }) =>
    texts.map((text, at) => [
      span(padEnd(at === 0 ? truncate(`   ${sanitizeLine(fact.label)}`, indent - 2) : '', indent), 'dim'),
      span(text, stylesByMood[fact.mood].tone),
    ]),
  );
}

const minGoalWidth = 21;
const recommendedText = 'recommended';

/** Key, goal and cost. A cost wraps in its column. */
export function keyChoiceLines(choices: readonly KeyChoice[], columns: number): readonly Line[] {
  const keyWidth = Math.max(0, ...choices.map(({ key }) => displayWidth(key))) + 2;
  const widest = Math.max(minGoalWidth, ...choices.map(({ goal }) => displayWidth(goal)));
  const goalWidth = Math.min(widest, Math.floor(columns * 0.4));
  const restWidth = columns - keyWidth - goalWidth - 3;
  return choices.flatMap(({ key, goal, cost, isRecommended }) => {
    const costWidth = Math.max(1, restWidth - (isRecommended ? recommendedText.length + 1 : 0));
    const goals = wrapText(goal, goalWidth);
    const costs = wrapText(cost, costWidth);
    return Array.from(
      { length: Math.max(goals.length, costs.length) },
      (_, at): Line => [
        span(padEnd(at === 0 ? ` ${key}` : '', keyWidth), 'accent'),
        span(padEnd(goals[at] ?? '', goalWidth + 2), isRecommended ? 'bold' : 'plain'),
        span(padEnd(costs[at] ?? '', Math.min(costWidth, 2 * minGoalWidth)), 'dim'),
        ...(isRecommended && at === 0 ? [span(` ${recommendedText}`, 'accent')] : []),
      ],
    );
  });
}

export const toKeyChoice = (key: string, goal: string, cost = '', isRecommended = false): KeyChoice => ({
  key,
  goal,
  cost,
  isRecommended,
});
