import { toCanonicalHost } from '../../base/address.ts';
import { type Failure, type FailureKind, isComputerBusy } from '../../base/failure.ts';
import type { NodeRecord } from '../nodes/node.ts';

/** After these failures, another endpoint may work. An expired certificate, in contrast, affects them all. */
const perEndpointFailureKinds: readonly FailureKind[] = [
  'no-route',
  'refused',
  'timeout',
  'name',
  'unavailable',
  'certificate',
];

/** Any other failure, such as a refused connection, either came over the link or never used it. */
const silentFailureKinds: readonly FailureKind[] = ['timeout', 'no-route', 'unavailable', 'name'];

/** Returns true for a failure that a lost link can cause just as well as a dead machine. */
export const isSilentFailure = ({ kind }: Pick<Failure, 'kind'>): boolean => silentFailureKinds.includes(kind);

const kubernetesPortPattern = /:6443\/*$/;
/**
 * A load balancer forwards calls to a control plane, which may not be able to reach the balancer's address as a node.
 */
const missingNodesHint = `check the endpoint; if it is a load balancer or a virtual IP, set the nodes: --nodes ADDRESS, or permanently in the talosconfig`;
const endpointHint = `check the endpoint: --endpoints ADDRESS, or permanently in the talosconfig`;

/** Returns false for an endpoint that is used as a node only because no node was named. */
const isExplicitNode = ({ sources }: Pick<NodeRecord, 'sources'>): boolean =>
  sources.some((source) => source !== 'endpoint');

/** What lies between this computer and the endpoints, other than a jump host. */
export type Route =
  /** `address` has no password. */
  | { readonly kind: 'proxy'; readonly address: string; readonly setIn: 'talosconfig' | 'HTTPS_PROXY' | 'https_proxy' }
  | { readonly kind: 'macOS' };

const localNetworkHint = 'allow your terminal in System Settings > Privacy & Security > Local Network, and restart it';

/** A sentence to add when a new machine cannot be reached. */
export function describeRoute(route: Route | undefined): string {
  if (route?.kind !== 'proxy') return route ? `On a Mac, also ${localNetworkHint}.` : '';
  return `talosctl connects through the proxy ${route.address}: check ${route.setIn}, or add the address to NO_PROXY.`;
}

function withRouteNamed(failure: Failure, route: Route | undefined): Failure {
  if (route?.kind === 'proxy') {
    const hint =
      route.setIn === 'talosconfig'
        ? 'check the proxy, or proxy-url in the talosconfig; talosctl before 1.14 ignores that'
        : `check the proxy in ${route.setIn}, or add the endpoints' IP addresses to NO_PROXY`;
    return { ...failure, message: `through the proxy ${route.address}: ${failure.message}`, hint };
  }
  // macOS 15 and newer give this error to an app without the permission (siderolabs/talos#10880).
  if (route?.kind !== 'macOS' || failure.kind !== 'no-route') return failure;
  return {
    ...failure,
    hint: `${localNetworkHint}; or ${failure.hint}`,
  };
}

/**
 * Builds the failure to show if no endpoint works, from the first endpoint's `failure`. `tried` lists the configured
 * endpoints, and is empty if the failure is not about an endpoint.
 */
export function explainEndpointFailure(
  failure: Failure,
  tried: readonly string[],
  nodes: readonly Pick<NodeRecord, 'sources'>[],
  route?: Route,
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
    return withRouteNamed(
      { kind, message: `${summary}, and no nodes are set: ${message}`, hint: missingNodesHint },
      route,
    );
  }
  return withRouteNamed({ kind, message: `${summary}: ${message}`, hint: hint ?? endpointHint }, route);
}

/** For a cluster that has never responded to a direct connection, which may be in another network. */
export function withJumpHostHint(failure: Failure): Failure {
  if (!isSilentFailure(failure) || isComputerBusy(failure) || failure.hint === null) return failure;
  return { ...failure, hint: `${failure.hint}; from another network, add --jump USER@HOST` };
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
