import { usageLevels } from '../../domain/tabs/files.ts';
import type { Parents, Process } from '../../domain/tabs/processes.ts';
import { meterParts } from '../meters/meter-parts.ts';
import {
  noWatchRead,
  parseResourceTable,
  readResourceText,
  readResourceTypes,
  readWatch,
  type WatchRead,
} from '../parse/any-resource.ts';
import { readConfigurationText } from '../parse/configuration-text.ts';
import { readStaticPods } from '../parse/containers.ts';
import { readDiskHealth, readDisks, readPartitions, readSystemDisk, readVolumes } from '../parse/disks.ts';
import { type EventsRead, noEventsRead, readEvents } from '../parse/events.ts';
import { parseFolder, parseUsage } from '../parse/files.ts';
import * as hardware from '../parse/hardware.ts';
import {
  readAddresses,
  readDeviceCounters,
  readLinks,
  readNeighbors,
  readResolvers,
  readRoutes,
  readTimeServers,
} from '../parse/network.ts';
import { readParent } from '../parse/processes.ts';
import { readDiagnostics } from '../parse/resources.ts';
import * as security from '../parse/security.ts';
import { readServiceEvents, type ServiceEvent } from '../parse/services.ts';
import {
  type Parser,
  parseConnections,
  parseContainerRows,
  parseContainerUses,
  parseDisks,
  parseImages,
  parseMounts,
  parseProcesses,
  parseTimeCheck,
  wholeText,
} from '../parsers.ts';
import { merge, proxied, type Reader, type Reading, resource, type Via } from '../reading.ts';
import { doctorParts } from './doctor-parts.ts';
import { type EachPart, type Part, readPart, type StreamPart } from './part.ts';

const configurationParts = {
  /** Always by its id: there are two, and the other is what is kept for the next boot. For os:admin only. */
  machineConfiguration: readPart(
    proxied(['get', 'machineconfig', 'v1alpha1', '-o', 'yaml'], wholeText(readConfigurationText)),
  ),
} as const;

const containerParts = {
  talosContainers: readPart(proxied(['containers'], parseContainerRows)),
  talosStats: readPart(proxied(['stats'], parseContainerUses)),
  pods: readPart(proxied(['containers', '-k'], parseContainerRows)),
  podStats: readPart(proxied(['stats', '-k'], parseContainerUses)),
  staticPods: readPart(resource('staticpodstatus', readStaticPods, 'null-when-none')),
} as const;

const diagnosticParts = {
  /** A node that finds nothing wrong has none. */
  diagnostics: readPart(resource('diagnostics', readDiagnostics, 'null-when-none'), { since: '1.8' }),
} as const;

/** From here on disks are resources, and what is on them is told. */
const toldSince = '1.8';
/** Disks are seldom changed, what is mounted fills up. In ms. */
const diskHoldsMs = 5 * 60_000;
const ofDisks = { since: toldSince, holdsMs: diskHoldsMs } as const;

export const diskParts = {
  mounts: readPart(proxied(['mounts'], parseMounts)),
  disks: readPart(resource('disks', readDisks, 'null-when-none'), ofDisks),
  systemDisk: readPart(resource('systemdisk', readSystemDisk, 'null-when-none'), ofDisks),
  partitions: readPart(resource('discoveredvolumes', readPartitions, 'null-when-none'), ofDisks),
  volumes: readPart(resource('volumestatus', readVolumes, 'null-when-none'), { since: toldSince }),
  diskHealth: readPart(resource('smartstatuses', readDiskHealth, 'null-when-none'), {
    since: '1.15',
    holdsMs: diskHoldsMs,
  }),
  /** From talosctl 1.9 on it is refused, with its own words. */
  diskTable: readPart(proxied(['disks'], parseDisks), { before: toldSince, holdsMs: diskHoldsMs }),
} as const;

const events: StreamPart<EventsRead> = {
  kind: 'stream',
  // Talos keeps the last 1000 of a boot; so many tell what has happened lately.
  command: () => ['events', '--tail', '100'],
  initial: noEventsRead,
  take: readEvents,
};

const eventParts = { events } as const;

/** Talos looks at every file below the folder, on disk: a big /var takes minutes. In ms. */
const usageTimeoutMs = 15 * 60_000;
/** It costs the machine so much that it is not done again by itself while one looks around. In ms. */
const usageHoldsMs = 60 * 60_000;

/**
 * Talos counts slashes, so that what is in `/` is of the level of `/` itself (DiskUsage,
 * internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go).
 */
const levelsOf = (path: string): string => String(path === '/' ? usageLevels - 1 : usageLevels);

const fileParts = {
  /** Its argument: a path. */
  list: readPart(([path = '/']) => proxied(['list', '-l', path], parseFolder)),
  /** Its argument: a path. */
  usage: readPart(([path = '/']) => proxied(['usage', '-d', levelsOf(path), path], parseUsage), {
    holdsMs: usageHoldsMs,
    timeoutMs: usageTimeoutMs,
  }),
} as const;

const imageParts = {
  /** Its argument: the namespace of containerd, `cri` or `system`. */
  images: readPart(([namespace = 'cri']) => proxied(['image', 'list', '--namespace', namespace], parseImages)),
} as const;

/** What is set once, and changes with the machine configuration or a lease. */
const setOnce = { holdsMs: 60_000 } as const;

export const networkParts = {
  addresses: readPart(resource('addresses', readAddresses, 'null-when-none')),
  links: readPart(resource('links', readLinks, 'null-when-none')),
  neighbors: readPart(resource('lldpneighborstatus', readNeighbors, 'null-when-none'), {
    since: '1.15',
    ...setOnce,
  }),
  routes: readPart(resource('routes', readRoutes, 'null-when-none'), setOnce),
  resolvers: readPart(resource('resolvers', readResolvers, 'null-when-none'), setOnce),
  timeServers: readPart(resource('timeservers', readTimeServers, 'null-when-none'), setOnce),
  /** All sockets, also those that listen. A word `--programs` has talosctl say whose they are. */
  connections: readPart((words) => proxied(['netstat', '--all', ...words], parseConnections)),
  /** For os:admin only, like all files; talosctl has nothing else that tells of traffic. */
  deviceCounters: readPart(proxied(['read', '/proc/net/dev'], wholeText(readDeviceCounters))),
} as const;

/** A machine is not rebuilt while it is looked at. */
const hardwareHolds = { holdsMs: 10 * 60_000 } as const;

export const overviewParts = {
  systemInformation: readPart(
    resource('systeminformation', hardware.readSystemInformation, 'null-when-none'),
    hardwareHolds,
  ),
  /** By its full name: `cpus` means cpustats, too, and is refused. */
  processors: readPart(
    resource('processors.hardware.talos.dev', hardware.readProcessors, 'null-when-none'),
    hardwareHolds,
  ),
  memoryModules: readPart(resource('memorymodules', hardware.readMemoryModules, 'null-when-none'), hardwareHolds),
  timeStatus: readPart(resource('timestatus', hardware.readTimeStatus), { holdsMs: 60_000 }),
  /** Each time the node asks its time server, which is not ours to be asked often. Its argument: that server. */
  timeCheck: readPart(([server]) => proxied(['time', ...(server ? [`--check=${server}`] : [])], parseTimeCheck), {
    holdsMs: 5 * 60_000,
  }),
  /** For os:admin only, like all files. */
  loadAverage: readPart(proxied(['read', '/proc/loadavg'], wholeText(hardware.readLoadAverage))),
} as const;

/** Each parent costs a start of talosctl: of a machine with more processes than this, not all are placed. */
const mostParents = 400;

/** talosctl's table has no parent: it stands in /proc, of one process a call, for os:admin. */
const processParents: EachPart<Parents> = {
  kind: 'each',
  of: 'processes',
  initial: { byPid: {}, all: 0 },
  begin({ byPid }, items) {
    const pids = (items as readonly Process[]).map(({ pid }) => String(pid)).slice(0, mostParents);
    const kept = pids.flatMap((pid) => {
      const parent = byPid[pid];
      return parent === undefined ? [] : [[pid, parent] as const];
    });
    const missing = pids.filter((pid) => byPid[pid] === undefined);
    return { value: { byPid: Object.fromEntries(kept), all: pids.length }, missing };
  },
  reader: ([pid = '']) => proxied(['read', `/proc/${pid}/stat`], wholeText(readParent)),
  put: ({ byPid, all }, pid, parent) => ({
    byPid: { ...byPid, [pid]: typeof parent === 'number' ? parent : null },
    all,
  }),
};

const processParts = {
  processes: readPart(proxied(['processes'], parseProcesses)),
  processParents,
} as const;

const resourceWatch: StreamPart<WatchRead> = {
  kind: 'stream',
  command: (words) => ['get', ...words, '-o', 'json', '--watch'],
  initial: noWatchRead,
  take: readWatch,
};

export const resourceParts = {
  /** All types there are, by name. */
  resourceTypes: readPart(resource('rd', readResourceTypes)),
  /** Its argument: a type. */
  resourceTable: readPart((words) => ({
    command: ['get', ...words],
    fan: 'sequential',
    parse: parseResourceTable,
  })),
  /** Its arguments: a type and an ID. */
  resource: readPart((words) => ({
    command: ['get', ...words, '-o', 'yaml'],
    fan: 'sequential',
    parse: wholeText(readResourceText),
  })),
  /** Its argument: a type. */
  resourceWatch,
} as const;

const securityParts = {
  securityState: readPart(resource('securitystate', security.readSecurity)),
  kernelProtection: readPart(resource('cmdline', security.readKernelProtection), { since: '1.11' }),
  /** For os:admin only, like all files. */
  kernelProtectionFile: readPart(proxied(['read', '/proc/cmdline'], wholeText(security.kernelProtectionOf)), {
    before: '1.11',
  }),
  encryption: readPart(resource('volumestatus', security.readEncryption, 'null-when-none'), { since: '1.8' }),
  mountEncryption: readPart(resource('mounts', security.readMountEncryption, 'null-when-none'), {
    before: '1.8',
  }),
} as const;

/** `service ID` of one node: what it is, and its events. */
const parseServiceEvents: Parser<readonly ServiceEvent[]> = (stdout, asked, answered, now) => {
  const [node] = asked;
  const events = readServiceEvents(stdout, now);
  const isUnderstood = /^EVENTS\b/m.test(stdout) ? events.length > 0 : /^ID\b/m.test(stdout);
  const isTold = node !== undefined && answered(node) && isUnderstood;
  return {
    values: isTold ? new Map([[node, events]]) : new Map(),
    unreadable: new Map(),
    unnamed: false,
    garbage: !isTold && stdout.trim() !== '',
  };
};

export const serviceParts = {
  /** For the service with the ID in its argument. */
  serviceEvents: readPart(([id = '']) => proxied(['service', id], parseServiceEvents)),
} as const;

/** Resources of the type in its argument, whatever they are. Their specs may have secrets. */
const derivedParts = {
  derived: readPart(([type = '']) =>
    resource(
      type,
      (resources) => resources.map(({ metadata, spec }) => ({ id: String(metadata.id), spec })),
      'null-when-none',
    ),
  ),
} as const;

/** Everything that the tabs of the node screen are made of, by name. */
export const parts = {
  ...overviewParts,
  ...diskParts,
  ...processParts,
  ...containerParts,
  ...networkParts,
  ...configurationParts,
  ...fileParts,
  ...imageParts,
  ...diagnosticParts,
  ...resourceParts,
  ...eventParts,
  ...securityParts,
  ...serviceParts,
  ...doctorParts,
  ...meterParts,
  ...derivedParts,
} as const;

export type PartName = keyof typeof parts;
export type PartValue<K extends PartName> = (typeof parts)[K] extends Part<infer T> ? T : never;

/** A requested part. */
export interface WantedPart {
  readonly part: PartName;
  readonly words: readonly string[];
}

/** A part, whatever its value. */
export function partOf(name: PartName): Part<unknown> {
  return parts[name];
}

/** What it is given beyond what every reading has. */
export function limitsOf(name: PartName): { readonly timeoutMs?: number } {
  const part = partOf(name);
  return part.kind === 'read' && part.timeoutMs !== undefined ? { timeoutMs: part.timeoutMs } : {};
}

/** Its talosctl command, without whom to ask and as whom. */
export function commandOf({ part, words }: WantedPart): readonly string[] {
  const own = partOf(part);
  return own.kind === 'stream' ? own.command(words) : own.reader(own.kind === 'each' ? ['PID'] : words).command;
}

/** What the tabs of the node screen are made of; part of the client. */
export interface PartsClient {
  /** A part that is read; its value is that of its name (`PartValue`). @throws Error for one that is a stream */
  readPart(wanted: WantedPart, nodes: readonly string[], via: Via): Promise<Reading<unknown>>;
}

interface PartsClientOptions {
  read<T>(reader: Reader<T>, asked: readonly string[], via: Via): Promise<Reading<T>>;
}

/** `talosctl time` asks this server unless the machine configuration has another. It ignores one from DHCP. */
const defaultTimeServer = 'time.cloudflare.com';

export function createPartsClient({ read }: PartsClientOptions): PartsClient {
  /** Makes each node ask the time server that it uses anyway. */
  async function checkTime(nodes: readonly string[], via: Via): Promise<Reading<unknown>> {
    const servers = await read(parts.timeServers.reader([]), nodes, via);
    const groups = Map.groupBy(servers.values.keys(), (node) => servers.values.get(node)?.[0] ?? defaultTimeServer);
    const checks = [...groups].map(([server, group]) =>
      read(parts.timeCheck.reader(server === defaultTimeServer ? [] : [server]), group, via),
    );
    return (await Promise.all(checks)).reduce<Reading<unknown>>(merge, { ...servers, values: new Map() });
  }

  return {
    async readPart({ part, words }, nodes, via) {
      const own = partOf(part);
      if (own.kind === 'stream') throw new Error(`${part} is a stream`);
      return part === 'timeCheck' ? checkTime(nodes, via) : read(own.reader(words), nodes, via);
    },
  };
}
