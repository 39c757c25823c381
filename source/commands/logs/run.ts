import type { Settings } from '../../config/settings.ts';
import { createLogArchive } from '../../domain/logs/archive.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { startEngine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openOutput } from '../../terminal/output.ts';
import { watchHangup } from '../../terminal/restore.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { explainError } from '../../text/file-words.ts';
import { findPlainly, warn } from '../shared/print.ts';
import { type LoggedCluster, openCluster } from './cluster.ts';
import type { LogsRequest } from './command.ts';
import { failureNotes, listFailedReadings } from './failures.ts';
import { followAll } from './follow.ts';
import { type LineFormat, printedFormat } from './format.ts';
import { createMerger } from './merger.ts';
import { type NamedNode, resolveNodes, serviceNames } from './nodes.ts';
import { createOutput, createPrinter, type LogOutput } from './printer.ts';
import { readAll } from './read-all.ts';
import { nothingChosen, resolveLogSources } from './sources.ts';
import { isTailFiltered, type LogsWanted, readWanted, requestsHidden } from './wanted.ts';

/** The buffer holds lines that wait to be printed. While following, new lines are also matched up with it. */
const memory = { once: 256, follow: 64 } as const;
const bytesPerMegabyte = 1_000_000;

interface Job {
  readonly wanted: LogsWanted;
  readonly nodes: readonly NamedNode[];
  readonly sources: readonly LogSource[];
  readonly nodeNames: (address: string) => string;
  readonly format: LineFormat;
  readonly output: LogOutput;
  readonly signal: AbortSignal;
}

function openStandardOutput(shutdown: Shutdown, signal: AbortSignal): LogOutput {
  const { stdout } = process;
  shutdown.onCleanUp('output', openOutput(stdout).close);
  process.stderr.on('error', () => {});
  if (stdout.isTTY) watchHangup(() => shutdown.begin({ kind: 'hangup' }));
  return createOutput(stdout, signal, (error) => {
    // A reader that stops early (`| head`) is not an error.
    const isEnough = error.code === 'EPIPE';
    if (!isEnough) warn(`the output could not be written: ${explainError(error)}`);
    const exitCode = isEnough ? exitCodes.healthy : exitCodes.outputLost;
    shutdown.begin({ kind: 'quit', exitCode, message: null });
  });
}

/** Reads each log once and prints them merged. Returns the exit code. */
async function printOnce(job: Job, cluster: LoggedCluster): Promise<number> {
  const { wanted, nodes, sources, nodeNames, format, output, signal } = job;
  const { test, since, until, tail } = wanted;
  const archive = createLogArchive(memory.once * bytesPerMegabyte);
  const isFiltered = isTailFiltered(wanted);
  const readings = await readAll(sources, { cluster, archive, tail: isFiltered ? null : tail, signal });
  if (signal.aborted) return exitCodes.notHealthy;
  const merger = createMerger({ test, since, until, tail, isFiltered });
  for (const ring of archive.rings) merger.admit(ring);
  const dropReason = `the logs are larger than ${memory.once} MB in total; use ${isFiltered ? '' : '--tail or '}fewer logs`;
  const printer = createPrinter({ merger, format, output, nodeNames, note: warn, dropReason });
  if (!(await printer.print())) return exitCodes.notHealthy;
  const readServices = () => serviceNames(cluster, nodes);
  for (const text of await failureNotes(readings, nodeNames, readServices)) warn(text);
  const failed = listFailedReadings(readings).length;
  if (failed === 0 && printer.notes === 0) return exitCodes.healthy;
  const isNothing = failed > 0 && readings.every(({ failure }) => failure !== null) && archive.arrived === 0;
  return isNothing ? exitCodes.nothingRead : exitCodes.notHealthy;
}

/** Returns how many existing lines to read from each log, or -1 for all of them. */
function pastLines({ tail, since }: LogsWanted, { logs }: Settings): number {
  return tail ?? (since === null ? logs.tailLines : -1);
}

async function printOn(job: Job, setup: ClusterSetup, shutdown: Shutdown): Promise<void> {
  const { wanted, nodes, sources, nodeNames, format, output, signal } = job;
  const lines = pastLines(wanted, setup.settings);
  const isFiltered = isTailFiltered(wanted);
  const settings: Settings = {
    ...setup.settings,
    nodes: nodes.map(({ address }) => address),
    nodesFrom: 'configuration',
    logs: { ...setup.settings.logs, memoryMegabytes: memory.follow, tailLines: isFiltered ? -1 : lines },
  };
  const engine = startEngine({ ...setup, settings, keepUpdated: true });
  shutdown.onCleanUp('processes', engine.stop);
  const { test, since } = wanted;
  const merger = createMerger({ test, since, until: null, tail: lines < 0 ? null : lines, isFiltered });
  const dropReason = 'the output is read too slowly, or a log is too large';
  const printer = createPrinter({ merger, format, output, nodeNames, note: warn, dropReason });
  await followAll({ engine, sources, merger, printer, nodeNames, note: warn, signal });
}

async function prepare(program: ProgramOptions, wanted: LogsWanted, setup: ClusterSetup, cluster: LoggedCluster) {
  const typedNames = program.flags.nodes === undefined ? null : setup.typedNames;
  const nodes = await resolveNodes(wanted.nodes, typedNames, setup.settings, cluster, warn);
  const { services, containers, kernel, previous, events } = wanted;
  const isChosen = services.length > 0 || containers.length > 0 || kernel || previous || events;
  if (!isChosen) throw await nothingChosen(cluster, nodes);
  const { sources, isOne } = await resolveLogSources(wanted, nodes, cluster, warn);
  const names = new Map(nodes.map(({ address, name }) => [address, name]));
  const nodeNames = (address: string): string => names.get(address) ?? address;
  return { nodes, sources, isOne, nodeNames };
}

async function run(
  program: ProgramOptions,
  wanted: LogsWanted,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  const ending = new AbortController();
  shutdown.onCleanUp('screen', () => ending.abort());
  const output = openStandardOutput(shutdown, ending.signal);
  const cluster = openCluster(setup.settings, setup.transport, wanted.nodes);
  shutdown.onCleanUp('processes', cluster.stop);
  const { nodes, sources, isOne, nodeNames } = await prepare(program, wanted, setup, cluster);
  const isTerminal = process.stdout.isTTY === true;
  const colours = isTerminal && !process.env.NO_COLOR && process.env.TERM !== 'dumb';
  const kind = program.json ? 'json' : isTerminal && !wanted.raw ? 'columns' : 'raw';
  const format = printedFormat(sources, { nodeNames, kind, colours, isOne, clock: Date.now });
  const hidesRequests = requestsHidden(kind, wanted, sources);
  if (hidesRequests) warn('machined: requests to its API are hidden; --raw shows them');
  const job = {
    wanted: { ...wanted, test: { ...wanted.test, hidesRequests } },
    nodes,
    sources,
    nodeNames,
    format,
    output,
    signal: ending.signal,
  };
  if (!wanted.follow) {
    const exitCode = await printOnce(job, cluster);
    return shutdown.begin({ kind: 'quit', exitCode, message: null });
  }
  await cluster.stop();
  await printOn(job, setup, shutdown);
}

/**
 * Runs `talos-tui logs`. Log lines go to standard output, and messages to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runLogs(program: ProgramOptions, logs: LogsRequest, shutdown: Shutdown): Promise<void> {
  const wanted = readWanted(logs, Date.now());
  const { setup, missing } = await findPlainly(program, shutdown);
  if (missing) return shutdown.begin({ kind: 'quit', exitCode: exitCodes.nothingRead, message: null });
  await run(program, wanted, setup, shutdown);
}
