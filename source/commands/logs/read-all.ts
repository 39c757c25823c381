import pLimit from 'p-limit';
import { toCanonicalHost } from '../../domain/base/address.ts';
import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import { isNoLogMessage } from '../../state/logs/log-interruptions.ts';
import { splitResponseByNode } from '../../talosctl/attribute-response.ts';
import { type ClassifiedFailure, parseErrorReport } from '../../talosctl/failures.ts';
import type { NodeFailure, Reading, RequestOptions } from '../../talosctl/reading.ts';
import {
  createGroupIdleTimer,
  createLogCapture,
  type LogCapture,
  type LogProcessResult,
  type LogReadResult,
  type ReadLogOptions,
  readLog,
  runLogProcess,
} from './read-log.ts';

interface GroupReadResult {
  readonly done: readonly LogReadResult[];
  /** These logs may be incomplete, so each must be read again on its own. */
  readonly open: readonly LogCapture[];
}

/** The logs that one process read, grouped by outcome. If a log is in no field, its outcome is not known yet. */
interface GroupOutcome {
  readonly whole: readonly LogCapture[];
  /** The process reported an error for these logs, naming either the node or the dialled address. */
  readonly failed: readonly LogCapture[];
  /** The nodes of these captures have no such log. */
  readonly absent: ReadonlyMap<LogCapture, NodeFailure>;
}

/**
 * Talos reports "was not registered" without naming the node (recorded: healthy/logs-nosuch). The errors are attributed
 * to the nodes that printed nothing, if there are as many such nodes as errors.
 */
function findMissingLogs(
  others: readonly LogCapture[],
  anonymous: readonly ClassifiedFailure[],
): ReadonlyMap<LogCapture, NodeFailure> | null {
  const silent = others.filter((capture) => !capture.track().hasLines);
  const [first] = anonymous;
  if (!first || anonymous.length !== silent.length) return null;
  if (!anonymous.every(({ message }) => isNoLogMessage(message))) return null;
  const { kind, message, hint } = first;
  return new Map(silent.map((capture) => [capture, { kind, message, hint, connection: false, isFromNode: true }]));
}

function classifyGroup(captures: readonly LogCapture[], endpoint: string, { end }: LogProcessResult): GroupOutcome {
  const { byNode, unnamed, endpointCandidates } = parseErrorReport(end.stderr);
  const none: GroupOutcome = { whole: [], failed: [], absent: new Map() };
  // If the endpoint itself was unreachable, nothing is known about any node, even if the endpoint is one of them.
  if (endpointCandidates.some(({ dialled }) => dialled === toCanonicalHost(endpoint))) return none;
  const hosts = new Set(captures.map(({ source }) => toCanonicalHost(source.address)));
  const dialled = new Set(unnamed.map((failure) => failure.dialled));
  const isFailed = ({ source: { address } }: LogCapture): boolean =>
    byNode.has(address) || dialled.has(toCanonicalHost(address));
  const failed = captures.filter(isFailed);
  const others = captures.filter((capture) => !isFailed(capture));
  const isExitExplained = end.exitCode === 0 || byNode.size + unnamed.length > 0;
  if (end.failure || end.exitCode === null || !isExitExplained) return { ...none, failed };
  const anonymous = unnamed.filter((failure) => !hosts.has(failure.dialled ?? ''));
  if (end.exitCode === 0 || anonymous.length === 0) return { whole: others, failed, absent: new Map() };
  const absent = findMissingLogs(others, anonymous);
  if (absent === null) return { ...none, failed };
  return { whole: others.filter((capture) => !absent.has(capture)), failed, absent };
}

/** Reads the same log from several nodes with one process, and tries the next endpoint if one fails. */
async function readLogGroup(captures: readonly LogCapture[], options: ReadLogOptions): Promise<GroupReadResult> {
  const nodes = captures.map(({ source }) => source.address);
  let outcome: GroupOutcome = { whole: [], failed: [], absent: new Map() };

  async function read(_: string, { endpoint }: RequestOptions): Promise<Reading<true>> {
    const run = await runLogProcess(captures, endpoint, createGroupIdleTimer, options);
    outcome = classifyGroup(captures, endpoint, run);
    const values = new Map<string, true>(outcome.whole.map(({ source }) => [source.address, true]));
    const parse = () => ({ values, unreadable: new Map(), unnamed: false, garbage: false });
    const response = { ...run.end, stdout: '' };
    const { reading } = splitResponseByNode(response, nodes, endpoint, { fanOut: 'proxied', parse }, Date.now());
    // If any lines arrived, the endpoint works, so the logs that failed are read individually.
    const hasLines = captures.some((capture) => capture.track().hasLines);
    return hasLines ? { ...reading, endpointFailure: null, endpointAnswered: true } : reading;
  }

  const { errors, endpointFailure } = await options.cluster.channel.request(nodes[0] ?? '', read);
  const isEndpointDown = endpointFailure?.certain === true;
  const toLogReading = (capture: LogCapture): LogReadResult | null => {
    const { source } = capture;
    if (!isEndpointDown && outcome.whole.includes(capture)) return { source, failure: null };
    const isKnown = isEndpointDown || outcome.failed.includes(capture);
    const failure = isKnown ? errors.get(source.address) : outcome.absent.get(capture);
    return failure ? { source, failure } : null;
  };
  const readings = captures.map((capture) => ({ taking: capture, reading: toLogReading(capture) }));
  return {
    done: readings.flatMap(({ reading }) => reading ?? []),
    open: readings.flatMap(({ taking: capture, reading }) => (reading === null ? [capture] : [])),
  };
}

const maxConcurrentProcesses = 8;
/** Nodes share a process only if there are more of them than `maxConcurrentProcesses`. */
const maxNodesPerProcess = 25;

/** A container is on one node, and events never end, so only the logs of services and of the kernel can share a process. */
function groupSourcesByProcess(sources: readonly LogSource[]): readonly (readonly LogSource[])[] {
  const alike = Map.groupBy(sources, (source) =>
    source.kind === 'service' || source.kind === 'kernel' ? `${source.kind} ${source.name}` : getLogSourceKey(source),
  );
  return [...alike.values()].flatMap((group) => {
    if (group.length <= maxConcurrentProcesses) return group.map((source) => [source]);
    const count = Math.ceil(group.length / maxNodesPerProcess);
    const size = Math.ceil(group.length / count);
    return Array.from({ length: count }, (_, index) => group.slice(index * size, (index + 1) * size));
  });
}

/** Reads each log once into the archive. The results are in the order of `sources`. */
export async function readAllLogs(
  sources: readonly LogSource[],
  options: ReadLogOptions,
): Promise<readonly LogReadResult[]> {
  const limit = pLimit(maxConcurrentProcesses);
  // The order in which the logs are opened breaks ties between equal timestamps.
  for (const source of sources) options.archive.open(source);

  async function readSome(group: readonly LogSource[]): Promise<readonly LogReadResult[]> {
    const [first] = group;
    if (first && group.length === 1) return [await limit(() => readLog(first, options))];
    const captures = group.map((source) => createLogCapture(source, options));
    const { done, open } = await limit(() => readLogGroup(captures, options));
    if (options.signal.aborted) return done;
    return [
      ...done,
      ...(await Promise.all(open.map((capture) => limit(() => readLog(capture.source, options, capture))))),
    ];
  }

  const readings = (await Promise.all(groupSourcesByProcess(sources).map(readSome))).flat();
  const byKey = new Map(readings.map((reading) => [getLogSourceKey(reading.source), reading]));
  return sources.flatMap((source) => byKey.get(getLogSourceKey(source)) ?? []);
}
