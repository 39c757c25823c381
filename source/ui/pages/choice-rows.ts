import { displayWidth, toWidth } from '../../text/width.ts';
import type { PageName } from '../core/page-names.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { blank, hanging, type Line, piece, type Tone } from '../text/lines.ts';
import { closePageField, keepField, openPageField } from './commands.ts';

/** One of the values that a setting can have. `T`: all settings of the page. */
interface ChoiceValue<T> {
  /** E.g. "yes". */
  readonly value: string;
  /** Its effect in a few words, if the value is not clear enough. */
  readonly short?: string;
  /** Its meaning and effects. */
  readonly means?: string;
  /** Why it is not available now; null if it is. */
  readonly whyNot?: string | null;
  /** What it changes of the settings. */
  readonly change: Partial<T>;
}

/**
 * A setting that can be changed: Enter takes its next value, or opens a line to type it. `T`: all settings of the page. A
 * row without `next` and `typed` cannot be changed.
 */
export interface ChoiceRow<T> {
  /** Unique on its page. */
  readonly key: string;
  readonly label: string;
  readonly value: string;
  /** Why one would change it. */
  readonly help: string;
  /** Why this value cannot stay; null if it can. */
  readonly problem?: string | null;
  /** The rows below it belong to it. */
  readonly isHeading?: true;
  /** Whether data is lost with this value. */
  readonly isRisky?: boolean;
  /** Why it cannot be changed now; null if it can. */
  readonly whyNot?: string | null;
  /** The settings with its next value, or its previous one. */
  readonly next?: (direction: 1 | -1) => T;
  readonly typed?: {
    readonly text: string;
    /** What is wrong with a text; null if nothing is. */
    refuses?(text: string): string | null;
    take(text: string): T;
  };
  /** All its values with their meaning, if they need an explanation. */
  readonly values?: readonly (ChoiceValue<T> & { readonly isCurrent: boolean })[];
}

const withShort = ({ value, short = '' }: Pick<ChoiceValue<unknown>, 'value' | 'short'>): string =>
  short === '' ? value : `${value} · ${short}`;

/**
 * A setting that lists its values. The keys take them in this order, without those that are not available.
 *
 * @param all - the present settings of the page
 */
export function choiceOf<T extends object>(
  all: T,
  row: Pick<ChoiceRow<T>, 'key' | 'label'> & { readonly help?: string },
  choices: readonly ChoiceValue<T>[],
): ChoiceRow<T> {
  const isCurrent = ({ change }: ChoiceValue<T>): boolean =>
    Object.entries(change).every(([name, value]) => String(all[name as keyof T]) === String(value));
  const values = choices.map((one) => ({ ...one, isCurrent: isCurrent(one) }));
  const at = values.findIndex((one) => one.isCurrent);
  const others = [...values.slice(at + 1), ...values.slice(0, Math.max(0, at))];
  const open = others.filter(({ whyNot = null }) => whyNot === null);
  const change = (direction: 1 | -1): T => ({ ...all, ...open.at(direction === 1 ? 0 : -1)?.change });
  const whyNot = others.find((one) => one.whyNot)?.whyNot ?? 'no other choice';
  const current = values[at];
  return {
    help: '',
    ...row,
    value: current ? withShort(current) : '',
    values,
    ...(open.length === 0 ? { whyNot } : { next: change }),
  };
}

/** Why the selected row cannot be changed; null if it can. */
export function whyNoChoice<T>(row: ChoiceRow<T> | undefined): string | null {
  return row?.whyNot ?? (row?.next || row?.typed ? null : 'nothing to change in this row');
}

/** Takes the next or previous value, or opens the field of a row that is typed. */
export function changeChoice<T>(
  screen: Screen,
  page: PageName,
  { key, next, typed }: ChoiceRow<T>,
  set: (wanted: T) => void,
  direction: 1 | -1 = 1,
): void {
  if (typed) openPageField(screen, page, key, typed.text);
  else if (next) set(next(direction));
}

/** Takes the text that was typed for a row; a refused one stays in the field, with the reason. */
export function submitChoice<T>(
  screen: Screen,
  page: PageName,
  rows: readonly ChoiceRow<T>[],
  field: PageField,
  set: (wanted: T) => void,
): void {
  const typed = rows.find(({ key }) => key === field.kind)?.typed;
  const text = field.state.text.trim();
  const problem = typed?.refuses?.(text) ?? null;
  if (problem !== null) {
    keepField(screen, page, field, problem);
    return;
  }
  closePageField(screen, page);
  if (typed) set(typed.take(text));
}

/** The labels in one column, the values in the next. */
export function choiceLines<T>(rows: readonly ChoiceRow<T>[]): readonly Line[] {
  const width = Math.max(0, ...rows.map(({ label }) => displayWidth(label)));
  return rows.map(({ label, value, problem = null, isRisky = false, isHeading }) => [
    piece(`${toWidth(label, width)}  `, isHeading ? 'bold' : 'dim'),
    piece(value, problem === null ? (isRisky ? 'warning' : 'plain') : 'blocked'),
  ]);
}

const marks = { current: ' ● ', other: ' ○ ' } as const;

/** What is wrong with the selected row, its values, and why one would change it. */
export function choiceDetails<T>(
  { problem = null, help, values = [] }: ChoiceRow<T>,
  columns: number,
): readonly Line[] {
  const paragraphs = (before: string, text: string, tone: Tone = 'plain'): readonly Line[] =>
    text === '' ? [] : text.split('\n').flatMap((one) => hanging(before, one, columns, tone));
  const parts = [
    problem === null ? [] : hanging(' ✖ ', problem, columns, 'blocked'),
    values.flatMap((one) => [
      ...hanging(
        one.isCurrent ? marks.current : marks.other,
        withShort(one),
        columns,
        one.isCurrent ? 'bold' : 'plain',
      ),
      ...paragraphs('   ', one.means ?? '', 'dim'),
      ...(one.whyNot ? hanging('   – ', `not now: ${one.whyNot}`, columns) : []),
    ]),
    paragraphs(' ', help),
  ].filter((lines) => lines.length > 0);
  return parts.flatMap((lines, index) => (index === 0 ? lines : [blank, ...lines]));
}
