import type { DerivedValuesByPath } from '../domain/apply/derived.ts';
import { collectDerivedValues } from '../domain/apply/derived-values.ts';
import type { EtcdMember } from '../domain/etcd.ts';
import type { DiscoveryMember } from '../domain/kubernetes-nodes.ts';
import type { FactName, FactValues } from '../domain/node.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type ActionClient, createActionClient } from './action-client.ts';
import { splitResponseByNode } from './attribute-response.ts';
import { type ConfigurationClient, createConfigurationClient } from './configuration-client.ts';
import type { KeptResponses } from './kept-responses.ts';
import { createKeptResponses, isResponseKept } from './kept-responses.ts';
import { readKubeletVersion } from './kubelet-version.ts';
import type { ContainerLogSource } from './parse/containers.ts';
import type { ResourceReader } from './parse/resources.ts';
import * as resources from './parse/resources.ts';
import * as parsers from './parsers.ts';
import { withNamespaceFlagSupport } from './program-version.ts';
import { createReadPace, type ReadPace } from './read-pace.ts';
import { createReadQueue } from './read-queue.ts';
import {
  mergeReadings,
  proxiedReader,
  type Reader,
  type Reading,
  type RequestOptions,
  resourceReader,
} from './reading.ts';
import { createRunClient, type RunClient } from './run-client.ts';
import type { CallResult, StreamCall, StreamResult, TalosctlRunner } from './runner.ts';
import { createSurveyClient, type SurveyClient } from './survey-client.ts';
import { createPartsClient, type PartsClient } from './tabs/parts.ts';

/** Reads all values from `get TYPE -o json`, without secrets. */
const createDerivedReader =
  (type: string): ResourceReader<DerivedValuesByPath> =>
  (resources) => {
    const printed = resources.map(({ metadata, spec }) => ({ id: String(metadata.id), spec }));
    const values = [...collectDerivedValues(type, printed)];
    return new Map(values.map(([key, text]) => [sanitizeLine(key), sanitizeLine(text)]));
  };

/** This part of the client reads the resources that Talos derives from a node's configuration. */
interface DerivedResourcesClient {
  /**
   * Makes one call for each of the `listAffectedResourceTypes`. Types that this Talos lacks, or that the role may not read, are left
   * out.
   */
  readDerived(
    types: readonly string[],
    address: string,
    via: RequestOptions,
  ): Promise<DerivedValuesByPath | { readonly problem: string }>;
}

function createDerivedClient(
  read: <T>(reader: Reader<T>, targets: readonly string[], via: RequestOptions) => Promise<Reading<T>>,
): DerivedResourcesClient {
  async function readType(type: string, address: string, via: RequestOptions): Promise<DerivedValuesByPath | string> {
    const reading = await read(resourceReader(type, createDerivedReader(type), 'null-when-none'), [address], via);
    const values = reading.values.get(address);
    if (values) return values;
    const failure = reading.errors.get(address) ?? reading.endpointFailure;
    if (failure?.kind === 'unimplemented' || failure?.kind === 'permission') return new Map();
    return failure?.message ?? 'no response';
  }

  return {
    async readDerived(types, address, via) {
      const values: [string, string][] = [];
      // The types are read in sequence, because there may be many and a dead node should time out only once.
      for (const type of types) {
        const result = await readType(type, address, via);
        if (typeof result === 'string') return { problem: result };
        values.push(...result);
      }
      return new Map(values);
    },
  };
}

/** In 1.14, `version --json` names no node. Plain `version` does, but has fewer details. */
const versionByNodeReader = proxiedReader(['version'], parsers.parseVersionTextByNode);

/** This maps each fact to the command that reads it (docs/dev/talos.md, "Reading"). */
const factReaders: { readonly [K in FactName]: Reader<FactValues[K]> } = {
  machineStatus: resourceReader('machinestatus', resources.readMachineStatus),
  version: { ...proxiedReader(['version', '--json'], parsers.parseVersion), groupingReader: versionByNodeReader },
  machineType: resourceReader('machinetype', resources.readMachineType),
  hostname: resourceReader('hostname', resources.readHostname),
  identity: resourceReader('identity', resources.readNodeId),
  services: proxiedReader(['service'], parsers.parseServices),
  kubernetesVersion: resourceReader('kubeletspec', resources.readKubernetesVersion),
  kubernetes: resourceReader('nodestatus', resources.readKubernetesNode, 'null-when-none'),
  extensions: resourceReader('extensions', resources.readExtensions, 'null-when-none'),
  etcdMemberId: resourceReader('etcdmember', resources.readEtcdMemberId, 'null-when-none'),
  etcdStatus: proxiedReader(['etcd', 'status'], parsers.parseEtcdStatus),
  cpu: resourceReader('cpustat', resources.readCpu),
  memory: proxiedReader(['memory'], parsers.parseMemory),
};

/** Returns how talosctl reads this fact from several nodes, which decides how many go into one call. */
export function getFactFanOutMode(fact: FactName): 'proxied' | 'sequential' {
  return factReaders[fact].fanOut;
}

const membersReader = resourceReader('members', resources.readMembers, 'null-when-none');
const etcdMembersReader = proxiedReader(['etcd', 'members'], parsers.parseEtcdMembers);
const containersReader = proxiedReader(['containers', '-k'], parsers.parseContainerLogSources);
const clusterNameReader = resourceReader('info', resources.readClusterName);

/** Provides typed reads. They never reject for talosctl or cluster errors, which are part of the result. */
export interface TalosClient
  extends SurveyClient,
    RunClient,
    ActionClient,
    PartsClient,
    ConfigurationClient,
    DerivedResourcesClient {
  readonly pace: ReadPace;
  readonly setBoot: KeptResponses['setBoot'];
  readFact<K extends FactName>(fact: K, nodes: readonly string[], via: RequestOptions): Promise<Reading<FactValues[K]>>;
  /** These cluster-wide lists are read from one node, because every node reports the same. */
  readMembers(node: string, via: RequestOptions): Promise<Reading<readonly DiscoveryMember[]>>;
  readEtcdMembers(node: string, via: RequestOptions): Promise<Reading<readonly EtcdMember[]>>;
  readClusterName(node: string, via: RequestOptions): Promise<Reading<string>>;
  /** Reads a node's Kubernetes containers, both running and exited. */
  readContainers(node: string, via: RequestOptions): Promise<Reading<readonly ContainerLogSource[]>>;
  /** Follows a stream (`events`, `logs -f`, `health`) until it ends or is aborted. */
  follow(stream: StreamCall): Promise<StreamResult>;
}

const readEachSeparately = async <T>(
  nodes: readonly string[],
  read: (node: string) => Promise<Reading<T>>,
): Promise<Reading<T>> => (await Promise.all(nodes.map((node) => read(node)))).reduce(mergeReadings);

/** A call that is refused before it starts, e.g. for an invalid address, becomes an ordinary failure. */
function toRefusedResponse(error: unknown): CallResult {
  if (!(error instanceof AppError)) throw error;
  return { stdout: '', stderr: '', exitCode: null, durationMs: 0, failure: error.toFailure() };
}

interface TalosClientOptions {
  readonly programVersion?: () => string | undefined;
  /** No read times out sooner (`poll.probeTimeout`). */
  readonly minTimeoutMs?: number;
}

/** A cluster should have only one client, because each has its own queue. */
export function createTalosClient(
  baseRunner: TalosctlRunner,
  { programVersion, minTimeoutMs = 0 }: TalosClientOptions = {},
): TalosClient {
  const pace = createReadPace(minTimeoutMs);
  const runner = createReadQueue(withNamespaceFlagSupport(baseRunner, programVersion), pace);

  const kept = createKeptResponses();

  async function read<T>(reader: Reader<T>, targets: readonly string[], via: RequestOptions): Promise<Reading<T>> {
    const known = kept.find(reader, targets, via);
    // The queue would hand out a response from before a reboot.
    const options = via.maxAgeMs && isResponseKept(reader.command) ? { ...via, maxAgeMs: 0 } : via;
    if (!known) return request(reader, targets, options);
    const others = targets.filter((node) => !known.values.has(node));
    return others.length === 0 ? known : mergeReadings(known, await request(reader, others, options));
  }

  async function request<T>(reader: Reader<T>, targets: readonly string[], via: RequestOptions): Promise<Reading<T>> {
    const keep = kept.expect(reader.command, targets, via.endpoint);
    const response = await runner.run({ command: reader.command, nodes: targets, ...via }).catch(toRefusedResponse);
    keep(response);
    const { reading, unnamed, skipped } = splitResponseByNode(response, targets, via.endpoint, reader, Date.now());
    if (reading.endpointFailure || targets.length < 2) return reading;
    if (unnamed) return readApart(reader, targets, via);
    if (skipped.length === 0) return reading;
    const errors = new Map([...reading.errors].filter(([node]) => !skipped.includes(node)));
    return mergeReadings({ ...reading, errors }, await read(reader, skipped, via));
  }

  /** Splits a read whose output names no node. Only nodes known to have the same value are still read together. */
  async function readApart<T>(reader: Reader<T>, targets: readonly string[], via: RequestOptions): Promise<Reading<T>> {
    const readEach = (nodes: readonly string[]): Promise<Reading<T>> =>
      readEachSeparately(nodes, (node) => read(reader, [node], via));
    if (!reader.groupingReader) return readEach(targets);
    const { values, ...common } = await read(reader.groupingReader, targets, via);
    const groups = [...Map.groupBy(values, ([, value]) => value).values()].map((group) => group.map(([node]) => node));
    const readings = groups.map((nodes) =>
      nodes.length === targets.length ? readEach(nodes) : read(reader, nodes, via),
    );
    return (await Promise.all(readings)).reduce<Reading<T>>(mergeReadings, { ...common, values: new Map() });
  }

  return {
    pace,
    setBoot: kept.setBoot,
    readFact: (fact, nodes, via) =>
      fact === 'kubernetesVersion'
        ? (readKubeletVersion(read, nodes, via) as Promise<Reading<FactValues[typeof fact]>>)
        : read(factReaders[fact], nodes, via),
    readMembers: (node, via) => read(membersReader, [node], via),
    readEtcdMembers: (node, via) => read(etcdMembersReader, [node], via),
    readClusterName: (node, via) => read(clusterNameReader, [node], via),
    readContainers: (node, via) => read(containersReader, [node], via),
    ...createSurveyClient({ runner, read, readIndividually: readEachSeparately, refusal: toRefusedResponse }),
    ...createRunClient({ runner, read, refusal: toRefusedResponse }),
    ...createActionClient({ runner, refusal: toRefusedResponse }),
    ...createPartsClient({ read }),
    ...createConfigurationClient({ runner, read, refusal: toRefusedResponse }),
    ...createDerivedClient(read),
    follow: (stream) =>
      runner.follow(stream).catch((error: unknown) => {
        const { stdout: _, ...end } = toRefusedResponse(error);
        return end;
      }),
  };
}
