import { isDeepStrictEqual } from 'node:util';
import {
  connectToEachNode,
  connectToNode,
  dialEndpoint,
  failCall,
  findClientError,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  type RpcFailure,
  type TalosctlCall,
  waitForDials,
} from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { brokenStreamMessage, followStream, signalMessage, subscribeToNodes } from '../logs/stream.ts';
import { findMaintenanceMachine } from '../machine/maintenance-mode.ts';
import { formatGoTable, formatMultiError, formatResourceJson, formatResourceTimestamp } from '../output/go-format.ts';
import type { SimulatedResource } from '../resources/resource-specs.ts';
import { findTypesByAlias, formatColumnValue, isSensitiveType } from '../resources/resource-types.ts';
import { findResourceType, type ResolvedResourceType } from '../resources/resources.ts';
import { formatOlderServerWarning } from '../upgrade/older-servers.ts';

type WatchEventType = 'created' | 'updated' | 'destroyed';

interface WatchOptions {
  readonly list: (state: NodeState, world: World) => readonly SimulatedResource[];
  readonly print: (target: string, event: WatchEventType, state: NodeState, resource: SimulatedResource) => void;
}

type ResourcesById = ReadonlyMap<string, SimulatedResource>;

/** Lists the destroyed resources first, then the created and updated ones. */
function diffResources(before: ResourcesById, now: ResourcesById) {
  const gone = [...before].filter(([id]) => !now.has(id));
  const changed = [...now].filter(([id, resource]) => !isDeepStrictEqual(before.get(id), resource));
  return [
    ...gone.map(([, resource]) => ({ event: 'destroyed', resource }) as const),
    ...changed.map(([id, resource]) => ({ event: before.has(id) ? 'updated' : 'created', resource }) as const),
  ];
}

/**
 * Simulates `get TYPE --watch`: it prints existing resources as created, then changes, until a signal. As in the
 * recordings, an unreachable node ends it before anything is printed.
 */
async function watchResources(call: TalosctlCall, { list, print }: WatchOptions): Promise<number> {
  await waitForDials(call, getTargetNodes(call));
  for (const target of getTargetNodes(call)) {
    const state = connectToNode(call.world, target);
    if ('problem' in state) return failCall(call, `error setting up watch on node ${target}: ${state.problem}`);
  }
  const known = new Map<string, ResourcesById>();

  function printChanges(target: string, world: World): void {
    const state = connectToNode(world, target);
    if ('problem' in state) return;
    const before = known.get(target) ?? new Map<string, SimulatedResource>();
    const now = new Map(list(state, world).map((resource) => [String(resource.id), resource]));
    for (const { event, resource } of diffResources(before, now)) print(target, event, state, resource);
    known.set(target, now);
  }

  for (const target of getTargetNodes(call)) printChanges(target, call.world);
  let error: string | null = null;
  const ending = await followStream(call, subscribeToNodes(call), {
    read: ({ target }, world, _from, to) => printChanges(target, { ...world, now: to }),
    lost: (message) => {
      error ??= message;
    },
    // Losing one node ends the watch for all nodes.
    isCut: () => error !== null,
  });
  if (ending !== 'signal') return failCall(call, error ?? brokenStreamMessage);
  call.stderr(signalMessage);
  return 0;
}

const formatWatchEventJson = (
  event: WatchEventType,
  node: string,
  document: Readonly<Record<string, unknown>>,
): string => formatResourceJson({ event, ...document, node });

/**
 * Simulates `get TYPE [ID]`. As in the recordings, it reads every node's version, resolves the type on the first node
 * only (printing nothing if that fails), and then reads each node in turn.
 */
export async function simulateGet(call: TalosctlCall): Promise<number> {
  const [, name] = call.line.args;
  if (name === undefined) return failCall(call, 'accepts between 1 and 2 arg(s), received 0');
  if (call.line.power.insecure) return simulateGetInsecure(call, name);
  const problem = findClientError(call) ?? (await dialEndpoint(call));
  const nodes = getTargetNodes(call);
  if (isTalosctlAtLeast(14, call.world.scenario)) {
    const failed = await listVersionErrors(call, problem);
    if (failed.length > 0) return failCall(call, failed.join('\n'));
  }
  if (problem) return failCall(call, problem);
  await warnOfOlderServers(call, nodes);
  const first = nodes[0] ?? '';
  await waitForDials(call, [first]);
  const resolver = connectToNode(call.world, first);
  if ('problem' in resolver) return failCall(call, resolver.problem);
  const type = resolveResourceType(name, resolver);
  if ('problem' in type) return failCall(call, type.problem);
  return call.line.watch ? watchResourceType(call, type) : printResources(call, type, nodes, call.world);
}

function resolveResourceType(name: string, resolver: NodeState): ResolvedResourceType | RpcFailure {
  const candidates = findTypesByAlias(name);
  if (candidates.length > 1) {
    const message = `resource type "${name}" is ambiguous: [${candidates.map(({ type }) => type.toLowerCase()).join(' ')}]`;
    return { problem: `rpc error: code = InvalidArgument desc = ${message}` };
  }
  const type = findResourceType(name, resolver);
  return type ?? { problem: `rpc error: code = NotFound desc = resource "${name}" is not registered` };
}

/** Reads from a machine in maintenance mode. Up to talosctl 1.13, the node name is empty in the output. */
function simulateGetInsecure(call: TalosctlCall, name: string): Promise<number> | number {
  const waiting = findMaintenanceMachine(call);
  const isNew = isTalosctlAtLeast(14, call.world.scenario);
  const target = isNew ? (call.line.nodes[0] ?? '') : '';
  if ('problem' in waiting) {
    return failCall(call, isNew ? `${target}: error getting server version: ${waiting.problem}` : waiting.problem);
  }
  const type = resolveResourceType(name, waiting.state);
  if ('problem' in type) return failCall(call, type.problem);
  return printResources(call, type, [target], waiting.world, () => waiting.state);
}

/** talosctl 1.14 stops if any node fails to report its version. */
async function listVersionErrors(call: TalosctlCall, problem: string | null): Promise<readonly string[]> {
  const reached = await connectToEachNode(call, problem);
  return reached.flatMap(({ target, state }) =>
    'problem' in state ? [`${target}: error getting server version: ${state.problem}`] : [],
  );
}

/** This always prints JSON, because talos-tui requests no other format. */
function watchResourceType(call: TalosctlCall, type: ResolvedResourceType): Promise<number> | number {
  if (isSensitiveType(type) && getClientRole(call.world) !== 'os:admin')
    return failCall(call, notAuthorizedError.problem);
  const id = call.line.args[2];
  return watchResources(call, {
    list: (state, world) =>
      type.list(state, world).filter((resource) => id === undefined || String(resource.id) === id),
    print: (target, event, state, resource) =>
      call.stdout(formatWatchEventJson(event, target, toResourceDocument(state, type, resource))),
  });
}

/** A table is printed at the end, for all nodes. JSON and YAML are printed as they arrive. */
async function printResources(
  call: TalosctlCall,
  type: ResolvedResourceType,
  nodes: readonly string[],
  world: World,
  connect = (target: string) => connectToNode(world, target),
): Promise<number> {
  const errors: string[] = [];
  const rows: string[][] = [];
  const write = await createResourcePrinter(call);
  for (const target of nodes) {
    await waitForDials(call, [target]);
    const state = connect(target);
    const lookup = 'problem' in state ? state : findResources(state, world, type, call.line.args[2]);
    if ('problem' in lookup) errors.push(formatListError(call, target, lookup.problem));
    else if (write === null) rows.push(...lookup.resources.map((resource) => toResourceRow(target, type, resource)));
    else for (const resource of lookup.resources) write(target, toResourceDocument(lookup.state, type, resource));
  }
  const header = [
    'NODE',
    'NAMESPACE',
    'TYPE',
    'ID',
    'VERSION',
    ...type.columns.map((column) => column.name.toUpperCase()),
  ];
  if (rows.length > 0) call.stdout(formatGoTable([header, ...rows]));
  if (errors.length === 0) return 0;
  return failCall(call, isTalosctlAtLeast(14, world.scenario) ? errors.join('\n') : formatMultiError(errors));
}

/** From 1.14 on, the message names the node and the operation. */
function formatListError({ line, world }: TalosctlCall, target: string, error: string): string {
  if (!isTalosctlAtLeast(14, world.scenario)) return error;
  const operation = line.args[2] === undefined ? 'listing resources' : 'getting resource';
  return `error ${operation} on node ${target}: ${error}`;
}

type ResourcePrinter = (node: string, document: ReturnType<typeof toResourceDocument>) => void;

/** Returns null for table output, which is not printed one resource at a time. */
async function createResourcePrinter({ line, stdout }: TalosctlCall): Promise<ResourcePrinter | null> {
  if (line.output === 'json') return (node, document) => stdout(formatResourceJson({ ...document, node }));
  // This is the only JSONPath that talos-tui uses.
  if (line.output === 'jsonpath={.node}{.metadata.updated}')
    return (node, { metadata }) => stdout(`${node}\n"${metadata.updated}"\n`);
  if (line.output !== 'yaml') return null;
  // This is imported lazily, because each call is a separate process and few need YAML.
  const { formatResourceYaml } = await import('../output/yaml-format.ts');
  let separator = '';
  return (node, document) => {
    stdout(separator + formatResourceYaml({ node, ...document }));
    separator = '---\n';
  };
}

type ResourceLookup = { readonly state: NodeState; readonly resources: readonly SimulatedResource[] } | RpcFailure;

/** Returns the node's resources of this type, or only the one with `id`. */
function findResources(
  state: NodeState,
  world: World,
  type: ResolvedResourceType,
  id: string | undefined,
): ResourceLookup {
  if (isSensitiveType(type) && getClientRole(world) !== 'os:admin') {
    return notAuthorizedError;
  }
  const resources = type.list(state, world).filter((resource) => id === undefined || String(resource.id) === id);
  if (id === undefined || resources.length > 0) return { state, resources };
  const name = `${type.type}(${type.namespace}/${id}@undefined)`;
  return { problem: `rpc error: code = NotFound desc = resource ${name} doesn't exist` };
}

function toResourceRow(target: string, type: ResolvedResourceType, { id, change, spec }: SimulatedResource): string[] {
  const cells = type.columns.map((column) => formatColumnValue(spec, column));
  return [target, type.namespace, type.display, String(id), String(change.version), ...cells];
}

/** The fields are in the order of the YAML output. */
function toResourceDocument(
  { bootedAt }: NodeState,
  type: ResolvedResourceType,
  { id, change, spec, createdAt }: SimulatedResource,
) {
  return {
    metadata: {
      namespace: type.namespace,
      type: type.type,
      id,
      version: change.version,
      owner: null,
      phase: 'running',
      created: formatResourceTimestamp(createdAt ?? bootedAt),
      updated: formatResourceTimestamp(change.at),
    },
    spec,
  };
}

async function warnOfOlderServers(call: TalosctlCall, nodes: readonly string[]): Promise<void> {
  await waitForDials(call, nodes);
  call.stderr(formatOlderServerWarning(call, nodes));
}
