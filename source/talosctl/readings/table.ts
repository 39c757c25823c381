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

export interface PartRequest<K extends ReadingName = ReadingName> {
  readonly part: K;
  readonly args: readonly string[];
}

export function getPartKey({ part, args }: PartRequest): string {
  return JSON.stringify([part, ...args]);
}

export function getPart(name: ReadingName): ReadingDefinition<unknown> {
  return readingsByName[name];
}

/** Returns the part's talosctl command without the target and identity flags. */
export function getPartCommand({ part, args }: PartRequest): readonly string[] {
  const definition = getPart(part);
  return definition.kind === 'stream'
    ? definition.command(args)
    : definition.reader(definition.kind === 'each' ? ['PID'] : args).command;
}

/** A stream has no terms. */
export function getReadingTerms(name: ReadingName): Partial<PolledReading<unknown>> {
  const definition = getPart(name);
  return definition.kind === 'read' ? definition : {};
}

export const hasCounters = ({ part }: PartRequest): boolean => getReadingTerms(part).hasCounters === true;

export const getPollPriority = (name: ReadingName): 'health' | 'background' =>
  getReadingTerms(name).priority ? 'health' : 'background';

export async function readFromTable<K extends ReadingName>(
  read: ReadFunction,
  { part, args }: PartRequest<K>,
  nodes: readonly string[],
  via: RequestOptions,
): Promise<Reading<ReadingValues[K]>> {
  const definition = getPart(part);
  if (definition.kind === 'stream') throw new Error(`${part} is a stream`);
  const { readInSteps, ifUnsupported } = getReadingTerms(part);
  const reading = await (readInSteps?.(read, nodes, via) ?? read(definition.reader(args), nodes, via));
  const tooOld = ifUnsupported === undefined ? [] : listUnsupportedNodes(reading);
  const assumed = { ...reading, values: new Map(tooOld.map((node) => [node, ifUnsupported])) };
  return (tooOld.length === 0 ? reading : mergeReadings(reading, assumed)) as Reading<ReadingValues[K]>;
}
