import { rmSync } from 'node:fs';
import * as z from 'zod';
import { minuteMs } from '../../domain/base/duration.ts';
import type { SavedSignals } from '../../domain/comparison/record.ts';
import {
  listOccurrences,
  type Signal,
  type SignalSeries,
  signalKinds,
  signalSources,
} from '../../domain/comparison/signals.ts';
import { tryReadJson, writeTextAtomically } from '../../run-step/durable-files.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

const textSchema = z.string().transform(sanitizeLine);
const periodFields = { from: z.number(), to: z.number().nullable() };

const sourcesByWord: Readonly<Record<string, Signal['source']>> = { event: 'event', kernel: 'log', service: 'talos' };

/** In version 1, only a signature's first word says where a signal came from. */
const getOldSource = (signature: string): Signal['source'] => sourcesByWord[signature.split(' ')[0] ?? ''] ?? 'pods';

const fileSchema = z.object({
  version: z.literal([1, 2, 3]),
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
      bootId: textSchema.nullable().optional(),
      isBootReported: z.boolean().optional(),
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
        objectWarnings: z.number().optional(),
        times: z.array(z.number()),
        state: z.object({ at: z.number(), isFailing: z.boolean() }).optional(),
      })
      .transform(({ source, ...rest }) => ({ ...rest, source: source ?? getOldSource(rest.signature) })),
  ),
});

/** Before version 3, a step's own boot was stored too, and was known by coming within a minute of the step. */
const isOldOwnBoot = (series: SignalSeries, steps: SavedSignals['steps']): boolean =>
  series.kind === 'boot' &&
  listOccurrences(series).every(([at]) =>
    steps.some(({ node, from, to }) => node === series.node && at >= from && at <= (to ?? at) + minuteMs),
  );

const getPath = (journal: string): string => journal.replace(/(?:\.jsonl)?$/, '.signals');

/** Undefined if the run has none yet, or the file is damaged. */
export function loadSignals(journal: string): SavedSignals | undefined {
  const saved = fileSchema.safeParse(tryReadJson(getPath(journal))).data;
  if (!saved || saved.version > 2) return saved;
  return { ...saved, signals: saved.signals.filter((signal) => !isOldOwnBoot(signal, saved.steps)) };
}

/** @param saved - null deletes the file */
export function saveSignals(journal: string, saved: SavedSignals | null): void {
  try {
    if (saved) writeTextAtomically(getPath(journal), JSON.stringify({ version: 3, ...saved }));
    else rmSync(getPath(journal), { force: true });
  } catch {
    // The journal reports a full disk. A resumed run then has the last file, and the events that Kubernetes keeps.
  }
}
