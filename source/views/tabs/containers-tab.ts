import { formatMemory } from '../../domain/base/bytes.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import { getLastList, getLastValue, getLoadError, loadingState } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { parseContainerId } from '../../domain/logs/source.ts';
import {
  type Container,
  type ContainerUsage,
  findSandboxOnlyPods,
  formatContainerStatus,
  getContainerCpuPercents,
  isContainerRunning,
  type StaticPod,
} from '../../domain/tabs/containers.ts';
import {
  buildNodePods,
  type ContainerReport,
  getPodUsages,
  type NodePod,
  type PodSortKey,
  sumContainerReports,
} from '../../domain/tabs/pods.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import type { StoredReading } from '../../state/tabs/tab-store.ts';
import { cpuColumn, getLastTwoReadings, unknownText } from '../format.ts';
import type { SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import { listHostedSections, summarizeHosted } from './hosted-sections.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabDefinition } from './tab.ts';

const buildContainerColumns = (first: string, more: readonly SheetColumn[] = []): readonly SheetColumn[] => [
  { title: first, grows: true, min: 44, max: 64, isName: true },
  { title: 'STATUS' },
  cpuColumn,
  { title: 'MEMORY', align: 'right' },
  ...more,
  { title: 'PID', align: 'right', dropOrder: 3 },
];

/** Only a wide screen has space for this column. */
const imageColumn: SheetColumn = { title: 'IMAGE', max: 72, dropOrder: 4 };

const kubernetesColumns: readonly SheetColumn[] = [
  { title: 'LIMIT', align: 'right', dropOrder: 2 },
  { title: 'RESTARTS', align: 'right' },
];

interface UsageIndex {
  readonly byId: ReadonlyMap<string, ContainerUsage>;
  /** CPU shares are in percent of one CPU. */
  readonly shares: ReadonlyMap<string, number>;
}

function buildUsageIndex(reading: StoredReading<readonly ContainerUsage[]>): UsageIndex {
  const samples = getLastTwoReadings(reading);
  return {
    byId: new Map(getLastList(reading.loaded).map((use) => [use.id, use])),
    shares: samples === null ? new Map() : getContainerCpuPercents(samples),
  };
}

/**
 * Under its pod, a container needs only its own name, e.g. "flannel" for
 * `kube-system/kube-flannel-00000:flannel:9241b201a5bb`.
 */
const containerNameCell = ({ name, isInPod }: Container): string =>
  isInPod ? `└─ ${name.split(':')[1] ?? name}` : name;

interface UsageFigures {
  readonly cpuPercent?: number | null | undefined;
  readonly cpuSeconds?: number;
  readonly memoryBytes?: number;
}

const getUsageFigures = (id: string, { byId, shares }: UsageIndex): UsageFigures => ({
  ...byId.get(id),
  cpuPercent: shares.get(id),
});

/** @param problem - the reason that the container does not work although it is listed as running */
function containerRow(
  container: Container,
  kind: 'pod' | 'talos',
  use: UsageFigures,
  problem?: string | null,
): SheetRow {
  const { id, name, isInPod, status, pid, namespace } = container;
  // A pod's own image is only the placeholder that holds its namespaces.
  const isPod = kind === 'pod' && !isInPod;
  const image = isPod ? '' : container.image;
  const share = use.cpuPercent == null ? unknownText : `${use.cpuPercent.toFixed(1)} %`;
  const memory = use.memoryBytes === undefined ? unknownText : formatMemory(use.memoryBytes);
  const isHealthy = isContainerRunning(container) && !problem;
  const statusLabel = (isContainerRunning(container) && problem) || formatContainerStatus(status);
  return {
    key: `${kind}:${id}`,
    cells: [
      containerNameCell(container),
      isHealthy ? statusLabel : `▲ ${statusLabel}`,
      share,
      memory,
      String(pid ?? unknownText),
      image,
    ],
    text: name,
    depth: isInPod ? 1 : 0,
    // A stopped container in a pod is only dimmed, because that is normal once another container has replaced it.
    ...(isHealthy ? isPod && { tone: 'bold' } : { tone: isInPod ? 'dim' : 'warning' }),
    details: () => [
      ...(use.cpuSeconds === undefined ? [] : [{ label: 'CPU time', text: formatDuration(use.cpuSeconds * 1000) }]),
      { label: 'containerd', text: `${name} is ${status} in the namespace ${namespace}`, isMinor: true },
    ],
  };
}

function withLimitsAndRestarts(row: SheetRow, containers: readonly ContainerReport[], message = ''): SheetRow {
  const { restarts, lastExitReason, memoryLimitBytes, cpuLimitCores } = sumContainerReports(containers);
  const limit = memoryLimitBytes === null ? unknownText : formatMemory(memoryLimitBytes);
  const wasKilled = lastExitReason === 'OOMKilled';
  const isKnown = containers.length > 0;
  return {
    ...row,
    cells: row.cells.toSpliced(4, 0, limit, isKnown ? `${wasKilled ? '▲ OOMKilled ' : ''}${restarts}` : unknownText),
    ...(wasKilled && row.tone !== 'dim' && { tone: 'warning' }),
    details: () => [
      ...(message === '' ? [] : [{ label: 'waiting', text: message, tone: 'warning' as const }]),
      ...(lastExitReason === null || wasKilled ? [] : [{ label: 'last exit', text: lastExitReason }]),
      ...(row.details?.() ?? []),
      ...(cpuLimitCores === null ? [] : [{ label: 'CPU limit', text: pluralize(cpuLimitCores, 'core') }]),
    ],
  };
}

/** `hasReports` is true if Kubernetes was read, which adds the columns for limits and restarts. */
function podRows({ id, rows, use, report }: NodePod, usage: UsageIndex, hasReports: boolean): readonly SheetRow[] {
  const reports = report?.containers ?? [];
  const { waiting } = sumContainerReports(reports);
  if (rows.length === 0) {
    const cells = [id, `▲ ${waiting ?? 'Pending'}`, unknownText, unknownText, unknownText, ''];
    const details = () => [{ label: 'status', text: 'never started: it has no sandbox on this node' }];
    return [withLimitsAndRestarts({ key: `pod:${id}`, cells, tone: 'warning', details }, reports, report?.message)];
  }
  const problem = findSandboxOnlyPods(rows).size > 0 ? (waiting ?? 'no container is running') : waiting;
  return rows.map((listedContainer) => {
    const { container } = parseContainerId(listedContainer.id);
    const row = listedContainer.isInPod
      ? containerRow(listedContainer, 'pod', getUsageFigures(listedContainer.id, usage))
      : containerRow(listedContainer, 'pod', use ?? {}, problem);
    if (!hasReports) return row;
    const own = reports.filter(({ name }) => container === null || name === container);
    return withLimitsAndRestarts(row, own, container === null ? report?.message : '');
  });
}

function staticPodRow({ id, phase, isReady, unmet, restarts }: StaticPod): SheetRow {
  const ready = isReady === null ? unknownText : isReady ? '✔ ready' : '▲ not ready';
  return {
    key: `static:${id}`,
    cells: [id, phase ?? unknownText, ready, restarts === null ? unknownText : String(restarts), unmet.join('; ')],
    ...(isReady === false ? { tone: 'warning' as const } : {}),
  };
}

const noStaticPodsTextByRole = {
  controlplane: '▲ its kubelet has not reported any static pods; check its log',
  worker: 'no static pods',
  unknown: 'no static pods reported',
} as const;

const staticPodColumns: readonly SheetColumn[] = [
  { title: 'POD' },
  { title: 'PHASE' },
  { title: 'READY' },
  { title: 'RESTARTS', align: 'right', dropOrder: 1 },
  { title: 'REASON', grows: true, dropOrder: 2 },
];

/** A list that has not been read is null, and is left out of the summary. */
function summaryText(pods: readonly NodePod[] | null, own: readonly Container[] | null, sort: PodSortKey): string {
  const inPods = (pods ?? []).flatMap(({ rows }) => rows.filter(({ isInPod }) => isInPod));
  const notRunning = [...inPods, ...(own ?? [])].filter((container) => !isContainerRunning(container)).length;
  const pending = (pods ?? []).filter(({ rows }) => rows.length === 0).length;
  const phrases = [
    pods && `${pluralize(pods.length, 'pod')}, ${pluralize(inPods.length, 'container')}`,
    own && pluralize(own.length, 'Talos container'),
    notRunning > 0 && `${notRunning} not running`,
    pending > 0 && `${pending} never started`,
    sort !== 'name' && `by ${sort === 'cpu' ? 'CPU' : sort}`,
  ];
  return phrases.filter(Boolean).join(', ') || 'containers';
}

const hostedReadings = [readingRequest('hostedContainers'), readingRequest('hostedMachines')];

export const containersTab: TabDefinition = {
  everyMs: 10_000,
  facts: ['kubernetes', 'version'],
  readings: (_, node) => [
    readingRequest('pods'),
    readingRequest('podStats'),
    readingRequest('staticPods'),
    readingRequest('talosContainers'),
    readingRequest('talosStats'),
    ...(hasFeature('hostedStatuses', node ? getTalosVersion(node) : null) ? hostedReadings : []),
  ],
  sheet({ read, node, cluster, choices }) {
    const reportedPods = getLastValue(read('pods').loaded);
    const reportedTalos = getLastValue(read('talosContainers').loaded);
    const pods = reportedPods ?? [];
    const own = reportedTalos ?? [];
    const staticPods = getLastValue(read('staticPods').loaded) ?? [];
    const usage = buildUsageIndex(read('podStats'));
    const talosUsage = buildUsageIndex(read('talosStats'));
    const { podReports = loadingState } = cluster;
    const reports = getLastList(podReports).filter((report) => report.node === getKubernetesName(node));
    const hasReports = getLastValue(podReports) !== null;
    const hasImages = own.some(({ image }) => image !== '');
    const { sort } = choices.containers;
    const all = reportedPods
      ? buildNodePods(pods, getPodUsages([...usage.byId.values()], usage.shares), reports, sort)
      : [];
    const sections: readonly SheetSection[] = [
      ...listHostedSections({ read }),
      {
        key: 'pods',
        title: 'Pods',
        columns: [...buildContainerColumns('POD', hasReports ? kubernetesColumns : []), imageColumn],
        rows: all.flatMap((pod) => podRows(pod, usage, hasReports)),
        from: [getReadingRequestKey('pods'), getReadingRequestKey('podStats')],
        none: 'no pods run here',
      },
      {
        key: 'staticPods',
        title: 'Static pods',
        columns: staticPodColumns,
        rows: staticPods.map(staticPodRow),
        from: [getReadingRequestKey('staticPods')],
        none: noStaticPodsTextByRole[getNodeRole(node) ?? 'unknown'],
      },
      {
        key: 'talos',
        title: 'Talos containers',
        columns: [...buildContainerColumns('CONTAINER'), { ...imageColumn, title: hasImages ? 'IMAGE' : '' }],
        rows: own.map((container) => containerRow(container, 'talos', getUsageFigures(container.id, talosUsage))),
        from: [getReadingRequestKey('talosContainers'), getReadingRequestKey('talosStats')],
        none: 'no Talos containers',
      },
    ];
    const failure = getLoadError(podReports);
    const text = `Restarts, limits and pending pods are ${hasReports ? 'outdated' : 'missing'}: ${failure?.message}`;
    const notes = failure ? [{ label: null, text, tone: 'dim' as const }] : [];
    const summary = [...summarizeHosted({ read }), summaryText(reportedPods && all, reportedTalos, sort)].join(', ');
    return { summary, sections, notes };
  },
};
