import { hostnameOf, type Remembered, type Role, roleOfNode } from '../domain/node.ts';
import type { ClusterState } from '../state/cluster.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** What the nodes of a cluster were called the last time, by address. Never how they were. */
export type RememberedNodes = Readonly<Record<string, Remembered>>;

/** The same as it is kept in a file. */
export interface KeptNodes {
  /** In ms since the epoch. */
  readonly at: number;
  readonly nodes: readonly (readonly [address: string, hostname: string, role: Role | null])[];
}

const mostNodes = 1000;
const longestName = 253;
const roles: readonly unknown[] = ['controlplane', 'worker', null] satisfies readonly (Role | null)[];

function readEntry(entry: unknown, at: number): readonly [string, Remembered] | null {
  if (!Array.isArray(entry)) return null;
  const [address, hostname, role] = entry as readonly unknown[];
  if (typeof address !== 'string' || typeof hostname !== 'string' || !roles.includes(role)) return null;
  const name = sanitizeLine(hostname).slice(0, longestName);
  return name === '' ? null : [address, { hostname: name, role: role as Role | null, at }];
}

/** @param kept - from a file: what is broken or not ours says nothing */
export function parseRemembered(kept: unknown): RememberedNodes {
  const { at, nodes } = (kept ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof at !== 'number' || !(at <= Date.now()) || !Array.isArray(nodes)) return {};
  const entries = nodes.slice(0, mostNodes).map((entry) => readEntry(entry, at));
  return Object.fromEntries(entries.filter((entry) => entry !== null));
}

/** What there is to keep of this cluster. */
export function toKeep({ nodes: { ids, byId } }: ClusterState, now: number): KeptNodes {
  const nodes = ids.slice(0, mostNodes).flatMap((id) => {
    const node = byId[id];
    const hostname = node ? hostnameOf(node) : null;
    return node && hostname !== null ? [[id, hostname, roleOfNode(node)] as const] : [];
  });
  return { at: now, nodes };
}
