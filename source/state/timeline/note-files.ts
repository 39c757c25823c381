import { lstatSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import { getNoteEndTime, maxTimelineAgeMs, periodKinds, type TimelineNote } from '../../domain/timeline/notes.ts';
import { makePrivateFolderSync, writeTextAtomically } from '../../run-step/durable-files.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import type { ClusterState } from '../cluster.ts';
import { getClusterFileName } from '../cluster-file-name.ts';

/**
 * Each process writes its own file and only reads those of the others, so no lock is needed. A file has one note per
 * line, and is replaced atomically.
 */

const maxFileBytes = 1_000_000;
const maxFolderBytes = 4_000_000;
/** Even the smallest file takes up this much disk space. */
const diskBlockBytes = 4096;

const textSchema = z.string().transform((value) => shortenText(sanitizeLine(value), 500));
/** Messages are sanitised on reading, because older versions stored them with their secrets. */
const messageSchema = z.string().transform(sanitizeMessage).pipe(textSchema);
/** The limit keeps times within the range of a `Date`. */
const timestampSchema = z.number().min(0).max(8e15);
const machineSchema = z.object({ id: textSchema.nullable(), name: textSchema, address: textSchema });
const pastBootSchema = z.object({
  startedAt: timestampSchema.nullable(),
  previousEndedAt: timestampSchema.nullable(),
  cause: z.enum(['requested', 'upgrade', 'power-button', 'failed', 'unexpected', 'unknown']),
  detail: messageSchema.nullable(),
  hardware: textSchema.nullable(),
  loggedVersion: textSchema.optional(),
});

const fieldsSchema = z.record(z.string(), textSchema);
const factChangeSchema = z.object({
  kind: textSchema,
  id: z.string(),
  from: fieldsSchema.nullable(),
  to: fieldsSchema.nullable(),
  after: timestampSchema,
  at: timestampSchema,
});

const noteSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('watch'),
    at: timestampSchema,
    until: timestampSchema,
    only: z.array(textSchema).optional(),
  }),
  z.object({
    kind: z.literal('spell'),
    machine: machineSchema.nullable(),
    what: z.enum(periodKinds),
    subject: textSchema,
    reason: messageSchema,
    at: timestampSchema,
    until: timestampSchema,
    sawStart: z.boolean(),
    sawEnd: z.boolean(),
  }),
  z.object({
    kind: z.literal('boot'),
    machine: machineSchema,
    at: timestampSchema,
    marker: textSchema,
    version: textSchema,
  }),
  z.object({
    kind: z.literal('log'),
    machine: machineSchema,
    at: timestampSchema,
    marker: textSchema,
    boots: z.array(pastBootSchema),
  }),
  z.object({ kind: z.literal('reset'), machine: machineSchema, at: timestampSchema, hardware: textSchema }),
  z.object({ kind: z.literal('kubelet'), machine: machineSchema, at: timestampSchema, version: textSchema }),
  z.object({
    kind: z.literal('facts'),
    machine: machineSchema,
    at: timestampSchema,
    facts: z.record(z.string(), z.record(z.string(), fieldsSchema)),
    changes: z.array(factChangeSchema),
  }),
  z.object({ kind: z.literal('setup'), machine: machineSchema, at: timestampSchema, extensions: z.array(textSchema) }),
  z.object({
    kind: z.literal('upgraded'),
    machine: machineSchema,
    at: timestampSchema,
    version: textSchema,
    program: textSchema,
  }),
  z.object({
    kind: z.literal('apps'),
    at: timestampSchema,
    until: timestampSchema,
    count: z.number(),
    failing: z.array(
      z.object({
        key: textSchema,
        version: textSchema.nullable(),
        since: timestampSchema,
        changedAt: timestampSchema,
        isBrief: z.boolean().optional(),
      }),
    ),
  }),
  z.object({ kind: z.literal('configured'), machine: machineSchema, at: timestampSchema }),
  z.object({ kind: z.literal('leader'), machine: machineSchema, at: timestampSchema }),
  z.object({
    kind: z.literal('members'),
    at: timestampSchema,
    members: z.array(z.object({ id: textSchema, name: textSchema })),
  }),
  z.object({
    kind: z.literal('kill'),
    machine: machineSchema,
    at: timestampSchema,
    podUid: textSchema.nullable(),
    process: messageSchema.nullable(),
    pod: textSchema.nullable(),
  }),
]);

/** A cluster without a CA, as with Omni, can be identified only by its context name. */
export const getTimelineFolder = (
  stateFolder: string,
  { clusterKey, context }: Pick<ClusterState, 'clusterKey' | 'context'>,
): string => path.join(stateFolder, 'timeline', getClusterFileName({ clusterKey, context }));

/** Writes the newest notes that fit in a file. File system errors are thrown. */
export function writeNotes(folder: string, name: string, notes: readonly TimelineNote[]): void {
  let bytesLeft = maxFileBytes;
  const lines = notes
    .toSorted((a, b) => getNoteEndTime(b) - getNoteEndTime(a))
    .map((note) => `${JSON.stringify(note)}\n`)
    .filter((line) => {
      bytesLeft -= Buffer.byteLength(line);
      return bytesLeft >= 0;
    });
  makePrivateFolderSync(folder);
  writeTextAtomically(path.join(folder, `${name}.jsonl`), lines.reverse().join(''));
}

export interface NoteFile {
  readonly name: string;
  readonly writtenAt: number;
  readonly notes: readonly TimelineNote[];
}

/** Another process may remove a file at any time, and a damaged file must not affect the others. */
function emptyOnError<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

const readNotes = (file: string): readonly TimelineNote[] =>
  emptyOnError(() => readFileSync(file, 'utf8').split('\n')).flatMap((line) =>
    line === '' ? [] : emptyOnError(() => [noteSchema.parse(JSON.parse(line))]),
  );

/**
 * Reads the files of other processes, oldest first, and deletes those that are too old or no longer fit. `before` is
 * the previous result, which is reused for files that have not changed.
 */
export function readNoteFiles(
  folder: string,
  ownName: string,
  now: number,
  before: readonly NoteFile[] = [],
): readonly NoteFile[] {
  const known = new Map(before.map((file) => [file.name, file]));
  const listed = emptyOnError(() => readdirSync(folder))
    .filter((name) => /\.jsonl(?:\.new)?$/.test(name))
    .flatMap((name) => emptyOnError(() => [{ name, stats: lstatSync(path.join(folder, name)) }]))
    .filter(({ stats }) => stats.isFile())
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  const files: NoteFile[] = [];
  let bytesLeft = maxFolderBytes;
  for (const { name, stats } of listed) {
    const file = path.join(folder, name);
    const writtenAt = stats.mtimeMs;
    const bytes = Math.max(stats.size, diskBlockBytes);
    if (now - writtenAt > maxTimelineAgeMs || bytes > maxFileBytes || bytesLeft < bytes) {
      emptyOnError(() => [rmSync(file)]);
      continue;
    }
    bytesLeft -= bytes;
    if (name === `${ownName}.jsonl` || !name.endsWith('.jsonl')) continue;
    const last = known.get(name);
    files.push(last?.writtenAt === writtenAt ? last : { name, writtenAt, notes: readNotes(file) });
  }
  return files.reverse();
}
