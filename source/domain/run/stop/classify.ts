import type { Difference, Subject } from '../../comparison/findings.ts';
import { hasReachedTarget, isRolledBackByUser } from '../choices/choice-rules.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isBackAtVerifiedNode, isStopped } from '../machine/transitions.ts';
import { explainFallback, hasInstallerFailed } from '../overview/condition-text.ts';
import type { NodeCondition, RunState, StopCause, StopDiagnosis } from '../types.ts';
import { assessMoveBack, assessRollback, isRestored } from '../undo/go-back-text.ts';
import {
  hasJustMovedBack,
  isAfterMoveBack,
  isOtherNodeAtFault,
  isUnread,
  listStoppingDifferences,
} from '../undo/move-back.ts';
import { listServiceProblems } from '../verify/health.ts';
import { findAbsence } from './absence.ts';
import { type Blame, findBlame } from './blame.ts';
import { needsDiagnosis, pendingDiagnosis } from './diagnosis.ts';
import {
  conditionKey,
  listReasonTexts,
  mergeReasons,
  type StopReason,
  toJudgeReasons,
  toReasons,
  toUnkeyedReasons,
} from './reasons.ts';
import { isGoingOn } from './remedies.ts';

// Decides once what a stop is. Its headline, the marks of the nodes and the choices all read the result.

/** What the run itself knows. The first six follow from a choice by the user. */
export type StopKind =
  | 'paused'
  | 'pods moved back'
  | 'rolled back'
  /** The rollback was meant to cure a fault, and the cluster has been compared since. */
  | 'went back'
  | 'reverted'
  | 'talosctl ended'
  /** The comparison has found the cluster worse than before, could not read it, or has not seen the version tried. */
  | 'worse'
  /** The node's step has not begun. */
  | 'held'
  | 'rollback held'
  /** Something outside the node has interrupted its step, or blocks its repair. */
  | 'interrupted'
  | 'node failed'
  | 'done late';

export interface Stop {
  readonly kind: StopKind;
  readonly blame: Blame;
  readonly turn: CurrentStep;
  /** Set if only waiting or the node's console can help. */
  readonly absence: ReturnType<typeof findAbsence>;
  /** Whose account leads. `recovery` means that what held the run up is over. */
  readonly lead: 'run' | 'doctor' | 'recovery';
  /** The doctor's cause, if that leads. */
  readonly cause: StopCause | null;
  /** False if the user has asked for this, or it has turned out well. */
  readonly isProblem: boolean;
  /** Something is known to be wrong with the current node. That counts for more than what could not be compared. */
  readonly isNodeAtFault: boolean;
  /** The first is the cause. The others are further faults, or follow from it. */
  readonly reasons: readonly StopReason[];
  /** What was recorded when the run stopped, if a later check has replaced it. */
  readonly earlierReasons: readonly StopReason[];
  /** Why the repair that the user has chosen cannot start, unless that is the cause. */
  readonly refusals: readonly StopReason[];
  /** The remedy for talosctl's error, if that is the cause. */
  readonly hint: string | null;
}

/** In these conditions talosctl has given up, so its error is the cause. In others it may only be a consequence. */
const abandonedConditions: readonly NodeCondition[] = ['untouched', 'installed, not rebooted', 'perhaps installed'];
const unfinishedConditions: readonly NodeCondition[] = [...abandonedConditions, 'left cordoned', 'on its way'];
/** In these, the node's own step has failed for a reason that the run knows better than the doctor. */
const explainedConditions: readonly NodeCondition[] = [
  'untouched',
  'installed, not rebooted',
  'rolled back',
  'not as planned',
  'staged',
];
const basicKinds: readonly Subject['kind'][] = ['disk', 'volume', 'link', 'module', 'device', 'service', 'log'];
const maxJoinedReasons = 3;
const maxRefusals = 2;

/** What a node's pods need comes before the pods, even if the run would still have waited for it. */
function listCausesFirst(state: RunState): readonly Difference[] {
  const stopping = listStoppingDifferences(state);
  const isBasic = ({ subject, node, verdict }: Difference): boolean =>
    verdict !== 'fine' && stopping.some((difference) => difference.node === node) && basicKinds.includes(subject.kind);
  return [...new Set([...(state.comparison?.differences.filter(isBasic) ?? []), ...stopping])];
}

const isUntouched = ({ phase }: RunState, { nodeState }: CurrentStep): boolean =>
  nodeState.starts === 0 || phase === 'paused';

const listOwnReasons = (state: RunState, turn: CurrentStep): readonly StopReason[] =>
  isUntouched(state, turn) || isOtherNodeAtFault(state)
    ? []
    : toUnkeyedReasons('node', turn.nodeState.ownReasons ?? turn.nodeState.reasons, turn.node.name);

/** Returns null unless the run waits because of something that the user chose, and that has been done. */
function findChosenKind(state: RunState, turn: CurrentStep): StopKind | null {
  const { condition, needsReboot } = turn.nodeState;
  // Otherwise a later check has blocked, or something else has happened meanwhile.
  const isUndisturbed = state.reasons.length === 0;
  if (isUndisturbed && assessRollback(state, null)) return 'went back';
  if (isAfterMoveBack(state)) return 'pods moved back';
  if (state.phase === 'paused') return needsDiagnosis(state) ? null : 'paused';
  if (!isUndisturbed) return null;
  if (isRolledBackByUser(state, turn)) return 'rolled back';
  return state.step?.isRevertChosen && condition === 'reverted' && !needsReboot ? 'reverted' : null;
}

function getUnwantedKind(state: RunState, turn: CurrentStep, isNodeAtFault: boolean): StopKind {
  const { condition } = turn.nodeState;
  const isJudged = listStoppingDifferences(state).length > 0 && !isNodeAtFault;
  if (isUntouched(state, turn)) return isJudged ? 'worse' : 'held';
  if (isJudged && condition === 'not well') return 'worse';
  if (isBackAtVerifiedNode(state)) return 'rollback held';
  if (hasReachedTarget(turn)) return 'done late';
  if (state.step?.isEndChosen && unfinishedConditions.includes(condition)) return 'talosctl ended';
  return state.reasons.length > 0 ? 'interrupted' : 'node failed';
}

function isProblemKind(kind: StopKind, state: RunState): boolean {
  if (kind === 'went back') return !isRestored(state);
  if (kind === 'pods moved back') return !hasJustMovedBack(state) || assessMoveBack(state)?.isLikelyCause === false;
  return ['worse', 'held', 'rollback held', 'interrupted', 'node failed'].includes(kind);
}

/** Each error includes its remedy, if one is known. */
export const listTalosctlErrors = (problems: ReportedProgress['problems'] = []): readonly string[] =>
  problems.map(({ message, hint }) => `talosctl: ${message}${hint === null ? '' : ` (${hint})`}`);

type Account = Pick<Stop, 'reasons'> & Partial<Pick<Stop, 'hint' | 'earlierReasons'>>;

function explainLostTimeout({ step }: RunState): string {
  return step?.action === 'keep'
    ? 'the request to keep it failed, and may have stopped the timer of try mode'
    : 'something else was applied, and that stopped the timer';
}

/** Why the node is in its condition. Empty if only its observation can tell. */
function explainCondition(state: RunState, { node, nodeState: { condition } }: CurrentStep): readonly StopReason[] {
  let text: string | null = null;
  if (condition === 'rolled back') text = explainFallback(state);
  if (condition === 'on trial, without an end') text = explainLostTimeout(state);
  return text === null ? [] : [{ key: conditionKey, origin: 'node', node: node.name, text }];
}

function explainFailedStep(state: RunState, turn: CurrentStep, reported: ReportedProgress | null): Account {
  const { node, nodeState } = turn;
  const problems = reported?.problems ?? [];
  if (state.reasons.length === 0 && hasInstallerFailed(state) && problems.length > 0) {
    // Their hints point to a kernel log that the reboot has cleared.
    const messages = problems.map(({ message }) => message);
    return { reasons: toUnkeyedReasons('talosctl', messages, node.name) };
  }
  const { condition } = nodeState;
  const observed = toUnkeyedReasons('node', condition === 'left cordoned' ? [] : nodeState.reasons);
  const own = listReasonTexts(mergeReasons(state.reasons, observed).filter(({ origin }) => origin === 'node'));
  const joined = own.length > 0 ? [own.slice(0, maxJoinedReasons).join('; '), ...own.slice(maxJoinedReasons)] : [];
  const seen = [...explainCondition(state, turn), ...toUnkeyedReasons('node', joined, node.name)];
  const isAbandoned = abandonedConditions.includes(condition);
  const isErrorTheCause = state.reasons.length === 0 && (isAbandoned || seen.length === 0);
  const withoutHint = problems.map((problem, index) =>
    index === 0 && isErrorTheCause ? { ...problem, hint: null } : problem,
  );
  const errors = toUnkeyedReasons('talosctl', listTalosctlErrors(withoutHint), node.name);
  return {
    reasons: [...state.reasons, ...(isAbandoned ? [...errors, ...seen] : [...seen, ...errors])],
    hint: (isErrorTheCause && problems[0]?.hint) || null,
  };
}

/**
 * After a failed preparation, what blocks the run now is the same fault, and comes with its remedy. No check finds a
 * failed snapshot again.
 */
function explainHeldStep({ isPrepared, snapshotProblem, diagnosis = pendingDiagnosis, reasons }: RunState): Account {
  if (isPrepared || snapshotProblem || diagnosis.cause || diagnosis.blockers.length === 0) return { reasons };
  return { reasons: toUnkeyedReasons('check', diagnosis.blockers), earlierReasons: reasons };
}

function explain(kind: StopKind, state: RunState, turn: CurrentStep, reported: ReportedProgress | null): Account {
  const judged = toJudgeReasons(listCausesFirst(state));
  switch (kind) {
    case 'paused':
      return { reasons: [] };
    case 'went back':
    case 'pods moved back':
      return { reasons: judged };
    case 'worse': {
      const { before, observation } = turn.nodeState;
      const services =
        (!isUntouched(state, turn) && before && observation && listServiceProblems(before, observation)) || [];
      return {
        reasons: mergeReasons(
          toUnkeyedReasons('node', services, turn.node.name),
          judged,
          state.reasons,
          listOwnReasons(state, turn),
        ),
      };
    }
    case 'held':
      return explainHeldStep(state);
    case 'interrupted':
    case 'node failed':
      return explainFailedStep(state, turn, reported);
    default:
      return { reasons: state.reasons };
  }
}

/** Whether the checks for going on pass again. */
export const isPassingAgain = ({ remedy, status }: StopDiagnosis): boolean =>
  isGoingOn(remedy) && (status === 'ready' || status === 'passing');

function getLead(state: RunState, { nodeState: { starts, condition } }: CurrentStep, isProblem: boolean): Stop['lead'] {
  const { diagnosis = pendingDiagnosis, reasons } = state;
  const wasOnlyHeldUp =
    starts === 0 || (condition === 'untouched' && reasons.some(({ origin }) => origin === 'cluster'));
  if (!diagnosis.cause) return isPassingAgain(diagnosis) && wasOnlyHeldUp ? 'recovery' : 'run';
  const isExplained = starts > 0 && reasons.length === 0 && explainedConditions.includes(condition);
  return isProblem && !isExplained ? 'doctor' : 'run';
}

/** Whoever has just chosen a repair must see why nothing happens. */
function listRefusals(
  { step, action, reasons: halts }: RunState,
  reasons: readonly StopReason[],
): readonly StopReason[] {
  const refusals = step && step.action !== action ? reasons.filter((reason) => halts.includes(reason)) : [];
  return refusals[0] === reasons[0] ? [] : refusals.slice(0, maxRefusals);
}

/** Returns null unless the run has stopped or is paused. */
export function classifyStop(state: RunState, reported: ReportedProgress | null): Stop | null {
  const turn = getCurrentStep(state);
  if (!turn || !isStopped(state)) return null;
  const isNodeAtFault = listStoppingDifferences(state).every(isUnread) && listOwnReasons(state, turn).length > 0;
  const kind = findChosenKind(state, turn) ?? getUnwantedKind(state, turn, isNodeAtFault);
  const lead = getLead(state, turn, isProblemKind(kind, state));
  const { reasons: known, hint = null, earlierReasons = [] } = explain(kind, state, turn, reported);
  const { diagnosis = pendingDiagnosis } = state;
  const cause = lead === 'doctor' ? diagnosis.cause : null;
  const quote = toReasons(
    'doctor',
    cause?.error ? [{ key: cause.key, node: cause.nodes[0] ?? null, text: cause.error }] : [],
  );
  const all = [...quote, ...known];
  const refusals = listRefusals(state, all);
  const reasons = all.filter((reason) => !refusals.includes(reason));
  return {
    kind,
    blame: findBlame(state, diagnosis),
    turn,
    absence: findAbsence(state, reported),
    lead,
    cause,
    isProblem: lead !== 'recovery' && isProblemKind(kind, state),
    isNodeAtFault,
    reasons,
    earlierReasons,
    refusals,
    hint,
  };
}
