import {
  holdsOwnCordon,
  isClosedToPods,
  isReadyAfterReboot,
  shouldUncordonOnQuit,
} from '../../domain/run/drain/own-cordon.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay, runWithTimeout } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';

type CordonContext = Pick<EffectContext, 'tools' | 'state' | 'dispatch'>;

const pollIntervalMs = 1000;
/** A quit waits this long for the node's taint, and then as long for the API. */
const quitWaitMs = 8000;

/** The drain would take such a cordon for its own, and lift it. Returns the reason not to start, or null. */
export async function findOtherCordon({ tools, state }: CordonContext, signal: AbortSignal): Promise<string | null> {
  const isCordoned = holdsOwnCordon(state()) && (await tools.handlers.isCordonedByOther(state(), signal));
  return isCordoned ? `${getCurrentStep(state())?.node.name} has been cordoned by somebody else` : null;
}

/** Lifts the cordon of the current step once, so that a later one is left alone. Returns the problem, or null. */
export async function liftOwnCordon(
  { tools, state, dispatch }: CordonContext,
  signal: AbortSignal,
): Promise<string | null> {
  const { step } = state();
  const turn = getCurrentStep(state());
  // A cordon that an administrator set before the step is left in place.
  if (!step || !turn || step.isCordonLifted || turn.nodeState.before?.cordoned === true) return null;
  const problem = await tools.handlers.setCordon(turn.node, false, signal).catch(explainError);
  if (problem === null) dispatch({ type: 'cordon lifted', address: turn.node.address, ticket: step.ticket });
  return problem;
}

function pause({ tools, state }: CordonContext, signal: AbortSignal): Promise<void> {
  return abortableDelay(state().phase === 'working' ? pollIntervalMs : tools.limits.observeFailed, signal);
}

async function waitUntilDownOrBack(context: CordonContext, signal: AbortSignal): Promise<void> {
  const { tools, state } = context;
  const node = getCurrentStep(state())?.node;
  while (node && !signal.aborted && !isReadyAfterReboot(state())) {
    if (isClosedToPods(await tools.handlers.readTaints(node, signal))) return;
    await pause(context, signal);
  }
}

/** Call it once the step has started. If the API refuses until the node is healthy, the state machine reports that. */
export function liftCordonWhenDown(context: EffectContext): void {
  const { tasks, state, tools } = context;
  const { step } = state();
  const isNeeded = (run: RunState): boolean => holdsOwnCordon(run) && run.step?.ticket === step?.ticket;
  if (!step?.isStarted || !isNeeded(state())) return;
  tasks.begin('lift cordon', isNeeded, async (signal) => {
    await waitUntilDownOrBack(context, signal);
    for (let delayMs = pollIntervalMs; !signal.aborted; delayMs = Math.min(2 * delayMs, tools.limits.quiet)) {
      if ((await liftOwnCordon(context, signal)) === null) return;
      await abortableDelay(delayMs, signal);
    }
  });
}

/** Call it when all other work of the run has stopped. */
export async function liftCordonOnQuit(context: CordonContext): Promise<void> {
  if (!shouldUncordonOnQuit(context.state())) return;
  const withinLimit = (work: (context: CordonContext, signal: AbortSignal) => Promise<unknown>) =>
    runWithTimeout(quitWaitMs, new AbortController().signal, (signal) => work(context, signal).then(() => ({})));
  if (context.state().step?.isStarted) await withinLimit(waitUntilDownOrBack);
  await withinLimit(liftOwnCordon);
}
