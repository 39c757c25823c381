import YAML from 'yaml';
import { formatUtcDateTime } from '../../domain/base/age.ts';
import { formatMemory } from '../../domain/base/bytes.ts';
import { limitLines, pluralize } from '../../domain/base/count-text.ts';
import { getLastList, getLastValue, getLoadError, type Loaded } from '../../domain/base/loaded.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getKubernetesVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { isServiceDown } from '../../domain/cluster/status/health.ts';
import { getBootTime } from '../../domain/cluster/status/transitions.ts';
import { hasOnlyExtensions } from '../../domain/deploy/extensions.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { listOwnFacts } from '../../domain/doctor/differences/of-peers.ts';
import { formatConfigLocation } from '../../domain/drift/difference.ts';
import type { ExtraPart, ReportPart } from '../../domain/share/markdown.ts';
import {
  findRelatedSettings,
  listChangedSettings,
  listShownValues,
  type RelatedSetting,
} from '../../domain/share/settings.ts';
import { vanillaSchematicId } from '../../domain/talos/image-reference.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectVerdictLookup } from '../../state/problems.ts';
import { selectNodes } from '../../state/selectors.ts';
import { getStoredReading, type TabsState } from '../../state/tabs/tab-store.ts';
import { formatPlainTable } from '../../text/width.ts';
import type { SheetSection } from '../sheet.ts';
import { disksTab } from '../tabs/disks-tab.ts';
import { networkTab } from '../tabs/network-tab.ts';
import { initialTabChoices, type TabInput } from '../tabs/tab.ts';

const limits = { nodes: 4, addresses: 6, settings: 10, values: 6, tableRows: 40 };

export const getShortName = (node: NodeRecord): string => nodeName(node).replace(/(?<=[a-z][\w-]*)\..*/i, '');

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
  return limitLines(formatPlainTable([titles, ...rows]), limits.nodes + 1);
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

export function getPublicSchematic({ facts }: NodeRecord): string | null {
  const { schematic = null, contents } = getLastValue(facts.extensions) ?? {};
  return schematic === vanillaSchematicId || (contents && hasOnlyExtensions(contents)) ? schematic : null;
}

function describeExtensions(node: NodeRecord): readonly string[] {
  return describeRead(node.facts.extensions, ({ list, schematic }) => [
    list.map(({ name, version }) => `${name} ${version}`).join(', ') || 'none',
    ...(schematic ? [`schematic ${getPublicSchematic(node) ?? 'left out, as it may hold more than extensions'}`] : []),
  ]);
}

function listAddresses({ getReading, object }: DiagnosedNode): readonly string[] {
  const own = getLastList(getReading('addresses')).filter(({ scope }) => scope === 'global');
  return [
    ...limitLines(
      own.map(({ link, address }) => `${link} ${address}`),
      limits.addresses,
    ),
    ...(object?.addresses.length ? [`in Kubernetes ${object.addresses.join(' ')}`] : []),
  ];
}

export function describeSharedNode(own: DiagnosedNode, peers: readonly DiagnosedNode[]): readonly string[] {
  const { node, getReading } = own;
  const { facts } = node;
  const bootedAt = getBootTime(node);
  const label = (name: string, texts: readonly string[]) =>
    texts.length > 0 ? [`${name}: ${[...new Set(texts)].join('; ')}`] : [];
  const records = peers.map((diagnosed) => diagnosed.node);
  return [
    ...label(nodeName(node), [
      ...describeRead(getReading('systemInformation'), (system) => [
        `${system?.manufacturer ?? '?'} ${system?.product ?? ''}`.trim(),
      ]),
      ...describeRead(facts.memory, (usage) => [
        `${formatMemory(usage.usedBytes)} of ${formatMemory(usage.totalBytes)} used`,
      ]),
      ...describeRead(facts.machineStatus, ({ stage, unmetConditions }) => [
        stage,
        ...unmetConditions.map(({ reason }) => reason),
      ]),
      ...(bootedAt === null ? [] : [`booted ${formatUtcDateTime(bootedAt)}`]),
    ]),
    ...label('  extensions', describeExtensions(node)),
    ...label('  addresses', listAddresses(own)),
    ...label(
      '  services down',
      getLastList(facts.services)
        .filter(isServiceDown)
        .map(({ id }) => id),
    ),
    ...label(
      `  beside ${records.map(nodeName).join(' and ')}`,
      listOwnFacts(own, peers).flatMap(({ kind, what }) => (kind === 'extension' ? what : [])),
    ),
  ];
}

/** @param peers - the names of the few nodes that it was compared with */
function formatSetting(setting: RelatedSetting, peers: readonly string[]): string {
  const values = limitLines(listShownValues(setting), limits.values).join(', ');
  return `${formatConfigLocation(setting)}${values && ` = ${values}`}${setting.isUnique ? `  (unlike ${peers.join(' and ')})` : ''}`;
}

export function buildSettingsPart(
  { node, getReading }: DiagnosedNode,
  peers: readonly DiagnosedNode[],
  errors: string,
): ReportPart {
  const compared = peers.filter(
    (peer) => getNodeRole(peer.node) === getNodeRole(node) && getLastValue(peer.getReading('settings')),
  );
  const names = compared.map((peer) => getShortName(peer.node));
  const theirs = compared.map((peer) => listChangedSettings(getLastList(peer.getReading('settings'))));
  const lines = describeRead(getReading('settings'), (documents) => {
    const changed = listChangedSettings(documents);
    const shown = findRelatedSettings(changed, errors, theirs).slice(0, limits.settings);
    const rest = changed.length - shown.length;
    return [
      ...shown.map((setting) => formatSetting(setting, names)),
      ...(rest > 0 ? [`not shown: ${pluralize(rest, 'other changed setting')}`] : []),
    ];
  });
  return { title: `Related settings of ${nodeName(node)} that are not the default`, lines };
}

const sharedSections = ['links', 'addresses', 'routes', 'resolvers', 'disks', 'mounts', 'volumes'];
/** Each pod has such a link, with an address and routes. */
const podLinkPattern = /^(?:veth|lxc|cali)[\da-f]{6,}$/;

function formatSection({ key, title, columns, rows }: SheetSection): readonly string[] {
  if (!sharedSections.includes(key) || rows.length === 0) return [];
  const shown = rows.filter(({ cells }) => !cells.some((cell) => podLinkPattern.test(cell.trim())));
  const table = formatPlainTable([columns.map((column) => column.title), ...shown.map(({ cells }) => cells)]);
  const hidden = rows.length - shown.length;
  return [
    `# ${title ?? key}`,
    ...limitLines(table, limits.tableRows),
    ...(hidden > 0 ? [`and ${hidden} of pods`] : []),
  ];
}

/** Certificates are long, and name the cluster. */
const shortenCertificate = (_: unknown, value: unknown): unknown =>
  typeof value === 'string' && /^(?:LS0tLS1CRUdJTi|-----BEGIN )/.test(value) ? '(certificate)' : value;

export function buildNodeDetails(
  { node, getReading }: DiagnosedNode,
  read: TabsState,
  cluster: ClusterState,
): readonly ExtraPart[] {
  const input: TabInput = {
    node,
    cluster,
    choices: { ...initialTabChoices, network: { ...initialTabChoices.network, isWhole: true } },
    read: (reading, words) => getStoredReading(read, reading, words),
    now: cluster.clock,
  };
  const drivers = getLastList(getReading('links')).flatMap(({ name, driver }) =>
    driver && driver !== 'veth' ? `${name}: ${driver}` : [],
  );
  const [network = [], disks = []] = [networkTab, disksTab].map((tab) =>
    tab.sheet(input).sections.flatMap(formatSection),
  );
  const settings = describeRead(getReading('settings'), (documents) =>
    documents
      .map(({ value }) => YAML.stringify(value, shortenCertificate, { lineWidth: 0 }))
      .join('---\n')
      .trimEnd()
      .split('\n'),
  );
  const toPart = (name: string, title: string, lines: readonly string[]): ExtraPart => ({
    name: `${getShortName(node)}/${name}`,
    title: `${nodeName(node)}: ${title}`,
    lines,
  });
  return [
    toPart('network', 'network', [
      ...network,
      ...(drivers.length > 0 ? ['# Drivers', ...limitLines(drivers, 10)] : []),
    ]),
    toPart('disks', 'disks', disks),
    toPart('config', 'machine config', settings),
  ];
}

/** These may look random, but are no secret. */
export const listPublicNames = ({ node, getReading }: DiagnosedNode): readonly string[] =>
  [
    getPublicSchematic(node),
    ...(getLastValue(node.facts.extensions)?.list ?? []).map(({ name }) => name),
    ...getLastList(getReading('settings')).map(({ kind }) => kind),
    getLastValue(getReading('systemInformation'))?.product,
    ...getLastList(getReading('disks')).map(({ model }) => model),
    ...getLastList(getReading('links')).map(({ driver }) => driver),
  ].filter((name) => name != null);

export const listSerials = ({ getReading }: DiagnosedNode): readonly string[] =>
  [
    getLastValue(getReading('systemInformation'))?.serial,
    ...getLastList(getReading('disks')).map(({ serial }) => serial),
  ].filter((serial) => serial != null);

function listHostSettings(value: unknown, isHost = false): readonly string[] {
  if (typeof value === 'string') return isHost ? [value] : [];
  return Object.entries(value ?? {}).flatMap(([key, fieldValue]) =>
    listHostSettings(fieldValue, isHost || /SANs$|^searchDomains$|^hostname$/.test(key)),
  );
}

export const listOwnHosts = ({ getReading }: DiagnosedNode): readonly string[] => [
  ...listHostSettings(getLastList(getReading('settings')).map(({ value }) => value)),
  ...(getLastValue(getReading('resolvers'))?.searchDomains ?? []),
];
