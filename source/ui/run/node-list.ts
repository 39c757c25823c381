import { formatDuration } from '../../domain/base/duration.ts';
import type { NodeMark, PageNode, RunPageData } from '../../domain/run/page/types.ts';
import { padEnd } from '../../text/width.ts';
import type { ShortTableProps } from '../components/short-table.tsx';
import { fitNodeNames } from '../format/cells.ts';
import { type Line, span, type Tone, toLine } from '../text/lines.ts';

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
const minWidthForAddress = 100;

/** The widths keep the columns where the live view has them. */
const headings = [padEnd('  NODE', 12), padEnd('STATE', 18), padEnd('TALOS', 20), 'ADDRESS', 'TOOK'];

export interface RunNodeTable extends Pick<ShortTableProps, 'headings' | 'rows'> {
  /** Counts the nodes that have no row. */
  readonly folded: readonly Line[];
}

function foldedLines(nodes: readonly PageNode[]): readonly Line[] {
  const toWord = (one: PageNode): string => {
    if (isAtFault(one)) return 'with a fault';
    return one.mark === 'waiting' || one.mark === 'current' ? 'not begun' : one.mark;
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
  return all.filter((one) => !isAtFault(one) || kept.has(one));
}

/** The rows that the heading, the current node and the first few with a fault need. */
export function countUrgentNodeRows(all: readonly PageNode[]): number {
  const nodes = withoutRepeatedFaults(all);
  const urgent = Math.min(4, nodes.filter((one) => one.isCurrent || isAtFault(one)).length);
  return 1 + Math.min(nodes.length, Math.max(1, urgent) + 1);
}

/** Fits the nodes into `rows`, with the heading. The current node and those with a fault are folded last. */
export function fitNodeTable({ nodes: all, steps }: RunPageData, columns: number, rows: number): RunNodeTable {
  const nodes = withoutRepeatedFaults(all);
  const current = nodes.findIndex(({ isCurrent }) => isCurrent);
  const ranked = nodes
    .map((one, index) => ({ one, distance: isAtFault(one) && !one.isCurrent ? 0.5 : Math.abs(index - current) }))
    .sort((a, b) => a.distance - b.distance)
    .map(({ one }) => one);
  const count = nodes.length < rows ? nodes.length : Math.max(1, rows - 2);
  const shown = new Set(ranked.slice(0, count));
  // A node with several steps has several rows with the same name.
  const machines = [...new Map(nodes.map(({ node }) => [node.address, node])).values()];
  const names = new Map(fitNodeNames(machines, maxNameWidth).map((name, at) => [machines[at]?.address, name]));
  const hasVersions = nodes.some(({ versions }) => versions.length > 0);
  const isColumnShown = (_: unknown, at: number): boolean =>
    at < 2 || (at === 2 ? hasVersions : columns >= minWidthForAddress);
  const toRow = ({ node, mark, status, isCurrent, hasMarker = isCurrent, versions, tookMs }: PageNode) => {
    const [glyph, tone] = mark === 'current' && steps.length > 0 ? (['◆ ', 'accent'] as const) : stylesByMark[mark];
    return [
      span(`${hasMarker ? '▸' : ' '} ${names.get(node.address)}`, hasMarker ? 'bold' : 'plain'),
      span(glyph + status, tone),
      versions.join(' → '),
      span(node.address, 'dim'),
      span(tookMs === null ? '' : formatDuration(tookMs), 'dim'),
    ].filter(isColumnShown);
  };
  return {
    headings: headings.filter(isColumnShown),
    rows: nodes.filter((one) => shown.has(one)).map(toRow),
    folded: foldedLines(nodes.filter((one) => !shown.has(one))),
  };
}
