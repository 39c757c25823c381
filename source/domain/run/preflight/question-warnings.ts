import { isWarningSeen, type KeyedWarning, type WarningKey } from '../../preflight/warning-keys.ts';
import type { PendingConfirmation } from '../types.ts';

type QuestionWarnings = Pick<PendingConfirmation, 'warnings' | 'folded'>;

/** The fields of a question that has these warnings. Two checks may report the same thing, which is shown once. */
export const toQuestionWarnings = (all: readonly KeyedWarning[]): QuestionWarnings => ({
  warnings: [...new Set(all.map(({ text }) => text))],
  ...(all.length > 0 && { folded: all }),
});

/** Each warning of a question, with the keys of everything that its line stands for. */
export function listKeyedWarnings({ warnings, folded = [] }: QuestionWarnings): readonly KeyedWarning[] {
  const byText = Map.groupBy(folded, ({ text }) => text);
  return warnings.map((text) => ({ text, keys: (byText.get(text) ?? []).flatMap(({ keys }) => keys) }));
}

export const withWarnings = (question: PendingConfirmation, more: readonly KeyedWarning[]): PendingConfirmation => ({
  ...question,
  ...toQuestionWarnings([...listKeyedWarnings(question), ...more]),
});

export const listWarningKeys = (question: QuestionWarnings): readonly WarningKey[] =>
  listKeyedWarnings(question).flatMap(({ keys }) => keys);

export const findUnseenWarning = (question: QuestionWarnings, seen: readonly WarningKey[]): KeyedWarning | undefined =>
  listKeyedWarnings(question).find((warning) => !isWarningSeen(warning, seen));
