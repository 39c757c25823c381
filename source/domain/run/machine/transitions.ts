import { listDecisiveDifferences } from '../../comparison/findings.ts';
import { type KubernetesUpgrade, shouldDrainForStep } from '../../upgrade-k8s/images.ts';
import { holdsOwnCordon } from '../drain/own-cordon.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { infoByAction, isDownAfterTask } from '../kinds.ts';
import { joinReasons, type StopReason, toJudgeReasons, toUnkeyedReasons } from '../stop/reasons.ts';
import type {
  NodeCondition,
  RunEffect,
  RunNodeState,
  RunPlan,
  RunState,
  RunTask,
  RunTransition,
  StorageWaitState,
} from '../types.ts';
import { isMovingBack, withoutGoBack } from '../undo/undo-state.ts';
import { mayAwaitFirstBoot } from './installation.ts';

/** Returns null once all steps are over. */
export function getCurrentStep({ plan, nodes, at }: Pick<RunState, 'plan' | 'nodes' | 'at'>): CurrentStep | null {
  const node = plan.nodes[at];
  const nodeState = nodes[at];
  return node && nodeState ? { task: getTaskAt(plan, at), node, nodeState } : null;
}

/** A run that skipped a step has ended but is not complete. */
export function isRunComplete({ outcome, nodes }: Pick<RunState, 'outcome' | 'nodes'>): boolean {
  return outcome === 'complete' && nodes.every(({ state }) => state === 'done');
}

/** Whether the run is complete and left the cluster as healthy as it found it. */
export const hasRunSucceeded = (state: Pick<RunState, 'outcome' | 'nodes' | 'finalProblems'>): boolean =>
  isRunComplete(state) && !state.finalProblems?.length;

export const isStopped = ({ phase }: Pick<RunState, 'phase'>): boolean => phase === 'failed' || phase === 'paused';

/** The final check lasts from the end of the last step until the run has ended. */
export const isInFinalCheck = ({ phase, finalProblems }: RunState): boolean =>
  finalProblems !== undefined && phase !== 'ended';

export const getTaskAt = ({ task, nodes }: Pick<RunPlan, 'task' | 'nodes'>, at: number): RunTask =>
  nodes[at]?.task ?? task;

/** Returns the Kubernetes upgrade that the task is part of, or null for any other task. */
export const getKubeUpgrade = (task: RunTask): KubernetesUpgrade | null =>
  (task.kind === 'apply' && task.upgrade) || null;

/** A node that is not registered has no pods. */
export const shouldDrainForKubelet = ({ plan, nodes, at }: Pick<RunState, 'plan' | 'nodes' | 'at'>): boolean =>
  shouldDrainForStep(getKubeUpgrade(getTaskAt(plan, at))) && typeof nodes[at]?.before?.cordoned === 'boolean';

/**
 * Storage is not watched if the run takes the whole cluster down, or for a shutdown from an older journal (no
 * baseline).
 */
export function isStorageWatched({ plan, at, storage }: RunState): boolean {
  const task = getTaskAt(plan, at);
  const isLastRun = isDownAfterTask(task) && plan.nodes.some(({ confirmation }) => confirmation === 'cluster');
  return storage !== undefined && (task.kind !== 'shutdown' || plan.baseline !== undefined) && !isLastRun;
}

/** An action that stops the node's pods has to wait for the storage first. */
export function shouldAwaitStorage(state: RunState): boolean {
  const { plan, at, action } = state;
  const isDrain = action === 'apply' && shouldDrainForStep(getKubeUpgrade(getTaskAt(plan, at)));
  return isStorageWatched(state) && (infoByAction[action].takesDown || isDrain);
}

export const isAwaitingStorage = (state: RunState): boolean =>
  state.phase === 'between' && state.isGatePassed && state.finalProblems === undefined && !isMovingBack(state);

/** The run has returned to a verified node for its rollback, which has not been started. The node is still `done`. */
export const isBackAtVerifiedNode = (state: RunState): boolean =>
  state.step === null && state.action === 'rollback' && getCurrentStep(state)?.nodeState.condition === 'upgraded';

export const isAwaitingRollback = (state: RunState, at: number): boolean =>
  at === state.at && state.phase !== 'ended' && isBackAtVerifiedNode(state);

/** Whether the run's next action mends or undoes what it has done to the current node. */
const isRepairing = (state: RunState): boolean =>
  getCurrentStep(state)?.nodeState.state === 'failed' || isBackAtVerifiedNode(state);

export const withStorageWait = (state: RunState, patch: Partial<StorageWaitState>): RunState =>
  state.storage ? { ...state, storage: { ...state.storage, ...patch } } : state;

/** A node that failed in one of these conditions never went down. */
const stillUpConditions: readonly NodeCondition[] = [
  'untouched',
  'installed, not rebooted',
  'perhaps installed',
  'staged',
];

export const withoutEffects = (state: RunState): RunTransition => ({ state, effects: [] });

export function withNodeState(state: RunState, patch: Partial<RunNodeState>): RunState {
  return {
    ...state,
    nodes: state.nodes.map((node, index) => (index === state.at ? { ...node, ...patch } : node)),
  };
}

/**
 * Starts the next phase before a node's confirmation: preparation, soak and gate, storage wait, and then the check.
 * @param isWaitOver - true if the storage wait has just ended; after a pause or a restart, the wait is repeated
 */
export function goToNextPhase(state: RunState, isWaitOver = false): RunTransition {
  const turn = getCurrentStep(state);
  if (!turn) return endRun(state, 'complete', []);
  const ticket = state.ticket + 1;
  const next = {
    ...withStorageWait(state, { awaited: [], isStalled: undefined }),
    ticket,
    pendingConfirmation: null,
    reasons: [],
    // A trial is kept before the pause that a disturbance has asked for.
    disturbances: getStepDisturbances(state),
  };
  if (state.finalProblems) return { state: { ...next, phase: 'between' }, effects: [{ type: 'final check', ticket }] };
  if (!state.isPrepared) return { state: { ...next, phase: 'preparing' }, effects: [{ type: 'prepare', ticket }] };
  if (!state.isGatePassed) return { state: { ...next, phase: 'between' }, effects: [{ type: 'gate', ticket }] };
  if (!isWaitOver && shouldAwaitStorage(state)) {
    const isRepair = isRepairing(state) && !stillUpConditions.includes(turn.nodeState.condition);
    const waiting = withStorageWait({ ...next, phase: 'between' }, { isRepair });
    return { state: waiting, effects: [{ type: 'await storage', ticket }] };
  }
  const { action } = state;
  const check: RunEffect = { type: 'check', address: turn.node.address, action, ticket };
  return { state: { ...next, phase: 'checking' }, effects: [check] };
}

export const listUnrequested = (reasons: readonly StopReason[]): readonly StopReason[] =>
  reasons.filter(({ origin }) => origin !== 'user');

/** Why a command may not start: what the event says, unless the comparison has refused it. */
export const toRefusals = (
  { comparison }: RunState,
  texts: readonly string[],
  isByJudge = false,
): readonly StopReason[] =>
  isByJudge ? toJudgeReasons(listDecisiveDifferences(comparison)) : toUnkeyedReasons('check', texts);

/** Waits for the user, in the phase `failed` during a repair and `paused` otherwise. */
export function haltForUser(state: RunState, reasons: readonly StopReason[]): RunTransition {
  const disturbances = listUnrequested(reasons);
  const phase = isRepairing(state) ? 'failed' : 'paused';
  const turn = getCurrentStep(state);
  const { step } = state;
  return {
    state: { ...state, phase, pendingConfirmation: null, reasons, disturbances },
    // Anybody's reboot finishes such an upgrade, and a cordoned node may become fit, so what is known of the node must not grow old.
    effects:
      phase === 'failed' && step && turn && (mayAwaitFirstBoot(turn) || holdsOwnCordon(state))
        ? [{ type: 'watch', address: turn.node.address, ticket: step.ticket }]
        : [],
  };
}

/** Returns to the node in progress and reassesses it from a new observation. No command is started. */
export function resumeWatchingNode(state: RunState, reasons: readonly StopReason[] = []): RunTransition {
  const turn = getCurrentStep(state);
  const { step } = state;
  if (!turn || !step) return withoutEffects(state);
  return {
    state: {
      ...withNodeState(state, { state: 'working', observation: null }),
      phase: 'working',
      action: turn.task.kind,
      pendingConfirmation: null,
      reasons,
    },
    effects: [{ type: 'watch', address: turn.node.address, ticket: step.ticket }],
  };
}

/** Only disturbances are returned, because a pause by the user does not explain why a node failed. */
export const getStepDisturbances = ({ pauseWanted, disturbances }: RunState): readonly StopReason[] =>
  pauseWanted ? disturbances : [];

/** Whether the action is the reboot that the run has held back. The node is not broken, so this is no urgent repair. */
export const isFinishingUpgrade = ({ action, step }: RunState): boolean =>
  action === 'reboot' && (step?.withheldReboot ?? step?.prior.step?.withheldReboot) !== undefined;

/** What has happened to another node since the confirmation keeps this one up. A repair does not wait for other nodes. */
export function findStartDisturbance(state: RunState): string | null {
  const isPlanned = state.action === getCurrentStep(state)?.task.kind && state.action !== 'apply';
  return ((isPlanned || isFinishingUpgrade(state)) && joinReasons(getStepDisturbances(state))) || null;
}

/** The node keeps its present condition. By default, the step's disturbances are given as the reasons. */
export function failCurrentNode(
  state: RunState,
  reasons: readonly StopReason[] = getStepDisturbances(state),
): RunState {
  const marked = isBackAtVerifiedNode(state) ? state : withNodeState(state, { state: 'failed' });
  return { ...marked, phase: 'failed', pauseWanted: null, reasons };
}

/** Finishes the current step and moves on to the next. A paused run stays paused. */
export function moveToNextStep(state: RunState, patch: Partial<RunNodeState>): RunTransition {
  const wasTouched = (getCurrentStep(state)?.nodeState.starts ?? 0) > 0;
  // After the rollback of an earlier node, the next ones may have had their turn.
  const open = state.nodes.findIndex(
    (nodeState, index) => index > state.at && nodeState.state !== 'done' && nodeState.state !== 'skipped',
  );
  const at = open < 0 ? state.nodes.length : open;
  const next: RunState = {
    ...withStorageWait(withNodeState(withoutGoBack(state), patch), { overridden: [] }),
    at,
    step: null,
    action: getTaskAt(state.plan, at).kind,
    isGatePassed: state.isGatePassed && !wasTouched,
    pauseWanted: null,
    ...(state.failedDrain && { failedDrain: undefined }),
  };
  if (!getCurrentStep(next)) {
    const isCheckDue = next.plan.baseline !== undefined && next.nodes.some(({ starts }) => starts > 0);
    return isCheckDue ? goToNextPhase({ ...next, at: state.at, finalProblems: [] }) : endRun(next, 'complete', []);
  }
  const skipped = toUnkeyedReasons('check', describeSkippedStep(next));
  if (state.pauseWanted || skipped.length > 0) {
    return haltForUser(next, [...(state.pauseWanted ?? []), ...skipped]);
  }
  return state.phase === 'paused' ? withoutEffects(next) : goToNextPhase(next);
}

/** A step may depend on an earlier step of its node. If that was skipped, the user decides how to continue. */
function describeSkippedStep({ plan, nodes, at }: RunState): readonly string[] {
  const node = plan.nodes[at];
  const last = plan.nodes.findLastIndex(({ address }, index) => index < at && address === node?.address);
  if (nodes[last]?.state !== 'skipped') return [];
  return [`the ${infoByAction[getTaskAt(plan, last).kind].noun} of ${node?.name} was skipped`];
}

export const finishFinalCheck = (state: RunState): RunTransition =>
  endRun({ ...state, at: state.nodes.length }, 'complete', []);

export function endRun(
  state: RunState,
  outcome: NonNullable<RunState['outcome']>,
  reasons: readonly StopReason[],
): RunTransition {
  return withReportEffect({ ...state, phase: 'ended', outcome, pendingConfirmation: null, pauseWanted: null, reasons });
}

export const withReportEffect = (state: RunState): RunTransition => ({ state, effects: [{ type: 'report' }] });
