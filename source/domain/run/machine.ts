import { checked, confirmed, listAvailableChoices } from './choices.ts';
import { kinds } from './kinds.ts';
import { describeRunLeftovers } from './left-running.ts';
import { withoutOverrides, withReducedStorageBlockers } from './overrides.ts';
import { advanceStep, stopWaiting } from './step.ts';
import {
  disturbancesOfStep,
  end,
  finish,
  getCurrentStep,
  halt,
  isAwaitingStorage,
  isInFinalCheck,
  proceed,
  report,
  stay,
  taskAt,
  toNext,
  watchAgain,
  withOwn,
  withStorage,
} from './turn.ts';
import type { Advance, Choice, NodeState, RunEvent, RunEventOfType, RunPlan, RunState, StorageWait } from './types.ts';

/** A choice that is not currently offered is ignored. */
function choose(state: RunState, { address, choice }: RunEventOfType<'chosen'>): Advance {
  const turn = getCurrentStep(state);
  if (!turn || turn.node.address !== address || !listAvailableChoices(state).includes(choice)) return stay(state);
  switch (choice) {
    case 'retry':
      return proceed({
        ...state,
        action: turn.task.kind,
        ...(state.failedDrain && { failedDrain: undefined }),
      });
    case 'reboot':
    case 'rollback':
    case 'keep':
      return proceed({ ...state, action: choice });
    case 'revert':
      return watchAgain(state.step ? { ...state, step: { ...state.step, isRevertChosen: true } } : state);
    case 'stop waiting':
      return isInFinalCheck(state) ? finish(state) : stopWaiting(state);
    case 'override': {
      if (state.phase === 'failed' && state.failedDrain)
        return proceed({ ...state, failedDrain: { ...state.failedDrain, isOverridden: true } });
      const { overridden = [], awaited = [] } = state.storage ?? {};
      return proceed(withStorage(state, { overridden: [...overridden, ...awaited] }), true);
    }
    case 'skip':
      return toNext(state, { state: 'skipped' });
    case 'abort':
      return end(state, 'aborted', describeRunLeftovers(state));
    default:
      return withStep(state, choice);
  }
}

/** These choices concern an existing step. None of them starts talosctl. */
function withStep(state: RunState, choice: Extract<Choice, 'watch' | 'uncordon' | 'end talosctl'>): Advance {
  const [turn, { step }] = [getCurrentStep(state), state];
  if (!turn || !step) return stay(state);
  const about = { address: turn.node.address, ticket: step.ticket };
  if (choice === 'end talosctl') return { state, effects: [{ type: 'end step', ...about }] };
  return {
    state: { ...withOwn(state, { state: 'working', seen: null }), phase: 'working', reasons: [] },
    effects: [...(choice === 'uncordon' ? [{ type: 'uncordon' as const, ...about }] : []), { type: 'watch', ...about }],
  };
}

const untouched: NodeState = {
  state: 'waiting',
  starts: 0,
  confirmations: 0,
  condition: 'untouched',
  reasons: [],
  before: null,
  seen: null,
  installed: 'no',
  isTalosctlLeft: false,
};

const noWait: StorageWait = { awaited: [], overridden: [], wasNodeDown: false, isRepair: false };

/** Returns the state and effects of a run before its first event. */
export function begin(plan: RunPlan): Advance {
  const isPrepared = plan.nodes.every((node, at) => {
    const task = taskAt(plan, at);
    return !kinds[task.kind].needsPreparation(task, node);
  });
  return proceed({
    plan,
    phase: 'preparing',
    at: 0,
    nodes: plan.nodes.map(() => untouched),
    action: taskAt(plan, 0).kind,
    step: null,
    asked: null,
    snapshot: null,
    ticket: 0,
    isPrepared,
    isGatePassed: true,
    ...(plan.storage && { storage: noWait }),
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
export function advance(state: RunState, event: RunEvent): Advance {
  if (state.phase === 'ended') return event.type === 'resumed' ? report(state) : stay(state);
  switch (event.type) {
    case 'prepared':
      return isExpectedResponse(state, 'preparing', event) ? prepared(state, event) : stay(state);
    case 'gate passed':
      return isExpectedResponse(state, 'between', event) ? proceed({ ...state, isGatePassed: true }) : stay(state);
    case 'gate failed':
      return isExpectedResponse(state, 'between', event) ? halt(state, [event.reason]) : stay(state);
    case 'storage awaited':
    case 'storage whole':
      return storageRead(state, event);
    case 'storage improved':
      return stay(withReducedStorageBlockers(state, event.reduced));
    case 'cluster checked':
      return clusterChecked(state, event);
    case 'checked':
      return isExpectedResponse(state, 'checking', event) ? afterCheck(state, event) : stay(state);
    case 'confirmed':
      return isExpectedResponse(state, 'confirming', event) ? confirmed(state, event) : stay(state);
    case 'chosen':
      return choose(state, event);
    case 'trial over':
      return trialOver(state, event);
    case 'trial changed':
      return trialChanged(state, event);
    case 'disturbed':
      return pause(state, event.reasons, event.reasons);
    case 'paused':
      return pause(state, ['paused by you'], []);
    case 'continued':
      return continued(state);
    case 'resumed':
      return resumed(state);
    default:
      return advanceStep(state, event);
  }
}

/** Whether the event responds to the latest request and concerns the current node. */
function isExpectedResponse(
  state: RunState,
  phase: RunState['phase'],
  event: { readonly ticket: number; readonly address?: string },
): boolean {
  const isHere = event.address === undefined || event.address === getCurrentStep(state)?.node.address;
  return state.phase === phase && event.ticket === state.ticket && isHere;
}

function storageRead(state: RunState, event: RunEventOfType<'storage awaited' | 'storage whole'>): Advance {
  if (!isAwaitingStorage(state) || event.ticket !== state.ticket) return stay(state);
  if (event.type === 'storage awaited') return stay(withStorage(state, { awaited: event.awaited }));
  // The wait before a repair accepts any storage status, so it does not clear `wasNodeDown`.
  return proceed(state.storage?.isRepair ? state : withStorage(state, { wasNodeDown: false }), true);
}

function clusterChecked(state: RunState, { problems, isFinal, ticket }: RunEventOfType<'cluster checked'>): Advance {
  if (!isInFinalCheck(state) || ticket !== state.ticket) return stay(state);
  return (isFinal ? finish : stay)({ ...state, finalProblems: problems });
}

/** If Kubernetes was unreadable during planning, the run discovers storage here and must wait for it first. */
function afterCheck(before: RunState, event: RunEventOfType<'checked'>): Advance {
  const state = { ...before, plan: withoutOverrides(before.plan, event.endedOverrides ?? []) };
  if (!event.isStorageFound || state.storage) return checked(state, event);
  const wasNodeDown = state.nodes.some(({ starts }) => starts > 0);
  return proceed({ ...state, storage: { ...noWait, wasNodeDown } });
}

/** An earlier snapshot is kept, because pulling the images again may not produce a new one. */
function prepared(state: RunState, { problems, snapshot }: RunEventOfType<'prepared'>): Advance {
  const next = { ...state, snapshot: snapshot ?? state.snapshot };
  return problems.length > 0 ? halt(next, problems) : proceed({ ...next, isPrepared: true });
}

/** The trial was not kept in time, so the prompt is withdrawn and the node is observed again. */
function trialOver(state: RunState, { ticket }: RunEventOfType<'trial over'>): Advance {
  const { step, phase } = state;
  if (step?.ticket !== ticket || step.action !== 'apply' || step.isTrialOver) return stay(state);
  const next = { ...state, step: { ...step, isTrialOver: true } };
  if (phase === 'failed') return stay(next);
  return watchAgain(phase === 'paused' ? { ...next, pauseWanted: state.reasons } : next);
}

/** The node's configuration no longer matches the prompt, so the node is observed again. */
function trialChanged(state: RunState, { ticket }: RunEventOfType<'trial changed'>): Advance {
  if (state.step?.ticket !== ticket) return stay(state);
  if (state.phase === 'paused') return watchAgain({ ...state, pauseWanted: state.reasons });
  return state.phase === 'confirming' ? watchAgain(state) : stay(state);
}

/** `disturbances` is the subset of `reasons` that the user did not request. */
function pause(state: RunState, reasons: readonly string[], disturbances: readonly string[]): Advance {
  // There is no step left to hold back, and the final check reports any problems.
  if (isInFinalCheck(state)) return stay(state);
  switch (state.phase) {
    case 'failed':
    case 'ended':
      return stay(state);
    case 'paused':
      return stay({
        ...state,
        reasons: union(state.reasons, reasons),
        disturbances: union(state.disturbances, disturbances),
      });
    case 'working':
      return stay({
        ...state,
        pauseWanted: union(state.pauseWanted ?? [], reasons),
        disturbances: union(disturbancesOfStep(state), disturbances),
      });
    default:
      return halt(state, reasons, disturbances);
  }
}

const union = (some: readonly string[], others: readonly string[]): readonly string[] => [
  ...new Set([...some, ...others]),
];

function continued(state: RunState): Advance {
  if (state.phase === 'working') return stay({ ...state, pauseWanted: null });
  return state.phase === 'paused' ? proceed(state) : stay(state);
}

/** Repeats open requests, watches a step that may have been started, and leaves a waiting run waiting. */
function resumed(state: RunState): Advance {
  const [turn, { step, phase }] = [getCurrentStep(state), state];
  if (phase === 'paused' || !turn) return stay(state);
  if (phase !== 'working' && phase !== 'failed') return proceed(state);
  if (!step) return stay(state);
  const about = { address: turn.node.address, ticket: step.ticket };
  return {
    state: withOwn(state, { seen: null }),
    effects: [
      ...(step.end === null ? [{ type: 'attach' as const, ...about, action: step.action }] : []),
      { type: 'watch', ...about },
    ],
  };
}
