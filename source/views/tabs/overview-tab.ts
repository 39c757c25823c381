import type { LinkAddress } from '../../domain/base/address.ts';
import { formatTimeSince, formatUptime, parseBootTime } from '../../domain/base/age.ts';
import { formatBytes } from '../../domain/base/bytes.ts';
import { formatClockTime } from '../../domain/base/clock-time.ts';
import { getLastValue, isNotAllowed } from '../../domain/base/loaded.ts';
import {
  type FactName,
  type FactValues,
  getNodeRole,
  type NodeFacts,
  type NodeRecord,
  type NodeSource,
  type TalosService,
} from '../../domain/cluster/nodes/node.ts';
import { isServiceDown } from '../../domain/cluster/status/health.ts';
import type { DeviceRate, NetworkLink } from '../../domain/tabs/network.ts';
import { computeDeviceRates, isLinkUp, isVirtualLink, sortAddresses, sortLinks } from '../../domain/tabs/network.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectNodeVerdict } from '../../state/problems.ts';
import { withLinkLoss } from '../../state/selectors.ts';
import {
  byteRateText,
  contactProblemText,
  explainMissingValue,
  formatLocalTimestamp,
  getUnresponsiveAdvice,
  labelValueColumns,
  labelValueRow,
  linkSpeedText,
  linkStateText,
  type TonedText,
  unknownText,
} from '../format.ts';
import type { DetailLine, SheetRow, SheetSection } from '../sheet.ts';
import { hardwareSection, loadSection } from './overview-load.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabDefinition, TabInput } from './tab.ts';

const nodeSourceLabels: Readonly<Record<NodeSource, string>> = {
  configuration: 'config.json or the command line',
  talosconfig: 'talosconfig',
  endpoint: 'endpoints',
  members: 'Talos discovery',
  etcd: 'etcd',
  kubernetes: 'Kubernetes',
};

const toneByHealth = { healthy: 'passed', degraded: 'warning', unhealthy: 'blocked', unknown: 'dim' } as const;
const glyphByHealth = { healthy: '●', degraded: '▲', unhealthy: '✖', unknown: '○' } as const;

/** Shows the node's health with one reason per row, problems first. */
function healthRows(node: NodeRecord, cluster: ClusterState): readonly SheetRow[] {
  const { health, reasons } = withLinkLoss(cluster, selectNodeVerdict(cluster, node.address));
  const contact = contactProblemText(node);
  const cordoned = getLastValue(node.facts.kubernetes)?.cordoned === true;
  const words = contact === null ? reasons : [contact];
  const next = getUnresponsiveAdvice(node);
  const lines = (words.length === 0 ? [health] : words).map((text) => `${glyphByHealth[health]} ${text}`);
  const tone = toneByHealth[health];
  const details = (): readonly DetailLine[] => [
    ...lines.map((text) => ({ label: null, text, tone })),
    ...(next === null ? [] : [{ label: 'what to do', text: next }]),
  ];
  return [
    ...lines.map((text, at) => ({
      ...labelValueRow(at === 0 ? 'health' : '', { text, tone }, `health:${at}`),
      title: 'health',
      details,
    })),
    ...(cordoned
      ? [
          labelValueRow('scheduling', {
            text: '▲ cordoned; no new pods are scheduled here',
            tone: 'warning',
          }),
        ]
      : []),
  ];
}

/** Describes a fact. A missing value is explained only if "not allowed"; other reasons appear once, above all facts. */
function describeFact<K extends FactName>(
  facts: NodeFacts,
  name: K,
  words: (value: NonNullable<FactValues[K]>) => TonedText | string,
  none: string = unknownText,
): TonedText {
  const loaded = facts[name];
  const value = getLastValue(loaded);
  if (value === null || value === undefined) {
    if (isNotAllowed(loaded)) return { text: '– not allowed', tone: 'dim' };
    return { text: loaded.status === 'ok' || loaded.status === 'stale' ? none : unknownText };
  }
  const described = words(value);
  return typeof described === 'string' ? { text: described } : described;
}

/** Returns e.g. "11 of 11 up" or "▲ 10 of 11 up: kubelet Failed". */
function describeServices(services: readonly TalosService[]): TonedText {
  const counted = services.filter(({ state }) => state !== 'Finished' && state !== 'Skipped');
  const down = counted.filter(isServiceDown);
  const up = `${counted.length - down.length} of ${counted.length} up`;
  if (down.length === 0) return { text: up };
  return { text: `▲ ${up}: ${down.map(({ id, state }) => `${id} ${state}`).join(', ')}`, tone: 'warning' };
}

/** Returns e.g. "leader · database 59 MB · ID 00000000000000a1". */
function describeEtcdMember({ facts }: NodeRecord, id: string): TonedText {
  const status = getLastValue(facts.etcdStatus);
  if (status === null) return { text: `member ${id}` };
  const alarms = status.alarms.filter(({ memberId }) => memberId === id).map(({ alarm }) => alarm);
  const role = status.learner
    ? 'learner'
    : status.leaderId === null
      ? '▲ no leader'
      : status.leaderId === id
        ? 'leader'
        : 'member';
  const words = [
    ...alarms.map((alarm) => `▲ alarm ${alarm}`),
    role,
    ...(status.dbBytes === null ? [] : [`database ${formatBytes(status.dbBytes)}`]),
    `ID ${id}`,
  ];
  const hasProblem = alarms.length > 0 || status.leaderId === null;
  return { text: words.join(' · '), ...(hasProblem ? { tone: 'warning' as const } : {}) };
}

function uptimeText(marker: string | null, clock: number): string {
  const bootedAt = parseBootTime(marker);
  const up = formatUptime(bootedAt, clock);
  return up === null ? unknownText : `${up}, since ${formatLocalTimestamp(bootedAt, clock)}`;
}

function roleText(node: NodeRecord): string {
  const role = getNodeRole(node);
  return role === null ? unknownText : role === 'controlplane' ? 'control plane' : 'worker';
}

/** Shows what discovery reports about a node that has not responded yet. */
function discoveryRows({ announced, facts }: NodeRecord): readonly SheetRow[] {
  const { hostname, addresses } = announced;
  const words = [hostname, ...addresses].filter((word) => word !== null);
  if (getLastValue(facts.version) !== null || words.length === 0) return [];
  return [labelValueRow('announced', { text: words.join(', ') })];
}

/** Every node has these, and other rows say the same. */
const usualLabelPattern =
  /^(?:(?:beta\.)?kubernetes\.io\/(?:hostname|os|arch)|node-role\.kubernetes\.io\/control-plane)$/;

function labelRows({ labels = {} }: NodeRecord): readonly SheetRow[] {
  const entries = Object.entries(labels).filter(([name]) => !usualLabelPattern.test(name));
  // The user's own labels have no prefix.
  const ownFirst = entries.toSorted(([a], [b]) => Number(a.includes('/')) - Number(b.includes('/')));
  const texts = ownFirst.map(([name, value]) => (value === '' ? name : `${name}=${value}`));
  return texts.length === 0 ? [] : [labelValueRow('labels', { text: texts.join(', ') })];
}

/** Shows everything that the live view knows about the node. */
function factRows(node: NodeRecord, { answeredAt, clock }: ClusterState): readonly SheetRow[] {
  const { facts } = node;
  const at = answeredAt[node.address];
  const talos = describeFact(facts, 'version', ({ talosVersion, architecture, platform }) =>
    [talosVersion, architecture, platform].filter(Boolean).join(' · '),
  );
  const extensions = describeFact(facts, 'extensions', ({ list }) =>
    list.length === 0 ? 'none' : list.map(({ name, version }) => `${name} ${version}`).join(', '),
  );
  return [
    labelValueRow('last seen', {
      text: at === undefined ? 'never' : `${formatClockTime(at)}, ${formatTimeSince(at, clock)} ago`,
    }),
    labelValueRow('role', { text: roleText(node) }),
    labelValueRow(
      'stage',
      describeFact(facts, 'machineStatus', ({ stage, ready }) =>
        ready ? `${stage}, ready` : { text: `▲ ${stage}, not ready`, tone: 'warning' },
      ),
    ),
    labelValueRow(
      'uptime',
      describeFact(facts, 'machineStatus', ({ bootMarker }) => uptimeText(bootMarker, clock)),
    ),
    labelValueRow('Talos', talos),
    labelValueRow('services', describeFact(facts, 'services', describeServices)),
    labelValueRow(
      'kubelet',
      describeFact(facts, 'kubernetesVersion', (version) => version),
    ),
    labelValueRow(
      'Kubernetes',
      describeFact(
        facts,
        'kubernetes',
        ({ name, ready }) => (ready ? `Ready, as ${name}` : { text: `▲ NotReady, as ${name}`, tone: 'warning' }),
        'not registered',
      ),
    ),
    labelValueRow(
      'etcd',
      describeFact(facts, 'etcdMemberId', (id) => describeEtcdMember(node, id), 'no member on this node'),
    ),
    labelValueRow(
      'schematic',
      describeFact(facts, 'extensions', ({ schematic }) => schematic ?? 'none; not an Image Factory image'),
    ),
    labelValueRow('extensions', extensions),
    ...labelRows(node),
    ...discoveryRows(node),
    labelValueRow('listed by', { text: node.sources.map((source) => nodeSourceLabels[source]).join(', ') }),
  ];
}

interface LinkSummary {
  readonly link: NetworkLink;
  readonly addresses: readonly string[];
  readonly rate: DeviceRate | undefined;
  /** This explains why the traffic counters are missing. It is null if they were read. */
  readonly noRateReason: string | null;
}

function linkDetails({ link, addresses, rate, noRateReason }: LinkSummary): readonly DetailLine[] {
  const { duplex, mtu, mac, product } = link;
  const speed = linkSpeedText(link);
  const words = [
    linkStateText(link),
    speed === '' || duplex === null ? speed : `${speed} ${duplex}`,
    mtu === null ? '' : `MTU ${mtu}`,
    mac ?? '',
    product ?? '',
  ];
  const rates = `receives ${byteRateText(rate?.received)}, sends ${byteRateText(rate?.sent)}`;
  return [
    { label: link.name, text: words.filter((word) => word !== '').join(' · ') },
    { label: 'addresses', text: addresses.join(', ') || 'none' },
    { label: 'rates', text: noRateReason ?? (rate === undefined ? 'known after the next refresh' : rates) },
  ];
}

function linkRow(summary: LinkSummary): SheetRow {
  const { link, addresses, rate } = summary;
  return {
    key: `link:${link.name}`,
    cells: [
      link.name,
      linkStateText(link),
      byteRateText(rate?.received),
      byteRateText(rate?.sent),
      addresses.join(', '),
    ],
    ...(isLinkUp(link) === false ? { tone: 'warning' as const } : {}),
    details: () => linkDetails(summary),
  };
}

/** Returns the link's global addresses, or all of its addresses if none is global. */
function listLinkAddresses(link: NetworkLink, sorted: readonly LinkAddress[]): readonly string[] {
  const own = sorted.filter((linkAddress) => linkAddress.link === link.name);
  const global = own.filter(({ scope }) => scope === 'global');
  return (global.length === 0 ? own : global).map(({ address }) => address);
}

/** Summarizes the machine's own links. The network tab has the details. */
function linksSection({ read, node }: TabInput): SheetSection {
  const own = sortLinks((getLastValue(read('links').loaded) ?? []).filter((link) => !isVirtualLink(link)));
  const sorted = sortAddresses(getLastValue(read('addresses').loaded) ?? []);
  const { loaded, at, previous } = read('deviceCounters');
  const value = getLastValue(loaded);
  const rates = value === null || at === null ? null : computeDeviceRates({ value, at }, previous);
  const noRateReason = value === null ? explainMissingValue(loaded, node).text : null;
  return {
    key: 'links',
    title: 'Links',
    columns: [
      { title: 'LINK', min: 10 },
      { title: 'STATE' },
      { title: 'RECEIVES', align: 'right', min: 8, dropOrder: 2 },
      { title: 'SENDS', align: 'right', min: 8, dropOrder: 1 },
      { title: 'ADDRESSES', grows: true },
    ],
    rows: own.map((link) =>
      linkRow({ link, addresses: listLinkAddresses(link, sorted), rate: rates?.get(link.name), noRateReason }),
    ),
    from: [getReadingRequestKey('links'), getReadingRequestKey('addresses'), getReadingRequestKey('deviceCounters')],
    none: 'no physical links',
  };
}

const stateSection = ({ node, cluster }: TabInput): SheetSection => ({
  key: 'state',
  title: 'State',
  columns: labelValueColumns,
  rows: [...healthRows(node, cluster), ...factRows(node, cluster)],
});

export const overviewTab: TabDefinition = {
  everyMs: 15_000,
  readings: () => [
    readingRequest('systemInformation'),
    readingRequest('processors'),
    readingRequest('memoryModules'),
    readingRequest('timeStatus'),
    readingRequest('timeCheck'),
    readingRequest('loadAverage'),
    readingRequest('links'),
    readingRequest('addresses'),
    readingRequest('deviceCounters'),
  ],
  live: () => [
    ['version'],
    ['service'],
    ['get', 'machinestatus'],
    ['get', 'cpustat'],
    ['memory'],
    ['get', 'nodestatus'],
    ['get', 'extensions'],
  ],
  sheet: (input) => ({
    summary: input.node.address,
    sections: [stateSection(input), loadSection(input), linksSection(input), hardwareSection(input)],
    notes: [],
  }),
};
