import { isIP } from 'node:net';
import type { Settings } from '../../config/settings.ts';
import { toCanonicalHost } from '../../domain/base/address.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { type Loaded, loadingState } from '../../domain/base/loaded.ts';
import { isClusterWithoutKubernetes, noEtcdFailure } from '../../domain/cluster/etcd/without-kubernetes.ts';
import { explainUnreadList, isUnexpectedFailure } from '../../domain/cluster/inventory/incomplete-list.ts';
import { mergeInventory } from '../../domain/cluster/inventory/inventory.ts';
import type { DiscoveryMember, KubernetesMachine } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { withSharedNames } from '../../domain/cluster/inventory/shared-hostnames.ts';
import { getNodeRole, type NodeRecord, type NodeRole, nodeName } from '../../domain/cluster/nodes/node.ts';
import { hasNameOrAddress } from '../../domain/cluster/nodes/node-facts.ts';
import { logsWithoutService } from '../../domain/logs/source.ts';
import { clusterStateFromSettings } from '../../program/cluster-store.ts';
import { findClosestName, formatNodeList, pickNodeByName } from '../../program/node-names.ts';
import { abortableDelay } from '../../state/pause.ts';
import type { NodeFailure, Reading } from '../../talosctl/reading.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ListingConnection, LogsConnection } from './cluster.ts';

/** This many nodes are sampled from each end of the list, because control planes come first and workers last. */
const sampledNodesPerRole = 4;

/** Reads the available service logs from a sample of the nodes. The list is empty if none responds. */
export async function readServiceLogNames(
  { channel }: LogsConnection,
  nodes: readonly { readonly address: string }[],
): Promise<readonly string[]> {
  const nodesToQuery = new Set([...nodes.slice(0, sampledNodesPerRole), ...nodes.slice(-sampledNodesPerRole)]);
  if (nodesToQuery.size === 0) return [];
  const { values } = await channel.readFact(
    'services',
    [...nodesToQuery].map(({ address }) => address),
  );
  const names = new Set([...values.values()].flat().map(({ id }) => id));
  return names.size === 0 ? [] : [...new Set([...names, ...logsWithoutService])].toSorted();
}

export interface LogTargetNode {
  /** The address as it is passed to `-n`. */
  readonly address: string;
  /** The name in the output. It is the name that the user typed, or else the host name if that is known. */
  readonly name: string;
  /** The role from the member list. It is null if the user named the node, so that none of its logs is skipped. */
  readonly role: NodeRole | null;
  /** It is the only value of `-n`, a bare word that the cluster does not know. */
  readonly isUnknown?: boolean;
}

export interface ChosenNodes {
  readonly nodes: readonly LogTargetNode[];
  /** Why nodes may be missing, or null. */
  readonly missing: string | null;
}

/** The member list is requested from at most this many nodes, and the first response is used. */
const maxMemberListRequests = 3;
/** The next node is asked if none has responded after this time. */
const nextRequestDelayMs = 500;

interface NodeListResult {
  readonly nodes: readonly NodeRecord[];
  /** The reason the member list could not be read, or null on success. */
  readonly failure: NodeFailure | null;
}

/** Returns the members that the first responding node reports, or the failure if none responds. */
async function readMembers(
  { channel, client }: LogsConnection,
  nodesToQuery: readonly string[],
): Promise<readonly DiscoveryMember[] | NodeFailure> {
  const readings: Reading<readonly DiscoveryMember[]>[] = [];
  async function ask(node: string): Promise<readonly DiscoveryMember[]> {
    const reading = await channel.request(node, client.readOne('members'));
    readings.push(reading);
    const members = reading.values.get(node);
    if (members === undefined) throw new Error(node);
    return members;
  }
  const responses: ReturnType<typeof ask>[] = [];
  const awaitFirst = () => Promise.any(responses).catch(() => null);
  for (const node of nodesToQuery.slice(0, maxMemberListRequests)) {
    responses.push(ask(node));
    if (await Promise.race([awaitFirst(), abortableDelay(nextRequestDelayMs)])) break;
  }
  const members = await awaitFirst();
  const [failure] = readings.flatMap(({ errors }) => [...errors.values()]);
  if (members !== null) return members;
  return (
    failure ?? {
      kind: 'other',
      message: 'no request was sent',
      hint: null,
      connection: false,
      isFromNode: false,
    }
  );
}

async function readNodeList(
  settings: Settings,
  cluster: LogsConnection,
  isFixed: boolean,
  machines?: Promise<readonly KubernetesMachine[] | Failure>,
): Promise<NodeListResult> {
  const { nodes } = clusterStateFromSettings(settings);
  const read = await readMembers(cluster, nodes.ids);
  const members = 'kind' in read ? null : read;
  const listed = await machines;
  const kubernetes = listed === undefined || 'kind' in listed ? null : listed;
  const merged = withSharedNames(mergeInventory(nodes, { members, etcdMembers: null, kubernetes }, isFixed));
  return {
    nodes: merged.ids.flatMap((id) => merged.byId[id] ?? []),
    failure: 'kind' in read ? read : null,
  };
}

/** Reads missing host names from the nodes, because without discovery only a node knows its own name. */
async function withHostnames(
  { channel }: LogsConnection,
  nodes: readonly NodeRecord[],
): Promise<readonly NodeRecord[]> {
  const unnamed = nodes.filter(({ announced }) => announced.hostname === null);
  if (unnamed.length === 0) return nodes;
  const { values } = await channel.readFact(
    'hostname',
    unnamed.map(({ address }) => address),
  );
  return nodes.map((node) => {
    const hostname = node.announced.hostname ?? values.get(node.address) ?? null;
    return { ...node, announced: { ...node.announced, hostname } };
  });
}

function unknownNodeHint(name: string, nodes: readonly NodeRecord[], services: readonly string[]): string {
  const safeName = sanitizeLine(name);
  if (services.includes(name)) return `; ${safeName} is a service: -s ${safeName}`;
  const suggestion = findClosestName(name, nodes.map(nodeName));
  if (suggestion !== null) return `: did you mean ${suggestion}?`;
  return `; nodes: ${formatNodeList(nodes)}`;
}

async function buildUnknownNodeError(
  name: string,
  { nodes, failure }: NodeListResult,
  cluster: LogsConnection,
): Promise<AppError> {
  if (failure) {
    const message = `cannot find the node ${sanitizeLine(name)}: ${failure.message}`;
    return new AppError(failure.kind, message, failure.hint ?? 'use IP addresses for the nodes');
  }
  const services = await readServiceLogNames(cluster, nodes);
  const message = `no node ${JSON.stringify(sanitizeLine(name))}${unknownNodeHint(name, nodes, services)}`;
  return new AppError('configuration', message);
}

async function resolveNamedNodes(
  named: readonly string[],
  settings: Settings,
  cluster: LogsConnection,
): Promise<readonly LogTargetNode[]> {
  const findDirectAddress = (name: string): string | null =>
    isIP(name) !== 0 ? name : (settings.nodes.find((node) => toCanonicalHost(node) === toCanonicalHost(name)) ?? null);
  if (named.every((name) => findDirectAddress(name) !== null)) {
    return named.map((name) => ({ address: findDirectAddress(name) ?? name, name, role: null }));
  }
  const { nodes: members, failure } = await readNodeList(settings, cluster, false);
  const isMissing = (name: string): boolean => !members.some((node) => hasNameOrAddress(node, name));
  const shouldReadHostnames = failure === null && named.some(isMissing);
  const nodes = shouldReadHostnames ? await withHostnames(cluster, members) : members;
  const addressOf = (name: string): string | null =>
    pickNodeByName(
      name,
      nodes.filter((node) => hasNameOrAddress(node, name)),
    )?.address ?? findDirectAddress(name);
  const unknown = named.find((name) => addressOf(name) === null);
  if (unknown !== undefined) throw await buildUnknownNodeError(unknown, { nodes, failure }, cluster);
  return named.map((name) => ({ address: addressOf(name) ?? name, name, role: null }));
}

/** If no endpoint responds, the word may well name a node that is down. */
async function isUnknownWord({ nodes, endpoints }: Settings, cluster: LogsConnection): Promise<boolean> {
  const [word = '', ...others] = nodes;
  const hosts = endpoints.map(toCanonicalHost);
  if (others.length > 0 || !/^[a-z][a-z0-9-]*$/.test(word) || hosts.includes(word)) return false;
  const members = await readMembers(cluster, hosts);
  if ('kind' in members) return false;
  const { byId } = mergeInventory({ ids: [], byId: {} }, { members, etcdMembers: null }, false);
  return !Object.values(byId).some((node) => hasNameOrAddress(node, word));
}

/** Only the control planes' own state tells a cluster without Kubernetes from one whose Kubernetes is down. */
async function runsWithoutKubernetes({ channel }: LogsConnection, nodes: readonly NodeRecord[]): Promise<boolean> {
  const controlPlanes = nodes.filter((node) => getNodeRole(node) !== 'worker');
  const addresses = controlPlanes.map(({ address }) => address);
  const [services, machineStatus, version] = await Promise.all([
    channel.readFact('services', addresses),
    channel.readFact('machineStatus', addresses),
    channel.readFact('version', addresses),
  ]);
  function pick<T>({ values }: Reading<T>, { address }: NodeRecord): Loaded<T> {
    const value = values.get(address);
    return value === undefined ? loadingState : { status: 'ok', value, at: Date.now() };
  }
  const withFacts = (node: NodeRecord): NodeRecord => ({
    ...node,
    facts: {
      ...node.facts,
      services: pick(services, node),
      machineStatus: pick(machineStatus, node),
      version: pick(version, node),
    },
  });
  return isClusterWithoutKubernetes(controlPlanes.map(withFacts));
}

/** Lists what discovery and Kubernetes know, as the tables do. `missing` says why that may not be all. */
async function listAllNodes(settings: Settings, cluster: ListingConnection) {
  if (settings.nodesFrom === 'configuration')
    return { ...(await readNodeList(settings, cluster, true)), missing: null };
  const machines = cluster.readMachines();
  const { nodes, failure: membersFailure } = await readNodeList(settings, cluster, false, machines);
  const read = await machines;
  const failure = 'kind' in read ? read : null;
  const isAbsent = isUnexpectedFailure(failure) && !membersFailure && (await runsWithoutKubernetes(cluster, nodes));
  const lastSeen = failure && !membersFailure ? await cluster.recallMachines() : [];
  const kubernetesFailure = isAbsent ? noEtcdFailure : failure;
  return { nodes, missing: explainUnreadList({ nodes, membersFailure, kubernetesFailure, lastSeen }) };
}

/**
 * Resolves the requested nodes. Addresses and configured names are used as they are, and other names are looked up in
 * the member list.
 * @param typedNames - the command-line name of each node in the settings, or null if none was named there
 * @throws AppError `configuration` for an unknown or ambiguous name, or another kind if names cannot be read
 */
export async function resolveLogNodes(
  named: readonly string[],
  typedNames: ReadonlyMap<string, string> | null,
  settings: Settings,
  cluster: ListingConnection,
): Promise<ChosenNodes> {
  if (named.length > 0) {
    const resolved = await resolveNamedNodes(named, settings, cluster);
    const first = (address: string): number => resolved.findIndex((node) => node.address === address);
    return { nodes: resolved.filter(({ address }, index) => first(address) === index), missing: null };
  }
  if (typedNames) {
    const isUnknown = await isUnknownWord(settings, cluster);
    const nodes = settings.nodes.map((address) => ({
      address,
      name: typedNames.get(address) ?? address,
      role: null,
      ...(isUnknown && { isUnknown }),
    }));
    return { nodes, missing: settings.selectionGap ?? null };
  }
  const { nodes, missing } = await listAllNodes(settings, cluster);
  const targets = nodes.map((node) => ({ address: node.address, name: nodeName(node), role: node.announced.role }));
  return { nodes: targets, missing };
}
