import { toCanonicalHost } from '../../base/address.ts';
import { compareNames } from '../../base/order.ts';
import type { Labels } from '../../kubernetes/label-selector.ts';
import type { NodeRecord } from '../nodes/node.ts';
import { getKubernetesName } from './kubernetes-nodes.ts';

/** What is known of a Node object's labels. */
export interface NodeLabels {
  /** The node's name in Kubernetes. */
  readonly name: string;
  readonly addresses?: readonly string[] | undefined;
  readonly labels?: Labels | undefined;
}

const rolePrefix = 'node-role.kubernetes.io/';
export const controlPlaneLabel = `${rolePrefix}control-plane`;

/** With fewer workers, no label can tell a pool from a single machine. */
const minWorkersForPools = 3;

/** Operators put a prefix before their labels, and many of theirs change by themselves. */
const poolLabelPatterns: readonly RegExp[] = [
  /(?:^|[/.-]|node)(?:pool|group)(?:-name)?$/i,
  /^node-role\.kubernetes\.io\/$/,
  /^(?!nvidia\.com\/|feature\.node\.)(?:.*[/-])?(?:role|workload|purpose|tier|class)$/i,
  /^(?!(?:zone|region|rack|host|room|row)$)[^/]+$/i,
  /^node\.kubernetes\.io\/instance-type$/,
];

/** Roles are labels without a value, so they are joined into one, as in the ROLES column of kubectl. */
function withRolesAsValue(labels: Labels): Labels {
  const names = Object.keys(labels).filter((name) => name.startsWith(rolePrefix));
  const roles = names.map((name) => name.slice(rolePrefix.length)).sort(compareNames);
  return roles.length > 0 ? { ...labels, [rolePrefix]: roles.join(',') } : labels;
}

/** Workers without the label count as one more pool. */
function splitsIntoPools(name: string, workers: readonly Labels[]): boolean {
  const { size } = new Set(workers.map((labels) => labels[name]));
  return size > 1 && size < workers.length;
}

/** Returns each worker's pool, by its name in Kubernetes. It is empty unless a label splits the workers. */
export function findPools(nodes: readonly NodeLabels[]): ReadonlyMap<string, string> {
  const workers = nodes
    .filter(({ labels }) => labels && !Object.hasOwn(labels, controlPlaneLabel))
    .map(({ name, labels = {} }) => ({ name, labels: withRolesAsValue(labels) }));
  if (workers.length < minWorkersForPools) return new Map();
  const all = workers.map(({ labels }) => labels);
  const names = [...new Set(all.flatMap((labels) => Object.keys(labels)))].sort(compareNames);
  const candidates = poolLabelPatterns.flatMap((pattern) => names.filter((name) => pattern.test(name)));
  const chosen = candidates.find((name) => splitsIntoPools(name, all));
  if (chosen === undefined) return new Map();
  // A value such as "true" says less than the label's name.
  const toPool = (value: string): string => (/^(?:true|yes|)$/.test(value) ? chosen : value);
  return new Map(
    workers.flatMap(({ name, labels }) => {
      const value = labels[chosen];
      return value === undefined ? [] : [[name, toPool(value)] as const];
    }),
  );
}

/** Returns a function that finds a machine's labels and its pool. */
export function createLabelLookup(
  objects: readonly NodeLabels[],
): (node: NodeRecord) => Pick<NodeRecord, 'labels' | 'pool'> {
  const pools = findPools(objects);
  const byName = new Map(objects.map((object) => [object.name, object]));
  const byAddress = new Map(
    objects.flatMap((object) => (object.addresses ?? []).map((address) => [toCanonicalHost(address), object] as const)),
  );
  return (node) => {
    const named = node.sharesName ? undefined : byName.get(getKubernetesName(node) ?? '');
    const object = named ?? byAddress.get(toCanonicalHost(node.address));
    const pool = object && pools.get(object.name);
    return { ...(object?.labels && { labels: object.labels }), ...(pool !== undefined && { pool }) };
  };
}
