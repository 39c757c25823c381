import { toCanonicalHost } from '../../base/address.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import type { Fields, MachineFacts, Things } from '../../cluster/nodes/machine-facts.ts';
import { getKubernetesVersion, getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { isLinkUp, isVirtualLink, type NetworkLink } from '../../tabs/network.ts';
import { normalizeExtension, toReplacementKey } from '../../talos/schematic-change.ts';
import { findMainLink, type NodeContext } from '../diagnosed-node.ts';

// Turns readings into facts. A field that a row does not copy is noise or secret, so it is neither compared nor stored.

type Entry = readonly [id: string, fields: Readonly<Record<string, string | null | undefined>>];

interface FactRow {
  /** Returns null while it is not read. */
  readonly read: (source: NodeContext) => readonly Entry[] | null | undefined;
  /** Stands before a thing's name. */
  readonly noun?: string;
  /** Only what every round reads has a `past`. What differs on every machine has no `peers`. */
  readonly baselines: readonly ('past' | 'peers')[];
}

const single = (name: string, value: string | null | undefined): readonly Entry[] | null =>
  value ? [['own', { name, value }]] : null;

const named = (names: readonly string[] | undefined): readonly Entry[] | undefined =>
  names?.map((name) => [name, { name }]);

const tunnelKinds = ['vxlan', 'geneve', 'wireguard'];

/** A virtual IP moves between the nodes, and a temporary address changes by itself. */
function listOwnAddresses(link: string, { getReading }: NodeContext): string | undefined {
  const shared = getLastList(getReading('sharedAddresses')).map(({ address }) => toCanonicalHost(address));
  return getLastValue(getReading('addresses'))
    ?.filter(
      (linkAddress) =>
        linkAddress.link === link && linkAddress.scope === 'global' && !linkAddress.flags.includes('temporary'),
    )
    .map(({ address }) => toCanonicalHost(address))
    .filter((host) => !shared.includes(host))
    .sort()
    .join(' and ');
}

/** A bond shares its MAC address with its members. */
const getLinkId = ({ name, kind, mac }: NetworkLink, all: readonly NetworkLink[]): string =>
  kind === '' && mac && all.filter((other) => other.mac === mac).length === 1 ? mac : name;

/** Cards have other names on other machines, so peers know the one with the node's address by its `role`. */
function readLinks(source: NodeContext): readonly Entry[] | undefined {
  const links = getLastValue(source.getReading('links'));
  const main = findMainLink(source);
  const card = links?.find((link) => link.kind === '' && !isVirtualLink(link) && isLinkUp(link));
  return links
    ?.filter((link) => !isVirtualLink(link) || tunnelKinds.includes(link.kind))
    .map((link) => {
      const { name, kind, mtu, driver, speedMegabits } = link;
      if (isVirtualLink(link)) return [name, { name, mtu: mtu?.toString() }];
      const isUp = isLinkUp(link);
      const fields = {
        name,
        role: name === (main ?? card?.name) ? 'main' : name,
        state: isUp === null ? null : isUp ? 'up' : 'down',
        addresses: listOwnAddresses(name, source),
        mtu: mtu?.toString(),
        speed: isUp ? speedMegabits?.toString() : null,
        driver: kind === '' ? driver : card?.driver,
      };
      return [getLinkId(link, links), fields];
    });
}

function readOffloads(source: NodeContext): readonly Entry[] | undefined {
  const roles = new Map(readLinks(source)?.map(([, { name, role }]) => [name, role ?? name]));
  return getLastValue(source.getReading('linkFeatures'))?.flatMap(({ link, features }) =>
    Object.entries(features)
      .filter(([feature]) => roles.has(link) && /checksum|segmentation|gro|lro/.test(feature))
      .map(
        ([feature, isOn]): Entry => [
          `${roles.get(link)} ${feature}`,
          { name: `${feature} of ${link}`, value: isOn ? 'on' : 'off' },
        ],
      ),
  );
}

const gibibyte = 2 ** 30;

function readMemory({ node }: NodeContext): readonly Entry[] | null {
  const memory = getLastValue(node.facts.memory);
  return single('its memory', memory && `${Math.round(memory.totalBytes / gibibyte)} GiB`);
}

const getFreshObject = ({ object, isObjectStale }: NodeContext) => (isObjectStale ? undefined : object);

/** Operators keep labels with a prefix of their own, and change many of them by themselves. */
const isUsersLabel = (name: string): boolean => !name.includes('/') || name.startsWith('node-role.kubernetes.io/');

const factRows = {
  address: { baselines: ['past'], read: ({ node }) => single('its address', node.address) },
  hostname: { baselines: ['past'], read: ({ node }) => single('its host name', getLastValue(node.facts.hostname)) },
  // The timeline knows its past, and who has upgraded it.
  Talos: { baselines: ['peers'], read: ({ node }) => single('Talos', getTalosVersion(node)) },
  kubelet: { baselines: ['past', 'peers'], read: ({ node }) => single('the kubelet', getKubernetesVersion(node)) },
  extension: {
    noun: 'the extension',
    baselines: ['past', 'peers'],
    read: ({ node }) =>
      getLastValue(node.facts.extensions)?.list.map(({ name }) => [
        toReplacementKey(name),
        { name: normalizeExtension(name) },
      ]),
  },
  memory: { baselines: ['past'], read: readMemory },
  link: { baselines: ['past', 'peers'], read: readLinks },
  offload: { baselines: ['peers'], read: readOffloads },
  firewall: {
    noun: 'the firewall rule',
    baselines: ['peers'],
    read: ({ getReading }) => named(getLastValue(getReading('firewallRules'))?.map((rule) => `"${rule}"`)),
  },
  route: {
    baselines: ['peers'],
    read: ({ getReading }) =>
      getLastValue(getReading('routes'))
        ?.filter(({ table, protocol, gateway }) => table === 'main' && protocol === 'static' && gateway !== null)
        .map(({ destination, family, gateway }) => [
          destination ?? family,
          { name: destination ? `the route to ${destination}` : 'the default route', gateway },
        ]),
  },
  'name server': {
    noun: 'the name server',
    baselines: ['past', 'peers'],
    read: ({ getReading }) => named(getLastValue(getReading('nameServers'))?.map(({ address }) => address)),
  },
  endpoint: {
    baselines: ['past'],
    read: ({ getReading }) => single('its cluster endpoint', getLastValue(getReading('clusterEndpoint'))),
  },
  volume: {
    noun: 'the volume',
    baselines: ['past'],
    read: ({ getReading }) =>
      getLastValue(getReading('volumes'))
        ?.filter(({ type, name }) => (type === 'partition' || type === 'disk') && !['META', 'STATE'].includes(name))
        .map(({ name, path }) => [name, { name, path }]),
  },
  label: {
    noun: 'the label',
    baselines: ['past'],
    read(source) {
      const labels = getFreshObject(source)?.labels;
      const own = labels && Object.entries(labels).filter(([name]) => isUsersLabel(name));
      return own?.map(([name, value]) => [name, { name, value }]);
    },
  },
  taint: {
    noun: 'the taint',
    baselines: ['past'],
    read(source) {
      const object = getFreshObject(source);
      // Kubernetes sets its own taints for a condition, which is a finding already.
      return object && named((object.taints ?? []).filter((key) => !key.includes('kubernetes.io/')));
    },
  },
  device: {
    noun: 'the device',
    baselines: ['past'],
    read: (source) => (getFreshObject(source)?.ready ? named(source.object?.devices ?? []) : null),
  },
} as const satisfies Record<string, FactRow>;

export type FactKind = keyof typeof factRows;

export const isFactKind = (kind: string): kind is FactKind => Object.hasOwn(factRows, kind);

const getFactRow = (kind: FactKind): FactRow => factRows[kind];

const withoutUnknown = (fields: Entry[1]): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value != null)) as Fields;

export function readFacts(source: NodeContext, baseline: 'past' | 'peers'): MachineFacts {
  const rows: readonly (readonly [string, FactRow])[] = Object.entries(factRows);
  const read = rows.flatMap(([kind, row]) => {
    const entries = row.baselines.includes(baseline) ? row.read(source) : null;
    const getId = (id: string, { role }: Entry[1]): string => (baseline === 'peers' ? (role ?? id) : id);
    const things = entries?.map(([id, fields]) => [getId(id, fields), withoutUnknown(fields)]);
    return things ? [[kind, Object.fromEntries(things) as Things] as const] : [];
  });
  return Object.fromEntries(read);
}

const phrasesByField: Readonly<Record<string, (value: string) => string>> = {
  name: (name) => `called ${name}`,
  addresses: (list) => (list === '' ? 'without an address' : `with ${list}`),
  mtu: (mtu) => `at MTU ${mtu}`,
  speed: (speed) => `at ${speed} Mbit/s`,
  driver: (driver) => `driven by ${driver}`,
  gateway: (gateway) => `via ${gateway}`,
  path: (path) => `on ${path}`,
};

/** Returns e.g. "up with 10.0.1.3", to follow "is" or "was". */
export const describeFields = (fields: Fields, keys: readonly string[]): string =>
  keys.map((key) => phrasesByField[key]?.(fields[key] ?? '') ?? (fields[key] || 'empty')).join(' ');

export const nameThing = (kind: FactKind, fields: Fields | null): string =>
  [getFactRow(kind).noun, fields?.name].filter(Boolean).join(' ');
