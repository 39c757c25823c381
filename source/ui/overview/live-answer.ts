import type { Answer } from '../../domain/base/frame.ts';
import { describeLoss } from '../../domain/problems/explain/describe-problems.ts';
import { getPendingQuestion } from '../../domain/run/preflight/while-away.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectAppsAnswer, selectClusterAnswer, selectShownProblems } from '../../state/cluster-answer.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { memoizeStable } from '../../state/selectors.ts';
import { plannedOutageGlyph } from '../format/cells.ts';
import { describeOnlyPlannedOutages, type PlannedOutage } from './planned-outage.ts';

const toStableAnswer = memoizeStable((answer: Answer) => answer);

/** Row 2 and the window's title name planned work instead of the faults that it explains. */
export function selectLiveAnswer(state: ClusterState, planned: readonly PlannedOutage[]): Answer {
  const work = describeOnlyPlannedOutages(state, planned);
  if (!work) return selectClusterAnswer(state);
  const ofApps = selectAppsAnswer(state);
  if (ofApps) return toStableAnswer({ ...ofApps, aside: `${plannedOutageGlyph} ${work}` });
  const loss = describeLoss(selectShownProblems(state));
  return toStableAnswer({ mood: 'planned', text: loss ? `${work}; ${loss.text}` : work });
}

/** The user may have left the run's page long before its question. */
export const selectQuestionAnswer = memoizeStable((view: RunView): Answer | null => {
  if (view.kind !== 'ours') return null;
  const question = getPendingQuestion(view.run.state);
  return question && { mood: view.run.state.phase === 'failed' ? 'failure' : 'planned', text: question.text };
});
