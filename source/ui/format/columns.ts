import { displayWidth } from '../../text/width.ts';
import { type Sort, sortMark } from '../rows.ts';
import type { NodeCells } from './cells.ts';

export type ColumnName = keyof NodeCells;

export interface Column {
  readonly name: ColumnName;
  readonly title: string;
  readonly align: 'left' | 'right';
  /** Maximum width in terminal columns; longer text is cut. */
  readonly widest: number;
  /** Minimum width for texts that change often, so that the next columns do not move. */
  readonly least?: number;
}

export interface PlacedNodeColumn extends Column {
  readonly width: number;
}

/** In display order. */
const columns: readonly Column[] = [
  { name: 'name', title: 'NODE', align: 'left', widest: 63 },
  { name: 'address', title: 'ADDRESS', align: 'left', widest: 39 },
  { name: 'role', title: 'ROLE', align: 'left', widest: 13 },
  { name: 'health', title: 'HEALTH', align: 'left', widest: 60 },
  { name: 'age', title: 'AGE', align: 'left', widest: 6 },
  { name: 'stage', title: 'STAGE', align: 'left', widest: 12 },
  { name: 'talos', title: 'TALOS', align: 'left', widest: 16 },
  { name: 'kubernetesVersion', title: 'KUBERNETES', align: 'left', widest: 14 },
  { name: 'image', title: 'IMAGE', align: 'left', widest: 11 },
  { name: 'config', title: 'CONFIG', align: 'left', widest: 13 },
  { name: 'services', title: 'SERVICES', align: 'right', widest: 11 },
  { name: 'etcd', title: 'ETCD', align: 'left', widest: 16 },
  { name: 'kubernetes', title: 'K8S', align: 'left', widest: 18 },
  { name: 'cpu', title: 'CPU', align: 'right', widest: 5, least: 4 },
  { name: 'memory', title: 'MEM', align: 'right', widest: 5, least: 4 },
  { name: 'uptime', title: 'UP', align: 'right', widest: 7 },
];

/**
 * Which columns are dropped first when space is short; never name and health. Those repeated in the header go early.
 */
const givesWay: readonly ColumnName[] = [
  'stage',
  'kubernetesVersion',
  'image',
  'role',
  'config',
  'uptime',
  'memory',
  'cpu',
  'address',
  'age',
  'kubernetes',
  'etcd',
  'services',
  'talos',
];

/** These columns matter more than the full reason in the health column, which is also shown below the row. */
const worthMore: readonly ColumnName[] = ['kubernetes', 'etcd', 'services', 'talos'];

const gap = 2;
/** Longer names are cut if space is short. */
export const wishedName = 24;
/** Space for a short reason in the health column, e.g. "▲ not ready in Kubernetes". */
const wishedHealth = 25;
const leastHealth = 20;

/**
 * The widest cell of each column, including headings; 0 for columns that are not shown: ages if nothing is late, and
 * configurations without a configuration folder. Depends only on the content.
 */
export type ContentWidths = Readonly<Record<ColumnName, number>>;

/** Columns that are only shown if they have something to say. */
const isOptional = (name: ColumnName): boolean => name === 'age' || name === 'config';

function heading({ name, title }: Column, sort: Sort): string {
  return name === sort.column ? `${title} ${sortMark(sort)}` : title;
}

export function contentWidths(rows: readonly NodeCells[], sort: Sort): ContentWidths {
  return Object.fromEntries(
    columns.map((column) => {
      const { name, widest, least = 0 } = column;
      // Measuring text is slow and many rows of a large cluster are equal, so measure each text once.
      const widths = Array.from(new Set(rows.map((row) => row[name])), displayWidth);
      if (isOptional(name) && !widths.some((width) => width > 0)) return [name, 0];
      return [name, Math.min(widest, Math.max(least, displayWidth(heading(column, sort)), ...widths))];
    }),
  ) as Record<ColumnName, number>;
}

function neededWidth(chosen: readonly Column[], widths: ContentWidths, health: number): number {
  return chosen.reduce((sum, { name }) => {
    const most = name === 'health' ? health : name === 'name' ? wishedName : widths[name];
    return sum + Math.min(widths[name], most) + gap;
  }, -gap);
}

/**
 * Which columns fit into `width`, and how wide each is. The sort column is dropped last. Remaining space goes to the
 * health column, which has the longest texts, then to long names.
 *
 * @param needsAddress - some names look the same, so the address is also dropped last
 */
export function placeNodeColumns(
  widths: ContentWidths,
  width: number,
  sort: Sort,
  needsAddress = false,
): readonly PlacedNodeColumn[] {
  let chosen = columns.filter(({ name }) => widths[name] > 0);
  const isLast = (name: ColumnName): boolean => name === sort.column || (needsAddress && name === 'address');
  const leaving = givesWay.toSorted((a, b) => Number(isLast(a)) - Number(isLast(b)));
  for (const name of leaving) {
    const health = worthMore.includes(name) ? leastHealth : wishedHealth;
    if (neededWidth(chosen, widths, health) <= width) break;
    chosen = chosen.filter((column) => column.name !== name);
  }
  const shortName = Math.min(widths.name, wishedName, width);
  const others = chosen
    .filter(({ name }) => name !== 'health')
    .reduce((sum, { name }) => sum + (name === 'name' ? shortName : widths[name]) + gap, 0);
  const health = Math.max(1, Math.min(widths.health, width - others));
  const name = Math.min(widths.name, shortName + Math.max(0, width - others - health));
  const own: Partial<ContentWidths> = { health, name };
  return chosen.map((column) => ({
    ...column,
    title: heading(column, sort),
    width: own[column.name] ?? Math.min(widths[column.name], width),
  }));
}

export const columnSpaces = ' '.repeat(gap);
