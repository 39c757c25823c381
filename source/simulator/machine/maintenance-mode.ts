import { getBareMachineStatus, getNonMemberReachability } from '../bare/machine-status.ts';
import { findNodeState, formatDialError, type RpcFailure, type TalosctlCall } from '../call.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';
import { getWorldAt } from '../cluster/world.ts';
import type { NodeState, World } from '../cluster/world-state.ts';

export interface MaintenanceMachine {
  readonly world: World;
  readonly state: NodeState;
}

const certificateRequiredMessage =
  'rpc error: code = Unavailable desc = connection error: desc = "error reading server preface: remote error: tls: certificate required"';

/**
 * With `--insecure`, each `-n` is dialled directly and the first that responds is used. Nothing is forwarded, so a
 * control plane cannot act as a proxy.
 */
export function findMaintenanceMachine({ world, line }: TalosctlCall): MaintenanceMachine | RpcFailure {
  const results = line.nodes.map((address) => connectInsecurely(world, address));
  const [first = { problem: noEndpointsMessage }] = results;
  return results.find((result) => 'state' in result) ?? first;
}

/** A client without a certificate may only read. */
const insecureClientRole = 'os:reader';

const noEndpointsMessage = 'failed to determine endpoints';

function connectInsecurely(world: World, address: string): MaintenanceMachine | RpcFailure {
  const node = findNodeState(world, address);
  const reachability = node?.reachability ?? getNonMemberReachability(world, address);
  if (reachability === 'answers' || reachability === 'stranger') return { problem: certificateRequiredMessage };
  if (reachability !== 'maintenance') return { problem: formatDialError(address, reachability) };
  if (node) return { world: { ...world, scenario: { ...world.scenario, role: insecureClientRole } }, state: node };
  return buildStandaloneWorld(world, address) ?? { problem: certificateRequiredMessage };
}

/** Builds a world with only this machine, as it is before it joins a cluster. */
function buildStandaloneWorld(
  { scenario, actions, now, faults: all }: World,
  address: string,
): MaintenanceMachine | null {
  const { bare, bootstrappedAt: _, ...rest } = scenario;
  const machine = bare?.find((bareMachine) => bareMachine.node.address === address);
  if (!machine) return null;
  const status = getBareMachineStatus(machine, actions, now);
  if (status.stage !== 'waiting') return null;
  const node = withoutDisk(machine.node, status.lostDisk);
  const machineFaults = all.filter((fault) => fault.node === null || fault.node === address);
  const faults = [...machineFaults, { name: 'maintenance', node: address } as const];
  const world = getWorldAt({ ...rest, role: insecureClientRole, nodes: [node], faults }, [], now);
  const [state] = world.nodes;
  return state ? { world, state } : null;
}

function withoutDisk(node: SimulatedNode, lost: string | null): SimulatedNode {
  const { hardware } = node;
  if (!hardware || lost === null) return node;
  return { ...node, hardware: { ...hardware, disks: hardware.disks.filter(({ id }) => id !== lost) } };
}
