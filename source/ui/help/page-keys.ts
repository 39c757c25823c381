import { formatKey } from '../../domain/base/custom-keys.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import { healthGlyphs } from '../format/cells.ts';
import { blankLine, type Line, lineToText, span, toLine } from '../text/lines.ts';
import { shortenDescription } from '../text/shorten-description.ts';
import { keyGroupByFocus } from './key-groups.ts';
import { getHelpSection, type HelpSection, isCursorBinding, pickFirstKeys, sortByUsage } from './key-order.ts';

/** An entry is a binding, a section heading, or null for the gap between two sections. */
type HelpEntry = KeyBinding | string | null;

const sectionOrder: readonly HelpSection[] = ['own', 'inspect', 'maintain', 'general'];

const healthLegendLine: Line = [
  span(`  ${healthGlyphs.healthy}`, 'passed'),
  span(' healthy   ', 'dim'),
  span(healthGlyphs.degraded, 'warning'),
  span(' degraded   ', 'dim'),
  span(healthGlyphs.unhealthy, 'blocked'),
  span(` unhealthy or not responding   ${healthGlyphs.unknown} unknown`, 'dim'),
];

function buildHelpEntries(keys: readonly KeyBinding[], focus: KeyboardFocus): readonly HelpEntry[] {
  return sectionOrder
    .flatMap((section) => {
      const own = keys.filter((binding) => getHelpSection(binding, focus) === section);
      return own.length === 0 ? [] : [null, section === 'own' ? keyGroupByFocus[focus] : section, ...own];
    })
    .slice(1);
}

/** Splits the entries between two sections if possible, and in the middle if not. Returns null if they do not fit. */
function splitIntoColumns(
  cells: readonly HelpEntry[],
  count: 1 | 2,
  rows: number,
): readonly (readonly HelpEntry[])[] | null {
  if (count === 1) return cells.length <= rows ? [cells] : null;
  const gap = cells.lastIndexOf(null);
  if (gap > 0 && Math.max(gap, cells.length - gap - 1) <= rows) return [cells.slice(0, gap), cells.slice(gap + 1)];
  const half = Math.ceil(cells.length / 2);
  // A heading stays with its first key.
  const at = typeof cells[half - 1] === 'string' ? half - 1 : half;
  const halves = [cells.slice(0, at), cells.slice(cells[at] === null ? at + 1 : at)];
  return halves.every(({ length }) => length <= rows) ? halves : null;
}

/** Leaves out the least used keys until the others fit. */
function fitKeysIntoColumns(
  keys: readonly KeyBinding[],
  focus: KeyboardFocus,
  count: 1 | 2,
  rows: number,
): readonly (readonly HelpEntry[])[] {
  for (let shown = keys.length; shown > 0; shown--) {
    const columns = splitIntoColumns(buildHelpEntries(keys.slice(0, shown), focus), count, rows);
    if (columns) return columns;
  }
  return [keys.slice(0, 1)];
}

const getFirstKeyLabel = ({ keys }: KeyBinding): string => formatKey(keys[0] ?? '');

function helpColumnLines(screen: Screen, cells: readonly HelpEntry[], columns: number): readonly Line[] {
  const labels = cells.map((cell) => (cell && typeof cell !== 'string' ? displayWidth(getFirstKeyLabel(cell)) : 0));
  const width = Math.max(...labels);
  return cells.map((cell) => {
    if (cell === null) return blankLine;
    if (typeof cell === 'string') return toLine(` ${cell}`, 'bold');
    const reason = cell.unavailable?.(screen) ?? null;
    return [
      span(`  ${fitToWidth(getFirstKeyLabel(cell), width)}  `, reason === null ? 'accent' : 'dim'),
      span(shortenDescription(cell.description, reason, columns - width - 4).text, reason === null ? 'plain' : 'dim'),
    ];
  });
}

/** Lists the main keys of the page underneath the help, most used first, in at most `rows` rows. */
export function pageKeysHelpLines(screen: Screen, columns: number, rows: number): readonly Line[] {
  const focus = getFocus({ ...screen.view.getState(), dialog: 'none' });
  const all = sortByUsage(screen.bindings, focus).filter(
    (binding) => binding.keys.length > 0 && !isCursorBinding(binding) && (!binding.practice || screen.faults !== null),
  );
  const keys = pickFirstKeys(all, focus, (binding) => !binding.unavailable?.(screen));
  const hasLegend = focus === 'table' && rows >= 20;
  const capacity = hasLegend ? rows - 1 : rows;
  const needed = buildHelpEntries(keys, focus).length;
  const count = needed > capacity && columns >= 70 ? 2 : 1;
  const width = Math.min(Math.floor((columns - 1) / count), 100);
  const [left = [], right = []] = fitKeysIntoColumns(keys, focus, count, capacity).map((cells) =>
    helpColumnLines(screen, cells, width),
  );
  const lines = Array.from({ length: Math.max(left.length, right.length) }, (_, row): Line => {
    const first = left[row] ?? blankLine;
    const second = right[row];
    return second
      ? [...first, span(' '.repeat(Math.max(0, width - displayWidth(lineToText(first))))), ...second]
      : first;
  });
  return hasLegend ? [...lines, ...(lines.length < capacity ? [blankLine] : []), healthLegendLine] : lines;
}
