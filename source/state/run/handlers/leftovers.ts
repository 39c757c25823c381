import { getLastValue } from '../../../domain/base/loaded.ts';
import {
  findTemporaryChanges,
  hasTemporaryChanges,
  withChanges,
  withoutChanges,
} from '../../../domain/drain/temporary-changes.ts';
import { getCurrentStep } from '../../../domain/run/machine/transitions.ts';
import { defaultActionTimings } from '../../actions/options.ts';
import { TemporaryChangeKeeper } from '../../drain/change-keeper.ts';
import { abortableDelay } from '../../pause.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { getNodeObjectName } from './cordon.ts';

export function createLeftoverHandlers(options: HandlerOptions): Pick<EffectHandlers, 'undoChanges' | 'undoLeftovers'> {
  const undoChanges: EffectHandlers['undoChanges'] = async (record, changes, signal) => {
    const problem = await new TemporaryChangeKeeper(options, record, null).undo(signal, changes);
    // Each ReplicaSet now deletes a pod, and until then a drain would take that one for a spare replica.
    if (changes.pods.length > 0) await abortableDelay(defaultActionTimings.evict, signal);
    return problem;
  };
  return {
    undoChanges,
    async undoLeftovers(run, record, signal) {
      const { placement } = getLastValue(options.surveyStore.getState().cluster.kubernetes) ?? {};
      const all = withChanges(record.get(), findTemporaryChanges(placement));
      const step = getCurrentStep(run);
      const drained =
        step?.nodeState.before?.isDrainedFirst && options.moves.isEnabled && getNodeObjectName(options, step.node);
      const takenOver = all.pods.filter((pod) =>
        placement?.pods.some(({ name, node }) => name === pod.name && node === drained),
      );
      const left = withoutChanges(all, { pods: takenOver });
      return hasTemporaryChanges(left) ? undoChanges(record, left, signal) : null;
    },
  };
}
