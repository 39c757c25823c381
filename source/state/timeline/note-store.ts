import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { dayMs } from '../../domain/base/duration.ts';
import { getNoteEndTime, getNoteKey, maxTimelineAgeMs, type TimelineNote } from '../../domain/timeline/notes.ts';
import { explainError } from '../../text/file-text.ts';
import { type NoteFile, readNoteFiles, writeNotes } from './note-files.ts';

/** Holds the notes of one cluster, from this process and from others. */
export interface NoteStore {
  all(): readonly TimelineNote[];
  /** Returns true if any of the notes was new. */
  add(notes: readonly TimelineNote[]): boolean;
  /** Reads what other processes have written since the last load. */
  reload(): void;
  /** Returns the reason the notes cannot be saved, or null on success. */
  save(): string | null;
}

/** If a note is added again and its file is older than this, it is saved anew so as not to expire with that file. */
const noteRenewalAgeMs = dayMs;

/** These notes describe a state, so they are retained even when older than the timeline. */
const stateNoteKinds: readonly TimelineNote['kind'][] = ['boot', 'log', 'kubelet', 'facts', 'leader', 'members'];

export function openNoteStore(folder: string, now: () => number): NoteStore {
  const name = `${new Date(now()).toISOString().slice(0, 10)}-${randomUUID().slice(0, 8)}`;
  const own = new Map<string, TimelineNote>();
  let files: readonly NoteFile[] = [];
  let others = new Map<string, { readonly note: TimelineNote; readonly writtenAt: number }>();
  let isSaved = true;

  function reload(): void {
    files = readNoteFiles(folder, name, now(), files);
    others = new Map(
      files.flatMap(({ notes, writtenAt }) => notes.map((note) => [getNoteKey(note), { note, writtenAt }] as const)),
    );
  }

  function addOne(note: TimelineNote): boolean {
    const key = getNoteKey(note);
    const stored = others.get(key);
    const isNew = !isDeepStrictEqual(own.get(key) ?? stored?.note, note);
    if (isNew || (!own.has(key) && now() - (stored?.writtenAt ?? 0) > noteRenewalAgeMs)) {
      own.set(key, note);
      isSaved = false;
    }
    return isNew;
  }

  reload();
  return {
    reload,
    all: () => [...[...others].flatMap(([key, { note }]) => (own.has(key) ? [] : [note])), ...own.values()],
    add: (notes) => notes.map(addOne).includes(true),
    save() {
      if (isSaved) return null;
      for (const [key, note] of own) {
        if (!stateNoteKinds.includes(note.kind) && now() - getNoteEndTime(note) > maxTimelineAgeMs) own.delete(key);
      }
      try {
        writeNotes(folder, name, [...own.values()]);
      } catch (error) {
        return `the timeline cannot be saved in ${folder}: ${explainError(error)}`;
      }
      isSaved = true;
      return null;
    },
  };
}
