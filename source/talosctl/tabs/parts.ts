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
  /** The ID is needed because a second resource holds the config for the next boot. This needs os:admin. */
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
  /** A healthy node has no diagnostics. */
  diagnostics: readPart(resource('diagnostics', readDiagnostics, 'null-when-none'), { since: '1.8' }),
} as const;

/** Since this version, disks and their contents are available as resources. */
const minDiskResourceVersion = '1.8';
/** Disks rarely change, unlike the usage of the file systems on them. */
const diskHoldsMs = 5 * 60_000;
const ofDisks = { since: minDiskResourceVersion, holdsMs: diskHoldsMs } as const;

export const diskParts = {
  mounts: readPart(proxied(['mounts'], parseMounts)),
  disks: readPart(resource('disks', readDisks, 'null-when-none'), ofDisks),
  systemDisk: readPart(resource('systemdisk', readSystemDisk, 'null-when-none'), ofDisks),
  partitions: readPart(resource('discoveredvolumes', readPartitions, 'null-when-none'), ofDisks),
  volumes: readPart(resource('volumestatus', readVolumes, 'null-when-none'), { since: minDiskResourceVersion }),
  diskHealth: readPart(resource('smartstatuses', readDiskHealth, 'null-when-none'), {
    since: '1.15',
    holdsMs: diskHoldsMs,
  }),
  /** talosctl 1.9 and newer refuse this command with an error message of their own. */
  diskTable: readPart(proxied(['disks'], parseDisks), { before: minDiskResourceVersion, holdsMs: diskHoldsMs }),
} as const;

const events: StreamPart<EventsRead> = {
  kind: 'stream',
  // Talos retains the last 1000 events of a boot, and 100 are enough to show recent activity.
  command: () => ['events', '--tail', '100'],
  initial: noEventsRead,
  take: readEvents,
};

const eventParts = { events } as const;

/** Talos visits every file below the folder on disk, which takes minutes for a big /var. */
const usageTimeoutMs = 15 * 60_000;
/** The scan is expensive for the machine, so it is not repeated automatically while the user browses. */
const usageHoldsMs = 60 * 60_000;

/**
 * Talos measures depth by counting slashes, so the entries of `/` have the same depth as `/` itself (DiskUsage in
 * internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go).
 */
const getUsageDepth = (path: string): string => String(path === '/' ? usageLevels - 1 : usageLevels);

const fileParts = {
  list: readPart(([path = '/']) => proxied(['list', '-l', path], parseFolder)),
  usage: readPart(([path = '/']) => proxied(['usage', '-d', getUsageDepth(path), path], parseUsage), {
    holdsMs: usageHoldsMs,
    timeoutMs: usageTimeoutMs,
  }),
} as const;

const imageParts = {
  /** The argument is a containerd namespace, `cri` or `system`. */
  images: readPart(([namespace = 'cri']) => proxied(['image', 'list', '--namespace', namespace], parseImages)),
} as const;

/** These settings change only with the machine configuration or a lease. */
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
  /** This lists all sockets, including listening ones. The argument `--programs` adds their processes. */
  connections: readPart((args) => proxied(['netstat', '--all', ...args], parseConnections)),
  /** Reading a file needs os:admin, but talosctl has no other source of traffic counters. */
  deviceCounters: readPart(proxied(['read', '/proc/net/dev'], wholeText(readDeviceCounters))),
} as const;

/** Hardware does not change while the user is viewing it. */
const hardwareHolds = { holdsMs: 10 * 60_000 } as const;

export const overviewParts = {
  systemInformation: readPart(
    resource('systeminformation', hardware.readSystemInformation, 'null-when-none'),
    hardwareHolds,
  ),
  /** The full name is needed because `cpus` also matches cpustats and is refused as ambiguous. */
  processors: readPart(
    resource('processors.hardware.talos.dev', hardware.readProcessors, 'null-when-none'),
    hardwareHolds,
  ),
  memoryModules: readPart(resource('memorymodules', hardware.readMemoryModules, 'null-when-none'), hardwareHolds),
  timeStatus: readPart(resource('timestatus', hardware.readTimeStatus), { holdsMs: 60_000 }),
  /** Each check makes the node query a third-party time server, so checks should be rare. */
  timeCheck: readPart(([server]) => proxied(['time', ...(server ? [`--check=${server}`] : [])], parseTimeCheck), {
    holdsMs: 5 * 60_000,
  }),
  /** Reading a file needs os:admin. */
  loadAverage: readPart(proxied(['read', '/proc/loadavg'], wholeText(hardware.readLoadAverage))),
} as const;

/** Each lookup starts talosctl once, so processes beyond this number get no parent. */
const maxParentLookups = 400;

/** talosctl's table lacks the parent, so it is read from /proc, which needs os:admin and a call per process. */
const processParents: EachPart<Parents> = {
  kind: 'each',
  of: 'processes',
  initial: { byPid: {}, all: 0 },
  begin({ byPid }, items) {
    const pids = (items as readonly Process[]).map(({ pid }) => String(pid)).slice(0, maxParentLookups);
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
  command: (args) => ['get', ...args, '-o', 'json', '--watch'],
  initial: noWatchRead,
  take: readWatch,
};

export const resourceParts = {
  resourceTypes: readPart(resource('rd', readResourceTypes)),
  /** The argument is a resource type. */
  resourceTable: readPart((args) => ({
    command: ['get', ...args],
    fan: 'sequential',
    parse: parseResourceTable,
  })),
  /** The arguments are a resource type and an ID. */
  resource: readPart((args) => ({
    command: ['get', ...args, '-o', 'yaml'],
    fan: 'sequential',
    parse: wholeText(readResourceText),
  })),
  /** The argument is a resource type. */
  resourceWatch,
} as const;

const securityParts = {
  securityState: readPart(resource('securitystate', security.readSecurity)),
  kernelProtection: readPart(resource('cmdline', security.readKernelProtection), { since: '1.11' }),
  /** Reading a file needs os:admin. */
  kernelProtectionFile: readPart(proxied(['read', '/proc/cmdline'], wholeText(security.parseKernelProtection)), {
    before: '1.11',
  }),
  encryption: readPart(resource('volumestatus', security.readEncryption, 'null-when-none'), { since: '1.8' }),
  mountEncryption: readPart(resource('mounts', security.readMountEncryption, 'null-when-none'), {
    before: '1.8',
  }),
} as const;

/** Parses the events from the `talosctl service ID` output of one node. */
const parseServiceEvents: Parser<readonly ServiceEvent[]> = (stdout, requested, answered, now) => {
  const [node] = requested;
  const events = readServiceEvents(stdout, now);
  const isUnderstood = /^EVENTS\b/m.test(stdout) ? events.length > 0 : /^ID\b/m.test(stdout);
  const hasResponse = node !== undefined && answered(node) && isUnderstood;
  return {
    values: hasResponse ? new Map([[node, events]]) : new Map(),
    unreadable: new Map(),
    unnamed: false,
    garbage: !hasResponse && stdout.trim() !== '',
  };
};

export const serviceParts = {
  serviceEvents: readPart(([id = '']) => proxied(['service', id], parseServiceEvents)),
} as const;

/** This reads the raw resources of any type. Their specs may contain secrets. */
const derivedParts = {
  derived: readPart(([type = '']) =>
    resource(
      type,
      (resources) => resources.map(({ metadata, spec }) => ({ id: String(metadata.id), spec })),
      'null-when-none',
    ),
  ),
} as const;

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

export interface WantedPart {
  readonly part: PartName;
  readonly words: readonly string[];
}

export function getPart(name: PartName): Part<unknown> {
  return parts[name];
}

export function getPartTimeout(name: PartName): { readonly timeoutMs?: number } {
  const part = getPart(name);
  return part.kind === 'read' && part.timeoutMs !== undefined ? { timeoutMs: part.timeoutMs } : {};
}

/** Returns the part's talosctl command without the target and identity flags. */
export function getPartCommand({ part, words: args }: WantedPart): readonly string[] {
  const own = getPart(part);
  return own.kind === 'stream' ? own.command(args) : own.reader(own.kind === 'each' ? ['PID'] : args).command;
}

/** The client methods that the tabs of the node screen need. */
export interface PartsClient {
  /**
   * Reads a part, whose value has the type `PartValue`.
   * @throws Error if the part is a stream
   */
  readPart(wanted: WantedPart, nodes: readonly string[], via: Via): Promise<Reading<unknown>>;
}

interface PartsClientOptions {
  read<T>(reader: Reader<T>, requested: readonly string[], via: Via): Promise<Reading<T>>;
}

/** `talosctl time` queries this server unless the machine config sets another. It ignores servers from DHCP. */
const defaultTimeServer = 'time.cloudflare.com';

export function createPartsClient({ read }: PartsClientOptions): PartsClient {
  /** Makes each node query the time server that it already uses. */
  async function checkTime(nodes: readonly string[], via: Via): Promise<Reading<unknown>> {
    const servers = await read(parts.timeServers.reader([]), nodes, via);
    const groups = Map.groupBy(servers.values.keys(), (node) => servers.values.get(node)?.[0] ?? defaultTimeServer);
    const checks = [...groups].map(([server, group]) =>
      read(parts.timeCheck.reader(server === defaultTimeServer ? [] : [server]), group, via),
    );
    return (await Promise.all(checks)).reduce<Reading<unknown>>(merge, { ...servers, values: new Map() });
  }

  return {
    async readPart({ part, words: args }, nodes, via) {
      const own = getPart(part);
      if (own.kind === 'stream') throw new Error(`${part} is a stream`);
      return part === 'timeCheck' ? checkTime(nodes, via) : read(own.reader(args), nodes, via);
    },
  };
}
