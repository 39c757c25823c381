import { capitalize } from '../../domain/base/count-text.ts';
import { fitToWidth } from '../../text/width.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { closePage, openPage, openPageField, showFieldError, updatePageView } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { blankLine, indentedCommandLines, type Line, span, wrapHanging } from '../text/lines.ts';
import { type ShortDescription, shortenDescription } from '../text/shorten-description.ts';
import { getSelectedEntry, listVisibleEntries } from './entries.ts';
import type { PaletteEntry } from './search.ts';

export function openPalette(screen: Screen): void {
  openPage(screen, 'palette');
  openPageField(screen, 'palette', 'command');
}

function runSelectedEntry(screen: Screen, field: PageField): void {
  const entry = getSelectedEntry(screen, listVisibleEntries(screen));
  if (!entry) return;
  if (entry.blocker !== null) {
    showFieldError(screen, 'palette', field, entry.blocker);
    return;
  }
  entry.run();
}

/** The widths are fixed so that nothing moves while the user types. */
const columnWidths = { mark: 3, name: 26, keys: 10 };

/** The reason why the entry is unavailable is left out if it does not fit, because the details then show it. */
function fitDescription({ description, blocker }: PaletteEntry, columns: number): ShortDescription {
  const width = Math.max(1, columns - columnWidths.mark - columnWidths.name - columnWidths.keys - 4);
  return shortenDescription(description, blocker, width);
}

function entryLine(entry: PaletteEntry, columns: number): Line {
  const {
    names: [name],
    keys,
    blocker,
    there,
    line,
  } = entry;
  const page = there ? `${there.page.replace(/.*: /, '')}: ` : '';
  return [
    span(` ${page}`, 'dim'),
    span(`${fitToWidth(name, Math.max(1, columnWidths.name - page.length))} `, blocker === null ? 'plain' : 'dim'),
    line === undefined
      ? span(`${fitToWidth(there?.key ?? keys, columnWidths.keys)} `, blocker === null ? 'accent' : 'dim')
      : span(`${fitToWidth('shell', columnWidths.keys)} `, 'dim'),
    span(fitDescription(entry, columns).text, 'dim'),
  ];
}

/** Shows only what the row has no room for. */
function entryDetailLines(entry: PaletteEntry, columns: number): readonly Line[] {
  const { description, there, blocker, line } = entry;
  const shown = fitDescription(entry, columns);
  const summary = shown.isWhole ? [] : wrapHanging(' ', `${capitalize(description)}.`, columns);
  if (blocker !== null) {
    return shown.hasReason ? summary : [...summary, ...wrapHanging(' ▲ ', `not now: ${blocker}`, columns, 'warning')];
  }
  if (line !== undefined) {
    return [
      ...summary,
      ...wrapHanging(' ', '↵ copies this command for your shell:', columns, 'dim'),
      ...indentedCommandLines(line, columns),
    ];
  }
  if (!there) return summary;
  return [...summary, ...wrapHanging(' ', `↵ goes to ${there.page}; press ${there.key} there.`, columns, 'dim')];
}

function buildPaletteContent(screen: Screen, columns: number): PageContent {
  const entries = listVisibleEntries(screen);
  const selected = getSelectedEntry(screen, entries);
  const details = selected
    ? entryDetailLines(selected, columns)
    : wrapHanging(' ', 'Nothing matches. Try another word.', columns);
  return {
    answer: { mood: 'plain', text: 'Which action or page do you want?', aside: '↑ ↓ select   ↵ run   esc back' },
    head: [],
    rows: entries.map((entry) => entryLine(entry, columns)),
    keys: entries.map(({ id }) => id),
    title: '',
    // The empty line keeps the rule that counts the rows.
    details: details.length === 0 ? [blankLine] : details,
  };
}

export const palettePage: PageDefinition = {
  content: buildPaletteContent,
  field: {
    label: () => ' :',
    hint: () => 'e.g. logs, upgrade, reboot',
    typed: (screen, { state }) => updatePageView(screen, 'palette', { filter: state.text, cursor: null }),
    submit: runSelectedEntry,
    cancelled: closePage,
    movesRows: true,
  },
};
