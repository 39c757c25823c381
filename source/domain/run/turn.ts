import { isDrainedFor, type KubernetesUpgrade } from '../upgrade-k8s/images.ts';
import type { Turn } from './kinds/kind.ts';
import { actions, staysAway } from './kinds.ts';
import type { Advance, Condition, NodeState, RunEffect, RunPlan, RunState, RunTask, StorageWait } from './types.ts';

/** null if all steps are over. */
export function turnOf({ plan, nodes, at }: Pick<RunState, 'plan' | 'nodes' | 'at'>): Turn | null {
  const [node, own] = [plan.nodes[at], nodes[at]];
  return node && own ? { task: taskAt(plan, at), node, own } : null;
}

/** True if the run did everything planned. A run that skipped a step has only ended. */
export function isComplete({ outcome, nodes }: Pick<RunState, 'outcome' | 'nodes'>): boolean {
  return outcome === 'complete' && nodes.every(({ state }) => state === 'done');
}

/** True if it also left the cluster as well as it found it. */
export const hasSucceeded = (state: Pick<RunState, 'outcome' | 'nodes' | 'finalProblems'>): boolean =>
  isComplete(state) && !state.finalProblems?.length;

/** True after the last step, until the run has ended. */
export const isInFinalCheck = ({ phase, finalProblems }: RunState): boolean =>
  finalProblems !== undefined && phase !== 'ended';

/** What the step at this place does. */
export const taskAt = ({ task, nodes }: Pick<RunPlan, 'task' | 'nodes'>, at: number): RunTask =>
  nodes[at]?.task ?? task;

/** The upgrade of Kubernetes that a task is part of; null for any other task. */
export const upgradeIn = (task: RunTask): KubernetesUpgrade | null => (task.kind === 'apply' && task.upgrade) || null;

/** Whether the node is drained for its step. Whoever has cordoned it before has drained it, or does not want that. */
export const isDrainedNow = ({ plan, nodes, at }: Pick<RunState, 'plan' | 'nodes' | 'at'>): boolean =>
  isDrainedFor(upgradeIn(taskAt(plan, at))) && nodes[at]?.before?.cordoned === false;

/** No data can stay available if the run takes the whole cluster down. Older journals did not watch any shutdown. */
export function isStorageWatched({ plan, at, storage }: RunState): boolean {
  const task = taskAt(plan, at);
  const isLastRun = staysAway(task) && plan.nodes.some(({ confirmation }) => confirmation === 'cluster');
  return storage !== undefined && (task.kind !== 'shutdown' || plan.baseline !== undefined) && !isLastRun;
}

/** Whether the current action stops the node's pods, and so has to wait for the storage. */
export function needsWholeData(state: RunState): boolean {
  const { plan, at, action } = state;
  const isDrain = action === 'apply' && isDrainedFor(upgradeIn(taskAt(plan, at)));
  return isStorageWatched(state) && (actions[action].takesDown || isDrain);
}

export const isAwaitingStorage = ({ phase, isGatePassed, finalProblems }: RunState): boolean =>
  phase === 'between' && isGatePassed && finalProblems === undefined;

export const withStorage = (state: RunState, patch: Partial<StorageWait>): RunState =>
  state.storage ? { ...state, storage: { ...state.storage, ...patch } } : state;

/** A node that failed like this never went down. */
const stillUp: readonly Condition[] = ['untouched', 'installed, not rebooted', 'perhaps installed', 'staged'];

export const stay = (state: RunState): Advance => ({ state, effects: [] });

export function withOwn(state: RunState, patch: Partial<NodeState>): RunState {
  return {
    ...state,
    nodes: state.nodes.map((node, index) => (index === state.at ? { ...node, ...patch } : node)),
  };
}

/**
 * Starts what comes before the node's confirmation: preparation, soak and gate, the wait for the storage, then its check.
 *
 * @param isWaitOver - the wait has just ended; after a pause or a restart it is repeated
 */
export function proceed(state: RunState, isWaitOver = false): Advance {
  const turn = turnOf(state);
  if (!turn) return end(state, 'complete', []);
  const ticket = state.ticket + 1;
  const next = { ...withStorage(state, { awaited: [] }), ticket, asked: null, reasons: [], disturbances: [] };
  if (state.finalProblems) return { state: { ...next, phase: 'between' }, effects: [{ type: 'final check', ticket }] };
  if (!state.isPrepared) return { state: { ...next, phase: 'preparing' }, effects: [{ type: 'prepare', ticket }] };
  if (!state.isGatePassed) return { state: { ...next, phase: 'between' }, effects: [{ type: 'gate', ticket }] };
  if (!isWaitOver && needsWholeData(state)) {
    const isRepair = turn.own.state === 'failed' && !stillUp.includes(turn.own.condition);
    const waiting = withStorage({ ...next, phase: 'between' }, { isRepair });
    return { state: waiting, effects: [{ type: 'await storage', ticket }] };
  }
  const { action } = state;
  const check: RunEffect = { type: 'check', address: turn.node.address, action, ticket };
  return { state: { ...next, phase: 'checking' }, effects: [check] };
}

/** Waits for the user: with the choices for a failure if the node has failed, otherwise paused. */
export function halt(state: RunState, reasons: readonly string[], disturbances = reasons): Advance {
  const hasFailed = turnOf(state)?.own.state === 'failed';
  return stay({ ...state, phase: hasFailed ? 'failed' : 'paused', asked: null, reasons, disturbances });
}

/** Goes back to the node in progress, and judges it by a new look. Nothing is started. */
export function watchAgain(state: RunState, reasons: readonly string[] = []): Advance {
  const [turn, { step }] = [turnOf(state), state];
  if (!turn || !step) return stay(state);
  return {
    state: {
      ...withOwn(state, { state: 'working', seen: null }),
      phase: 'working',
      action: turn.task.kind,
      asked: null,
      reasons,
    },
    effects: [{ type: 'watch', address: turn.node.address, ticket: step.ticket }],
  };
}

/** What has disturbed the step in progress. A pause by the user does not explain why a node failed. */
export const disturbancesOfStep = ({ pauseWanted, disturbances }: RunState): readonly string[] =>
  pauseWanted ? disturbances : [];

/** Marks the current node as failed, in its present condition. A disturbance may be the reason. */
export function fail(state: RunState, reasons: readonly string[] = disturbancesOfStep(state)): RunState {
  return { ...withOwn(state, { state: 'failed' }), phase: 'failed', pauseWanted: null, reasons };
}

/** Moves on to the next step. A paused run stays paused. */
export function toNext(state: RunState, patch: Partial<NodeState>): Advance {
  const wasTouched = (turnOf(state)?.own.starts ?? 0) > 0;
  const next: RunState = {
    ...withStorage(withOwn(state, patch), { overridden: [] }),
    at: state.at + 1,
    step: null,
    action: taskAt(state.plan, state.at + 1).kind,
    isGatePassed: state.isGatePassed && !wasTouched,
    pauseWanted: null,
    ...(state.failedDrain && { failedDrain: undefined }),
  };
  if (!turnOf(next)) {
    const isCheckDue = next.plan.baseline !== undefined && next.nodes.some(({ starts }) => starts > 0);
    return isCheckDue ? proceed({ ...next, at: state.at, finalProblems: [] }) : end(next, 'complete', []);
  }
  const skipped = skippedBefore(next);
  if (state.pauseWanted || skipped.length > 0) {
    return halt(next, [...(state.pauseWanted ?? []), ...skipped], [...disturbancesOfStep(state), ...skipped]);
  }
  return state.phase === 'paused' ? stay(next) : proceed(next);
}

/** The step may need an earlier one of its node that was skipped, so the user decides. */
function skippedBefore({ plan, nodes, at }: RunState): readonly string[] {
  const node = plan.nodes[at];
  const last = plan.nodes.findLastIndex(({ address }, index) => index < at && address === node?.address);
  if (nodes[last]?.state !== 'skipped') return [];
  return [`the ${actions[taskAt(plan, last).kind].noun} of ${node?.name} was skipped`];
}

/** Ends the run with what the final check has found. */
export const finish = (state: RunState): Advance => end({ ...state, at: state.nodes.length }, 'complete', []);

export function end(state: RunState, outcome: NonNullable<RunState['outcome']>, reasons: readonly string[]): Advance {
  return report({ ...state, phase: 'ended', outcome, asked: null, pauseWanted: null, reasons });
}

export const report = (state: RunState): Advance => ({ state, effects: [{ type: 'report' }] });
