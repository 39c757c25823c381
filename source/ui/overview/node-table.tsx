import { type ReactElement, useEffect, useMemo, useRef, useSyncExternalStore } from 'react';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getCachedNodeInfo } from '../../domain/cluster/nodes/node.ts';
import type { VisibleMeters } from '../../domain/meters/meters.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { selectPendingBoots } from '../../state/pending-boots.ts';
import { fitToWidth } from '../../text/width.ts';
import { LineList, LineText } from '../components/lines.tsx';
import { ClickableRows } from '../components/mouse-areas.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import type { PageSources } from '../core/data-sources.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { getCursorIndex } from '../core/view-state.ts';
import type { NodeCells } from '../format/cells.ts';
import { columnHeadingsLine } from '../format/columns.ts';
import { formatRange, getRowsAroundCursor } from '../format/layout.ts';
import { describeSort, type NodeSort, selectNodeAddresses } from '../format/node-rows.ts';
import { buildTableContent } from '../format/table-content.ts';
import { frameColumns } from '../text/edges.ts';
import type { Line } from '../text/lines.ts';
import { asideSpan, blankLine, span, toLine } from '../text/lines.ts';
import type { PlannedOutage } from './planned-outage.ts';
import { chooseTableCpuTop, nodeRowLine } from './row-line.ts';
import { fitNoteLines } from './table-note.ts';

interface NodeTableProps extends PaneSize {
  readonly answer: Line;
  readonly notice: { readonly lines: readonly string[]; readonly rows: number };
  readonly planned: readonly PlannedOutage[];
  readonly sources: Pick<PageSources, 'drift' | 'meters'>;
  /** The panes below the table that need meters. */
  readonly wanted: Omit<VisibleMeters, 'rows'>;
  /** A fault continues the frame. */
  readonly isOpen?: boolean;
}

function emptyTableText(filter: string): string {
  return filter === '' ? 'No nodes found yet.' : `No nodes match “${filter}”. Esc clears the filter.`;
}

interface VisibleRange {
  readonly top: number;
  readonly end: number;
  readonly shown: number;
  readonly all: number;
}

/** Returns a text such as "by health · 1–20 of 50". */
function describeSortAndRange({ top, end, shown, all }: VisibleRange, sort: NodeSort): string {
  const part = formatRange(top, end, shown);
  const count = shown < all ? `${part || shown} shown, ${all} total` : part;
  return [describeSort(sort), count].filter(Boolean).join(' · ');
}

function describeRowsBelow(below: readonly NodeCells[]): string {
  if (below.length === 0) return '';
  const isHealthy = below.every(({ verdict, isOld }) => verdict.health === 'healthy' && !isOld);
  return ` ↓ ${below.length} more${isHealthy ? ', all healthy' : ''}`;
}

/** Requests only the meter values that are on the screen. */
function useRequestMeters(meters: PageSources['meters'], requested: VisibleMeters): void {
  useEffect(() => meters.want(requested));
  useEffect(() => () => meters.want({ rows: [], card: null }), [meters]);
}

/** Renders only the visible rows, and re-renders only those that changed. */
export function NodeTable({
  columns,
  rows,
  answer,
  notice,
  planned,
  sources,
  wanted,
  isOpen = false,
}: NodeTableProps): ReactElement {
  const { drift } = sources;
  const all = useCluster((state) => state.nodes.ids.length);
  const filter = useView((view) => view.filter);
  const sort = useView((view) => view.sort);
  const selected = useView((view) => view.selected);
  const marked = useView((view) => view.marked);
  const focused = useView((view) => view.pane === 'table');
  const driftState = useSyncExternalStore(drift.subscribe, drift.getState);
  const content = useCluster((state) => buildTableContent(state, { filter, sort }, columns - frameColumns, driftState));
  const { shown, cells, placed } = content;
  const meters = useCluster(selectMeters);
  const pendingBoots = useCluster(selectPendingBoots);
  const heights = useMemo(() => shown.map(() => 1), [shown]);
  const markedSet = useMemo(() => new Set(marked), [marked]);
  const previousTop = useRef(0);
  const cursor = getCursorIndex(selectNodeAddresses(shown), selected);
  const noticeLines = fitNoteLines(notice.lines, columns - frameColumns, notice.rows);
  const linesInside = noticeLines.length > 1 ? noticeLines : [];
  const capacity = Math.max(1, rows - (isOpen ? 2 : 3) - linesInside.length);
  const { top, end } = getRowsAroundCursor(heights, cursor, previousTop.current, capacity);
  previousTop.current = top;
  const visibleAddresses = selectNodeAddresses(shown).slice(top, end);
  const meteredAddresses = placed.some(({ name }) => name === 'disk') ? visibleAddresses : [];
  const cpuTop = chooseTableCpuTop(meters, visibleAddresses, placed);
  useRequestMeters(sources.meters, { ...wanted, rows: meteredAddresses });

  /** Selection and mark are visible even without colours. */
  function rowLine(node: NodeRecord, index: number): Line {
    const row = cells[index];
    if (!row) return blankLine;
    const marks = `${markedSet.has(node.address) ? '*' : ' '}${index === cursor ? '▸' : ' '} `;
    const name = span(marks + fitToWidth(row.name, placed[0]?.width ?? 0), getCachedNodeInfo(node) ? 'dim' : 'plain');
    return [name, ...nodeRowLine({ node, cells: row, placed, meters, planned, pendingBoots, cpuTop })];
  }

  const [foot = toLine(describeRowsBelow(cells.slice(end)), 'dim')] = linesInside.length > 0 ? [] : noticeLines;
  const place = asideSpan(describeSortAndRange({ top, end, shown: shown.length, all }, sort));
  return (
    <FramedPane
      title={answer}
      foot={[...foot, place]}
      isFocused={focused}
      isOpen={isOpen}
      columns={columns}
      rows={rows}
    >
      {rows > (isOpen ? 2 : 3) && <LineText line={toLine(columnHeadingsLine(placed), 'dim')} />}
      <ClickableRows pane="table" visible={{ heights, top, end, cursor }}>
        {shown.length === 0 && <LineText line={toLine(`   ${emptyTableText(filter)}`, 'dim')} />}
        {shown.slice(top, end).map((node, offset) => (
          <LineText
            key={node.address}
            line={rowLine(node, top + offset)}
            isSelected={focused && top + offset === cursor}
          />
        ))}
      </ClickableRows>
      <LineList lines={linesInside} />
    </FramedPane>
  );
}
