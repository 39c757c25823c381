import type { Settings } from '../../config/settings.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import { formatSelection, type LogTarget } from '../../domain/logs/container-selection.ts';
import type { PodReading } from '../../domain/logs/known-pods.ts';
import { loadRegexEngine } from '../../domain/logs/regex.ts';
import { hasContainerHash, type LogSource } from '../../domain/logs/source.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { offerLogins } from '../../program/jump/log-in.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openTerminalOutput } from '../../terminal/output.ts';
import { watchHangup } from '../../terminal/restore.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { warnOfMissingNodes, withMissingNodes } from '../shared/missing-nodes.ts';
import { loadCommandSetup, printWarning } from '../shared/print.ts';
import { createChangingFormatter } from './changing-format.ts';
import { type ListingConnection, openLogsConnection, type SelectingConnection } from './cluster.ts';
import type { LogsRequest } from './command.ts';
import { printFollowedLogs } from './follow.ts';
import { createLogLineFormatter, type LogOutputStyle } from './format.ts';
import { createLogMerger } from './merger.ts';
import { resolveLogNodes } from './nodes.ts';
import { type LogPrintContext, printLogsOnce } from './once.ts';
import { createLogOutput, createLogPrinter, type LogOutput } from './printer.ts';
import { countSpareLines, isTailFiltered, type LogsQuery, parseLogsQuery, shouldHideApiRequests } from './query.ts';
import { noLogChosenError, resolveLogSources } from './sources.ts';

// - A line without a time follows the line before it. A log without any times is ordered by when it was read.
// - `-k` matches any part of a container's ID.
//   `kube-apiserver`, `kube-controller-manager` and `kube-scheduler` also work with `-s`.
// - A reader that stops early (`| head`) is not an error, nor is a service that some nodes do not have.

/** The size of the buffer for lines that wait to be printed. New lines are also compared with it. */
export const followBufferMegabytes = 64;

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

/** Returns how many existing lines to read from each log, or -1 for all of them. */
function getBacklogLineCount({ tail, since }: LogsQuery, { logs }: Settings): number {
  return tail ?? (since === null ? logs.tailLines : -1);
}

/**
 * Containers are followed by what was typed, not by what it matches now. The exceptions are one run that is named by
 * its hash, and the runs that `--since` reaches back to.
 */
function listFollowedTargets(
  { containers, selections, since }: LogsQuery,
  sources: readonly LogSource[],
): readonly LogTarget[] {
  const runs = containers.filter((text) => hasContainerHash(text) && sources.some(({ name }) => name.includes(text)));
  const isFixed = ({ kind, name }: LogSource): boolean =>
    kind !== 'container' || since !== null || runs.some((run) => name.includes(run));
  return [...sources.filter(isFixed), ...selections.filter((selection) => !runs.includes(formatSelection(selection)))];
}

async function printLogsContinuously(
  job: LogPrintContext,
  podReading: PodReading | undefined,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  const { wanted: query, nodes, output, signal } = job;
  const takesNewNodes =
    query.selections.length > 0 && query.nodes.length === 0 && setup.settings.nodesFrom !== 'configuration';
  const lines = getBacklogLineCount(query, setup.settings);
  const isFiltered = isTailFiltered(query);
  const spareLines = countSpareLines(query);
  const settings: Settings = {
    ...setup.settings,
    nodes: nodes.map(({ address }) => address),
    nodesFrom: takesNewNodes ? 'talosconfig' : 'configuration',
    logs: {
      ...setup.settings.logs,
      memoryMegabytes: followBufferMegabytes,
      tailLines: isFiltered ? -1 : lines + spareLines,
    },
  };
  const { startEngine } = await import('../../program/engine.ts');
  const engine = startEngine({ ...setup, settings, keepUpdated: true });
  shutdown.stopOnExit(engine);
  if (podReading) engine.logTail.savePods(podReading);
  function nodeNames(address: string): string {
    const node = engine.store.getState().nodes.byId[address];
    return node && !settings.nodes.includes(address) ? nodeName(node) : job.nodeNames(address);
  }
  const { format, setSources: onSources } = createChangingFormatter({ ...job.style, nodeNames }, printWarning);
  const sources = listFollowedTargets(query, job.sources);
  const { test, since } = query;
  const merger = createLogMerger({
    test,
    since,
    until: null,
    tail: lines < 0 ? null : lines,
    isFiltered,
    hasSpareLines: spareLines > 0,
  });
  const dropReason = `more than ${followBufferMegabytes} MB wait to be printed: the output is read too slowly, or a log is too large`;
  const printer = createLogPrinter({ merger, format, output, nodeNames, note: printWarning, dropReason });
  const logIn = offerLogins(setup.transport.link);
  await printFollowedLogs({
    logIn,
    engine,
    sources,
    onSources,
    since: query.tail === 0 ? null : since,
    merger,
    printer,
    nodeNames,
    note: printWarning,
    signal,
  });
}

async function resolveNodesAndSources(
  program: ProgramOptions,
  query: LogsQuery,
  setup: ClusterSetup,
  cluster: SelectingConnection & ListingConnection,
) {
  const typedNames = program.flags.nodes === undefined ? null : setup.typedNames;
  const { nodes, missing } = await resolveLogNodes(query.nodes, typedNames, setup.settings, cluster);
  if (missing !== null) warnOfMissingNodes(missing);
  const { services, selections, kernel, previous, events } = query;
  const isChosen = query.all || services.length > 0 || selections.length > 0 || kernel || previous || events;
  if (!isChosen) throw await noLogChosenError(cluster, nodes);
  const resolved = await resolveLogSources(query, nodes, cluster, printWarning);
  const names = new Map(nodes.map(({ address, name }) => [address, name]));
  const nodeNames = (address: string): string => names.get(address) ?? address;
  return { ...resolved, nodes, nodeNames, missing };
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
  const cluster = openLogsConnection(setup, query.nodes);
  shutdown.onCleanUp('processes', cluster.stop);
  const { nodes, sources, isOne, podReading, nodeNames, missing } = await resolveNodesAndSources(
    program,
    query,
    setup,
    cluster,
  );
  const isTerminal = process.stdout.isTTY === true;
  const colours = isTerminal && !process.env.NO_COLOR && process.env.TERM !== 'dumb';
  const kind = program.json ? 'json' : isTerminal && !query.raw ? 'columns' : 'raw';
  const style: LogOutputStyle = { nodeNames, kind, colours, isOne, clock: Date.now };
  const format = createLogLineFormatter(sources, style);
  const hidesRequests = shouldHideApiRequests(kind, query, sources);
  if (hidesRequests) printWarning('successful API requests are hidden; --raw shows them');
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
    const exitCode = withMissingNodes(await printLogsOnce(job, cluster), missing);
    return shutdown.begin({ kind: 'quit', exitCode, message: null });
  }
  await cluster.stop();
  await printLogsContinuously(job, podReading, setup, shutdown);
}

/**
 * Runs `talos-tui logs`. Log lines go to standard output, and messages to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runLogs(program: ProgramOptions, logs: LogsRequest, shutdown: Shutdown): Promise<void> {
  if (logs.grep !== null || logs.exclude) await loadRegexEngine();
  const query = parseLogsQuery(logs, Date.now());
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  if (missing) return shutdown.begin({ kind: 'quit', exitCode: exitCodes.nothingRead, message: null });
  await printLogs(program, query, setup, shutdown);
}
