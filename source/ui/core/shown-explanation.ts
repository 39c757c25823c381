import type { Explanation } from '../../domain/problems/explain/explanation.ts';
import type { ShownAdvice } from '../../state/advice.ts';

/** An explanation, with the steps of its remedy that their guards allow now. */
export interface ShownExplanation extends Explanation {
  readonly advice: ShownAdvice;
}
