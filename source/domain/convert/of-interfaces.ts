import { isFields } from '../fields.ts';
import { formatFieldPath, type OldForm, type OldSection } from './old-form.ts';
import {
  document,
  given,
  group,
  type NewDocument,
  type OtherFiles,
  refuseSplit,
  type Subsystem,
  same,
} from './subsystem.ts';

const interfaces = 'machine.network.interfaces';
const everywhere = new Set<unknown>([null, '', '0.0.0.0/0', '::/0']);

/** A default route has no destination in the new form. */
function routeFor(old: OldForm, route: OldSection) {
  const network = route.in('network').value;
  const isDefault = everywhere.has(network);
  if (isDefault ? !route.in('gateway').value : /^(?:0\.0\.0\.0|::)\//.test(String(network))) {
    old.refuse(
      `${formatFieldPath(route.path)}: the new form only has this destination as a default route with a gateway`,
    );
  }
  const destination = isDefault ? void route.read('network') : route.take('network');
  return { destination, ...same(route, 'gateway', 'source', 'metric', 'mtu') };
}

/** The old form also takes an address without a prefix length, but ignores it on a VLAN. */
function addressFor(old: OldForm, address: OldSection) {
  const [written, text] = [address.whole(), String(address.value)];
  if (!/^[\da-f.:]+$/i.test(text)) return { address: written };
  if (address.path.includes('vlans'))
    old.refuse(`${formatFieldPath(address.path)} has no prefix length, so Talos ignores it`);
  return { address: `${text}/${text.includes(':') ? 128 : 32}` };
}

/** Converts the MTU, addresses and routes of an interface or VLAN. */
function linkFields(old: OldForm, link: OldSection) {
  const routes = link.in('routes').entries();
  const addresses = link.in('addresses').entries();
  const all = addresses.length === 0 && link.read('cidr') ? [link.in('cidr')] : addresses;
  return {
    mtu: link.take('mtu'),
    ...(all.length > 0 && { addresses: all.map((one) => addressFor(old, one)) }),
    ...(routes.length > 0 && { routes: routes.map((route) => routeFor(old, route)) }),
  };
}

function dhcpFor(link: OldSection, name: string): readonly NewDocument[] {
  const options = link.in('dhcpOptions');
  const [ipv4, ipv6] = [options.read('ipv4') !== false, options.read('ipv6') === true];
  const metric = options.take('routeMetric');
  const duidRaw = String(options.read('duidv6') ?? '')
    .match(/../g)
    ?.join(':');
  if (link.read('dhcp') !== true) return [];
  const fields = {
    ...(metric?.value !== 0 && { routeMetric: metric }),
    // The new default, the MAC address, could get a different lease (controllers/network/operator_config.go).
    clientIdentifier: 'none',
  };
  return [
    ...(ipv4 ? document('DHCPv4Config', fields, name) : []),
    ...(ipv6
      ? document('DHCPv6Config', { ...fields, ...(duidRaw && { clientIdentifier: 'duid', duidRaw }) }, name)
      : []),
  ];
}

function vipFor(link: OldSection, name: string): readonly NewDocument[] {
  const ip = link.in('vip').read('ip');
  const token = link.in('vip').in('hcloud').take('apiToken');
  if (typeof ip !== 'string' || ip === '') return [];
  return token
    ? document('HCloudVIPConfig', { link: name, apiToken: token }, ip)
    : document('Layer2VIPConfig', { link: name }, ip);
}

function vlanFor(old: OldForm, vlan: OldSection, parent: string): readonly NewDocument[] {
  const id = vlan.take('vlanId');
  if (!id?.value) old.refuse(`${formatFieldPath(vlan.path)} has no vlanId`);
  // Talos shortens long VLAN link names (nethelpers.VLANLinkName).
  if (parent.length > 10)
    old.refuse(`the VLANs of ${parent} would get different names, because Talos shortens a name of that length`);
  const name = `${parent}.${String(id?.value)}`;
  return [
    ...document('VLANConfig', { vlanID: id, parent, ...linkFields(old, vlan) }, name),
    ...dhcpFor(vlan, name),
    ...vipFor(vlan, name),
  ];
}

/** These selector fields can identify a single interface. Each maps to its expression in the new form. */
const identifiers = {
  permanentAddr: 'mac(link.permanent_addr)',
  hardwareAddr: 'mac(link.hardware_addr)',
  busPath: 'link.bus_path',
} as const;

/** An old selector applies to all matches, but an alias is ignored if several match (link_alias_config.go). */
function aliasFor(old: OldForm, selector: OldSection): NewDocument {
  const exact = Object.entries(identifiers).flatMap(([field, compared]) => {
    const value = String(selector.read(field) ?? '');
    if (/[A-F]/.test(value))
      old.refuse(`${formatFieldPath(selector.path)}.${field} matches nothing: write it in lowercase`);
    if (!/^[\da-f:.]*$/.test(value)) old.refuse(mayMatchSeveral(selector));
    return value === '' ? [] : [{ value, condition: `${compared} == ${JSON.stringify(value)}` }];
  });
  if (exact.length === 0 || selector.read('physical') === false) old.refuse(mayMatchSeveral(selector));
  const patterns = Object.entries({ driver: 'driver', pciID: 'pciid' }).flatMap(([field, compared]) => {
    const pattern = selector.read(field);
    return pattern ? [`glob(${JSON.stringify(String(pattern))}, link.${compared})`] : [];
  });
  const match = [...exact.map(({ condition }) => condition), ...patterns].join(' && ');
  // The same selector gets the same name in every file.
  const name = `net${exact[0]?.value.replace(/\W/g, '') ?? ''}`;
  return { kind: 'LinkAliasConfig', name, content: { selector: { match } } };
}

const mayMatchSeveral = ({ path }: OldSection): string =>
  `${formatFieldPath(path)} may match several interfaces, and the new form needs exactly one: select it by its full permanentAddr`;

const bondOptions =
  'xmitHashPolicy lacpRate arpValidate arpAllTargets primaryReselect failOverMac adSelect miimon updelay downdelay arpInterval minLinks lpInterval packetsPerSlave numPeerNotif allSlavesActive useCarrier adActorSysPrio adUserPortKey';

function bondFor(old: OldForm, bond: OldSection) {
  const selectors = bond.in('deviceSelectors').entries();
  const aliases = selectors.map((selector) => aliasFor(old, selector));
  if (selectors.some((selector) => selector.in('hardwareAddr').value)) {
    old.refuse(
      `the members of a bond share one hardwareAddr: use permanentAddr in ${formatFieldPath(bond.path)}.deviceSelectors`,
    );
  }
  if (aliases.length === 0 && bond.in('interfaces').entries().length === 0)
    old.refuse(`${formatFieldPath(bond.path)} has no interfaces`);
  const fields = {
    links: aliases.length > 0 ? aliases.map(({ name }) => name ?? '') : bond.take('interfaces'),
    bondMode: given(bond.take('mode')) ?? 'balance-rr',
    ...same(bond, ...bondOptions.split(' ')),
    resendIGMP: given(bond.take('resendIgmp')),
    tlbLogicalLb: given(bond.take('tlbDynamicLb')),
    peerNotifDelay: given(bond.take('peerNotifyDelay')),
  };
  return { aliases, fields };
}

const bridgeFor = (bridge: OldSection) => ({
  links: bridge.take('interfaces'),
  // STP is on by default in the old form, and off in the new one.
  stp: { enabled: bridge.in('stp').take('enabled') ?? true },
  vlan: group({ filtering: bridge.in('vlan').take('vlanFiltering') }),
});

const linkKinds = { bond: 'BondConfig', bridge: 'BridgeConfig', dummy: 'DummyLinkConfig' } as const;

/** A patch may add to a bond or bridge of an earlier file, and then needs a document of the same kind. */
function getLinkDocumentKind(old: OldForm, link: OldSection, name: string, earlier: OtherFiles): string {
  const before = earlier
    .values(interfaces)
    .flat()
    .filter(isFields)
    .filter((one) => one.interface === name);
  const kinds = Object.entries(linkKinds).flatMap(([field, kind]) => {
    const [isOwn, isEarlier] = [Boolean(link.in(field).value), before.some((one) => one[field])];
    if (isOwn && before.length > 0) refuseSplit(old, `the interface ${name}`);
    return isOwn || isEarlier ? [kind] : [];
  });
  if (kinds.length > 1) old.refuse(`${name} is more than one of bond, bridge and dummy`);
  link.read('dummy');
  return kinds[0] ?? 'LinkConfig';
}

function interfaceFor(old: OldForm, link: OldSection, earlier: OtherFiles): readonly NewDocument[] {
  const selector = link.in('deviceSelector');
  const alias = selector.value === null ? null : aliasFor(old, selector);
  const name = String(link.read('interface') || (alias?.name ?? ''));
  if (link.read('ignore') === true)
    old.refuse(`${formatFieldPath(link.path)}.ignore has no equivalent in the new form`);
  const kind = getLinkDocumentKind(old, link, name, earlier);
  if (alias && (kind !== 'LinkConfig' || link.in('vlans').entries().length > 0)) {
    old.refuse(
      `${formatFieldPath(link.path)} would get different interface names: use interface instead of deviceSelector`,
    );
  }
  const bond = link.in('bond').value === null ? null : bondFor(old, link.in('bond'));
  const fields = { ...bond?.fields, ...(link.in('bridge').value !== null && bridgeFor(link.in('bridge'))) };
  return [
    ...(alias ? [alias] : []),
    ...(bond?.aliases ?? []),
    ...document(kind, { ...fields, up: true, ...linkFields(old, link) }, name),
    ...dhcpFor(link, name),
    ...vipFor(link, name),
    ...link
      .in('vlans')
      .entries()
      .flatMap((vlan) => vlanFor(old, vlan, name)),
  ];
}

/** This rule follows types/network, and link_config.go and operator_config.go in controllers/network. */
export const ofInterfaces: Subsystem = {
  name: 'interfaces',
  takes: [interfaces],
  // Any new link document turns off default DHCP on all other interfaces (Container.RunDefaultDHCPOperators).
  onRequest: 'afterwards, interfaces that are not listed stay down and get no address by DHCP',
  makes: (old, { earlier }) =>
    old
      .at(interfaces)
      .entries()
      .flatMap((link) => interfaceFor(old, link, earlier)),
};
