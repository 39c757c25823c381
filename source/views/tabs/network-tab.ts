import type { LinkAddress } from '../../domain/address.ts';
import { formatBytes } from '../../domain/bytes.ts';
import { getLastValue, getLoadError } from '../../domain/loaded.ts';
import { isAtLeastMinor } from '../../domain/minors.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import type {
  DeviceCounters,
  DeviceRate,
  LinkTreeRow,
  LldpNeighbor,
  NetworkLink,
  NetworkRoute,
} from '../../domain/tabs/network.ts';
import {
  buildLinkTree,
  computeDeviceRates,
  countDeviceDrops,
  countDeviceErrors,
  isLinkUp,
  isVirtualLink,
  sortAddresses,
  sortRoutes,
} from '../../domain/tabs/network.ts';
import { pluralize } from '../../domain/words.ts';
import type { PartReading } from '../../state/tabs/tab-store.ts';
import type { Detail, Section, SheetColumn, SheetRow } from '../sheet.ts';
import { explainMissingValue, linkStateText, rateText, speedText, unknown } from '../words.ts';
import { connectionParts, connectionsSection, getConnections, statesText } from './network-connections.ts';
import type { TabDefinition, TabInput } from './tab.ts';
import { want, wantedKey } from './wanted.ts';

const columns: readonly SheetColumn[] = [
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
interface Moved {
  readonly counters: DeviceCounters | undefined;
  readonly rate: DeviceRate | undefined;
  /** These are the devices at the other end of the link's cable. */
  readonly neighbors: readonly LldpNeighbor[];
}

/** Returns e.g. "▲ +3 of 120" if the counter has just grown, and otherwise only the total. */
function countText(all: number | undefined, added: number | null | undefined): string {
  if (all === undefined) return unknown;
  return added ? `▲ +${added} of ${all}` : String(all);
}

const linkKindText = ({ kind, product, driver, type }: NetworkLink): string => product ?? (kind || (driver ?? type));

const listMemberLinks = (link: NetworkLink, all: readonly NetworkLink[]): readonly string[] =>
  all.filter(({ masterIndex }) => masterIndex !== null && masterIndex === link.index).map(({ name }) => name);

function movedDetails({ counters, rate }: Moved): readonly Detail[] {
  if (!counters) return [];
  const side = (label: string, { bytes, packets, errors, drops }: DeviceCounters['sent'], now: string) => ({
    label,
    text: `${now} · total ${formatBytes(bytes)}, ${packets.toLocaleString('en', { notation: 'compact' })} packets, ${pluralize(errors, 'error')}, ${drops} dropped`,
  });
  const now = (bytes: number | null | undefined): string =>
    rate === undefined ? 'rate known after the next refresh' : rateText(bytes);
  return [side('received', counters.received, now(rate?.received)), side('sent', counters.sent, now(rate?.sent))];
}

/** Returns e.g. "sw-1, port Ethernet12, VLANs 30, 40". */
function neighborText({ name, port, vlans }: LldpNeighbor): string {
  const tagged = vlans.length === 0 ? [] : [`VLANs ${vlans.toSorted((a, b) => a - b).join(', ')}`];
  return [name, ...(port === '' ? [] : [`port ${port}`]), ...tagged].join(', ');
}

function linkDetails(link: NetworkLink, all: readonly NetworkLink[], moved: Moved): readonly Detail[] {
  const { operationalState, hasCarrier, duplex, mtu, mac, driver, masterIndex } = link;
  const master = all.find(({ index }) => masterIndex !== null && index === masterIndex);
  const parts = listMemberLinks(link, all);
  const carrier = hasCarrier === null ? '' : `, ${hasCarrier ? 'carrier' : 'no carrier'}`;
  const speed = speedText(link);
  const phrases = [speed && duplex ? `${speed} ${duplex}` : speed, mtu === null ? '' : `MTU ${mtu}`, mac ?? ''];
  return [
    { label: 'kind', text: [linkKindText(link), driver].filter(Boolean).join(', driver ') },
    {
      label: 'state',
      text: `${operationalState || 'unknown'}${carrier}`,
    },
    { label: 'link', text: phrases.filter(Boolean).join(' · ') || unknown },
    ...moved.neighbors.map((neighbor) => ({ label: 'switch', text: neighborText(neighbor) })),
    ...(master ? [{ label: 'part of', text: master.name }] : []),
    ...(parts.length === 0 ? [] : [{ label: 'made of', text: parts.join(', ') }]),
    ...movedDetails(moved),
  ];
}

function linkRow({ link, depth }: LinkTreeRow, all: readonly NetworkLink[], moved: Moved): SheetRow {
  const { counters, rate } = moved;
  const isLosing = Boolean(rate?.newErrors || rate?.newDrops);
  return {
    key: `link:${link.name}`,
    cells: [
      `${depth === 0 ? '' : `${'  '.repeat(depth - 1)}└─ `}${link.name}`,
      linkStateText(link),
      speedText(link) || unknown,
      rateText(rate?.received),
      rateText(rate?.sent),
      countText(counters && countDeviceErrors(counters), rate?.newErrors),
      countText(counters && countDeviceDrops(counters), rate?.newDrops),
      link.mtu === null ? unknown : String(link.mtu),
      link.mac ?? unknown,
      linkKindText(link),
    ],
    depth,
    ...(isLosing || isLinkUp(link) === false ? { tone: 'warning' as const } : {}),
    details: () => linkDetails(link, all, moved),
  };
}

function getDeviceRates({ loaded, at, previous }: PartReading<readonly DeviceCounters[]>) {
  const value = getLastValue(loaded);
  return value === null || at === null ? new Map<string, DeviceRate>() : computeDeviceRates({ value, at }, previous);
}

function linksSection({ read }: TabInput, shown: readonly NetworkLink[]): Section {
  const reading = read('deviceCounters');
  const rates = getDeviceRates(reading);
  const neighbors = getLastValue(read('neighbors').loaded) ?? [];
  const counters = new Map((getLastValue(reading.loaded) ?? []).map((one) => [one.device, one]));
  return {
    key: 'links',
    title: 'Links',
    countsNested: true,
    columns,
    rows: buildLinkTree(shown).map((placed) => {
      const { name } = placed.link;
      return linkRow(placed, shown, {
        counters: counters.get(name),
        rate: rates.get(name),
        neighbors: neighbors.filter(({ link }) => link === name),
      });
    }),
    from: [wantedKey('links'), wantedKey('deviceCounters')],
    none: 'no links',
  };
}

function addressRow({ address, link, scope, family, flags }: LinkAddress): SheetRow {
  return {
    key: `address:${link}:${address}`,
    cells: [address, link, scope || unknown, flags.join(', ')],
    details: () => [
      { label: address, text: `on ${link}` },
      { label: 'scope', text: [scope, family, ...flags].filter(Boolean).join(', ') },
    ],
  };
}

function addressesSection({ read }: TabInput, isShown: (link: string) => boolean): Section {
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
    from: [wantedKey('addresses')],
    none: 'no addresses',
  };
}

/** Returns e.g. "default", "default, IPv6" or "10.244.0.0/24". */
const destinationText = ({ destination, family }: NetworkRoute): string =>
  destination ?? (family === 'inet6' ? 'default, IPv6' : 'default');

function routeRow(route: NetworkRoute): SheetRow {
  const { id, gateway, link, metric, table, source, protocol, scope, type } = route;
  const destination = destinationText(route);
  const hops = [gateway === null ? '' : `through ${gateway}`, link === null ? 'no link' : `over ${link}`];
  return {
    key: `route:${id}`,
    cells: [
      destination,
      gateway ?? unknown,
      link ?? unknown,
      metric === null ? unknown : String(metric),
      table,
      source ?? unknown,
      protocol,
    ],
    details: () => [
      { label: destination, text: hops.filter(Boolean).join(' ') },
      { label: 'kind', text: [type, `scope ${scope}`, `table ${table}`, `set by ${protocol}`].join(', ') },
      ...(source === null ? [] : [{ label: 'from', text: source }]),
    ],
  };
}

function routesSection({ read }: TabInput, isShown: (route: NetworkRoute) => boolean): Section {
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
    from: [wantedKey('routes')],
    none: 'no routes',
  };
}

/** Lists the machine's DNS and time servers. */
function resolversSection({ read }: TabInput): Section {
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
    from: [wantedKey('resolvers'), wantedKey('timeServers')],
    none: 'no servers',
  };
}

/** The tab shows either all links or only the machine's own. */
interface Shown {
  readonly links: readonly NetworkLink[];
  readonly hidden: number;
  isShown(link: string): boolean;
}

function getVisibleLinks({ read, choices }: TabInput): Shown {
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

/** Explains what is hidden or missing. Rates need the role os:admin, because only it may read files. */
function buildNotes({ read, node, choices }: TabInput, { hidden }: Shown): readonly Detail[] {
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
            text: `${actionKeyLabel('all-links', 'v')} shows ${pluralize(hidden, 'more link')} made by Kubernetes and the kernel`,
            tone: 'dim' as const,
          },
        ]),
  ];
}

function summaryText(input: TabInput, { links }: Shown): string {
  const connections = getConnections(input);
  const up = links.filter((link) => isLinkUp(link) !== false).length;
  const phrases = [
    links.length === 0 ? 'network' : `${up} of ${pluralize(links.length, 'link')} up`,
    ...(connections.length === 0 ? [] : [`${pluralize(connections.length, 'socket')}: ${statesText(connections)}`]),
  ];
  return phrases.join(', ');
}

/** This tab shows links with their traffic, addresses, routes, DNS and time servers, and connections. */
export const networkTab: TabDefinition = {
  everyMs: 10_000,
  hasRates: true,
  parts: ({ network }, node) => [
    want('links'),
    want('deviceCounters'),
    ...(isAtLeastMinor('1.15', (node && getLastValue(node.facts.version)?.talosVersion) ?? null)
      ? [want('neighbors')]
      : []),
    want('addresses'),
    want('routes'),
    want('resolvers'),
    want('timeServers'),
    ...connectionParts(network),
  ],
  sheet(input) {
    const shown = getVisibleLinks(input);
    const isRouteShown = ({ link, table }: NetworkRoute): boolean =>
      input.choices.network.isWhole || (table !== 'local' && (link === null || shown.isShown(link)));
    return {
      summary: summaryText(input, shown),
      sections: [
        linksSection(input, shown.links),
        addressesSection(input, shown.isShown),
        routesSection(input, isRouteShown),
        resolversSection(input),
        connectionsSection(input),
      ],
      notes: buildNotes(input, shown),
    };
  },
};
