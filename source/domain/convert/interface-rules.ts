import { isPlainObject } from '../base/plain-object.ts';
import { formatFieldPath, type OldFormReader, type OldFormSection } from './old-form.ts';
import {
  buildDocument,
  copyFields,
  groupFields,
  type MergedFilesLookup,
  type NewDocument,
  omitIfUnset,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

const interfacesPath = 'machine.network.interfaces';
const defaultRouteNetworks = new Set<unknown>([null, '', '0.0.0.0/0', '::/0']);

/** A default route has no destination in the new form. */
function convertRoute(old: OldFormReader, route: OldFormSection) {
  const network = route.in('network').value;
  const isDefault = defaultRouteNetworks.has(network);
  if (isDefault ? !route.in('gateway').value : /^(?:0\.0\.0\.0|::)\//.test(String(network))) {
    old.refuse(
      `${formatFieldPath(route.path)}: the new form only has this destination as a default route with a gateway`,
    );
  }
  const destination = isDefault ? void route.read('network') : route.take('network');
  return { destination, ...copyFields(route, 'gateway', 'source', 'metric', 'mtu') };
}

/** Adds a missing prefix length. On a VLAN this is refused, because the old form ignores such an address there. */
function convertAddress(old: OldFormReader, address: OldFormSection) {
  const written = address.whole();
  const text = String(address.value);
  if (!/^[\da-f.:]+$/i.test(text)) return { address: written };
  if (address.path.includes('vlans'))
    old.refuse(`${formatFieldPath(address.path)} has no prefix length, so Talos ignores it`);
  return { address: `${text}/${text.includes(':') ? 128 : 32}` };
}

/** Converts the MTU, addresses and routes of an interface or VLAN. */
function convertLinkFields(old: OldFormReader, link: OldFormSection) {
  const routes = link.in('routes').entries();
  const addresses = link.in('addresses').entries();
  const all = addresses.length === 0 && link.read('cidr') ? [link.in('cidr')] : addresses;
  return {
    mtu: link.take('mtu'),
    ...(all.length > 0 && { addresses: all.map((section) => convertAddress(old, section)) }),
    ...(routes.length > 0 && { routes: routes.map((route) => convertRoute(old, route)) }),
  };
}

function convertDhcp(link: OldFormSection, name: string): readonly NewDocument[] {
  const options = link.in('dhcpOptions');
  const ipv4 = options.read('ipv4') !== false;
  const ipv6 = options.read('ipv6') === true;
  const metric = options.take('routeMetric');
  const duidRaw = String(options.read('duidv6') ?? '')
    .match(/../g)
    ?.join(':');
  if (link.read('dhcp') !== true) return [];
  const fields = {
    ...(metric?.value !== 0 && { routeMetric: metric }),
    // The new form sends the MAC address by default, which could change the lease
    // (controllers/network/operator_config.go).
    clientIdentifier: 'none',
  };
  return [
    ...(ipv4 ? buildDocument('DHCPv4Config', fields, name) : []),
    ...(ipv6
      ? buildDocument('DHCPv6Config', { ...fields, ...(duidRaw && { clientIdentifier: 'duid', duidRaw }) }, name)
      : []),
  ];
}

function convertVirtualIp(link: OldFormSection, name: string): readonly NewDocument[] {
  const ip = link.in('vip').read('ip');
  const token = link.in('vip').in('hcloud').take('apiToken');
  if (typeof ip !== 'string' || ip === '') return [];
  return token
    ? buildDocument('HCloudVIPConfig', { link: name, apiToken: token }, ip)
    : buildDocument('Layer2VIPConfig', { link: name }, ip);
}

function convertVlan(old: OldFormReader, vlan: OldFormSection, parent: string): readonly NewDocument[] {
  const id = vlan.take('vlanId');
  if (!id?.value) old.refuse(`${formatFieldPath(vlan.path)} has no vlanId`);
  // Talos shortens long VLAN link names (nethelpers.VLANLinkName).
  if (parent.length > 10)
    old.refuse(`the VLANs of ${parent} would get different names, because Talos shortens a name of that length`);
  const name = `${parent}.${String(id?.value)}`;
  return [
    ...buildDocument('VLANConfig', { vlanID: id, parent, ...convertLinkFields(old, vlan) }, name),
    ...convertDhcp(vlan, name),
    ...convertVirtualIp(vlan, name),
  ];
}

/** These selector fields can identify a single interface. Each maps to its expression in the new form. */
const uniqueSelectorFields = {
  permanentAddr: 'mac(link.permanent_addr)',
  hardwareAddr: 'mac(link.hardware_addr)',
  busPath: 'link.bus_path',
} as const;

/** Requires a unique match: the old selector applies to all matches, but an alias needs one (link_alias_config.go). */
function convertSelectorToAlias(old: OldFormReader, selector: OldFormSection): NewDocument {
  const exact = Object.entries(uniqueSelectorFields).flatMap(([field, compared]) => {
    const value = String(selector.read(field) ?? '');
    if (/[A-F]/.test(value))
      old.refuse(`${formatFieldPath(selector.path)}.${field} matches nothing: write it in lowercase`);
    if (!/^[\da-f:.]*$/.test(value)) old.refuse(ambiguousSelectorText(selector));
    return value === '' ? [] : [{ value, condition: `${compared} == ${JSON.stringify(value)}` }];
  });
  if (exact.length === 0 || selector.read('physical') === false) old.refuse(ambiguousSelectorText(selector));
  const patterns = Object.entries({ driver: 'driver', pciID: 'pciid' }).flatMap(([field, compared]) => {
    const pattern = selector.read(field);
    return pattern ? [`glob(${JSON.stringify(String(pattern))}, link.${compared})`] : [];
  });
  const match = [...exact.map(({ condition }) => condition), ...patterns].join(' && ');
  // The same selector gets the same name in every file.
  const name = `net${exact[0]?.value.replace(/\W/g, '') ?? ''}`;
  return { kind: 'LinkAliasConfig', name, content: { selector: { match } } };
}

const ambiguousSelectorText = ({ path }: OldFormSection): string =>
  `${formatFieldPath(path)} may match several interfaces, and the new form needs exactly one: select it by its full permanentAddr`;

const bondOptionNames =
  'xmitHashPolicy lacpRate arpValidate arpAllTargets primaryReselect failOverMac adSelect miimon updelay downdelay arpInterval minLinks lpInterval packetsPerSlave numPeerNotif allSlavesActive useCarrier adActorSysPrio adUserPortKey';

function convertBond(old: OldFormReader, bond: OldFormSection) {
  const selectors = bond.in('deviceSelectors').entries();
  const aliases = selectors.map((selector) => convertSelectorToAlias(old, selector));
  if (selectors.some((selector) => selector.in('hardwareAddr').value)) {
    old.refuse(
      `the members of a bond share one hardwareAddr: use permanentAddr in ${formatFieldPath(bond.path)}.deviceSelectors`,
    );
  }
  if (aliases.length === 0 && bond.in('interfaces').entries().length === 0)
    old.refuse(`${formatFieldPath(bond.path)} has no interfaces`);
  const fields = {
    links: aliases.length > 0 ? aliases.map(({ name }) => name ?? '') : bond.take('interfaces'),
    bondMode: omitIfUnset(bond.take('mode')) ?? 'balance-rr',
    ...copyFields(bond, ...bondOptionNames.split(' ')),
    resendIGMP: omitIfUnset(bond.take('resendIgmp')),
    tlbLogicalLb: omitIfUnset(bond.take('tlbDynamicLb')),
    peerNotifDelay: omitIfUnset(bond.take('peerNotifyDelay')),
  };
  return { aliases, fields };
}

const convertBridge = (bridge: OldFormSection) => ({
  links: bridge.take('interfaces'),
  // STP is on by default in the old form, and off in the new one.
  stp: { enabled: bridge.in('stp').take('enabled') ?? true },
  vlan: groupFields({ filtering: bridge.in('vlan').take('vlanFiltering') }),
});

const linkKindsByField = { bond: 'BondConfig', bridge: 'BridgeConfig', dummy: 'DummyLinkConfig' } as const;

/** A patch may add to a bond or bridge of an earlier file, and then needs a document of the same kind. */
function getLinkKind(old: OldFormReader, link: OldFormSection, name: string, earlier: MergedFilesLookup): string {
  const before = earlier
    .values(interfacesPath)
    .flat()
    .filter(isPlainObject)
    .filter((earlier) => earlier.interface === name);
  const kinds = Object.entries(linkKindsByField).flatMap(([field, kind]) => {
    const isOwn = Boolean(link.in(field).value);
    const isEarlier = before.some((earlier) => earlier[field]);
    if (isOwn && before.length > 0) refuseSplitSetting(old, `the interface ${name}`);
    return isOwn || isEarlier ? [kind] : [];
  });
  if (kinds.length > 1) old.refuse(`${name} is more than one of bond, bridge and dummy`);
  link.read('dummy');
  return kinds[0] ?? 'LinkConfig';
}

function convertInterface(
  old: OldFormReader,
  link: OldFormSection,
  earlier: MergedFilesLookup,
): readonly NewDocument[] {
  const selector = link.in('deviceSelector');
  const alias = selector.value === null ? null : convertSelectorToAlias(old, selector);
  const name = String(link.read('interface') || (alias?.name ?? ''));
  if (link.read('ignore') === true)
    old.refuse(`${formatFieldPath(link.path)}.ignore has no equivalent in the new form`);
  const kind = getLinkKind(old, link, name, earlier);
  if (alias && (kind !== 'LinkConfig' || link.in('vlans').entries().length > 0)) {
    old.refuse(
      `${formatFieldPath(link.path)} would get different interface names: use interface instead of deviceSelector`,
    );
  }
  const bond = link.in('bond').value === null ? null : convertBond(old, link.in('bond'));
  const fields = { ...bond?.fields, ...(link.in('bridge').value !== null && convertBridge(link.in('bridge'))) };
  return [
    ...(alias ? [alias] : []),
    ...(bond?.aliases ?? []),
    ...buildDocument(kind, { ...fields, up: true, ...convertLinkFields(old, link) }, name),
    ...convertDhcp(link, name),
    ...convertVirtualIp(link, name),
    ...link
      .in('vlans')
      .entries()
      .flatMap((vlan) => convertVlan(old, vlan, name)),
  ];
}

/** This rule follows types/network, and link_config.go and operator_config.go in controllers/network. */
export const interfacesSubsystem: Subsystem = {
  name: 'interfaces',
  fieldPaths: [interfacesPath],
  // Any new link document turns off default DHCP on all other interfaces (Container.RunDefaultDHCPOperators).
  onRequest: 'afterwards, interfaces that are not listed stay down and get no address by DHCP',
  createDocuments: (old, { earlier }) =>
    old
      .at(interfacesPath)
      .entries()
      .flatMap((link) => convertInterface(old, link, earlier)),
};
