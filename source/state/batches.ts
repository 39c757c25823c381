import { getLastValue } from '../domain/loaded.ts';
import { getMinorVersion } from '../domain/minor-versions.ts';
import type { NodeRecord } from '../domain/node.ts';

/** When the endpoint forwards a call to the nodes, their number is limited only by the command line's length. */
export const maxNodesPerCall = 1000;

/** If many nodes are slow, this computer or the link is overloaded, and a process per node would make that worse. */
const maxSlowBatches = 8;

export interface BatchCandidate {
  readonly address: string;
  /** Slow nodes are batched separately so that they do not delay the others. */
  readonly slow: boolean;
}

export function splitIntoChunks<T>(list: readonly T[], size: number): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(list.length / size) }, (_, index) =>
    list.slice(index * size, (index + 1) * size),
  );
}

/**
 * Talos versions can share a batch, because every resource type that is read has had the same full name since 1.6. All
 * candidates must have responded last time, because a `get` whose first node is down prints nothing.
 */
export function planBatches(
  candidates: readonly BatchCandidate[],
  nodesPerBatch: number,
): readonly (readonly string[])[] {
  const together = candidates.filter(({ slow }) => !slow).map(({ address }) => address);
  const slow = candidates.filter((candidate) => candidate.slow).map(({ address }) => address);
  const nodesPerSlowBatch = Math.ceil(slow.length / maxSlowBatches);
  return [...splitIntoChunks(together, nodesPerBatch), ...splitIntoChunks(slow, nodesPerSlowBatch)];
}

/** A hanging batch is split again and again until the hanging node is alone. */
export const splitHungBatch = (nodes: readonly string[], parts = 4): readonly (readonly string[])[] =>
  splitIntoChunks(nodes, Math.max(1, Math.ceil(nodes.length / parts)));

/** A `get` reads nothing if its first node lacks the resource type, so newer types need a call for each Talos minor. */
export function groupByTalosMinor(nodes: readonly NodeRecord[]): readonly (readonly string[])[] {
  const groups = Map.groupBy(nodes, (node) => getMinorVersion(getLastValue(node.facts.version)?.talosVersion ?? ''));
  return [...groups.values()].map((group) => group.map(({ address }) => address));
}
