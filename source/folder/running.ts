import type { ConfigurationDocument } from '../domain/drift/difference.ts';
import { firstLabel } from '../domain/drift/match-nodes.ts';

export interface RunningNode {
  readonly address: string;
  /** null while it is unknown. */
  readonly hostname: string | null;
  readonly role: 'controlplane' | 'worker' | null;
  /** All that it has. */
  readonly addresses?: readonly string[];
}

/** What one node reports about its cluster. */
export interface NodeAnswer {
  readonly documents: readonly ConfigurationDocument[];
  /** The versions that it runs; null for what is unknown. */
  readonly talos: string | null;
  readonly kubernetes: string | null;
}

/** The cluster that a folder is compared with. */
export interface RunningCluster {
  readonly nodes: readonly RunningNode[];
  /** Changes when the user wants everything to be read again. */
  readonly refreshed: number;
  /** The configuration of one of its nodes; or why there is none. */
  ask(signal: AbortSignal): Promise<NodeAnswer | { readonly problem: string }>;
  /** The configurations of all nodes that respond, by address. */
  askAll?(signal: AbortSignal): Promise<ReadonlyMap<string, readonly ConfigurationDocument[]>>;
}

/** How patches and config.json name the node. */
export const shortNameOf = ({ hostname, address }: RunningNode): string =>
  hostname === null ? address : firstLabel(hostname);

/** Whether a file or a patch of this name is for the node. */
export const isRunningNodeCalled = ({ hostname, address }: RunningNode, name: string): boolean =>
  name === address || (hostname !== null && [firstLabel(hostname), hostname].includes(name.toLowerCase()));

/** What `talosctl gen config` needs beside secrets and patches: its own defaults are for a new cluster. */
export interface Given {
  readonly clusterName: string;
  readonly endpoint: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly installImage: string;
}

/** Without the installer image, which is each node's own. */
export type WrittenValues = Partial<Omit<Given, 'installImage'>>;
