import type { Explanation } from '../../domain/answer/explanation.ts';
import { quotesSettingValue } from '../../domain/doctor/leads/error-settings.ts';
import { defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { planFix } from '../doctor/fix.ts';

export function planExplainedFix(screen: Screen): string | (() => void) {
  const explanation = screen.explanation();
  if (!explanation) return 'nothing is wrong';
  const fix = explanation.problem.remedy?.fix;
  if (!fix) return 'only you can do this: see “what now”';
  return planFix(screen, fix, explanation.host ? [explanation.host] : []);
}

/** What the copy key takes from a problem: its command, or else the setting that its error names. */
export function findTextToCopy({
  problem,
}: Explanation): { readonly kind: 'command' | 'setting'; readonly text: string } | null {
  const run = problem.remedy?.run;
  if (run) return { kind: 'command', text: run };
  const setting = problem.evidence.find((item) => !item.hasSettings && quotesSettingValue(item));
  return setting ? { kind: 'setting', text: setting.text } : null;
}

export const fixProblemBinding: KeyBinding = {
  name: 'fix-problem',
  keys: ['f'],
  yields: true,
  focus: ['table'],
  footer: null,
  description: 'repair the problem; shows the checks and asks first',
  searchNames: ['fix', 'repair'],
  ...defineKeyAction(planExplainedFix),
};
