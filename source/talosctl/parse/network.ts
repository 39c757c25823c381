import * as z from 'zod';
import type { LinkAddress } from '../../domain/base/address.ts';
import type { Connection, SocketEndpoint } from '../../domain/tabs/connections.ts';
import type {
  DeviceCounters,
  DnsResolvers,
  LldpNeighbor,
  NetworkLink,
  NetworkRoute,
  TimeServers,
  TrafficCounters,
} from '../../domain/tabs/network.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { orNull, type ResourceReader, textListSchema, textOrEmptySchema, textSchema } from './resources.ts';
import type { TalosctlRow } from './table.ts';

/*
 * This file reads the address, link, route, resolver and time server statuses of net.talos.dev. The recorded output is
 * sparse, so further fields are from Talos's pkg/machinery/resources/network/*_status.go.
 */

const textOrNullSchema = textSchema.nullish().transform((text) => text || null);
const numberOrNullSchema = orNull(z.number());

/** Flags are printed as one string, such as "permanent,noprefixroute". */
const flagsSchema = textOrEmptySchema.transform((text) => text.split(/[,|]/).filter(Boolean));

const addressSchema = z.object({
  address: textSchema,
  linkName: textOrEmptySchema,
  family: textOrEmptySchema,
  scope: textOrEmptySchema,
  flags: flagsSchema,
});

export const readAddresses: ResourceReader<readonly LinkAddress[]> = (resources) =>
  resources.map(({ spec }) => {
    const { linkName, ...rest } = addressSchema.parse(spec);
    return { ...rest, link: linkName };
  });

const neighborSchema = z.object({
  neighbors: z
    .array(
      z.object({
        chassisID: textOrEmptySchema,
        systemName: textOrEmptySchema,
        portID: textOrEmptySchema,
        vlans: z.array(z.object({ id: z.number() })).nullish(),
      }),
    )
    .nullish(),
});

/** Reads `get lldpneighborstatus` (Talos 1.15 and newer), which has one resource per link. */
export const readNeighbors: ResourceReader<readonly LldpNeighbor[]> = (resources) =>
  resources.flatMap(({ metadata, spec }) =>
    (neighborSchema.parse(spec).neighbors ?? []).map(({ chassisID, systemName, portID, vlans }) => ({
      link: sanitizeLine(String(metadata.id)),
      name: systemName || chassisID,
      port: portID,
      vlans: (vlans ?? []).map(({ id }) => id),
    })),
  );

/** No real link is this fast. The kernel reports an unknown speed as −1 or as the largest 32-bit number. */
const maxLinkSpeedMbit = 10_000_000;

const linkSchema = z.object({
  index: numberOrNullSchema,
  type: textOrEmptySchema,
  kind: textOrEmptySchema,
  operationalState: textOrEmptySchema,
  linkState: orNull(z.boolean()),
  mtu: numberOrNullSchema,
  hardwareAddr: textOrNullSchema,
  speedMbit: numberOrNullSchema,
  duplex: textOrNullSchema,
  driver: textOrNullSchema,
  product: textOrNullSchema,
  masterIndex: numberOrNullSchema,
  alias: textOrNullSchema,
  altNames: textListSchema,
});

export const readLinks: ResourceReader<readonly NetworkLink[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { hardwareAddr, linkState, speedMbit, duplex, masterIndex, alias, altNames, ...rest } =
      linkSchema.parse(spec);
    const otherNames = [...(alias === null ? [] : [alias]), ...altNames];
    const speed = speedMbit !== null && speedMbit > 0 && speedMbit < maxLinkSpeedMbit ? speedMbit : null;
    return {
      ...rest,
      name: sanitizeLine(String(metadata.id)),
      hasCarrier: linkState,
      mac: hardwareAddr,
      speedMegabits: speed,
      // If the speed is unknown, duplex is ignored, because it then only holds its initial value, "Half".
      duplex: speed === null || duplex === 'Unknown' ? null : duplex,
      masterIndex: masterIndex === 0 ? null : masterIndex,
      ...(otherNames.length === 0 ? {} : { otherNames }),
    };
  });

const routeSchema = z.object({
  dst: textOrNullSchema,
  gateway: textOrNullSchema,
  outLinkName: textOrNullSchema,
  priority: numberOrNullSchema,
  // A table without a name is printed as a number.
  table: z
    .union([textSchema, z.number().transform(String)])
    .nullish()
    .transform((text) => text ?? ''),
  family: textOrEmptySchema,
  scope: textOrEmptySchema,
  type: textOrEmptySchema,
  protocol: textOrEmptySchema,
  src: textOrNullSchema,
});

export const readRoutes: ResourceReader<readonly NetworkRoute[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { dst, outLinkName, priority, src, ...rest } = routeSchema.parse(spec);
    return {
      ...rest,
      id: sanitizeLine(String(metadata.id)),
      destination: dst === '0.0.0.0/0' || dst === '::/0' ? null : dst,
      link: outLinkName,
      metric: priority,
      source: src,
    };
  });

const resolverSchema = z.object({ dnsServers: textListSchema, searchDomains: textListSchema });

export const readResolvers: ResourceReader<DnsResolvers> = (resources) => {
  const specs = resources.map(({ spec }) => resolverSchema.parse(spec));
  return {
    servers: specs.flatMap(({ dnsServers }) => dnsServers),
    searchDomains: specs.flatMap(({ searchDomains }) => searchDomains),
  };
};

const timeServerSchema = z.object({ timeServers: textListSchema });

export const readTimeServers: ResourceReader<TimeServers> = (resources) =>
  resources.flatMap(({ spec }) => timeServerSchema.parse(spec).timeServers);

/** Parses "192.168.1.101:2379", ":::50000" or "0.0.0.0:*". The port follows the last colon, and 0 means any. */
function parseSocketAddress(cell: string): SocketEndpoint | null {
  const [, address = '', port = ''] = /^(\S+):(\d{1,5}|\*)$/.exec(cell) ?? [];
  if (address === '') return null;
  const number = port === '*' ? 0 : Number(port);
  return { address: sanitizeLine(address), port: number === 0 ? null : number };
}

/** The cell looks like "1834/kubelet", or is a hyphen if the program is unknown. */
function parseProgramCell(cell: string): Connection['program'] {
  const [, pid = '', name = ''] = /^(\d{1,10})\/(.*)$/.exec(cell) ?? [];
  return pid === '' ? null : { pid: Number(pid), name: sanitizeLine(name) };
}

/**
 * Parses a row of `talosctl netstat`, or returns null for an invalid row. There is no recorded output for `--programs`,
 * so that column follows cmd/talosctl/cmd/talos/netstat.go.
 */
export function parseNetstatRow(row: TalosctlRow): Connection | null {
  const protocol = sanitizeLine(row.Proto ?? '');
  const local = parseSocketAddress(row['Local Address'] ?? '');
  const remote = parseSocketAddress(row['Foreign Address'] ?? '');
  const receiveQueue = Number(row['Recv-Q']);
  const sendQueue = Number(row['Send-Q']);
  if (protocol === '' || !local || !remote || Number.isNaN(receiveQueue + sendQueue)) return null;
  return {
    protocol,
    local,
    remote,
    state: sanitizeLine(row.State ?? '') || null,
    receiveQueue,
    sendQueue,
    program: parseProgramCell(row['PID/Program name'] ?? ''),
  };
}

/** Each direction has bytes, packets, errors, drops and four more counters. */
const countersPerDirection = 8;

function toTraffic(numbers: readonly number[]): TrafficCounters {
  const [bytes = 0, packets = 0, errors = 0, drops = 0] = numbers;
  return { bytes, packets, errors, drops };
}

function parseDeviceLine(line: string): readonly DeviceCounters[] {
  const [, device = '', rest = ''] = /^\s*(\S+):\s*(\d[\d\s]*)$/.exec(line) ?? [];
  const numbers = rest.trim().split(/\s+/).map(Number);
  if (device === '' || numbers.length < 2 * countersPerDirection) return [];
  return [
    {
      device: sanitizeLine(device),
      received: toTraffic(numbers.slice(0, countersPerDirection)),
      sent: toTraffic(numbers.slice(countersPerDirection)),
    },
  ];
}

/**
 * Parses /proc/net/dev, which has one line per device. There is no recorded output, but the kernel's format
 * (`dev_seq_printf_stats`, net/core/net-procfs.c) is the same in all supported Talos versions.
 * @throws Error for any other text
 */
export function parseDeviceCounters(text: string): readonly DeviceCounters[] {
  const devices = text.split('\n').flatMap(parseDeviceLine);
  // Every machine has at least a loopback device.
  if (devices.length === 0) throw new Error('no device in /proc/net/dev');
  return devices;
}
