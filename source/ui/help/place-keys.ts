import { formatKey } from '../../domain/own-keys.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { type Focus, getFocus } from '../core/view-state.ts';
import { glyphs } from '../format/cells.ts';
import { briefly } from '../text/briefly.ts';
import { blank, type Line, lineToText, span, toLine } from '../text/lines.ts';
import { isMinorKey, isMoveKey, type KeySection, keysByUse, sectionOfKey } from './key-order.ts';
import { groupOfFocus } from './key-words.ts';

/** An entry is a binding, a section heading, or null for the gap between two sections. */
type Cell = Binding | string | null;

const sections: readonly KeySection[] = ['own', 'inspect', 'general', 'maintain'];

/** From this width on, two columns have space for full descriptions. */
const wide = 160;

const legend: Line = [
  span(`  ${glyphs.healthy}`, 'passed'),
  span(' healthy   ', 'dim'),
  span(glyphs.degraded, 'warning'),
  span(' degraded   ', 'dim'),
  span(glyphs.unhealthy, 'blocked'),
  span(` unhealthy or not responding   ${glyphs.unknown} unknown`, 'dim'),
];

function buildHelpEntries(keys: readonly Binding[], place: Focus): readonly Cell[] {
  return sections
    .flatMap((section) => {
      const own = keys.filter((binding) => sectionOfKey(binding, place) === section);
      return own.length === 0 ? [] : [null, section === 'own' ? groupOfFocus[place] : section, ...own];
    })
    .slice(1);
}

/** Splits between two sections if possible, or else in the middle. Returns null if the entries do not fit. */
function inColumns(cells: readonly Cell[], count: 1 | 2, rows: number): readonly (readonly Cell[])[] | null {
  if (count === 1) return cells.length <= rows ? [cells] : null;
  const gap = cells.lastIndexOf(null);
  const second = cells.length - gap - 1;
  // A short last section would leave its column nearly empty.
  if (gap > 0 && second * 2 >= gap) {
    return Math.max(gap, second) <= rows ? [cells.slice(0, gap), cells.slice(gap + 1)] : null;
  }
  const half = Math.ceil(cells.length / 2);
  // A heading stays with its first key.
  const at = typeof cells[half - 1] === 'string' ? half - 1 : half;
  const halves = [cells.slice(0, at), cells.slice(cells[at] === null ? at + 1 : at)];
  return halves.every(({ length }) => length <= rows) ? halves : null;
}

/** Leaves out the least used keys until the others fit. */
function fitted(keys: readonly Binding[], place: Focus, count: 1 | 2, rows: number): readonly (readonly Cell[])[] {
  for (let shown = keys.length; shown > 0; shown--) {
    const columns = inColumns(buildHelpEntries(keys.slice(0, shown), place), count, rows);
    if (columns) return columns;
  }
  return [keys.slice(0, 1)];
}

const getFirstKeyLabel = ({ keys }: Binding): string => formatKey(keys[0] ?? '');

function columnLines(screen: Screen, cells: readonly Cell[], columns: number): readonly Line[] {
  const labels = cells.map((cell) => (cell && typeof cell !== 'string' ? displayWidth(getFirstKeyLabel(cell)) : 0));
  const width = Math.max(...labels);
  return cells.map((cell) => {
    if (cell === null) return blank;
    if (typeof cell === 'string') return toLine(` ${cell}`, 'bold');
    const reason = cell.unavailable?.(screen) ?? null;
    return [
      span(`  ${fitToWidth(getFirstKeyLabel(cell), width)}  `, reason === null ? 'accent' : 'dim'),
      span(briefly(cell.description, reason, columns - width - 4), reason === null ? 'plain' : 'dim'),
    ];
  });
}

/** Lists the keys of the page underneath the help, most used first, in at most `rows` rows. */
export function placeKeyLines(screen: Screen, columns: number, rows: number): readonly Line[] {
  const place = getFocus({ ...screen.view.getState(), dialog: 'none' });
  const keys = keysByUse(screen.bindings, place).filter(
    (binding) => binding.keys.length > 0 && !isMoveKey(binding) && (!binding.practice || screen.faults !== null),
  );
  const hasLegend = place === 'table' && rows >= 20;
  const room = hasLegend ? rows - 1 : rows;
  const needed = buildHelpEntries(
    keys.filter((binding) => !isMinorKey(binding)),
    place,
  ).length;
  const count = columns >= wide || (needed > room && columns >= 70) ? 2 : 1;
  const width = Math.min(Math.floor((columns - 1) / count), 100);
  const [left = [], right = []] = fitted(keys, place, count, room).map((cells) => columnLines(screen, cells, width));
  const lines = Array.from({ length: Math.max(left.length, right.length) }, (_, row): Line => {
    const [first = blank, second] = [left[row], right[row]];
    return second
      ? [...first, span(' '.repeat(Math.max(0, width - displayWidth(lineToText(first))))), ...second]
      : first;
  });
  return hasLegend ? [...lines, ...(lines.length < room ? [blank] : []), legend] : lines;
}
