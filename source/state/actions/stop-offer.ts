import { withStopAnswer } from '../../domain/actions/stop-offer.ts';
import type { ActionState, StopOffer } from '../../domain/actions/types.ts';
import type { ActionRunner } from './actions.ts';

export function getOpenStopOffer(state: ActionState | null): StopOffer | undefined {
  return state?.progress[state.at]?.state === 'confirming' ? state.plan.steps[state.at]?.stopOffer : undefined;
}

/** Begins the drain again, with this answer. Returns the reason if that is refused. */
export function answerStopOffer(
  actions: Pick<ActionRunner, 'getState' | 'close' | 'begin'>,
  isStopped: boolean,
): string | null {
  const state = actions.getState();
  const offer = getOpenStopOffer(state);
  if (!state || !offer) return 'the question is no longer open';
  actions.close();
  return actions.begin(withStopAnswer(state.plan.request, offer, isStopped));
}
