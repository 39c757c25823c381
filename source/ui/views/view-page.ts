import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import { displayWidth } from '../../text/width.ts';
import type { DetailLine } from '../../views/sheet.ts';
import { getViewDefinition, type ViewName } from '../../views/views.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { layoutListPage } from '../format/layout.ts';
import { defineFilterField, getPageViewState } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { toKeyChoice } from '../pages/task-page.ts';
import { getFilteredViewTable, getViewInput, getViewRowAtCursor } from '../pages/view-table.ts';
import { cursorIndentSpan, getSectionLines, getTableWidth, sheetDetailLines } from '../tabs/sheet-lines.ts';
import { keyChoiceLines, sectionLine, stylesByMood } from '../text/frame-lines.ts';
import { blankLine, type Line, span, wrapHanging } from '../text/lines.ts';
import { previewViewAction } from './commands.ts';

const stylesByVerdict = { ...stylesByMood, unknown: { mark: '? ', tone: 'bold' } } as const;

/** These hooks add content that depends on the screen's state, which a view itself cannot see. */
interface ViewPageExtras extends Omit<PageDefinition, 'content'> {
  head?(screen: Screen, columns: number): readonly Line[];
  /** Returns text that replaces the rows, e.g. for a question, or null to show the rows. */
  replacementLines?(screen: Screen): readonly DetailLine[] | null;
  /** Shows the progress of work that the view's keys have started, above the row's details. */
  progress?(screen: Screen, columns: number): readonly Line[];
  /** Shows what the view's keys would do, below the row's details. */
  keyEffectLines?(screen: Screen, columns: number): readonly Line[];
  /** These come before the view's actions under "what now". */
  firstChoices?(screen: Screen): readonly KeyChoice[];
  /** Returns at most `rows` lines for the end of the page, to fill the space that the other content leaves empty. */
  filler?(screen: Screen, columns: number, rows: number): readonly Line[];
}

function titleLines(screen: Screen, name: ViewName, columns: number): readonly Line[] {
  const view = getViewDefinition(name);
  const { text, mood } = view.verdict(getViewInput(screen, name));
  const { filter } = getPageViewState(screen, name);
  const title = [view.title, ...(view.isOfAll ? [] : [clusterTitle(screen)])];
  const end = filter === '' ? [] : [`/ ${filter}`];
  if (mood === 'plain') {
    return wrapHanging(' ', [...title, text, ...end].filter(Boolean).join(' · '), columns, 'bold');
  }
  const { mark, tone } = stylesByVerdict[mood];
  const heading = ` ${[...title, ...end].join(' · ')}`;
  return displayWidth(`${heading} · ${mark}${text}`) < columns
    ? [[span(`${heading} · `, 'bold'), span(`${mark}${text}`, tone)]]
    : [[span(heading, 'bold')], ...wrapHanging(` ${mark}`, text, columns, tone)];
}

/** Lists what can be done with the selected row. Any other key says why not when it is pressed. */
function whatNowLines(screen: Screen, name: ViewName, extras: ViewPageExtras, columns: number): readonly Line[] {
  const { actions } = getViewDefinition(name);
  if (actions.length === 0 || getPageViewState(screen, name).isWhole) return [];
  const row = getViewRowAtCursor(screen, name);
  const choices = actions
    .filter((action) => row !== undefined && previewViewAction(screen, name, action).reason === null)
    .map((action) => toKeyChoice(keyLabel(action.name, action.key), action.goal(row)));
  const first = extras.firstChoices?.(screen) ?? [];
  const details = toKeyChoice(keyLabel('details', 'd'), 'see all details');
  return [blankLine, sectionLine('what now', '', columns), ...keyChoiceLines([...first, ...choices, details], columns)];
}

function emptyPageDetails(screen: Screen, name: ViewName): readonly DetailLine[] {
  if (getPageViewState(screen, name).filter === '') return getViewDefinition(name).waiting(getViewInput(screen, name));
  return [
    {
      label: null,
      text: 'No rows match the filter. Esc clears it. It takes words, a|b and !word, but no labels or regular expressions.',
    },
  ];
}

const withoutRepeatedLabels = (details: readonly DetailLine[]): readonly DetailLine[] =>
  details.map((one, at) => (one.label && one.label === details[at - 1]?.label ? { ...one, label: '' } : one));

/** Each detail shows at most this many lines, until the user presses `d` to see it in full. */
const maxLinesPerDetail = 3;

function viewPageContent(screen: Screen, name: ViewName, extras: ViewPageExtras, columns: number): PageContent {
  const view = getViewDefinition(name);
  const question = extras.replacementLines?.(screen) ?? null;
  // During a question, only the first remark is shown. The others may name keys, which would only type into the field.
  const remarks = view.remarks(getViewInput(screen, name)).slice(0, question ? 1 : undefined);
  const head = [
    ...titleLines(screen, name, columns),
    ...withoutRepeatedLabels(remarks).flatMap((one) => sheetDetailLines(one, columns)),
    ...(extras.head?.(screen, columns) ?? []),
  ];
  const progress = extras.progress?.(screen, columns) ?? [];
  const row = getViewRowAtCursor(screen, name);
  const instead = question ?? (row === undefined ? emptyPageDetails(screen, name) : null);
  if (instead !== null) {
    const details = [...progress, ...withoutRepeatedLabels(instead).flatMap((one) => sheetDetailLines(one, columns))];
    return { head, gapAfter: head.length, rows: [], keys: [], title: '', details };
  }
  const table = getFilteredViewTable(screen, name);
  const { titles, rows } = getSectionLines(table, getTableWidth(columns));
  const key = view.getKey(row);
  const selected = table.rows.find((one) => one.key === key);
  const { isWhole } = getPageViewState(screen, name);
  const rowDetails = (selected?.details?.() ?? []).filter(({ isMinor }) => isWhole || !isMinor);
  const maxLines = isWhole ? Number.POSITIVE_INFINITY : maxLinesPerDetail;
  const title = selected?.title ?? view.getTitle(row);
  // Both the row and the divider truncate a long title, so the details repeat it in full.
  const isTruncated = displayWidth(title) > columns - 4 && rowDetails.every(({ text }) => !text.includes(title));
  const content = {
    head: [...head, [cursorIndentSpan, ...titles]],
    gapAfter: head.length,
    rows,
    keys: table.rows.map((one) => one.key),
    initial: key,
    title,
    details: [
      ...progress,
      ...(isTruncated ? wrapHanging(' ', title, columns) : []),
      ...withoutRepeatedLabels(rowDetails).flatMap((detail) => sheetDetailLines(detail, columns, undefined, maxLines)),
      ...(extras.keyEffectLines?.(screen, columns) ?? []),
      ...whatNowLines(screen, name, extras, columns),
    ],
  };
  return withFiller(screen, content, extras, columns);
}

function withFiller(screen: Screen, content: PageContent, { filler }: ViewPageExtras, columns: number): PageContent {
  if (!filler) return content;
  const spare = layoutListPage({ ...content, cursor: 0 }, screen.layout().page);
  // The filler gets only the spare lines, because any more would be taken from the list.
  const rest = spare.rows < content.rows.length ? 0 : spare.details - content.details.length;
  return { ...content, details: [...content.details, ...filler(screen, columns, rest)] };
}

export const createViewPage = (name: ViewName, extras: ViewPageExtras): PageDefinition => ({
  content: (screen, columns) => viewPageContent(screen, name, extras, columns),
  field: defineFilterField(name),
  ...extras,
});
