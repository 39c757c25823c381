import { hostOf } from './address.ts';
import { talosctlLine } from './command-line.ts';
import type { Failure, FailureKind } from './failure.ts';
import type { NodeRecord } from './node.ts';

/** Problems of a single endpoint: another one may work. An expired certificate, in contrast, affects all endpoints. */
const ofOneKinds: readonly FailureKind[] = ['no-route', 'refused', 'timeout', 'name', 'unavailable', 'certificate'];

const kubernetesPort = /:6443\/*$/;
/**
 * A load balancer forwards calls to a control plane, which may not be able to reach the balancer's address as a node.
 */
const nameThem = (): string =>
  `check the endpoint; if it is a load balancer or a virtual IP, set the nodes: --nodes ADDRESS, or permanently \`${talosctlLine('config', 'node', 'ADDRESS…')}\``;
const checkIt = (): string =>
  `check the endpoint: --endpoints ADDRESS, or permanently \`${talosctlLine('config', 'endpoint', 'ADDRESS…')}\``;

/** False for an endpoint that is used as a node because none was named. */
const isNamed = ({ sources }: Pick<NodeRecord, 'sources'>): boolean => sources.some((source) => source !== 'endpoint');

/**
 * The message if no endpoint works.
 *
 * @param failure - the first endpoint's failure
 * @param tried - the configured endpoints; empty if the failure is not about an endpoint
 * @param nodes - the nodes we wanted to reach
 */
export function endpointTrouble(
  failure: Failure,
  tried: readonly string[],
  nodes: readonly Pick<NodeRecord, 'sources'>[],
): Failure {
  const { kind, message, hint } = failure;
  if (tried.length === 0 || !ofOneKinds.includes(kind)) return failure;
  const kubernetes = tried.find((endpoint) => kubernetesPort.test(endpoint));
  if (kubernetes !== undefined) {
    const what = `endpoint ${kubernetes} is the Kubernetes API, not the Talos API: ${message}`;
    return { kind, message: what, hint: `set it to ${hostOf(kubernetes)}, without a port: Talos uses 50000` };
  }
  const who =
    tried.length === 1 ? `endpoint ${tried[0]} not reachable` : `no endpoint reachable (${tried.length} tried)`;
  if (!nodes.some(isNamed)) {
    return { kind, message: `${who}, and no nodes are set: ${message}`, hint: nameThem() };
  }
  return { kind, message: `${who}: ${message}`, hint: hint ?? checkIt() };
}

/**
 * The failure of a node while no endpoint works. Only a node that is an endpoint itself has failed. The other nodes are
 * unknown, and so is an endpoint that nobody named as a node.
 */
export function failureBehind(
  { trouble, endpoints }: { readonly trouble: Failure | null; readonly endpoints: readonly string[] },
  node: Pick<NodeRecord, 'address' | 'sources'>,
  failure: Failure,
): Failure {
  if (!trouble || !ofOneKinds.includes(failure.kind)) return failure;
  const isEndpoint = endpoints.some((endpoint) => hostOf(endpoint) === hostOf(node.address));
  if (isEndpoint && isNamed(node)) return failure;
  return { ...trouble, kind: 'endpoint' };
}
