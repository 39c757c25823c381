import type { Settings } from '../../config/settings.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { createLogArchive } from '../../domain/logs/archive.ts';
import { loadRegexEngine } from '../../domain/logs/regex.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { startEngine } from '../../program/engine.ts';
import { offerLogins } from '../../program/jump/log-in.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openTerminalOutput } from '../../terminal/output.ts';
import { watchHangup } from '../../terminal/restore.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { loadCommandSetup, printWarning } from '../shared/print.ts';
import { type LogsConnection, openLogsConnection } from './cluster.ts';
import type { LogsRequest } from './command.ts';
import { describeLogFailures, listFailedReadings } from './failures.ts';
import { printFollowedLogs } from './follow.ts';
import { createLogLineFormatter, type LogLineFormatter, type LogOutputStyle } from './format.ts';
import { countLinesWithoutLevel, createLogMerger, type LogMergerOptions } from './merger.ts';
import { type LogTargetNode, readServiceLogNames, resolveLogNodes } from './nodes.ts';
import { createPatternPrinter } from './patterns.ts';
import { createLogOutput, createLogPrinter, type LogOutput, type LogPrinter } from './printer.ts';
import { isTailFiltered, type LogsQuery, parseLogsQuery, shouldHideApiRequests } from './query.ts';
import { readAllLogs } from './read-all.ts';
import { noLogChosenError, resolveLogSources } from './sources.ts';

// - A line without a time follows the line before it and has its level. A log without any times is ordered by when it
//   was read.
// - `-k` matches a container's whole ID, otherwise its start, otherwise any part of a running container's ID.
//   `kube-apiserver`, `kube-controller-manager` and `kube-scheduler` also work with `-s`.
// - A reader that stops early (`| head`) is not an error, nor is a service that some nodes do not have.

/** The size of the buffer for lines waiting to be printed. With `--follow`, new lines are also compared with it. */
const bufferMegabytesByMode = { once: 256, follow: 64 } as const;
const bytesPerMegabyte = 1_000_000;

interface LogPrintContext {
  readonly wanted: LogsQuery;
  readonly nodes: readonly LogTargetNode[];
  readonly sources: readonly LogSource[];
  readonly nodeNames: (address: string) => string;
  readonly format: LogLineFormatter;
  readonly style: LogOutputStyle;
  readonly output: LogOutput;
  readonly signal: AbortSignal;
}

function openStandardOutput(shutdown: Shutdown, signal: AbortSignal): LogOutput {
  const { stdout } = process;
  shutdown.onCleanUp('output', openTerminalOutput(stdout).close);
  process.stderr.on('error', () => {});
  if (stdout.isTTY) watchHangup(() => shutdown.begin({ kind: 'hangup' }));
  return createLogOutput(stdout, signal, (error) => {
    // A reader that stops early (`| head`) is not an error.
    const isPipeClosed = error.code === 'EPIPE';
    if (!isPipeClosed) printWarning(`the output could not be written: ${explainError(error)}`);
    const exitCode = isPipeClosed ? exitCodes.healthy : exitCodes.outputLost;
    shutdown.begin({ kind: 'quit', exitCode, message: null });
  });
}

function createOneTimePrinter(job: LogPrintContext, rings: readonly LogRing[], limits: LogMergerOptions): LogPrinter {
  const { wanted, nodeNames, format, style, output } = job;
  const dropReason = `the logs are larger than ${bufferMegabytesByMode.once} MB in total; use ${limits.isFiltered ? '' : '--tail or '}fewer logs`;
  const shared = { output, note: printWarning, dropReason };
  if (wanted.patterns) {
    const columns = (style.kind === 'columns' && process.stdout.columns) || Infinity;
    return createPatternPrinter({ ...shared, rings, limits, query: wanted.patterns, style, columns });
  }
  const merger = createLogMerger(limits);
  for (const ring of rings) merger.admit(ring);
  return createLogPrinter({ ...shared, merger, format, nodeNames });
}

/** An application may write its errors in a format that is not recognised. */
function warnOfLinesWithoutLevel(rings: readonly LogRing[], limits: LogMergerOptions): void {
  const count = rings
    .filter(({ source }) => source.kind === 'container' || source.name.startsWith('ext-'))
    .reduce((sum, ring) => sum + countLinesWithoutLevel(ring, limits), 0);
  if (count > 0) printWarning(`--level hides ${pluralize(count, 'line')} without a level`);
}

/** Reads each log once and prints them merged. Returns the exit code. */
async function printLogsOnce(job: LogPrintContext, cluster: LogsConnection): Promise<number> {
  const { wanted: query, nodes, sources, nodeNames, signal } = job;
  const { test, since, until, tail } = query;
  const archive = createLogArchive(bufferMegabytesByMode.once * bytesPerMegabyte);
  const isFiltered = isTailFiltered(query);
  const readings = await readAllLogs(sources, { cluster, archive, tail: isFiltered ? null : tail, signal });
  if (signal.aborted) return exitCodes.notHealthy;
  const limits = { test, since, until, tail, isFiltered };
  const printer = createOneTimePrinter(job, archive.rings, limits);
  if (!(await printer.print())) return exitCodes.notHealthy;
  warnOfLinesWithoutLevel(archive.rings, limits);
  const readServices = () => readServiceLogNames(cluster, nodes);
  for (const text of await describeLogFailures(readings, nodeNames, readServices)) printWarning(text);
  const failed = listFailedReadings(readings).length;
  if (failed === 0 && printer.notes === 0) return exitCodes.healthy;
  const isNothingRead = failed > 0 && readings.every(({ failure }) => failure !== null) && archive.arrived === 0;
  return isNothingRead ? exitCodes.nothingRead : exitCodes.notHealthy;
}

/** Returns how many existing lines to read from each log, or -1 for all of them. */
function getBacklogLineCount({ tail, since }: LogsQuery, { logs }: Settings): number {
  return tail ?? (since === null ? logs.tailLines : -1);
}

async function printLogsContinuously(job: LogPrintContext, setup: ClusterSetup, shutdown: Shutdown): Promise<void> {
  const { wanted: query, nodes, sources, nodeNames, format, output, signal } = job;
  const lines = getBacklogLineCount(query, setup.settings);
  const isFiltered = isTailFiltered(query);
  const settings: Settings = {
    ...setup.settings,
    nodes: nodes.map(({ address }) => address),
    nodesFrom: 'configuration',
    logs: { ...setup.settings.logs, memoryMegabytes: bufferMegabytesByMode.follow, tailLines: isFiltered ? -1 : lines },
  };
  const engine = startEngine({ ...setup, settings, keepUpdated: true });
  shutdown.onCleanUp('processes', engine.stop);
  const { test, since } = query;
  const merger = createLogMerger({ test, since, until: null, tail: lines < 0 ? null : lines, isFiltered });
  const dropReason = 'the output is read too slowly, or a log is too large';
  const printer = createLogPrinter({ merger, format, output, nodeNames, note: printWarning, dropReason });
  const logIn = offerLogins(setup.transport.link);
  await printFollowedLogs({ logIn, engine, sources, merger, printer, nodeNames, note: printWarning, signal });
}

async function resolveNodesAndSources(
  program: ProgramOptions,
  query: LogsQuery,
  setup: ClusterSetup,
  cluster: LogsConnection,
) {
  const typedNames = program.flags.nodes === undefined ? null : setup.typedNames;
  const nodes = await resolveLogNodes(query.nodes, typedNames, setup.settings, cluster, printWarning);
  const { services, containers, kernel, previous, events } = query;
  const isChosen = services.length > 0 || containers.length > 0 || kernel || previous || events;
  if (!isChosen) throw await noLogChosenError(cluster, nodes);
  const { sources, isOne } = await resolveLogSources(query, nodes, cluster, printWarning);
  const names = new Map(nodes.map(({ address, name }) => [address, name]));
  const nodeNames = (address: string): string => names.get(address) ?? address;
  return { nodes, sources, isOne, nodeNames };
}

async function printLogs(
  program: ProgramOptions,
  query: LogsQuery,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  const abortController = new AbortController();
  shutdown.onCleanUp('screen', () => abortController.abort());
  const output = openStandardOutput(shutdown, abortController.signal);
  const cluster = openLogsConnection(setup.settings, setup.transport, query.nodes);
  shutdown.onCleanUp('processes', cluster.stop);
  const { nodes, sources, isOne, nodeNames } = await resolveNodesAndSources(program, query, setup, cluster);
  const isTerminal = process.stdout.isTTY === true;
  const colours = isTerminal && !process.env.NO_COLOR && process.env.TERM !== 'dumb';
  const kind = program.json ? 'json' : isTerminal && !query.raw ? 'columns' : 'raw';
  const style: LogOutputStyle = { nodeNames, kind, colours, isOne, clock: Date.now };
  const format = createLogLineFormatter(sources, style);
  const hidesRequests = shouldHideApiRequests(kind, query, sources);
  if (hidesRequests) printWarning('machined: requests to its API are hidden; --raw shows them');
  const job = {
    wanted: { ...query, test: { ...query.test, hidesRequests } },
    nodes,
    sources,
    nodeNames,
    format,
    style,
    output,
    signal: abortController.signal,
  };
  if (!query.follow) {
    const exitCode = await printLogsOnce(job, cluster);
    return shutdown.begin({ kind: 'quit', exitCode, message: null });
  }
  await cluster.stop();
  await printLogsContinuously(job, setup, shutdown);
}

/**
 * Runs `talos-tui logs`. Log lines go to standard output, and messages to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runLogs(program: ProgramOptions, logs: LogsRequest, shutdown: Shutdown): Promise<void> {
  if (logs.grep !== null) await loadRegexEngine();
  const query = parseLogsQuery(logs, Date.now());
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  if (missing) return shutdown.begin({ kind: 'quit', exitCode: exitCodes.nothingRead, message: null });
  await printLogs(program, query, setup, shutdown);
}
