import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import { nearestName } from '../../program/node-names.ts';
import { isNoLogMessage } from '../../state/logs/follow-end.ts';
import { shortName, sourceLabel } from './format.ts';
import type { LogReading } from './read-log.ts';

function hasNoLog({ failure }: LogReading): boolean {
  return failure !== null && isNoLogMessage(failure.message);
}

function logName(source: LogSource): string {
  return getLogSourceKey({ ...source, address: '' });
}

/** Finds the readings whose log exists only on other nodes. For example, a worker has no etcd log. */
function absentElsewhere(readings: readonly LogReading[]): ReadonlySet<LogReading> {
  const there = new Set(readings.filter(({ failure }) => failure === null).map(({ source }) => logName(source)));
  return new Set(readings.filter((reading) => hasNoLog(reading) && there.has(logName(reading.source))));
}

/** Returns the failed readings, except those whose log exists only on other nodes. */
export function listFailedReadings(readings: readonly LogReading[]): readonly LogReading[] {
  const absent = absentElsewhere(readings);
  return readings.filter((reading) => reading.failure !== null && !absent.has(reading));
}

const maxListedNodeNames = 5;

/** Lists the nodes ("intel, m1mac"), or only counts them if there are many. */
export function nodesText(nodes: readonly string[]): string {
  return nodes.length > maxListedNodeNames ? `${nodes.length} nodes` : nodes.join(', ');
}

/** Returns one message for each log that no node has, and suggests the most similar name. */
function nowhereNotes(
  nowhere: readonly LogReading[],
  readings: readonly LogReading[],
  nodeNames: (address: string) => string,
  services: readonly string[],
): readonly string[] {
  return [...Map.groupBy(nowhere, ({ source }) => source.name)].map(([name, absent]) => {
    const requestedCount = readings.filter(({ source }) => source.name === name).length;
    const who =
      requestedCount > absent.length
        ? 'no responding node'
        : requestedCount > 1
          ? 'no node'
          : nodeNames(absent[0]?.source.address ?? '');
    const meant = services.includes(name) ? null : nearestName(name, services);
    const hint = services.includes(name)
      ? ''
      : meant === null
        ? `; for Kubernetes containers: -k ${name}`
        : `: did you mean ${meant}?`;
    return `${requestedCount > 1 ? `${who} has a` : `${who} has no`} log ${JSON.stringify(name)}${hint}`;
  });
}

/** `readServices` reads the names of all services. It is called only if some log exists on no node. */
export async function failureNotes(
  readings: readonly LogReading[],
  nodeNames: (address: string) => string,
  readServices: () => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const failed = listFailedReadings(readings);
  const nowhere = failed.filter(hasNoLog);
  const others = failed.filter((reading) => !hasNoLog(reading));
  const hints = new Set(others.flatMap(({ failure }) => failure?.hint ?? []));
  const services = nowhere.length > 0 ? await readServices() : [];
  const absent = Map.groupBy(absentElsewhere(readings), ({ source }) => shortName(source));
  return [
    ...others.map(({ source, failure }) => `${sourceLabel(source, nodeNames)}: ${failure?.message ?? ''}`),
    ...nowhereNotes(nowhere, readings, nodeNames, services),
    ...[...hints].map((hint) => `→ ${hint}`),
    ...[...absent].map(([name, lacking]) => {
      const nodes = lacking.map(({ source }) => nodeNames(source.address));
      return `${name}: no such log on ${nodesText(nodes)}`;
    }),
  ];
}
