import { hourMs, minuteMs } from '../../domain/base/duration.ts';
import { diskUsageDepth } from '../../domain/tabs/files.ts';
import type { Process, ProcessParents } from '../../domain/tabs/processes.ts';
import { firstMinorWith } from '../../domain/talos/talos-features.ts';
import type { PastServiceEvent } from '../../domain/timeline/machine-history.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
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
  createYamlParser,
  type OutputParser,
  parseConnections,
  parseContainerRows,
  parseContainerStats,
  parseDisks,
  parseImages,
  parseMounts,
  parseProcesses,
  parseTimeCheck,
  toParsedOutput,
} from '../parsers.ts';
import { fileReader, mergeReadings, proxiedReader, type RequestOptions, resourceReader } from '../reading.ts';
import {
  defineReading,
  defineResources,
  type PerItemReading,
  type ReadFunction,
  type StreamReading,
  sharedOnRequest,
} from './definition.ts';

/** Disks rarely change, unlike the usage of the file systems on them. */
const maxDiskAgeMs = 5 * minuteMs;
const diskReadingOptions = { since: firstMinorWith.diskResources, maxAgeMs: maxDiskAgeMs } as const;

const eventStreamReading: StreamReading<EventsParserState> = {
  kind: 'stream',
  // Talos retains the last 1000 events of a boot, and 100 are enough to show recent activity.
  command: () => ['events', '--tail', '100'],
  initial: initialEventsParserState,
  take: parseEventsChunk,
};

/** Talos visits every file below the folder on disk, which takes minutes for a big /var. */
const usageTimeoutMs = 15 * minuteMs;
/** The scan is expensive for the machine, so it is not repeated automatically while the user browses. */
const maxUsageAgeMs = hourMs;

/**
 * Talos measures depth by counting slashes, so the entries of `/` have the same depth as `/` itself (DiskUsage in
 * internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go).
 */
const getUsageDepth = (path: string): string => String(path === '/' ? diskUsageDepth - 1 : diskUsageDepth);

/** These settings change only with the machine configuration or a DHCP lease, so they are read less often. */
const networkConfigOptions = { maxAgeMs: 60_000, endsWith: ['configuration'] } as const;

/** Hardware does not change while the user is viewing it. */
const hardwareReadingOptions = { maxAgeMs: 10 * minuteMs } as const;

const moduleReader = (type: string) =>
  resourceReader(
    type,
    (all): readonly string[] => all.map(({ metadata }) => sanitizeLine(String(metadata.id))),
    'null-when-none',
  );

/** `talosctl time` queries this server unless the machine config sets another. It ignores servers from DHCP. */
const defaultTimeServer = 'time.cloudflare.com';

const createTimeCheckReader = ([server]: readonly string[]) =>
  proxiedReader(['time', ...(server ? [`--check=${server}`] : [])], parseTimeCheck);

const timeServers = defineResources('timeservers', readTimeServers, networkConfigOptions);

/** Makes each node query the time server that it already uses. */
async function checkTime(read: ReadFunction, nodes: readonly string[], via: RequestOptions) {
  const servers = await read(timeServers.reader([]), nodes, via);
  const groups = Map.groupBy(servers.values.keys(), (node) => servers.values.get(node)?.[0] ?? defaultTimeServer);
  const checks = [...groups].map(([server, group]) =>
    read(createTimeCheckReader(server === defaultTimeServer ? [] : [server]), group, via),
  );
  return (await Promise.all(checks)).reduce(mergeReadings, { ...servers, values: new Map() });
}

/** Each lookup starts talosctl once, so processes beyond this number get no parent. */
const maxParentLookups = 400;

/** talosctl's table lacks the parent, so it is read from /proc, which needs os:admin and a call per process. */
const processParentsReading: PerItemReading<ProcessParents> = {
  kind: 'each',
  itemsReading: 'processes',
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
  reader: ([pid = '']) => fileReader(`/proc/${pid}/stat`, parseParentPid),
  put: ({ byPid, all }, pid, parent) => ({
    byPid: { ...byPid, [pid]: typeof parent === 'number' ? parent : null },
    all,
  }),
};

const resourceWatchReading: StreamReading<WatchParserState> = {
  kind: 'stream',
  command: (args) => ['get', ...args, '-o', 'json', '--watch'],
  initial: initialWatchParserState,
  take: parseWatchChunk,
};

const parseServiceEvents: OutputParser<readonly PastServiceEvent[]> = (stdout, requested, answered, now) => {
  const [node] = requested;
  const events = parseServiceEventLines(stdout, now);
  const isParsed = /^EVENTS\b/m.test(stdout) ? events.length > 0 : /^ID\b/m.test(stdout);
  const hasResponse = node !== undefined && answered(node) && isParsed;
  return toParsedOutput(hasResponse ? [[node, events]] : [], { garbage: !hasResponse && stdout.trim() !== '' });
};

export const tabReadings = {
  systemInformation: defineResources('systeminformation', hardware.readSystemInformation, hardwareReadingOptions),
  /** The full name is needed because `cpus` also matches cpustats and is refused as ambiguous. */
  processors: defineResources('processors.hardware.talos.dev', hardware.readProcessors, hardwareReadingOptions),
  memoryModules: defineResources('memorymodules', hardware.readMemoryModules, hardwareReadingOptions),
  kernelModules: defineReading(moduleReader('loadedkernelmodules'), {
    since: firstMinorWith.loadedKernelModules,
    before: firstMinorWith.kernelModuleStatuses,
  }),
  /** Also lists the modules that are built into the kernel. */
  kernelModuleStatuses: defineReading(moduleReader('kernelmodulestatuses'), {
    since: firstMinorWith.kernelModuleStatuses,
  }),
  timeStatus: defineReading(resourceReader('timestatus', hardware.readTimeStatus), { maxAgeMs: 60_000 }),
  /** Each check makes the node query a third-party time server, so checks should be rare. */
  timeCheck: defineReading(createTimeCheckReader, {
    maxAgeMs: 5 * minuteMs,
    endsWith: ['configuration'],
    readInSteps: checkTime,
  }),
  loadAverage: defineReading(fileReader('/proc/loadavg', hardware.parseLoadAverage), { isForFewNodes: true }),

  mounts: defineReading(proxiedReader(['mounts'], parseMounts), { ...sharedOnRequest, priority: 'health' }),
  disks: defineResources('disks', readDisks, diskReadingOptions),
  systemDisk: defineResources('systemdisk', readSystemDisk, diskReadingOptions),
  partitions: defineResources('discoveredvolumes', readPartitions, diskReadingOptions),
  volumes: defineResources('volumestatus', readVolumes, {
    since: firstMinorWith.diskResources,
  }),
  diskHealth: defineResources('smartstatuses', readDiskHealth, {
    since: firstMinorWith.diskHealth,
    maxAgeMs: maxDiskAgeMs,
  }),
  /** talosctl 1.9 and newer refuse this command with an error message of their own. */
  diskTable: defineReading(proxiedReader(['disks'], parseDisks), {
    before: firstMinorWith.diskResources,
    maxAgeMs: maxDiskAgeMs,
  }),

  processes: defineReading(proxiedReader(['processes'], parseProcesses), { hasCounters: true }),
  processParents: processParentsReading,

  talosContainers: defineReading(proxiedReader(['containers'], parseContainerRows)),
  talosStats: defineReading(proxiedReader(['stats'], parseContainerStats), { hasCounters: true }),
  pods: defineReading(proxiedReader(['containers', '-k'], parseContainerRows), sharedOnRequest),
  podStats: defineReading(proxiedReader(['stats', '-k'], parseContainerStats), { hasCounters: true }),
  staticPods: defineResources('staticpodstatus', readStaticPods, sharedOnRequest),

  addresses: defineResources('addresses', readAddresses),
  links: defineResources('links', readLinks),
  neighbors: defineResources('lldpneighborstatus', readNeighbors, {
    since: firstMinorWith.lldpNeighbors,
    ...networkConfigOptions,
  }),
  routes: defineResources('routes', readRoutes, networkConfigOptions),
  resolvers: defineResources('resolvers', readResolvers, networkConfigOptions),
  timeServers,
  /** This lists all sockets, including listening ones. The argument `--programs` adds their processes. */
  connections: defineReading((args) => proxiedReader(['netstat', '--all', ...args], parseConnections)),
  /** Reading a file needs os:admin, but talosctl has no other source of traffic counters. */
  deviceCounters: defineReading(fileReader('/proc/net/dev', parseDeviceCounters), {
    hasCounters: true,
    isForFewNodes: true,
  }),

  /** The ID is needed because a second resource holds the config for the next boot. This needs os:admin. */
  machineConfiguration: defineReading(
    {
      command: ['get', 'machineconfig', 'v1alpha1', '-o', 'yaml'],
      fanOut: 'sequential',
      parse: createYamlParser(parseConfigurationText),
    },
    { nodesPerCall: 50 },
  ),

  list: defineReading(([path = '/']) => proxiedReader(['list', '-l', path], parseFolderListing)),
  usage: defineReading(([path = '/']) => proxiedReader(['usage', '-d', getUsageDepth(path), path], parseDiskUsage), {
    maxAgeMs: maxUsageAgeMs,
    timeoutMs: usageTimeoutMs,
  }),

  /** The argument is a containerd namespace, `cri` or `system`. */
  images: defineReading(([namespace = 'cri']) =>
    proxiedReader(['image', 'list', '--namespace', namespace], parseImages),
  ),

  /** A healthy node has no diagnostics. */
  diagnostics: defineResources('diagnostics', readDiagnostics, {
    since: firstMinorWith.diagnostics,
  }),

  resourceTypes: defineReading(resourceReader('rd', readResourceTypes)),
  /** The argument is a resource type. */
  resourceTable: defineReading((args) => ({
    command: ['get', ...args],
    fanOut: 'sequential',
    parse: parseResourceTable,
  })),
  /** The arguments are a resource type and an ID. */
  resource: defineReading((args) => ({
    command: ['get', ...args, '-o', 'yaml'],
    fanOut: 'sequential',
    parse: createYamlParser(parseResourceText),
  })),
  /** The argument is a resource type. */
  resourceWatch: resourceWatchReading,

  events: eventStreamReading,

  securityState: defineReading(resourceReader('securitystate', security.readFullSecurityState)),
  kernelProtection: defineReading(resourceReader('cmdline', security.readKernelProtection), {
    since: firstMinorWith.cmdlineResource,
  }),
  kernelProtectionFile: defineReading(fileReader('/proc/cmdline', security.parseKernelProtection), {
    before: firstMinorWith.cmdlineResource,
  }),
  encryption: defineResources('volumestatus', security.readVolumeEncryption, {
    since: firstMinorWith.diskResources,
  }),
  mountEncryption: defineResources('mounts', security.readMountEncryption, {
    before: firstMinorWith.diskResources,
  }),

  serviceEvents: defineReading(([id = '']) => proxiedReader(['service', id], parseServiceEvents)),

  /** The raw resources of any type. Their specs may contain secrets. */
  derived: defineReading(([type = '']) =>
    resourceReader(
      type,
      (resources) => resources.map(({ metadata, spec }) => ({ id: String(metadata.id), spec })),
      'null-when-none',
    ),
  ),
} as const;
