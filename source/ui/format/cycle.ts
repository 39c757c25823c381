/** Returns the neighbour of an item. The first item follows the last, and also one that is not in the list. */
export const nextInCycle = <T>(all: readonly T[], current: T, direction: 1 | -1 = 1): T =>
  all[(all.indexOf(current) + direction + all.length) % all.length] ?? current;
