import type { LogField, LogView } from '../core/log-view.ts';
import { createTextField } from '../input/text-field.ts';

const maxHistoryLength = 50;

export function addToFieldHistory(history: LogView['history'], { kind, state }: LogField): LogView['history'] {
  if (state.text.trim() === '') return history;
  return { ...history, [kind]: [...new Set([state.text, ...(history[kind] ?? [])])].slice(0, maxHistoryLength) };
}

/** Returns the field with an older (-1) or newer (1) text, or null at the end. The newest is what the user was typing. */
export function recallFieldText(history: LogView['history'], field: LogField, step: 1 | -1): LogField | null {
  const { text } = field.state;
  const earlier = history[field.kind] ?? [];
  const draft = earlier.includes(text) ? (field.draft ?? text) : text;
  const texts = [...new Set([draft, ...earlier])];
  const recalled = texts[texts.indexOf(text) - step];
  return recalled === undefined ? null : { ...field, draft, state: createTextField(recalled) };
}
