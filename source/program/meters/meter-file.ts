import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { type ClusterMeters, emptyGauges } from '../../domain/meters/meters.ts';
import { maxSeriesMinutes, outageMark, type PercentSeries } from '../../domain/meters/series.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { MeterStorage } from '../../state/meters/meter-recorder.ts';
import { saveForNextStart } from '../remembered-file.ts';

const maxSavedNodes = 1000;
const maxFileBytes = 2_000_000;

const seriesSchema = z
  .string()
  .transform((text): PercentSeries => new Uint8Array(Buffer.from(text, 'base64')))
  .refine((bytes) => bytes.length === maxSeriesMinutes && bytes.every((byte) => byte <= 100 || byte >= outageMark));

const fileSchema = z.object({
  version: z.literal(1),
  minute: z.number().int(),
  watched: seriesSchema,
  nodes: z.array(z.tuple([z.string(), seriesSchema, seriesSchema])).max(maxSavedNodes),
});

const encodeSeries = (series: PercentSeries): string => Buffer.from(series).toString('base64');

async function loadMeters(file: string): Promise<ClusterMeters | null> {
  try {
    const stats = await stat(file);
    if (!stats.isFile() || stats.size > maxFileBytes) return null;
    const { minute, watched, nodes } = fileSchema.parse(JSON.parse(await readFile(file, 'utf8')));
    const entries = nodes.map(([address, cpu, memory]) => [address, { ...emptyGauges, cpu, memory }]);
    return { minute, watched, byAddress: Object.fromEntries(entries) };
  } catch {
    // If the file is missing or damaged, the graphs simply start without history.
    return null;
  }
}

async function saveMeters(file: string, { minute, watched, byAddress }: ClusterMeters): Promise<void> {
  const nodes = Object.entries(byAddress)
    .slice(0, maxSavedNodes)
    .map(([address, { cpu, memory }]) => [address, encodeSeries(cpu), encodeSeries(memory)]);
  if (nodes.length > 0) await saveForNextStart(file, { version: 1, minute, watched: encodeSeries(watched), nodes });
}

/** Each cluster has one file, whatever its context is called. */
export function createMeterStorage(
  stateFolder: string,
  { clusterKey, context, endpoints }: Pick<ClusterState, 'clusterKey' | 'context' | 'endpoints'>,
): MeterStorage {
  const cluster = createHash('sha256').update(clusterKey ?? JSON.stringify([context, ...endpoints]));
  const file = path.join(stateFolder, 'graphs', `${cluster.digest('hex').slice(0, 16)}.json`);
  return { load: () => loadMeters(file), save: (meters) => saveMeters(file, meters) };
}
