import type { ActionState } from '../../domain/actions/types.ts';
import type { ActionsSource } from '../../ui/core/data-sources.ts';

export const phaseOf = (state: ActionState | null) => state?.progress[0]?.state ?? null;

/** Resolves once the only step is in one of these phases. */
export function whenIn(actions: ActionsSource, ...phases: readonly (string | null)[]): Promise<ActionState> {
  return new Promise((resolve) => {
    const look = (): void => {
      const state = actions.getState();
      if (state === null || !phases.includes(phaseOf(state))) return;
      unsubscribe();
      resolve(state);
    };
    const unsubscribe = actions.subscribe(look);
    look();
  });
}
