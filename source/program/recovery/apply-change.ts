import type { ActionRequest, ActionState } from '../../domain/actions/types.ts';
import type { CheckedChange } from '../../domain/recovery/guide.ts';
import { abortableDelay } from '../../state/pause.ts';
import { getActionPhase, waitForActionPhase } from '../actions/wait-for-phase.ts';
import type { RecoveryContext } from './recovery-context.ts';

/** Reports what a step is waiting for, since a restart takes minutes. Returns a function that stops it. */
function startProgressReports({ actions, guide }: RecoveryContext): () => void {
  let lastText = '';
  return actions.subscribe(() => {
    const state = actions.getState();
    const text = state?.progress[0]?.text ?? '';
    if (text === lastText || !['working', 'watching'].includes(getActionPhase(state) ?? '')) return;
    lastText = text;
    if (text !== '') guide.progress(text);
  });
}

/** A request is retried while the control plane is still starting. */
const maxAttempts = 60;
const retryDelayMs = 2000;

/** Returns null if the step is blocked, and says why. */
async function toCheckedChange(work: RecoveryContext, pending: ActionState): Promise<CheckedChange | null> {
  const { setup, guide, warnings } = work;
  const [step] = pending.plan.steps;
  if (!step || getActionPhase(pending) === 'failed') {
    const text = pending.progress[0]?.text ?? null;
    await guide.notify('blocked', step?.blocked.join('; ') || (text ?? 'it cannot be done'));
    return null;
  }
  const command = step.command ? setup.commandLines.formatPlanned(step.command) : step.instead;
  const change = {
    title: pending.plan.title,
    word: step.word,
    does: step.does,
    commands: command === null ? [] : [command],
    warnings: [...step.warnings, ...warnings],
  };
  return { change, identity: step.machine?.identity ?? null, args: step.command?.command ?? [] };
}

async function beginChange({ guide, actions }: RecoveryContext, request: ActionRequest): Promise<boolean> {
  const refusal = actions.begin(request);
  if (refusal !== null) await guide.notify('refused', refusal);
  return refusal === null;
}

/** Checks a step without running it. Returns null if it is blocked. */
export async function checkChange(work: RecoveryContext, request: ActionRequest): Promise<CheckedChange | null> {
  if (!(await beginChange(work, request))) return null;
  const checked = await toCheckedChange(work, await waitForActionPhase(work.actions, 'confirming', 'failed'));
  work.actions.close();
  return checked;
}

/** Checks a step, and runs it if `approve` resolves with true. Returns whether it succeeded. */
export async function applyChange(
  work: RecoveryContext,
  request: ActionRequest,
  approve: (checked: CheckedChange) => Promise<boolean>,
): Promise<boolean> {
  const { guide, actions } = work;
  if (!(await beginChange(work, request))) return false;
  let isConfirmed = false;
  for (let tries = 1; ;) {
    const pending = await waitForActionPhase(actions, 'confirming', 'failed');
    const checked = await toCheckedChange(work, pending);
    if (!checked || !(isConfirmed || (await approve(checked)))) {
      actions.close();
      return false;
    }
    // If the step's check is out of date by now, the confirmation fails and the loop checks again.
    isConfirmed = actions.confirm(pending.ticket, pending.plan.steps[0]?.word ?? '');
    if (!isConfirmed) continue;
    const stopReporting = startProgressReports(work);
    const ended = await waitForActionPhase(actions, 'done', 'failed');
    stopReporting();
    const isDone = getActionPhase(ended) === 'done';
    const outcome = isDone ? 'done' : 'failed';
    if (isDone || ended.progress[0]?.refusal !== 'too-early' || tries === maxAttempts) {
      await guide.notify(outcome, ended.progress[0]?.text ?? outcome);
      actions.close();
      return isDone;
    }
    tries += 1;
    await abortableDelay(retryDelayMs);
    actions.retry();
  }
}

/**
 * Checks a step and runs it once the user has confirmed. Returns whether it succeeded.
 * @param subject - names the step in the status text, e.g. "the restore on ryzen"
 */
export function confirmAndApplyChange(
  work: RecoveryContext,
  request: ActionRequest,
  subject?: string,
): Promise<boolean> {
  if (subject) work.guide.setActivity(`checking ${subject}`);
  return applyChange(work, request, async ({ change }) => {
    await work.guide.confirmChange(change);
    if (subject) work.guide.setActivity(`working on ${subject}`);
    return true;
  });
}
