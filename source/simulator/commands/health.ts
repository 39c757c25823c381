import { type Call, fail, reach, reachOne } from '../call.ts';
import { isTalosctlFrom } from '../scenario.ts';
import { servicesOf } from '../services.ts';
import { worldAt } from '../world.ts';
import type { NodeState, World } from '../world-state.ts';

/** Which nodes `health` looks at, by address. */
interface HealthScope {
  readonly world: World;
  readonly controlPlanes: readonly string[];
  readonly workers: readonly string[];
}

interface HealthCheck {
  /** As in "etcd to be healthy". */
  readonly name: string;
  /** What it waits for, in several lines where there is one a node; null when it has passed. */
  readonly problem: (scope: HealthScope) => string | null;
}

const passes = (name: string): HealthCheck => ({ name, problem: () => null });

/** All that `talosctl health` waits for, in its order. */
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

/** The problems of single nodes, as recorded: up to 1.13 "2 error", and a blank line at the end. */
function ofNodes(
  world: World,
  addresses: readonly string[],
  problemOf: (state: NodeState) => string | null,
): string | null {
  const problems = addresses.flatMap((address) => {
    const state = reach(world, address);
    const problem = 'error' in state ? state.error : problemOf(state);
    return problem === null ? [] : [`\t* ${address}: ${problem}\n`];
  });
  if (problems.length === 0) return null;
  const all = problems.join('');
  if (!isTalosctlFrom(14, world.scenario)) return `${problems.length} error occurred:\n${all}\n`;
  return `${problems.length} error${problems.length === 1 ? '' : 's'} occurred:\n${all.trimEnd()}`;
}

function notRunning(state: NodeState, id: string, { now }: World): string | null {
  const service = servicesOf(state, now).find((candidate) => candidate.id === id);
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

/** "some nodes are not ready: [intel]": what Kubernetes says, with its names of the nodes. */
function some(what: string, scope: HealthScope, has: (state: NodeState) => boolean): string | null {
  const known = all(scope);
  const names = scope.world.nodes
    .filter((state) => known.includes(state.node.address) && has(state))
    .map(({ hostname }) => hostname);
  return names.length === 0 ? null : `some nodes are ${what}: [${names.join(' ')}]`;
}

/** talosctl's own, in ms. */
const defaultTimeout = 20 * 60_000;

/** How often a check that has not passed is made again, in ms. */
const again = 1000;

/** `health`: server-side checks, one after another; each is waited for. Everything goes to standard error. */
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
    // Ended by a signal, talosctl ends as if all were well.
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
  { name, problem: problemOf }: HealthCheck,
  nodes: Omit<HealthScope, 'world'>,
  deadline: number,
): Promise<'passed' | 'timeout' | 'ended'> {
  const tell = (words: string) => call.stderr(`waiting for ${name}: ${words}\n`);
  tell('...');
  let told: string | null = null;
  for (;;) {
    const { actions, now } = call.look();
    const problem = problemOf({ ...nodes, world: worldAt(call.world.scenario, actions, now) });
    if (problem === null) {
      tell('OK');
      return 'passed';
    }
    if (problem !== told) tell(problem);
    told = problem;
    if (now >= deadline) return 'timeout';
    if (!(await call.pause(Math.min(again, deadline - now)))) return 'ended';
  }
}
