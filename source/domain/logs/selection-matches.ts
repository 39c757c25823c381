import { type ContainerSelection, createIdMatcher, hasSelectedLabels, type IdMatcher } from './container-selection.ts';
import type { KnownPods } from './known-pods.ts';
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
 * Of one node's matches, an exited container counts unless it runs again. So a selection includes init containers, and
 * a container that has crashed beside a running one.
 */
export function pickCurrentContainers(matching: readonly ListedContainer[]): readonly ListedContainer[] {
  const groups = Map.groupBy(matching, ({ id }) => stripContainerHash(id));
  return [...groups.values()].flatMap((group) => {
    const running = group.filter(({ isRunning }) => isRunning);
    return running.length > 0 ? running : group;
  });
}

export const isNodeSelected = ({ nodes }: ContainerSelection, address: string): boolean =>
  nodes?.includes(address) ?? true;

/** Whether the selection may match a container of this pod, "NAMESPACE/NAME". */
export function mayMatchPod(selection: ContainerSelection, pod: string, known: KnownPods): boolean {
  if (selection.by !== 'name') return createIdMatcher(selection, known)(`${pod}:${selection.container ?? ''}`);
  return pod.includes(parseContainerId(selection.text).pod) && hasSelectedLabels(selection, pod, known);
}

interface NodeMatches {
  /** The containers in the node's first listing. One of them may only match later, once Kubernetes has responded. */
  readonly firstIds: ReadonlySet<string>;
  /** Whether its first listing came after those of other nodes. */
  readonly isLate: boolean;
  /** Whether each match of the last listing was running. */
  seen: ReadonlyMap<string, boolean>;
}

/** Compares each listing with the one before. */
export function createSelectionMatcher(selection: ContainerSelection) {
  const nodes = new Map<string, NodeMatches>();
  let hasMatched = false;

  function matchNode(address: string, listed: readonly ListedContainer[], isMatch: IdMatcher, isLate: boolean) {
    const started = listed.filter(({ isPending }) => !isPending);
    const node = nodes.getOrInsertComputed(address, () => ({
      firstIds: new Set(started.map(({ id }) => id)),
      isLate,
      seen: new Map(),
    }));
    const { firstIds, seen } = node;
    const matching = started.filter(({ id }) => isMatch(id));
    const current = new Set(pickCurrentContainers(matching).map(({ id }) => id));
    node.seen = new Map(matching.map(({ id, isRunning }) => [id, isRunning]));
    hasMatched ||= matching.length > 0;
    const added = matching.filter(({ id, isRunning }) => {
      // Older versions of Talos give each run of a container the same ID.
      if (seen.has(id)) return isRunning && !seen.get(id);
      return !firstIds.has(id) || current.has(id);
    });
    return added.map(({ id }) => ({
      source: createContainerLogSource(address, id),
      isNew: node.isLate || !firstIds.has(id),
    }));
  }

  return {
    hasListing: (): boolean => nodes.size > 0,
    hasMatched: (): boolean => hasMatched,
    /** Returns the containers to add. */
    match(listings: ContainerListings, isMatch: IdMatcher): readonly ContainerMatch[] {
      const isLate = nodes.size > 0;
      return [...listings]
        .filter(([address]) => isNodeSelected(selection, address))
        .flatMap(([address, containers]) => matchNode(address, containers, isMatch, isLate));
    },
  };
}
