import type { ActionRequest, ActionState } from '../../domain/actions/types.ts';
import { abortableDelay } from '../../state/pause.ts';
import { getActionPhase, whenIn } from '../actions/when-in.ts';
import { shownCommand } from '../shown-command.ts';
import type { RecoveryWork } from './work.ts';

/** Reports what a step is waiting for, since a restart takes minutes. Returns a function that stops it. */
function startProgressReports({ actions, guide }: RecoveryWork): () => void {
  let lastText = '';
  return actions.subscribe(() => {
    const state = actions.getState();
    const text = state?.progress[0]?.words ?? '';
    if (text === lastText || !['working', 'watching'].includes(getActionPhase(state) ?? '')) return;
    lastText = text;
    if (text !== '') guide.progress(text);
  });
}

/** A request is retried while the control plane is still starting. */
const maxAttempts = 60;
const againMs = 2000;

/** Shows a step's command and risks, and asks for the typed confirmation. Returns false if it is blocked. */
async function agree({ setup, guide, warnings }: RecoveryWork, pending: ActionState): Promise<boolean> {
  const [step] = pending.plan.steps;
  if (!step || getActionPhase(pending) === 'failed') {
    const text = pending.progress[0]?.words ?? null;
    await guide.notify('blocked', step?.blocked.join('; ') || (text ?? 'it cannot be done'));
    return false;
  }
  await guide.confirmChange({
    title: pending.plan.title,
    word: step.word,
    does: step.does,
    command: step.command ? shownCommand(step.command, setup.transport.identity) : step.instead,
    warnings: [...step.warnings, ...warnings],
  });
  return true;
}

/** Checks a step and runs it once the user has confirmed. Returns whether it succeeded. */
export async function change(work: RecoveryWork, request: ActionRequest): Promise<boolean> {
  const { guide, actions } = work;
  const refusal = actions.begin(request);
  if (refusal !== null) {
    await guide.notify('refused', refusal);
    return false;
  }
  let isAgreed = false;
  for (let tries = 1; ; ) {
    const pending = await whenIn(actions, 'confirming', 'failed');
    if ((!isAgreed || getActionPhase(pending) === 'failed') && !(await agree(work, pending))) {
      actions.close();
      return false;
    }
    // If the check has gone stale by now, it is repeated.
    isAgreed = actions.confirm(pending.ticket, pending.plan.steps[0]?.word ?? '');
    if (!isAgreed) continue;
    const stopTelling = startProgressReports(work);
    const ended = await whenIn(actions, 'done', 'failed');
    stopTelling();
    const isDone = getActionPhase(ended) === 'done';
    const outcome = isDone ? 'done' : 'failed';
    if (isDone || ended.progress[0]?.refusal !== 'too-early' || tries === maxAttempts) {
      await guide.notify(outcome, ended.progress[0]?.words ?? outcome);
      actions.close();
      return isDone;
    }
    tries += 1;
    await abortableDelay(againMs);
    actions.retry();
  }
}
