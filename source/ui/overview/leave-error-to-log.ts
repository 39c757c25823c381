import { isQuoteOf } from '../../domain/problems/explain/explanation-log.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import type { ScreenLayout } from '../format/layout.ts';
import { countDecidingRows } from '../logs/deciding-lines.ts';
import { countExplanationRows } from './explanation-lines.ts';

interface FaultScreen {
  readonly explanation: ShownExplanation | null;
  readonly layout: ScreenLayout;
}

/** Removes the facts that quote the log pane's deciding line, and gives their rows to the log. */
export function leaveErrorToLog(screen: FaultScreen, message: string | null, columns: number): FaultScreen {
  const { explanation: whole, layout } = screen;
  if (!whole || !layout.explanation || message === null) return screen;
  const facts = whole.facts
    .map((fact) => (fact.keepsEnd ? { ...fact, items: fact.items.filter((text) => !isQuoteOf(text, message)) } : fact))
    .filter(({ items }) => items.length > 0);
  const explanation = { ...whole, facts };
  const rows = countExplanationRows(explanation, columns);
  const freed = countExplanationRows(whole, columns) - rows;
  // The log has a title.
  const lacking = countDecidingRows(message, columns) + 1 - layout.log;
  const moved = Math.max(0, Math.min(freed, Math.max(lacking, layout.explanation - rows)));
  return { explanation, layout: { ...layout, explanation: layout.explanation - moved, log: layout.log + moved } };
}
