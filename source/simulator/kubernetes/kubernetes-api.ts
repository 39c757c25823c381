import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { stringify } from 'yaml';
import { type ObjectPatch, toNoteAction, toReleaseAction, toTaintAction } from '../applications/moves.ts';
import type { RecordedAction } from '../cluster/actions.ts';
import { getWorldAt } from '../cluster/world.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { isApiServerServing } from '../machine/static-pods.ts';
import { listTalosUpgrades, readUpgradeJobLog, tupprApi } from '../other-upgrader/objects.ts';
import { hasTuppr } from '../other-upgrader/state.ts';
import { appendAction, createActionReader, getPracticePaths, readScenario } from '../practice/practice-folder.ts';
import { findInstanceStatus, listCustomObjects, listStorageApis } from '../storage/objects.ts';
import { buildNodeObject, getEarlierName, listEvictablePods, objectListersByPath } from './kubernetes-objects.ts';
import { serveWatch } from './kubernetes-watch.ts';

export interface SimulatedKubernetesApi {
  /** Stops the API and deletes its kubeconfig from the folder. */
  readonly stop: () => void;
}

/** Sees each request that the API accepts, except for watches. It returns nothing to leave the response to the API. */
export type ApiExtension = (request: IncomingMessage, body: string) => ApiResponse | undefined;

/**
 * Serves the folder's practice cluster on a free port of 127.0.0.1, and writes a kubeconfig for it into the folder. It
 * does not keep the process alive.
 * @throws a system error if listening is not allowed on this machine
 */
export async function startKubernetesApi(directory: string, extension?: ApiExtension): Promise<SimulatedKubernetesApi> {
  const scenario = readScenario(directory);
  const readActions = createActionReader(directory);
  const token = randomBytes(16).toString('hex');
  // The same array finds the cached history.
  const readActionsUpTo = (at: number, all = readActions()) =>
    all.every((action) => action.at <= at) ? all : all.filter((action) => action.at <= at);
  const getContext = (at?: number) => ({
    world: getWorldAt(scenario, at === undefined ? readActions() : readActionsUpTo(at), at ?? Date.now()),
    token,
    extension,
    record: (action: RecordedAction) => appendAction(directory, action),
  });
  const { url, stop } = await startHttpServer(getContext);
  const { kubeconfig } = getPracticePaths(directory);
  writeFileSync(kubeconfig, buildKubeconfig(scenario.clusterName, url, token), { mode: 0o600, flag: 'wx' });
  return {
    stop() {
      stop();
      rmSync(kubeconfig, { force: true });
    },
  };
}

async function startHttpServer(getContext: (at?: number) => RequestContext) {
  const server = createServer((request, response) => {
    const context = getContext();
    const { world } = context;
    // Simulated machines have no real addresses, so a request selects one through its Host header.
    const host = URL.parse(`http://${request.headers.host}`)?.hostname.replace(/^\[|\]$/g, '');
    const targetNode = world.nodes.find(({ node }) => node.address === host);
    if (targetNode && !isApiServerServing(targetNode, world)) request.socket.resetAndDestroy();
    else void handleRequest(request, response, context, (at) => getContext(at).world);
  });
  // Idle connections are never closed, as a request that arrived during the close would look like an outage.
  server.keepAliveTimeout = 0;
  server.on('connection', (socket) => socket.unref());
  const port = await listenOnLoopback(server);
  const stop = (): void => {
    server.close();
    server.closeAllConnections();
  };
  return { url: `http://127.0.0.1:${port}`, stop };
}

function listenOnLoopback(server: Server): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
    server.unref();
  });
}

/** Uses the format that Talos writes. The token works only with the practice cluster. */
export function buildKubeconfig(clusterName: string, server: string, token: string): string {
  const user = `admin@${clusterName}`;
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: clusterName, cluster: { server } }],
    users: [{ name: user, user: { token } }],
    contexts: [{ context: { cluster: clusterName, namespace: 'default', user }, name: user }],
    'current-context': user,
  });
}

const evictionDelayMs = 1500;

interface RequestContext {
  readonly world: World;
  readonly token: string;
  readonly extension: ApiExtension | undefined;
  readonly record: (action: RecordedAction) => void;
}

/** Like a real API server, this one does not respond while etcd has no leader. */
const isApiAvailable = ({ etcd, nodes, faults }: World): boolean =>
  etcd.leader !== null &&
  nodes.some((node) => node.node.role === 'controlplane' && node.withoutCluster === null && !node.isApiServerLate) &&
  !faults.some(({ name }) => name === 'api-down');

async function handleRequest(
  request: IncomingMessage,
  response: ServerResponse,
  { world, token, extension, record }: RequestContext,
  getWorld: (at: number) => World,
): Promise<void> {
  if (!isApiAvailable(world)) {
    request.socket.resetAndDestroy();
    return;
  }
  const isAuthorized = request.headers.authorization === `Bearer ${token}`;
  if (isAuthorized && request.url === '/readyz') {
    response.writeHead(200, { 'content-type': 'text/plain' }).end('ok');
    return;
  }
  const url = new URL(request.url ?? '/', 'http://127.0.0.1');
  const list = objectListersByPath[url.pathname];
  if (isAuthorized && list && url.searchParams.has('watch')) {
    return serveWatch(response, url, (at) => {
      const then = getWorld(at);
      return isApiAvailable(then) ? applyEventSelector(list(then), url.searchParams) : null;
    });
  }
  const body =
    isAuthorized && ['PATCH', 'POST', 'PUT', 'DELETE'].includes(request.method ?? '')
      ? await readRequestBody(request)
      : '';
  // A budget counts the evictions that were granted while the body was read.
  const latest = url.pathname.endsWith('/eviction') ? getWorld(Date.now()) : world;
  const { code, value } = isAuthorized
    ? (extension?.(request, body) ?? routeRequest(request, body, latest, record))
    : createErrorResponse(401, 'Unauthorized');
  if (typeof value === 'string') response.writeHead(code, { 'content-type': 'text/plain' }).end(value);
  else response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(value));
}

/** Returns an empty string if the connection breaks. */
async function readRequestBody(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  try {
    for await (const chunk of request) chunks.push(chunk as Buffer);
  } catch {
    return '';
  }
  return Buffer.concat(chunks).toString('utf8');
}

export interface ApiResponse {
  readonly code: number;
  readonly value: object | string;
}

/** A practice cluster has one user, so its lease is granted and not stored. */
function handleLease(
  method: string | undefined,
  url: URL,
  { faults }: World,
  record: RequestContext['record'],
): ApiResponse {
  if (method === 'PUT' && url.search === '') record({ at: Date.now(), clear: 'lease-held', node: null });
  if (method !== 'GET') return { code: 201, value: {} };
  if (!faults.some(({ name }) => name === 'lease-held')) return createErrorResponse(404, 'not found');
  const spec = { holderIdentity: 'admin@laptop_2', leaseDurationSeconds: 2100, renewTime: new Date().toISOString() };
  return { code: 200, value: { metadata: { resourceVersion: '1' }, spec } };
}

function routeRequest(
  { url: path, method }: IncomingMessage,
  body: string,
  world: World,
  record: RequestContext['record'],
): ApiResponse {
  const url = new URL(path ?? '/', 'http://127.0.0.1');
  if (url.pathname.includes('/kube-system/leases')) return handleLease(method, url, world, record);
  if (method === 'PATCH') return handlePatch(url, body, world, record);
  if (method === 'DELETE') return handleDelete(url.pathname, body, world, record);
  if (method === 'POST') return handleEviction(url.pathname, world, record);
  const list = Object.hasOwn(objectListersByPath, url.pathname) ? objectListersByPath[url.pathname] : undefined;
  if (method !== 'GET')
    return createErrorResponse(
      405,
      'the practice cluster is only read, cordoned, drained and uncordoned, and its nodes are deleted',
    );
  if (!list && url.pathname.startsWith('/api/v1/nodes/')) {
    const state = findNodeByPath(url.pathname, world);
    return 'code' in state ? state : { code: 200, value: buildNodeObject(state, world) };
  }
  // The metrics show no requests for APIs that a newer Kubernetes removes.
  if (url.pathname === '/metrics') return { code: 200, value: 'apiserver_audit_event_total 0\n' };
  if (url.pathname === '/apis') return { code: 200, value: buildApiGroupList(world) };
  return list
    ? { code: 200, value: paginateList(list(world), url.searchParams, world.now) }
    : readGroupResource(url, world);
}

function buildApiGroupList(world: World): object {
  const optional = [...listStorageApis(world), ...(hasTuppr(world.scenario) ? [tupprApi] : [])];
  const groups = ['policy/v1', 'storage.k8s.io/v1', ...optional].map((groupVersion) => {
    const [name, version] = groupVersion.split('/');
    return { name, versions: [{ groupVersion, version }], preferredVersion: { groupVersion, version } };
  });
  return { kind: 'APIGroupList', apiVersion: 'v1', groups };
}

/** Returns one namespace's part of a list, or one object of it. */
function readNamespaced(world: World, path: string, query: URLSearchParams): object | undefined {
  const [, api, namespace, resource, name] = /^(.+)\/namespaces\/([^/]+)\/([^/]+)(?:\/([^/]+))?$/.exec(path) ?? [];
  const all = objectListersByPath[`${api}/${resource}`]?.(world) as
    | readonly { readonly metadata: Record<string, unknown> }[]
    | undefined;
  const own = all?.filter(({ metadata }) => metadata.namespace === namespace);
  return name === undefined ? own && paginateList(own, query) : own?.find(({ metadata }) => metadata.name === name);
}

const toPodId = (path: string): string => path.replace('/api/v1/namespaces/', '').replace('/pods/', '/');

const handlePatch = (
  { pathname, searchParams }: URL,
  body: string,
  world: World,
  record: RequestContext['record'],
): ApiResponse =>
  (pathname.includes('/pods/') ? handlePodPatch : handleNodePatch)(
    pathname,
    body,
    world,
    searchParams.has('dryRun') ? () => {} : record,
  );

function handlePodPatch(path: string, body: string, world: World, record: RequestContext['record']): ApiResponse {
  const action = toReleaseAction(world, toPodId(path), parseBody(body));
  if (!action) return createErrorResponse(400, 'the practice cluster only patches the hash label of an application');
  record(action);
  return { code: 200, value: {} };
}

function readGroupResource(url: URL, world: World): ApiResponse {
  const { pathname, searchParams } = url;
  const value =
    findInstanceStatus(world, pathname) ??
    readUpgradeJobLog(world, url) ??
    readNamespaced(world, pathname, searchParams);
  if (value !== undefined) return { code: 200, value };
  const [, group, version, resource = ''] = /^\/apis\/([^/]+)\/([^/]+)\/([^/]+)$/.exec(pathname) ?? [];
  const api = `${group}/${version}`;
  if (api === tupprApi && hasTuppr(world.scenario))
    return {
      code: 200,
      value: paginateList(resource === 'talosupgrades' ? listTalosUpgrades(world) : [], searchParams),
    };
  if (!listStorageApis(world).includes(api))
    return createErrorResponse(404, 'the server could not find the requested resource');
  if (world.faults.some(({ name }) => name === 'storage-forbidden')) {
    const reason = `User "admin" cannot list resource "${resource}" in API group "${group}" at the cluster scope`;
    return createErrorResponse(403, `${resource}.${group} is forbidden: ${reason}`);
  }
  return { code: 200, value: paginateList(listCustomObjects(world, api, resource), searchParams) };
}

/** Accepts either kind of merge patch that sets `spec.unschedulable` to true, false or null. */
function handleNodePatch(path: string, body: string, world: World, record: RequestContext['record']): ApiResponse {
  const state = findNodeByPath(path, world);
  if ('code' in state) return state;
  const patch = parseBody(body);
  const mark = toTaintAction(world, state.node.address, patch) ?? toNoteAction(world, state.node.address, patch);
  if (mark) {
    record(mark);
    return { code: 200, value: buildNodeObject(state) };
  }
  const requested = parseUnschedulable(body);
  if (requested === undefined)
    return createErrorResponse(400, 'the practice cluster patches spec.unschedulable and spec.taints alone');
  const { address: node } = state.node;
  record(requested ? { at: world.now, fault: 'cordoned', node } : { at: world.now, clear: 'cordoned', node });
  return { code: 200, value: buildNodeObject({ ...state, cordoned: requested === true }) };
}

/** Returns the node that the path names, or a 404 response. */
function findNodeByPath(path: string, { nodes }: World): NodeState | ApiResponse {
  const name = /^\/api\/v1\/nodes\/([^/]+)$/.exec(path)?.[1];
  const state = nodes.find(({ hostname, nodeDeleted }) => hostname === name && !nodeDeleted);
  return state ?? createErrorResponse(404, `nodes "${name ?? ''}" not found`);
}

/** Deletes the Node object and its cordon. The kubelet recreates the object when it next starts. */
function handleNodeDelete(path: string, world: World, record: RequestContext['record']): ApiResponse {
  const name = path.replace('/api/v1/nodes/', '');
  const deleted = {
    code: 200,
    value: { kind: 'Status', apiVersion: 'v1', status: 'Success', details: { name, kind: 'nodes' } },
  };
  const renamed = world.nodes.find((state) => state.has('two-nodes') && getEarlierName(state) === name);
  if (renamed) {
    record({ at: world.now, clear: 'two-nodes', node: renamed.node.address });
    return deleted;
  }
  const state = findNodeByPath(path, world);
  if ('code' in state) return state;
  const { address: node } = state.node;
  record({ at: world.now, node, nodeDeleted: true });
  if (state.cordoned) record({ at: world.now, clear: 'cordoned', node });
  return deleted;
}

/** A pod that the `budget` fault protects takes that fault with it. */
function handleDelete(path: string, body: string, world: World, record: RequestContext['record']): ApiResponse {
  if (!path.includes('/pods/')) return handleNodeDelete(path, world, record);
  const id = toPodId(path);
  const { uid } = parseBody(body)?.preconditions ?? {};
  const found = readNamespaced(world, path, new URLSearchParams()) as { metadata: { uid?: string } } | undefined;
  if (found && uid !== undefined && uid !== found.metadata.uid)
    return createErrorResponse(409, `the UID in the precondition (${uid}) does not match the UID in record`);
  for (const state of world.nodes) {
    const pod = listEvictablePods(world, state).find(({ name }) => name === id);
    if (!pod) continue;
    const about = { at: world.now, node: state.node.address, deletedPod: id };
    record(pod.isFollowed ? { ...about, evictedPod: id } : { ...about, clear: 'budget' });
    return { code: 200, value: {} };
  }
  return createErrorResponse(404, 'not found');
}

/** Evicts a pod unless its disruption budget forbids that. The pod takes a moment to stop. */
function handleEviction(path: string, world: World, record: RequestContext['record']): ApiResponse {
  const [, namespace, name] = /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/]+)\/eviction$/.exec(path) ?? [];
  for (const state of world.nodes) {
    const pod = listEvictablePods(world, state).find((evictablePod) => evictablePod.name === `${namespace}/${name}`);
    if (!pod) continue;
    if (pod.isHeld) {
      const causes = [{ reason: 'DisruptionBudget', message: pod.cause }];
      return createErrorResponse(429, "Cannot evict pod as it would violate the pod's disruption budget.", { causes });
    }
    const { address: node } = state.node;
    record(
      pod.isFollowed
        ? { at: world.now, node, evictedPod: pod.name }
        : { at: world.now + evictionDelayMs, node, evicted: true },
    );
    return { code: 201, value: { kind: 'Status', apiVersion: 'v1', status: 'Success' } };
  }
  return createErrorResponse(404, `pods "${name ?? ''}" not found`);
}

function parseBody(body: string): ObjectPatch {
  try {
    return JSON.parse(body);
  } catch {
    return undefined;
  }
}

/** Returns undefined if the patch does not set that field to a boolean or null. */
function parseUnschedulable(body: string): boolean | null | undefined {
  const requested = parseBody(body)?.spec?.unschedulable;
  return requested === null || typeof requested === 'boolean' ? requested : undefined;
}

/** Filters pods by node name and phase. A pending pod counts as running. */
function applyFieldSelector(objects: readonly object[], query: URLSearchParams): readonly object[] {
  const selector = query.get('fieldSelector') ?? '';
  const terms = [...selector.matchAll(/status\.phase(!?)=(\w+)/g)];
  const all = objects.filter((object) => {
    const phase = (object as { readonly status?: { readonly phase?: string } }).status?.phase;
    return terms.every(([, not, wanted]) => (wanted === (phase === 'Pending' ? 'Running' : phase)) === (not === ''));
  });
  const name = /spec\.nodeName=([^,]+)/.exec(selector)?.[1];
  if (name === undefined) return all;
  return all.filter((pod) => (pod as { readonly spec: { readonly nodeName?: string } }).spec.nodeName === name);
}

/** Filters events by type and by the name of their object. */
function applyEventSelector(all: readonly object[], query: URLSearchParams): readonly object[] {
  const [, field, wanted] = /^(type|involvedObject\.name)=([^,]+)$/.exec(query.get('fieldSelector') ?? '') ?? [];
  if (field === undefined) return all;
  const events = all as readonly { readonly type?: string; readonly involvedObject?: { readonly name: string } }[];
  return events.filter(({ type, involvedObject }) => (field === 'type' ? type : involvedObject?.name) === wanted);
}

/** Understands only terms of the form `KEY=VALUE`. */
function applyLabelSelector(all: readonly object[], query: URLSearchParams): readonly object[] {
  const terms = [...(query.get('labelSelector') ?? '').matchAll(/(?:^|,)([\w./-]+)=([\w.-]+)/g)];
  return (all as readonly { readonly metadata: { readonly labels?: Record<string, string> } }[]).filter((pod) =>
    terms.every(([, key = '', value]) => pod.metadata.labels?.[key] === value),
  );
}

/** Returns one page of the list, with a `continue` token if there are more. */
function paginateList(objects: readonly object[], query: URLSearchParams, version = 1): object {
  const all = applyEventSelector(applyFieldSelector(applyLabelSelector(objects, query), query), query);
  const from = Number(query.get('continue') ?? 0) || 0;
  const to = from + (Number(query.get('limit') ?? 0) || all.length);
  return {
    metadata: { resourceVersion: String(version), ...(to < all.length ? { continue: String(to) } : {}) },
    items: all.slice(from, to),
  };
}

function createErrorResponse(code: number, message: string, details?: object): ApiResponse {
  return { code, value: { kind: 'Status', apiVersion: 'v1', status: 'Failure', message, details, code } };
}
