import * as z from 'zod';
import { minuteMs } from '../../domain/base/duration.ts';
import { parseJsonOrUndefined } from '../../domain/base/parse-json.ts';
import { maxWorkNotes, workNotesAnnotation } from '../../domain/cluster/history/colleagues.ts';
import { notedKinds, type WorkNote } from '../../domain/cluster/history/work-note.ts';

const timeSchema = z.iso.datetime().transform((text) => Date.parse(text));

const noteSchema = z.object({
  by: z.string().regex(/^[\w@.-]{1,100}$/),
  kind: z.enum(notedKinds),
  at: timeSchema,
  endedAt: timeSchema.nullable(),
  end: z.enum(['succeeded', 'failed', 'unknown']),
  restarts: z.boolean(),
  waits: z.boolean(),
  bootId: z.string(),
  keepsConfiguration: z.boolean().optional(),
  isStaged: z.boolean().optional(),
  trialMs: z
    .number()
    .min(0)
    .max(60 * minuteMs)
    .optional(),
});

/** Anybody may have written the annotation, so a note that does not fit is dropped. */
export function parseWorkNotes(annotations: Readonly<Record<string, string>>): readonly WorkNote[] {
  const text = annotations[workNotesAnnotation];
  if (text === undefined) return [];
  const items = parseJsonOrUndefined(text);
  if (!Array.isArray(items)) return [];
  return items.slice(-maxWorkNotes).flatMap((item) => noteSchema.safeParse(item).data ?? []);
}

const formatTime = (at: number): string => new Date(at).toISOString();

export const formatWorkNotes = (notes: readonly WorkNote[]): string =>
  JSON.stringify(
    notes.map((note) => ({ ...note, at: formatTime(note.at), endedAt: note.endedAt && formatTime(note.endedAt) })),
  );
