import { trialWith } from '../apply/change.ts';
import { isCodeZero } from './health.ts';
import { turnOf, upgradeIn } from './turn.ts';
import type { Action, Condition, Observation, Replacement, RunState } from './types.ts';

/** Nothing reverts by itself any more. */
const decided: readonly Condition[] = ['configured', 'not as planned', 'reverted', 'on trial, without an end'];

/** Whether the node may have taken the configuration: what cuts it off may also cut off talosctl. */
function mayBeOn({ step, nodes, at }: RunState): boolean {
  if (!step || step.end === null || step.isTrialOver) return false;
  const { condition } = nodes[at] ?? {};
  if (condition !== undefined && decided.includes(condition)) return false;
  return isCodeZero(step.end) || condition === 'does not answer' || condition === 'on trial';
}

/**
 * When the configuration on trial reverts at the latest, in ms; null if none is on trial.
 *
 * @param appliedAt - when talosctl had applied it, or was found gone, in ms; null if unknown
 */
export function trialEndOf(state: RunState, appliedAt: number | null): number | null {
  const { task, own } = turnOf(state) ?? {};
  const isTrial = own?.before?.configuration?.method === 'trial';
  if (task?.kind !== 'apply' || appliedAt === null || !isTrial || state.step?.action !== 'apply') return null;
  return mayBeOn(state) ? appliedAt + trialWith(task.trial, own.before.configuration.pods) * 1000 : null;
}

/** @param left - until it reverts, in ms */
export function trialWords(state: RunState, left: number): string {
  const { node, own, task } = turnOf(state) ?? {};
  const name = node?.name ?? 'the node';
  const seconds = Math.max(0, Math.ceil(left / 1000));
  if (seconds === 0) return `The trial on ${name} is over: its previous configuration comes back.`;
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  if (own?.condition === 'does not answer') {
    const through = own.seen?.through === undefined ? '' : ` through the endpoint ${own.seen.through}`;
    return `${name} does not respond${through}. Its configuration reverts automatically in ${clock}.`;
  }
  const unless = task && upgradeIn(task) ? 'unless it is healthy' : 'unless you keep it';
  const end = state.step?.isRevertChosen ? 'as you chose' : unless;
  return `The new configuration of ${name} is on trial. It reverts in ${clock}, ${end}.`;
}

/**
 * Whether somebody else has ended a trial, which then no longer reverts: by another configuration, or by writing this one to the disk.
 *
 * @returns null if that cannot be read
 */
export function isTrialChanged({ from, to }: Replacement, now: Observation['configuration']): boolean | null {
  if (!now || now.active === null) return null;
  return now.active !== to || (now.disk ?? from) !== from;
}

/**
 * Why a command about a configuration must not start: somebody else has changed the node since it was checked, and would lose that. null:
 * nobody has.
 *
 * @param now - undefined: it cannot be read
 */
export function whyOtherConfiguration(
  action: Action,
  { from, to }: Replacement,
  now: Observation['configuration'],
): string | null {
  if (!now || now.active === null) return 'its configuration cannot be read';
  const { active, disk } = now;
  const known = action === 'apply' ? [from] : [from, to];
  const isKnown = [active, disk ?? active].every((digest) => known.includes(digest));
  if (!isKnown) return 'somebody else has changed its configuration since it was checked';
  return action === 'keep' && active !== to ? 'the new configuration is no longer active' : null;
}
