import { type ReactElement, useMemo, useState } from 'react';
import { isCalmAnswer } from '../../domain/base/frame.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectClusterAnswer } from '../../state/cluster-answer.ts';
import { selectNodeVerdict } from '../../state/problems.ts';
import { selectStaleNodeAges } from '../../state/selectors.ts';
import { LineList } from '../components/lines.tsx';
import type { Screen } from '../core/screen.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { minCardRowsForPods, type ScreenLayout } from '../format/layout.ts';
import { findBoundKey } from '../mutes/commands.ts';
import { ClusterAnswer } from './answer-row.tsx';
import { planExplainedFix } from './explanation-keys.ts';
import { ExplanationPane, useExplanation } from './explanation-pane.tsx';
import { leaveErrorToLog } from './leave-error-to-log.ts';
import { mutedLine, selectMutedProblems } from './muted-row.ts';
import { NodeTable } from './node-table.tsx';
import { dividePanes } from './pane-heights.ts';
import { DetailPanes, ErrorBoundary } from './panes.tsx';
import { usePlannedOutages } from './planned-outage.ts';

interface OverviewProps {
  readonly screen: Screen;
  readonly columns: number;
  readonly layout: ScreenLayout;
  readonly notice: readonly string[];
}

/** With fewer rows, the answer would leave none for a node. */
const minRowsForAnswer = 4;

/** The card explains a muted problem, a slow response, old data and paused graphs. */
function isCalmAt(state: ClusterState, address: string | null): boolean {
  if (address === null || !isCalmAnswer(selectClusterAnswer(state)) || state.allowance.reason) return false;
  const isLate = Boolean(state.nodes.byId[address]?.contact.error) || address in selectStaleNodeAges(state);
  return !isLate && selectNodeVerdict(state, address).health === 'healthy';
}

/** The main screen shows the answer, the node table, a fault or the cluster's rows, and the selected node's log. */
export function Overview({ screen, columns, layout: fullLayout, notice }: OverviewProps): ReactElement {
  const planned = usePlannedOutages(screen.upgrade.run);
  const fullExplanation = useExplanation(screen);
  const [loggedError, setLoggedError] = useState<string | null>(null);
  const { explanation, layout } = useMemo(
    () => leaveErrorToLog({ explanation: fullExplanation, layout: fullLayout }, loggedError, columns),
    [fullExplanation, fullLayout, loggedError, columns],
  );
  const muted = useCluster(selectMutedProblems);
  const subject = layout.explanation ? explanation?.problem.subject : undefined;
  const isCalm = () => planned.length === 0 && isCalmAt(screen.cluster(), screen.selectedId());
  useView(isCalm);
  const hasServices = useView((view) => view.pane === 'services');
  const heights = dividePanes(layout, useCluster(isCalm) && (layout.side > 0 || !hasServices));
  const hasAnswer = layout.table >= minRowsForAnswer;
  return (
    <>
      {hasAnswer ? <ClusterAnswer columns={columns} run={screen.upgrade.run} /> : null}
      {layout.table === 0 ? null : (
        <NodeTable
          columns={columns}
          rows={layout.table - Number(hasAnswer)}
          notice={{ lines: notice, rows: layout.notice }}
          planned={planned}
          sources={screen.sources}
          hasCard={layout.card > 0}
          isDriftHidden={heights.cluster > 0 || subject !== undefined}
          hasPods={heights.card >= minCardRowsForPods || layout.graphs > 0}
          graphRows={layout.graphs}
        />
      )}
      {explanation && layout.explanation ? (
        <ErrorBoundary pane="the fault">
          <ExplanationPane
            explanation={explanation}
            fixKey={typeof planExplainedFix(screen) === 'string' ? null : findBoundKey(screen, 'fix-problem', 'table')}
            muteKey={findBoundKey(screen, 'mute-problem', 'table')}
            columns={columns}
            rows={layout.explanation}
          />
        </ErrorBoundary>
      ) : null}
      {layout.muted ? <LineList lines={[mutedLine(muted, findBoundKey(screen, 'mutes', 'table'), columns)]} /> : null}
      <DetailPanes
        layout={layout}
        heights={heights}
        columns={columns}
        planned={planned}
        sources={screen.sources}
        explanation={fullExplanation}
        onDecidingLine={setLoggedError}
        explained={subject?.kind === 'node' ? subject.address : null}
      />
    </>
  );
}
