import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Answer, KeyChoice } from '../../domain/base/frame.ts';
import { displayWidth } from '../../text/width.ts';
import type { DetailLine, SheetRow, SheetSection } from '../../views/sheet.ts';
import { getViewDefinition, type ViewName } from '../../views/views.ts';
import type { Screen } from '../core/screen.ts';
import { defineFilterField, getPageViewState } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { getFilteredViewTable, getViewInput, getViewRowAtCursor } from '../pages/view-table.ts';
import { withoutShownDetails, withoutShownTitle } from '../tabs/row-details.ts';
import { cursorIndentSpan, getSectionLines, getTableWidth, sheetDetailLines } from '../tabs/sheet-lines.ts';
import type { PlacedColumn } from '../text/columns.ts';
import { keyChoiceLines, sectionLine, toKeyChoice } from '../text/frame-lines.ts';
import { blankLine, type Line, wrapHanging } from '../text/lines.ts';
import { previewViewAction } from './commands.ts';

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
}

/** While the cluster cannot be read, row 2 says why, and the view's verdict would be out of date. */
function getViewAnswer(screen: Screen, name: ViewName): Answer | undefined {
  const verdict = getViewDefinition(name).verdict(getViewInput(screen, name));
  return screen.hasAnswerAbove() ? undefined : verdict;
}

/** Lists what can be done with the selected row. Any other key says why not when it is pressed. */
function whatNowLines(screen: Screen, name: ViewName, extras: ViewPageExtras, columns: number): readonly Line[] {
  const { actions } = getViewDefinition(name);
  if (actions.length === 0 || getPageViewState(screen, name).isWhole) return [];
  const row = getViewRowAtCursor(screen, name);
  const choices = actions
    .filter((action) => row !== undefined && previewViewAction(screen, name, action).reason === null)
    .flatMap((action) => {
      const goal = action.goal(row, screen.cluster());
      return goal === null ? [] : toKeyChoice(keyLabel(action.name, action.key), goal);
    });
  const first = extras.firstChoices?.(screen) ?? [];
  const details = toKeyChoice(keyLabel('details', 'd'), 'see all details');
  return keyChoiceLines([...first, ...choices, details], columns);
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
  details.map((line, at) => (line.label && line.label === details[at - 1]?.label ? { ...line, label: '' } : line));

/** Each detail shows at most this many lines, until the user presses `d` to see it in full. */
const maxLinesPerDetail = 3;

const formatFilter = (filter: string): string => (filter === '' ? '' : `/ ${filter}`);

function listRowDetails(
  table: SheetSection,
  row: SheetRow,
  placed: readonly PlacedColumn[],
  isWhole: boolean,
): readonly DetailLine[] {
  const details = row.details?.() ?? [];
  if (isWhole) return details;
  return withoutShownDetails(details, row, table, placed).filter(({ isMinor }) => !isMinor);
}

function rowDetailLines(details: readonly DetailLine[], columns: number, isWhole: boolean): readonly Line[] {
  const maxLines = isWhole ? Number.POSITIVE_INFINITY : maxLinesPerDetail;
  return withoutRepeatedLabels(details).flatMap((detail) => sheetDetailLines(detail, columns, undefined, maxLines));
}

/** If nothing stands above the choices, they take the rule below the list. */
function stackDetails(title: string, above: readonly Line[], choices: readonly Line[]) {
  if (choices.length === 0) return { title, details: above };
  if (title === '' && above.length === 0) return { title: 'actions', details: choices };
  return { title, details: [...above, blankLine, sectionLine('actions'), ...choices] };
}

function viewPageContent(screen: Screen, name: ViewName, extras: ViewPageExtras, columns: number): PageContent {
  const view = getViewDefinition(name);
  const question = extras.replacementLines?.(screen) ?? null;
  // During a question, only the first remark is shown. The others may name keys, which would only type into the field.
  const remarks = view.remarks(getViewInput(screen, name)).slice(0, question ? 1 : undefined);
  const { filter, isWhole } = getPageViewState(screen, name);
  const answer = getViewAnswer(screen, name);
  const filterText = formatFilter(filter);
  const head = [
    ...withoutRepeatedLabels(remarks).flatMap((line) => sheetDetailLines(line, columns)),
    ...(extras.head?.(screen, columns) ?? []),
  ];
  const progress = extras.progress?.(screen, columns) ?? [];
  const row = getViewRowAtCursor(screen, name);
  const instead = question ?? (row === undefined ? emptyPageDetails(screen, name) : null);
  if (instead !== null) {
    const details = [...progress, ...withoutRepeatedLabels(instead).flatMap((line) => sheetDetailLines(line, columns))];
    return { answer, head, gapAfter: head.length, rows: [], keys: [], title: filterText, details };
  }
  const table = getFilteredViewTable(screen, name);
  const { titles, rows, placed } = getSectionLines(table, getTableWidth(columns));
  const key = view.getKey(row);
  const selected = table.rows.find((sheetRow) => sheetRow.key === key);
  const rowDetails = selected ? listRowDetails(table, selected, placed, isWhole) : [];
  const fullTitle = selected?.title ?? view.getTitle(row);
  const title = selected && !isWhole ? withoutShownTitle(fullTitle, selected, placed) : fullTitle;
  // Both the row and the divider truncate a long title, so the details repeat it in full.
  const isTruncated = displayWidth(title) > columns - 4;
  const above = [
    ...progress,
    ...(isTruncated ? wrapHanging(' ', title, columns) : []),
    ...rowDetailLines(rowDetails, columns, isWhole),
    ...(extras.keyEffectLines?.(screen, columns) ?? []),
  ];
  const choices = whatNowLines(screen, name, extras, columns);
  return {
    answer,
    head: [...head, [cursorIndentSpan, ...titles]],
    gapAfter: head.length,
    rows,
    keys: table.rows.map((sheetRow) => sheetRow.key),
    initial: key,
    ...stackDetails(
      [filterText, (rowDetails.length > 0 || isTruncated) && title].filter(Boolean).join(' · '),
      above,
      choices,
    ),
  };
}

export const createViewPage = (name: ViewName, extras: ViewPageExtras): PageDefinition => ({
  content: (screen, columns) => viewPageContent(screen, name, extras, columns),
  field: defineFilterField(name),
  ...extras,
});
