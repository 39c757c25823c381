import { displayWidth, fitToWidth } from '../../text/width.ts';
import { capital } from '../actions/action-view.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { changePage, closePage, keepField, openPage, openPageField } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { briefly } from '../text/briefly.ts';
import { commandLines, hanging, type Line, span } from '../text/lines.ts';
import { entryAtCursor, listedEntries, type PaletteEntry } from './entries.ts';

export function openPalette(screen: Screen): void {
  openPage(screen, 'palette');
  openPageField(screen, 'palette', 'command');
}

function runEntry(screen: Screen, field: PageField): void {
  const entry = entryAtCursor(screen, listedEntries(screen));
  if (!entry) return;
  if (entry.blocker !== null) {
    keepField(screen, 'palette', field, entry.blocker);
    return;
  }
  entry.run();
}

/** The widths are fixed so that nothing moves while the user types. */
const widths = { mark: 3, name: 26, keys: 10 };

function entryLine({ names: [name], keys, description, blocker, there, line }: PaletteEntry, columns: number): Line {
  const page = there ? `${there.page.replace(/.*: /, '')}: ` : '';
  const room = Math.max(1, columns - widths.mark - widths.name - widths.keys - 4);
  const refused = `${description.split(/[;:,]/)[0]} – ${blocker}`;
  // The reason can be left out if it does not fit, because the details also show it.
  const text = blocker !== null && displayWidth(refused) <= room ? refused : briefly(description, null, room);
  return [
    span(` ${page}`, 'dim'),
    span(`${fitToWidth(name, Math.max(1, widths.name - page.length))} `, blocker === null ? 'plain' : 'dim'),
    line === undefined
      ? span(`${fitToWidth(there?.key ?? keys, widths.keys)} `, blocker === null ? 'accent' : 'dim')
      : span(`${fitToWidth('shell', widths.keys)} `, 'dim'),
    span(text, 'dim'),
  ];
}

function entryDetailLines({ description, there, blocker, line }: PaletteEntry, columns: number): readonly Line[] {
  const what = hanging(' ', `${capital(description)}.`, columns);
  if (blocker !== null) return [...what, ...hanging(' ▲ ', `not now: ${blocker}`, columns, 'warning')];
  if (line !== undefined) {
    return [
      ...what,
      ...hanging(' ', '↵ copies this command for your shell:', columns, 'dim'),
      ...commandLines(line, columns),
    ];
  }
  if (!there) return what;
  return [...what, ...hanging(' ', `↵ goes to ${there.page}; press ${there.key} there.`, columns, 'dim')];
}

function content(screen: Screen, columns: number): PageContent {
  const entries = listedEntries(screen);
  const selected = entryAtCursor(screen, entries);
  return {
    head: [[span(' Actions and pages', 'bold'), span(' · type to search · ↑ ↓ select · ↵ run · esc back', 'dim')]],
    rows: entries.map((entry) => entryLine(entry, columns)),
    keys: entries.map(({ id }) => id),
    title: selected?.names[0] ?? 'no match',
    details: selected
      ? entryDetailLines(selected, columns)
      : hanging(' ', 'Nothing matches. Try another word.', columns),
  };
}

/** The palette finds every action and page by typing. */
export const palettePage: PageDefinition = {
  content,
  field: {
    label: () => ' :',
    hint: () => 'e.g. logs, upgrade, reboot',
    typed: (screen, { state }) => changePage(screen, 'palette', { filter: state.text, cursor: null }),
    submit: runEntry,
    cancelled: closePage,
    confirms: () => false,
    movesRows: true,
  },
};
