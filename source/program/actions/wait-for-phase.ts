import type { ActionState } from '../../domain/actions/types.ts';
import { waitForState } from '../../state/pause.ts';
import type { ActionsSource } from '../../ui/core/data-sources.ts';

export const getActionPhase = (state: ActionState | null) => state?.progress[0]?.state ?? null;

/** Resolves once the action's only step is in one of these phases. */
export function waitForActionPhase(
  actions: ActionsSource,
  ...phases: readonly (string | null)[]
): Promise<ActionState> {
  return waitForState(
    actions,
    (state) => state !== null && phases.includes(getActionPhase(state)),
  ) as Promise<ActionState>;
}
