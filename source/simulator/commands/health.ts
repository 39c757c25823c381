import { connectToNode, connectToSingleNode, failCall, type TalosctlCall } from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import { getWorldAt } from '../cluster/world.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listSimulatedServices } from '../machine/services.ts';

/** Lists the addresses of the nodes that `health` checks. */
interface HealthScope {
  readonly world: World;
  readonly controlPlanes: readonly string[];
  readonly workers: readonly string[];
}

interface HealthCheck {
  /** A phrase such as "etcd to be healthy". */
  readonly name: string;
  /** Returns the problem, which may have one line per node, or null once the check has passed. */
  readonly problem: (scope: HealthScope) => string | null;
}

const createPassingCheck = (name: string): HealthCheck => ({ name, problem: () => null });

/** All the checks of `talosctl health`, in its order. */
const healthChecks: readonly HealthCheck[] = [
  {
    name: 'etcd to be healthy',
    problem: ({ world, controlPlanes }) =>
      collectNodeProblems(world, controlPlanes, (state) => findServiceProblem(state, 'etcd', world)),
  },
  createPassingCheck('etcd members to be consistent across nodes'),
  createPassingCheck('etcd members to be control plane nodes'),
  {
    name: 'apid to be ready',
    problem: ({ world, ...nodes }) => collectNodeProblems(world, listAllAddresses(nodes), () => null),
  },
  createPassingCheck('all nodes memory sizes'),
  createPassingCheck('all nodes disk sizes'),
  createPassingCheck('no diagnostics'),
  {
    name: 'kubelet to be healthy',
    problem: ({ world, ...nodes }) =>
      collectNodeProblems(world, listAllAddresses(nodes), (state) => findServiceProblem(state, 'kubelet', world)),
  },
  {
    name: 'all nodes to finish boot sequence',
    problem: ({ world, ...nodes }) => collectNodeProblems(world, listAllAddresses(nodes), findBootProblem),
  },
  createPassingCheck('all k8s nodes to report'),
  createPassingCheck('all control plane static pods to be running'),
  createPassingCheck('all control plane components to be ready'),
  {
    name: 'all k8s nodes to report ready',
    problem: (scope) => describeMatchingNodes('not ready', scope, ({ kubernetesReady }) => !kubernetesReady),
  },
  createPassingCheck('kube-proxy to report ready'),
  createPassingCheck('coredns to report ready'),
  {
    name: 'all k8s nodes to report schedulable',
    problem: (scope) => describeMatchingNodes('not schedulable', scope, ({ cordoned }) => cordoned),
  },
];

function listAllAddresses({ controlPlanes, workers }: Omit<HealthScope, 'world'>): readonly string[] {
  return [...controlPlanes, ...workers];
}

/** Up to 1.13, talosctl prints "2 error" without a plural and ends with a blank line, as the recordings show. */
function collectNodeProblems(
  world: World,
  addresses: readonly string[],
  findProblem: (state: NodeState) => string | null,
): string | null {
  const problems = addresses.flatMap((address) => {
    const state = connectToNode(world, address);
    const problem = 'problem' in state ? state.problem : findProblem(state);
    return problem === null ? [] : [`\t* ${address}: ${problem}\n`];
  });
  if (problems.length === 0) return null;
  const all = problems.join('');
  if (!isTalosctlAtLeast(14, world.scenario)) return `${problems.length} error occurred:\n${all}\n`;
  return `${problems.length} error${problems.length === 1 ? '' : 's'} occurred:\n${all.trimEnd()}`;
}

function findServiceProblem(state: NodeState, id: string, { now }: World): string | null {
  const service = listSimulatedServices(state, now).find((candidate) => candidate.id === id);
  if (!service) return null;
  if (service.state === 'Running') return service.health === 'OK' ? null : `service is not healthy: ${id}`;
  const message = service.events[0]?.message ?? '';
  return `service "${id}" not in expected state "Running": current state [${service.state}] ${message}`;
}

function findBootProblem({ booting, rebooting, goingDown, withoutCluster }: NodeState): string | null {
  if (booting || withoutCluster) return 'machine is not running yet: current stage booting';
  if (goingDown) return `machine is not running yet: current stage ${goingDown}`;
  return rebooting ? 'machine is not running yet: current stage rebooting' : null;
}

/** Returns text such as "some nodes are not ready: [intel]", using the Kubernetes node names. */
function describeMatchingNodes(
  condition: string,
  scope: HealthScope,
  isMatch: (state: NodeState) => boolean,
): string | null {
  const known = listAllAddresses(scope);
  const names = scope.world.nodes
    .filter((state) => known.includes(state.node.address) && isMatch(state))
    .map(({ hostname }) => hostname);
  return names.length === 0 ? null : `some nodes are ${condition}: [${names.join(' ')}]`;
}

/** This is talosctl's own default. */
const defaultTimeoutMs = 20 * 60_000;

const retryIntervalMs = 1000;

/** Simulates `health`, which waits for each server-side check in turn. All output goes to standard error. */
export async function simulateHealth(call: TalosctlCall): Promise<number> {
  const state = await connectToSingleNode(call, 'health');
  if (!state) return 1;
  if ('problem' in state) return failHealthCheck(call, state.problem);
  const { controlPlaneNodes, workerNodes, waitTimeout } = call.line;
  const isDiscovered = controlPlaneNodes.length + workerNodes.length === 0;
  const listByRole = (role: string) =>
    call.world.scenario.nodes.filter((node) => node.role === role).map(({ address }) => address);
  const nodes = {
    controlPlanes: isDiscovered ? listByRole('controlplane') : controlPlaneNodes,
    workers: isDiscovered ? listByRole('worker') : workerNodes,
  };
  if (isDiscovered) {
    const quoted = [...nodes.controlPlanes, ...nodes.workers].map((address) => `"${address}"`);
    call.stderr(`discovered nodes: [${quoted.join(' ')}]\n`);
  }
  const deadline = call.readActionLog().now + (waitTimeout ?? defaultTimeoutMs);
  for (const check of healthChecks) {
    const outcome = await waitForCheck(call, check, nodes, deadline);
    // When a signal stops it, talosctl exits as if every check had passed.
    if (outcome === 'ended') return 0;
    if (outcome === 'timeout') {
      return failHealthCheck(call, 'rpc error: code = DeadlineExceeded desc = context deadline exceeded');
    }
  }
  return 0;
}

const failHealthCheck = (call: TalosctlCall, error: string): number =>
  failCall(call, isTalosctlAtLeast(14, call.world.scenario) ? error : `healthcheck error: ${error}`);

async function waitForCheck(
  call: TalosctlCall,
  { name, problem: findProblem }: HealthCheck,
  nodes: Omit<HealthScope, 'world'>,
  deadline: number,
): Promise<'passed' | 'timeout' | 'ended'> {
  const report = (message: string) => call.stderr(`waiting for ${name}: ${message}\n`);
  report('...');
  let lastProblem: string | null = null;
  for (;;) {
    const { actions, now } = call.readActionLog();
    const problem = findProblem({ ...nodes, world: getWorldAt(call.world.scenario, actions, now) });
    if (problem === null) {
      report('OK');
      return 'passed';
    }
    if (problem !== lastProblem) report(problem);
    lastProblem = problem;
    if (now >= deadline) return 'timeout';
    if (!(await call.pause(Math.min(retryIntervalMs, deadline - now)))) return 'ended';
  }
}
