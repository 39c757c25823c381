import { displayWidth, truncate } from '../../text/width.ts';

/** The columns are listed in display order. */
const columnTitles = {
  name: 'NODE',
  address: 'ADDRESS',
  role: 'ROLE',
  pool: 'POOL',
  health: 'HEALTH',
  age: 'AGE',
  stage: 'STAGE',
  talos: 'TALOS',
  kubernetesVersion: 'KUBERNETES',
  image: 'IMAGE',
  services: 'SERVICES',
  etcd: 'ETCD',
  kubernetes: 'K8S',
  cpu: 'CPU',
  memory: 'MEM',
  disk: '/VAR',
  temperature: 'TEMP',
  uptime: 'UP',
  config: 'DRIFT',
} as const;

export type ColumnName = keyof typeof columnTitles;

export interface NodeColumn<Name extends ColumnName = ColumnName> {
  readonly name: Name;
  readonly title: string;
  readonly align: 'left' | 'right';
  readonly width: number;
}

export const columnSeparatorText = '  ';
export const rowMarkWidth = 3;
/** This fits the percentage beside a graph or bar, such as "12 %" or "100%". */
export const percentWidth = 4;
/** Node names wider than this are truncated if space is short. */
export const preferredNameWidth = 24;

const meterColumns: readonly ColumnName[] = ['cpu', 'memory', 'disk'];
const numericColumns: readonly ColumnName[] = [...meterColumns, 'services', 'temperature', 'uptime'];

/** The heading of a graph or meter is aligned with its percentage. One that is wider than its cells starts earlier. */
export function columnHeadingsLine(placed: readonly NodeColumn[]): string {
  let start = rowMarkWidth;
  let text = '';
  for (const { name, title, width, align } of placed) {
    const end = start + (meterColumns.includes(name) ? Math.max(percentWidth, title.length) : width);
    text = align === 'right' ? text.padEnd(end - title.length) + title : text.padEnd(start) + truncate(title, width);
    start += width + columnSeparatorText.length;
  }
  return text;
}

function toOrderedColumns<Name extends ColumnName>(widths: Partial<Record<Name, number>>): NodeColumn<Name>[] {
  return (Object.keys(columnTitles) as Name[]).flatMap((name) => {
    const width = widths[name];
    if (width === undefined) return [];
    return { name, title: columnTitles[name], align: numericColumns.includes(name) ? 'right' : 'left', width };
  });
}

/** Lays out plain text output, with every non-empty column as wide as its content. */
export function sizeColumnsToContent<Name extends ColumnName>(
  rows: readonly Readonly<Record<Name, string>>[],
): readonly NodeColumn<Name>[] {
  const widths: Partial<Record<Name, number>> = {};
  for (const name of Object.keys(rows[0] ?? {}) as Name[]) {
    const textWidth = Math.max(...rows.map((row) => displayWidth(row[name])));
    const minWidth = name === 'cpu' || name === 'memory' ? percentWidth : columnTitles[name].length;
    if (textWidth > 0) widths[name] = Math.max(minWidth, textWidth);
  }
  return toOrderedColumns(widths);
}

/** The column layout depends only on these values. None of them changes when a node fails, so the columns stay put. */
export interface TableLayoutInput {
  readonly columns: number;
  readonly nodes: number;
  /** The widths of the longest host name and the longest address. */
  readonly name: number;
  readonly address: number;
  /** The width of the longest pool name, or 0 if there are no pools. */
  readonly pool?: number;
  /** These columns get space first: the sort column, and the address if names look the same. */
  readonly urgent: readonly ColumnName[];
}

/** Each temperature needs a separate call, so larger clusters show it only on the card. */
const maxNodesWithTemperature = 6;

const maxPoolWidth = 14;
const maxMeterWidth = 10;

type ColumnWidths = Partial<Record<ColumnName, number>>;

/** Lists the columns to add or widen as more space becomes available, in order of priority. */
function listGrowthSteps({ nodes, name, address, pool = 0 }: TableLayoutInput): readonly ColumnWidths[] {
  const graphs = (cells: number): ColumnWidths => ({
    cpu: percentWidth + 1 + cells,
    memory: percentWidth + 1 + Math.min(maxMeterWidth, cells - 1),
  });
  return [
    { talos: 8 },
    ...(pool > 0 ? [{ pool: Math.min(maxPoolWidth, Math.max(columnTitles.pool.length, pool)) }] : []),
    { services: 5 },
    { cpu: percentWidth, memory: percentWidth },
    graphs(6),
    { etcd: 7 },
    { health: 18 },
    { services: 8, etcd: 8 },
    { disk: percentWidth },
    graphs(9),
    ...(nodes > maxNodesWithTemperature ? [] : [{ temperature: 5 }]),
    { uptime: 7 },
    { address: Math.max(columnTitles.address.length, address) },
    { role: 13 },
    { name: Math.min(63, name) },
    { kubernetes: 15 },
    { config: 13 },
    { disk: 6 + 1 + percentWidth },
    graphs(14),
    { health: 25 },
    { kubernetesVersion: 10 },
    { image: 8 },
    { stage: 13 },
  ];
}

const getTotalWidth = (widths: ColumnWidths): number =>
  Object.values(widths).reduce((sum, width) => sum + width + columnSeparatorText.length, -columnSeparatorText.length);

function applyGrowthStep(widths: ColumnWidths, step: ColumnWidths): ColumnWidths {
  const larger = Object.entries(step).filter(([name, width]) => width > (widths[name as ColumnName] ?? 0));
  return { ...widths, ...Object.fromEntries(larger) };
}

/** A graph grows up to this width into space that no other column needs. */
const maxGraphWidth = 40;

/** Gives the free space to the graph, if it is shown. */
function withWiderGraphs(widths: ColumnWidths, available: number): ColumnWidths {
  const { cpu = 0 } = widths;
  if (cpu <= percentWidth) return widths;
  const width = Math.min(maxGraphWidth + 1 + percentWidth, cpu + available - getTotalWidth(widths));
  return applyGrowthStep(widths, { cpu: width });
}

/** Returns the columns that fit, with their widths. Name and health are always included. */
export function layoutNodeColumns(shape: TableLayoutInput): readonly NodeColumn[] {
  const available = shape.columns - rowMarkWidth - 1;
  const desired = Math.max(columnTitles.name.length, shape.name);
  const name = Math.max(1, Math.min(desired, preferredNameWidth, Math.floor(available * 0.6)));
  let widths: ColumnWidths = { name, health: Math.max(1, Math.min(16, available - name - columnSeparatorText.length)) };
  const steps = listGrowthSteps(shape);
  const urgent = shape.urgent.flatMap((urgentColumn) => steps.find((step) => urgentColumn in step) ?? []);
  for (const step of urgent)
    if (getTotalWidth(applyGrowthStep(widths, step)) <= available) widths = applyGrowthStep(widths, step);
  for (const step of steps) {
    if (getTotalWidth(applyGrowthStep(widths, step)) > available) break;
    widths = applyGrowthStep(widths, step);
  }
  return toOrderedColumns(withWiderGraphs(widths, available));
}
