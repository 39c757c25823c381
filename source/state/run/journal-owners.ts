import { closeSync, openSync, readSync, statSync } from 'node:fs';
import * as z from 'zod';
import { listJournalFiles } from './journal.ts';

/** The first line of a journal holds the plan. This limit exceeds the size of any real plan. */
const maxHeaderBytes = 4 * 1024 * 1024;
const chunkBytes = 32 * 1024;

const headerSchema = z.object({ plan: z.object({ clusterId: z.string(), clusterName: z.string().catch('') }) });

/** The cluster that a journal belongs to. */
export type JournalOwner = z.output<typeof headerSchema>['plan'];

function readFirstLine(file: string): string {
  const descriptor = openSync(file, 'r');
  try {
    const chunks: Buffer[] = [];
    while (chunks.length * chunkBytes < maxHeaderBytes && !chunks.at(-1)?.includes('\n')) {
      const chunk = Buffer.alloc(chunkBytes);
      const length = readSync(descriptor, chunk);
      if (length === 0) break;
      chunks.push(chunk.subarray(0, length));
    }
    return Buffer.concat(chunks).toString().split('\n', 1)[0] ?? '';
  } finally {
    closeSync(descriptor);
  }
}

/** The folder is listed again and again, and most of its journals have ended. */
const knownByFile = new Map<string, { readonly size: number; readonly owner: JournalOwner }>();

/** Reads only the header, so it works for a damaged journal too. Returns null if the header is unreadable. */
export function readJournalOwner(file: string): JournalOwner | null {
  try {
    const { size } = statSync(file);
    const known = knownByFile.get(file);
    if (known?.size === size) return known.owner;
    const owner = headerSchema.parse(JSON.parse(readFirstLine(file))).plan;
    knownByFile.set(file, { size, owner });
    return owner;
  } catch {
    return null;
  }
}

/** Lists the newest `max` journals of each cluster, newest first, so that a busy cluster hides no other's. */
export function listRecentJournals(stateFolder: string, max: number): readonly string[] {
  const files = listJournalFiles(stateFolder);
  if (files.length <= max) return files;
  const byCluster = Map.groupBy(files, (file) => readJournalOwner(file)?.clusterId);
  const recent = new Set(byCluster.values().flatMap((own) => own.slice(0, max)));
  return files.filter((file) => recent.has(file));
}
