/*
 * Clusters that were made from the same secrets have the same CA and cluster ID, and may have the same name and node
 * addresses too. Their etcd members tell them apart. Those are remembered with the endpoints that led to them, so that
 * a later start needs no call.
 */

export interface ClusterSighting {
  readonly clusterKey: string;
  /** The endpoints, each with the jump host or proxy that leads to it. */
  readonly routes: readonly string[];
  /** The IDs of etcd's members. It is empty if they are unknown. */
  readonly members: readonly string[];
}

export interface KnownCluster extends ClusterSighting {
  /** Counts the clusters with one CA, from 1. */
  readonly number: number;
}

const maxRoutes = 50;

export const haveCommonItem = (first: readonly string[], second: readonly string[]): boolean =>
  first.some((item) => second.includes(item));

/** @param via - the jump host or proxy, or '' */
export const listRoutes = (endpoints: readonly string[], via: string): readonly string[] =>
  endpoints.map((endpoint) => `${via} ${endpoint.toLowerCase().replace(/:50000$/, '')}`.trim());

const listWithSameCa = (known: readonly KnownCluster[], { clusterKey }: ClusterSighting): readonly KnownCluster[] =>
  known.filter((cluster) => cluster.clusterKey === clusterKey);

/** New members at known endpoints are the same cluster, which was restored or installed again. */
function findKnownCluster(known: readonly KnownCluster[], seen: ClusterSighting): KnownCluster | undefined {
  const related = listWithSameCa(known, seen);
  return (
    related.find(({ members }) => haveCommonItem(members, seen.members)) ??
    related.find(({ routes }) => haveCommonItem(routes, seen.routes))
  );
}

/** @param hasTwinContext - another context of the talosconfig has the same CA and other endpoints */
export const mustReadMembers = (
  known: readonly KnownCluster[],
  seen: ClusterSighting,
  hasTwinContext: boolean,
): boolean => !findKnownCluster(known, seen) && (hasTwinContext || listWithSameCa(known, seen).length > 0);

/** Only other members at other endpoints prove a further cluster. */
export function getClusterNumber(known: readonly KnownCluster[], seen: ClusterSighting): number {
  const highest = Math.max(0, ...listWithSameCa(known, seen).map(({ number }) => number));
  return findKnownCluster(known, seen)?.number ?? (seen.members.length === 0 ? 1 : highest + 1);
}

/** An endpoint leads to one cluster at a time, so the others lose it. */
export function withSighting(known: readonly KnownCluster[], seen: ClusterSighting): readonly KnownCluster[] {
  if (seen.members.length === 0) return known;
  const own = findKnownCluster(known, seen);
  const routes = [...new Set([...(own?.routes ?? []), ...seen.routes])].slice(-maxRoutes);
  const updated = { ...seen, number: getClusterNumber(known, seen), routes, members: seen.members.toSorted() };
  const before = known.map((cluster) => {
    if (cluster === own) return updated;
    if (cluster.clusterKey !== seen.clusterKey) return cluster;
    return { ...cluster, routes: cluster.routes.filter((route) => !seen.routes.includes(route)) };
  });
  return own ? before : [...before, updated];
}

type ClusterNumber = Pick<KnownCluster, 'clusterKey' | 'number'>;

/** A cluster keeps its etcd members when its CA is rotated. */
export function areOneCluster(known: readonly KnownCluster[], first: ClusterNumber, second: ClusterNumber): boolean {
  const isSame = (a: ClusterNumber, b: ClusterNumber): boolean =>
    a.clusterKey === b.clusterKey && a.number === b.number;
  const listMembers = (wanted: ClusterNumber) => known.find((cluster) => isSame(cluster, wanted))?.members ?? [];
  return isSame(first, second) || haveCommonItem(listMembers(first), listMembers(second));
}
