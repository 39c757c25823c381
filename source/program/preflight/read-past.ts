import { readFileSync } from 'node:fs';
import * as z from 'zod';
import type { PastChange } from '../../domain/history.ts';
import type { PastUpgrade, RecordedHistory } from '../../domain/preflight/survey.ts';
import { listKnownBoots } from '../../domain/timeline/known-boots.ts';
import { groupByMachine } from '../../domain/timeline/notes.ts';
import { listJournalFiles } from '../../state/run/journal.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { ClusterStore } from '../../state/store.ts';
import { getTimelineFolder, type NoteFile, readNoteFiles } from '../../state/timeline/note-files.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { readVersionChanges } from './read-versions.ts';

/** Reads the audit log and the timeline, from which a plan learns what else is on a node's disk. */
export function createNodeHistoryReader(
  stateFolder: string,
  cluster: ClusterStore,
  readChanges: () => readonly PastChange[],
): () => RecordedHistory {
  let files: readonly NoteFile[] = [];
  return () => {
    const state = cluster.getState();
    const nodes = selectNodes(state.nodes);
    files = readNoteFiles(getTimelineFolder(stateFolder, state), '', Date.now(), files);
    const { of } = groupByMachine(
      files.flatMap(({ notes }) => notes),
      nodes,
    );
    const boots = Object.fromEntries(nodes.map((node) => [node.address, listKnownBoots(of(node))]));
    return {
      changes: readChanges(),
      boots,
      upgrades: readPastUpgrades(stateFolder),
      versionChanges: readVersionChanges(stateFolder),
    };
  };
}

const maxReports = 20;
const reportSchema = z.object({
  cluster: z.object({ id: z.string() }),
  outcome: z.string(),
  to: z.string(),
  endedAt: z.iso.datetime(),
  broke: z.array(z.string().transform(sanitizeLine)).default([]),
  wayBack: z
    .object({ version: z.string(), isLikelyCause: z.boolean(), text: z.string().transform(sanitizeLine) })
    .optional(),
  nodes: z.array(z.object({ state: z.string(), seconds: z.number().nullable() })).catch([]),
  downtime: z.array(z.object({ workload: z.string(), downWith: z.array(z.string()).default([]) })).catch([]),
});

function toPastUpgrade(report: z.infer<typeof reportSchema>): PastUpgrade | null {
  const { cluster, outcome, to, endedAt, broke, wayBack, nodes, downtime } = report;
  const about = { clusterId: cluster.id, day: endedAt.slice(0, 10), ...(wayBack && { result: wayBack.text }) };
  // A downgrade is also the last word on the version that it has left.
  if (wayBack && outcome !== 'aborted')
    return { ...about, to: wayBack.version, broke: wayBack.isLikelyCause ? [wayBack.text] : [] };
  if (outcome !== 'complete') return broke.length > 0 ? { ...about, to, broke } : null;
  const nodeSeconds = nodes.flatMap(({ state, seconds }) => (state === 'done' && seconds) || []);
  const clients = downtime.flatMap(({ workload: client, downWith }) => downWith.map((server) => ({ client, server })));
  return {
    ...about,
    to,
    broke,
    ...(nodeSeconds.length > 0 && { nodeSeconds }),
    ...(clients.length > 0 && { clients }),
  };
}

export function readPastUpgrades(stateFolder: string): readonly PastUpgrade[] {
  return listJournalFiles(stateFolder)
    .slice(0, maxReports)
    .flatMap((journal) => {
      try {
        const report = reportSchema.parse(JSON.parse(readFileSync(journal.replace(/jsonl$/, 'json'), 'utf8')));
        return toPastUpgrade(report) ?? [];
      } catch {
        // The run has not ended, or was no upgrade.
        return [];
      }
    });
}
