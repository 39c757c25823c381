import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { toCanonicalHost } from '../domain/base/address.ts';
import type { EtcdMember } from '../domain/cluster/etcd/etcd.ts';
import type { DiscoveryMember } from '../domain/cluster/inventory/kubernetes-nodes.ts';
import type { ClusterToJoin } from '../domain/deploy/choices.ts';
import { extractSharedSettings } from '../domain/deploy/shared-settings.ts';
import { getDocumentValue } from '../domain/drift/configuration-facts.ts';
import type { ConfigDocument } from '../domain/drift/difference.ts';
import { getPersistedDocuments } from '../domain/drift/node-drift.ts';
import type { TalosClient } from '../talosctl/client.ts';
import { stringifyDocuments } from '../talosctl/parse/configuration-documents.ts';
import type { RequestOptions } from '../talosctl/reading.ts';
import { decodeUnchecked } from '../text/decode.ts';
import { readFolderTalosVersion } from './deploy-files.ts';
import { getGenConfigInputs } from './gen-config-inputs.ts';
import { getConfiguredClusterId } from './joining-secrets.ts';

/** Describes the talosconfig's cluster, as reported by one of its control planes. */
export interface DiscoveredCluster extends ClusterToJoin {
  /** This is that control plane's machine configuration, with all secrets and the parts that 1.14 moved elsewhere. */
  readonly configuration: string;
}

const requestTimeoutMs = 10_000;

function isFolderOfOtherCluster(folder: string, documents: readonly ConfigDocument[]): boolean {
  const file = path.join(folder, 'secrets.yaml');
  if (!existsSync(file)) return false;
  const secrets = parse(decodeUnchecked(readFileSync(file))) as {
    readonly cluster?: { readonly id?: unknown };
    readonly certs?: { readonly os?: { readonly crt?: unknown } };
  } | null;
  const id = getConfiguredClusterId(documents);
  // The cluster ID is preferred because it survives a CA rotation. Without one, the Talos CA identifies the cluster.
  const [own, theirs] = id
    ? [secrets?.cluster?.id, id]
    : [secrets?.certs?.os?.crt, getDocumentValue(documents, 'v1alpha1', 'machine', 'ca', 'crt')];
  // A value encrypted with SOPS cannot be compared.
  if (typeof own === 'string' && own.startsWith('ENC[')) return false;
  return own !== theirs;
}

/**
 * Lists the names that a new machine must not use. Discovery lists a machine for half an hour after it is gone, so a
 * control plane that has left etcd and does not respond is ignored, and its successor may reuse the name.
 */
async function listTakenHostnames(
  client: TalosClient,
  listed: readonly DiscoveryMember[],
  members: readonly EtcdMember[],
  via: RequestOptions,
): Promise<readonly string[]> {
  const removed = listed.filter(
    ({ role, hostname }) => role === 'controlplane' && !members.some((member) => member.hostname === hostname),
  );
  const addresses = removed.flatMap((member) => member.addresses.slice(0, 1));
  const responses = addresses.length === 0 ? null : await client.read('version', addresses, via);
  const isGone = (member: DiscoveryMember): boolean =>
    removed.includes(member) && !member.addresses.some((address) => responses?.values.has(address));
  return listed.filter((member) => !isGone(member)).map(({ hostname }) => hostname);
}

/** Returns null if the node is not a control plane or reports too little. */
async function readClusterInfo(
  client: TalosClient,
  node: string,
  documents: readonly ConfigDocument[],
  folder: string,
  via: RequestOptions,
): Promise<DiscoveredCluster | null> {
  const talos = (await client.read('version', [node], via)).values.get(node)?.talosVersion;
  const nodes = (await client.read('members', [node], via)).values.get(node) ?? [];
  const members = (await client.read('etcdMembers', [node], via)).values.get(node);
  const given = getGenConfigInputs({ documents, talos: talos ?? null, kubernetes: null });
  if (!talos || !members || 'missing' in given) return null;
  // Patches must have the same form as the configuration that they are merged into.
  const contract = (await readFolderTalosVersion(folder)) ?? given.talosVersion;
  return {
    name: given.clusterName,
    endpoint: given.endpoint,
    contract,
    shared: extractSharedSettings(documents, contract),
    talos,
    kubernetes: given.kubernetesVersion,
    controlPlanes: members.length,
    nodes: await listTakenHostnames(client, nodes, members, via),
    isInFolder: existsSync(path.join(folder, 'secrets.yaml')),
    configuration: stringifyDocuments(documents.map(({ value }) => value)),
  };
}

/** Yields the configuration of each node that responds, trying the endpoint itself first. It may be a load balancer. */
async function* readNodeConfigurations(client: TalosClient, nodes: readonly string[], via: RequestOptions) {
  const itself = toCanonicalHost(via.endpoint);
  for (const node of new Set([itself, ...nodes])) {
    const { values, endpointFailure } = await client.readConfigurations([node], via);
    if (endpointFailure && node !== itself) return;
    const configuration = values.get(node);
    const documents = configuration && getPersistedDocuments(configuration);
    if (documents) yield [node, documents] as const;
  }
}

/** Returns null if no control plane responds or the folder belongs to another cluster. */
export async function findCluster(
  client: TalosClient,
  { endpoints, nodes }: { readonly endpoints: readonly string[]; readonly nodes: readonly string[] },
  folder: string,
): Promise<DiscoveredCluster | null> {
  for (const endpoint of endpoints) {
    const via = { endpoint, timeoutMs: requestTimeoutMs };
    for await (const [node, documents] of readNodeConfigurations(client, nodes, via)) {
      if (isFolderOfOtherCluster(folder, documents)) return null;
      const cluster = await readClusterInfo(client, node, documents, folder, via);
      if (cluster) return cluster;
    }
  }
  return null;
}
