import { Box, Text } from 'ink';
import { Component, type ReactElement, type ReactNode } from 'react';
import type { Explanation } from '../../domain/problems/explain/explanation.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { PageSources } from '../core/data-sources.ts';
import { useView } from '../core/stores.tsx';
import type { ScreenLayout } from '../format/layout.ts';
import { LogPane } from '../logs/log-pane.tsx';
import { NodeCard } from './card.tsx';
import { ClusterPane } from './cluster-pane.tsx';
import type { PaneHeights } from './pane-heights.ts';
import type { PlannedOutage } from './planned-outage.ts';
import { ServicesPane } from './services-pane.tsx';
import { TimelinePane } from './timeline-pane.tsx';

interface ErrorBoundaryProps {
  /** The pane's name in the error message, e.g. "the node table". */
  readonly pane: string;
  readonly children: ReactNode;
}

/** If a pane fails to draw, only that pane disappears. */
export class ErrorBoundary extends Component<ErrorBoundaryProps, { readonly message: string | null }> {
  override state: { readonly message: string | null } = { message: null };

  static getDerivedStateFromError(error: unknown): { message: string } {
    return { message: sanitizeLine(error instanceof Error ? error.message : String(error)) };
  }

  override render(): ReactNode {
    if (this.state.message === null) return this.props.children;
    return (
      <Text color="red" wrap="truncate">
        ✖ {this.props.pane} cannot be shown ({this.state.message}). Please report it.
      </Text>
    );
  }
}

interface DetailPanesProps {
  readonly layout: ScreenLayout;
  readonly columns: number;
  readonly planned: readonly PlannedOutage[];
  readonly heights: PaneHeights;
  readonly sources: PageSources;
  readonly explained: string | null;
  readonly explanation: Explanation | null;
  readonly onDecidingLine: (message: string | null) => void;
}

function VerticalDivider({ rows }: { readonly rows: number }): ReactElement {
  return <Text dimColor>{['┬', ...Array.from({ length: rows - 1 }, () => '│')].join('\n')}</Text>;
}

function ClusterPanes({
  heights,
  sources,
  columns,
}: Pick<DetailPanesProps, 'heights' | 'sources' | 'columns'>): ReactElement {
  return (
    <>
      <ErrorBoundary pane="the cluster">
        {heights.cluster > 0 && <ClusterPane sources={sources} columns={columns} rows={heights.cluster} />}
      </ErrorBoundary>
      <ErrorBoundary pane="the timeline">
        {heights.timeline > 0 && <TimelinePane timeline={sources.timeline} columns={columns} rows={heights.timeline} />}
      </ErrorBoundary>
    </>
  );
}

/** Shows the selected node's card and the side pane, with the full-width log below them. */
export function DetailPanes({
  layout,
  columns,
  planned,
  heights,
  sources,
  explained,
  explanation,
  onDecidingLine,
}: DetailPanesProps): ReactElement {
  const { graphs, card, side, log } = layout;
  const pane = useView((view) => view.pane);
  // A note covers the last row, where the log's cursor often is.
  const hasNote = useView((view) => view.pane === 'log' && view.note !== null);
  const left = side === 0 ? columns : columns - side - 1;
  const clusterPanes = <ClusterPanes heights={heights} sources={sources} columns={side || left} />;
  const cardPane = heights.card > 0 && (
    <NodeCard columns={left} rows={heights.card} planned={planned} hasStrip={graphs > 0} explained={explained} />
  );
  return (
    <>
      {card === 0 ? null : (
        <Box height={card} flexShrink={0} overflow="hidden">
          <Box width={left} flexShrink={0} flexDirection="column">
            <ErrorBoundary pane="the selected node">
              {pane === 'services' ? <ServicesPane columns={left} rows={card} focused /> : cardPane}
            </ErrorBoundary>
            {side === 0 ? clusterPanes : null}
          </Box>
          {side === 0 ? null : (
            <>
              <Box width={1} flexShrink={0}>
                <VerticalDivider rows={card} />
              </Box>
              <Box width={side} flexShrink={0} flexDirection="column">
                {clusterPanes}
              </Box>
            </>
          )}
        </Box>
      )}
      {log === 0 ? null : (
        <ErrorBoundary pane="the log">
          <LogPane
            columns={columns}
            rows={log - Number(hasNote)}
            focused={pane === 'log'}
            explanation={explanation}
            onDecidingLine={onDecidingLine}
            joint={side === 0 ? undefined : left}
          />
          {hasNote ? <Box height={1} /> : null}
        </ErrorBoundary>
      )}
    </>
  );
}
