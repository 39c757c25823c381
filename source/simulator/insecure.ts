import { getBareMachineStatus, getNonMemberReachability } from './bare/standing.ts';
import { type Call, dialError, findNodeState } from './call.ts';
import type { SimulatedNode } from './scenario.ts';
import { worldAt } from './world.ts';
import type { NodeState, World } from './world-state.ts';

/** Holds a machine in maintenance mode, and the world from which its resources are built. */
export interface Waiting {
  readonly world: World;
  readonly state: NodeState;
}

const certificateRequired =
  'rpc error: code = Unavailable desc = connection error: desc = "error reading server preface: remote error: tls: certificate required"';

/**
 * With `--insecure`, each `-n` is dialled directly and the first that responds is used. Nothing is forwarded, so a
 * control plane cannot act as a proxy.
 */
export function waitingMachine({ world, line }: Call): Waiting | { readonly error: string } {
  const results = line.nodes.map((address) => waitingAt(world, address));
  const [first = { error: noNodes }] = results;
  return results.find((one) => 'state' in one) ?? first;
}

/** A client without a certificate may only read. */
const role = 'os:reader';

const noNodes = 'failed to determine endpoints';

function waitingAt(world: World, address: string): Waiting | { readonly error: string } {
  const node = findNodeState(world, address);
  const reachability = node?.reachability ?? getNonMemberReachability(world, address);
  if (reachability === 'answers' || reachability === 'stranger') return { error: certificateRequired };
  if (reachability !== 'maintenance') return { error: dialError(address, reachability) };
  if (node) return { world: { ...world, scenario: { ...world.scenario, role } }, state: node };
  return aloneAt(world, address) ?? { error: certificateRequired };
}

/** Builds a world with only this machine, as it is before it joins a cluster. */
function aloneAt({ scenario, actions, now, faults: all }: World, address: string): Waiting | null {
  const { bare, bootstrappedAt: _, ...rest } = scenario;
  const machine = bare?.find((one) => one.node.address === address);
  if (!machine) return null;
  const status = getBareMachineStatus(machine, actions, now);
  if (status.stage !== 'waiting') return null;
  const node = withoutDisk(machine.node, status.lostDisk);
  const own = all.filter((fault) => fault.node === null || fault.node === address);
  const faults = [...own, { name: 'maintenance', node: address } as const];
  const world = worldAt({ ...rest, role, nodes: [node], faults }, [], now);
  const [state] = world.nodes;
  return state ? { world, state } : null;
}

function withoutDisk(node: SimulatedNode, lost: string | null): SimulatedNode {
  const { hardware } = node;
  if (!hardware || lost === null) return node;
  return { ...node, hardware: { ...hardware, disks: hardware.disks.filter(({ id }) => id !== lost) } };
}
