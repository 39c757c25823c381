import type { ConfigDocument } from '../domain/drift/difference.ts';
import { findMachinesByName, getUniqueNodeName } from '../domain/drift/match-nodes.ts';
import type { Labels } from '../domain/kubernetes/label-selector.ts';

export interface RunningNode {
  readonly address: string;
  /** Null while the host name is unknown. */
  readonly hostname: string | null;
  readonly role: 'controlplane' | 'worker' | null;
  /** All of the node's addresses. */
  readonly addresses?: readonly string[];
}

export interface LabelledRunningNode extends RunningNode {
  readonly labels?: Labels | undefined;
}

export interface NodeConfigReport {
  readonly documents: readonly ConfigDocument[];
  /** The versions that the node runs. Each is null if unknown. */
  readonly talos: string | null;
  readonly kubernetes: string | null;
}

export interface RunningCluster {
  readonly nodes: readonly RunningNode[];
  /** This value changes when the user asks for everything to be read again. */
  readonly refreshed: number;
  /** Reads the configuration of one of the nodes, or returns the reason why that failed. */
  readConfig(signal: AbortSignal): Promise<NodeConfigReport | { readonly problem: string }>;
  /** Reads the nodes' labels from Kubernetes. A cluster that is being deployed has none. */
  readLabels?(signal: AbortSignal): Promise<readonly LabelledRunningNode[] | { readonly problem: string }>;
  /** Reads the configurations of all nodes that respond, keyed by address. */
  readFromNodes?(signal: AbortSignal): Promise<ReadonlyMap<string, readonly ConfigDocument[]>>;
}

/** Returns the names by which patches and config.json refer to these nodes. Each means one of `all` and no other. */
export const listUniqueNames = (chosen: readonly RunningNode[], all: readonly RunningNode[]): readonly string[] =>
  chosen.map((node) => getUniqueNodeName(node, all));

/** Returns true if a file or patch with this name may be for the node, judging by that node alone. */
export const matchesNodeNameOrAddress = (node: RunningNode, name: string): boolean =>
  findMachinesByName([node], name).length > 0;

/** `talosctl gen config` needs these values besides secrets and patches, because its defaults only suit a new cluster. */
export interface GenConfigInputs {
  readonly clusterName: string;
  readonly endpoint: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly installImage: string;
}

/** The installer image is omitted, because each node has its own. */
export type ClusterValues = Partial<Omit<GenConfigInputs, 'installImage'>>;
