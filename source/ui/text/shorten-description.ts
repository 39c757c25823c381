import { displayWidth, truncate } from '../../text/width.ts';

/**
 * Returns the longest form of a key's description that fits. Each description starts with a clause that can stand
 * alone.
 */
export function shortenDescription(description: string, reason: string | null, columns: number): string {
  const clauses = [...description.matchAll(/[;:,] | \(/g)].filter(
    // A list is not cut at its commas, because half of it would read as the whole list.
    ({ 0: separator, index }) => separator !== ', ' || /^, (?:or|so|then|if|with) /.test(description.slice(index)),
  );
  const forms = [description, ...clauses.map(({ index }) => description.slice(0, index)).reverse()];
  const withReason = reason === null ? [] : forms.map((form) => `${form} (not now: ${reason})`);
  return [...withReason, ...forms].find((form) => displayWidth(form) <= columns) ?? truncate(description, columns);
}
