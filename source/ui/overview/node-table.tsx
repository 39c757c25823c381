import { Box, Text } from 'ink';
import { memo, type ReactElement, useEffect, useMemo, useRef, useSyncExternalStore } from 'react';
import { getCachedNodeInfo } from '../../domain/cluster/nodes/node.ts';
import type { VisibleMeters } from '../../domain/meters/meters.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { selectPendingBoots } from '../../state/pending-boots.ts';
import { displayWidth, fitToWidth, truncate } from '../../text/width.ts';
import { LineList, Spans } from '../components/lines.tsx';
import { ClickableRows } from '../components/mouse-areas.tsx';
import type { PageSources } from '../core/data-sources.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { selectedRowColour, selectedTintColour, stylesByTone } from '../core/theme.ts';
import { getCursorIndex } from '../core/view-state.ts';
import type { NodeCells } from '../format/cells.ts';
import { columnHeadingsLine } from '../format/columns.ts';
import { getRowsAroundCursor } from '../format/layout.ts';
import { describeSort, type NodeSort, selectNodeAddresses } from '../format/node-rows.ts';
import { buildTableContent } from '../format/table-content.ts';
import type { Line } from '../text/lines.ts';
import { GraphStrip, pickStripNodes } from './graph-strip.tsx';
import type { PlannedOutage } from './planned-outage.ts';
import { chooseTableCpuTop, nodeRowLine } from './row-line.ts';
import { fitNoteLines } from './table-note.ts';

interface NodeRowProps {
  /** The name is already padded to the width of its column. */
  readonly name: string;
  readonly line: Line;
  readonly selected: boolean;
  /** True if the row is selected and the table has the focus. */
  readonly focused: boolean;
  /** True if the node is marked, so keys act on it together with the other marked nodes. */
  readonly marked: boolean;
  /** True if the name is remembered from an earlier session. */
  readonly remembered: boolean;
}

const hasSameRowProps = (before: NodeRowProps, now: NodeRowProps): boolean =>
  JSON.stringify(before) === JSON.stringify(now);

/** A row re-renders only if its props change. Selection and mark are visible even without colours. */
const NodeRow = memo(function NodeRow(props: NodeRowProps): ReactElement {
  const { name, line, selected, focused, marked, remembered } = props;
  const row = (
    <Text wrap="truncate">
      <Text {...(focused && { backgroundColor: selectedRowColour })}>
        {marked ? '*' : ' '}
        <Text {...stylesByTone[remembered ? 'dim' : focused ? 'accent' : selected ? 'bold' : 'plain']}>
          {`${selected ? '▸' : ' '} ${name}`}
        </Text>
      </Text>
      <Spans line={line} />
    </Text>
  );
  return focused ? <Box backgroundColor={selectedTintColour}>{row}</Box> : row;
}, hasSameRowProps);

interface NodeTableProps {
  readonly columns: number;
  /** The height in lines, including the heading and the notice. */
  readonly rows: number;
  readonly notice: { readonly lines: readonly string[]; readonly rows: number };
  readonly planned: readonly PlannedOutage[];
  readonly sources: Pick<PageSources, 'drift' | 'meters'>;
  readonly hasCard: boolean;
  /** True if the cluster's rows or a fault are shown, which leave no need or no room for the drift. */
  readonly isDriftHidden?: boolean;
  readonly hasPods?: boolean;
  /** The height of the graphs below the table, or 0 if the card shows them. */
  readonly graphRows?: number;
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
  const part = end - top < shown ? `${top + 1}–${end} of ${shown}` : '';
  const count = shown < all ? `${part || shown} shown, ${all} total` : part;
  return [describeSort(sort), count].filter(Boolean).join(' · ');
}

function describeRowsBelow(below: readonly NodeCells[]): string {
  if (below.length === 0) return '';
  const isHealthy = below.every(({ verdict, isOld }) => verdict.health === 'healthy' && !isOld);
  return ` ↓ ${below.length} more${isHealthy ? ', all healthy' : ''}`;
}

interface StatusLineProps extends Pick<NodeTableProps, 'columns' | 'notice'> {
  readonly configs: string | null;
  readonly place: string;
  readonly below: string;
}

/** This line is always rendered, so that a notice does not shift the layout when it appears. */
function TableStatusLine({ columns, notice, configs, below, place: rangeText }: StatusLineProps): ReactElement {
  const needed = displayWidth(notice.lines[0] ?? '') + 2;
  const all = [configs, rangeText].filter(Boolean).join(' · ');
  const text = notice.rows > 1 ? '' : notice.rows === 0 || needed + displayWidth(all) < columns ? all : rangeText;
  const right = text === '' ? '' : ` ${truncate(text, columns - 2)} `;
  const left = columns - displayWidth(right);
  return (
    <Box height={Math.max(1, notice.rows)} flexShrink={0}>
      <Box width={left} flexDirection="column" flexShrink={0}>
        <LineList lines={fitNoteLines(notice.lines, left, notice.rows)} />
        {notice.rows === 0 && below !== '' ? <Text dimColor>{truncate(below, left)}</Text> : null}
      </Box>
      <Text dimColor wrap="truncate">
        {right}
      </Text>
    </Box>
  );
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
  notice,
  planned,
  sources,
  hasCard,
  isDriftHidden = false,
  hasPods = false,
  graphRows = 0,
}: NodeTableProps): ReactElement {
  const { drift } = sources;
  const all = useCluster((state) => state.nodes.ids.length);
  const filter = useView((view) => view.filter);
  const sort = useView((view) => view.sort);
  const selected = useView((view) => view.selected);
  const marked = useView((view) => view.marked);
  const focused = useView((view) => view.pane === 'table');
  const driftState = useSyncExternalStore(drift.subscribe, drift.getState);
  const content = useCluster((state) => buildTableContent(state, { filter, sort }, columns, driftState));
  const { shown, cells, placed, configs } = content;
  const meters = useCluster(selectMeters);
  const pendingBoots = useCluster(selectPendingBoots);
  const heights = useMemo(() => shown.map(() => 1), [shown]);
  const markedSet = useMemo(() => new Set(marked), [marked]);
  const previousTop = useRef(0);
  const cursor = getCursorIndex(selectNodeAddresses(shown), selected);
  const capacity = Math.max(1, rows - 1 - Math.max(1, notice.rows));
  const { top, end } = getRowsAroundCursor(heights, cursor, previousTop.current, capacity);
  previousTop.current = top;
  const visibleAddresses = selectNodeAddresses(shown).slice(top, end);
  const meteredAddresses = placed.some(({ name }) => name === 'disk') ? visibleAddresses : [];
  const cpuTop = chooseTableCpuTop(meters, visibleAddresses, placed);
  const graphs = pickStripNodes(selectNodeAddresses(shown), shown[cursor]?.address ?? null);
  useRequestMeters(sources.meters, {
    rows: meteredAddresses,
    card: (hasCard && shown[cursor]?.address) || null,
    hasPods,
    ...(graphRows > 0 && { graphs }),
  });

  const table = (
    <Box flexDirection="column" height={rows} flexShrink={0} overflow="hidden">
      <Text dimColor wrap="truncate">
        {columnHeadingsLine(placed)}
      </Text>
      <ClickableRows pane="table" visible={{ heights, top, end, cursor }}>
        {shown.length === 0 ? <Text dimColor>{`   ${emptyTableText(filter)}`}</Text> : null}
        {shown.slice(top, end).map((node, offset) => {
          const row = cells[top + offset];
          return row ? (
            <NodeRow
              key={node.address}
              name={fitToWidth(row.name, placed[0]?.width ?? 0)}
              line={nodeRowLine({ node, cells: row, placed, meters, planned, pendingBoots, cpuTop })}
              selected={top + offset === cursor}
              focused={focused && top + offset === cursor}
              marked={markedSet.has(node.address)}
              remembered={getCachedNodeInfo(node) !== null}
            />
          ) : null;
        })}
      </ClickableRows>
      <TableStatusLine
        columns={columns}
        notice={notice}
        configs={isDriftHidden ? null : configs}
        below={describeRowsBelow(cells.slice(end))}
        place={describeSortAndRange({ top, end, shown: shown.length, all }, sort)}
      />
    </Box>
  );
  return (
    <>
      {table}
      {graphRows === 0 ? null : <GraphStrip addresses={graphs} columns={columns} rows={graphRows} />}
    </>
  );
}
