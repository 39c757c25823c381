import { isDeepStrictEqual } from 'node:util';
import {
  type Call,
  clientProblem,
  dialEndpoint,
  fail,
  getClientRole,
  notAuthorized,
  reach,
  reachEach,
  targets,
  waitForDials,
} from '../call.ts';
import { multiError, resourceJson, table, timestamp } from '../go-format.ts';
import { waitingMachine } from '../insecure.ts';
import { olderServers } from '../older-servers.ts';
import type { Resource } from '../resource-specs.ts';
import { formatColumnValue, isSensitive, typesNamed } from '../resource-types.ts';
import { findResourceType, type ResolvedResourceType } from '../resources.ts';
import { isTalosctlFrom } from '../scenario.ts';
import { brokenStream, follow, signalNotice, subscribe } from '../stream.ts';
import type { NodeState, World } from '../world-state.ts';

type WatchedEvent = 'created' | 'updated' | 'destroyed';

interface WatchOptions {
  /** Returns the watched resources as they are on the node. */
  readonly of: (state: NodeState, world: World) => readonly Resource[];
  readonly print: (target: string, event: WatchedEvent, state: NodeState, resource: Resource) => void;
}

type Resources = ReadonlyMap<string, Resource>;

/** Lists the destroyed resources first, then the created and updated ones. */
function differences(before: Resources, now: Resources) {
  const gone = [...before].filter(([id]) => !now.has(id));
  const other = [...now].filter(([id, resource]) => !isDeepStrictEqual(before.get(id), resource));
  return [
    ...gone.map(([, resource]) => ({ event: 'destroyed', resource }) as const),
    ...other.map(([id, resource]) => ({ event: before.has(id) ? 'updated' : 'created', resource }) as const),
  ];
}

/**
 * Simulates `get TYPE --watch`: it prints existing resources as created, then changes, until a signal. As in the
 * recordings, an unreachable node ends it before anything is printed.
 */
async function watch(call: Call, { of, print }: WatchOptions): Promise<number> {
  await waitForDials(call, targets(call));
  for (const target of targets(call)) {
    const state = reach(call.world, target);
    if ('error' in state) return fail(call, `error setting up watch on node ${target}: ${state.error}`);
  }
  const known = new Map<string, Resources>();

  function printChanges(target: string, world: World): void {
    const state = reach(world, target);
    if ('error' in state) return;
    const before = known.get(target) ?? new Map<string, Resource>();
    const now = new Map(of(state, world).map((resource) => [String(resource.id), resource]));
    for (const { event, resource } of differences(before, now)) print(target, event, state, resource);
    known.set(target, now);
  }

  for (const target of targets(call)) printChanges(target, call.world);
  let error: string | null = null;
  const ending = await follow(call, subscribe(call), {
    read: ({ target }, world, _from, to) => printChanges(target, { ...world, now: to }),
    lost: (message) => {
      error ??= message;
    },
    // Losing one node ends the watch for all nodes.
    isCut: () => error !== null,
  });
  if (ending !== 'signal') return fail(call, error ?? brokenStream);
  call.stderr(signalNotice);
  return 0;
}

const watchedJson = (event: WatchedEvent, node: string, document: Readonly<Record<string, unknown>>): string =>
  resourceJson({ event, ...document, node });

/**
 * Simulates `get TYPE [ID]`. As in the recordings, it reads every node's version, resolves the type on the first node
 * only (printing nothing if that fails), and then reads each node in turn.
 */
export async function get(call: Call): Promise<number> {
  const [, name] = call.line.words;
  if (name === undefined) return fail(call, 'accepts between 1 and 2 arg(s), received 0');
  if (call.line.power.insecure) return getInsecure(call, name);
  const problem = clientProblem(call) ?? (await dialEndpoint(call));
  const nodes = targets(call);
  if (isTalosctlFrom(14, call.world.scenario)) {
    const failed = await versionErrors(call, problem);
    if (failed.length > 0) return fail(call, failed.join('\n'));
  }
  if (problem) return fail(call, problem);
  await warnOfOlderServers(call, nodes);
  const first = nodes[0] ?? '';
  await waitForDials(call, [first]);
  const resolver = reach(call.world, first);
  if ('error' in resolver) return fail(call, resolver.error);
  const type = typeNamed(name, resolver);
  if ('error' in type) return fail(call, type.error);
  return call.line.watch ? watchType(call, type) : print(call, type, nodes, call.world);
}

function typeNamed(name: string, resolver: NodeState): ResolvedResourceType | { readonly error: string } {
  const meant = typesNamed(name);
  if (meant.length > 1) {
    const message = `resource type "${name}" is ambiguous: [${meant.map(({ type }) => type.toLowerCase()).join(' ')}]`;
    return { error: `rpc error: code = InvalidArgument desc = ${message}` };
  }
  const type = findResourceType(name, resolver);
  return type ?? { error: `rpc error: code = NotFound desc = resource "${name}" is not registered` };
}

/** Reads from a machine in maintenance mode. Up to talosctl 1.13, the node name is empty in the output. */
function getInsecure(call: Call, name: string): Promise<number> | number {
  const waiting = waitingMachine(call);
  const isNew = isTalosctlFrom(14, call.world.scenario);
  const target = isNew ? (call.line.nodes[0] ?? '') : '';
  if ('error' in waiting) {
    return fail(call, isNew ? `${target}: error getting server version: ${waiting.error}` : waiting.error);
  }
  const type = typeNamed(name, waiting.state);
  if ('error' in type) return fail(call, type.error);
  return print(call, type, [target], waiting.world, () => waiting.state);
}

/** talosctl 1.14 stops if any node fails to report its version. */
async function versionErrors(call: Call, problem: string | null): Promise<readonly string[]> {
  const reached = await reachEach(call, problem);
  return reached.flatMap(({ target, state }) =>
    'error' in state ? [`${target}: error getting server version: ${state.error}`] : [],
  );
}

/** This always prints JSON, because talos-tui requests no other format. */
function watchType(call: Call, type: ResolvedResourceType): Promise<number> | number {
  if (isSensitive(type) && getClientRole(call.world) !== 'os:admin') return fail(call, notAuthorized.error);
  const id = call.line.words[2];
  return watch(call, {
    of: (state, world) => type.of(state, world).filter((resource) => id === undefined || String(resource.id) === id),
    print: (target, event, state, resource) =>
      call.stdout(watchedJson(event, target, asDocument(state, type, resource))),
  });
}

/** A table is printed at the end, for all nodes. JSON and YAML are printed as they arrive. */
async function print(
  call: Call,
  type: ResolvedResourceType,
  nodes: readonly string[],
  world: World,
  reachOne = (target: string) => reach(world, target),
): Promise<number> {
  const errors: string[] = [];
  const rows: string[][] = [];
  const write = await writer(call);
  for (const target of nodes) {
    await waitForDials(call, [target]);
    const state = reachOne(target);
    const lookup = 'error' in state ? state : find(state, world, type, call.line.words[2]);
    if ('error' in lookup) errors.push(listError(call, target, lookup.error));
    else if (write === null) rows.push(...lookup.resources.map((one) => asRow(target, type, one)));
    else for (const one of lookup.resources) write(target, asDocument(lookup.state, type, one));
  }
  const header = [
    'NODE',
    'NAMESPACE',
    'TYPE',
    'ID',
    'VERSION',
    ...type.columns.map((column) => column.name.toUpperCase()),
  ];
  if (rows.length > 0) call.stdout(table([header, ...rows]));
  if (errors.length === 0) return 0;
  return fail(call, isTalosctlFrom(14, world.scenario) ? errors.join('\n') : multiError(errors));
}

/** From 1.14 on, the message names the node and the operation. */
function listError({ line, world }: Call, target: string, error: string): string {
  if (!isTalosctlFrom(14, world.scenario)) return error;
  const doing = line.words[2] === undefined ? 'listing resources' : 'getting resource';
  return `error ${doing} on node ${target}: ${error}`;
}

type Write = (node: string, document: ReturnType<typeof asDocument>) => void;

/** Returns null for table output, which is not printed one resource at a time. */
async function writer({ line, stdout }: Call): Promise<Write | null> {
  if (line.output === 'json') return (node, document) => stdout(resourceJson({ ...document, node }));
  // This is the only JSONPath that talos-tui uses.
  if (line.output === 'jsonpath={.node}{.metadata.updated}')
    return (node, { metadata }) => stdout(`${node}\n"${metadata.updated}"\n`);
  if (line.output !== 'yaml') return null;
  // This is imported lazily, because each call is a separate process and few need YAML.
  const { resourceYaml } = await import('../yaml-format.ts');
  let separator = '';
  return (node, document) => {
    stdout(separator + resourceYaml({ node, ...document }));
    separator = '---\n';
  };
}

type ResourceLookup =
  | { readonly state: NodeState; readonly resources: readonly Resource[] }
  | { readonly error: string };

/** Returns the node's resources of this type, or only the one with `id`. */
function find(state: NodeState, world: World, type: ResolvedResourceType, id: string | undefined): ResourceLookup {
  if (isSensitive(type) && getClientRole(world) !== 'os:admin') {
    return notAuthorized;
  }
  const resources = type.of(state, world).filter((resource) => id === undefined || String(resource.id) === id);
  if (id === undefined || resources.length > 0) return { state, resources };
  const name = `${type.type}(${type.namespace}/${id}@undefined)`;
  return { error: `rpc error: code = NotFound desc = resource ${name} doesn't exist` };
}

function asRow(target: string, type: ResolvedResourceType, { id, change, spec }: Resource): string[] {
  const cells = type.columns.map((column) => formatColumnValue(spec, column));
  return [target, type.namespace, type.display, String(id), String(change.version), ...cells];
}

/** The fields are in the order of the YAML output. */
function asDocument({ bootedAt }: NodeState, type: ResolvedResourceType, { id, change, spec, createdAt }: Resource) {
  return {
    metadata: {
      namespace: type.namespace,
      type: type.type,
      id,
      version: change.version,
      owner: null,
      phase: 'running',
      created: timestamp(createdAt ?? bootedAt),
      updated: timestamp(change.at),
    },
    spec,
  };
}

async function warnOfOlderServers(call: Call, nodes: readonly string[]): Promise<void> {
  await waitForDials(call, nodes);
  call.stderr(olderServers(call, nodes));
}
