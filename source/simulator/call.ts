import type { CommandLine } from './arguments.ts';
import { getNonMemberReachability } from './bare/machine-status.ts';
import type { RecordedAction } from './cluster/actions.ts';
import type { FaultName } from './cluster/fault-catalogue.ts';
import type { Reachability } from './cluster/faults.ts';
import { findScenarioNode, isTalosctlAtLeast, type Scenario } from './cluster/scenario.ts';
import { getWorldAt } from './cluster/world.ts';
import type { NodeState, World } from './cluster/world-state.ts';
import { formatMultiError } from './output/go-format.ts';
import { dayMs } from './units.ts';

/** Gives the simulated talosctl access to its caller's files. */
export interface CallerFileSystem {
  readonly has: (path: string) => boolean;
  /** Returns null if there is no such file. */
  readonly read: (path: string) => string | null;
  /** Reads a binary file. If this is absent, each character from `read` stands for one byte. */
  readonly readBytes?: (path: string) => Buffer | null;
  /** Writes the whole file. A new file gets mode 0600 unless another mode is given. */
  readonly write: (path: string, content: string | Uint8Array, mode?: number) => void;
  /** Also creates any missing parent folders. */
  readonly makeFolder: (path: string) => void;
}

/** Holds the actions recorded so far, and the current time in ms since the epoch. */
export interface ActionLogSnapshot {
  /** The same array as in the previous snapshot if nothing has been recorded since. */
  readonly actions: readonly RecordedAction[];
  readonly now: number;
}

export interface TalosctlCall {
  readonly world: World;
  readonly line: CommandLine;
  /** Without the talosconfig file, there are no endpoints and no certificate. */
  readonly hasTalosconfig: boolean;
  readonly talosconfig: string;
  /** A lone surrogate from U+DC80 to U+DCFF stands for a raw byte from 0x80 to 0xFF that is not valid UTF-8. */
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** An infinite wait never ends, and ignores SIGTERM. */
  readonly wait: (milliseconds: number) => Promise<void>;
  /** Returns the recorded actions and the current time. Streaming commands call this repeatedly. */
  readonly readActionLog: () => ActionLogSnapshot;
  /** Returns the kubeconfig that Talos hands out, or null if there is no Kubernetes API to connect to. */
  readonly kubeconfig: () => string | null;
  readonly files: CallerFileSystem;
  /** Resolves to true after the delay, or to false as soon as talosctl is told to exit. */
  readonly pause: (milliseconds: number) => Promise<boolean>;
  /** Forces exit code 1 regardless of the output, as talosctl does from 1.14 on if one of several nodes fails. */
  readonly failInPart: () => void;
  readonly record: (action: RecordedAction) => void;
}

/** Prints one line to stderr and returns talosctl's exit code for failures. */
export function failCall(call: TalosctlCall, message: string): number {
  call.stderr(`${message}\n`);
  return 1;
}

const dialErrorByReachability: Readonly<Record<Exclude<Reachability, 'answers' | 'maintenance' | 'stranger'>, string>> =
  {
    'no-route': 'connect: no route to host',
    refused: 'connect: connection refused',
    blackholed: 'i/o timeout',
  };

function unavailableError(description: string): string {
  return `rpc error: code = Unavailable desc = connection error: desc = "${description}"`;
}

/** This was recorded from a machine that had been reset and had generated its own certificate. */
const unknownAuthorityMessage =
  'transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by ' +
  String.raw`unknown authority (possibly because of \"x509: Ed25519 verification failure\" while trying to verify ` +
  String.raw`candidate authority certificate \"talos\")`;

export function formatDialError(host: string, reachability: Exclude<Reachability, 'answers'>): string {
  if (reachability === 'maintenance' || reachability === 'stranger') return unavailableError(unknownAuthorityMessage);
  return unavailableError(
    `transport: Error while dialing: dial tcp ${host}:50000: ${dialErrorByReachability[reachability]}`,
  );
}

export function withCurrentWorld(call: TalosctlCall): TalosctlCall {
  const { actions, now } = call.readActionLog();
  return { ...call, world: getWorldAt(call.world.scenario, actions, now) };
}

/** Works like `pause`, but scales the delay by the scenario's `pace`. */
export function pauseScaled(call: TalosctlCall, milliseconds: number): Promise<boolean> {
  return call.pause(Math.round(milliseconds * call.world.scenario.pace));
}

/** Returns the nodes given with `-n`, or else those of the talosconfig. */
export function getTargetNodes(call: TalosctlCall): readonly string[] {
  return call.line.nodes.length > 0 ? call.line.nodes : call.world.scenario.nodes.map((node) => node.address);
}

export function findClientError({ line, world, hasTalosconfig }: TalosctlCall): string | null {
  const reason = 'error constructing client: failed to';
  if (world.scenario.bare && !hasTalosconfig) {
    return `${reason} create client connection: ${reason.slice(reason.indexOf('failed'))} resolve configuration context: talos config file is empty`;
  }
  if (!hasTalosconfig) return line.endpoints.length > 0 ? null : `${reason} determine endpoints`;
  if (line.context === null || line.context === (world.scenario.context ?? world.scenario.clusterName)) return null;
  return `${reason} resolve configuration context: context "${line.context}" not found in config`;
}

/** Dials the endpoints in turn. Returns null if one responds, and otherwise the last error message. */
export async function dialEndpoint(call: TalosctlCall): Promise<string | null> {
  const { world } = call;
  let problem: string | null = null;
  for (const endpoint of getEndpoints(call)) {
    const reachability = getEndpointReachability(world, endpoint);
    if (reachability === 'answers') return findHandshakeError(call);
    if (reachability === 'blackholed') await call.wait(world.scenario.dialTimeout);
    problem = formatDialError(endpoint, reachability);
  }
  return problem;
}

/** Talos listens on port 50000, so an endpoint with any other port is refused. */
const withoutApiPort = (endpoint: string): string => endpoint.replace(/^(?:\[(.+)\]|([^:]+)):50000$/, '$1$2');

function getEndpoints({ line, world }: TalosctlCall): readonly string[] {
  return (line.endpoints.length > 0 ? line.endpoints : world.scenario.endpoints).map(withoutApiPort);
}

export function findRespondingEndpoint(call: TalosctlCall): string | null {
  return getEndpoints(call).find((endpoint) => getEndpointReachability(call.world, endpoint) === 'answers') ?? null;
}

export function getEndpointReachability(world: World, endpoint: string): Reachability {
  const node = findScenarioNode(world.scenario, endpoint);
  const dead = world.faults.some(
    (fault) => fault.name === 'endpoint-dead' && (fault.node === null || fault.node === node?.address),
  );
  if (dead) return 'refused';
  if (node) return findNodeState(world, node.address)?.reachability ?? getNonMemberReachability(world, endpoint);
  if (world.scenario.bare) return getVipReachability(world, endpoint);
  return world.scenario.endpoints.map(withoutApiPort).includes(endpoint) ? 'answers' : 'refused';
}

/** No control plane holds the virtual IP address until etcd is running. */
function getVipReachability({ nodes, scenario }: World, endpoint: string): Reachability {
  const isVirtual = nodes.some(({ installed }) => installed.virtualAddress === endpoint);
  return isVirtual && scenario.bootstrappedAt !== null ? 'answers' : 'no-route';
}

function findHandshakeError({ world, hasTalosconfig }: TalosctlCall): string | null {
  if (!hasTalosconfig) {
    const reason = 'x509: certificate signed by unknown authority';
    return unavailableError(`transport: authentication handshake failed: tls: failed to verify certificate: ${reason}`);
  }
  if (getCertificateExpiry(world) > world.now) return null;
  return unavailableError('error reading server preface: remote error: tls: expired certificate');
}

/** Returns the client certificate's expiry, in ms since the epoch. Faults can move it to yesterday or to soon. */
export function getCertificateExpiry({ scenario, faults, now }: World): number {
  const hasFault = (name: FaultName): boolean => faults.some((fault) => fault.name === name);
  if (hasFault('certificate-expired')) return Math.min(scenario.certificateExpiresAt, now - dayMs);
  // This is based on the start time so that it stays fixed, like the date in a real certificate.
  const soon = scenario.startedAt + 12.5 * dayMs;
  return hasFault('certificate-ends-soon')
    ? Math.min(scenario.certificateExpiresAt, soon)
    : scenario.certificateExpiresAt;
}

export function getClientRole({ faults, scenario }: World): Scenario['role'] {
  if (faults.some(({ name }) => name === 'role-reader')) return 'os:reader';
  return faults.some(({ name }) => name === 'role-operator') ? 'os:operator' : scenario.role;
}

export function findNodeState(world: World, name: string): NodeState | undefined {
  return world.byName.get(name);
}

export type RpcFailure = { readonly problem: string };

/** Builds a node's refusal in gRPC's error format. */
export function createRpcError(code: string, description: string): RpcFailure {
  return { problem: `rpc error: code = ${code} desc = ${description}` };
}

/** A node returns this if the client's role lacks permission. */
export const notAuthorizedError = createRpcError('PermissionDenied', 'not authorized');

/** Returns the node for one `-n` value, or the endpoint's error if the node cannot be reached. */
export function connectToNode(world: World, target: string): NodeState | RpcFailure {
  const state = findNodeState(world, target);
  if (!state) return { problem: formatDialError(target, getNonMemberReachability(world, target)) };
  return state.reachability === 'answers' ? state : { problem: formatDialError(target, state.reachability) };
}

/** Waits for the endpoint's dial timeout if any of the nodes is dropping packets. */
export async function waitForDials(call: TalosctlCall, nodes: readonly string[]): Promise<void> {
  const stuck = nodes.some((target) => findNodeState(call.world, target)?.reachability === 'blackholed');
  if (stuck) await call.wait(call.world.scenario.dialTimeout);
}

/** From talosctl 1.14 on, the error line names the node. For older versions, `legacyText` is returned. */
export function formatNodeError({ world }: TalosctlCall, target: string, error: string, legacyText: string): string {
  return isTalosctlAtLeast(14, world.scenario) ? `error from node ${target}: ${error}` : legacyText;
}

export interface NodeResponse<T> {
  /** The value passed to `-n`, which the NODE column echoes. */
  readonly target: string;
  readonly state: NodeState;
  readonly value: T;
}

/**
 * Sends one RPC to all nodes at once, as the endpoint's proxy does. If some nodes fail, a WARNING is printed. If all
 * fail, or the endpoint does, the error goes to stderr after any `prefix` and the result is null.
 */
export async function requestAllNodes<T>(
  call: TalosctlCall,
  prefix: string,
  respond: (state: NodeState) => T | RpcFailure,
): Promise<readonly NodeResponse<T>[] | null> {
  if (isTalosctlAtLeast(14, call.world.scenario)) return requestEachNode(call, prefix, respond);
  const problem = findClientError(call);
  if (problem) return failWithNull(call, problem);
  const unreachable = await dialEndpoint(call);
  const withPrefix = (message: string) => (prefix === '' ? message : `${prefix}: ${message}`);
  if (unreachable) return failWithNull(call, withPrefix(unreachable));
  const responses: NodeResponse<T>[] = [];
  const errors: string[] = [];
  await waitForDials(call, getTargetNodes(call));
  for (const target of getTargetNodes(call)) {
    const state = connectToNode(call.world, target);
    const value = 'problem' in state ? state : respond(state);
    if ('problem' in state || isRpcFailure(value)) errors.push(`${target}: ${(value as RpcFailure).problem}`);
    else responses.push({ target, state, value: value as T });
  }
  if (responses.length === 0) return failWithNull(call, withPrefix(formatMultiError(errors)));
  if (errors.length > 0) call.stderr(`WARNING: ${formatMultiError(errors)}\n`);
  return responses;
}

interface NodeConnection {
  readonly target: string;
  readonly state: NodeState | RpcFailure;
}

/** talosctl 1.14 contacts the nodes one by one. @param problem - an error that applies to all nodes, or null */
export async function connectToEachNode(
  call: TalosctlCall,
  problem: string | null,
): Promise<readonly NodeConnection[]> {
  if (problem === null) await waitForDials(call, getTargetNodes(call));
  return getTargetNodes(call).map((target) => ({
    target,
    state: problem === null ? connectToNode(call.world, target) : { problem },
  }));
}

/** talosctl 1.14 makes one request per node and prints one error per node. */
async function requestEachNode<T>(
  call: TalosctlCall,
  prefix: string,
  respond: (state: NodeState) => T | RpcFailure,
): Promise<readonly NodeResponse<T>[]> {
  const reached = await connectToEachNode(call, findClientError(call) ?? (await dialEndpoint(call)));
  return reached.flatMap(({ target, state }) => {
    const value = 'problem' in state ? state : respond(state);
    if (!('problem' in state) && !isRpcFailure(value)) return [{ target, state, value }];
    const { problem } = value as RpcFailure;
    call.stderr(`${prefix === 'error getting version' ? prefix : 'error'} from node ${target}: ${problem}\n`);
    call.failInPart();
    return [];
  });
}

function isRpcFailure(value: unknown): value is RpcFailure {
  return typeof value === 'object' && value !== null && 'problem' in value;
}

function failWithNull(call: TalosctlCall, message: string): null {
  failCall(call, message);
  return null;
}

/** Prints the errors of individual nodes at the end of a command, and returns the exit code. */
export function exitWithNodeErrors(call: TalosctlCall, errors: readonly string[]): number {
  if (errors.length === 0) return 0;
  if (isTalosctlAtLeast(14, call.world.scenario)) return failCall(call, errors.join('\n'));
  const count = errors.length === 1 ? '1 error' : `${errors.length} errors`;
  return failCall(call, `${count} occurred:\n${errors.map((error) => ` ${error}`).join('\n')}`);
}

/** Returns the command's only node, or its RPC error. If talosctl refuses the call, this prints why and returns null. */
export async function connectToSingleNode(call: TalosctlCall, command: string): Promise<NodeState | RpcFailure | null> {
  const [target = '', ...others] = getTargetNodes(call);
  const refusal =
    others.length > 0
      ? `command ${JSON.stringify(command)} is not supported with multiple nodes`
      : findClientError(call);
  if (refusal) return failWithNull(call, refusal);
  const unreachable = await dialEndpoint(call);
  if (unreachable) return { problem: unreachable };
  await waitForDials(call, [target]);
  return connectToNode(call.world, target);
}

/** Holds everything that one invocation of the simulated talosctl reads and affects. See `TalosctlCall`. */
export interface SimulatorEnvironment
  extends Omit<TalosctlCall, 'world' | 'line' | 'hasTalosconfig' | 'talosconfig' | 'failInPart'> {
  readonly scenario: Scenario;
  readonly talosconfigOf: (line: CommandLine) => string;
  readonly hasTalosconfig: (line: CommandLine) => boolean;
}
