import { expect } from 'vitest';
import { type StopReason, toReasons } from '../../source/domain/run/stop/reasons.ts';

export const byCheck = (...texts: string[]): readonly StopReason[] => toReasons('check', texts);

/** Matches a run's reasons by their texts. */
export const saying = (...texts: unknown[]) => texts.map((text) => expect.objectContaining({ text }));
