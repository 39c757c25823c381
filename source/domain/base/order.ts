/** The first collator takes 10 ms to make, which most commands can spare. */
let naturalCollator: Intl.Collator | undefined;

/** Natural order puts worker-9 before worker-10. */
export function compareNames(a: string, b: string): number {
  naturalCollator ??= new Intl.Collator('en', { numeric: true });
  return naturalCollator.compare(a, b);
}

/**
 * Sorts items by key, keeping the order of equal ones. Items without a key (null) come last in either direction,
 * because users rarely look for unknown values.
 */
export function sortByKey<T, K>(
  items: readonly T[],
  getKey: (item: T) => K | null,
  compare: (a: K, b: K) => number,
  descending: boolean,
): readonly T[] {
  const known: { readonly item: T; readonly key: K }[] = [];
  const unknown: T[] = [];
  for (const item of items) {
    const key = getKey(item);
    if (key === null) unknown.push(item);
    else known.push({ item, key });
  }
  known.sort((a, b) => (descending ? compare(b.key, a.key) : compare(a.key, b.key)));
  return [...known.map(({ item }) => item), ...unknown];
}

export const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Keeps one item for each key: the last one, in the place of the first. */
export const keepLastByKey = <T>(items: readonly T[], getKey: (item: T) => unknown): T[] => [
  ...new Map(items.map((item) => [getKey(item), item])).values(),
];
