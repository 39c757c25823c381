import type { FactName, NodeRecord } from '../domain/cluster/nodes/node.ts';
import { createNodeRecord } from '../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { Needs } from '../state/needs.ts';
import { isNodeNeeded } from '../state/needs.ts';
import type { FirstRoundPlan } from '../state/reader/first-round.ts';
import { selectNodes } from '../state/selectors.ts';
import { getMaxCpuWaitMs } from '../talosctl/child-process.ts';
import type { ReadingRequest } from '../talosctl/readings/table.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import { recallRespondingNodes, rememberRespondingNodes } from './responding-nodes.ts';
import { getInitialNodes } from './transport.ts';

export interface FirstRoundOptions extends Pick<ClusterSetup, 'settings' | 'stateFolder'> {
  readonly needs: Needs;
  /** Names what the command will read of these nodes, besides their facts. */
  readonly planRequests?: (nodes: readonly NodeRecord[]) => Pick<FirstRoundPlan, 'parts' | 'samples'>;
}

/** An endpoint may be a tunnel or a load balancer, so it stands in for the nodes only if none is remembered. */
function listNodesToAsk(options: FirstRoundOptions): readonly NodeRecord[] {
  const remembered = recallRespondingNodes(options);
  const { nodes, source } = getInitialNodes(options.settings);
  if (source !== 'configuration' && remembered.length > 0) return remembered;
  const byAddress = new Map(remembered.map((node) => [node.address, node]));
  return nodes.map((address) => byAddress.get(address) ?? createNodeRecord(address, []));
}

/**
 * `etcd status` never returns from a node whose etcd does not run, so it waits for the services. The others usually
 * follow from the list of members.
 */
const laterFacts: readonly FactName[] = ['etcdStatus', 'machineType', 'hostname', 'identity', 'etcdMemberId'];

/** Plans what a command asks at once of the nodes that responded last time. */
export function planFirstRound(options: FirstRoundOptions): FirstRoundPlan {
  const { needs, planRequests } = options;
  const nodes = listNodesToAsk(options).filter((node) => isNodeNeeded(needs, node));
  const { parts = [], samples = [] } = planRequests?.(nodes) ?? {};
  const facts = needs.facts
    .filter((fact) => !laterFacts.includes(fact))
    .map((reading): ReadingRequest => ({ reading, args: [] }));
  return { nodes, parts: [...facts, ...parts], samples, getStarvedMs: getMaxCpuWaitMs };
}

/** Only a command that has waited for every node knows which of them respond. */
export async function rememberForFirstRound(options: FirstRoundOptions, { nodes }: ClusterState): Promise<void> {
  const isOfAllNodes = options.needs.workers === 'all' && options.settings.nodesFrom !== 'configuration';
  if (isOfAllNodes) await rememberRespondingNodes(options, selectNodes(nodes));
}
