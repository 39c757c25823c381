import { toCanonicalHost } from '../../domain/base/address.ts';
import { getHostname, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { usualPatienceMs } from '../../domain/cluster/nodes/node-facts.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { resolveMachineNames } from '../../program/machine-names.ts';
import { resolveNodeAddress } from '../../program/node-names.ts';
import { type ClusterReading, type ReadingOptions, startReading } from '../../program/reading.ts';
import { readRememberedCluster } from '../../program/remembered-file.ts';
import { recallRespondingNodes } from '../../program/responding-nodes.ts';
import { clusterReadTimeoutMs } from '../../program/whole-cluster.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { isClusterFullyRead, waitUntilFullyRead } from '../../state/fully-read.ts';
import { everything } from '../../state/needs.ts';
import { type ListedCluster, waitForAllNodesRead } from '../../state/preflight/all-nodes-read.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { printWarning } from './print.ts';

export type ClusterStatePredicate = (state: ClusterState) => boolean;

/** The engine, or a single reading. */
interface OpenCluster extends ListedCluster {
  stop(): Promise<void>;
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

/** Waits until what is needed has been read once, or until `isEnough` returns true. */
export async function waitForRead<Opened extends ListedCluster>(
  opened: Opened,
  isEnough?: ClusterStatePredicate,
  prefix = '',
): Promise<Opened> {
  const whole = waitForAllNodesRead(opened, clusterReadTimeoutMs);
  const enough = isEnough ? waitUntilFullyRead(opened.store, clusterReadTimeoutMs, isEnough) : whole;
  const notice = setTimeout(() => {
    if (Object.keys(opened.store.getState().answeredAt).length === 0)
      printWarning(`${prefix}no response yet; still waiting`);
  }, usualPatienceMs);
  if (!(await Promise.race([whole, enough]))) printWarning(`${prefix}some requests timed out`);
  clearTimeout(notice);
  return opened;
}

interface ReadNodesResult<Opened> {
  readonly opened: Opened;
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

const withOnly = <Setup extends ClusterSetup>(setup: Setup, nodes: readonly string[] | null): Setup =>
  nodes ? { ...setup, settings: { ...setup.settings, nodes, nodesFrom: 'configuration' } } : setup;

/** Returns null unless all these names are remembered. */
function recallAddresses(setup: ClusterSetup, names: readonly string[]): readonly string[] | null {
  if (names.length === 0 || setup.settings.nodesFrom === 'configuration') return null;
  const known = recallRespondingNodes(setup);
  const found = names.flatMap((name) => known.find((node) => getHostname(node) === name)?.address ?? []);
  return found.length === names.length ? [...new Set(found)] : null;
}

/** The nodes are read at their remembered addresses while their names are looked up. The lookup decides. */
async function openNamedNodes<Setup extends ClusterSetup, Opened extends OpenCluster>(
  setup: Setup,
  names: readonly string[],
  open: (setup: Setup) => Promise<Opened>,
) {
  const recalled = recallAddresses(setup, names);
  const [only, early] = await Promise.all([
    resolveKnownAddresses(setup, names),
    recalled && open(withOnly(setup, recalled)),
  ]);
  if (early && only?.join() === recalled?.join()) return { opened: early, only };
  await early?.stop();
  return { opened: await open(withOnly(setup, only)), only };
}

export interface NamedReadOptions<Opened> {
  /** Reads the other nodes too. */
  readonly isWhole?: boolean | undefined;
  readonly isEnough?: ClusterStatePredicate | undefined;
  /** Gets the nodes that have responded, while a silent worker or Kubernetes' list of nodes is still awaited. */
  readonly onResponding?: (result: ReadNodesResult<Opened>) => void;
}

function areRespondingNodesRead(state: ClusterState): boolean {
  return isClusterFullyRead({ ...state, needs: { ...(state.needs ?? everything), workers: 'responding' } });
}

/**
 * Reads only the nodes with these names or addresses (all if empty), because other nodes may be off.
 * @throws AppError `configuration` for an unknown node name
 */
export async function readNodesByName<Setup extends ClusterSetup, Opened extends OpenCluster>(
  setup: Setup,
  names: readonly string[],
  open: (setup: Setup) => Promise<Opened>,
  { isWhole, isEnough, onResponding }: NamedReadOptions<Opened> = {},
): Promise<ReadNodesResult<Opened>> {
  const { opened, only } = isWhole
    ? { opened: await open(setup), only: null }
    : await openNamedNodes(setup, names, open);
  const { store } = opened;
  const whole = waitForRead(opened, isEnough);
  if (onResponding && names.length === 0) {
    await Promise.race([whole, waitUntilFullyRead(store, clusterReadTimeoutMs, areRespondingNodesRead)]);
    const nodes = selectNodes(store.getState().nodes).filter(({ contact }) => contact.state === 'answering');
    onResponding({ opened, nodes });
  }
  await whole;
  return { opened, nodes: findNodesByName(only ? [] : names, store.getState()) };
}

export const openReading = (options: ReadingOptions, shutdown: Shutdown): Promise<ClusterReading> =>
  startReading(options, (stop) => shutdown.onCleanUp('processes', stop));

/** As `readNodesByName`, for a command that prints a table and needs no engine. */
export const readTableNodes = (
  setup: ReadingOptions,
  names: readonly string[],
  shutdown: Shutdown,
  options?: NamedReadOptions<ClusterReading>,
): Promise<ReadNodesResult<ClusterReading>> =>
  readNodesByName(setup, names, (some) => openReading(some, shutdown), options);
