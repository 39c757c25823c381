import type { LogPattern } from './pattern-table.ts';

export const patternOrders = ['newest', 'frequent', 'rarest'] as const;

export type PatternOrder = (typeof patternOrders)[number];

const getMessage = ({ id }: LogPattern): string => id.split(': ', 1)[0] ?? id;

/** `newest` goes by a pattern's first line, so a message that has always repeated stays at the end. */
export function sortPatterns(patterns: readonly LogPattern[], order: PatternOrder): readonly LogPattern[] {
  if (order === 'newest') return patterns.toSorted((a, b) => b.firstAt - a.firstAt);
  if (order === 'frequent') return patterns.toSorted((a, b) => b.count - a.count || b.level - a.level);
  // A message that is rare in itself goes before a rare cause of a common message.
  return [...Map.groupBy(patterns, getMessage).values()]
    .flatMap((causes) => {
      const total = causes.reduce((sum, { count }) => sum + count, 0);
      return causes.map((pattern) => ({ pattern, total }));
    })
    .sort(
      ({ pattern: a, total }, { pattern: b, total: other }) =>
        a.count - b.count || b.level - a.level || total - other || b.lastAt - a.lastAt,
    )
    .map(({ pattern }) => pattern);
}
