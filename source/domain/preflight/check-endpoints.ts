import { toCanonicalHost } from '../base/address.ts';
import { getLastValue } from '../base/loaded.ts';
import { getNodeRole, nodeName } from '../cluster/nodes/node.ts';
import {
  createGroupFinding,
  createUnreadWarnings,
  describePendingRead,
  groupReadResults,
  type NodeLabel,
} from './answers.ts';
import { adviseMoreEndpoints, chooseEndpointForNode, getVirtualIps, listUndecidedEndpoints } from './endpoint.ts';
import { type CheckResult, makeFinding, makeWarning } from './finding.ts';
import type { NodePlan, PlanInput } from './plan.ts';
import type { NodeDownPolicy, RuleResult } from './policy.ts';
import { type Finding, getNodeSurvey } from './survey.ts';

interface RoutedNode extends Pick<NodePlan, 'address' | 'name' | 'role'> {
  /** True if the node only gets a new configuration and stays up, so any endpoint that reaches it will do. */
  readonly staysUp?: boolean;
}

interface EndpointRoute extends RoutedNode, ReturnType<typeof chooseEndpointForNode> {}

const virtualIpsSubjectText = 'the virtual IPs in the machine configuration';

/** Reports nodes that have no route, or whose route goes down with the node. */
function checkLostRoutes(
  routes: readonly EndpointRoute[],
  isSingle: boolean,
  policy: NodeDownPolicy,
  remedy: string,
): readonly Finding[] {
  const none = routes.filter(({ kind }) => kind === 'none');
  const itself = routes.filter(({ kind }) => kind === 'the node itself');
  return [
    ...createGroupFinding(none, (names) => makeFinding('blocked', `no endpoint reaches ${names}`, remedy)),
    ...createGroupFinding(itself, (names) =>
      isSingle
        ? makeWarning(
            'only-endpoint',
            `${names} is the only control plane and the only endpoint, so the cluster is not visible while it is down`,
            null,
          )
        : makeFinding(
            policy.needsOtherEndpoint ? 'blocked' : 'warning',
            `the only endpoint for ${names} is the node itself, which goes down`,
            remedy,
            { topics: 'own-endpoint' },
          ),
    ),
  ];
}

/** A virtual IP moves when its holder goes down, and talosctl then fails or hangs (T#14041, T#11830). */
function checkHeldVirtualIps(
  routes: readonly EndpointRoute[],
  isSingle: boolean,
  policy: NodeDownPolicy,
  input: PlanInput,
): readonly Finding[] {
  return routes.map(({ name, address, endpoint }) =>
    makeFinding(
      policy.needsOtherEndpoint ? 'blocked' : 'warning',
      `the endpoint ${endpoint} is a virtual IP that ${name} may hold; it will move to another node`,
      isSingle
        ? `use the node's own address as the endpoint: ${input.advise({ action: 'set endpoints', endpoints: [address] })}`
        : adviseMoreEndpoints(input),
      { address, key: `virtual-ip/${endpoint}` },
    ),
  );
}

function warnUncertainRoutes(routes: readonly EndpointRoute[], text: string, input: PlanInput): readonly Finding[] {
  return [...Map.groupBy(routes, ({ endpoint }) => endpoint)].flatMap(([endpoint, same]) =>
    createGroupFinding(same, (names) =>
      makeWarning(
        same.map(({ kind }) => `route/${kind}/${endpoint}`),
        `${names}: the endpoint ${endpoint} ${text}`,
        adviseMoreEndpoints(input),
      ),
    ),
  );
}

/**
 * Finds the unread configurations that could still reveal an endpoint as a virtual IP. A node announces a virtual IP
 * that it holds as its own, so only an address that the user gave for a node is certainly not virtual.
 */
function findMissingVirtualIpReads(
  routes: readonly EndpointRoute[],
  controlPlanes: readonly NodeLabel[],
  input: PlanInput,
) {
  const named = new Set(input.nodes.map(({ address }) => toCanonicalHost(address)));
  const unsure = routes.filter(
    ({ endpoint, kind }) =>
      (kind === 'another node' || kind === 'virtual') && !named.has(toCanonicalHost(endpoint ?? '')),
  );
  const { reading, unread } = groupReadResults(
    unsure.length > 0 ? controlPlanes : [],
    input,
    (address) => getNodeSurvey(input.survey, address).configuration,
  );
  // Endpoints known to be virtual already have a finding.
  return { reading, unread: unsure.some(({ kind }) => kind === 'another node') ? unread : [] };
}

/** Checks that an endpoint reaches each node, and stays up while the node is down. */
export function checkEndpoints(input: PlanInput, nodes: readonly RoutedNode[], policy: NodeDownPolicy): RuleResult {
  const routes = nodes
    .map((node): EndpointRoute => ({ ...node, ...chooseEndpointForNode(node.address, input) }))
    .filter(({ kind, staysUp }) => kind === 'none' || !staysUp);
  const controlPlanes = input.nodes
    .filter((node) => getNodeRole(node) !== 'worker')
    .map((node) => ({ address: node.address, name: nodeName(node) }));
  const isSingle = controlPlanes.length === 1;
  const virtual = routes.filter(({ kind }) => kind === 'virtual');
  const vips = getVirtualIps(input.survey);
  const isHeld = ({ role, endpoint }: EndpointRoute) => role !== 'worker' && vips.has(toCanonicalHost(endpoint ?? ''));
  // These reads are skipped if the policy tolerates the result, as a plan only waits for what could block it.
  const { reading, unread } = findMissingVirtualIpReads(policy.needsOtherEndpoint ? routes : [], controlPlanes, input);
  const lost = routes.filter(({ kind }) => kind === 'none' || kind === 'the node itself');
  const blocking = lost.filter(({ kind }) => kind === 'none' || policy.needsOtherEndpoint);
  const undecided = new Set(blocking.flatMap(({ address }) => listUndecidedEndpoints(address, input)));
  const endpoints = new Set(input.endpoints.map(toCanonicalHost));
  const hasEveryEndpoint = !isSingle && controlPlanes.every(({ address }) => endpoints.has(toCanonicalHost(address)));
  const lostRemedy = hasEveryEndpoint ? 'bring another control plane back' : adviseMoreEndpoints(input);
  return {
    findings: [
      ...(undecided.size > 0 ? [] : checkLostRoutes(lost, isSingle, policy, lostRemedy)),
      ...checkHeldVirtualIps(virtual.filter(isHeld), isSingle, policy, input),
      ...warnUncertainRoutes(
        virtual.filter((route) => !isHeld(route)),
        'is a virtual IP, a load balancer or an unknown node: the connection may drop',
        input,
      ),
      ...warnUncertainRoutes(
        routes.filter(({ kind }) => kind === 'host name'),
        'is a host name; unknown whether it points to the node itself',
        input,
      ),
      ...createUnreadWarnings(virtualIpsSubjectText, unread),
    ],
    reading:
      describePendingRead(
        'the status',
        controlPlanes.filter(({ address }) => undecided.has(address)),
      ) ?? describePendingRead(virtualIpsSubjectText, reading),
  };
}

/** All addresses and names of a node. */
function listNodeHosts({ address, name }: NodeLabel, { nodes, memberAddresses }: PlanInput): ReadonlySet<string> {
  const node = nodes.find((candidate) => candidate.address === address);
  const own = [address, name, ...(node?.announced.addresses ?? [])].map(toCanonicalHost);
  const machine = memberAddresses.filter((addresses) =>
    addresses.some((candidate) => own.includes(toCanonicalHost(candidate))),
  );
  return new Set([...own, ...machine.flat().map(toCanonicalHost)]);
}

/** Lists the hosts of the cluster endpoint in the configurations of these nodes, without duplicates. */
export function listClusterEndpoints({ survey }: PlanInput, nodes: readonly NodeLabel[]): readonly string[] {
  const endpoints = nodes.flatMap(
    ({ address }) => getLastValue(getNodeSurvey(survey, address).configuration)?.clusterEndpoint || [],
  );
  return [...new Set(endpoints.map(toCanonicalHost))];
}

const loopbackHostPattern = /^(localhost|::1|127(\.\d+){3})$/;

/**
 * talosctl drains through the cluster endpoint, and Go never uses a proxy for a loopback address
 * (golang.org/x/net/http/httpproxy).
 * @param drained - the nodes that talosctl drains
 */
export function checkForwardedDrain(input: PlanInput, drained: readonly NodeLabel[]): readonly Finding[] {
  const host = listClusterEndpoints(input, drained).find((endpoint) => loopbackHostPattern.test(endpoint));
  if (host === undefined) return [];
  if (input.hasProxyUrl) {
    const reason = `the Kubernetes API is at ${host}, so talosctl's drain connects to this computer, not to the proxy`;
    return [
      makeFinding('blocked', reason, 'use --jump HOST, or forward the ports and remove proxy-url from the talosconfig'),
    ];
  }
  if (!input.isForwarded) return [];
  const reason = `the Kubernetes API is at ${host}, so talosctl's drain connects to this computer, not to the jump host`;
  return [makeWarning('forwarded-drain', reason, 'use --jump-mode remote, or forward its port with ssh -L')];
}

/**
 * Warns if one of the nodes that go down is this cluster endpoint.
 *
 * @param until - says how long kubectl fails
 */
export function checkClusterEndpoint(
  input: PlanInput,
  host: string,
  nodes: readonly NodeLabel[],
  until = 'while it is down',
  remedy = 'if that matters, use a virtual IP or load balancer as the cluster endpoint',
): Finding | null {
  const owner = nodes.find((node) => listNodeHosts(node, input).has(host));
  // Discovery lists a virtual IP for the node that holds it, but another control plane takes it over.
  if (!owner || getVirtualIps(input.survey).has(host)) return null;
  return makeWarning(
    `cluster-endpoint/${host}`,
    `${owner.name} is the cluster endpoint: kubectl fails ${until}`,
    remedy,
    owner,
  );
}

/** The quorum check says that a single node takes the cluster down, which covers its endpoints. */
export function foldSingleNodeWarnings({ nodes, etcd }: PlanInput, result: CheckResult): CheckResult {
  if (nodes.length !== 1 || etcd.members?.length !== 1) return result;
  const isImplied = ({ topics = [] }: Finding): boolean =>
    topics.some(({ id }) => id === 'only-endpoint' || id.startsWith('cluster-endpoint/'));
  if (!result.findings.some(isImplied)) return result;
  const findings = result.findings.filter((finding) => !isImplied(finding));
  return { ...result, findings, isNeeded: false, skipped: 'goes down with the only node' };
}
