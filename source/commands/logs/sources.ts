import {
  containerLogSource,
  earlierBootLogSource,
  eventLogSource,
  getLogSourceKey,
  kernelLogSource,
  type LogSource,
  serviceLogSource,
} from '../../domain/logs/source.ts';
import { formatShortList } from '../../domain/words.ts';
import type { ContainerName } from '../../talosctl/parse/containers.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { usage } from '../usage.ts';
import type { LoggedCluster } from './cluster.ts';
import { shortName } from './format.ts';
import { type NamedNode, serviceNames } from './nodes.ts';
import type { LogsWanted } from './wanted.ts';

const maxContainerSuggestions = 5;
const maxListedMatches = 20;

interface ContainerList {
  readonly address: string;
  /** This is null if the containers could not be read. */
  readonly containers: readonly ContainerName[] | null;
}

type Test = (id: string) => boolean;

/** Returns matchers in order of preference: exact match, prefix, substring. */
function buildIdMatchers(wanted: string): readonly Test[] {
  return [(id) => id === wanted, (id) => id.startsWith(wanted), (id) => id.includes(wanted)];
}

/** Returns the matching containers of one node, and only the running ones if any are running. */
function matching(containers: readonly ContainerName[], test: Test): readonly ContainerName[] {
  const all = containers.filter(({ id }) => test(id));
  const running = all.filter(({ isRunning }) => isRunning);
  return running.length > 0 ? running : all;
}

/** Counts the edits needed for `text` to contain `requested` (Sellers, 1980). */
function farFrom(wanted: string, text: string): number {
  let row = Array.from({ length: text.length + 1 }, () => 0);
  for (let letter = 1; letter <= wanted.length; letter++) {
    const next = [letter];
    for (let at = 1; at <= text.length; at++) {
      const change = (row[at - 1] ?? 0) + (wanted[letter - 1] === text[at - 1] ? 0 : 1);
      next.push(Math.min(change, (row[at] ?? 0) + 1, (next[at - 1] ?? 0) + 1));
    }
    row = next;
  }
  return Math.min(...row);
}

/** Longer names are truncated to this length before they are compared. */
const maxComparedNameLength = 200;

function unknownContainer(wanted: string, ids: readonly string[]): AppError {
  const names = [...new Set(ids.map((id) => sanitizeLine(shortName(containerLogSource('', id)))))].toSorted();
  const far = new Map(
    names.map((name) => [name, farFrom(wanted.slice(0, maxComparedNameLength), name.slice(0, maxComparedNameLength))]),
  );
  const near = names.toSorted((a, b) => (far.get(a) ?? 0) - (far.get(b) ?? 0)).slice(0, maxContainerSuggestions);
  const list = near.length === 0 ? '; none are running' : `; the closest matches are ${near.join(', ')}`;
  return new AppError('configuration', `no container matches ${JSON.stringify(sanitizeLine(wanted))}${list}`);
}

async function readLists(
  { channel, client }: LoggedCluster,
  nodes: readonly NamedNode[],
  warn: (text: string) => void,
): Promise<readonly ContainerList[]> {
  return Promise.all(
    nodes.map(async ({ address, name }) => {
      const { values, errors } = await channel.ask(address, client.readContainers);
      const error = errors.get(address);
      if (error) warn(`${name}: its containers could not be read: ${error.message}`);
      return { address, containers: values.get(address) ?? null };
    }),
  );
}

function listed(matches: readonly LogSource[]): string {
  const names = [...new Set(matches.map(shortName))];
  return formatShortList(names, maxListedMatches);
}

/**
 * Finds the logs of the requested containers on any of the nodes.
 * @param requested - full or partial container IDs
 * @param warn - called if a name matches several containers, or if a node cannot be read
 * @throws AppError `configuration` for a container that no node has
 */
async function resolveContainerLogs(
  cluster: LoggedCluster,
  nodes: readonly NamedNode[],
  wanted: readonly string[],
  warn: (text: string) => void,
): Promise<readonly LogSource[]> {
  if (wanted.length === 0) return [];
  const lists = await readLists(cluster, nodes, warn);
  const ids = lists.flatMap(({ containers }) => (containers ?? []).map(({ id }) => id));
  const isRead = lists.some(({ containers }) => containers !== null);
  return wanted.flatMap((one) => {
    const test = buildIdMatchers(one).find((candidate) => ids.some(candidate));
    if (test === undefined && isRead) throw unknownContainer(one, ids);
    const matches = lists.flatMap(({ address, containers }) =>
      test ? matching(containers ?? [], test).map(({ id }) => containerLogSource(address, id)) : [],
    );
    if (matches.length > 1) warn(`-k ${one}: ${listed(matches)}`);
    return matches;
  });
}

/** Talos runs these services only on control planes (recorded: workers/services), so workers are skipped. */
const controlPlaneServices: readonly string[] = ['etcd', 'trustd'];

/** The error lists the services that the nodes report. */
export async function nothingChosen(cluster: LoggedCluster, nodes: readonly NamedNode[]): Promise<AppError> {
  const services = await serviceNames(cluster, nodes);
  const what = 'choose what to print: --service NAME, --dmesg, --events or --container ID';
  const list = services.length === 0 ? '' : `; the services are ${services.join(', ')}`;
  return usage(`${what}${list}`);
}

/** A node whose role is unknown may have any service. */
function canHave({ role }: NamedNode, service: string): boolean {
  return role !== 'worker' || !controlPlaneServices.includes(service);
}

interface Sources {
  readonly sources: readonly LogSource[];
  /** This is true if a single log of a single node was requested, so its lines need no prefix. */
  readonly isOne: boolean;
}

/**
 * Returns the selected logs, grouped by node.
 * @throws AppError `configuration` for a container that no node has
 */
export async function resolveLogSources(
  { services, kernel, previous, events, containers }: LogsWanted,
  nodes: readonly NamedNode[],
  cluster: LoggedCluster,
  warn: (text: string) => void,
): Promise<Sources> {
  const inContainers = await resolveContainerLogs(cluster, nodes, containers, warn);
  // If no node qualifies for a service, the known roles may be wrong, so all nodes are tried.
  const nodesByService = new Map(
    services.map((service) => {
      const able = nodes.filter((node) => canHave(node, service));
      return [service, new Set(able.length > 0 ? able : nodes)];
    }),
  );
  const all = nodes.flatMap((node) => [
    ...services
      .filter((name) => nodesByService.get(name)?.has(node))
      .map((name) => serviceLogSource(node.address, name)),
    ...(kernel ? [kernelLogSource(node.address)] : []),
    ...(previous ? [earlierBootLogSource(node.address)] : []),
    ...(events ? [eventLogSource(node.address)] : []),
    ...inContainers.filter(({ address }) => address === node.address),
  ]);
  const sources = [...new Map(all.map((source) => [getLogSourceKey(source), source])).values()];
  // This must not depend on which roles are known, because scripts rely on the line format.
  const isOne = sources.length === 1 && (nodes.length === 1 || services.length === 0);
  return { sources, isOne };
}
