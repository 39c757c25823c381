import { getCurrentStep } from '../../../domain/run/machine/transitions.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import { isNodeSettling } from '../../../domain/run/preflight/early-check.ts';
import type { RunState } from '../../../domain/run/types.ts';
import { selectNodes } from '../../selectors.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { type Comparer, maxSteadyWaitMs } from './comparer.ts';
import type { EarlyCheck } from './early-check.ts';
import { type ObserverMemory, observeRunNode } from './observe.ts';
import { createWipeObserver } from './observe-wipe.ts';
import type { PodWatch } from './pod-watch.ts';

export function createObserveHandlers(
  options: HandlerOptions,
  { watch, comparer, early }: { readonly watch: PodWatch; readonly comparer: Comparer; readonly early: EarlyCheck },
): Pick<EffectHandlers, 'observe' | 'getLastObservationTime'> {
  const memory: ObserverMemory = {};
  const observeWipe = createWipeObserver(options);
  /** How long the node itself took to read. The last observation begins that much before the steady time ends. */
  let leadMs = 0;

  /** Whether the node is well, and its steady time is far from over. */
  function isOnlyWaiting(run: RunState): boolean {
    const { before, observation } = getCurrentStep(run)?.nodeState ?? {};
    const leftMs = (comparer.steadyEndsAt ?? 0) - options.now();
    return leftMs > 2 * maxSteadyWaitMs && !before?.configuration && !!observation && isNodeSettling(run, observation);
  }

  return {
    async observe(run, planned, signal) {
      const known = selectNodes(options.cluster.getState().nodes);
      const state = withCurrentAddresses(run, known);
      const node = withCurrentAddress(planned, known);
      const begunAt = options.now();
      const isWaiting = isOnlyWaiting(state);
      const seen = await observeRunNode(options, state, node, memory, signal, isWaiting);
      const own = { ...seen, ...(await observeWipe(state, node.address, seen, signal)) };
      const observation = await watch.complete(state, node, own, signal);
      if (!isWaiting) leadMs = Math.min(maxSteadyWaitMs, options.now() - begunAt);
      const verified = await comparer.verify(state, observation, signal, isWaiting);
      if (!signal.aborted) early.noteObservation(state, verified, comparer.steadyEndsAt);
      return verified;
    },
    getLastObservationTime: () => (comparer.steadyEndsAt === null ? null : comparer.steadyEndsAt - leadMs),
  };
}
