import { isQuoteOf } from '../../domain/problems/explain/explanation-log.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';

/** Removes the facts that quote the message which the log pane shows. */
export function leaveErrorToLog(explanation: ShownExplanation, message: string | null): ShownExplanation {
  if (message === null) return explanation;
  const facts = explanation.facts
    .map((fact) => (fact.keepsEnd ? { ...fact, items: fact.items.filter((text) => !isQuoteOf(text, message)) } : fact))
    .filter(({ items }) => items.length > 0);
  return { ...explanation, facts };
}
