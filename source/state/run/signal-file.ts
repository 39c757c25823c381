import { rmSync } from 'node:fs';
import * as z from 'zod';
import type { SavedCanary } from '../../domain/canary/record.ts';
import { signalKinds } from '../../domain/canary/signals.ts';
import { tryReadJson, writeTextAtomically } from '../../run-step/durable-files.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

const textSchema = z.string().transform(sanitizeLine);
const periodFields = { from: z.number(), to: z.number().nullable() };

const fileSchema = z.object({
  version: z.literal(1),
  knownUntil: z.number(),
  changed: z.array(textSchema),
  steps: z.array(
    z.object({
      ticket: z.int(),
      node: textSchema,
      isControlPlane: z.boolean(),
      downAt: z.number().nullable(),
      ...periodFields,
    }),
  ),
  outages: z.array(z.object({ subject: textSchema, isDown: z.boolean(), ...periodFields })),
  signals: z.array(
    z.object({
      signature: textSchema,
      kind: z.enum(signalKinds),
      subject: textSchema,
      node: textSchema.nullable(),
      text: textSchema,
      uptimeMs: z.number().optional(),
      isKilled: z.boolean().optional(),
      times: z.array(z.number()),
    }),
  ),
});

const getPath = (journal: string): string => journal.replace(/(?:\.jsonl)?$/, '.signals');

/** Undefined if the run has none yet, or the file is damaged. */
export const loadSignals = (journal: string): SavedCanary | undefined =>
  fileSchema.safeParse(tryReadJson(getPath(journal))).data;

/** @param saved - null deletes the file */
export function saveSignals(journal: string, saved: SavedCanary | null): void {
  try {
    if (saved) writeTextAtomically(getPath(journal), JSON.stringify({ version: 1, ...saved }));
    else rmSync(getPath(journal), { force: true });
  } catch {
    // The journal reports a full disk. A resumed run then has the last file, and the events that Kubernetes keeps.
  }
}
