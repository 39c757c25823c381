import { lstatSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { hashText } from '../../domain/hash.ts';
import { getNoteEndTime, maxTimelineAgeMs, periodKinds, type TimelineNote } from '../../domain/timeline/notes.ts';
import { makePrivateFolderSync, writeTextAtomically } from '../../run-step/durable.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import type { ClusterState } from '../cluster.ts';

/**
 * Each process writes its own file and only reads those of the others, so no lock is needed. A file has one note per
 * line, and is replaced atomically.
 */

const maxFileBytes = 1_000_000;
const maxFolderBytes = 4_000_000;
/** Even the smallest file takes up this much disk space. */
const blockBytes = 4096;

const text = z.string().transform((value) => sanitizeLine(value).slice(0, 500));
/** Messages are sanitised on reading, because older versions stored them with their secrets. */
const message = z.string().transform(sanitizeMessage).pipe(text);
/** The limit keeps times within the range of a `Date`. */
const at = z.number().min(0).max(8e15);
const machine = z.object({ id: text.nullable(), name: text, address: text });
const pastBoot = z.object({
  startedAt: at.nullable(),
  previousEndedAt: at.nullable(),
  cause: z.enum(['requested', 'upgrade', 'power-button', 'failed', 'unexpected', 'unknown']),
  detail: message.nullable(),
  hardware: text.nullable(),
});

const noteSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('watch'), at, until: at, only: z.array(text).optional() }),
  z.object({
    kind: z.literal('spell'),
    machine: machine.nullable(),
    what: z.enum(periodKinds),
    subject: text,
    reason: message,
    at,
    until: at,
    sawStart: z.boolean(),
    sawEnd: z.boolean(),
  }),
  z.object({ kind: z.literal('boot'), machine, at, marker: text, version: text }),
  z.object({ kind: z.literal('log'), machine, at, marker: text, boots: z.array(pastBoot) }),
  z.object({ kind: z.literal('reset'), machine, at, hardware: text }),
  z.object({ kind: z.literal('kubelet'), machine, at, version: text }),
  z.object({ kind: z.literal('configured'), machine, at }),
  z.object({ kind: z.literal('leader'), machine, at }),
  z.object({ kind: z.literal('members'), at, members: z.array(z.object({ id: text, name: text })) }),
  z.object({
    kind: z.literal('kill'),
    machine,
    at,
    podUid: text.nullable(),
    process: message.nullable(),
    pod: text.nullable(),
  }),
]);

/** A cluster without a CA, as with Omni, can be identified only by its context name. */
export const timelineFolder = (
  stateFolder: string,
  { clusterKey, context }: Pick<ClusterState, 'clusterKey' | 'context'>,
): string => path.join(stateFolder, 'timeline', clusterKey ?? `context-${hashText(context).toString(16)}`);

/** Writes the newest notes that fit in a file. File system errors are thrown. */
export function writeNotes(folder: string, name: string, notes: readonly TimelineNote[]): void {
  let room = maxFileBytes;
  const lines = notes
    .toSorted((a, b) => getNoteEndTime(b) - getNoteEndTime(a))
    .map((note) => `${JSON.stringify(note)}\n`)
    .filter((line) => {
      room -= Buffer.byteLength(line);
      return room >= 0;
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
function orNothing<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

const notesIn = (file: string): readonly TimelineNote[] =>
  orNothing(() => readFileSync(file, 'utf8').split('\n')).flatMap((line) =>
    line === '' ? [] : orNothing(() => [noteSchema.parse(JSON.parse(line))]),
  );

/**
 * Reads the files of other processes, oldest first, and deletes those that are too old or no longer fit. `before` is
 * the previous result, which is reused for files that have not changed.
 */
export function readNoteFiles(
  folder: string,
  own: string,
  now: number,
  before: readonly NoteFile[] = [],
): readonly NoteFile[] {
  const known = new Map(before.map((file) => [file.name, file]));
  const listed = orNothing(() => readdirSync(folder))
    .filter((name) => /\.jsonl(?:\.new)?$/.test(name))
    .flatMap((name) => orNothing(() => [{ name, stats: lstatSync(path.join(folder, name)) }]))
    .filter(({ stats }) => stats.isFile())
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  const files: NoteFile[] = [];
  let room = maxFolderBytes;
  for (const { name, stats } of listed) {
    const [file, writtenAt, bytes] = [path.join(folder, name), stats.mtimeMs, Math.max(stats.size, blockBytes)];
    if (now - writtenAt > maxTimelineAgeMs || bytes > maxFileBytes || room < bytes) {
      orNothing(() => [rmSync(file)]);
      continue;
    }
    room -= bytes;
    if (name === `${own}.jsonl` || !name.endsWith('.jsonl')) continue;
    const last = known.get(name);
    files.push(last?.writtenAt === writtenAt ? last : { name, writtenAt, notes: notesIn(file) });
  }
  return files.reverse();
}
