import { toCanonicalHost } from './address.ts';
import { talosctlLine } from './command-line.ts';
import type { Failure, FailureKind } from './failure.ts';
import { isComputerBusy } from './failure.ts';
import type { NodeRecord } from './node.ts';

/** After these failures, another endpoint may work. An expired certificate, in contrast, affects them all. */
const perEndpointFailureKinds: readonly FailureKind[] = [
  'no-route',
  'refused',
  'timeout',
  'name',
  'unavailable',
  'certificate',
];

const kubernetesPortPattern = /:6443\/*$/;
/**
 * A load balancer forwards calls to a control plane, which may not be able to reach the balancer's address as a node.
 */
const formatMissingNodesHint = (): string =>
  `check the endpoint; if it is a load balancer or a virtual IP, set the nodes: --nodes ADDRESS, or permanently \`${talosctlLine('config', 'node', 'ADDRESS…')}\``;
const formatEndpointHint = (): string =>
  `check the endpoint: --endpoints ADDRESS, or permanently \`${talosctlLine('config', 'endpoint', 'ADDRESS…')}\``;

/** Returns false for an endpoint that is used as a node only because no node was named. */
const isExplicitNode = ({ sources }: Pick<NodeRecord, 'sources'>): boolean =>
  sources.some((source) => source !== 'endpoint');

/**
 * Builds the failure to show if no endpoint works, from the first endpoint's `failure`. `tried` lists the configured
 * endpoints, and is empty if the failure is not about an endpoint.
 */
export function explainEndpointFailure(
  failure: Failure,
  tried: readonly string[],
  nodes: readonly Pick<NodeRecord, 'sources'>[],
): Failure {
  const { kind, message, hint } = failure;
  if (tried.length === 0 || isComputerBusy(failure) || !perEndpointFailureKinds.includes(kind)) return failure;
  const kubernetes = tried.find((endpoint) => kubernetesPortPattern.test(endpoint));
  if (kubernetes !== undefined) {
    const text = `endpoint ${kubernetes} is the Kubernetes API, not the Talos API: ${message}`;
    return { kind, message: text, hint: `set it to ${toCanonicalHost(kubernetes)}, without a port: Talos uses 50000` };
  }
  const summary =
    tried.length === 1 ? `endpoint ${tried[0]} not reachable` : `no endpoint reachable (${tried.length} tried)`;
  if (!nodes.some(isExplicitNode)) {
    return { kind, message: `${summary}, and no nodes are set: ${message}`, hint: formatMissingNodesHint() };
  }
  return { kind, message: `${summary}: ${message}`, hint: hint ?? formatEndpointHint() };
}

/**
 * Returns the failure to show for a node while no endpoint works. A node keeps its own failure only if the user named
 * it and it is also an endpoint. The state of all other nodes is unknown.
 */
export function attributeNodeFailure(
  { accessFailure, endpoints }: { readonly accessFailure: Failure | null; readonly endpoints: readonly string[] },
  node: Pick<NodeRecord, 'address' | 'sources'>,
  failure: Failure,
): Failure {
  if (!accessFailure || !perEndpointFailureKinds.includes(failure.kind)) return failure;
  const isEndpoint = endpoints.some((endpoint) => toCanonicalHost(endpoint) === toCanonicalHost(node.address));
  if (isEndpoint && isExplicitNode(node)) return failure;
  return { ...accessFailure, kind: 'endpoint' };
}
