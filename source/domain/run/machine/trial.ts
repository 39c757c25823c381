import { getTrialSeconds } from '../../apply/change.ts';
import type { ConfigReplacement, NodeCondition, NodeObservation, RunAction, RunState } from '../types.ts';
import { isSuccessfulExit } from '../verify/health.ts';
import { getCurrentStep, getKubeUpgrade } from './transitions.ts';

/** In these node conditions the trial is over, so the configuration no longer reverts automatically. */
const trialEndedConditions: readonly NodeCondition[] = [
  'configured',
  'not as planned',
  'reverted',
  'on trial, without an end',
];

/** A trial may be active even if talosctl failed, because the new configuration may have cut its connection. */
function isTrialPossiblyActive({ step, nodes, at }: RunState): boolean {
  if (!step || step.end === null || step.isTrialOver) return false;
  const { condition } = nodes[at] ?? {};
  if (condition !== undefined && trialEndedConditions.includes(condition)) return false;
  return isSuccessfulExit(step.end) || condition === 'does not answer' || condition === 'on trial';
}

/** For a run that was closed or asleep. Every new image is unready at first, so only a failure that was seen counts against it. */
export function withMissedTrial(state: RunState): RunState {
  const { step } = state;
  const turn = getCurrentStep(state);
  if (turn?.nodeState.before?.configuration?.method !== 'trial' || step?.action !== 'apply' || step.isTrialOver)
    return state;
  const { observation, state: status } = turn.nodeState;
  const hasFailed = status === 'failed' || observation?.answers === false || observation?.causes?.length;
  return hasFailed ? state : { ...state, step: { ...step, missedTrial: 'away' } };
}

/** They are saved because they explain a trial that reverts although its node has passed. */
export function withKeepBlockers(state: RunState, keepBlockers: readonly string[]): RunState {
  const { step, action } = state;
  return step && action === 'keep' ? { ...state, step: { ...step, keepBlockers } } : state;
}

/** For a trial that ends. Its node has passed every check if the user is being asked to keep it. */
export function withUnansweredTrial(state: RunState): RunState {
  const { step, phase, action } = state;
  const isAsking = phase === 'confirming' && action === 'keep';
  return step && isAsking ? { ...state, step: { ...step, missedTrial: step.missedTrial ?? 'unanswered' } } : state;
}

/**
 * Returns the latest time at which the trial reverts, in ms, or null if no trial is active.
 * @param appliedAt - when talosctl applied the configuration or was found to be gone, in ms, or null if unknown
 */
export function getTrialDeadline(state: RunState, appliedAt: number | null): number | null {
  const { task, nodeState } = getCurrentStep(state) ?? {};
  const isTrial = nodeState?.before?.configuration?.method === 'trial';
  if (task?.kind !== 'apply' || appliedAt === null || !isTrial || state.step?.action !== 'apply') return null;
  return isTrialPossiblyActive(state)
    ? appliedAt + getTrialSeconds(task.trial, nodeState.before.configuration.pods) * 1000
    : null;
}

export function describeTrialCountdown(state: RunState, remainingMs: number): string {
  const { node, nodeState, task } = getCurrentStep(state) ?? {};
  const name = node?.name ?? 'the node';
  const seconds = Math.max(0, Math.ceil(remainingMs / 1000));
  if (seconds === 0) return `The trial on ${name} is over: its previous configuration comes back.`;
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  if (nodeState?.condition === 'does not answer') {
    const through =
      nodeState.observation?.through === undefined ? '' : ` through the endpoint ${nodeState.observation.through}`;
    return `${name} does not respond${through}. Its configuration reverts automatically in ${clock}.`;
  }
  const unless = task && getKubeUpgrade(task) ? 'unless it is healthy' : 'unless you keep it';
  const end = state.step?.isRevertChosen ? 'as you chose' : unless;
  return `The new configuration of ${name} reverts in ${clock}, ${end}.`;
}

/**
 * Whether somebody else has ended the trial, by applying another configuration or writing this one to the disk, so that
 * it no longer reverts. Returns null if the configuration cannot be read.
 */
export function isTrialEndedExternally(
  { from, to }: ConfigReplacement,
  now: NodeObservation['configuration'],
): boolean | null {
  if (!now || now.active === null) return null;
  return now.active !== to || (now.disk ?? from) !== from;
}

/**
 * Blocks a command that would overwrite a change made by somebody else since the node was checked. `now` is undefined
 * if the configuration cannot be read, which also blocks.
 */
export function findConfigChangeBlocker(
  action: RunAction,
  { from, to }: ConfigReplacement,
  now: NodeObservation['configuration'],
): string | null {
  if (now?.isForbidden) return 'the talosconfig’s role may not read its configuration';
  if (!now || now.active === null) return 'its configuration cannot be read';
  const { active, disk } = now;
  const known = action === 'apply' ? [from] : [from, to];
  const isKnown = [active, disk ?? active].every((digest) => known.includes(digest));
  if (!isKnown) return 'somebody else has changed its configuration since it was checked';
  return action === 'keep' && active !== to ? 'the new configuration is no longer active' : null;
}
