import { withoutDialPrefix } from '../../domain/failure.ts';
import { getLastValue } from '../../domain/loaded.ts';
import {
  containerLogSource,
  eventLogSource,
  getLogSourceKey,
  kernelLogSource,
  type LogSource,
  logsWithoutService,
  parseContainerId,
  serviceLogSource,
} from '../../domain/logs/source.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../../domain/node.ts';
import { memoize } from '../../state/selectors.ts';
import type { Containers, LogChoice, Picker } from '../core/log-view.ts';

const choice = (name: string, place: string, sources: readonly LogSource[]): LogChoice => ({
  name,
  place,
  sources,
  containersOf: null,
});

function listServiceLogs({ address, facts }: NodeRecord): readonly LogSource[] {
  const services = getLastValue(facts.services) ?? [];
  return services.map(({ id }) => serviceLogSource(address, id));
}

/** Offers each service across several nodes, followed by the kernel logs and events of all of them. */
function acrossNodes(nodes: readonly NodeRecord[], all = 'all nodes'): readonly LogChoice[] {
  if (nodes.length < 2) return [];
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane').length;
  const byName = Map.groupBy(nodes.flatMap(listServiceLogs), ({ name }) => name);
  const services = [...byName]
    .filter(([, sources]) => sources.length > 1)
    .map(([name, sources]) => {
      const whose = sources.length === nodes.length ? all : `${sources.length} nodes`;
      const isEtcd = all === 'all nodes' && name === 'etcd' && sources.length === controlPlanes;
      return choice(name, isEtcd ? 'all control planes' : whose, sources);
    });
  return [
    ...services,
    choice(
      'kernel',
      all,
      nodes.map(({ address }) => kernelLogSource(address)),
    ),
    choice(
      'events',
      all,
      nodes.map(({ address }) => eventLogSource(address)),
    ),
  ];
}

function containerChoices(node: NodeRecord, containers: Containers | undefined): readonly LogChoice[] {
  const { address } = node;
  const name = nodeName(node);
  const waiting = (words: string): readonly LogChoice[] => [
    { name: 'Kubernetes containers', place: `${name}${words}`, sources: [], containersOf: address },
  ];
  switch (containers?.state) {
    case undefined:
      return waiting(' (↵ lists them)');
    case 'reading':
      return waiting(' (loading …)');
    case 'failed':
      return waiting(`: ${withoutDialPrefix(containers.message, address)} (↵ retries)`);
    case 'read':
      if (containers.found.length === 0) return waiting(': none');
      return containers.found.map(({ id, isRunning }) =>
        // Only a stopped container needs its hash to distinguish it from others with the same name.
        isRunning
          ? choice(`container ${id.replace(/:[0-9a-f]{12}$/, '')}`, name, [containerLogSource(address, id)])
          : choice(`container ${id}`, `${name}, not running`, [containerLogSource(address, id)]),
      );
  }
}

/** Offers running containers that share a name as one choice. */
function containersByName(containers: Picker['containers']): readonly LogChoice[] {
  const running = Object.entries(containers).flatMap(([address, one]) =>
    one.state === 'read'
      ? one.found.filter(({ isRunning }) => isRunning).map(({ id }) => containerLogSource(address, id))
      : [],
  );
  return [...Map.groupBy(running, ({ name }) => parseContainerId(name).container ?? name)]
    .filter(([, sources]) => sources.length > 1)
    .map(([name, sources]) => choice(`container ${name}`, 'all running', sources));
}

function ofNode(node: NodeRecord, containers: Containers | undefined): readonly LogChoice[] {
  const { address } = node;
  const name = nodeName(node);
  const own = [...listServiceLogs(node), kernelLogSource(address), eventLogSource(address)];
  const more = logsWithoutService.map((log) => serviceLogSource(address, log));
  return [
    choice('all logs', name, [...own, ...more]),
    ...[...own, ...more].map((source) => choice(source.name, name, [source])),
    ...containerChoices(node, containers),
  ];
}

export const underCursor = choice('the service under the cursor', '', []);

/** Lists the marked nodes' choices, then those across all nodes, then each node's, the selected node first. */
export function listLogChoices(
  nodes: readonly NodeRecord[],
  selected: string | null,
  containers: Picker['containers'],
  marked: readonly string[] = [],
): readonly LogChoice[] {
  const markedNodes = nodes.filter(({ address }) => marked.includes(address));
  const [only] = markedNodes.length === 1 ? markedNodes : [];
  const first = nodes.filter(({ address }) => address === selected);
  const others = nodes.filter(({ address }) => address !== selected);
  return [
    underCursor,
    ...(only ? ofNode(only, containers[only.address]) : acrossNodes(markedNodes, `${markedNodes.length} marked nodes`)),
    ...(markedNodes.length === nodes.length ? [] : acrossNodes(nodes)),
    ...containersByName(containers),
    ...[...first, ...others].filter((node) => node !== only).flatMap((node) => ofNode(node, containers[node.address])),
  ];
}

const searchText = memoize(({ name, place }: LogChoice): string => `${name} · ${place}`.toLowerCase());

/** Returns the choices that contain every typed word. */
export function matching(choices: readonly LogChoice[], query: string): readonly LogChoice[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  return choices.filter((one) => words.every((word) => searchText(one).includes(word)));
}

/** Returns whether all, some or none of the choice's logs are selected. */
export function chosenPart({ sources }: LogChoice, chosen: ReadonlySet<string>): 'all' | 'some' | 'none' {
  const count = sources.filter((source) => chosen.has(getLogSourceKey(source))).length;
  if (count === 0) return 'none';
  return count === sources.length ? 'all' : 'some';
}

/** Selects all logs of the choice, or deselects them if all are selected. */
export function toggleChoice(chosen: readonly LogSource[], one: LogChoice): readonly LogSource[] {
  const keys = new Set(chosen.map(getLogSourceKey));
  const own = new Set(one.sources.map(getLogSourceKey));
  if (chosenPart(one, keys) === 'all') return chosen.filter((source) => !own.has(getLogSourceKey(source)));
  return [...chosen, ...one.sources.filter((source) => !keys.has(getLogSourceKey(source)))];
}
