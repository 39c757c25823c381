import { Text } from 'ink';
import Spinner from 'ink-spinner';
import { memo, type ReactElement, useSyncExternalStore } from 'react';
import { isCalmAnswer } from '../../domain/base/frame.ts';
import { toSentence } from '../../domain/base/sentence.ts';
import { truncate } from '../../text/width.ts';
import { AnswerRow } from '../components/frame.tsx';
import type { RunSource } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';
import { selectHeader } from '../format/header.ts';
import { selectLiveAnswer, selectQuestionAnswer } from './live-answer.ts';
import { usePlannedOutages } from './planned-outage.ts';

interface ClusterAnswerProps {
  readonly columns: number;
  readonly run: RunSource;
}

/** It takes exactly one row, so that the nodes never move. */
export const ClusterAnswer = memo(function ClusterAnswer({ columns, run }: ClusterAnswerProps): ReactElement {
  const planned = usePlannedOutages(run);
  const isConnecting = useCluster((state) => selectHeader(state).isConnecting);
  const live = useCluster((state) => selectLiveAnswer(state, planned));
  const question = useSyncExternalStore(run.subscribe, () => selectQuestionAnswer(run.getState()));
  const answer = isCalmAnswer(live) && question ? { ...question, text: toSentence(question.text) } : live;
  if (isConnecting) {
    return (
      <Text wrap="truncate">
        {' '}
        <Spinner type="dots" /> connecting
      </Text>
    );
  }
  return <AnswerRow answer={{ ...answer, text: truncate(answer.text, columns - 4) }} columns={columns} />;
});
