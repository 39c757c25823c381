import type { ReactElement } from 'react';
import type { Screen } from '../core/screen.ts';
import { minCardRowsForPods, type ScreenLayout } from '../format/layout.ts';
import { ClusterAnswer } from './answer-row.tsx';
import { NodeTable } from './node-table.tsx';
import { DetailPanes } from './panes.tsx';
import { usePlannedOutages } from './planned-outage.ts';

interface OverviewProps {
  readonly screen: Screen;
  readonly columns: number;
  readonly layout: ScreenLayout;
  readonly notice: readonly string[];
}

/** With fewer rows, the answer would leave none for a node. */
const minRowsForAnswer = 4;

/** The main screen shows the answer, the node table, the card of the selected node and its log. */
export function Overview({ screen, columns, layout, notice }: OverviewProps): ReactElement {
  const planned = usePlannedOutages(screen.upgrade.run);
  const hasAnswer = layout.table >= minRowsForAnswer;
  return (
    <>
      {hasAnswer ? <ClusterAnswer columns={columns} planned={planned} /> : null}
      {layout.table === 0 ? null : (
        <NodeTable
          columns={columns}
          rows={layout.table - Number(hasAnswer)}
          notice={{ lines: notice, rows: layout.notice }}
          planned={planned}
          sources={screen.sources}
          hasCard={layout.card > 0}
          hasPods={layout.card - (layout.timeline ?? 0) >= minCardRowsForPods || layout.graphs > 0}
          graphRows={layout.graphs}
        />
      )}
      <DetailPanes layout={layout} columns={columns} planned={planned} timeline={screen.sources.timeline} />
    </>
  );
}
