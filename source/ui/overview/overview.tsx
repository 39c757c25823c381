import { Box } from 'ink';
import type { ReactElement } from 'react';
import { useMemo, useState } from 'react';
import { memoizeStable } from '../../state/selectors.ts';
import { ErrorBoundary } from '../components/error-boundary.tsx';
import type { PaneSize } from '../components/pane.tsx';
import type { Screen } from '../core/screen.ts';
import { useCluster, useView } from '../core/stores.tsx';
import type { ScreenLayout } from '../format/layout.ts';
import { minWideColumns } from '../format/layout.ts';
import { describeSort } from '../format/node-rows.ts';
import { LogPane } from '../logs/log-pane.tsx';
import { findBoundKey } from '../mutes/commands.ts';
import { edgeColumns, frameColumns, getFrameTone } from '../text/edges.ts';
import { useClusterAnswerLine } from './answer-row.tsx';
import { NodeCard, PodsPane } from './card.tsx';
import { ClusterPane } from './cluster-pane.tsx';
import { planExplainedFix } from './explanation-keys.ts';
import { ExplanationPane, useExplanation } from './explanation-pane.tsx';
import { leaveErrorToLog } from './leave-error-to-log.ts';
import { selectMutedProblems, toMutedRow } from './muted-row.ts';
import { NodeTable } from './node-table.tsx';
import type { PlannedOutage } from './planned-outage.ts';
import { usePlannedOutages } from './planned-outage.ts';
import { ServicesPane } from './services-pane.tsx';

interface OverviewProps {
  readonly screen: Screen;
  readonly columns: number;
  readonly layout: ScreenLayout;
  readonly notice: readonly string[];
}

const minCardColumns = 38;
const maxGraphs = 3;
/** Beside a fault, a graph needs a terminal this wide. */
const minColumnsForGraphBesideFault = 150;

/** Returns the group of table rows that contains the selected node. */
export function pickGraphNodes(
  addresses: readonly string[],
  selected: string | null,
  count: number,
): readonly string[] {
  const index = Math.max(0, addresses.indexOf(selected ?? ''));
  const start = Math.max(0, Math.min(index - (index % count), addresses.length - count));
  return addresses.slice(start, start + count);
}

const stabilizeAddresses = memoizeStable((addresses: readonly string[]) => addresses);

/** Returns the selected node, and those that have a large graph. */
function useShownNodes(screen: Screen, graphCount: number) {
  const pick = () =>
    stabilizeAddresses(graphCount === 0 ? [] : pickGraphNodes(screen.shownIds(), screen.selectedId(), graphCount));
  useView(screen.selectedId);
  useView(pick);
  return { selected: useCluster(screen.selectedId), graphs: useCluster(pick) };
}

function countGraphs({ graphs, explanation }: ScreenLayout, columns: number): number {
  if (graphs === 0) return 0;
  if (explanation > 0) return Number(columns >= minColumnsForGraphBesideFault);
  return Math.min(maxGraphs, Math.floor(columns / minCardColumns));
}

const getLeftColumns = (columns: number): number => Math.floor(columns * (columns < minWideColumns ? 0.48 : 0.55));
const getFaultColumns = (columns: number, hasGraph: boolean): number => (hasGraph ? getLeftColumns(columns) : columns);

interface CardRowProps extends PaneSize {
  readonly screen: Screen;
  readonly planned: readonly PlannedOutage[];
  readonly selected: string | null;
  /** The graphs above show the node, so its pods take the card's place. */
  readonly hasPods: boolean;
  readonly isExplained: boolean;
}

function CardRow({ screen, planned, selected, hasPods, isExplained, columns, rows }: CardRowProps): ReactElement {
  const hasServices = useView((view) => view.pane === 'services');
  const muted = useCluster(selectMutedProblems);
  const isAlone = columns < (hasServices ? minWideColumns : 2 * minCardColumns);
  const left = isAlone ? columns : Math.max(minCardColumns, getLeftColumns(columns));
  const mutedRow = toMutedRow(muted, findBoundKey(screen, 'mutes', 'table'), 2 * (columns - left - edgeColumns));
  const card = hasPods ? (
    <PodsPane columns={left} rows={rows} />
  ) : (
    <NodeCard address={selected} planned={planned} isExplained={isExplained} columns={left} rows={rows} />
  );
  return (
    <Box height={rows} flexShrink={0}>
      <ErrorBoundary pane="the selected node">
        {hasServices ? <ServicesPane columns={left} rows={rows} /> : card}
      </ErrorBoundary>
      <ErrorBoundary pane="the cluster">
        {!isAlone && <ClusterPane sources={screen.sources} muted={mutedRow} columns={columns - left} rows={rows} />}
      </ErrorBoundary>
    </Box>
  );
}

/** The main screen shows the answer and the nodes, then a fault or the load, and the selected node's log. */
export function Overview({ screen, columns, layout, notice }: OverviewProps): ReactElement {
  const planned = usePlannedOutages(screen.upgrade.run);
  const answer = useClusterAnswerLine(screen.upgrade.run, columns - frameColumns);
  const pane = useView((view) => view.pane);
  const muted = useCluster(selectMutedProblems);
  const explanation = useExplanation(screen);
  const [loggedError, setLoggedError] = useState<string | null>(null);
  const shown = useMemo(() => explanation && leaveErrorToLog(explanation, loggedError), [explanation, loggedError]);
  const fault = layout.explanation > 0 ? shown : null;
  const { selected, graphs } = useShownNodes(screen, countGraphs(layout, columns));
  const hasTableFoot = useView(({ filter, sort }) => filter !== '' || describeSort(sort) !== null);
  const isTableCut = useCluster(() => screen.shownIds().length + 3 > layout.table);
  // The fault gains the row of the table's bottom edge, unless that has something to say.
  const isJoined = fault !== null && layout.graphs === 0 && layout.notice === 0 && !hasTableFoot && !isTableCut;
  const faultColumns = fault ? getFaultColumns(columns, graphs.length > 0) : 0;
  const getEdge = (index: number): number => Math.round((index * (columns - faultColumns)) / graphs.length);
  const hasPods = graphs.length > 0;
  const isExplained = (address: string | null): boolean =>
    fault?.problem.subject.kind === 'node' && fault.problem.subject.address === address;
  const hasCard = layout.card + layout.graphs > 0;
  return (
    <>
      {layout.table > 0 && (
        <NodeTable
          columns={columns}
          rows={layout.table - Number(isJoined)}
          answer={answer}
          notice={{ lines: notice, rows: layout.notice }}
          planned={planned}
          sources={screen.sources}
          wanted={{ card: hasCard ? selected : null, hasPods, ...(hasPods && { graphs }) }}
          isOpen={isJoined}
        />
      )}
      <Box flexShrink={0}>
        <ErrorBoundary pane="the fault">
          {fault && (
            <ExplanationPane
              explanation={fault}
              fixKey={
                typeof planExplainedFix(screen) === 'string' ? null : findBoundKey(screen, 'fix-problem', 'table')
              }
              muteKey={findBoundKey(screen, 'mute-problem', 'table')}
              muted={
                layout.card > 0
                  ? null
                  : toMutedRow(muted, findBoundKey(screen, 'mutes', 'table'), columns - edgeColumns)
              }
              joinedTone={isJoined ? getFrameTone(answer, true) : undefined}
              columns={faultColumns}
              rows={layout.explanation + Number(isJoined)}
            />
          )}
        </ErrorBoundary>
        <ErrorBoundary pane="the graphs">
          {layout.graphs > 0 && !fault && !hasPods && (
            <NodeCard address={null} planned={planned} columns={columns} rows={layout.graphs} />
          )}
          {graphs.map((address, index) => (
            <NodeCard
              key={address}
              address={address}
              planned={planned}
              beside={graphs}
              isExplained={isExplained(address)}
              columns={getEdge(index + 1) - getEdge(index)}
              rows={layout.graphs}
            />
          ))}
        </ErrorBoundary>
      </Box>
      {layout.card > 0 && (
        <CardRow
          screen={screen}
          planned={planned}
          selected={selected}
          hasPods={hasPods}
          isExplained={isExplained(selected)}
          columns={columns}
          rows={layout.card}
        />
      )}
      <ErrorBoundary pane="the log">
        {layout.log > 0 && (
          <LogPane
            columns={columns}
            rows={layout.log}
            focused={pane === 'log'}
            explanation={explanation}
            onDecidingLine={setLoggedError}
          />
        )}
      </ErrorBoundary>
    </>
  );
}
