import { hourMs, minuteMs } from '../../domain/duration.ts';
import { diskUsageDepth } from '../../domain/tabs/files.ts';
import type { Process, ProcessParents } from '../../domain/tabs/processes.ts';
import { firstMinorWith } from '../../domain/talos-features.ts';
import type { PastServiceEvent } from '../../domain/timeline/machine-history.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { meterParts } from '../meters/meter-parts.ts';
import {
  initialWatchParserState,
  parseResourceTable,
  parseResourceText,
  parseWatchChunk,
  readResourceTypes,
  type WatchParserState,
} from '../parse/any-resource.ts';
import { parseConfigurationText } from '../parse/configuration-text.ts';
import { readStaticPods } from '../parse/containers.ts';
import { readDiskHealth, readDisks, readPartitions, readSystemDisk, readVolumes } from '../parse/disks.ts';
import { type EventsParserState, initialEventsParserState, parseEventsChunk } from '../parse/events.ts';
import { parseDiskUsage, parseFolderListing } from '../parse/files.ts';
import * as hardware from '../parse/hardware.ts';
import {
  parseDeviceCounters,
  readAddresses,
  readLinks,
  readNeighbors,
  readResolvers,
  readRoutes,
  readTimeServers,
} from '../parse/network.ts';
import { parseParentPid } from '../parse/processes.ts';
import { readDiagnostics } from '../parse/resources.ts';
import * as security from '../parse/security.ts';
import { parseServiceEventLines } from '../parse/services.ts';
import {
  createTextParser,
  type OutputParser,
  parseConnections,
  parseContainerRows,
  parseContainerStats,
  parseDisks,
  parseImages,
  parseMounts,
  parseProcesses,
  parseTimeCheck,
} from '../parsers.ts';
import {
  mergeReadings,
  proxiedReader,
  type Reader,
  type Reading,
  type RequestOptions,
  resourceReader,
} from '../reading.ts';
import { doctorParts } from './doctor-parts.ts';
import { type PerItemPart, polledPart, type StreamPart, type TabPart } from './part.ts';

const configurationParts = {
  /** The ID is needed because a second resource holds the config for the next boot. This needs os:admin. */
  machineConfiguration: polledPart(
    proxiedReader(['get', 'machineconfig', 'v1alpha1', '-o', 'yaml'], createTextParser(parseConfigurationText)),
  ),
} as const;

const containerParts = {
  talosContainers: polledPart(proxiedReader(['containers'], parseContainerRows)),
  talosStats: polledPart(proxiedReader(['stats'], parseContainerStats)),
  pods: polledPart(proxiedReader(['containers', '-k'], parseContainerRows)),
  podStats: polledPart(proxiedReader(['stats', '-k'], parseContainerStats)),
  staticPods: polledPart(resourceReader('staticpodstatus', readStaticPods, 'null-when-none')),
} as const;

const diagnosticParts = {
  /** A healthy node has no diagnostics. */
  diagnostics: polledPart(resourceReader('diagnostics', readDiagnostics, 'null-when-none'), {
    since: firstMinorWith.diagnostics,
  }),
} as const;

/** Disks rarely change, unlike the usage of the file systems on them. */
const maxDiskAgeMs = 5 * minuteMs;
const diskPartOptions = { since: firstMinorWith.diskResources, maxAgeMs: maxDiskAgeMs } as const;

export const diskParts = {
  mounts: polledPart(proxiedReader(['mounts'], parseMounts)),
  disks: polledPart(resourceReader('disks', readDisks, 'null-when-none'), diskPartOptions),
  systemDisk: polledPart(resourceReader('systemdisk', readSystemDisk, 'null-when-none'), diskPartOptions),
  partitions: polledPart(resourceReader('discoveredvolumes', readPartitions, 'null-when-none'), diskPartOptions),
  volumes: polledPart(resourceReader('volumestatus', readVolumes, 'null-when-none'), {
    since: firstMinorWith.diskResources,
  }),
  diskHealth: polledPart(resourceReader('smartstatuses', readDiskHealth, 'null-when-none'), {
    since: firstMinorWith.diskHealth,
    maxAgeMs: maxDiskAgeMs,
  }),
  /** talosctl 1.9 and newer refuse this command with an error message of their own. */
  diskTable: polledPart(proxiedReader(['disks'], parseDisks), {
    before: firstMinorWith.diskResources,
    maxAgeMs: maxDiskAgeMs,
  }),
} as const;

const eventStreamPart: StreamPart<EventsParserState> = {
  kind: 'stream',
  // Talos retains the last 1000 events of a boot, and 100 are enough to show recent activity.
  command: () => ['events', '--tail', '100'],
  initial: initialEventsParserState,
  take: parseEventsChunk,
};

const eventParts = { events: eventStreamPart } as const;

/** Talos visits every file below the folder on disk, which takes minutes for a big /var. */
const usageTimeoutMs = 15 * minuteMs;
/** The scan is expensive for the machine, so it is not repeated automatically while the user browses. */
const maxUsageAgeMs = hourMs;

/**
 * Talos measures depth by counting slashes, so the entries of `/` have the same depth as `/` itself (DiskUsage in
 * internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go).
 */
const getUsageDepth = (path: string): string => String(path === '/' ? diskUsageDepth - 1 : diskUsageDepth);

const fileParts = {
  list: polledPart(([path = '/']) => proxiedReader(['list', '-l', path], parseFolderListing)),
  usage: polledPart(([path = '/']) => proxiedReader(['usage', '-d', getUsageDepth(path), path], parseDiskUsage), {
    maxAgeMs: maxUsageAgeMs,
    timeoutMs: usageTimeoutMs,
  }),
} as const;

const imageParts = {
  /** The argument is a containerd namespace, `cri` or `system`. */
  images: polledPart(([namespace = 'cri']) => proxiedReader(['image', 'list', '--namespace', namespace], parseImages)),
} as const;

/** These settings change only with the machine configuration or a DHCP lease, so they are read less often. */
const networkConfigOptions = { maxAgeMs: 60_000 } as const;

export const networkParts = {
  addresses: polledPart(resourceReader('addresses', readAddresses, 'null-when-none')),
  links: polledPart(resourceReader('links', readLinks, 'null-when-none')),
  neighbors: polledPart(resourceReader('lldpneighborstatus', readNeighbors, 'null-when-none'), {
    since: firstMinorWith.lldpNeighbors,
    ...networkConfigOptions,
  }),
  routes: polledPart(resourceReader('routes', readRoutes, 'null-when-none'), networkConfigOptions),
  resolvers: polledPart(resourceReader('resolvers', readResolvers, 'null-when-none'), networkConfigOptions),
  timeServers: polledPart(resourceReader('timeservers', readTimeServers, 'null-when-none'), networkConfigOptions),
  /** This lists all sockets, including listening ones. The argument `--programs` adds their processes. */
  connections: polledPart((args) => proxiedReader(['netstat', '--all', ...args], parseConnections)),
  /** Reading a file needs os:admin, but talosctl has no other source of traffic counters. */
  deviceCounters: polledPart(proxiedReader(['read', '/proc/net/dev'], createTextParser(parseDeviceCounters))),
} as const;

/** Hardware does not change while the user is viewing it. */
const hardwarePartOptions = { maxAgeMs: 10 * minuteMs } as const;

const moduleReader = (type: string) =>
  resourceReader(
    type,
    (all): readonly string[] => all.map(({ metadata }) => sanitizeLine(String(metadata.id))),
    'null-when-none',
  );

export const overviewParts = {
  systemInformation: polledPart(
    resourceReader('systeminformation', hardware.readSystemInformation, 'null-when-none'),
    hardwarePartOptions,
  ),
  /** The full name is needed because `cpus` also matches cpustats and is refused as ambiguous. */
  processors: polledPart(
    resourceReader('processors.hardware.talos.dev', hardware.readProcessors, 'null-when-none'),
    hardwarePartOptions,
  ),
  memoryModules: polledPart(
    resourceReader('memorymodules', hardware.readMemoryModules, 'null-when-none'),
    hardwarePartOptions,
  ),
  kernelModules: polledPart(moduleReader('loadedkernelmodules'), {
    since: firstMinorWith.loadedKernelModules,
    before: firstMinorWith.kernelModuleStatuses,
  }),
  /** Also lists the modules that are built into the kernel. */
  kernelModuleStatuses: polledPart(moduleReader('kernelmodulestatuses'), {
    since: firstMinorWith.kernelModuleStatuses,
  }),
  timeStatus: polledPart(resourceReader('timestatus', hardware.readTimeStatus), { maxAgeMs: 60_000 }),
  /** Each check makes the node query a third-party time server, so checks should be rare. */
  timeCheck: polledPart(
    ([server]) => proxiedReader(['time', ...(server ? [`--check=${server}`] : [])], parseTimeCheck),
    {
      maxAgeMs: 5 * minuteMs,
    },
  ),
  /** Reading a file needs os:admin. */
  loadAverage: polledPart(proxiedReader(['read', '/proc/loadavg'], createTextParser(hardware.parseLoadAverage))),
} as const;

/** Each lookup starts talosctl once, so processes beyond this number get no parent. */
const maxParentLookups = 400;

/** talosctl's table lacks the parent, so it is read from /proc, which needs os:admin and a call per process. */
const processParentsPart: PerItemPart<ProcessParents> = {
  kind: 'each',
  itemsPart: 'processes',
  initial: { byPid: {}, all: 0 },
  begin({ byPid }, items) {
    const pids = (items as readonly Process[]).map(({ pid }) => String(pid)).slice(0, maxParentLookups);
    const retained = pids.flatMap((pid) => {
      const parent = byPid[pid];
      return parent === undefined ? [] : [[pid, parent] as const];
    });
    const missing = pids.filter((pid) => byPid[pid] === undefined);
    return { value: { byPid: Object.fromEntries(retained), all: pids.length }, missing };
  },
  reader: ([pid = '']) => proxiedReader(['read', `/proc/${pid}/stat`], createTextParser(parseParentPid)),
  put: ({ byPid, all }, pid, parent) => ({
    byPid: { ...byPid, [pid]: typeof parent === 'number' ? parent : null },
    all,
  }),
};

const processParts = {
  processes: polledPart(proxiedReader(['processes'], parseProcesses)),
  processParents: processParentsPart,
} as const;

const resourceWatchPart: StreamPart<WatchParserState> = {
  kind: 'stream',
  command: (args) => ['get', ...args, '-o', 'json', '--watch'],
  initial: initialWatchParserState,
  take: parseWatchChunk,
};

export const resourceParts = {
  resourceTypes: polledPart(resourceReader('rd', readResourceTypes)),
  /** The argument is a resource type. */
  resourceTable: polledPart((args) => ({ command: ['get', ...args], fanOut: 'sequential', parse: parseResourceTable })),
  /** The arguments are a resource type and an ID. */
  resource: polledPart((args) => ({
    command: ['get', ...args, '-o', 'yaml'],
    fanOut: 'sequential',
    parse: createTextParser(parseResourceText),
  })),
  /** The argument is a resource type. */
  resourceWatch: resourceWatchPart,
} as const;

const securityParts = {
  securityState: polledPart(resourceReader('securitystate', security.readFullSecurityState)),
  kernelProtection: polledPart(resourceReader('cmdline', security.readKernelProtection), {
    since: firstMinorWith.cmdlineResource,
  }),
  /** Reading a file needs os:admin. */
  kernelProtectionFile: polledPart(
    proxiedReader(['read', '/proc/cmdline'], createTextParser(security.parseKernelProtection)),
    {
      before: firstMinorWith.cmdlineResource,
    },
  ),
  encryption: polledPart(resourceReader('volumestatus', security.readVolumeEncryption, 'null-when-none'), {
    since: firstMinorWith.diskResources,
  }),
  mountEncryption: polledPart(resourceReader('mounts', security.readMountEncryption, 'null-when-none'), {
    before: firstMinorWith.diskResources,
  }),
} as const;

const parseServiceEvents: OutputParser<readonly PastServiceEvent[]> = (stdout, requested, answered, now) => {
  const [node] = requested;
  const events = parseServiceEventLines(stdout, now);
  const isParsed = /^EVENTS\b/m.test(stdout) ? events.length > 0 : /^ID\b/m.test(stdout);
  const hasResponse = node !== undefined && answered(node) && isParsed;
  return {
    values: hasResponse ? new Map([[node, events]]) : new Map(),
    unreadable: new Map(),
    unnamed: false,
    garbage: !hasResponse && stdout.trim() !== '',
  };
};

export const serviceParts = {
  serviceEvents: polledPart(([id = '']) => proxiedReader(['service', id], parseServiceEvents)),
} as const;

/** This reads the raw resources of any type. Their specs may contain secrets. */
const derivedParts = {
  derived: polledPart(([type = '']) =>
    resourceReader(
      type,
      (resources) => resources.map(({ metadata, spec }) => ({ id: String(metadata.id), spec })),
      'null-when-none',
    ),
  ),
} as const;

export const partsByName = {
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

export type PartName = keyof typeof partsByName;
export type PartValue<K extends PartName> = (typeof partsByName)[K] extends TabPart<infer T> ? T : never;

export interface PartRequest {
  readonly part: PartName;
  readonly args: readonly string[];
}

export function getPart(name: PartName): TabPart<unknown> {
  return partsByName[name];
}

export function getPartTimeout(name: PartName): { readonly timeoutMs?: number } {
  const part = getPart(name);
  return part.kind === 'read' && part.timeoutMs !== undefined ? { timeoutMs: part.timeoutMs } : {};
}

/** Returns the part's talosctl command without the target and identity flags. */
export function getPartCommand({ part, args }: PartRequest): readonly string[] {
  const definition = getPart(part);
  return definition.kind === 'stream'
    ? definition.command(args)
    : definition.reader(definition.kind === 'each' ? ['PID'] : args).command;
}

export interface PartsClient {
  /**
   * Reads a part, whose value has the type `PartValue`.
   * @throws Error if the part is a stream
   */
  readPart(request: PartRequest, nodes: readonly string[], via: RequestOptions): Promise<Reading<unknown>>;
}

interface PartsClientOptions {
  read<T>(reader: Reader<T>, requested: readonly string[], via: RequestOptions): Promise<Reading<T>>;
}

/** `talosctl time` queries this server unless the machine config sets another. It ignores servers from DHCP. */
const defaultTimeServer = 'time.cloudflare.com';

export function createPartsClient({ read }: PartsClientOptions): PartsClient {
  /** Makes each node query the time server that it already uses. */
  async function checkTime(nodes: readonly string[], via: RequestOptions): Promise<Reading<unknown>> {
    const servers = await read(partsByName.timeServers.reader([]), nodes, via);
    const groups = Map.groupBy(servers.values.keys(), (node) => servers.values.get(node)?.[0] ?? defaultTimeServer);
    const checks = [...groups].map(([server, group]) =>
      read(partsByName.timeCheck.reader(server === defaultTimeServer ? [] : [server]), group, via),
    );
    return (await Promise.all(checks)).reduce<Reading<unknown>>(mergeReadings, { ...servers, values: new Map() });
  }

  return {
    async readPart({ part, args }, nodes, via) {
      const definition = getPart(part);
      if (definition.kind === 'stream') throw new Error(`${part} is a stream`);
      return part === 'timeCheck' ? checkTime(nodes, via) : read(definition.reader(args), nodes, via);
    },
  };
}
