import { hasReachedTarget } from '../choices/choice-rules.ts';
import { listKeptPods } from '../drain/moved-pods.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { ReportedProblem, ReportedProblemKind, ReportedProgress } from '../machine/progress.ts';
import { getKubeUpgrade } from '../machine/transitions.ts';
import type { NodeCondition, OfferedChoice, RunState } from '../types.ts';
import { forecastMoveBack, hasFailingApp, listFaults, needsDowngrade } from '../undo/go-back.ts';
import { isUnread, listBlamedNodes, listStoppingDifferences } from '../undo/move-back.ts';
import { isEmptied, listEmptied } from '../undo/undo-state.ts';
import { isStoppedAsUntried } from '../verify/tried.ts';
import type { StopFindings } from './blame.ts';

export const undoingChoices: readonly OfferedChoice[] = ['move back', 'rollback', 'go back'];
export const finishingChoices: readonly OfferedChoice[] = ['uncordon', 'reboot'];
export const goingOnChoices: readonly OfferedChoice[] = ['keep', 'watch', 'retry', 'continue'];

/** All that the vetoes read. */
export interface StopSituation extends StopFindings {
  readonly state: RunState;
  readonly turn: CurrentStep;
  readonly condition: NodeCondition;
  readonly reported: ReportedProgress | null;
  /** Moving the pods would restore everything that fails. */
  readonly isMoveEnough: boolean;
  readonly canMoveHelp: boolean;
  readonly canOldVersionHelp: boolean;
}

export function assessSituation(
  state: RunState,
  turn: CurrentStep,
  found: StopFindings,
  reported: ReportedProgress | null,
): StopSituation {
  const hasMoved = listEmptied(state).length > 0;
  const isBroken = listFaults(state).length > 0 || hasMoved;
  const isInDoubt = listBlamedNodes(state).length > 0 && !listStoppingDifferences(state).every(isUnread);
  const { restores, leaves } = forecastMoveBack(state);
  const isMoveEnough = leaves.length === 0 && !hasMoved;
  const restoresSome = restores && state.undo?.pods?.status !== 'moved';
  return {
    ...found,
    state,
    turn,
    condition: turn.nodeState.condition,
    reported,
    isMoveEnough,
    canMoveHelp: (isBroken || isInDoubt) && (isMoveEnough || restoresSome),
    canOldVersionHelp: isBroken || (isInDoubt && !isMoveEnough),
  };
}

/** talosctl would end with the same error again. */
const lastingProblems: readonly ReportedProblemKind[] = ['configuration', 'install', 'permission'];

/** The checks of a stop cannot ask the node whether it now takes the user's configuration, or their disks to wipe. */
function isRefusedByNode({ task }: CurrentStep, { kind, isRefusal }: ReportedProblem): boolean {
  if (kind !== 'other') return false;
  if (task.kind === 'reset') return isRefusal;
  return task.kind === 'apply' && getKubeUpgrade(task) === null;
}

function wouldFailAgain({ turn, reported }: StopSituation): boolean {
  const problems = reported?.problems ?? [];
  return problems.some((problem) => lastingProblems.includes(problem.kind) || isRefusedByNode(turn, problem));
}

/** A node that is `upgraded` counts, because the user has returned to it for its rollback. */
function isNodeItselfWrong({ condition, cause, state }: StopSituation): boolean {
  if (condition === 'not well') return cause !== null || listFaults(state).length > 0;
  return condition === 'not as planned' || condition === 'rolled back' || condition === 'upgraded';
}

const isDowngradeNeeded = ({ canOldVersionHelp, state }: StopSituation): boolean =>
  canOldVersionHelp && needsDowngrade(state);

interface Veto {
  readonly strikes: readonly OfferedChoice[];
  when(situation: StopSituation): boolean;
}

const vetoes: readonly Veto[] = [
  // The cause is still there.
  { strikes: goingOnChoices, when: ({ cause }) => cause !== null },
  // Only a drain shows whether an application can try the new version.
  { strikes: goingOnChoices, when: ({ state }) => isStoppedAsUntried(state) },
  // Try mode must end before anything else, and only it can be kept.
  { strikes: ['watch', 'retry', 'continue'], when: ({ condition }) => condition === 'on trial' },
  { strikes: ['keep'], when: ({ condition }) => condition !== 'on trial' },
  // Another look finishes only a node that has reached its target.
  { strikes: ['watch'], when: ({ turn }) => !hasReachedTarget(turn) },
  { strikes: ['retry'], when: wouldFailAgain },
  // The same step cures no degraded node, and a staged configuration blocks every other one until its reboot.
  { strikes: ['retry'], when: ({ condition }) => condition === 'not well' || condition === 'staged' },
  // The step has had its effect, so a retry would only repeat it, or be refused as needless.
  { strikes: ['retry'], when: ({ condition }) => condition === 'left cordoned' },
  // A configuration that has reverted has had its try, unless something else has spoilt that.
  {
    strikes: ['retry'],
    when: ({ condition, hadUnrelatedCause, state }) =>
      condition === 'reverted' && !hadUnrelatedCause && !state.step?.missedTrial,
  },
  // More is wrong than the cordon, or it is meant to stay because the pods were moved back.
  {
    strikes: ['uncordon'],
    when: ({ condition, state, turn }) => condition !== 'left cordoned' || isEmptied(state, turn.node),
  },
  // Moving pods does nothing for an upgraded machine that is broken itself, and a reboot would upgrade one more.
  {
    strikes: ['move back', 'reboot'],
    when: ({ cause, canMoveHelp, state }) => cause !== null && canMoveHelp && !hasFailingApp(state),
  },
  // The reboot's drain would wait for the same new pods that have stopped the run.
  { strikes: ['reboot'], when: ({ cause, state }) => cause !== null && listKeptPods(state).length > 0 },
  { strikes: ['move back'], when: ({ canMoveHelp }) => !canMoveHelp },
  // Nothing is known to be broken, or a rollback cannot reach the nodes at fault.
  {
    strikes: ['rollback'],
    when: (situation) =>
      !isNodeItselfWrong(situation) && (!situation.canOldVersionHelp || isDowngradeNeeded(situation)),
  },
  { strikes: ['go back'], when: (situation) => !isDowngradeNeeded(situation) },
  // The plan of a downgrade is blocked without a quorum, and ending the run for it would hide the doctor's advice.
  {
    strikes: [...undoingChoices, 'abort'],
    when: (situation) => situation.cause?.kind === 'etcd-quorum' && isDowngradeNeeded(situation),
  },
];

/** The choices that cannot help in this situation. The user may still make them. */
export const listVetoedChoices = (situation: StopSituation): readonly OfferedChoice[] =>
  vetoes.filter((veto) => veto.when(situation)).flatMap((veto) => veto.strikes);
