import { isEmptied, listNodesToUncordonFirst, planMoveBack } from '../../domain/run/move-back.ts';
import { describeUncordonFirst } from '../../domain/run/move-back-text.ts';
import type { RunPlanNode, RunState } from '../../domain/run/types.ts';
import { explainError } from '../../text/file-text.ts';
import type { EffectContext, EffectOfType } from './effect-context.ts';

/** @param stopped - the run as it was when the user confirmed the move */
export function movePodsBack(
  { tools: { handlers }, tasks, dispatch, reporter }: EffectContext,
  { ticket }: EffectOfType<'move back'>,
  stopped: RunState,
): void {
  const move = planMoveBack(stopped);
  if (!move) return;
  const from = move.from.map(({ node }) => node);
  const isNeeded = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  tasks.begin('question', isNeeded, async (signal) => {
    const { notify, done } = reporter(signal);
    const untouched = new Set(from.filter((node) => !isEmptied(stopped, node)).map(({ address }) => address));
    // A request that fails may still have set the cordon.
    function cordon(node: RunPlanNode): Promise<string | null> {
      untouched.delete(node.address);
      return handlers.setCordon(node, true, signal);
    }
    // All are cordoned first, so that no pod moves from one of them to the next.
    const steps = [
      ...move.uncordon.map((node) => () => handlers.setCordon(node, false, signal)),
      () => handlers.findMoveBlocker(move, signal),
      ...from.map((node) => () => cordon(node)),
      ...from.map((node) => () => handlers.evict(stopped.plan, node, notify, signal)),
    ];
    let problem: string | null = null;
    for (const step of steps) if (!signal.aborted) problem ??= await step().catch(explainError);
    done();
    if (!signal.aborted) dispatch({ type: 'moved back', ticket, problem, uncordoned: [...untouched] });
  });
}

/** Reads whether the nodes whose pods were moved back are still cordoned. If that is unknown, they are. */
export async function checkEmptiedNodes({ tools, state }: EffectContext, signal: AbortSignal) {
  const nodes = listNodesToUncordonFirst(state());
  const cordons = nodes.length === 0 ? [] : await tools.handlers.readCordons(nodes, signal).catch(() => []);
  return {
    blocked: nodes.filter((_, index) => cordons[index] !== false).map(describeUncordonFirst),
    uncordoned: nodes.filter((_, index) => cordons[index] === false).map(({ address }) => address),
  };
}
