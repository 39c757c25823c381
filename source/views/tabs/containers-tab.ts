import { bytesText } from '../../domain/bytes.ts';
import { lastValue } from '../../domain/loaded.ts';
import { roleOfNode } from '../../domain/node.ts';
import {
  type Container,
  type ContainerUse,
  containerShares,
  emptyPods,
  isRunning,
  type StaticPod,
  statusWord,
} from '../../domain/tabs/containers.ts';
import { counted } from '../../domain/words.ts';
import type { PartReading } from '../../state/tabs/tab-store.ts';
import type { Section, SheetColumn, SheetRow } from '../sheet.ts';
import { twoOf, unknown } from '../words.ts';
import type { TabDefinition } from './tab.ts';
import { want, wantedKey } from './wanted.ts';

const containerColumns = (first: string): readonly SheetColumn[] => [
  { title: first, most: 64 },
  { title: 'STATUS' },
  { title: 'CPU', align: 'right' },
  { title: 'MEMORY', align: 'right' },
  { title: 'PID', align: 'right', dropOrder: 1 },
  { title: 'IMAGE', grows: true, dropOrder: 2 },
];

interface Uses {
  readonly byId: ReadonlyMap<string, ContainerUse>;
  /** In percent of one CPU. */
  readonly shares: ReadonlyMap<string, number>;
}

function usesOf(reading: PartReading<readonly ContainerUse[]>): Uses {
  const two = twoOf(reading);
  return {
    byId: new Map((lastValue(reading.loaded) ?? []).map((use) => [use.id, use])),
    shares: two === null ? new Map() : containerShares(two),
  };
}

/**
 * Below its pod, the last part of the name is enough: "flannel" for
 * `kube-system/kube-flannel-00000:flannel:9241b201a5bb`.
 */
const shortName = ({ name, isInPod }: Container): string =>
  isInPod ? `└─ ${name.split(':')[1] ?? name}` : name;

function rowOf(
  container: Container,
  kind: 'pod' | 'talos',
  { byId, shares }: Uses,
  empty: ReadonlySet<string> = new Set(),
): SheetRow {
  const { id, name, isInPod, status, pid, image, namespace } = container;
  const use = byId.get(id);
  const share = shares.get(id);
  const shareText = share === undefined ? unknown : `${share.toFixed(1)} %`;
  const memory = use ? bytesText(use.memoryBytes) : unknown;
  const isEmpty = isRunning(container) && empty.has(id);
  const isWell = isRunning(container) && !isEmpty;
  const word = isEmpty ? 'no container runs' : statusWord(status);
  return {
    key: `${kind}:${id}`,
    cells: [
      shortName(container),
      isWell ? word : `▲ ${word}`,
      shareText,
      memory,
      pid === null ? unknown : String(pid),
      image,
    ],
    words: name,
    depth: isInPod ? 1 : 0,
    // An exited container is normal if another one has replaced it.
    ...(isWell ? {} : { tone: isInPod ? ('dim' as const) : ('warning' as const) }),
    details: () => [
      { label: 'ID', text: name },
      { label: 'image', text: image || unknown },
      {
        label: 'status',
        text: `${word} (${status}), containerd namespace ${namespace}`,
      },
      {
        label: 'uses',
        text: `CPU ${shareText} of one core now, ${use ? use.cpuSeconds.toFixed(0) : unknown} s since its start · memory ${memory}`,
      },
    ],
  };
}

function staticPodRow({ id, phase, isReady, unmet, restarts }: StaticPod): SheetRow {
  const ready = isReady === null ? unknown : isReady ? '✔ ready' : '▲ not ready';
  return {
    key: `static:${id}`,
    cells: [id, phase ?? unknown, ready, restarts === null ? unknown : String(restarts), unmet.join('; ')],
    ...(isReady === false ? { tone: 'warning' as const } : {}),
    details: () => [
      { label: 'pod', text: id },
      { label: 'phase', text: phase ?? 'unknown' },
      ...(unmet.length === 0 ? [] : unmet.map((text) => ({ label: null, text, tone: 'warning' as const }))),
    ],
  };
}

const noStaticPods = {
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

export const containersTab: TabDefinition = {
  everyMs: 10_000,
  hasRates: true,
  parts: () => [
    want('pods'),
    want('podStats'),
    want('staticPods'),
    want('talosContainers'),
    want('talosStats'),
  ],
  sheet({ read, node }) {
    const toldPods = lastValue(read('pods').loaded);
    const toldOwn = lastValue(read('talosContainers').loaded);
    const [pods, own] = [toldPods ?? [], toldOwn ?? []];
    const empty = emptyPods(pods);
    const staticPods = lastValue(read('staticPods').loaded) ?? [];
    const [podUses, ownUses] = [usesOf(read('podStats')), usesOf(read('talosStats'))];
    const sections: readonly Section[] = [
      {
        key: 'pods',
        title: 'Kubernetes',
        columns: containerColumns('POD'),
        rows: pods.map((one) => rowOf(one, 'pod', podUses, empty)),
        from: [wantedKey('pods'), wantedKey('podStats')],
        none: 'no pods run here',
      },
      {
        key: 'staticPods',
        title: 'Static pods',
        columns: staticPodColumns,
        rows: staticPods.map(staticPodRow),
        from: [wantedKey('staticPods')],
        none: noStaticPods[roleOfNode(node) ?? 'unknown'],
      },
      {
        key: 'talos',
        title: 'Talos',
        columns: containerColumns('CONTAINER'),
        rows: own.map((one) => rowOf(one, 'talos', ownUses)),
        from: [wantedKey('talosContainers'), wantedKey('talosStats')],
        none: 'no Talos containers',
      },
    ];
    const inPods = pods.filter(({ isInPod }) => isInPod);
    const notRunning = [...inPods, ...own].filter((one) => !isRunning(one)).length;
    const words = [
      ...(toldPods === null
        ? []
        : [counted(pods.length - inPods.length, 'pod'), counted(inPods.length, 'container')]),
      ...(toldOwn === null ? [] : [`${own.length} Talos containers`]),
      ...(notRunning === 0 ? [] : [`${notRunning} not running`]),
    ];
    return { summary: words.join(', ') || 'containers', sections, notes: [] };
  },
};
