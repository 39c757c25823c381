import type { CountsByRule, Violation } from './verdicts.ts';

// What scripts/explore.ts and its workers tell each other.

export interface SearchOrder {
  /** A worker takes the next seed that no other has begun. */
  readonly seeds: { readonly from: number; readonly count: number } | readonly number[];
  /** These have seeds of their own. */
  readonly task?: 'advice' | 'twins' | undefined;
  readonly story?: string | undefined;
  readonly minutes: number;
  readonly shrinks: boolean;
  readonly stopsAtFirst: boolean;
  readonly folder: string;
}

export interface SearchResult {
  readonly name: string;
  readonly task: string;
  readonly text: string;
  readonly violations: readonly Violation[];
  readonly counts: CountsByRule;
  readonly cpuS: number;
  readonly simulatedS: number;
}
