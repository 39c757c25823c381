import { withoutDialPrefix } from '../../domain/base/failure.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { type LogTarget, parseSelection } from '../../domain/logs/container-selection.ts';
import {
  builtInTalosServices,
  controlPlaneServices,
  createContainerLogSource,
  createEventLogSource,
  createKernelLogSource,
  createServiceLogSource,
  type LogSource,
  listAllLogs,
  parseContainerId,
  staticPodNames,
} from '../../domain/logs/source.ts';
import { memoize } from '../../state/selectors.ts';
import { parseRowFilter } from '../../text/row-filter.ts';
import type { ContainerListState, LogPickerEntry, LogPickerState } from '../core/log-view.ts';
import { inferPodWorkload } from './pod-workload.ts';
import { getPickedKey } from './targets.ts';

const createChoice = (name: string, place: string, sources: readonly LogTarget[]): LogPickerEntry => ({
  name,
  place,
  sources,
  containersOf: null,
});

function listServiceLogs({ address, facts }: NodeRecord): readonly LogSource[] {
  const services = getLastList(facts.services);
  return services.map(({ id }) => createServiceLogSource(address, id));
}

/** Each node has a dozen logs, and all their streams go through the endpoints. */
export const maxNodesForAllLogs = 50;

const listKnownServices = ({ facts }: NodeRecord): readonly string[] => getLastList(facts.services).map(({ id }) => id);

/** Until a node's services have been read, the usual ones are tried, so that none is left out silently. */
export function listNodeLogs(node: NodeRecord): readonly LogSource[] {
  const known = listKnownServices(node);
  if (known.length > 0) return listAllLogs(node.address, known);
  const isWorker = getNodeRole(node) === 'worker';
  const usual = builtInTalosServices.filter((name) => !isWorker || !controlPlaneServices.includes(name));
  return listAllLogs(node.address, usual);
}

/** Offers all logs of several nodes together, then each service, their kernel logs and their events. */
function multiNodeChoices(nodes: readonly NodeRecord[], allLabel = 'all nodes'): readonly LogPickerEntry[] {
  if (nodes.length < 2) return [];
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane').length;
  const byName = Map.groupBy(nodes.flatMap(listServiceLogs), ({ name }) => name);
  const services = [...byName]
    .filter(([, sources]) => sources.length > 1)
    .map(([name, sources]) => {
      const nodesLabel = sources.length === nodes.length ? allLabel : `${sources.length} nodes`;
      const isEtcd = allLabel === 'all nodes' && name === 'etcd' && sources.length === controlPlanes;
      return createChoice(name, isEtcd ? 'all control planes' : nodesLabel, sources);
    });
  return [
    ...(nodes.length > maxNodesForAllLogs ? [] : [createChoice('all logs', allLabel, nodes.flatMap(listNodeLogs))]),
    ...services,
    createChoice(
      'kernel',
      allLabel,
      nodes.map(({ address }) => createKernelLogSource(address)),
    ),
    createChoice(
      'events',
      allLabel,
      nodes.map(({ address }) => createEventLogSource(address)),
    ),
  ];
}

function containerChoices(node: NodeRecord, containers: ContainerListState | undefined): readonly LogPickerEntry[] {
  const { address } = node;
  const name = nodeName(node);
  const placeholder = (text: string): readonly LogPickerEntry[] => [
    { name: 'Kubernetes containers', place: `${name}${text}`, sources: [], containersOf: address },
  ];
  switch (containers?.state) {
    case undefined:
      return placeholder(' (↵ lists them)');
    case 'reading':
      return placeholder(' (loading …)');
    case 'failed':
      return placeholder(`: ${withoutDialPrefix(containers.message, address)} (↵ retries)`);
    case 'read':
      if (containers.containers.length === 0) return placeholder(': none');
      return containers.containers.map(({ id, isRunning }) =>
        // Only a stopped container needs its hash to distinguish it from others with the same name.
        isRunning
          ? createChoice(`container ${id.replace(/:[0-9a-f]{12}$/, '')}`, name, [createContainerLogSource(address, id)])
          : createChoice(`container ${id}`, `${name}, not running`, [createContainerLogSource(address, id)]),
      );
  }
}

/** `id` is "NAMESPACE/POD". The static pods of the control plane count as workloads. */
function findWorkloadChoice(id: string): LogPickerEntry | null {
  const [namespace = '', pod = ''] = id.split('/');
  const staticPod = staticPodNames.find((name) => id.startsWith(`kube-system/${name}-`));
  if (staticPod) return createChoice(`${namespace}/${staticPod}`, '', [parseSelection(`${namespace}/${staticPod}`)]);
  const workload = inferPodWorkload(pod);
  return (
    workload &&
    createChoice(`${namespace}/${workload.name}`, '', [
      { kind: 'selection', by: 'workload', namespace, ...workload, isGuessed: true },
    ])
  );
}

function createNamespaceChoice(id: string): LogPickerEntry {
  const [namespace = ''] = id.split('/');
  return createChoice(`namespace ${namespace}`, '', [{ kind: 'selection', by: 'namespace', namespace }]);
}

/** Offers each container that several workloads have, such as a sidecar. */
function listSharedContainerChoices(ids: readonly string[]): readonly LogPickerEntry[] {
  return [...Map.groupBy(ids.map(parseContainerId), ({ container }) => container)].flatMap(([container, uses]) => {
    const workloads = new Set(uses.map(({ pod }) => findWorkloadChoice(pod)?.name ?? pod));
    return container && workloads.size > 1
      ? createChoice(`container ${container}`, '', [parseSelection(`:${container}:`)])
      : [];
  });
}

/** Offers workloads, then namespaces. They come from the nodes' containers, so Kubernetes may be down. */
const listSelectionChoices = memoize((lists: LogPickerState['containers']): readonly LogPickerEntry[] => {
  const containers = Object.values(lists).flatMap((list) => (list.state === 'read' ? list.containers : []));
  const pods = [...new Set(containers.map(({ id }) => parseContainerId(id).pod))].toSorted();
  const choices = [
    ...pods.flatMap((pod) => findWorkloadChoice(pod) ?? []),
    ...pods.map(createNamespaceChoice),
    ...listSharedContainerChoices(containers.map(({ id }) => id)),
  ];
  return [...Map.groupBy(choices, ({ sources }) => sources.map(getPickedKey).join()).values()].flatMap(([choice]) =>
    choice ? { ...choice, place: 'its pods, now and later' } : [],
  );
});

function singleNodeChoices(node: NodeRecord, containers: ContainerListState | undefined): readonly LogPickerEntry[] {
  const name = nodeName(node);
  const logs = listAllLogs(node.address, listKnownServices(node));
  const hosted = containers?.state === 'reading' ? [] : (containers?.hosted ?? []);
  return [
    createChoice('all logs', name, listNodeLogs(node)),
    ...[...logs, ...hosted].map((source) => createChoice(source.name, name, [source])),
    ...containerChoices(node, containers),
  ];
}

export const selectedServiceChoice = createChoice('the selected service', '', []);

/** Lists the marked nodes' choices, then those across all nodes, then each node's, the selected node first. */
export function listLogChoices(
  nodes: readonly NodeRecord[],
  selected: string | null,
  containers: LogPickerState['containers'],
  marked: readonly string[] = [],
): readonly LogPickerEntry[] {
  const markedNodes = nodes.filter(({ address }) => marked.includes(address));
  const [only] = markedNodes.length === 1 ? markedNodes : [];
  const first = nodes.filter(({ address }) => address === selected);
  const others = nodes.filter(({ address }) => address !== selected);
  return [
    selectedServiceChoice,
    ...(only
      ? singleNodeChoices(only, containers[only.address])
      : multiNodeChoices(markedNodes, `${markedNodes.length} marked nodes`)),
    ...(markedNodes.length === nodes.length ? [] : multiNodeChoices(nodes)),
    ...listSelectionChoices(containers),
    ...[...first, ...others]
      .filter((node) => node !== only)
      .flatMap((node) => singleNodeChoices(node, containers[node.address])),
  ];
}

const getSearchText = memoize(({ name, place }: LogPickerEntry): string => `${name} · ${place}`.toLowerCase());

export function filterLogChoices(choices: readonly LogPickerEntry[], query: string): readonly LogPickerEntry[] {
  const matches = parseRowFilter(query);
  return matches ? choices.filter((entry) => matches(getSearchText(entry))) : choices;
}

/** The typed text is offered last, as it would be read after `logs -k`. It needs no list of containers. */
export function searchLogChoices(choices: readonly LogPickerEntry[], query: string): readonly LogPickerEntry[] {
  const matches = filterLogChoices(choices, query);
  const text = query.trim();
  if (!/^\w[\w./:-]*$/.test(text)) return matches;
  return [...matches, createChoice(`pods that match ${text}`, 'now and later', [parseSelection(text)])];
}

export function getChoiceCheckState({ sources }: LogPickerEntry, chosen: ReadonlySet<string>): 'all' | 'some' | 'none' {
  const count = sources.filter((source) => chosen.has(getPickedKey(source))).length;
  if (count === 0) return 'none';
  return count === sources.length ? 'all' : 'some';
}

export function toggleLogChoice(chosen: readonly LogTarget[], entry: LogPickerEntry): readonly LogTarget[] {
  const keys = new Set(chosen.map(getPickedKey));
  const own = new Set(entry.sources.map(getPickedKey));
  if (getChoiceCheckState(entry, keys) === 'all') return chosen.filter((source) => !own.has(getPickedKey(source)));
  return [...chosen, ...entry.sources.filter((source) => !keys.has(getPickedKey(source)))];
}
