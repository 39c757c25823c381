import { readFileSync } from 'node:fs';
import * as z from 'zod';
import type { PastUpgrade, PastVersionChange, RecordedHistory } from '../../domain/preflight/survey.ts';
import { listRecentJournals } from '../../state/run/journal-owners.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** Reboots and changes of the configuration have reports too, and an upgrade must still be found among them. */
const maxReports = 100;

const outcomeSchema = z.object({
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

function toPastUpgrade(report: z.infer<typeof outcomeSchema>): PastUpgrade | null {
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

const changeSchema = z.object({
  cluster: z.object({ id: z.string() }),
  task: z.literal('upgrade'),
  endedAt: z.iso.datetime(),
  working: z.array(z.string()).default([]),
  nodes: z.array(nodeSchema),
});

/** A node that was last seen on another version has not kept the change. One that was not seen again may have. */
const hasChanged = ({ commands, versionPlanned, versionAfter }: z.infer<typeof nodeSchema>): boolean =>
  commands.length > 0 && (versionAfter ?? versionPlanned) === versionPlanned;

function toVersionChange({ cluster, endedAt, nodes, working }: z.infer<typeof changeSchema>): PastVersionChange {
  const changed = nodes
    .filter(hasChanged)
    .map(({ name, address, versionBefore: from, versionPlanned: to, schematic, before }) => ({
      name,
      address,
      from,
      to,
      schematic,
      before,
    }));
  return { clusterId: cluster.id, day: endedAt.slice(0, 10), nodes: changed, working };
}

interface PastRun {
  readonly upgrade: PastUpgrade | null;
  readonly change: PastVersionChange | null;
}

/** Returns null if the run has no report yet. */
function readReport(journal: string): PastRun | null {
  try {
    const report: unknown = JSON.parse(readFileSync(journal.replace(/jsonl$/, 'json'), 'utf8'));
    const outcome = outcomeSchema.safeParse(report).data;
    const change = changeSchema.safeParse(report).data;
    return { upgrade: outcome ? toPastUpgrade(outcome) : null, change: change ? toVersionChange(change) : null };
  } catch {
    return null;
  }
}

/** Reads what earlier runs have reported, newest first. A report never changes, so each is read once. */
export function createReportReader(
  stateFolder: string,
): () => Required<Pick<RecordedHistory, 'upgrades' | 'versionChanges'>> {
  let known = new Map<string, PastRun | null>();
  return () => {
    const journals = listRecentJournals(stateFolder, maxReports);
    known = new Map(journals.map((journal) => [journal, known.get(journal) ?? readReport(journal)]));
    const runs = [...known.values()];
    return {
      upgrades: runs.flatMap((run) => run?.upgrade ?? []),
      versionChanges: runs.flatMap((run) => run?.change ?? []),
    };
  };
}
