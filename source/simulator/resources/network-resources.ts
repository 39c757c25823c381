import type { SimulatedLink } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { getGatewayAddress, getUplinkName, listSimulatedLinks } from '../machine/network-links.ts';
import { seededHex, seededRandom } from '../seeded-random.ts';
import { hourMs, minuteMs } from '../units.ts';
import {
  buildUnchangedResource,
  listHeldVirtualIps,
  type ResourceBuildersByType,
  type SimulatedResource,
} from './resource-specs.ts';

/** The MAC address is stable per machine. Virtual links get a locally administered address, as in the kernel. */
function makeMacAddress({ node }: NodeState, { name, kind, hardware }: SimulatedLink): string {
  if (name === 'lo') return '00:00:00:00:00:00';
  // A bond has the address of its first port.
  const from = kind === 'bond' ? 'eno1np0' : name;
  const digits = [0, 1].map((part) => seededHex(node.address, from, part)).join('');
  const bytes = digits.slice(0, 10).match(/../g) ?? [];
  return [hardware || kind === 'bond' ? 'b4' : '0a', ...bytes].join(':');
}

/** Returns fields that are blank in the recordings. They are filled in only if the scenario has `life` set. */
function getExtraLinkFields(state: NodeState, link: SimulatedLink) {
  if (!state.hasVaryingLoad) return { hardwareAddr: '', kind: '', type: 'ether' };
  const { name, kind, masterIndex } = link;
  return {
    hardwareAddr: makeMacAddress(state, link),
    kind,
    type: name === 'lo' ? 'loopback' : 'ether',
    ...(masterIndex === undefined ? {} : { masterIndex }),
  };
}

function buildLinkStatus(state: NodeState, link: SimulatedLink): SimulatedResource {
  const { name, index, mtu, isUp, hardware } = link;
  const isKnown = hardware !== undefined || /^(cni|bond|veth)/.test(name);
  const operationalState = isUp ? (isKnown ? 'up' : 'unknown') : 'lowerLayerDown';
  const fields = getExtraLinkFields(state, link);
  const spec = {
    ...fields,
    broadcastAddr: '',
    duplex: state.hasVaryingLoad && hardware?.speed !== undefined ? 'Full' : 'Half',
    flags: '',
    index,
    linkIndex: 0,
    linkState: isUp,
    mtu,
    operationalState,
    permanentAddr: '',
    port: 'TwistedPair',
    queueDisc: '',
    slaveKind: '',
    ...(hardware === undefined ? {} : { driver: hardware.driver, product: hardware.product }),
    ...(hardware?.speed === undefined || !isUp ? {} : { speedMbit: hardware.speed }),
  };
  return buildUnchangedResource(state, name, spec);
}

/** Only links that the configuration sets up have a spec. Talos does not manage the links of pods. */
function buildLinkSpecs(world: World, state: NodeState): readonly SimulatedResource[] {
  const links: { name: string; kind: string; mtu: number; layer: string }[] = listSimulatedLinks(world, state)
    .filter(({ kind }) => kind === '' || kind === 'bond')
    .map(({ name, kind, mtu }) => ({ name, kind, mtu, layer: name === 'lo' ? 'default' : 'configuration' }));
  const renamedLink = { name: 'eth0', kind: '', mtu: 0, layer: 'configuration' };
  if (state.has('link-renamed')) links.push(renamedLink);
  if (state.has('kubespan-down')) links.push({ name: 'kubespan', kind: 'wireguard', mtu: 1420, layer: 'operator' });
  return links.map(({ name, ...rest }) =>
    buildUnchangedResource(state, name, { logical: rest.kind !== '', name, type: 'netrom', up: true, ...rest }),
  );
}

/** Returns the control planes' configured virtual IP, or invents one for the `virtual-ip-missing` fault. */
function getVirtualIp(state: NodeState): string | null {
  const { virtualAddress } = state.installed;
  if (virtualAddress !== null || !state.has('virtual-ip-missing')) return virtualAddress;
  return state.node.address.replace(/\d+$/, '250');
}

function buildOperatorSpecs(state: NodeState): readonly SimulatedResource[] {
  const ip = getVirtualIp(state);
  const linkName = getUplinkName(state);
  if (ip === null || state.node.role !== 'controlplane') return [];
  const vip = { gratuitousARP: true, ip };
  const spec = { layer: 'configuration', linkName, operator: 'vip', requireUp: true, vip };
  return [buildUnchangedResource(state, `vip/${linkName}`, spec)];
}

/** KubeSpan is only in use during the `kubespan-down` fault, in which the first peer is down. */
function buildKubeSpanPeers(state: NodeState, { nodes, now }: World): readonly SimulatedResource[] {
  const others = nodes.filter(({ node }) => node.address !== state.node.address);
  return (state.has('kubespan-down') ? others : []).map(({ node, hostname }, at) => {
    const handshake = new Date(now - (at === 0 ? hourMs : minuteMs)).toISOString();
    const endpoint = `${node.address}:51820`;
    return buildUnchangedResource(state, `${node.nodeId}=`, {
      endpoint,
      label: hostname,
      lastEndpointChange: handshake,
      lastHandshakeTime: handshake,
      lastUsedEndpoint: endpoint,
      receiveBytes: 220_992,
      state: at === 0 ? 'down' : 'up',
      transmitBytes: 212_904,
    });
  });
}

/** Each machine has its own pod subnet, derived from its index in the cluster. */
const getPodSubnetPrefix = ({ node }: NodeState, { nodes }: World): string => {
  const at = nodes.findIndex((nodeState) => nodeState.node.address === node.address);
  return `10.${244 + Math.floor(at / 256)}.${at % 256}`;
};

type LinkAddress = readonly [address: string, link: string, scope: string];

function listLinkAddresses(state: NodeState, world: World): readonly LinkAddress[] {
  const uplink = getUplinkName(state);
  const own: LinkAddress = [`${state.node.address}/24`, uplink, 'global'];
  if (!state.hasVaryingLoad) return [own];
  const loopback: LinkAddress = ['127.0.0.1/8', 'lo', 'host'];
  if (state.reachability === 'maintenance') return [own, loopback];
  const pods = getPodSubnetPrefix(state, world);
  return [
    own,
    ...listHeldVirtualIps(state, world).map((ip) => [`${ip}/32`, uplink, 'global'] as const),
    [
      `fe80::${seededRandom(state.node.address, 'link-local').toString(16).slice(0, 4)}:1ff:fe22:3344/64`,
      uplink,
      'link',
    ],
    [`${pods}.1/24`, 'cni0', 'global'],
    [`${pods}.0/32`, 'flannel.1', 'global'],
    loopback,
    ['::1/128', 'lo', 'host'],
  ];
}

function buildAddressStatus(
  state: NodeState,
  world: World,
  [address, linkName, scope]: LinkAddress,
): SimulatedResource {
  const linkIndex = listSimulatedLinks(world, state).find(({ name }) => name === linkName)?.index ?? 0;
  const family = address.includes(':') ? 'inet6' : 'inet4';
  const flags = state.hasVaryingLoad ? 'permanent' : '';
  const spec = { address, family, flags, linkIndex, linkName, priority: 0, scope };
  return buildUnchangedResource(state, `${linkName}/${address}`, spec);
}

interface SimulatedRoute {
  readonly dst: string;
  readonly gateway: string;
  readonly link: string;
  readonly metric: number;
  readonly table: 'main' | 'local';
}

function listRoutes(state: NodeState, world: World): readonly SimulatedRoute[] {
  const uplink = getUplinkName(state);
  const network = state.node.address.replace(/\d+$/, '');
  const makeRoute = (dst: string, link: string, table: SimulatedRoute['table'] = 'main'): SimulatedRoute => ({
    dst,
    gateway: '',
    link,
    metric: 0,
    table,
  });
  const hasPods = state.reachability !== 'maintenance';
  const others = state.hasVaryingLoad
    ? [
        makeRoute(`${network}0/24`, uplink),
        ...(hasPods ? [makeRoute(`${getPodSubnetPrefix(state, world)}.0/24`, 'cni0')] : []),
        makeRoute('127.0.0.0/8', 'lo', 'local'),
        makeRoute(`${state.node.address}/32`, uplink, 'local'),
      ]
    : [];
  return [{ ...makeRoute('', uplink), gateway: getGatewayAddress(state), metric: 1024 }, ...others];
}

function buildRouteStatus(state: NodeState, { dst, gateway, link, metric, table }: SimulatedRoute): SimulatedResource {
  const isDefault = gateway !== '';
  const spec = {
    dst,
    family: 'inet4',
    flags: '',
    gateway,
    outLinkName: link,
    priority: metric,
    protocol: state.hasVaryingLoad ? (isDefault ? 'dhcp' : 'kernel') : 'unspec',
    scope: isDefault ? 'global' : 'link',
    src: isDefault ? '' : link === 'lo' ? '127.0.0.1' : state.node.address,
    table,
    type: state.hasVaryingLoad ? (table === 'local' ? 'local' : 'unicast') : 'unspec',
  };
  const id = `${table === 'main' ? '' : `${table}/`}inet4/${gateway}/${dst}/${metric}`;
  return buildUnchangedResource(state, id, spec);
}

export const networkResourceBuilders: ResourceBuildersByType = {
  linkstatuses: (state, world) => listSimulatedLinks(world, state).map((link) => buildLinkStatus(state, link)),
  addressstatuses: (state, world) =>
    listLinkAddresses(state, world).map((linkAddress) => buildAddressStatus(state, world, linkAddress)),
  nodeaddresses: (state) =>
    ['accumulative', 'current', 'default', 'routed'].map((id) =>
      buildUnchangedResource(state, id, { addresses: [`${state.node.address}/24`], sortAlgorithm: 'v1' }),
    ),
  routestatuses: (state, world) => listRoutes(state, world).map((route) => buildRouteStatus(state, route)),
  resolverstatuses: (state) => [
    buildUnchangedResource(state, 'resolvers', {
      dnsServers: [getGatewayAddress(state), '1.1.1.1'],
      searchDomains: [],
    }),
  ],
  dnsupstreams: (state) =>
    [getGatewayAddress(state), '1.1.1.1'].map((server, at) => {
      const healthy = String(!state.has('name-servers-down'));
      return buildUnchangedResource(state, `#${String(at).padStart(3, '0')} ${server}`, {
        addr: `${server}:53`,
        healthy,
      });
    }),
  linkspecs: (state, world) => buildLinkSpecs(world, state),
  operatorspecs: buildOperatorSpecs,
  kubespanpeerstatuses: buildKubeSpanPeers,
  timeserverstatuses: (state) => [
    buildUnchangedResource(state, 'timeservers', { timeServers: ['time.cloudflare.com'] }),
  ],
};
