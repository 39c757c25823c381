import { rmSync } from 'node:fs';
import * as z from 'zod';
import type { SavedSignals } from '../../domain/judge/record.ts';
import { type Signal, signalKinds, signalSources } from '../../domain/judge/signals.ts';
import { tryReadJson, writeTextAtomically } from '../../run-step/durable-files.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

const textSchema = z.string().transform(sanitizeLine);
const periodFields = { from: z.number(), to: z.number().nullable() };

const sourcesByWord: Readonly<Record<string, Signal['source']>> = { event: 'event', kernel: 'log', service: 'talos' };

/** In version 1, only a signature's first word says where a signal came from. */
const getOldSource = (signature: string): Signal['source'] => sourcesByWord[signature.split(' ')[0] ?? ''] ?? 'pods';

const fileSchema = z.object({
  version: z.literal([1, 2]),
  knownUntil: z.number(),
  logsReadAt: z.record(textSchema, z.number()).default({}),
  changed: z.array(textSchema),
  failingJobs: z.array(textSchema).default([]),
  steps: z.array(
    z.object({
      ticket: z.int(),
      node: textSchema,
      isControlPlane: z.boolean(),
      downAt: z.number().nullable(),
      ...periodFields,
    }),
  ),
  outages: z.array(
    z.object({ subject: textSchema, isDown: z.boolean(), node: textSchema.optional(), ...periodFields }),
  ),
  signals: z.array(
    z
      .object({
        signature: textSchema,
        kind: z.enum(signalKinds),
        source: z.enum(signalSources).optional(),
        subject: textSchema,
        node: textSchema.nullable(),
        text: textSchema,
        brief: textSchema.optional(),
        uptimeMs: z.number().optional(),
        isKilled: z.boolean().optional(),
        times: z.array(z.number()),
        state: z.object({ at: z.number(), isFailing: z.boolean() }).optional(),
      })
      .transform(({ source, ...one }) => ({ ...one, source: source ?? getOldSource(one.signature) })),
  ),
});

const getPath = (journal: string): string => journal.replace(/(?:\.jsonl)?$/, '.signals');

/** Undefined if the run has none yet, or the file is damaged. */
export const loadSignals = (journal: string): SavedSignals | undefined =>
  fileSchema.safeParse(tryReadJson(getPath(journal))).data;

/** @param saved - null deletes the file */
export function saveSignals(journal: string, saved: SavedSignals | null): void {
  try {
    if (saved) writeTextAtomically(getPath(journal), JSON.stringify({ version: 2, ...saved }));
    else rmSync(getPath(journal), { force: true });
  } catch {
    // The journal reports a full disk. A resumed run then has the last file, and the events that Kubernetes keeps.
  }
}
