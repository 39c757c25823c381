import type { LinkAddress } from '../../domain/base/address.ts';
import { formatBytes } from '../../domain/base/bytes.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastList, getLastValue, getLoadError } from '../../domain/base/loaded.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import {
  buildLinkTree,
  computeDeviceRates,
  countDeviceDrops,
  countDeviceErrors,
  type DeviceCounters,
  type DeviceRate,
  isLinkUp,
  isVirtualLink,
  type LinkTreeRow,
  type LldpNeighbor,
  type NetworkLink,
  type NetworkRoute,
  sortAddresses,
  sortRoutes,
} from '../../domain/tabs/network.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import type { StoredReading } from '../../state/tabs/tab-store.ts';
import { byteRateText, explainMissingValue, linkSpeedText, linkStateText, unknownText } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import {
  connectionStatesText,
  connectionsSection,
  getConnections,
  listConnectionReadings,
} from './network-connections.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabDefinition, TabInput } from './tab.ts';

const linkColumns: readonly SheetColumn[] = [
  { title: 'LINK' },
  { title: 'STATE' },
  { title: 'SPEED', align: 'right', dropOrder: 2 },
  { title: 'RECEIVES', align: 'right' },
  { title: 'SENDS', align: 'right' },
  { title: 'ERRORS', align: 'right', dropOrder: 1 },
  { title: 'DROPS', align: 'right', dropOrder: 3 },
  { title: 'MTU', align: 'right', dropOrder: 5 },
  { title: 'MAC', dropOrder: 4 },
  { title: 'KIND', grows: true, dropOrder: 6 },
];

/** This holds a link's total traffic, current rate and neighbours. */
interface LinkActivity {
  readonly counters: DeviceCounters | undefined;
  readonly rate: DeviceRate | undefined;
  /** The devices at the other end of the link's cable. */
  readonly neighbors: readonly LldpNeighbor[];
}

/** Returns e.g. "▲ +3 of 120" if the counter has just grown, and otherwise only the total. */
function counterCell(all: number | undefined, added: number | null | undefined): string {
  if (all === undefined) return unknownText;
  return added ? `▲ +${added} of ${all}` : String(all);
}

const linkKindText = ({ kind, product, driver, type }: NetworkLink): string => product ?? (kind || (driver ?? type));

function trafficDetail(label: string, { bytes, packets, errors, drops }: DeviceCounters['sent']): DetailLine {
  const total = `${formatBytes(bytes)} in ${packets.toLocaleString('en', { notation: 'compact' })} packets`;
  return { label, text: errors + drops === 0 ? total : `${total}, ${pluralize(errors, 'error')}, ${drops} dropped` };
}

/** Returns e.g. "sw-1, port Ethernet12, VLANs 30, 40". */
function neighborText({ name, port, vlans }: LldpNeighbor): string {
  const tagged = vlans.length === 0 ? [] : [`VLANs ${vlans.toSorted((a, b) => a - b).join(', ')}`];
  return [name, ...(port === '' ? [] : [`port ${port}`]), ...tagged].join(', ');
}

function linkDetails(link: NetworkLink, { counters, neighbors }: LinkActivity): readonly DetailLine[] {
  const { operationalState, hasCarrier, duplex, driver } = link;
  const carrier = hasCarrier === null ? '' : `, ${hasCarrier ? 'carrier' : 'no carrier'}`;
  return [
    { label: 'state', text: `${operationalState || 'unknown'}${carrier}`, isMinor: isLinkUp(link) !== false },
    ...neighbors.map((neighbor) => ({ label: 'switch', text: neighborText(neighbor) })),
    ...(counters ? [trafficDetail('received', counters.received), trafficDetail('sent', counters.sent)] : []),
    ...(driver && driver !== linkKindText(link) ? [{ label: 'driver', text: driver }] : []),
    ...(duplex && linkSpeedText(link) ? [{ label: 'duplex', text: duplex, isMinor: duplex === 'Full' }] : []),
  ];
}

function linkRow({ link, depth }: LinkTreeRow, activity: LinkActivity): SheetRow {
  const { counters, rate } = activity;
  const isLosingPackets = Boolean(rate?.newErrors || rate?.newDrops);
  return {
    key: `link:${link.name}`,
    cells: [
      `${depth === 0 ? '' : `${'  '.repeat(depth - 1)}└─ `}${link.name}`,
      linkStateText(link),
      linkSpeedText(link) || unknownText,
      byteRateText(rate?.received),
      byteRateText(rate?.sent),
      counterCell(counters && countDeviceErrors(counters), rate?.newErrors),
      counterCell(counters && countDeviceDrops(counters), rate?.newDrops),
      link.mtu === null ? unknownText : String(link.mtu),
      link.mac ?? unknownText,
      linkKindText(link),
    ],
    depth,
    ...(isLosingPackets || isLinkUp(link) === false ? { tone: 'warning' as const } : {}),
    details: () => linkDetails(link, activity),
  };
}

function getDeviceRates({ loaded, at, previous }: StoredReading<readonly DeviceCounters[]>) {
  const value = getLastValue(loaded);
  return value === null || at === null ? new Map<string, DeviceRate>() : computeDeviceRates({ value, at }, previous);
}

function linksSection({ read }: TabInput, visible: readonly NetworkLink[]): SheetSection {
  const reading = read('deviceCounters');
  const rates = getDeviceRates(reading);
  const neighbors = getLastValue(read('neighbors').loaded) ?? [];
  const counters = new Map(getLastList(reading.loaded).map((device) => [device.device, device]));
  return {
    key: 'links',
    title: 'Links',
    countsNested: true,
    columns: linkColumns,
    rows: buildLinkTree(visible).map((placed) => {
      const { name } = placed.link;
      return linkRow(placed, {
        counters: counters.get(name),
        rate: rates.get(name),
        neighbors: neighbors.filter(({ link }) => link === name),
      });
    }),
    from: [getReadingRequestKey('links'), getReadingRequestKey('deviceCounters')],
    none: 'no links',
  };
}

function addressRow({ address, link, scope, flags }: LinkAddress): SheetRow {
  return {
    key: `address:${link}:${address}`,
    cells: [address, link, scope || unknownText, flags.join(', ')],
  };
}

function addressesSection({ read }: TabInput, isShown: (link: string) => boolean): SheetSection {
  const addresses = getLastValue(read('addresses').loaded) ?? [];
  return {
    key: 'addresses',
    title: 'Addresses',
    columns: [
      { title: 'ADDRESS' },
      { title: 'LINK' },
      { title: 'SCOPE', dropOrder: 1 },
      { title: 'FLAGS', grows: true, dropOrder: 2 },
    ],
    rows: sortAddresses(addresses.filter(({ link }) => isShown(link))).map(addressRow),
    from: [getReadingRequestKey('addresses')],
    none: 'no addresses',
  };
}

/** Returns e.g. "default", "default, IPv6" or "10.244.0.0/24". */
const routeDestinationText = ({ destination, family }: NetworkRoute): string =>
  destination ?? (family === 'inet6' ? 'default, IPv6' : 'default');

function routeRow(route: NetworkRoute): SheetRow {
  const { id, gateway, link, metric, table, source, protocol, scope, type } = route;
  return {
    key: `route:${id}`,
    cells: [
      routeDestinationText(route),
      gateway ?? unknownText,
      link ?? unknownText,
      metric === null ? unknownText : String(metric),
      table,
      source ?? unknownText,
      protocol,
    ],
    details: () => [{ label: 'kind', text: `${type}, scope ${scope}`, isMinor: type === 'unicast' }],
  };
}

function routesSection({ read }: TabInput, isShown: (route: NetworkRoute) => boolean): SheetSection {
  const routes = getLastValue(read('routes').loaded) ?? [];
  return {
    key: 'routes',
    title: 'Routes',
    columns: [
      { title: 'DESTINATION' },
      { title: 'GATEWAY' },
      { title: 'LINK' },
      { title: 'METRIC', align: 'right', dropOrder: 1 },
      { title: 'TABLE', dropOrder: 3 },
      { title: 'SOURCE', dropOrder: 2 },
      { title: 'PROTOCOL', dropOrder: 4 },
    ],
    rows: sortRoutes(routes.filter(isShown)).map(routeRow),
    from: [getReadingRequestKey('routes')],
    none: 'no routes',
  };
}

/** Lists the machine's DNS and time servers. */
function resolversSection({ read }: TabInput): SheetSection {
  const { servers, searchDomains } = getLastValue(read('resolvers').loaded) ?? {
    servers: [],
    searchDomains: [],
  };
  const timeServers = getLastValue(read('timeServers').loaded) ?? [];
  const row = (kind: string, text: string): SheetRow => ({ key: `${kind}:${text}`, cells: [text, kind] });
  return {
    key: 'resolvers',
    title: 'DNS and time servers',
    columns: [{ title: 'SERVER' }, { title: 'FOR', grows: true }],
    rows: [
      ...servers.map((server) => row('DNS server', server)),
      ...searchDomains.map((domain) => row('search domain', domain)),
      ...timeServers.map((server) => row('time server (NTP)', server)),
    ],
    from: [getReadingRequestKey('resolvers'), getReadingRequestKey('timeServers')],
    none: 'no servers',
  };
}

/** The tab shows either all links, or only those that were not created by Kubernetes or the kernel. */
interface VisibleLinks {
  readonly links: readonly NetworkLink[];
  readonly hidden: number;
  isShown(link: string): boolean;
}

function getVisibleLinks({ read, choices }: TabInput): VisibleLinks {
  const all = getLastValue(read('links').loaded) ?? [];
  if (choices.network.isWhole) return { links: all, hidden: 0, isShown: () => true };
  const links = all.filter((link) => !isVirtualLink(link));
  const byName = new Map(all.map((link) => [link.name, link]));
  return {
    links,
    hidden: all.length - links.length,
    isShown: (name) => !isVirtualLink(byName.get(name) ?? { name, type: '', kind: '' }),
  };
}

/** Explains what is hidden or missing. Rates come from a file on the node, and only the role os:admin may read files. */
function buildNotes({ read, node, choices }: TabInput, { hidden }: VisibleLinks): readonly DetailLine[] {
  const programs = read('connections', ['--programs']).loaded;
  const isNameless = choices.network.hasPrograms && programs.status === 'failed';
  const { loaded } = read('deviceCounters');
  const isMissing = loaded.status === 'failed' && node.contact.state !== 'failing';
  const isDenied = getLoadError(loaded)?.kind === 'permission';
  const reason = isDenied ? '– need the role os:admin' : explainMissingValue(loaded, node).text;
  return [
    ...(isMissing ? [{ label: 'rates', text: reason, tone: 'dim' as const }] : []),
    ...(isNameless
      ? [{ label: 'programs', text: explainMissingValue(programs, node).text, tone: 'dim' as const }]
      : []),
    ...(hidden === 0
      ? []
      : [
          {
            label: null,
            text: `${keyLabel('all-links', 'v')} shows ${pluralize(hidden, 'more link')} made by Kubernetes and the kernel`,
            tone: 'dim' as const,
          },
        ]),
  ];
}

function summaryText(input: TabInput, { links }: VisibleLinks): string {
  const connections = getConnections(input);
  const up = links.filter((link) => isLinkUp(link) !== false).length;
  const phrases = [
    links.length === 0 ? 'network' : `${up} of ${pluralize(links.length, 'link')} up`,
    ...(connections.length === 0
      ? []
      : [`${pluralize(connections.length, 'socket')}: ${connectionStatesText(connections)}`]),
  ];
  return phrases.join(', ');
}

/** This tab shows links with their traffic, addresses, routes, DNS and time servers, and connections. */
export const networkTab: TabDefinition = {
  everyMs: 10_000,
  facts: ['version'],
  readings: ({ network }, node) => [
    readingRequest('links'),
    readingRequest('deviceCounters'),
    ...(hasFeature('lldpNeighbors', node ? getTalosVersion(node) : null) ? [readingRequest('neighbors')] : []),
    readingRequest('addresses'),
    readingRequest('routes'),
    readingRequest('resolvers'),
    readingRequest('timeServers'),
    ...listConnectionReadings(network),
  ],
  sheet(input) {
    const visible = getVisibleLinks(input);
    const isRouteShown = ({ link, table }: NetworkRoute): boolean =>
      input.choices.network.isWhole || (table !== 'local' && (link === null || visible.isShown(link)));
    return {
      summary: summaryText(input, visible),
      sections: [
        linksSection(input, visible.links),
        addressesSection(input, visible.isShown),
        routesSection(input, isRouteShown),
        resolversSection(input),
        connectionsSection(input),
      ],
      notes: buildNotes(input, visible),
    };
  },
};
