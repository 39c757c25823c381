/** A call that the endpoint fans out is limited only by the length of a command line. */
export const mostNodesPerCall = 1000;

/**
 * Many slow nodes are slow because this machine or the link is busy. A process for each would only make that worse, so
 * they share these batches.
 */
const mostSlowBatches = 8;

export interface Candidate {
  readonly address: string;
  /** True for a slow node, which is read without those that are not, so that they do not wait for it. */
  readonly slow: boolean;
}

/** Splits the list into groups of this size; the last one has the rest. */
export function inGroups<T>(list: readonly T[], size: number): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(list.length / size) }, (_, index) =>
    list.slice(index * size, (index + 1) * size),
  );
}

/**
 * Which nodes go into one call, versions mixed: every kind of resource that is read exists since Talos 1.6, under
 * the same full name, so that the first node of a `get` speaks for all. All given nodes answered last time, so
 * that each batch begins with a good one: a `get` whose first node is down prints nothing at all.
 */
export function planBatches(candidates: readonly Candidate[], nodesPerBatch: number): readonly (readonly string[])[] {
  const together = candidates.filter(({ slow }) => !slow).map(({ address }) => address);
  const slow = candidates.filter((candidate) => candidate.slow).map(({ address }) => address);
  const nodesPerSlowBatch = Math.ceil(slow.length / mostSlowBatches);
  return [...inGroups(together, nodesPerBatch), ...inGroups(slow, nodesPerSlowBatch)];
}
