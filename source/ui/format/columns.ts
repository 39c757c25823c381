import { displayWidth, fitToWidth } from '../../text/width.ts';

/** The columns are listed in display order. */
const titles = {
  name: 'NODE',
  address: 'ADDRESS',
  role: 'ROLE',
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

export type ColumnName = keyof typeof titles;

export interface NodeColumn<Name extends ColumnName = ColumnName> {
  readonly name: Name;
  readonly title: string;
  readonly align: 'left' | 'right';
  readonly width: number;
}

export const columnSpaces = '  ';
export const markWidth = 3;
/** This fits the percentage beside a graph or bar, such as "12 %" or "100%". */
export const figureWidth = 4;
/** Longer names are truncated if space is short. */
export const wishedName = 24;

const withFigure: readonly ColumnName[] = ['cpu', 'memory', 'disk'];
const figures: readonly ColumnName[] = [...withFigure, 'services', 'temperature', 'uptime'];

/** The heading of a graph or bar is aligned with its percentage. */
export function headingLine(placed: readonly NodeColumn[]): string {
  const cells = placed.map(({ name, title, width, align }) =>
    withFigure.includes(name) ? title.padStart(figureWidth).padEnd(width) : fitToWidth(title, width, align),
  );
  return `${' '.repeat(markWidth)}${cells.join(columnSpaces)}`.trimEnd();
}

function inOrder<Name extends ColumnName>(widths: Partial<Record<Name, number>>): NodeColumn<Name>[] {
  return (Object.keys(titles) as Name[]).flatMap((name) => {
    const width = widths[name];
    if (width === undefined) return [];
    return { name, title: titles[name], align: figures.includes(name) ? 'right' : 'left', width };
  });
}

/** Lays out plain text output, with every non-empty column as wide as its content. */
export function wholeColumns<Name extends ColumnName>(
  rows: readonly Readonly<Record<Name, string>>[],
): readonly NodeColumn<Name>[] {
  const widths: Partial<Record<Name, number>> = {};
  for (const name of Object.keys(rows[0] ?? {}) as Name[]) {
    const textWidth = Math.max(...rows.map((row) => displayWidth(row[name])));
    const minWidth = name === 'cpu' || name === 'memory' ? figureWidth : titles[name].length;
    if (textWidth > 0) widths[name] = Math.max(minWidth, textWidth);
  }
  return inOrder(widths);
}

/** Everything that the column layout depends on. None of it changes when a node fails, so nothing shifts then. */
export interface TableShape {
  /** The width of the terminal. */
  readonly columns: number;
  readonly nodes: number;
  /** The widths of the longest host name and the longest address. */
  readonly name: number;
  readonly address: number;
  /** These columns get space first: the sort column, and the address if names look the same. */
  readonly urgent: readonly ColumnName[];
}

/** With more nodes than this, the graphs would only be noise. */
const maxNodesWithGraphs = 24;
/** Each temperature needs a separate call, so larger clusters show it only on the card. */
const maxNodesWithTemperature = 6;
/** This fits an IPv4 address, which is shown while a node's name is still unknown. */
const maxAddressAsNameWidth = 15;

type Widths = Partial<Record<ColumnName, number>>;

/** Lists the columns to add or widen as more space becomes available, in order of priority. */
function listGrowthSteps({ nodes, name, address }: TableShape): readonly Widths[] {
  const graphs = (cells: number): Widths[] =>
    nodes > maxNodesWithGraphs ? [] : [{ cpu: cells + 1 + figureWidth, memory: cells + 1 + figureWidth }];
  return [
    { talos: 8 },
    { services: 8 },
    { cpu: figureWidth, memory: figureWidth },
    { etcd: 8 },
    { disk: figureWidth },
    ...graphs(8),
    ...(nodes > maxNodesWithTemperature ? [] : [{ temperature: 5 }]),
    { uptime: 7 },
    { address: Math.max(titles.address.length, address) },
    { role: 13 },
    { name: Math.min(63, name) },
    { kubernetes: 15 },
    { config: 13 },
    { disk: 6 + 1 + figureWidth },
    ...graphs(14),
    { health: 25 },
    { kubernetesVersion: 10 },
    { image: 8 },
    { stage: 13 },
    ...graphs(24),
  ];
}

const getTotalWidth = (widths: Widths): number =>
  Object.values(widths).reduce((sum, width) => sum + width + columnSpaces.length, -columnSpaces.length);

function grown(widths: Widths, step: Widths): Widths {
  const larger = Object.entries(step).filter(([name, width]) => width > (widths[name as ColumnName] ?? 0));
  return { ...widths, ...Object.fromEntries(larger) };
}

/** A graph grows up to this width into space that no other column needs. */
const maxGraphWidth = 40;

/** Divides the free space between the two graphs, if they are shown. */
function withWiderGraphs(widths: Widths, room: number): Widths {
  const { cpu = 0 } = widths;
  if (cpu <= figureWidth) return widths;
  const width = Math.min(maxGraphWidth + 1 + figureWidth, cpu + Math.floor((room - getTotalWidth(widths)) / 2));
  return grown(widths, { cpu: width, memory: width });
}

/** Returns the columns that fit, with their widths. Name and health are always included. */
export function placeNodeColumns(shape: TableShape): readonly NodeColumn[] {
  const room = shape.columns - markWidth - 1;
  const wished = Math.max(titles.name.length, shape.name, Math.min(maxAddressAsNameWidth, shape.address));
  const name = Math.max(1, Math.min(wished, wishedName, Math.floor(room * 0.6)));
  let widths: Widths = { name, health: Math.max(1, Math.min(18, room - name - columnSpaces.length)) };
  const steps = listGrowthSteps(shape);
  const urgent = shape.urgent.flatMap((one) => steps.find((step) => one in step) ?? []);
  for (const step of urgent) if (getTotalWidth(grown(widths, step)) <= room) widths = grown(widths, step);
  for (const step of steps) {
    if (getTotalWidth(grown(widths, step)) > room) break;
    widths = grown(widths, step);
  }
  return inOrder(withWiderGraphs(widths, room));
}
