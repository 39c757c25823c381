import { type CachedNodeInfo, getHostname, getNodeRole, type NodeRole } from '../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../state/cluster.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** Holds the nodes' names from the last start, by address. Their status is never remembered. */
export type RememberedNodes = Readonly<Record<string, CachedNodeInfo>>;

export interface SavedNodeNames {
  /** In ms since the epoch. */
  readonly at: number;
  readonly nodes: readonly (readonly [address: string, hostname: string, role: NodeRole | null])[];
}

const maxSavedNodes = 1000;
const maxHostnameLength = 253;
const validRoles: readonly unknown[] = ['controlplane', 'worker', null] satisfies readonly (NodeRole | null)[];

function parseNodeEntry(entry: unknown, at: number): readonly [string, CachedNodeInfo] | null {
  if (!Array.isArray(entry)) return null;
  const [address, hostname, role] = entry as readonly unknown[];
  if (typeof address !== 'string' || typeof hostname !== 'string' || !validRoles.includes(role)) return null;
  const name = sanitizeLine(hostname).slice(0, maxHostnameLength);
  return name === '' ? null : [address, { hostname: name, role: role as NodeRole | null, at }];
}

/** The input comes from a file, so anything damaged or unrecognised is ignored. */
export function parseRememberedNodes(saved: unknown): RememberedNodes {
  const { at, nodes } = (saved ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof at !== 'number' || !(at <= Date.now()) || !Array.isArray(nodes)) return {};
  const entries = nodes.slice(0, maxSavedNodes).map((entry) => parseNodeEntry(entry, at));
  return Object.fromEntries(entries.filter((entry) => entry !== null));
}

export function toSavedNodeNames({ nodes: { ids, byId } }: ClusterState, now: number): SavedNodeNames {
  const nodes = ids.slice(0, maxSavedNodes).flatMap((id) => {
    const node = byId[id];
    const hostname = node ? getHostname(node) : null;
    return node && hostname !== null ? [[id, hostname, getNodeRole(node)] as const] : [];
  });
  return { at: now, nodes };
}
