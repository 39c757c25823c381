import { getLastValue } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { createLabelLookup } from '../cluster/inventory/pools.ts';
import { getNodeRole, type NodeRecord, type NodeRole } from '../cluster/nodes/node.ts';
import type { DrainCost } from '../forecast/drain-cost.ts';
import { estimateDrainCost } from '../forecast/drain-cost.ts';
import type { PlanInput, UpgradeChoices } from './plan.ts';

interface NodeOrderInput {
  /** Nodes to upgrade, as listed. */
  readonly nodes: readonly NodeRecord[];
  /** The etcd leader's node; null if unknown. */
  readonly leaderAddress: string | null;
  /** Set if only one API server is serving and the others are down. */
  readonly lastServerAddress?: string | null;
  /** In a downgrade, the nodes on which pods fail. */
  readonly broken?: readonly string[];
  /** By address. Empty if the pods are unknown. */
  readonly costs?: ReadonlyMap<string, DrainCost>;
  /** The workers' pools, by address. */
  readonly pools?: ReadonlyMap<string, string>;
  readonly choices: Pick<UpgradeChoices, 'order' | 'sequence' | 'canary'>;
}

interface NodePosition {
  readonly address: string;
  /** This explains the position, e.g. "etcd leader, last of the control planes". It is null if there is no reason. */
  readonly place: string | null;
}

const getAddresses = (nodes: readonly NodeRecord[]) => nodes.map(({ address }) => address);

/** Returns the control planes' addresses in list order, with `last` moved to the end. */
function orderControlPlanes(nodes: readonly NodeRecord[], last: string | null): readonly string[] {
  const addresses = getAddresses(nodes.filter((node) => getNodeRole(node) === 'controlplane'));
  return [...addresses.filter((address) => address !== last), ...addresses.filter((address) => address === last)];
}

/** A smaller saving keeps the order of the list, which would otherwise change with every pod that comes or goes. */
const minSavedPoints = 5;

/** Of the nodes that are left, the first that costs little more than the cheapest goes next. */
function sortByCost(nodes: readonly NodeRecord[], costs: ReadonlyMap<string, DrainCost>) {
  const left = nodes.map((node) => ({ node, points: 0, summary: '', ...costs.get(node.address) }));
  const most = Math.max(...left.map(({ points }) => points));
  const cheapest = Math.min(...left.map(({ points }) => points));
  return nodes.flatMap(() => {
    const least = Math.min(...left.map(({ points }) => points));
    const next = left.findIndex(({ points }) => points < least + minSavedPoints);
    return left.splice(next, 1).map(({ node, points, summary }) => {
      if (points >= cheapest + minSavedPoints) return { node, reason: `goes later, as it disrupts more: ${summary}` };
      return { node, reason: points + minSavedPoints <= most ? `goes sooner, as it disrupts less: ${summary}` : null };
    });
  });
}

/** Nodes with an unknown role come last, because they may be control planes. */
function orderByRole({ nodes, leaderAddress, lastServerAddress, choices }: NodeOrderInput): readonly string[] {
  const ofRole = (role: NodeRole | null) => getAddresses(nodes.filter((node) => getNodeRole(node) === role));
  const first = orderControlPlanes(nodes, lastServerAddress ?? leaderAddress);
  const workers = ofRole('worker');
  const known = choices.order === 'controlplanes-first' ? [...first, ...workers] : [...workers, ...first];
  return [...known, ...ofRole(null)];
}

/** A run finishes one pool before the next. The canary's pool comes first, and the others as they are listed. */
function groupByPool(addresses: readonly string[], { nodes, pools, choices }: NodeOrderInput): readonly string[] {
  const workers = getAddresses(nodes.filter((node) => getNodeRole(node) === 'worker'));
  const leading = workers.filter((address) => address === choices.canary);
  const poolOrder = [...new Set([...leading, ...workers].map((address) => pools?.get(address)))];
  const isWorker = new Set(workers);
  const getRank = (address: string): number => poolOrder.indexOf(pools?.get(address));
  const sorted = addresses.filter((address) => isWorker.has(address)).sort((a, b) => getRank(a) - getRank(b));
  return addresses.map((address) => (isWorker.has(address) ? (sorted.shift() ?? address) : address));
}

function moveToFront(addresses: readonly string[], first: readonly string[]): readonly string[] {
  const present = [...new Set(first)].filter((address) => addresses.includes(address));
  return [...present, ...addresses.filter((address) => !present.includes(address))];
}

/**
 * Orders the upgrades: the canary, then the user's sequence, then the rest by role, the cheapest first. The etcd leader is the last control
 * plane, because each leader change costs an election. A node with the only serving API server comes even later.
 */
export function orderNodes(question: NodeOrderInput): readonly NodePosition[] {
  const {
    nodes,
    leaderAddress,
    lastServerAddress,
    broken = [],
    costs = new Map(),
    pools = new Map(),
    choices,
  } = question;
  const canary = choices.canary === null ? [] : [choices.canary];
  const isLast = ({ address }: NodeRecord): boolean => address === (lastServerAddress ?? leaderAddress);
  const roles = Map.groupBy(
    nodes.filter((node) => !isLast(node)),
    getNodeRole,
  );
  const groups = [...roles.values()].flatMap((own) => [
    ...Map.groupBy(own, ({ address }) => pools.get(address)).values(),
  ]);
  const byCost = groups.flatMap((own) => sortByCost(own, costs));
  const reasons = new Map(byCost.map(({ node, reason }) => [node.address, reason]));
  const cheapestFirst = [...byCost.map(({ node }) => node), ...nodes.filter(isLast)];
  const byRole = groupByPool(orderByRole({ ...question, nodes: cheapestFirst }), question);
  const isBroken = (address: string): boolean => broken.includes(address) && address !== lastServerAddress;
  const computed = moveToFront(byRole, [...canary, ...byRole.filter(isBroken)]);
  const addresses = moveToFront(moveToFront(computed, choices.sequence), canary);
  for (const [index, address] of addresses.entries()) {
    const pool = pools.get(address);
    if (pool !== undefined && pool !== pools.get(addresses[index - 1] ?? ''))
      reasons.set(address, `first of pool ${pool}`);
  }
  const several = orderControlPlanes(nodes, leaderAddress).length > 1;
  const ordinal = new Map(computed.map((address, index) => [address, index]));
  const leaderPlace = lastServerAddress ? 'etcd leader' : 'etcd leader, last of the control planes';
  return addresses.map((address, index): NodePosition => {
    const isLeader = address === leaderAddress && several;
    const leader = isLeader ? ['etcd leader'] : [];
    if (address === choices.canary) return { address, place: ['canary', ...leader].join(', ') };
    if (ordinal.get(address) !== index) return { address, place: [...leader, 'moved by hand'].join(', ') };
    if (address === lastServerAddress) return { address, place: 'has the last serving API server' };
    if (isBroken(address)) return { address, place: [...leader, 'pods fail here'].join(', ') };
    return { address, place: isLeader ? leaderPlace : (reasons.get(address) ?? null) };
  });
}

/** Returns the workers' pools by address. The plan's own reading of the labels comes before the live view's. */
export function findPlanPools({ survey, nodes }: PlanInput): ReadonlyMap<string, string> {
  const objects = getLastValue(survey.cluster.kubernetes)?.placement?.nodes;
  const findLabels = objects && createLabelLookup(objects);
  return new Map(
    nodes.flatMap((node) => {
      const { pool } = findLabels?.(node) ?? node;
      return pool === undefined ? [] : [[node.address, pool] as const];
    }),
  );
}

export function estimateDrainCosts(
  { survey }: PlanInput,
  nodes: readonly NodeRecord[],
): ReadonlyMap<string, DrainCost> {
  const placement = getLastValue(survey.cluster.kubernetes)?.placement;
  if (!placement || nodes.length < 2) return new Map();
  return new Map(nodes.map((node) => [node.address, estimateDrainCost(placement, getKubernetesName(node) ?? '')]));
}
