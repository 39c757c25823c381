import { joinFirst } from '../../domain/base/count-text.ts';
import {
  type ContainerSelection,
  findIdMatcher,
  formatSelection,
  type IdMatcher,
} from '../../domain/logs/container-selection.ts';
import { type ContainerHistory, classifyExit, mayBeInitContainer } from '../../domain/logs/exited.ts';
import { type KnownPods, noKnownPods, type PodReading } from '../../domain/logs/known-pods.ts';
import { pickCurrentContainers } from '../../domain/logs/selection-matches.ts';
import {
  builtInTalosServices,
  controlPlaneServices,
  createContainerLogSource,
  createEarlierBootLogSource,
  createEventLogSource,
  createKernelLogSource,
  createNamedLogSource,
  getLogSourceKey,
  type LogSource,
  listAllLogs,
} from '../../domain/logs/source.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { usageError } from '../usage.ts';
import type { LogsConnection, SelectingConnection } from './cluster.ts';
import { addPodsFromFolders, type NodeContainerList, readContainerLists, withFinishedPods } from './container-lists.ts';
import { getShortLogName } from './format.ts';
import { describeKubernetesProblem, readSelectedPods } from './known-pods.ts';
import { type LogTargetNode, readServiceLogNames } from './nodes.ts';
import type { LogsQuery } from './query.ts';

const maxContainerSuggestions = 5;
const maxListedMatches = 20;

/** Counts the edits needed for `text` to contain `requested` (Sellers, 1980). */
function substringEditDistance(requested: string, text: string): number {
  let row = Array.from({ length: text.length + 1 }, () => 0);
  for (let letter = 1; letter <= requested.length; letter++) {
    const next = [letter];
    for (let at = 1; at <= text.length; at++) {
      const change = (row[at - 1] ?? 0) + (requested[letter - 1] === text[at - 1] ? 0 : 1);
      next.push(Math.min(change, (row[at] ?? 0) + 1, (next[at - 1] ?? 0) + 1));
    }
    row = next;
  }
  return Math.min(...row);
}

/** Longer names are truncated to this length before they are compared. */
const maxComparedNameLength = 200;

const formatTyped = (selection: ContainerSelection): string =>
  selection.typed && !selection.labels ? selection.typed : formatSelection(selection);

/** Returns e.g. "-k deploy/cart", "-l app=web" or both. */
function formatOptions(selection: ContainerSelection): string {
  const isOnlySelector = selection.by === 'name' && selection.text === '';
  return isOnlySelector ? formatTyped(selection) : `-k ${formatTyped(selection)}`;
}

function buildUnknownContainerError(selection: ContainerSelection, ids: readonly string[]): AppError {
  if (selection.labels) {
    const hint = '-l chooses pods; to choose nodes by label, pass the selector to --nodes';
    return new AppError('configuration', `no container matches ${formatOptions(selection)}`, hint);
  }
  const requested = formatTyped(selection);
  const names = [
    ...new Set(ids.map((id) => sanitizeLine(getShortLogName(createContainerLogSource('', id))))),
  ].toSorted();
  const distances = new Map(
    names.map((name) => [
      name,
      substringEditDistance(requested.slice(0, maxComparedNameLength), name.slice(0, maxComparedNameLength)),
    ]),
  );
  const closest = names
    .toSorted((a, b) => (distances.get(a) ?? 0) - (distances.get(b) ?? 0))
    .slice(0, maxContainerSuggestions);
  const list = closest.length === 0 ? '; none are running' : `; the closest matches are ${closest.join(', ')}`;
  return new AppError('configuration', `no container matches ${JSON.stringify(sanitizeLine(requested))}${list}`);
}

function formatMatchNames(matches: readonly LogSource[]): string {
  const names = [...new Set(matches.map(getShortLogName))];
  return joinFirst(names, maxListedMatches);
}

const listIds = (lists: readonly NodeContainerList[]): readonly string[] =>
  lists.flatMap(({ containers }) => (containers ?? []).map(({ id }) => id));

/** Only Kubernetes knows the finished pods, and which containers are init containers. */
function needsKubernetes(
  selection: ContainerSelection,
  lists: readonly NodeContainerList[],
  isExited: boolean,
  pods: KnownPods,
): boolean {
  const test = findIdMatcher(selection, listIds(lists), pods);
  if (!test) return true;
  return (
    isExited &&
    lists.some(({ containers }) =>
      containers?.some((container) => test(container.id) && mayBeInitContainer(container, containers)),
    )
  );
}

const isJob = (selection: ContainerSelection): boolean =>
  selection.by === 'workload' && ['Job', 'CronJob'].includes(selection.workload);

/** Talos lists no finished pod, so they are looked up if the question may be about one. */
async function addFinishedPods(
  cluster: LogsConnection,
  listed: readonly NodeContainerList[],
  query: LogsQuery,
  pods: KnownPods,
) {
  const { selections } = query;
  const isNeeded = selections.some((selection) => needsKubernetes(selection, listed, query.isExited, pods));
  const histories = isNeeded && !query.follow ? await cluster.readContainerHistories() : null;
  const known = histories ? listed.map((list) => withFinishedPods(list, histories)) : listed;
  // A pod's folder outlives its object in Kubernetes.
  const isUnmatched = selections.some((selection) => !findIdMatcher(selection, listIds(known), pods));
  const wantsEveryPod = query.since !== null || !(query.follow || query.isExited);
  const needsFolders = isUnmatched || wantsEveryPod || (!histories && (isNeeded || selections.some(isJob)));
  return { histories, lists: needsFolders ? await addPodsFromFolders(cluster, known, selections, pods) : known };
}

/** @throws AppError `configuration` if there is none */
function findPreviousLogs(
  requested: string,
  test: IdMatcher,
  lists: readonly NodeContainerList[],
  histories: readonly ContainerHistory[] | null,
  warn: (text: string) => void,
): readonly LogSource[] {
  const found = lists.flatMap(({ address, containers }) =>
    (containers ?? [])
      .filter(({ id, isRunning }) => test(id) && !isRunning)
      .map((container) => ({
        source: createContainerLogSource(address, container.id),
        kind: classifyExit(container, containers ?? [], histories),
      })),
  );
  const unknown = found.filter(({ kind }) => kind === 'unknown').map(({ source }) => source);
  const matches = found.filter(({ kind }) => kind !== 'completed init').map(({ source }) => source);
  if (unknown.length > 0)
    warn(`${formatMatchNames(unknown)} may be an init container that succeeded; only Kubernetes can tell`);
  if (matches.length > 0) return matches;
  const name = JSON.stringify(sanitizeLine(requested));
  throw new AppError(
    'configuration',
    found.length > 0
      ? `only init containers of ${name} have exited, and they succeeded`
      : `no container of ${name} has exited, or the kubelet has removed it`,
  );
}

/** "NAMESPACE/POD:CONTAINER", perhaps with a hash. */
const fullNamePattern = /^[a-z0-9][a-z0-9-]*\/[a-z0-9.-]+:[a-z0-9-]+(?::[0-9a-f]+)?$/;

/**
 * Finds the logs of the requested containers on any of the nodes.
 * @param warn - called if a name matches several containers
 * @throws AppError `configuration` for a container that no node has
 */
async function resolveContainerLogs(
  cluster: LogsConnection,
  listed: readonly NodeContainerList[],
  pods: KnownPods,
  query: LogsQuery,
  warn: (text: string) => void,
): Promise<readonly LogSource[]> {
  const { selections, isExited, since, follow } = query;
  if (listed.every(({ containers }) => containers === null)) return [];
  const { lists, histories } = await addFinishedPods(cluster, listed, query, pods);
  const ids = listIds(lists);
  return selections.flatMap((selection) => {
    const text = formatTyped(selection);
    const test = findIdMatcher(selection, ids, pods);
    // Talos may still have the log, if the user says where.
    if (!test && listed.length === 1 && selection.by === 'name' && fullNamePattern.test(text))
      return listed.map(({ address }) => createContainerLogSource(address, text));
    if (!test) {
      const error = buildUnknownContainerError(selection, ids);
      if (!follow) throw error;
      warn(`${error.message}; waiting for a match`);
      return [];
    }
    const findLogs = ({ address, containers }: NodeContainerList): readonly LogSource[] => {
      const matching = (containers ?? []).filter(({ id }) => test(id));
      const picked = since === null ? pickCurrentContainers(matching) : matching;
      return picked.map(({ id }) => createContainerLogSource(address, id));
    };
    const matches = isExited ? findPreviousLogs(text, test, lists, histories, warn) : lists.flatMap(findLogs);
    if (matches.length > 1) warn(`${formatOptions(selection)}: ${formatMatchNames(matches)}`);
    return matches;
  });
}

/** If a node's services cannot be read, the usual ones are tried, so that none is left out silently. */
async function resolveAllLogs(
  { channel }: LogsConnection,
  nodes: readonly LogTargetNode[],
): Promise<readonly LogSource[]> {
  const { values } = await channel.readFact(
    'services',
    nodes.map(({ address }) => address),
  );
  return nodes.flatMap(({ address }) =>
    listAllLogs(address, values.get(address)?.map(({ id }) => id) ?? builtInTalosServices),
  );
}

/** Builds the usage error for a command that selects no log. It lists the services that the nodes report. */
export async function noLogChosenError(cluster: LogsConnection, nodes: readonly LogTargetNode[]): Promise<AppError> {
  const services = await readServiceLogNames(cluster, nodes);
  const what = 'choose what to print: --service NAME, --dmesg, --events or --container ID';
  const list = services.length === 0 ? '' : `; the services are ${services.join(', ')}`;
  return usageError(`${what}${list}`);
}

/** A node whose role is unknown may have any service. */
function canHaveServiceLog({ role }: LogTargetNode, service: string): boolean {
  return role !== 'worker' || !controlPlaneServices.includes(service);
}

interface ResolvedLogSources {
  readonly sources: readonly LogSource[];
  /** True if a single log of a single node was requested, so its lines need no prefix. */
  readonly isOne: boolean;
  /** What Kubernetes said about the pods, if it was asked. */
  readonly podReading?: PodReading;
}

/** kubectl's `-n` names a namespace. @throws AppError if the unknown node cannot be read */
function rejectNamespaceAsNode([list]: readonly NodeContainerList[]): void {
  if (list?.containers !== null) return;
  const { address } = list;
  const message = `${address} is no node that responds; -n names a node, as with talosctl`;
  throw new AppError('configuration', message, `for the namespace, type -k ns/${address} instead of -n ${address}`);
}

/**
 * Returns the selected logs, grouped by node.
 * @throws AppError `configuration` for a container that no node has
 */
export async function resolveLogSources(
  query: LogsQuery,
  nodes: readonly LogTargetNode[],
  cluster: SelectingConnection,
  warn: (text: string) => void,
): Promise<ResolvedLogSources> {
  const { services, kernel, previous, events } = query;
  const listing = readContainerLists(cluster, query.selections.length > 0 ? nodes : [], warn);
  // This comes first, because a selector would fail with a less helpful error.
  if (nodes.some(({ isUnknown }) => isUnknown)) rejectNamespaceAsNode(await listing);
  const [listed, podReading] = await Promise.all([listing, readSelectedPods(cluster, query)]);
  // While logs are followed, this is reported whenever it begins.
  if (podReading && 'problem' in podReading && !query.follow)
    warn(describeKubernetesProblem(podReading.problem, false));
  const pods = podReading && 'pods' in podReading ? podReading.pods : noKnownPods;
  const found = [
    ...(query.all ? await resolveAllLogs(cluster, nodes) : []),
    ...(await resolveContainerLogs(cluster, listed, pods, query, warn)),
  ];
  // If no node qualifies for a service, the known roles may be wrong, so all nodes are tried.
  const nodesByService = new Map(
    services.map((service) => {
      const eligible = nodes.filter((node) => canHaveServiceLog(node, service));
      return [service, new Set(eligible.length > 0 ? eligible : nodes)];
    }),
  );
  const all = nodes.flatMap((node) => [
    ...services
      .filter((name) => nodesByService.get(name)?.has(node))
      .map((name) => createNamedLogSource(node.address, name)),
    ...(kernel ? [createKernelLogSource(node.address)] : []),
    ...(previous ? [createEarlierBootLogSource(node.address)] : []),
    ...(events ? [createEventLogSource(node.address)] : []),
    ...found.filter(({ address }) => address === node.address),
  ]);
  const sources = [...new Map(all.map((source) => [getLogSourceKey(source), source])).values()];
  // `isOne` must not depend on whether node roles are known, because scripts rely on a stable line format.
  const names = new Set(
    sources.map(
      (source) => `${source.kind} ${source.address} ${query.since === null ? source.name : getShortLogName(source)}`,
    ),
  );
  const isOne = names.size === 1 && (nodes.length === 1 || services.length === 0);
  return { sources, isOne, ...(podReading && { podReading }) };
}
