import type { ReadingName, ReadingValues } from '../../domain/base/freshness.ts';
import { mergeReadings, type Reading, type RequestOptions } from '../reading.ts';
import { listUnsupportedNodes, type PolledReading, type ReadFunction, type ReadingDefinition } from './definition.ts';
import { doctorReadings } from './doctor.ts';
import { liveReadings } from './live.ts';
import { meterReadings } from './meters.ts';
import { planReadings } from './plan.ts';
import { tabReadings } from './tabs.ts';

/** Everything that is read from a node. docs/dev/talos.md, "Reading", explains the commands. */
export const readingsByName = {
  ...liveReadings,
  ...planReadings,
  ...tabReadings,
  ...doctorReadings,
  ...meterReadings,
} as const;

type ParsedValues = {
  readonly [K in keyof typeof readingsByName]: (typeof readingsByName)[K] extends ReadingDefinition<infer T>
    ? T
    : never;
};

declare module '../../domain/base/freshness.ts' {
  interface ReadingValues extends ParsedValues {}
}

export interface ReadingRequest<K extends ReadingName = ReadingName> {
  readonly reading: K;
  readonly args: readonly string[];
}

export function getReadingKey({ reading, args }: ReadingRequest): string {
  return JSON.stringify([reading, ...args]);
}

export function getReadingDefinition(name: ReadingName): ReadingDefinition<unknown> {
  return readingsByName[name];
}

/** Returns the reading's talosctl command without the target and identity flags. */
export function getReadingCommand({ reading, args }: ReadingRequest): readonly string[] {
  const definition = getReadingDefinition(reading);
  return definition.kind === 'stream'
    ? definition.command(args)
    : definition.reader(definition.kind === 'each' ? ['PID'] : args).command;
}

/** A stream has no terms. */
export function getReadingTerms(name: ReadingName): Partial<PolledReading<unknown>> {
  const definition = getReadingDefinition(name);
  return definition.kind === 'read' ? definition : {};
}

export const hasCounters = ({ reading }: ReadingRequest): boolean => getReadingTerms(reading).hasCounters === true;

export const getPollPriority = (name: ReadingName): 'health' | 'background' =>
  getReadingTerms(name).priority ? 'health' : 'background';

export async function readFromTable<K extends ReadingName>(
  read: ReadFunction,
  { reading, args }: ReadingRequest<K>,
  nodes: readonly string[],
  via: RequestOptions,
): Promise<Reading<ReadingValues[K]>> {
  const definition = getReadingDefinition(reading);
  if (definition.kind === 'stream') throw new Error(`${reading} is a stream`);
  const { readInSteps, ifUnsupported } = getReadingTerms(reading);
  const result = await (readInSteps?.(read, nodes, via) ?? read(definition.reader(args), nodes, via));
  const tooOld = ifUnsupported === undefined ? [] : listUnsupportedNodes(result);
  const assumed = { ...result, values: new Map(tooOld.map((node) => [node, ifUnsupported])) };
  return (tooOld.length === 0 ? result : mergeReadings(result, assumed)) as Reading<ReadingValues[K]>;
}
