import type { Action } from './actions.ts';
import type { CommandLine } from './arguments.ts';
import { outsideOf } from './bare/standing.ts';
import type { FaultName } from './fault-catalogue.ts';
import type { Reachability } from './faults.ts';
import { multiError } from './go-format.ts';
import { findNode, isTalosctlFrom, type Scenario } from './scenario.ts';
import { day } from './units.ts';
import { worldAt } from './world.ts';
import type { NodeState, World } from './world-state.ts';

/** The files of whoever called the simulated talosctl. */
export interface Files {
  readonly has: (path: string) => boolean;
  /** null when there is no such file. */
  readonly read: (path: string) => string | null;
  /** The same, of a file that is no text; without it, each letter of `read` is a byte. */
  readonly readBytes?: (path: string) => Buffer | null;
  /** Writes the whole file, of mode 0600 where it makes it and no other is given. */
  readonly write: (path: string, content: string | Uint8Array, mode?: number) => void;
  /** With those above it, where they are not there. */
  readonly makeFolder: (path: string) => void;
}

/** The actions recorded so far, and the time in ms since the epoch. */
export interface Moment {
  /** The same object as at the last look when nothing was recorded since. */
  readonly actions: readonly Action[];
  readonly now: number;
}

/** One run of the simulated talosctl: what a command reads, and where it writes. */
export interface Call {
  readonly world: World;
  readonly line: CommandLine;
  /** Whether the talosconfig file is there; without it there are no endpoints and no certificate. */
  readonly hasTalosconfig: boolean;
  /** Its path. */
  readonly talosconfig: string;
  /** A lone surrogate U+DC80 to U+DCFF stands for the byte 0x80 to 0xFF, which is no UTF-8. */
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Waits so many ms; for infinity never ends, deaf to SIGTERM. */
  readonly wait: (milliseconds: number) => Promise<void>;
  /** What has been recorded, and what time it is: for streams, again and again. */
  readonly look: () => Moment;
  /** The kubeconfig that Talos hands out; null where there is no Kubernetes API that it could lead to. */
  readonly kubeconfig: () => string | null;
  readonly files: Files;
  /** Waits so many ms, and is true; false, and at once, when talosctl is to end. */
  readonly pause: (milliseconds: number) => Promise<boolean>;
  /** Has talosctl exit with 1, whatever else it prints: from 1.14 on it does so where one of several nodes fails. */
  readonly failInPart: () => void;
  /** Keeps what the call has done to the cluster. */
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

/** As recorded of a machine that had been reset and made itself a certificate. */
const strangeCertificate =
  'transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by ' +
  String.raw`unknown authority (possibly because of \"x509: Ed25519 verification failure\" while trying to verify ` +
  String.raw`candidate authority certificate \"talos\")`;

export function dialError(host: string, reachability: Exclude<Reachability, 'answers'>): string {
  if (reachability === 'maintenance' || reachability === 'stranger') return unavailable(strangeCertificate);
  return unavailable(`transport: Error while dialing: dial tcp ${host}:50000: ${dialErrors[reachability]}`);
}

/** The call as the cluster is now. */
export function lookedAgain(call: Call): Call {
  const { actions, now } = call.look();
  return { ...call, world: worldAt(call.world.scenario, actions, now) };
}

/** As `pause`, but at the pace of the scenario. */
export function passTime(call: Call, milliseconds: number): Promise<boolean> {
  return call.pause(Math.round(milliseconds * call.world.scenario.pace));
}

/** The nodes a command goes to: `-n`, else those of the talosconfig. */
export function targets(call: Call): readonly string[] {
  return call.line.nodes.length > 0 ? call.line.nodes : call.world.scenario.nodes.map((node) => node.address);
}

/** What keeps talosctl from making its client; null when nothing does. */
export function clientProblem({ line, world, hasTalosconfig }: Call): string | null {
  const reason = 'error constructing client: failed to';
  if (world.scenario.bare && !hasTalosconfig) {
    return `${reason} create client connection: ${reason.slice(reason.indexOf('failed'))} resolve configuration context: talos config file is empty`;
  }
  if (!hasTalosconfig) return line.endpoints.length > 0 ? null : `${reason} determine endpoints`;
  if (line.context === null || line.context === (world.scenario.context ?? world.scenario.clusterName)) return null;
  return `${reason} resolve configuration context: context "${line.context}" not found in config`;
}

/** Dials the endpoints one after another; null when one answers, else the words of the last failure. */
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

/** The endpoint that answers this call; null when none does. */
export function endpointInUse(call: Call): string | null {
  return endpoints(call).find((one) => endpointReachability(call.world, one) === 'answers') ?? null;
}

export function endpointReachability(world: World, endpoint: string): Reachability {
  const node = findNode(world.scenario, endpoint);
  const dead = world.faults.some(
    (fault) => fault.name === 'endpoint-dead' && (fault.node === null || fault.node === node?.address),
  );
  if (dead) return 'refused';
  if (node) return stateOf(world, node.address)?.reachability ?? outsideOf(world, endpoint);
  if (world.scenario.bare) return virtualReachability(world, endpoint);
  return world.scenario.endpoints.includes(endpoint) ? 'answers' : 'refused';
}

/** Nobody has the virtual address of the control planes before etcd runs. */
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

/** In ms since the epoch. One fault makes it yesterday, another one soon. */
export function certificateExpiry({ scenario, faults, now }: World): number {
  const holds = (name: FaultName): boolean => faults.some((fault) => fault.name === name);
  if (holds('certificate-expired')) return Math.min(scenario.certificateExpiresAt, now - day);
  // Steady, as the date in a certificate is.
  const soon = scenario.startedAt + 12.5 * day;
  return holds('certificate-ends-soon') ? Math.min(scenario.certificateExpiresAt, soon) : scenario.certificateExpiresAt;
}

export function roleOf({ faults, scenario }: World): Scenario['role'] {
  if (faults.some(({ name }) => name === 'role-reader')) return 'os:reader';
  return faults.some(({ name }) => name === 'role-operator') ? 'os:operator' : scenario.role;
}

export function stateOf(world: World, name: string): NodeState | undefined {
  return world.byName.get(name);
}

/** What a node answers that refuses, in the words of gRPC. */
export function rpcError(code: string, description: string): { readonly error: string } {
  return { error: `rpc error: code = ${code} desc = ${description}` };
}

/** What a node says to a role that may not do it. */
export const notAuthorized = rpcError('PermissionDenied', 'not authorized');

/** The node behind one `-n`, or the endpoint's words about why it cannot be reached. */
export function reach(world: World, target: string): NodeState | { readonly error: string } {
  const state = stateOf(world, target);
  if (!state) return { error: dialError(target, outsideOf(world, target)) };
  return state.reachability === 'answers' ? state : { error: dialError(target, state.reachability) };
}

/** Waits as long as the endpoint does for those of the nodes that are black-holed. */
export async function waitForDials(call: Call, nodes: readonly string[]): Promise<void> {
  const stuck = nodes.some((target) => stateOf(call.world, target)?.reachability === 'blackholed');
  if (stuck) await call.wait(call.world.scenario.dialTimeout);
}

/** From 1.14 on each node's error stands in a line with its name; before, as `older` has it. */
export function nodeError({ world }: Call, target: string, error: string, older: string): string {
  return isTalosctlFrom(14, world.scenario) ? `error from node ${target}: ${error}` : older;
}

export interface Answer<T> {
  /** As passed to `-n`: what the NODE column echoes. */
  readonly target: string;
  readonly state: NodeState;
  readonly value: T;
}

/**
 * One RPC to all nodes at once, as the endpoint's proxy does it. Some failing is a WARNING; when all fail, or
 * the endpoint does, the call has failed: `prefix`, where it is not empty, and the words are on stderr and the result is
 * null.
 */
export async function askAll<T>(
  call: Call,
  prefix: string,
  answer: (state: NodeState) => T | { readonly error: string },
): Promise<readonly Answer<T>[] | null> {
  if (isTalosctlFrom(14, call.world.scenario)) return askEach(call, prefix, answer);
  const problem = clientProblem(call);
  if (problem) return failed(call, problem);
  const unreachable = await dialEndpoint(call);
  const named = (words: string) => (prefix === '' ? words : `${prefix}: ${words}`);
  if (unreachable) return failed(call, named(unreachable));
  const answers: Answer<T>[] = [];
  const errors: string[] = [];
  await waitForDials(call, targets(call));
  for (const target of targets(call)) {
    const state = reach(call.world, target);
    const value = 'error' in state ? state : answer(state);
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

/** The nodes of the call, which talosctl 1.14 asks one by one. @param problem - why none can be reached; else null */
export async function reachEach(call: Call, problem: string | null): Promise<readonly Reached[]> {
  if (problem === null) await waitForDials(call, targets(call));
  return targets(call).map((target) => ({
    target,
    state: problem === null ? reach(call.world, target) : { error: problem },
  }));
}

/** As talosctl 1.14 does it: a call a node, and an error a node. */
async function askEach<T>(
  call: Call,
  prefix: string,
  answer: (state: NodeState) => T | { readonly error: string },
): Promise<readonly Answer<T>[]> {
  const reached = await reachEach(call, clientProblem(call) ?? (await dialEndpoint(call)));
  return reached.flatMap(({ target, state }) => {
    const value = 'error' in state ? state : answer(state);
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

/** The end of a command that has told all it could: with what went wrong on some nodes, if anything did. */
export function endWith(call: Call, errors: readonly string[]): number {
  if (errors.length === 0) return 0;
  if (isTalosctlFrom(14, call.world.scenario)) return fail(call, errors.join('\n'));
  const count = errors.length === 1 ? '1 error' : `${errors.length} errors`;
  return fail(call, `${count} occurred:\n${errors.map((error) => ` ${error}`).join('\n')}`);
}

/**
 * The node of a command that takes exactly one; `problem` is what talosctl says when there is no such call at all,
 * `error` the RPC's error.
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

/** Everything one run of the simulated talosctl depends on and acts upon; see `Call`. */
export interface Surroundings extends Omit<Call, 'world' | 'line' | 'hasTalosconfig' | 'talosconfig' | 'failInPart'> {
  readonly scenario: Scenario;
  /** The path of the talosconfig that is meant. */
  readonly talosconfigOf: (line: CommandLine) => string;
  readonly hasTalosconfig: (line: CommandLine) => boolean;
}
