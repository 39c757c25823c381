import { formatDuration } from '../../domain/base/duration.ts';
import { mainUpgradeSteps } from '../../domain/run/page/nodes.ts';
import type { NodeMark, PageNode, RunPageData } from '../../domain/run/page/types.ts';
import { padEnd } from '../../text/width.ts';
import { canTableFit, type ShortTableProps } from '../components/short-table-layout.ts';
import { fitNodeNames } from '../format/cells.ts';
import { frameColumns } from '../text/edges.ts';
import type { Span } from '../text/lines.ts';
import { type Line, span, type Tone, toLine } from '../text/lines.ts';
import { glyphsByState, tonesByState } from '../text/progress.ts';

const stylesByMark: Readonly<Record<NodeMark, readonly [glyph: string, tone: Tone]>> = {
  waiting: ['', 'dim'],
  current: ['', 'bold'],
  done: ['✔ ', 'passed'],
  doubtful: ['▲ ', 'warning'],
  faulty: ['✖ ', 'blocked'],
  skipped: ['– ', 'dim'],
  'rolled back': ['✔ ', 'passed'],
};

const isAtFault = ({ mark }: PageNode): boolean => mark === 'faulty' || mark === 'doubtful';

const maxNameWidth = 24;
const minWidthForAddress = 120;

export interface RunNodeTable extends Pick<ShortTableProps, 'headings' | 'rows'> {
  /** Counts the nodes that have no row. */
  readonly folded: readonly Line[];
  readonly height: number;
}

function foldedLines(nodes: readonly PageNode[]): readonly Line[] {
  const toWord = (pageNode: PageNode): string => {
    if (isAtFault(pageNode)) return 'with a fault';
    return pageNode.mark === 'waiting' || pageNode.mark === 'current' ? 'not begun' : pageNode.mark;
  };
  const counts = [...Map.groupBy(nodes, toWord)].map(([word, { length }]) =>
    length === nodes.length ? word : `${length} ${word}`,
  );
  return nodes.length === 0
    ? []
    : [toLine(`   ${nodes.length} more: ${counts.join(', ')}`, nodes.some(isAtFault) ? 'blocked' : 'dim')];
}

/** A node with several steps needs only one row for its fault. */
function withoutRepeatedFaults(all: readonly PageNode[]): readonly PageNode[] {
  const faults = Map.groupBy(all.filter(isAtFault), ({ node, status }) => `${node.address} ${status}`);
  const kept = new Set([...faults.values()].map((same) => same.find(({ isCurrent }) => isCurrent) ?? same[0]));
  return all.filter((pageNode) => !isAtFault(pageNode) || kept.has(pageNode));
}

/** The rows that the heading, the current node and the first few with a fault need. */
export function countUrgentNodeRows(all: readonly PageNode[]): number {
  const nodes = withoutRepeatedFaults(all);
  const urgent = Math.min(4, nodes.filter((pageNode) => pageNode.isCurrent || isAtFault(pageNode)).length);
  return 1 + Math.min(nodes.length, Math.max(1, urgent) + 1);
}

type NodeColumn = readonly [heading: string, toCell: (pageNode: PageNode) => Span];

/** The widths of the headings keep the columns in place while the cells change. */
function listFirstColumns(names: ReadonlyMap<string | undefined, string>, isWorking: boolean): readonly NodeColumn[] {
  const toName = ({ node, isCurrent, hasMarker = isCurrent }: PageNode): Span =>
    span(`${hasMarker ? '▸' : ' '} ${names.get(node.address)}`, hasMarker ? 'bold' : 'plain');
  const toState = ({ mark, status }: PageNode): Span => {
    const [glyph, tone] = mark === 'current' && isWorking ? (['◆ ', 'accent'] as const) : stylesByMark[mark];
    return span(glyph + status, tone);
  };
  return [
    [padEnd('  NODE', 12), toName],
    [padEnd('STATE', 18), toState],
  ];
}

const stepColumns = mainUpgradeSteps.map((name, index): NodeColumn => {
  const heading = name === 'move pods' ? 'DRAIN' : name.toUpperCase();
  const toCell = ({ stepStates: { [index]: state } }: PageNode): Span =>
    state ? span(glyphsByState[state], tonesByState[state]) : span('');
  return [heading, toCell];
});
const versionsColumn: NodeColumn = [padEnd('TALOS', 20), ({ versions }) => span(versions.join(' → '))];
const shortVersionColumn: NodeColumn = [
  padEnd('TALOS', 10),
  ({ versions }) => span(versions.length > 1 ? `→ ${versions.at(-1)}` : versions.join('')),
];
const wideColumns: readonly NodeColumn[] = [
  ['ADDRESS', ({ node }) => span(node.address, 'dim')],
  ['TOOK', ({ tookMs }) => span(tookMs === null ? '' : formatDuration(tookMs), 'dim')],
];

/** The columns after the state, the fullest choice first. The steps give way to a long name or a fault. */
function listFurtherColumns(nodes: readonly PageNode[], columns: number): readonly (readonly NodeColumn[])[] {
  const wide = columns >= minWidthForAddress - frameColumns ? wideColumns : [];
  if (nodes.every(({ versions }) => versions.length === 0)) return [wide];
  const withoutSteps = [versionsColumn, ...wide];
  if (nodes.every(({ stepStates }) => stepStates.length === 0)) return [withoutSteps];
  return [[versionsColumn, ...stepColumns, ...wide], [shortVersionColumn, ...stepColumns, ...wide], withoutSteps];
}

/** Fits the nodes into `rows`, with the heading. The current node and those with a fault are folded last. */
export function fitNodeTable({ nodes: all, steps }: RunPageData, columns: number, rows: number): RunNodeTable {
  const nodes = withoutRepeatedFaults(all);
  const current = nodes.findIndex(({ isCurrent }) => isCurrent);
  const ranked = nodes
    .map((pageNode, index) => ({
      pageNode,
      distance: isAtFault(pageNode) && !pageNode.isCurrent ? 0.5 : Math.abs(index - current),
    }))
    .sort((a, b) => a.distance - b.distance)
    .map(({ pageNode }) => pageNode);
  const count = nodes.length < rows ? nodes.length : Math.max(1, rows - 2);
  const shown = new Set(ranked.slice(0, count));
  // A node with several steps has several rows with the same name.
  const machines = [...new Map(nodes.map(({ node }) => [node.address, node])).values()];
  const names = new Map(fitNodeNames(machines, maxNameWidth).map((name, at) => [machines[at]?.address, name]));
  const shownNodes = nodes.filter((pageNode) => shown.has(pageNode));
  const toTable = (chosen: readonly NodeColumn[]) => ({
    headings: chosen.map(([heading]) => heading),
    rows: shownNodes.map((pageNode) => chosen.map(([, toCell]) => toCell(pageNode))),
    columns,
  });
  const folded = foldedLines(nodes.filter((pageNode) => !shown.has(pageNode)));
  const first = listFirstColumns(names, steps.length > 0);
  const tables = listFurtherColumns(nodes, columns).map((further) => toTable([...first, ...further]));
  return {
    ...(tables.find(canTableFit) ?? tables.at(-1) ?? toTable(first)),
    folded,
    height: 1 + shownNodes.length + folded.length,
  };
}
