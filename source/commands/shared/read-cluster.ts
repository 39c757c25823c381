import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { type Engine, startEngine } from '../../program/engine.ts';
import { syncReleasesToStore } from '../../program/releases/sync-releases.ts';
import { clusterReadTimeoutMs, withAllNodes } from '../../program/whole-cluster.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { Needs } from '../../state/needs.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError } from '../../text/errors.ts';
import {
  type ClusterStatePredicate,
  findNodesByName,
  type NamedReadOptions,
  readNodesByName,
  waitForRead,
} from './read-nodes.ts';

export const isAnyNodeResponding = ({ nodes }: ClusterState): boolean =>
  selectNodes(nodes).some(({ contact }) => contact.state === 'answering');

/**
 * Runs `find`, a lookup by node name. Such a lookup can fail just because no node has responded with its name.
 * @throws AppError of the same kind as the nodes' failure, if the lookup fails and no node responds
 */
export function withUnreachableError<T>(state: ClusterState, find: () => T): T {
  try {
    return find();
  } catch (error) {
    const [failure] = selectNodes(state.nodes).flatMap(({ contact }) => contact.error ?? []);
    if (isAnyNodeResponding(state) || !failure) throw error;
    const message = `cannot find nodes by name, because no node responds: ${failure.message}`;
    throw new AppError(failure.kind, message, failure.hint ?? 'use IP addresses for the nodes');
  }
}

export { clusterReadTimeoutMs, findNodesByName, withAllNodes };

export type ReadSetup = ClusterSetup & {
  /** Starts each warning, if several clusters are read. */
  readonly prefix?: string;
  readonly needs?: Needs;
  readonly showsHealth?: boolean;
  readonly readsStorage?: boolean;
  /** Gets the engine before anything has been read. */
  readonly onOpen?: (engine: Engine) => void;
};

export function openEngine(setup: ReadSetup, shutdown: Shutdown): Engine {
  const engine = startEngine({ ...setup, keepUpdated: false });
  shutdown.stopOnExit(engine);
  syncReleasesToStore(engine.store, setup);
  setup.onOpen?.(engine);
  return engine;
}

/** Starts an engine and waits until what it needs has been read once, or until `isEnough` returns true. */
export const readClusterOnce = (
  setup: ReadSetup,
  shutdown: Shutdown,
  isEnough?: ClusterStatePredicate,
): Promise<Engine> => waitForRead(openEngine(setup, shutdown), isEnough, setup.prefix);

/** As `readNodesByName`, for a command that needs the engine. */
export async function readNamedNodes(
  setup: ReadSetup,
  names: readonly string[],
  shutdown: Shutdown,
  options?: NamedReadOptions<Engine>,
): Promise<{ readonly engine: Engine; readonly nodes: readonly NodeRecord[] }> {
  const { opened, nodes } = await readNodesByName(setup, names, async (some) => openEngine(some, shutdown), options);
  return { engine: opened, nodes };
}
