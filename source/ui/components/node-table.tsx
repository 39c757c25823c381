import { Box, Text } from 'ink';
import { memo, type ReactElement, useMemo, useRef, useSyncExternalStore } from 'react';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import type { Health } from '../../domain/health.ts';
import { rememberedOf } from '../../domain/node.ts';
import { selectVerdict } from '../../state/selectors.ts';
import { clip, toWidth } from '../../text/width.ts';
import type { DataSource } from '../data-sources.ts';
import type { NodeCells } from '../format/cells.ts';
import { columnSpaces, type PlacedNodeColumn } from '../format/columns.ts';
import { windowAround } from '../format/layout.ts';
import { endsWithRule, markWidth, tableContent } from '../format/table-content.ts';
import { MouseRows } from '../mouse/areas.tsx';
import { addressesOf, type Sort, sortText } from '../rows.ts';
import { useCluster, useView } from '../stores.tsx';
import { healthColours } from '../theme.ts';
import { cursorIndex } from '../view-state.ts';
import { Bar, Rule } from './lines.tsx';

interface NodeRowProps {
  readonly cells: NodeCells;
  readonly health: Health;
  /** An optional second line below the row. */
  readonly below: string | null;
  readonly placed: readonly PlacedNodeColumn[];
  readonly selected: boolean;
  /** True if the table has the keys. */
  readonly focused: boolean;
  /** True if keys act on it together with other marked nodes. */
  readonly marked: boolean;
  readonly columns: number;
  /** True if its name is from the last time. */
  readonly remembered: boolean;
}

function isSame(before: NodeRowProps, now: NodeRowProps): boolean {
  return (
    before.placed === now.placed &&
    before.selected === now.selected &&
    (before.focused === now.focused || !now.selected) &&
    before.marked === now.marked &&
    before.columns === now.columns &&
    before.health === now.health &&
    before.below === now.below &&
    before.remembered === now.remembered &&
    (before.cells === now.cells || now.placed.every(({ name }) => before.cells[name] === now.cells[name]))
  );
}

function joined(cells: NodeCells, placed: readonly PlacedNodeColumn[]): string {
  return placed.map(({ name, width, align }) => toWidth(cells[name], width, align)).join(columnSpaces);
}

/** One node. Only re-renders if its texts change. Selection and mark are also visible without colours. */
const NodeRow = memo(function NodeRow(props: NodeRowProps): ReactElement {
  const { cells, health, below, placed, selected, focused, marked, columns, remembered } = props;
  const at = placed.findIndex(({ name }) => name === 'health');
  // One element per colour, because one per cell makes scrolling slow.
  const [left, own, right] = [placed.slice(0, at), placed.slice(at, at + 1), placed.slice(at + 1)];
  return (
    <Bar isSelected={selected && focused}>
      <Text wrap="truncate" bold={selected && !remembered} dimColor={remembered}>
        {`${marked ? '*' : ' '}${selected ? '▸ ' : '  '}${joined(cells, left)}${left.length > 0 ? columnSpaces : ''}`}
        <Text color={healthColours[health]}>{joined(cells, own)}</Text>
        {`${right.length > 0 ? columnSpaces : ''}${joined(cells, right)}`}
      </Text>
      {below === null ? null : (
        <Text wrap="truncate" color={healthColours[health]}>
          {`     ${clip(below, Math.max(1, columns - 6))}`}
        </Text>
      )}
    </Bar>
  );
}, isSame);

interface NodeTableProps {
  readonly columns: number;
  /** Lines for heading, rows and closing rule. */
  readonly rows: number;
  /** True if panes follow. Their titles already form a rule, so the table only ends with its own if that has a text. */
  readonly hasPanesBelow: boolean;
  readonly drift: DataSource<DriftState>;
}

function emptyText(filter: string): string {
  return filter === '' ? 'No nodes found yet.' : `No nodes match “${filter}”. Esc clears the filter.`;
}

interface Place {
  readonly top: number;
  readonly end: number;
  readonly shown: number;
  readonly all: number;
}

function closingTitle({ top, end, shown, all }: Place, sort: Sort, configs: string | null): string {
  const part = end - top < shown ? `${top + 1}–${end} of ${shown}` : '';
  const count = shown < all ? `${part || shown} shown, ${all} total` : part;
  return [configs, sortText(sort), count].filter(Boolean).join(' · ');
}

/** The live table. Only creates visible rows, and only re-renders changed ones. */
export function NodeTable({ columns, rows, hasPanesBelow, drift }: NodeTableProps): ReactElement {
  const all = useCluster((state) => state.nodes.ids.length);
  const filter = useView((view) => view.filter);
  const sort = useView((view) => view.sort);
  const selected = useView((view) => view.selected);
  const marked = useView((view) => view.marked);
  const focused = useView((view) => view.pane === 'table');
  const compared = useSyncExternalStore(drift.subscribe, drift.getState);
  const content = useCluster((state) => tableContent(state, { filter, sort }, columns, compared));
  const { shown, cells, placed, below, heights, configs } = content;
  const isMarked = useMemo(() => new Set(marked), [marked]);
  const previousTop = useRef(0);
  const cursor = cursorIndex(addressesOf(shown), selected);
  const hasRule = !hasPanesBelow || endsWithRule(content, sort, all, rows);
  const room = Math.max(1, rows - (hasRule ? 2 : 1));
  const { top, end } = windowAround(heights, cursor, previousTop.current, room);
  previousTop.current = top;

  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <Text dimColor wrap="truncate">
        {' '.repeat(markWidth)}
        {placed.map((column) => toWidth(column.title, column.width, column.align)).join(columnSpaces)}
      </Text>
      <MouseRows pane="table" visible={{ heights, top, end, cursor }}>
        {shown.length === 0 ? <Text dimColor>{`   ${emptyText(filter)}`}</Text> : null}
        {shown.slice(top, end).map((node, offset) => {
          const row = cells[top + offset];
          return row ? (
            <NodeRow
              key={node.address}
              cells={row}
              health={selectVerdict(node).health}
              below={below[top + offset] ?? null}
              placed={placed}
              selected={top + offset === cursor}
              focused={focused}
              marked={isMarked.has(node.address)}
              columns={columns}
              remembered={rememberedOf(node) !== null}
            />
          ) : null;
        })}
      </MouseRows>
      {hasRule ? (
        <Rule title={closingTitle({ top, end, shown: shown.length, all }, sort, configs)} columns={columns} />
      ) : null}
    </Box>
  );
}
