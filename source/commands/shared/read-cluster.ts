import { toCanonicalHost } from '../../domain/base/address.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { usualPatienceMs } from '../../domain/cluster/nodes/node-facts.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { type Engine, startEngine, waitForAllNodesRead } from '../../program/engine.ts';
import { resolveMachineNames } from '../../program/machine-names.ts';
import { syncReleasesToStore } from '../../program/releases/sync-releases.ts';
import { readRememberedCluster } from '../../program/remembered-file.ts';
import { resolveNodeAddress } from '../../program/upgrade/choices.ts';
import { clusterReadTimeoutMs, withAllNodes } from '../../program/whole-cluster.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { isClusterFullyRead, waitUntilFullyRead } from '../../state/fully-read.ts';
import { everything, type Needs } from '../../state/needs.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError } from '../../text/errors.ts';
import { printWarning } from './print.ts';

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

/**
 * Returns the named nodes in the cluster's order, or all nodes if `names` is empty.
 * @throws AppError `configuration` for an unknown node name
 */
export function findNodesByName(names: readonly string[], { nodes }: ClusterState): readonly NodeRecord[] {
  const all = selectNodes(nodes);
  if (names.length === 0) return all;
  const requested = new Set(names.map((name) => resolveNodeAddress(name, all)));
  return all.filter(({ address }) => requested.has(address));
}

export { clusterReadTimeoutMs, withAllNodes };

type ClusterStatePredicate = (state: ClusterState) => boolean;

export type ReadSetup = ClusterSetup & {
  /** Starts each warning, if several clusters are read. */
  readonly prefix?: string;
  readonly needs?: Needs;
  readonly showsHealth?: boolean;
  readonly readsStorage?: boolean;
  /** Gets the engine before anything has been read. */
  readonly onOpen?: (engine: Engine) => void;
};

function openEngine(setup: ReadSetup, shutdown: Shutdown): Engine {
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

async function waitForRead(engine: Engine, isEnough?: ClusterStatePredicate, prefix = ''): Promise<Engine> {
  const whole = waitForAllNodesRead(engine, clusterReadTimeoutMs);
  const enough = isEnough ? waitUntilFullyRead(engine.store, clusterReadTimeoutMs, isEnough) : whole;
  const notice = setTimeout(() => {
    if (Object.keys(engine.store.getState().answeredAt).length === 0)
      printWarning(`${prefix}no response yet; still waiting`);
  }, usualPatienceMs);
  if (!(await Promise.race([whole, enough]))) printWarning(`${prefix}some requests timed out`);
  clearTimeout(notice);
  return engine;
}

interface ReadNodesResult {
  readonly engine: Engine;
  readonly nodes: readonly NodeRecord[];
}

/** Resolves names to addresses. Returns null if one is not known to be in this cluster, or the node list is fixed. */
async function resolveKnownAddresses(
  { settings, transport, stateFolder }: ClusterSetup,
  names: readonly string[],
): Promise<readonly string[] | null> {
  if (names.length === 0 || settings.nodesFrom === 'configuration') return null;
  const remembered = readRememberedCluster(stateFolder, settings).nodes;
  const { addresses, machines } = await resolveMachineNames(names, { settings, transport, remembered });
  const listed = machines.map(({ address }) => address);
  const known = [...listed, ...settings.nodes, ...settings.endpoints, ...Object.keys(remembered)].map(toCanonicalHost);
  const found = names.map((name) => addresses.get(name) ?? '');
  return found.every((address) => known.includes(toCanonicalHost(address))) ? [...new Set(found)] : null;
}

const withOnly = (setup: ReadSetup, nodes: readonly string[] | null): ReadSetup =>
  nodes ? { ...setup, settings: { ...setup.settings, nodes, nodesFrom: 'configuration' } } : setup;

/** Returns null unless the live view has seen all these names. */
function recallAddresses({ settings, stateFolder }: ClusterSetup, names: readonly string[]): readonly string[] | null {
  if (names.length === 0 || settings.nodesFrom === 'configuration') return null;
  const known = Object.entries(readRememberedCluster(stateFolder, settings).nodes);
  const found = names.flatMap((name) => known.find(([, { hostname }]) => hostname === name)?.[0] ?? []);
  return found.length === names.length ? [...new Set(found)] : null;
}

/** The nodes are read at their remembered addresses while their names are looked up. The lookup decides. */
async function openNamedNodes(setup: ReadSetup, names: readonly string[], shutdown: Shutdown) {
  const recalled = recallAddresses(setup, names);
  const lookup = resolveKnownAddresses(setup, names);
  const early = recalled && openEngine(withOnly(setup, recalled), shutdown);
  const only = await lookup;
  if (early && only?.join() === recalled.join()) return { engine: early, only };
  await early?.stop();
  return { engine: openEngine(withOnly(setup, only), shutdown), only };
}

interface NamedReadOptions {
  /** Reads the other nodes too. */
  readonly isWhole?: boolean | undefined;
  readonly isEnough?: ClusterStatePredicate | undefined;
  /** Gets the nodes that have responded, while a silent worker or Kubernetes' list of nodes is still awaited. */
  readonly onResponding?: (result: ReadNodesResult) => void;
}

function areRespondingNodesRead(state: ClusterState): boolean {
  return isClusterFullyRead({ ...state, needs: { ...(state.needs ?? everything), workers: 'responding' } });
}

/**
 * Reads only the nodes with these names or addresses (all if empty), because other nodes may be off.
 * @throws AppError `configuration` for an unknown node name
 */
export async function readNamedNodes(
  setup: ReadSetup,
  names: readonly string[],
  shutdown: Shutdown,
  { isWhole, isEnough, onResponding }: NamedReadOptions = {},
): Promise<ReadNodesResult> {
  const { engine, only } = isWhole
    ? { engine: openEngine(setup, shutdown), only: null }
    : await openNamedNodes(setup, names, shutdown);
  const whole = waitForRead(engine, isEnough);
  if (onResponding && names.length === 0) {
    await Promise.race([whole, waitUntilFullyRead(engine.store, clusterReadTimeoutMs, areRespondingNodesRead)]);
    const nodes = selectNodes(engine.store.getState().nodes).filter(({ contact }) => contact.state === 'answering');
    onResponding({ engine, nodes });
  }
  await whole;
  return { engine, nodes: findNodesByName(only ? [] : names, engine.store.getState()) };
}
