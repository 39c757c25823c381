import { decide } from '../../source/domain/comparison/clock.ts';
import type { Assessment, Comparison, RunFinding } from '../../source/domain/comparison/findings.ts';

/** What a wait makes of an assessment at its first look. */
export const toComparison = (assessment: Assessment, date = 0): Comparison =>
  decide(assessment, { date, patienceMs: 300_000 }, null).comparison;

export const toDifferences = (findings: readonly RunFinding[] = [], date = 0) =>
  toComparison({ workloads: null, findings }, date).differences;
