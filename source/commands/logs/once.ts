import { pluralize } from '../../domain/base/count-text.ts';
import { createLogArchive, type LogArchive } from '../../domain/logs/archive.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { exitCodes } from '../../text/errors.ts';
import { printWarning } from '../shared/print.ts';
import type { LogsConnection } from './cluster.ts';
import { describeLogFailures, isLogMissing, listFailedReadings } from './failures.ts';
import type { LogLineFormatter, LogOutputStyle } from './format.ts';
import { describeBeginnings, describeQuietLogs, isHistoryMissing, loadHistory } from './history.ts';
import { countLinesWithoutLevel, createLogMerger, type LogMergerOptions } from './merger.ts';
import { type LogTargetNode, readServiceLogNames } from './nodes.ts';
import { createPatternPrinter } from './patterns.ts';
import { createLogPrinter, type LogOutput, type LogPrinter } from './printer.ts';
import { countSpareLines, isTailFiltered, type LogsQuery } from './query.ts';
import { readAllLogs } from './read-all.ts';

import { createLogStreamer } from './stream.ts';

/** Several logs are held until all are read, because they are merged by time. */
export const bufferMegabytes = 256;
const bytesPerMegabyte = 1_000_000;

export interface LogPrintContext {
  readonly wanted: LogsQuery;
  readonly nodes: readonly LogTargetNode[];
  readonly sources: readonly LogSource[];
  readonly nodeNames: (address: string) => string;
  readonly format: LogLineFormatter;
  readonly style: LogOutputStyle;
  readonly output: LogOutput;
  readonly signal: AbortSignal;
}

/** Patterns and a tail that we cut depend on the whole log, so they are not printed while it is read. */
function openPrinting(job: LogPrintContext, archive: LogArchive, limits: LogMergerOptions) {
  const { wanted, sources, nodeNames, format, style, output } = job;
  const dropReason = `the logs are larger than ${bufferMegabytes} MB in total; use ${limits.isFiltered ? '' : '--tail or '}fewer logs`;
  const shared = { output, note: printWarning, dropReason };
  const merger = createLogMerger(limits);
  const printer = createLogPrinter({ ...shared, merger, format, nodeNames });
  const canStream =
    sources.length === 1 && !wanted.kernel && !wanted.patterns && !limits.isFiltered && !limits.hasSpareLines;
  return {
    streamer: canStream ? createLogStreamer(archive, merger, printer, limits) : undefined,
    /** Call this when everything has been read. */
    getFinalPrinter(): LogPrinter {
      const { rings } = archive;
      if (wanted.patterns) {
        const columns = (style.kind === 'columns' && process.stdout.columns) || Infinity;
        return createPatternPrinter({ ...shared, rings, limits, query: wanted.patterns, style, columns });
      }
      for (const ring of rings) merger.admit(ring);
      return printer;
    },
  };
}

/** An application may write its errors in a format that is not recognised. */
function warnOfLinesWithoutLevel(rings: readonly LogRing[], limits: LogMergerOptions, freed = 0): void {
  const count = rings
    .filter(({ source }) => source.kind === 'container' || source.name.startsWith('ext-'))
    .reduce((sum, ring) => sum + freed + countLinesWithoutLevel(ring, limits), 0);
  if (count > 0) printWarning(`--level hides ${pluralize(count, 'line')} without a level`);
}

/** Reads each log once and prints them merged. Returns the exit code. */
export async function printLogsOnce(job: LogPrintContext, cluster: LogsConnection): Promise<number> {
  const { wanted: query, nodes, sources, nodeNames, signal } = job;
  const { test, since, until, tail } = query;
  const archive = createLogArchive(bufferMegabytes * bytesPerMegabyte);
  const isFiltered = isTailFiltered(query);
  const spareLines = countSpareLines(query);
  const readTail = isFiltered || tail === null ? null : tail + spareLines;
  const limits = { test, since, until, tail, isFiltered, hasSpareLines: spareLines > 0 };
  let mayBeEmpty = true;
  function write(text: string): Promise<boolean> {
    // A table of patterns is printed even if it has none.
    mayBeEmpty = query.patterns !== null;
    return job.output.write(text);
  }
  const { streamer, getFinalPrinter } = openPrinting({ ...job, output: { write } }, archive, limits);
  const results = await readAllLogs(sources, { cluster, archive, tail: readTail, signal, streamer });
  if (signal.aborted) return exitCodes.notHealthy;
  // A service that has logged nothing is only missed if it was named.
  const readings = results.filter(
    (result) => !query.all || !isLogMissing(result) || query.services.includes(result.source.name),
  );
  // A log that is being printed already begins early enough.
  const late = streamer?.hasStarted() ? [] : await loadHistory(archive, cluster.channel.follow, limits);
  const unread = new Set(results.filter(({ failure }) => failure !== null).map(({ source }) => source));
  const beginnings = late.filter(({ source }) => !unread.has(source));
  const printer = getFinalPrinter();
  if (!(await printer.print())) return exitCodes.notHealthy;
  warnOfLinesWithoutLevel(archive.rings, limits, streamer?.countFreedWithoutLevel());
  for (const text of describeBeginnings(beginnings, since ?? until ?? 0, nodeNames)) printWarning(text);
  if (mayBeEmpty) {
    const read = archive.rings.filter(({ source }) => !unread.has(source));
    for (const text of describeQuietLogs(read, beginnings, limits, nodeNames)) printWarning(text);
  }
  const readServices = () => readServiceLogNames(cluster, nodes);
  for (const text of await describeLogFailures(readings, nodeNames, readServices)) printWarning(text);
  const failed = listFailedReadings(readings).length;
  if (failed === 0 && printer.notes === 0 && !isHistoryMissing(beginnings, archive.rings, until))
    return exitCodes.healthy;
  const isNothingRead = failed > 0 && readings.every(({ failure }) => failure !== null) && archive.arrived === 0;
  return isNothingRead ? exitCodes.nothingRead : exitCodes.notHealthy;
}
