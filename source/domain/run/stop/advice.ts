import { formatNameList, joinFirst } from '../../base/count-text.ts';
import { listOpenChoices, runChoices } from '../choices/choices.ts';
import { describeStop, type RunStop } from '../choices/stop-text.ts';
import { getActionNoun } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import { type Statement, toStatements } from '../overview/statement.ts';
import type { NodeCondition, OfferedChoice, RunState, StopCause, StopDiagnosis } from '../types.ts';
import { describeUselessRollback } from '../undo/go-back-text.ts';
import { listStoppingDifferences } from '../undo/move-back.ts';
import { formatCause, formatCrash, needsDiagnosis, pendingDiagnosis } from './diagnosis.ts';
import { isGoingOn } from './remedies.ts';

// Adds the diagnosis to what a run knows of its stop.

const maxCommands = 2;
const maxRefusals = 2;

const getChoiceName = (choice: OfferedChoice): string =>
  `"${choice === 'continue' ? choice : runChoices[choice].footer}"`;

/** In these conditions, the node's own step has failed for a reason that the run knows better than the doctor. */
const explainedConditions: readonly NodeCondition[] = [
  'untouched',
  'installed, not rebooted',
  'rolled back',
  'not as planned',
  'staged',
];

function hasOwnExplanation(state: RunState): boolean {
  const { starts = 0, condition = 'untouched' } = getCurrentStep(state)?.nodeState ?? {};
  return starts > 0 && state.reasons.length === 0 && explainedConditions.includes(condition);
}

function withCause(stop: RunStop, state: RunState, cause: StopCause): RunStop {
  const quote = cause.error === undefined ? [] : [cause.error];
  const isSideIssue = stop.headline.role !== 'problem' || hasOwnExplanation(state);
  if (isSideIssue) {
    const also = toStatements('problem', [[formatCause(cause), ...quote].join(': ')]);
    return { ...stop, notes: [...also, ...stop.notes] };
  }
  const brief = `stopped: ${formatCause(cause)}`;
  const useless = describeUselessRollback(state);
  const lead = useless === null ? 'Stopped' : 'The rollback did not help';
  return {
    ...stop,
    headline: { role: 'problem', text: `${lead}: ${formatCause(cause).replace(/\.$/, '')}.` },
    nodes: cause.nodes,
    brief,
    causes: [...quote, ...stop.causes],
    ...(useless !== null && {
      notes: [{ role: 'fact', text: useless }, ...stop.notes],
      nodeToInspect: getCurrentStep(state)?.node.name,
    }),
  };
}

/** The page shows only the first cause, and whoever has just chosen a repair must see why nothing happens. */
function withRefusal(stop: RunStop, state: RunState): RunStop {
  const { action, step, reasons, plan } = state;
  const refusals = step && step.action !== action ? stop.causes.filter((one) => reasons.includes(one)) : [];
  if (refusals.length === 0 || refusals[0] === stop.causes[0]) return stop;
  const texts = refusals.slice(0, maxRefusals).map((one) => `The ${getActionNoun(action, plan)} cannot start: ${one}`);
  const causes = stop.causes.filter((one) => !refusals.slice(0, maxRefusals).includes(one));
  return { ...stop, causes, notes: [...toStatements('warning', texts), ...stop.notes] };
}

/** What stopped the run is over, so it is no longer shown as a problem. */
function asRecovered(stop: RunStop, { status }: StopDiagnosis): RunStop {
  const isSure = status === 'ready';
  const text = isSure ? 'The run can go on: its checks pass again.' : 'Stopped, but the checks pass again.';
  return {
    ...stop,
    headline: { role: isSure ? 'success' : 'fact', text },
    nodes: [],
    brief: isSure ? 'the run can go on' : 'stopped, but the checks pass again',
    causes: [],
    notes: toStatements('fact', stop.causes.length === 0 ? [] : [`Why it stopped: ${joinFirst(stop.causes, 2)}`]),
  };
}

/** A node in one of these conditions may still become well. */
const openConditions: readonly NodeCondition[] = ['not well', 'does not answer', 'on its way', 'perhaps installed'];

const fixFirstText = 'Fix that first.';
const waitText = 'Wait a few minutes, to see whether that happens again.';
const watchNote: Statement = { role: 'fact', text: 'The run keeps watching, and says when it can go on.' };

const adviseToRepeat = (choice: OfferedChoice): string =>
  `Fix the cause, then choose ${getChoiceName(choice)}. No check can show that it is fixed.`;

function adviseOnBlockers(remedy: OfferedChoice, blockers: readonly string[], { causes }: RunStop): string {
  const news = blockers.filter((one) => !causes.includes(one));
  return news.length === 0 ? fixFirstText : `Fix what blocks ${getChoiceName(remedy)}: ${joinFirst(news, 2)}`;
}

function isOnlyInDoubt(state: RunState): boolean {
  const differences = listStoppingDifferences(state);
  return differences.length > 0 && differences.every(({ isInDoubt }) => isInDoubt);
}

/** No choice can help, and the doctor has found nothing. */
function adviseOnNode(state: RunState, { notes, nodes }: RunStop): readonly Statement[] {
  const { node, nodeState } = getCurrentStep(state) ?? {};
  const { condition = 'untouched' } = nodeState ?? {};
  if (!openConditions.includes(condition) && listOpenChoices(state).includes('retry'))
    return toStatements('advice', [adviseToRepeat('retry')]);
  if (notes.some(({ role }) => role === 'advice')) return [watchNote];
  // Something outside the node has interrupted its step.
  if (state.reasons.length > 0) return [{ role: 'advice', text: fixFirstText }, watchNote];
  const isAway = condition === 'does not answer' || condition === 'on its way';
  const text = isAway
    ? `Check the console of ${node?.name}.`
    : `Find the cause in the logs of ${formatNameList(nodes) || node?.name}.`;
  return [{ role: 'advice', text }, watchNote];
}

/** What a person must do, and what the run does meanwhile. */
function advise(state: RunState, diagnosis: StopDiagnosis, stop: RunStop): readonly Statement[] {
  const { cause, remedy, status, blockers } = diagnosis;
  const cure = cause ? [cause.cure, ...cause.commands.slice(0, maxCommands).map((one) => `Run: ${one}`)] : [];
  switch (status) {
    case 'ready':
      return [];
    case 'checking':
      return [
        ...toStatements('advice', cure),
        { role: 'fact', text: cause ? 'Checking what can help…' : 'Looking for the cause…' },
      ];
    case 'passing':
      return toStatements('advice', ['Wait a minute or two, to see whether the checks keep passing.']);
    case 'failed':
      return toStatements('advice', [...cure, adviseToRepeat(remedy ?? 'continue')]);
    case 'blocked':
      if (cause) return [...toStatements('advice', cure), watchNote];
      if (isOnlyInDoubt(state)) return [{ role: 'advice', text: waitText }, watchNote];
      return remedy
        ? [{ role: 'advice', text: adviseOnBlockers(remedy, blockers, stop) }, watchNote]
        : adviseOnNode(state, stop);
  }
}

/** See `describeStop`. */
export function describeDiagnosedStop(...[state, ...rest]: Parameters<typeof describeStop>): RunStop | null {
  const stop = describeStop(state, ...rest);
  if (!stop || !needsDiagnosis(state)) return stop;
  const diagnosis = state.diagnosis ?? pendingDiagnosis;
  const { cause, crash, remedy, status } = diagnosis;
  const isPassing = isGoingOn(remedy) && (status === 'ready' || status === 'passing');
  const isRecovered = isPassing && getCurrentStep(state)?.nodeState.starts === 0;
  const explained = cause ? withCause(stop, state, cause) : isRecovered ? asRecovered(stop, diagnosis) : stop;
  const shown = withRefusal(explained, state);
  const quote = toStatements('problem', crash && !cause?.error && !isPassing ? [formatCrash(crash)] : []);
  return { ...shown, notes: [...quote, ...shown.notes, ...advise(state, diagnosis, stop)] };
}
