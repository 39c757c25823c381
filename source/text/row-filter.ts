/**
 * Tests a row by its text in lower case. Words that it must have are also sought in `remarks`, but an excluded word is
 * not: `!healthy` must not hide a node whose kubelet "is not healthy".
 */
export type RowFilter = (text: string, remarks?: string) => boolean;

/** `!healthy` leaves "unhealthy" rows, so only the start of a word counts. */
export function hasWordStart(text: string, word: string): boolean {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    if (!/^\p{L}{2}/u.test(text.slice(at - 1, at + 1))) return true;
  }
  return false;
}

const splitAlternatives = (word: string): readonly string[] =>
  word === '|' ? [word] : word.split('|').filter(Boolean);

/** As in k9s, `a|b` takes either, and `!a` or `! a` excludes. The words are returned in lower case. */
export function splitFilterWords(filter: string) {
  const words = filter.toLowerCase().match(/!\s*\S*|\S+/g) ?? [];
  return {
    /** One word of each group must be found. */
    wanted: words.filter((word) => !word.startsWith('!')).map(splitAlternatives),
    excluded: words.flatMap((word) => (word.startsWith('!') ? splitAlternatives(word.slice(1).trim()) : [])),
  };
}

/** Returns null if the filter keeps every row. */
export function parseRowFilter(filter: string): RowFilter | null {
  const { wanted, excluded } = splitFilterWords(filter);
  if (wanted.length + excluded.length === 0) return null;
  return (text, remarks = '') =>
    wanted.every((choices) => choices.some((choice) => text.includes(choice) || remarks.includes(choice))) &&
    !excluded.some((word) => hasWordStart(text, word));
}
