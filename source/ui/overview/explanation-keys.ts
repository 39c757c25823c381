import { quotesSettingValue } from '../../domain/doctor/leads/error-settings.ts';
import { explainNothingToDo } from '../../state/cluster-answer.ts';
import { defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import { planFix } from '../doctor/fix.ts';

export function planExplainedFix(screen: Screen): string | (() => void) {
  const explanation = screen.explanation();
  return explanation ? planFix(screen, explanation.advice) : explainNothingToDo(screen.cluster(), 'repair');
}

/** What the copy key takes from a problem: its command, or else the setting that its error names. */
export function findTextToCopy({
  problem,
  advice,
}: ShownExplanation): { readonly kind: 'command' | 'setting'; readonly text: string } | null {
  if (advice.commands.length > 0) return { kind: 'command', text: advice.commands.join('\n') };
  const setting = problem.evidence.find((item) => !item.hasSettings && quotesSettingValue(item));
  return setting ? { kind: 'setting', text: setting.text } : null;
}

export const fixProblemBinding: KeyBinding = {
  name: 'fix-problem',
  keys: ['f'],
  focus: ['table'],
  footer: null,
  description: 'repair the problem; shows the checks and asks first',
  searchNames: ['fix', 'repair'],
  ...defineKeyAction(planExplainedFix),
};
