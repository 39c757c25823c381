import { expect } from 'vitest';
import { type StopReason, toUnkeyedReasons } from '../../source/domain/run/stop/reasons.ts';

export const byCheck = (...texts: string[]): readonly StopReason[] => toUnkeyedReasons('check', texts);

export const disturbedBy = (...texts: string[]) =>
  ({ type: 'disturbed', reasons: texts.map((text) => ({ key: null, node: null, text })) }) as const;

/** Matches a run's reasons by their texts. */
export const saying = (...texts: unknown[]) => texts.map((text) => expect.objectContaining({ text }));
