import { getCallTraits } from '../../domain/run/machine/progress.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { getNextQuorumRound, getStopOpportunity, type QuorumRound } from '../../domain/run/preflight/etcd.ts';
import { abortableDelay } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';
import type { QuorumCheckResult } from './effect-handlers.ts';
import { failuresBeforeStop, findServerAndDataBlockers, isStepOver, readQuorum } from './guards.ts';
import type { LeaseKeeper } from './lease-keeper.ts';
import type { StepTarget } from './step-process.ts';

// talosctl 1.13.0 to 1.13.6 installs, drains and reboots in one call, so our checks can only race it. The last good
// replica stops it at once; anything else must show twice, and counts only if some etcd member responds.

/** Once a stop is requested, talosctl's progress is checked this often for a safe moment to stop it. */
const stopPollIntervalMs = 100;

/**
 * Returns two checks that find a reason to stop a running talosctl. Quorum has its own, so that slow reads of anything
 * else cannot delay it. Failed reads stop nothing while no member responds: this computer may be the one that is cut off.
 */
function createStopChecks(context: EffectContext, target: StepTarget, isDrained: boolean, signal: AbortSignal) {
  const { now } = context.tools;
  let round: QuorumRound = 'first';
  let members: Promise<QuorumCheckResult> | undefined;
  let failures = 0;

  async function findQuorumLoss(): Promise<string | null> {
    const startedAt = now();
    members = readQuorum(context, target, signal, round);
    const { blocker, hasResponse } = await members;
    const next = getNextQuorumRound(round, hasResponse && blocker !== null, now() - startedAt);
    if (next === null) return blocker;
    round = next;
    return null;
  }

  async function findOtherOutage(): Promise<string | null> {
    const [server, data] = await findServerAndDataBlockers(context, target, isDrained, signal);
    if (data?.certainty === 'certain') return data.reason;
    const damage = data?.certainty === 'likely' ? data.reason : null;
    const reason = server !== null && (await members)?.hasResponse ? server : damage;
    failures = reason === null ? 0 : failures + 1;
    return failures >= failuresBeforeStop ? reason : null;
  }

  return [findQuorumLoss, findOtherOutage] as const;
}

/** Repeats the checks until the node reboots, and stops talosctl if quorum, the API or data is at risk. */
export async function watchRunningStep(
  context: EffectContext,
  lease: LeaseKeeper,
  { target, isDrained }: { target: StepTarget; isDrained: boolean },
  signal: AbortSignal,
): Promise<void> {
  if (target.step.command.parts && !getCallTraits(target.step).isDrained) return;
  const { tools, state, stepHandler, dispatch, showMessage } = context;
  let isStopped = false;

  /** @param isUrgent - does not wait for the installer: the drain after it may be too short to catch, and its cordon would alarm another run */
  function getStoppability(isUrgent = false) {
    if (isStopped || isStepOver(state(), target, signal) || stepHandler.followed()?.isInstallation) return 'no';
    const followed = stepHandler.followed();
    const isEmpty = getCurrentStep(state())?.nodeState.before?.isDrainedFirst === true;
    return getStopOpportunity(followed?.ticket === target.step.ticket ? followed.reported : null, isEmpty || isUrgent);
  }

  async function stopWhen(
    findReason: () => Promise<string | null>,
    intervalMs: number,
    isUrgent: boolean,
  ): Promise<void> {
    let reason: string | null = null;
    while (reason === null && getStoppability() !== 'no') {
      await abortableDelay(intervalMs, signal);
      if (getStoppability() !== 'no') reason = await findReason();
    }
    while (getStoppability(isUrgent) === 'later') await abortableDelay(stopPollIntervalMs, signal);
    if (getStoppability(isUrgent) !== 'now') return;
    isStopped = true;
    const text = `talosctl was stopped before the reboot: ${reason}`;
    dispatch({ type: 'disturbed', reasons: [{ key: 'talosctl stopped', node: null, text }] });
    const problem = await stepHandler.end(target);
    if (problem !== null && !signal.aborted) showMessage(problem);
  }

  const [findQuorumLoss, findOtherOutage] = createStopChecks(context, target, isDrained, signal);
  await Promise.all([
    stopWhen(findQuorumLoss, tools.limits.members, true),
    stopWhen(findOtherOutage, tools.limits.members, false),
    stopWhen(() => lease.findRival(signal), tools.limits.members / 5, true),
  ]);
}
