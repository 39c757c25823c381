import YAML from 'yaml';
import { formatUtcDateTime } from '../../domain/base/age.ts';
import { formatMemory } from '../../domain/base/bytes.ts';
import { limitLines } from '../../domain/base/count-text.ts';
import { getLastList, getLastValue, getLoadError, type Loaded } from '../../domain/base/loaded.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getKubernetesVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { describeServiceProblem, isServiceDown } from '../../domain/cluster/status/health.ts';
import { getBootTime } from '../../domain/cluster/status/transitions.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { listPeerDifferences } from '../../domain/doctor/leads/peer-differences.ts';
import type { ReportPart } from '../../domain/share/markdown.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectVerdictLookup } from '../../state/problems.ts';
import { selectNodes } from '../../state/selectors.ts';
import { getPartReading, type TabsState } from '../../state/tabs/tab-store.ts';
import { formatPlainTable } from '../../text/width.ts';
import type { SheetSection } from '../sheet.ts';
import { disksTab } from '../tabs/disks-tab.ts';
import { networkTab } from '../tabs/network-tab.ts';
import { initialTabChoices, type TabInput } from '../tabs/tab.ts';

const maxListedNodes = 12;

/** In a large cluster, the nodes of the report and the unhealthy ones stand for the rest. */
export function listNodeTable(cluster: ClusterState, first: readonly NodeRecord[]): readonly string[] {
  const all = selectNodes(cluster.nodes);
  const getVerdict = selectVerdictLookup(cluster);
  const unhealthy = all.filter(({ address }) => getVerdict(address).health !== 'healthy');
  const rows = [...new Set([...first, ...unhealthy, ...all])].map((node) => {
    const { talosVersion = '?', platform, architecture } = getLastValue(node.facts.version) ?? {};
    const kubelet = getKubernetesVersion(node);
    return [
      nodeName(node),
      node.address,
      getNodeRole(node),
      getVerdict(node.address).health,
      talosVersion,
      kubelet,
      platform,
      architecture,
    ].map((cell) => cell ?? '?');
  });
  const titles = ['NODE', 'ADDRESS', 'ROLE', 'HEALTH', 'TALOS', 'KUBELET', 'PLATFORM', 'ARCH'];
  return limitLines(formatPlainTable([titles, ...rows]), maxListedNodes + 1);
}

/** Says why a value is missing, so that the reader does not take that for a finding. */
export function describeRead<T>(loaded: Loaded<T>, describe: (value: T) => readonly string[]): readonly string[] {
  const value = getLastValue(loaded);
  const error = getLoadError(loaded);
  return [
    ...(error || value === null ? [`not read${error ? `: ${error.message}` : ''}`] : []),
    ...(value === null ? [] : describe(value)),
  ];
}

export function buildNodeSummary(own: DiagnosedNode, peers: readonly DiagnosedNode[]): ReportPart {
  const { node, getDetail } = own;
  const { facts } = node;
  const bootedAt = getBootTime(node);
  const differences = peers.length === 0 ? [] : listPeerDifferences(own, peers, 'kernel');
  const label = (name: string, lines: readonly string[]) => lines.map((line) => `${name}: ${line}`);
  return {
    title: `Node ${nodeName(node)}`,
    lines: [
      ...label('contact', node.contact.error ? [node.contact.error.message] : []),
      ...label(
        'hardware',
        describeRead(getDetail('systemInformation'), (one) => [
          `${one?.manufacturer ?? '?'} ${one?.product ?? ''}`.trim(),
        ]),
      ),
      ...label(
        'memory',
        describeRead(facts.memory, (one) => [`${formatMemory(one.usedBytes)} of ${formatMemory(one.totalBytes)} used`]),
      ),
      ...label(
        'extensions',
        describeRead(facts.extensions, ({ list }) => [
          list.map(({ name, version }) => `${name} ${version}`).join(', ') || 'none',
        ]),
      ),
      ...label(
        'stage',
        describeRead(facts.machineStatus, ({ stage, unmetConditions }) => [
          [stage, ...unmetConditions.map(({ reason }) => reason)].join('; '),
        ]),
      ),
      ...label('booted', bootedAt === null ? [] : [formatUtcDateTime(bootedAt)]),
      ...label('service', getLastList(facts.services).filter(isServiceDown).map(describeServiceProblem)),
      ...label(`unlike ${peers.map((one) => nodeName(one.node)).join(' and ')}, it`, limitLines(differences, 20)),
    ],
  };
}

const sharedSections = ['links', 'addresses', 'routes', 'resolvers', 'disks', 'mounts', 'volumes'];

function formatSection({ key, title, columns, rows }: SheetSection): readonly string[] {
  if (!sharedSections.includes(key) || rows.length === 0) return [];
  const table = formatPlainTable([columns.map((one) => one.title), ...rows.map(({ cells }) => cells)]);
  return [`# ${title ?? key}`, ...limitLines(table, 25)];
}

/** Certificates are long, and name the cluster. */
const shortenCertificate = (_: unknown, value: unknown): unknown =>
  typeof value === 'string' && /^(?:LS0tLS1CRUdJTi|-----BEGIN )/.test(value) ? '(certificate)' : value;

export function buildNodeDetails(
  { node, getDetail }: DiagnosedNode,
  read: TabsState,
  cluster: ClusterState,
): readonly ReportPart[] {
  const input: TabInput = {
    node,
    cluster,
    choices: initialTabChoices,
    read: (part, words) => getPartReading(read, part, words),
    now: cluster.clock,
  };
  const drivers = getLastList(getDetail('links')).flatMap(({ name, driver }) =>
    driver && driver !== 'veth' ? `${name}: ${driver}` : [],
  );
  const tables = [networkTab, disksTab].flatMap((tab) => tab.sheet(input).sections.flatMap(formatSection));
  const settings = describeRead(getDetail('settings'), (documents) =>
    documents
      .map(({ value }) => YAML.stringify(value, shortenCertificate, { lineWidth: 0 }))
      .join('---\n')
      .trimEnd()
      .split('\n'),
  );
  return [
    {
      title: `${nodeName(node)}: network and disks`,
      lines: [...tables, ...(drivers.length > 0 ? ['# Drivers', ...limitLines(drivers, 10)] : [])],
      isFolded: true,
    },
    { title: `${nodeName(node)}: machine config, without secrets`, lines: settings, isFolded: true },
  ];
}

export const listSerials = ({ getDetail }: DiagnosedNode): readonly string[] =>
  [
    getLastValue(getDetail('systemInformation'))?.serial,
    ...getLastList(getDetail('disks')).map(({ serial }) => serial),
  ].filter((serial) => serial != null);

function listHostSettings(value: unknown, isHost = false): readonly string[] {
  if (typeof value === 'string') return isHost ? [value] : [];
  return Object.entries(value ?? {}).flatMap(([key, one]) =>
    listHostSettings(one, isHost || /SANs$|^searchDomains$|^hostname$/.test(key)),
  );
}

export const listOwnHosts = ({ getDetail }: DiagnosedNode): readonly string[] => [
  ...listHostSettings(getLastList(getDetail('settings')).map(({ value }) => value)),
  ...(getLastValue(getDetail('resolvers'))?.searchDomains ?? []),
];
