import { type ContainerSelection, findIdMatcher, type IdMatcher } from './container-selection.ts';
import {
  createContainerLogSource,
  type ListedContainer,
  type LogSource,
  parseContainerId,
  stripContainerHash,
} from './source.ts';

/** The containers by node address. A node that could not be read is absent. */
export type ContainerListings = ReadonlyMap<string, readonly ListedContainer[]>;

export interface ContainerMatch {
  readonly source: LogSource;
  /** It appeared after the selection was opened, so all its lines are wanted. */
  readonly isNew: boolean;
}

/**
 * Of one node's matches, an exited container counts unless it runs again. So a workload includes its init containers,
 * and a container that has crashed beside a running sidecar. A name only includes them if none of its matches runs.
 */
export function pickCurrentContainers(
  selection: ContainerSelection,
  matching: readonly ListedContainer[],
): readonly ListedContainer[] {
  const groups = Map.groupBy(matching, ({ id }) => (selection.by === 'name' ? '' : stripContainerHash(id)));
  return [...groups.values()].flatMap((group) => {
    const running = group.filter(({ isRunning }) => isRunning);
    return running.length > 0 ? running : group;
  });
}

export const isNodeSelected = ({ nodes }: ContainerSelection, address: string): boolean =>
  nodes?.includes(address) ?? true;

/** Whether the selection may match a container of this pod, "NAMESPACE/NAME". */
export function mayMatchPod(selection: ContainerSelection, pod: string): boolean {
  if (selection.by === 'name') return pod.includes(parseContainerId(selection.text).pod);
  return findIdMatcher(selection, [`${pod}:${selection.container ?? ''}`]) !== undefined;
}

/** Compares each listing with the one before. */
export function createSelectionMatcher(selection: ContainerSelection) {
  const seenByNode = new Map<string, ReadonlyMap<string, boolean>>();
  /** A name keeps its first reading, so that a looser one does not take over while the pods are being replaced. */
  let matcher: IdMatcher | undefined;

  function matchNode(address: string, containers: readonly ListedContainer[]): readonly ListedContainer[] {
    const matching = containers.filter(({ id, isPending }) => !isPending && matcher?.(id));
    const seen = seenByNode.get(address);
    seenByNode.set(address, new Map(matching.map(({ id, isRunning }) => [id, isRunning])));
    if (!seen) return pickCurrentContainers(selection, matching);
    // Older versions of Talos give each run of a container the same ID.
    return matching.filter(({ id, isRunning }) => !seen.has(id) || (isRunning && !seen.get(id)));
  }

  return {
    hasListing: (): boolean => seenByNode.size > 0,
    hasMatched: (): boolean => matcher !== undefined,
    /** Returns the containers to add. */
    match(listings: ContainerListings): readonly ContainerMatch[] {
      const selected = [...listings].filter(([address]) => isNodeSelected(selection, address));
      const isNew = seenByNode.size > 0;
      matcher ??= findIdMatcher(
        selection,
        selected.flatMap(([, containers]) => containers.map(({ id }) => id)),
      );
      return selected.flatMap(([address, containers]) =>
        matchNode(address, containers).map(({ id }) => ({ source: createContainerLogSource(address, id), isNew })),
      );
    },
  };
}
