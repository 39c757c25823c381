import { displayWidth, truncate } from '../../text/width.ts';

export interface ShortDescription {
  readonly text: string;
  readonly isWhole: boolean;
  readonly hasReason: boolean;
}

/**
 * Returns the longest form of a key's description that fits. Each description starts with a clause that can stand
 * alone.
 */
export function shortenDescription(description: string, reason: string | null, columns: number): ShortDescription {
  const clauses = [...description.matchAll(/[;:,] | \(/g)].filter(
    // A list is not cut at its commas, because half of it would read as the whole list.
    ({ 0: separator, index }) => separator !== ', ' || /^, (?:or|so|then|if|with) /.test(description.slice(index)),
  );
  const texts = [description, ...clauses.map(({ index }) => description.slice(0, index)).reverse()];
  const forms = texts.map((text, index) => ({ text, isWhole: index === 0, hasReason: false }));
  const withReason =
    reason === null
      ? []
      : forms.map((form) => ({ ...form, text: `${form.text} (not now: ${reason})`, hasReason: true }));
  const fitting = [...withReason, ...forms].find(({ text }) => displayWidth(text) <= columns);
  return fitting ?? { text: truncate(description, columns), isWhole: false, hasReason: false };
}
