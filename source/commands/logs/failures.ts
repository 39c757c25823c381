import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import { findClosestName } from '../../program/node-names.ts';
import { isNoLogMessage } from '../../state/logs/log-interruptions.ts';
import { formatLogSourceLabel, getShortLogName } from './format.ts';
import type { LogReadResult } from './read-log.ts';

export function isLogMissing({ failure }: LogReadResult): boolean {
  return failure !== null && isNoLogMessage(failure.message);
}

function getLogKeyWithoutNode(source: LogSource): string {
  return getLogSourceKey({ ...source, address: '' });
}

/** Finds the readings whose log exists only on other nodes. For example, a worker has no etcd log. */
function findExpectedAbsences(readings: readonly LogReadResult[]): ReadonlySet<LogReadResult> {
  const readLogKeys = new Set(
    readings.filter(({ failure }) => failure === null).map(({ source }) => getLogKeyWithoutNode(source)),
  );
  return new Set(
    readings.filter((reading) => isLogMissing(reading) && readLogKeys.has(getLogKeyWithoutNode(reading.source))),
  );
}

/** Returns the failed readings, except those whose log exists only on other nodes. */
export function listFailedReadings(readings: readonly LogReadResult[]): readonly LogReadResult[] {
  const absent = findExpectedAbsences(readings);
  return readings.filter((reading) => reading.failure !== null && !absent.has(reading));
}

const maxListedNodeNames = 5;

/** Lists the nodes ("intel, m1mac"), or only counts them if there are many. */
export function formatNamesOrCount(nodes: readonly string[]): string {
  return nodes.length > maxListedNodeNames ? `${nodes.length} nodes` : nodes.join(', ');
}

/** Returns one message for each log that no node has, and suggests the most similar name. */
function unknownLogMessages(
  missing: readonly LogReadResult[],
  readings: readonly LogReadResult[],
  nodeNames: (address: string) => string,
  services: readonly string[],
): readonly string[] {
  return [...Map.groupBy(missing, ({ source }) => source.name)].map(([name, absent]) => {
    const requestedCount = readings.filter(({ source }) => source.name === name).length;
    const subject =
      requestedCount > absent.length
        ? 'no responding node'
        : requestedCount > 1
          ? 'no node'
          : nodeNames(absent[0]?.source.address ?? '');
    const suggestion = services.includes(name) ? null : findClosestName(name, services);
    const hint = services.includes(name)
      ? ''
      : suggestion === null
        ? `; for Kubernetes containers: -k ${name}`
        : `: did you mean ${suggestion}?`;
    return `${requestedCount > 1 ? `${subject} has a` : `${subject} has no`} log ${JSON.stringify(name)}${hint}`;
  });
}

/** `readServices` reads the names of all services. It is called only if some log exists on no node. */
export async function describeLogFailures(
  readings: readonly LogReadResult[],
  nodeNames: (address: string) => string,
  readServices: () => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const failed = listFailedReadings(readings);
  const missing = failed.filter(isLogMissing);
  const others = failed.filter((reading) => !isLogMissing(reading));
  const hints = new Set(others.flatMap(({ failure }) => failure?.hint ?? []));
  const services = missing.length > 0 ? await readServices() : [];
  const absent = Map.groupBy(findExpectedAbsences(readings), ({ source }) => getShortLogName(source));
  return [
    ...others.map(({ source, failure }) => `${formatLogSourceLabel(source, nodeNames)}: ${failure?.message ?? ''}`),
    ...unknownLogMessages(missing, readings, nodeNames, services),
    ...[...hints].map((hint) => `→ ${hint}`),
    ...[...absent].map(([name, lacking]) => {
      const nodes = lacking.map(({ source }) => nodeNames(source.address));
      return `${name}: no such log on ${formatNamesOrCount(nodes)}`;
    }),
  ];
}
