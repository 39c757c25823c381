import { formatUnboundStep } from '../../advice/actions.ts';
import { listAvailableChoices } from '../choices/choices.ts';
import { listStrandedCordons, withCordonLifted, withoutStrandedCordon } from '../drain/own-cordon.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { stepDefinitionByKind } from '../kinds.ts';
import { describeRunLeftovers } from '../preflight/leftovers.ts';
import { withHealedBlockers, withoutOverrides } from '../preflight/overrides.ts';
import { withCurrentDiagnosis, withDiagnosed } from '../stop/diagnosis.ts';
import { joinReasons, mergeReasons, type StopReason, toReasons, toUnkeyedReasons } from '../stop/reasons.ts';
import type {
  RunEvent,
  RunEventOfType,
  RunNodeState,
  RunPlan,
  RunState,
  RunTransition,
  RunUserChoice,
  StorageWaitState,
} from '../types.ts';
import { beginGoingBack } from '../undo/go-back.ts';
import { beginMoveBack, endMoveBack } from '../undo/move-back.ts';
import {
  isMovingBack,
  withCheckedRollback,
  withGoBackStatus,
  withoutEmptied,
  withoutGoBack,
} from '../undo/undo-state.ts';
import { acceptDifferences, describeDecisiveDifferences } from '../verify/comparison.ts';
import { noteUntried } from '../verify/tried.ts';
import { handleChecked, handleConfirmed } from './confirmation.ts';
import { getPlannedDirection } from './direction.ts';
import { mayAwaitFirstBoot } from './installation.ts';
import { isAwaitingLease } from './lease.ts';
import { advanceStep, stopWaitingForNode } from './step.ts';
import {
  endRun,
  finishFinalCheck,
  getCurrentStep,
  getStepDisturbances,
  getTaskAt,
  goToNextPhase,
  haltForUser,
  isAwaitingStorage,
  isBackAtVerifiedNode,
  isInFinalCheck,
  listUnrequested,
  moveToNextStep,
  resumeWatchingNode,
  withNodeState,
  withoutEffects,
  withReportEffect,
  withStorageWait,
} from './transitions.ts';
import { withMissedTrial, withUnansweredTrial } from './trial.ts';
import { withRowConfirmed, withRowReviewed } from './worker-row.ts';

const retryStep = (state: RunState, turn: CurrentStep): RunTransition =>
  goToNextPhase({
    ...withoutGoBack(state),
    action: turn.task.kind,
    ...(state.failedDrain && { failedDrain: undefined }),
  });

/** Applies an event from a journal. Older ones may hold a retry after an installation, which is no longer offered. */
export function replayRunEvent(state: RunState, event: RunEvent): RunTransition {
  const turn = getCurrentStep(state);
  const isRetry = event.type === 'chosen' && event.choice === 'retry' && state.phase === 'failed';
  return isRetry && turn && mayAwaitFirstBoot(turn)
    ? retryStep(state, turn)
    : advanceRun(state, withJudgeMark(state, event));
}

/** Before version 12, only its text showed that a refusal was the comparison's. */
function withJudgeMark({ comparison }: RunState, event: RunEvent): RunEvent {
  if (event.type !== 'checked' && event.type !== 'not started') return event;
  const text = event.type === 'checked' ? event.blocked.join('; ') : event.reason;
  const judgeText = describeDecisiveDifferences(comparison).join('; ') || null;
  return text === judgeText ? { ...event, isByJudge: true } : event;
}

/** The temporary changes are undone before the report. */
const abortRun = (state: RunState): RunTransition =>
  endRun(state, 'aborted', toUnkeyedReasons('leftover', describeRunLeftovers({ ...state, temporary: undefined })));

/** A choice that is not currently offered is ignored. */
function handleChoice(state: RunState, { address, choice, wayBack, avoided }: RunEventOfType<'chosen'>): RunTransition {
  const turn = getCurrentStep(state);
  if (!turn || turn.node.address !== address || !listAvailableChoices(state).includes(choice))
    return withoutEffects(state);
  switch (choice) {
    case 'retry':
      return retryStep(state, turn);
    case 'rollback':
      return beginGoingBack(state, wayBack);
    case 'reboot':
    case 'keep':
      return goToNextPhase({ ...state, action: choice });
    case 'revert':
      return resumeWatchingNode(state.step ? { ...state, step: { ...state.step, isRevertChosen: true } } : state);
    case 'stop waiting':
      return isInFinalCheck(state) ? finishFinalCheck(state) : stopWaitingForNode(state);
    case 'override': {
      if (state.phase === 'failed' && state.failedDrain)
        return goToNextPhase({ ...state, failedDrain: { ...state.failedDrain, isOverridden: true } });
      const { overridden = [], awaited = [] } = state.storage ?? {};
      return goToNextPhase(withStorageWait(state, { overridden: [...overridden, ...awaited] }), true);
    }
    case 'take over':
      return goToNextPhase({ ...state, awaitedLease: undefined, leaseTakenFrom: state.awaitedLease });
    case 'accept':
    case 'accept all':
      return acceptDifferences(state, choice === 'accept all');
    case 'move back':
      return beginMoveBack(state, avoided);
    case 'skip watch':
      return withoutEffects({ ...state, podWatch: 'done' });
    case 'skip jobs':
      return withoutEffects({ ...state, isAwaitingJobs: false });
    case 'all workers':
      return withoutEffects(withRowConfirmed(state));
    case 'skip':
      return moveToNextStep(state, { state: isBackAtVerifiedNode(state) ? 'done' : 'skipped' });
    case 'abort':
      return abortRun(state);
    case 'go back':
      return abortRun(withGoBackStatus(state, 'downgrade chosen'));
    case 'watch':
    case 'uncordon':
    case 'end talosctl':
      return handleAttemptChoice(state, choice);
  }
}

/** These choices concern an existing step. None of them starts talosctl. */
function handleAttemptChoice(
  state: RunState,
  choice: Extract<RunUserChoice, 'watch' | 'uncordon' | 'end talosctl'>,
): RunTransition {
  const turn = getCurrentStep(state);
  const { step } = state;
  if (!turn || !step) return withoutEffects(state);
  const about = { address: turn.node.address, ticket: step.ticket };
  if (choice === 'end talosctl')
    return { state: { ...state, step: { ...step, isEndChosen: true } }, effects: [{ type: 'end step', ...about }] };
  return {
    state: { ...withNodeState(state, { state: 'working', observation: null }), phase: 'working', reasons: [] },
    effects: [...(choice === 'uncordon' ? [{ type: 'uncordon' as const, ...about }] : []), { type: 'watch', ...about }],
  };
}

const initialNodeState: Omit<RunNodeState, 'direction'> = {
  state: 'waiting',
  starts: 0,
  confirmations: 0,
  condition: 'untouched',
  reasons: [],
  before: null,
  observation: null,
  installed: 'no',
  isTalosctlLeft: false,
};

const emptyStorageWait: StorageWaitState = { awaited: [], overridden: [], wasNodeDown: false, isRepair: false };

/** Returns the state and effects of a run before its first event. */
export function initRunState(plan: RunPlan): RunTransition {
  const isPrepared = plan.nodes.every((node, at) => {
    const task = getTaskAt(plan, at);
    return !stepDefinitionByKind[task.kind].needsPreparation(task, node);
  });
  return goToNextPhase({
    advise: formatUnboundStep,
    plan,
    phase: 'preparing',
    at: 0,
    nodes: plan.nodes.map((node) => ({ ...initialNodeState, direction: getPlannedDirection(node) })),
    action: getTaskAt(plan, 0).kind,
    step: null,
    pendingConfirmation: null,
    snapshot: null,
    ticket: 0,
    isPrepared,
    isGatePassed: !plan.gateAtEnds,
    ...(plan.storage && { storage: emptyStorageWait }),
    pauseWanted: null,
    disturbances: [],
    reasons: [],
    outcome: null,
  });
}

/**
 * Returns the next state and effects. Write the event to the journal before running the effects. After `confirmed`, the
 * command may be running even if `started` was never written, so a resumed run never starts it again.
 */
export function advanceRun(state: RunState, event: RunEvent): RunTransition {
  if (event.type === 'temporary changes') return withoutEffects({ ...state, temporary: event.changes });
  if (event.type === 'cordon lifted') return withoutEffects(handleCordonLifted(state, event));
  if (state.phase === 'ended')
    return event.type === 'resumed' ? withReportEffect(state) : withoutEffects(noteAfterAbort(state, event));
  const next = isMovingBack(state) ? advanceMoveBack(state, event) : handleEvent(state, event);
  return withCurrentDiagnosis(state, event, withRowReviewed(next, event));
}

/** A quit or an abort may lift the cordon in any phase. An aborted run then leaves less behind. */
function handleCordonLifted(state: RunState, { ticket, address }: RunEventOfType<'cordon lifted'>): RunState {
  if (listStrandedCordons(state).some((node) => node.address === address)) return withoutStrandedCordon(state, address);
  if (state.step?.ticket !== ticket || getCurrentStep(state)?.node.address !== address) return state;
  return state.outcome === 'aborted' ? abortRun(withCordonLifted(state)).state : withCordonLifted(state);
}

/** An abort that waits for the uncordon still learns what becomes of the node, for its report. It decides nothing. */
function noteAfterAbort(state: RunState, event: RunEvent): RunState {
  const { step } = state;
  if (!step || !getCurrentStep(state)?.nodeState.before?.isDrainedFirst) return state;
  if (event.type === 'observed') return abortRun(advanceStep({ ...state, phase: 'failed' }, event).state).state;
  if (event.type !== 'step ended' || event.ticket !== step.ticket) return state;
  return abortRun({ ...state, step: { ...step, end: event.end } }).state;
}

/** A resumed run does not drain by itself, because the cluster may have changed since the confirmation. */
function advanceMoveBack(state: RunState, event: RunEvent): RunTransition {
  switch (event.type) {
    case 'moved back':
      return event.ticket === state.ticket
        ? endMoveBack(withoutEmptied(state, event.uncordoned), event.problem, event.recovery)
        : withoutEffects(state);
    case 'resumed':
      return endMoveBack(state, 'talos-tui ended');
    case 'paused':
      return endMoveBack(state, 'you stopped it');
    case 'disturbed':
      return endMoveBack(state, joinReasons(event.reasons));
    case 'chosen':
      return handleChoice(state, event);
    default:
      return withoutEffects(state);
  }
}

function handleEvent(state: RunState, event: RunEvent): RunTransition {
  switch (event.type) {
    case 'prepared':
      return isExpectedResponse(state, 'preparing', event) ? handlePrepared(state, event) : withoutEffects(state);
    case 'gate passed':
      return isExpectedResponse(state, 'between', event)
        ? goToNextPhase({ ...state, isGatePassed: true })
        : withoutEffects(state);
    case 'gate failed':
      return isExpectedResponse(state, 'between', event)
        ? haltForUser(
            withStorageWait(state, { isStalled: isAwaitingStorage(state) }),
            toUnkeyedReasons('check', [event.reason]),
          )
        : withoutEffects(state);
    case 'storage awaited':
    case 'storage whole':
      return handleStorageEvent(state, event);
    case 'storage improved':
      return withoutEffects(withHealedBlockers(state, event.reduced));
    case 'lease awaited':
      return withoutEffects({ ...state, awaitedLease: event.holder ?? undefined });
    case 'compared':
      return withoutEffects({ ...noteUntried(state, event.comparison), comparison: event.comparison });
    case 'diagnosed':
      return withoutEffects(withDiagnosed(state, event));
    case 'jobs awaited':
      return withoutEffects({ ...state, isAwaitingJobs: event.isWaiting });
    case 'pod watch':
      return withoutEffects({ ...state, podWatch: event.status });
    case 'cordon lifted':
    case 'moved back':
    case 'temporary changes':
    case 'availability':
      return withoutEffects(state);
    case 'cluster checked':
      return handleClusterChecked(state, event);
    case 'checked':
      return isExpectedResponse(state, 'checking', event) ? handleCheckResult(state, event) : withoutEffects(state);
    case 'confirmed':
      return isExpectedResponse(state, 'confirming', event) ? handleConfirmed(state, event) : withoutEffects(state);
    case 'chosen':
      return handleChoice(state, event);
    case 'trial over':
      return handleTrialOver(
        event.hasSlept && event.ticket === state.step?.ticket ? withMissedTrial(state) : state,
        event,
      );
    case 'trial changed':
      return handleTrialChanged(state, event);
    case 'disturbed':
      return handleDisturbed(state, event);
    case 'paused':
      return pauseRun(state, [{ key: 'paused', origin: 'user', node: null, text: 'paused by you' }]);
    case 'continued':
      return handleUnpaused(state);
    case 'resumed':
      return handleResumed(withMissedTrial(state));
    case 'observed':
      return advanceStep(withRollbackUncordoned(state, event), event);
    default:
      return advanceStep(state, event);
  }
}

/** A node whose pods were moved back is in use again once it is rolled back and uncordoned. */
const withRollbackUncordoned = (
  state: RunState,
  { address, observation, ticket }: RunEventOfType<'observed'>,
): RunState =>
  state.step?.action === 'rollback' && state.step.ticket === ticket && observation.cordoned === false
    ? withoutEmptied(state, [address])
    : state;

/** The run that holds the lease disturbs the cluster on purpose, and everything is checked after it. */
const handleDisturbed = (state: RunState, { reasons }: RunEventOfType<'disturbed'>): RunTransition =>
  isAwaitingLease(state) ? withoutEffects(state) : pauseRun(state, toReasons('cluster', reasons));

/** Whether the event responds to the latest request and concerns the current node. */
function isExpectedResponse(
  state: RunState,
  phase: RunState['phase'],
  event: { readonly ticket: number; readonly address?: string },
): boolean {
  const isHere = event.address === undefined || event.address === getCurrentStep(state)?.node.address;
  return state.phase === phase && event.ticket === state.ticket && isHere;
}

function handleStorageEvent(
  state: RunState,
  event: RunEventOfType<'storage awaited' | 'storage whole'>,
): RunTransition {
  if (!isAwaitingStorage(state) || event.ticket !== state.ticket) return withoutEffects(state);
  if (event.type === 'storage awaited') return withoutEffects(withStorageWait(state, { awaited: event.awaited }));
  // The wait before a repair does not check that the storage status is fresh, so `wasNodeDown` stays set.
  return goToNextPhase(state.storage?.isRepair ? state : withStorageWait(state, { wasNodeDown: false }), true);
}

function handleClusterChecked(
  state: RunState,
  { problems, isFinal, ticket }: RunEventOfType<'cluster checked'>,
): RunTransition {
  if (!isInFinalCheck(state) || ticket !== state.ticket) return withoutEffects(state);
  return (isFinal ? finishFinalCheck : withoutEffects)({ ...state, finalProblems: problems });
}

/** If Kubernetes was unreadable during planning, this check may be the first to find storage. The run then waits for it. */
function handleCheckResult(before: RunState, event: RunEventOfType<'checked'>): RunTransition {
  const state = {
    ...withCheckedRollback(withoutEmptied(before, event.uncordoned), event.needsInstall),
    plan: withoutOverrides(before.plan, event.endedOverrides ?? []),
    ...(event.baseline && { workloadBaseline: { ...before.workloadBaseline, ...event.baseline } }),
    ...(event.owners && { workloadOwners: { ...before.workloadOwners, ...event.owners } }),
    ...(event.network && { networkBaseline: { ...before.networkBaseline, ...event.network } }),
  };
  if (!event.isStorageFound || state.storage) return handleChecked(state, event);
  const wasNodeDown = state.nodes.some(({ starts }) => starts > 0);
  return goToNextPhase({ ...state, storage: { ...emptyStorageWait, wasNodeDown } });
}

/** An earlier etcd snapshot is kept, because a repeated preparation may only pull images and take no new snapshot. */
function handlePrepared(
  state: RunState,
  { problems, snapshot, snapshotProblem }: RunEventOfType<'prepared'>,
): RunTransition {
  const next = {
    ...state,
    snapshot: snapshot ?? state.snapshot,
    ...((snapshotProblem || state.snapshotProblem) && { snapshotProblem }),
  };
  return problems.length > 0
    ? haltForUser(next, toUnkeyedReasons('check', problems))
    : goToNextPhase({ ...next, isPrepared: true });
}

/** The trial was not kept in time, so the prompt is withdrawn and the node is observed again. */
function handleTrialOver(state: RunState, { ticket }: RunEventOfType<'trial over'>): RunTransition {
  const { step, phase } = state;
  if (step?.ticket !== ticket || step.action !== 'apply' || step.isTrialOver) return withoutEffects(state);
  const next = withUnansweredTrial({ ...state, step: { ...step, isTrialOver: true } });
  if (phase === 'failed') return withoutEffects(next);
  return resumeWatchingNode(phase === 'paused' ? { ...next, pauseWanted: state.reasons } : next);
}

/** The node's configuration no longer matches the prompt, so the node is observed again. */
function handleTrialChanged(state: RunState, { ticket }: RunEventOfType<'trial changed'>): RunTransition {
  if (state.step?.ticket !== ticket) return withoutEffects(state);
  if (state.phase === 'paused') return resumeWatchingNode({ ...state, pauseWanted: state.reasons });
  return state.phase === 'confirming' ? resumeWatchingNode(withUnansweredTrial(state)) : withoutEffects(state);
}

function pauseRun(state: RunState, reasons: readonly StopReason[]): RunTransition {
  const disturbances = listUnrequested(reasons);
  // There is no step left to hold back, and the final check reports any problems.
  if (isInFinalCheck(state)) return withoutEffects(state);
  switch (state.phase) {
    case 'failed':
    case 'ended':
      return withoutEffects(state);
    case 'paused':
      return withoutEffects({
        ...state,
        reasons: mergeReasons(state.reasons, reasons),
        disturbances: mergeReasons(state.disturbances, disturbances),
      });
    case 'working':
      return withoutEffects({
        ...state,
        pauseWanted: mergeReasons(state.pauseWanted ?? [], reasons),
        disturbances: mergeReasons(getStepDisturbances(state), disturbances),
      });
    default:
      return haltForUser(state, reasons);
  }
}

function handleUnpaused(state: RunState): RunTransition {
  if (state.phase === 'working') return withoutEffects({ ...state, pauseWanted: null });
  return state.phase === 'paused' ? goToNextPhase(state) : withoutEffects(state);
}

/**
 * Resumes a run in a new process: repeats unanswered requests and watches any step that may have started. A paused run
 * stays paused.
 */
function handleResumed(state: RunState): RunTransition {
  const turn = getCurrentStep(state);
  const { step, phase } = state;
  if (phase === 'paused' || !turn) return withoutEffects(state);
  if (phase !== 'working' && phase !== 'failed') return goToNextPhase(state);
  if (!step) return withoutEffects(state);
  const about = { address: turn.node.address, ticket: step.ticket };
  return {
    state: withNodeState(state, { observation: null }),
    effects: [
      ...(step.end === null ? [{ type: 'attach' as const, ...about, action: step.action }] : []),
      { type: 'watch', ...about },
    ],
  };
}
