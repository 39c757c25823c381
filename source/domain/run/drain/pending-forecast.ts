import { type Interruption, listInterruptions } from '../../forecast/interruptions.ts';
import { getCallTraits } from '../machine/progress.ts';
import type { RunState } from '../types.ts';
import { isDrainedByTalos } from './drain-first.ts';

/** What the step that waits for its confirmation will interrupt, or null if there is no forecast. */
export function listPendingInterruptions({ action, pendingConfirmation }: RunState): readonly Interruption[] | null {
  if (!pendingConfirmation?.before.forecast) return null;
  const { command } = pendingConfirmation;
  const { forecast, isDrainedFirst } = pendingConfirmation.before;
  if (isDrainedByTalos({ action, command }) || (action === 'rollback' && isDrainedFirst))
    return listInterruptions(forecast, 'owned', isDrainedFirst === true);
  const isDrained = isDrainedFirst || getCallTraits({ action, command }).isDrained;
  return listInterruptions(forecast, isDrained ? 'all' : 'none', isDrainedFirst === true);
}
