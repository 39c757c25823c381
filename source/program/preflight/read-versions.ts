import { readFileSync } from 'node:fs';
import * as z from 'zod';
import type { PastVersionChange } from '../../domain/preflight/survey.ts';
import { listJournalFiles } from '../../state/run/journal.ts';

/** Reboots and changes of the configuration have reports too, and an upgrade must still be found among them. */
const maxReports = 100;

const nodeSchema = z.object({
  name: z.string(),
  address: z.string(),
  versionBefore: z.string(),
  versionPlanned: z.string(),
  versionAfter: z.string().nullable(),
  schematic: z.string().nullable(),
  before: z.object({ schematic: z.string().nullable(), configDigest: z.string().optional() }).optional(),
  commands: z.array(z.unknown()),
});

const reportSchema = z.object({
  cluster: z.object({ id: z.string() }),
  task: z.literal('upgrade'),
  endedAt: z.iso.datetime(),
  working: z.array(z.string()).default([]),
  nodes: z.array(nodeSchema),
});

/** A node that was last seen on another version has not kept the change. One that was not seen again may have. */
const hasChanged = ({ commands, versionPlanned, versionAfter }: z.infer<typeof nodeSchema>): boolean =>
  commands.length > 0 && (versionAfter ?? versionPlanned) === versionPlanned;

/** Reads from the reports of earlier runs what each node ran before, newest first. */
export function readVersionChanges(stateFolder: string): readonly PastVersionChange[] {
  return listJournalFiles(stateFolder)
    .slice(0, maxReports)
    .flatMap((journal) => {
      try {
        const report = reportSchema.parse(JSON.parse(readFileSync(journal.replace(/jsonl$/, 'json'), 'utf8')));
        const nodes = report.nodes
          .filter(hasChanged)
          .map(({ name, address, versionBefore: from, versionPlanned: to, schematic, before }) => ({
            name,
            address,
            from,
            to,
            schematic,
            before,
          }));
        return { clusterId: report.cluster.id, day: report.endedAt.slice(0, 10), nodes, working: report.working };
      } catch {
        // The run has not ended, or was no upgrade.
        return [];
      }
    });
}
