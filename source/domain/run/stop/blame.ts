import { hasReachedTarget } from '../choices/choice-rules.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState, StopDiagnosis } from '../types.ts';
import { listFaults } from '../undo/go-back.ts';
import { getGoBackVersion } from '../undo/go-back-text.ts';
import { isApiLost } from './root-cause.ts';

/** What is at fault for a stop. The headline and the order of the choices follow from it. */
export type Blame =
  /** The doctor has found a cause that undoing the run's change cannot cure. */
  | 'elsewhere'
  /** Kubernetes cannot be read on the old nodes either, so the last comparison proves nothing. */
  | 'unknown'
  /** A cause elsewhere has ended, and may explain all the damage that is left. */
  | 'recovering'
  /** The new system did not boot, or something that worked fails since nodes run it. */
  | 'version'
  /** Nothing speaks against the new version: the step itself has failed, or was held up. */
  | 'step';

/** What the doctor has found at this stop. */
export type StopFindings = Pick<StopDiagnosis, 'cause' | 'hadUnrelatedCause'>;

function hasFallenBack(state: RunState): boolean {
  const turn = getCurrentStep(state);
  return turn?.nodeState.condition === 'rolled back' && !hasReachedTarget(turn);
}

export function findBlame(state: RunState, { cause, hadUnrelatedCause }: StopFindings): Blame {
  if (cause?.isUnrelated) return 'elsewhere';
  if (hasFallenBack(state)) return 'version';
  if (!cause && isApiLost(state)) return 'unknown';
  if (hadUnrelatedCause) return 'recovering';
  const hasBrokenSomething = listFaults(state).length > 0 && getGoBackVersion(state) !== null;
  return hasBrokenSomething ? 'version' : 'step';
}
