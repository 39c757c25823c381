import { Text } from 'ink';
import Spinner from 'ink-spinner';
import { memo, type ReactElement } from 'react';
import type { Answer } from '../../domain/base/frame.ts';
import { describeLoss } from '../../domain/health/answer.ts';
import { selectAppsAnswer, selectClusterAnswer } from '../../state/cluster-answer.ts';
import { selectProblems } from '../../state/problems.ts';
import { truncate } from '../../text/width.ts';
import { AnswerRow } from '../components/frame.tsx';
import type { RunSource } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';
import { plannedOutageGlyph } from '../format/cells.ts';
import { selectHeader } from '../format/header.ts';
import { describeOnlyPlannedOutages, usePlannedOutages } from './planned-outage.ts';

interface ClusterAnswerProps {
  readonly columns: number;
  readonly run: RunSource;
}

/** It takes exactly one row, so that the nodes never move. */
export const ClusterAnswer = memo(function ClusterAnswer({ columns, run }: ClusterAnswerProps): ReactElement {
  const planned = usePlannedOutages(run);
  const isConnecting = useCluster((state) => selectHeader(state).isConnecting);
  const own = useCluster(selectClusterAnswer);
  const work = useCluster((state) => describeOnlyPlannedOutages(state, planned));
  const loss = useCluster((state) => work && describeLoss(selectProblems(state)));
  const ofApps = useCluster((state) => (work ? selectAppsAnswer(state) : null));
  if (isConnecting) {
    return (
      <Text wrap="truncate">
        {' '}
        <Spinner type="dots" /> connecting
      </Text>
    );
  }
  const usual: Answer = work ? { mood: 'planned', text: work + (loss ? `; ${loss}` : '') } : own;
  const answer = work && ofApps ? { ...ofApps, aside: `${plannedOutageGlyph} ${work}` } : usual;
  return <AnswerRow answer={{ ...answer, text: truncate(answer.text, columns - 4) }} columns={columns} />;
});
