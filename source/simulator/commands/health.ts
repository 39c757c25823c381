import { type Call, fail, reach, reachOne } from '../call.ts';
import { isTalosctlFrom } from '../scenario.ts';
import { listSimulatedServices } from '../services.ts';
import { worldAt } from '../world.ts';
import type { NodeState, World } from '../world-state.ts';

/** Lists the addresses of the nodes that `health` checks. */
interface HealthScope {
  readonly world: World;
  readonly controlPlanes: readonly string[];
  readonly workers: readonly string[];
}

interface HealthCheck {
  /** This is a phrase such as "etcd to be healthy". */
  readonly name: string;
  /** Returns the problem, which may have one line per node, or null once the check has passed. */
  readonly problem: (scope: HealthScope) => string | null;
}

const passes = (name: string): HealthCheck => ({ name, problem: () => null });

/** These are all the checks of `talosctl health`, in its order. */
const healthChecks: readonly HealthCheck[] = [
  {
    name: 'etcd to be healthy',
    problem: ({ world, controlPlanes }) => ofNodes(world, controlPlanes, (state) => notRunning(state, 'etcd', world)),
  },
  passes('etcd members to be consistent across nodes'),
  passes('etcd members to be control plane nodes'),
  { name: 'apid to be ready', problem: ({ world, ...nodes }) => ofNodes(world, all(nodes), () => null) },
  passes('all nodes memory sizes'),
  passes('all nodes disk sizes'),
  passes('no diagnostics'),
  {
    name: 'kubelet to be healthy',
    problem: ({ world, ...nodes }) => ofNodes(world, all(nodes), (state) => notRunning(state, 'kubelet', world)),
  },
  {
    name: 'all nodes to finish boot sequence',
    problem: ({ world, ...nodes }) => ofNodes(world, all(nodes), bootProblem),
  },
  passes('all k8s nodes to report'),
  passes('all control plane static pods to be running'),
  passes('all control plane components to be ready'),
  {
    name: 'all k8s nodes to report ready',
    problem: (scope) => some('not ready', scope, ({ kubernetesReady }) => !kubernetesReady),
  },
  passes('kube-proxy to report ready'),
  passes('coredns to report ready'),
  {
    name: 'all k8s nodes to report schedulable',
    problem: (scope) => some('not schedulable', scope, ({ cordoned }) => cordoned),
  },
];

function all({ controlPlanes, workers }: Omit<HealthScope, 'world'>): readonly string[] {
  return [...controlPlanes, ...workers];
}

/** As in the recordings, talosctl up to 1.13 prints "2 error" and ends with a blank line. */
function ofNodes(
  world: World,
  addresses: readonly string[],
  findProblem: (state: NodeState) => string | null,
): string | null {
  const problems = addresses.flatMap((address) => {
    const state = reach(world, address);
    const problem = 'error' in state ? state.error : findProblem(state);
    return problem === null ? [] : [`\t* ${address}: ${problem}\n`];
  });
  if (problems.length === 0) return null;
  const all = problems.join('');
  if (!isTalosctlFrom(14, world.scenario)) return `${problems.length} error occurred:\n${all}\n`;
  return `${problems.length} error${problems.length === 1 ? '' : 's'} occurred:\n${all.trimEnd()}`;
}

function notRunning(state: NodeState, id: string, { now }: World): string | null {
  const service = listSimulatedServices(state, now).find((candidate) => candidate.id === id);
  if (!service) return null;
  if (service.state === 'Running') return service.health === 'OK' ? null : `service is not healthy: ${id}`;
  const message = service.events[0]?.message ?? '';
  return `service "${id}" not in expected state "Running": current state [${service.state}] ${message}`;
}

function bootProblem({ booting, rebooting, goingDown, withoutCluster }: NodeState): string | null {
  if (booting || withoutCluster) return 'machine is not running yet: current stage booting';
  if (goingDown) return `machine is not running yet: current stage ${goingDown}`;
  return rebooting ? 'machine is not running yet: current stage rebooting' : null;
}

/** Returns text such as "some nodes are not ready: [intel]", using the Kubernetes node names. */
function some(what: string, scope: HealthScope, has: (state: NodeState) => boolean): string | null {
  const known = all(scope);
  const names = scope.world.nodes
    .filter((state) => known.includes(state.node.address) && has(state))
    .map(({ hostname }) => hostname);
  return names.length === 0 ? null : `some nodes are ${what}: [${names.join(' ')}]`;
}

/** This is talosctl's own default. */
const defaultTimeout = 20 * 60_000;

const again = 1000;

/** Simulates `health`, which waits for each server-side check in turn. All output goes to standard error. */
export async function health(call: Call): Promise<number> {
  const state = await reachOne(call, 'health');
  if ('problem' in state) return fail(call, state.problem);
  if ('error' in state) return failWith(call, state.error);
  const { controlPlaneNodes, workerNodes, waitTimeout } = call.line;
  const isDiscovered = controlPlaneNodes.length + workerNodes.length === 0;
  const of = (role: string) =>
    call.world.scenario.nodes.filter((node) => node.role === role).map(({ address }) => address);
  const nodes = {
    controlPlanes: isDiscovered ? of('controlplane') : controlPlaneNodes,
    workers: isDiscovered ? of('worker') : workerNodes,
  };
  if (isDiscovered) {
    const quoted = [...nodes.controlPlanes, ...nodes.workers].map((address) => `"${address}"`);
    call.stderr(`discovered nodes: [${quoted.join(' ')}]\n`);
  }
  const deadline = call.look().now + (waitTimeout ?? defaultTimeout);
  for (const check of healthChecks) {
    const outcome = await waitFor(call, check, nodes, deadline);
    // When a signal stops it, talosctl exits as if every check had passed.
    if (outcome === 'ended') return 0;
    if (outcome === 'timeout') {
      return failWith(call, 'rpc error: code = DeadlineExceeded desc = context deadline exceeded');
    }
  }
  return 0;
}

const failWith = (call: Call, error: string): number =>
  fail(call, isTalosctlFrom(14, call.world.scenario) ? error : `healthcheck error: ${error}`);

async function waitFor(
  call: Call,
  { name, problem: findProblem }: HealthCheck,
  nodes: Omit<HealthScope, 'world'>,
  deadline: number,
): Promise<'passed' | 'timeout' | 'ended'> {
  const report = (message: string) => call.stderr(`waiting for ${name}: ${message}\n`);
  report('...');
  let lastProblem: string | null = null;
  for (;;) {
    const { actions, now } = call.look();
    const problem = findProblem({ ...nodes, world: worldAt(call.world.scenario, actions, now) });
    if (problem === null) {
      report('OK');
      return 'passed';
    }
    if (problem !== lastProblem) report(problem);
    lastProblem = problem;
    if (now >= deadline) return 'timeout';
    if (!(await call.pause(Math.min(again, deadline - now)))) return 'ended';
  }
}
