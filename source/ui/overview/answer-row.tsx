import { Text } from 'ink';
import Spinner from 'ink-spinner';
import type { ReactElement } from 'react';
import { useMemo, useSyncExternalStore } from 'react';
import type { Answer } from '../../domain/base/frame.ts';
import { isCalmAnswer } from '../../domain/base/frame.ts';
import { toSentence } from '../../domain/base/sentence.ts';
import { LineText } from '../components/lines.tsx';
import type { RunSource } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';
import { selectHeader } from '../format/header.ts';
import { oneAnswerLine } from '../text/frame-lines.ts';
import type { Line } from '../text/lines.ts';
import { selectLiveAnswer, selectQuestionAnswer } from './live-answer.ts';
import { usePlannedOutages } from './planned-outage.ts';

/** It takes exactly one row, so that the nodes never move. `columns` is the width inside the frame. */
export function useClusterAnswerLine(run: RunSource, columns: number): Line {
  const planned = usePlannedOutages(run);
  const isConnecting = useCluster((state) => selectHeader(state).isConnecting);
  const live = useCluster((state) => selectLiveAnswer(state, planned));
  const question = useSyncExternalStore(run.subscribe, () => selectQuestionAnswer(run.getState()));
  const answer = isCalmAnswer(live) && question ? { ...question, text: toSentence(question.text) } : live;
  return useMemo(
    () => oneAnswerLine(isConnecting ? connectingAnswer : answer, columns),
    [isConnecting, answer, columns],
  );
}

const connectingAnswer: Answer = { mood: 'unknown', text: 'connecting' };

/** The cluster's answer above a page that has none of its own. */
export function ClusterAnswer({ columns, run }: { readonly columns: number; readonly run: RunSource }): ReactElement {
  const line = useClusterAnswerLine(run, columns);
  const isConnecting = useCluster((state) => selectHeader(state).isConnecting);
  if (!isConnecting) return <LineText line={line} />;
  return (
    <Text wrap="truncate">
      {' '}
      <Spinner type="dots" /> connecting
    </Text>
  );
}
