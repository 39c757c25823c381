import { Text } from 'ink';
import type { ReactElement } from 'react';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import { displayWidth, fitToWidth, truncate } from '../../text/width.ts';
import { Dialog } from '../components/dialog.tsx';
import { ListRow } from '../components/lines.tsx';
import { ListPage } from '../components/list-page.tsx';
import type { FaultListItem, FaultPickerRow, FaultPickerState } from '../core/page-states.ts';
import type { PageProps, Screen } from '../core/screen.ts';
import { useCluster, useSurvey, useView } from '../core/stores.tsx';
import { getDialogTextHeight, getRowsAroundCursor } from '../format/layout.ts';
import { getDefaultFaultTarget } from '../rehearsal/bindings.ts';
import { getFaultTarget, listChosenFaults } from '../rehearsal/fault-picker-state.ts';
import { answerLines } from '../text/frame-lines.ts';
import { blankLine, type Line, span, wrapHanging } from '../text/lines.ts';

interface PracticeFaultsPageProps {
  readonly columns: number;
  readonly rows: number;
}

export function PracticeFaultsPage({ columns, rows }: PracticeFaultsPageProps): ReactElement {
  const faults = useView((view) => view.faults);
  const cursor = useView((view) => view.faultIndex);
  const address = useView((view) => view.faultsNodeAddress);
  const node = useCluster((state) => state.nodes.byId[address]);
  const width = Math.max(0, ...faults.map(({ name }) => displayWidth(name)));
  const faultLine = ({ name, description, active }: FaultListItem): Line => [
    span(`${active ? '[x]' : '[ ]'} ${fitToWidth(name, width)}`, active ? 'warning' : 'plain'),
    span(truncate(`  ${description}`, columns - width - 8), 'dim'),
  ];
  const description = faults[cursor]?.description ?? '';
  const isCut = displayWidth(description) > columns - width - 10;
  // A description that its row cuts always takes two lines, so that the list keeps its height.
  const [start = blankLine, rest = blankLine] = isCut ? wrapHanging(' ', description, columns) : [];
  const active = faults.filter((fault) => fault.active).length;
  const text = `Which practice faults should ${node ? nodeName(node) : address} have?`;
  const content = {
    head: answerLines({ mood: 'plain', text, aside: active === 0 ? '' : `${active} active` }, columns),
    gapAfter: 1,
    rows: faults.map(faultLine),
    cursor,
    title: '',
    details: [start, rest],
  };
  return <ListPage content={content} scrolled={0} columns={columns} rows={rows} />;
}

function describeFaultTarget(screen: Screen, view: FaultPickerState, row: FaultPickerRow): string {
  if (row.fault === null) return '';
  if (!row.isOfNode) return 'everywhere';
  const target = getFaultTarget(view, row, getDefaultFaultTarget(screen));
  return target === null ? '–' : screen.nodeName(target);
}

const isFaultMarked = (view: FaultPickerState, { fault }: FaultPickerRow): boolean =>
  fault === null ? listChosenFaults(view).length === 0 : view.marked.includes(fault);

/** Lets the user choose several faults for a practice upgrade, each on its own node. */
export function FaultPickerDialog({ screen, columns, rows }: PageProps): ReactElement {
  // Subscribes to the stores that the order of the nodes depends on.
  useCluster((state) => state);
  useSurvey(screen);
  const view = useView((state) => state.rehearsal);
  const targets = view.rows.map((row) => describeFaultTarget(screen, view, row));
  const width = Math.max(0, ...targets.map(displayWidth));
  const { top } = getRowsAroundCursor(
    view.rows.map(() => 1),
    view.cursor,
    0,
    getDialogTextHeight(rows),
  );
  const lines = view.rows.map((row, index) => {
    const isCursor = index === view.cursor;
    const isMarked = isFaultMarked(view, row);
    return (
      <ListRow key={row.fault ?? ''} isSelected={isCursor}>
        {isCursor ? ' ▸ ' : '   '}
        <Text {...(isMarked && row.fault !== null ? { color: 'yellow' } : {})}>
          {`${isMarked ? '[x]' : '[ ]'} ${fitToWidth(targets[index] ?? '', width)}`}
        </Text>
        {`  ${row.symptom}`}
      </ListRow>
    );
  });
  const title = 'practice: what should go wrong in this upgrade?';
  return <Dialog title={title} columns={columns} rows={rows} lines={lines} top={top} cursor={view.cursor} />;
}
