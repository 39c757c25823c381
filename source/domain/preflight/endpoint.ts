import { isIpAddress, toCanonicalHost } from '../base/address.ts';
import { getLastValue } from '../base/loaded.ts';
import { isNonNodeEndpoint } from '../cluster/inventory/own-endpoint.ts';
import { failureThreshold, getNodeRole, type NodeRecord } from '../cluster/nodes/node.ts';
import type { PlanInput } from './plan.ts';
import type { PlanSurvey } from './survey.ts';

/**
 * This classifies an endpoint relative to the node that goes down. Only `another node` is sure to stay up. A `tunnel`
 * (loopback), `host name` or `virtual` address (virtual IP or load balancer) may lead to the node itself.
 */
type EndpointKind = 'another node' | 'tunnel' | 'host name' | 'virtual' | 'the node itself' | 'none';

interface EndpointChoice {
  /** The endpoint as configured, or null if the kind is `none`. */
  readonly endpoint: string | null;
  readonly kind: EndpointKind;
}

const kindsInPreferenceOrder: readonly EndpointKind[] = [
  'another node',
  'tunnel',
  'host name',
  'virtual',
  'the node itself',
];

/**
 * Prefers another responding control plane, ideally the one in use, and picks the node itself only as a last resort.
 * Workers and silent nodes are excluded because they cannot forward calls.
 */
export function chooseEndpointForNode(address: string, input: PlanInput): EndpointChoice {
  const { endpoints, endpoint: inUse } = input;
  const usedFirst = [...endpoints].sort((a, b) => Number(b === inUse) - Number(a === inUse));
  const choices = usedFirst.flatMap((endpoint) => {
    const kind = classifyEndpoint(endpoint, address, input);
    return kind === 'none' ? [] : [{ endpoint, kind }];
  });
  const [best] = choices.sort(
    (a, b) => kindsInPreferenceOrder.indexOf(a.kind) - kindsInPreferenceOrder.indexOf(b.kind),
  );
  return best ?? { endpoint: null, kind: 'none' };
}

/** Keeps the present endpoints, because they may be the only ones that this computer reaches. */
export function adviseMoreEndpoints({ endpoints, nodes, advise }: PlanInput): string {
  const listed = new Set(endpoints.map(toCanonicalHost));
  const missing = nodes
    .filter((node) => getNodeRole(node) === 'controlplane' && !listed.has(toCanonicalHost(node.address)))
    .map(({ address }) => address);
  const remedy = 'add another control plane as an endpoint';
  if (missing.length === 0) return remedy;
  return `${remedy}: ${advise({ action: 'set endpoints', endpoints: [...endpoints, ...missing] })}`;
}

/** This index maps hosts to the machines that own them, according to the cluster. */
interface HostIndex {
  /** A node may announce a virtual IP while it holds it, but that is not the node's own address. */
  readonly virtual: ReadonlySet<string>;
  readonly owners: ReadonlyMap<string, NodeRecord>;
  /** The addresses of all machines in discovery, including those not shown as nodes. */
  readonly listed: ReadonlySet<string>;
}

/** Returns the virtual IPs from all machine configurations read so far. */
export function getVirtualIps({ nodes }: PlanSurvey): ReadonlySet<string> {
  const configurations = Object.values(nodes).map(({ configuration }) => getLastValue(configuration));
  return new Set(configurations.flatMap((summary) => summary?.virtualAddresses.map(toCanonicalHost) ?? []));
}

/** The index is needed for each of possibly hundreds of nodes, so it is built only once per input. */
const hostIndexCache = new WeakMap<PlanInput, HostIndex>();

function getHostIndex(input: PlanInput): HostIndex {
  return hostIndexCache.getOrInsertComputed(input, () => buildHostIndex(input));
}

function buildHostIndex({ nodes, survey, memberAddresses }: PlanInput): HostIndex {
  const machines = memberAddresses.map((addresses) => addresses.map(toCanonicalHost));
  const addressesByHost = new Map(machines.flatMap((own) => own.map((host) => [host, own] as const)));
  const owners = new Map<string, NodeRecord>();
  for (const node of nodes) {
    const own = [node.address, ...node.announced.addresses].map(toCanonicalHost);
    for (const host of [...own, ...own.flatMap((ownHost) => addressesByHost.get(ownHost) ?? [])]) {
      if (!owners.has(host)) owners.set(host, node);
    }
  }
  return { virtual: getVirtualIps(survey), owners, listed: new Set(machines.flat()) };
}

/** Returns `none` for a machine that cannot forward calls. */
function classifyEndpoint(endpoint: string, address: string, input: PlanInput): EndpointKind {
  const host = toCanonicalHost(endpoint);
  const isInUse = endpoint === input.endpoint;
  const { virtual, owners, listed } = getHostIndex(input);
  if (virtual.has(host)) return 'virtual';
  const owner = owners.get(host);
  const target = owners.get(toCanonicalHost(address));
  if (host === toCanonicalHost(address) || (target && (owner === target || isNodeHostname(target, host)))) {
    return 'the node itself';
  }
  if (owner) return canForwardCalls(owner, isInUse) ? 'another node' : 'none';
  if (listed.has(host)) return isInUse ? 'another node' : 'none';
  if (!isIpAddress(host)) return host === 'localhost' ? 'tunnel' : 'host name';
  // The address belongs to no node. With empty node lists, this call only rules out a loopback address.
  return isNonNodeEndpoint(endpoint, [], []) ? 'virtual' : 'tunnel';
}

/** Host names are not resolved, so only the node's own host name counts as a match. */
function isNodeHostname(node: NodeRecord, host: string): boolean {
  const hostname = getLastValue(node.facts.hostname) ?? node.announced.hostname;
  return hostname !== null && toCanonicalHost(hostname) === host;
}

/** Only control planes forward calls. A node of unknown role counts if it is the endpoint in use. */
function canForwardCalls(node: NodeRecord, isInUse: boolean): boolean {
  const role = getNodeRole(node);
  return node.contact.state === 'answering' && (role === 'controlplane' || (role === null && isInUse));
}

/** Lists the other endpoint nodes that are slow to respond, or whose role is still being read. They may turn out to be usable. */
export function listUndecidedEndpoints(address: string, input: PlanInput): readonly string[] {
  const { owners } = getHostIndex(input);
  const target = owners.get(toCanonicalHost(address));
  return input.endpoints.flatMap((endpoint) => {
    const owner = owners.get(toCanonicalHost(endpoint));
    if (!owner || owner === target) return [];
    const role = getNodeRole(owner);
    if (role !== null) return role === 'controlplane' && owner.contact.state === 'waiting' ? [owner.address] : [];
    const isLoading = owner.facts.machineType.status === 'loading' && owner.contact.failures < failureThreshold;
    return isLoading ? [owner.address] : [];
  });
}
