import type { Action } from './actions.ts';
import type { CommandLine } from './arguments.ts';
import { getNonMemberReachability } from './bare/standing.ts';
import type { FaultName } from './fault-catalogue.ts';
import type { Reachability } from './faults.ts';
import { multiError } from './go-format.ts';
import { findNode, isTalosctlFrom, type Scenario } from './scenario.ts';
import { dayMs } from './units.ts';
import { worldAt } from './world.ts';
import type { NodeState, World } from './world-state.ts';

/** Gives the simulated talosctl access to its caller's files. */
export interface Files {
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
export interface Moment {
  /** This is the same array as in the previous snapshot if nothing has been recorded since. */
  readonly actions: readonly Action[];
  readonly now: number;
}

/** Holds the inputs and outputs of one invocation of the simulated talosctl. */
export interface Call {
  readonly world: World;
  readonly line: CommandLine;
  /** Without the talosconfig file, there are no endpoints and no certificate. */
  readonly hasTalosconfig: boolean;
  /** This is the path of the talosconfig. */
  readonly talosconfig: string;
  /** A lone surrogate from U+DC80 to U+DCFF stands for a raw byte from 0x80 to 0xFF that is not valid UTF-8. */
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** An infinite wait never ends, and ignores SIGTERM. */
  readonly wait: (milliseconds: number) => Promise<void>;
  /** Returns the recorded actions and the current time. Streaming commands call this repeatedly. */
  readonly look: () => Moment;
  /** Returns the kubeconfig that Talos hands out, or null if there is no Kubernetes API to connect to. */
  readonly kubeconfig: () => string | null;
  readonly files: Files;
  /** Resolves to true after the delay, or to false as soon as talosctl is told to exit. */
  readonly pause: (milliseconds: number) => Promise<boolean>;
  /** Forces exit code 1 whatever is printed, as talosctl does from 1.14 on if one of several nodes fails. */
  readonly failInPart: () => void;
  /** Records a change that the call made to the cluster. */
  readonly record: (action: Action) => void;
}

/** Prints one line to stderr and returns talosctl's exit code for failures. */
export function fail(call: Call, message: string): number {
  call.stderr(`${message}\n`);
  return 1;
}

const dialErrors: Readonly<Record<Exclude<Reachability, 'answers' | 'maintenance' | 'stranger'>, string>> = {
  'no-route': 'connect: no route to host',
  refused: 'connect: connection refused',
  blackholed: 'i/o timeout',
};

function unavailable(description: string): string {
  return `rpc error: code = Unavailable desc = connection error: desc = "${description}"`;
}

/** This was recorded from a machine that had been reset and had generated its own certificate. */
const strangeCertificate =
  'transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by ' +
  String.raw`unknown authority (possibly because of \"x509: Ed25519 verification failure\" while trying to verify ` +
  String.raw`candidate authority certificate \"talos\")`;

export function dialError(host: string, reachability: Exclude<Reachability, 'answers'>): string {
  if (reachability === 'maintenance' || reachability === 'stranger') return unavailable(strangeCertificate);
  return unavailable(`transport: Error while dialing: dial tcp ${host}:50000: ${dialErrors[reachability]}`);
}

export function withCurrentWorld(call: Call): Call {
  const { actions, now } = call.look();
  return { ...call, world: worldAt(call.world.scenario, actions, now) };
}

/** Works like `pause`, but scales the delay by the scenario's `pace`. */
export function passTime(call: Call, milliseconds: number): Promise<boolean> {
  return call.pause(Math.round(milliseconds * call.world.scenario.pace));
}

/** Returns the nodes given with `-n`, or else those of the talosconfig. */
export function targets(call: Call): readonly string[] {
  return call.line.nodes.length > 0 ? call.line.nodes : call.world.scenario.nodes.map((node) => node.address);
}

/** Returns the error that stops talosctl from constructing its client, or null. */
export function clientProblem({ line, world, hasTalosconfig }: Call): string | null {
  const reason = 'error constructing client: failed to';
  if (world.scenario.bare && !hasTalosconfig) {
    return `${reason} create client connection: ${reason.slice(reason.indexOf('failed'))} resolve configuration context: talos config file is empty`;
  }
  if (!hasTalosconfig) return line.endpoints.length > 0 ? null : `${reason} determine endpoints`;
  if (line.context === null || line.context === (world.scenario.context ?? world.scenario.clusterName)) return null;
  return `${reason} resolve configuration context: context "${line.context}" not found in config`;
}

/** Dials the endpoints in turn. Returns null if one responds, and otherwise the last error message. */
export async function dialEndpoint(call: Call): Promise<string | null> {
  const { world } = call;
  let problem: string | null = null;
  for (const endpoint of endpoints(call)) {
    const reachability = endpointReachability(world, endpoint);
    if (reachability === 'answers') return handshakeProblem(call);
    if (reachability === 'blackholed') await call.wait(world.scenario.dialTimeout);
    problem = dialError(endpoint, reachability);
  }
  return problem;
}

function endpoints({ line, world }: Call): readonly string[] {
  return line.endpoints.length > 0 ? line.endpoints : world.scenario.endpoints;
}

export function endpointInUse(call: Call): string | null {
  return endpoints(call).find((one) => endpointReachability(call.world, one) === 'answers') ?? null;
}

export function endpointReachability(world: World, endpoint: string): Reachability {
  const node = findNode(world.scenario, endpoint);
  const dead = world.faults.some(
    (fault) => fault.name === 'endpoint-dead' && (fault.node === null || fault.node === node?.address),
  );
  if (dead) return 'refused';
  if (node) return findNodeState(world, node.address)?.reachability ?? getNonMemberReachability(world, endpoint);
  if (world.scenario.bare) return virtualReachability(world, endpoint);
  return world.scenario.endpoints.includes(endpoint) ? 'answers' : 'refused';
}

/** No control plane holds the virtual IP address until etcd is running. */
function virtualReachability({ nodes, scenario }: World, endpoint: string): Reachability {
  const isVirtual = nodes.some(({ installed }) => installed.virtualAddress === endpoint);
  return isVirtual && scenario.bootstrappedAt !== null ? 'answers' : 'no-route';
}

function handshakeProblem({ world, hasTalosconfig }: Call): string | null {
  if (!hasTalosconfig) {
    const reason = 'x509: certificate signed by unknown authority';
    return unavailable(`transport: authentication handshake failed: tls: failed to verify certificate: ${reason}`);
  }
  if (certificateExpiry(world) > world.now) return null;
  return unavailable('error reading server preface: remote error: tls: expired certificate');
}

/** The result is in ms since the epoch. One fault moves it to yesterday, and another to the near future. */
export function certificateExpiry({ scenario, faults, now }: World): number {
  const holds = (name: FaultName): boolean => faults.some((fault) => fault.name === name);
  if (holds('certificate-expired')) return Math.min(scenario.certificateExpiresAt, now - dayMs);
  // This is based on the start time so that it stays fixed, like the date in a real certificate.
  const soon = scenario.startedAt + 12.5 * dayMs;
  return holds('certificate-ends-soon') ? Math.min(scenario.certificateExpiresAt, soon) : scenario.certificateExpiresAt;
}

export function getClientRole({ faults, scenario }: World): Scenario['role'] {
  if (faults.some(({ name }) => name === 'role-reader')) return 'os:reader';
  return faults.some(({ name }) => name === 'role-operator') ? 'os:operator' : scenario.role;
}

export function findNodeState(world: World, name: string): NodeState | undefined {
  return world.byName.get(name);
}

/** Builds a node's refusal in gRPC's error format. */
export function rpcError(code: string, description: string): { readonly error: string } {
  return { error: `rpc error: code = ${code} desc = ${description}` };
}

/** A node returns this if the client's role lacks permission. */
export const notAuthorized = rpcError('PermissionDenied', 'not authorized');

/** Returns the node for one `-n` value, or the endpoint's error if the node cannot be reached. */
export function reach(world: World, target: string): NodeState | { readonly error: string } {
  const state = findNodeState(world, target);
  if (!state) return { error: dialError(target, getNonMemberReachability(world, target)) };
  return state.reachability === 'answers' ? state : { error: dialError(target, state.reachability) };
}

/** Waits for the endpoint's dial timeout if any of the nodes is dropping packets. */
export async function waitForDials(call: Call, nodes: readonly string[]): Promise<void> {
  const stuck = nodes.some((target) => findNodeState(call.world, target)?.reachability === 'blackholed');
  if (stuck) await call.wait(call.world.scenario.dialTimeout);
}

/** From 1.14 on, each node's error is a line with its name. Older versions print `legacyText`. */
export function nodeError({ world }: Call, target: string, error: string, older: string): string {
  return isTalosctlFrom(14, world.scenario) ? `error from node ${target}: ${error}` : older;
}

export interface NodeResponse<T> {
  /** This is the value passed to `-n`, which the NODE column echoes. */
  readonly target: string;
  readonly state: NodeState;
  readonly value: T;
}

/**
 * Sends one RPC to all nodes at once, as the endpoint's proxy does. If some nodes fail, a WARNING is printed. If all
 * fail, or the endpoint does, the error goes to stderr after any `prefix` and the result is null.
 */
export async function requestAllNodes<T>(
  call: Call,
  prefix: string,
  respond: (state: NodeState) => T | { readonly error: string },
): Promise<readonly NodeResponse<T>[] | null> {
  if (isTalosctlFrom(14, call.world.scenario)) return requestEachNode(call, prefix, respond);
  const problem = clientProblem(call);
  if (problem) return failed(call, problem);
  const unreachable = await dialEndpoint(call);
  const named = (message: string) => (prefix === '' ? message : `${prefix}: ${message}`);
  if (unreachable) return failed(call, named(unreachable));
  const answers: NodeResponse<T>[] = [];
  const errors: string[] = [];
  await waitForDials(call, targets(call));
  for (const target of targets(call)) {
    const state = reach(call.world, target);
    const value = 'error' in state ? state : respond(state);
    if ('error' in state || isError(value)) errors.push(`${target}: ${(value as { error: string }).error}`);
    else answers.push({ target, state, value: value as T });
  }
  if (answers.length === 0) return failed(call, named(multiError(errors)));
  if (errors.length > 0) call.stderr(`WARNING: ${multiError(errors)}\n`);
  return answers;
}

interface Reached {
  readonly target: string;
  readonly state: NodeState | { readonly error: string };
}

/** talosctl 1.14 contacts the nodes one by one. @param problem - an error that applies to all nodes, or null */
export async function reachEach(call: Call, problem: string | null): Promise<readonly Reached[]> {
  if (problem === null) await waitForDials(call, targets(call));
  return targets(call).map((target) => ({
    target,
    state: problem === null ? reach(call.world, target) : { error: problem },
  }));
}

/** talosctl 1.14 makes one request per node and prints one error per node. */
async function requestEachNode<T>(
  call: Call,
  prefix: string,
  respond: (state: NodeState) => T | { readonly error: string },
): Promise<readonly NodeResponse<T>[]> {
  const reached = await reachEach(call, clientProblem(call) ?? (await dialEndpoint(call)));
  return reached.flatMap(({ target, state }) => {
    const value = 'error' in state ? state : respond(state);
    if (!('error' in state) && !isError(value)) return [{ target, state, value }];
    const { error } = value as { readonly error: string };
    call.stderr(`${prefix === 'error getting version' ? prefix : 'error'} from node ${target}: ${error}\n`);
    call.failInPart();
    return [];
  });
}

function isError(value: unknown): value is { readonly error: string } {
  return typeof value === 'object' && value !== null && 'error' in value;
}

function failed(call: Call, message: string): null {
  fail(call, message);
  return null;
}

/** Prints the errors of individual nodes at the end of a command, and returns the exit code. */
export function endWith(call: Call, errors: readonly string[]): number {
  if (errors.length === 0) return 0;
  if (isTalosctlFrom(14, call.world.scenario)) return fail(call, errors.join('\n'));
  const count = errors.length === 1 ? '1 error' : `${errors.length} errors`;
  return fail(call, `${count} occurred:\n${errors.map((error) => ` ${error}`).join('\n')}`);
}

/**
 * For commands that take exactly one node, this returns that node. `problem` means that talosctl refused to make the
 * call, and `error` that the RPC failed.
 */
export async function reachOne(
  call: Call,
  command: string,
): Promise<NodeState | { readonly problem: string } | { readonly error: string }> {
  const [target = '', ...others] = targets(call);
  if (others.length > 0) {
    return { problem: `command ${JSON.stringify(command)} is not supported with multiple nodes` };
  }
  const problem = clientProblem(call);
  if (problem) return { problem };
  const unreachable = await dialEndpoint(call);
  if (unreachable) return { error: unreachable };
  await waitForDials(call, [target]);
  return reach(call.world, target);
}

/** Holds everything that one invocation of the simulated talosctl reads and affects. See `Call`. */
export interface Surroundings extends Omit<Call, 'world' | 'line' | 'hasTalosconfig' | 'talosconfig' | 'failInPart'> {
  readonly scenario: Scenario;
  /** Returns the path of the talosconfig that the command line selects. */
  readonly talosconfigOf: (line: CommandLine) => string;
  readonly hasTalosconfig: (line: CommandLine) => boolean;
}
