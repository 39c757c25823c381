import { readFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import type { ReadingName } from '../../domain/base/freshness.ts';
import { faultLevels, getWorstLevel, type Mute } from '../../domain/base/mutes.ts';
import { parseJsonOrUndefined } from '../../domain/base/parse-json.ts';
import { findingNames } from '../../domain/cluster/status/finding-kinds.ts';
import { toFindingFault } from '../../domain/doctor/finding.ts';
import { emptyIncidentRecord, type IncidentRecord, type RecordedFault } from '../../domain/incidents/incidents.ts';
import { muteFaultAlways } from '../../domain/incidents/muting.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { makePrivateFolderSync, tryReadJson, writeTextAtomically } from '../../run-step/durable-files.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterState } from '../cluster.ts';
import { getClusterFileName } from '../cluster-file-name.ts';
import { lockCluster } from '../run/lock.ts';

const lineSchema = z.string().transform((text) => sanitizeLine(text));
const faultSchema = z.object({ key: z.string(), level: z.enum(faultLevels) });

const subjectSchema = z.union([
  z.object({ kind: z.literal('node'), address: z.string(), name: lineSchema }),
  z.object({ kind: z.literal('app'), name: lineSchema }),
  z.object({ kind: z.literal('run'), leftovers: z.array(lineSchema) }),
  z.object({ kind: z.enum(['etcd', 'storage', 'link', 'cluster']) }),
]);

const firstFaultSchema = faultSchema.extend({
  subject: subjectSchema,
  short: lineSchema,
  finding: z
    .object({
      name: z.enum(findingNames),
      id: z.string(),
      readings: z.array(z.string().transform((name) => name as ReadingName)),
    })
    .nullable(),
  since: z.number(),
  seenAt: z.number(),
  worseAt: z.number(),
  listedAt: z.number(),
  goneAt: z.number().nullable(),
  calmMs: z.number(),
  flapMs: z.number(),
  isEtcdLoss: z.boolean(),
});

const muteSchema = z.object({
  key: z.string(),
  text: lineSchema,
  at: z.number(),
  isAlways: z.boolean(),
  faults: z.array(faultSchema),
});

const firstVersionSchema = z.object({
  version: z.literal(1),
  incidents: z.array(z.object({ subject: subjectSchema, faults: z.array(firstFaultSchema) })),
  told: z.array(faultSchema.extend({ seenAt: z.number() })),
  mutes: z.array(muteSchema),
});

/** Version 1 had one log for all receivers. It also stored a lost link, which now stays in its view. */
function migrateFirstVersion({ incidents, told, mutes }: z.infer<typeof firstVersionSchema>): IncidentRecord {
  const migrated = incidents.flatMap(({ subject, faults: all }) => {
    const faults = all.filter((fault) => fault.subject.kind !== 'link');
    const known = told.filter(({ key, seenAt }) =>
      faults.some((fault) => fault.key === key && fault.seenAt === seenAt),
    );
    const migrate = (fault: (typeof faults)[number]): RecordedFault => ({
      ...fault,
      id: `${fault.key} ${fault.seenAt}`,
      occurrence: 1,
      isFlapping: false,
      knownLevel: known.some(({ key }) => key === fault.key) ? getWorstLevel(known) : null,
    });
    if (subject.kind !== 'link') return { subject, faults: faults.map(migrate) };
    return faults.map((fault) => ({ subject: fault.subject, faults: [migrate(fault)] }));
  });
  return { ...emptyIncidentRecord, incidents: migrated, mutes };
}

const occurrenceFields = { id: z.string(), occurrence: z.number(), isFlapping: z.boolean() };

const recordedFaultSchema = firstFaultSchema.extend({
  ...occurrenceFields,
  knownLevel: z.enum(faultLevels).nullable(),
});

const logSchema = z.object({
  delivered: z.array(z.object({ ...occurrenceFields, level: z.enum(faultLevels), isEffect: z.boolean() })),
  missed: z.array(z.string()),
  messageCount: z.number(),
});

const version = 2;

const fileSchema = z.union([
  z
    .object({
      version: z.literal(version),
      incidents: z.array(z.object({ subject: subjectSchema, faults: z.array(recordedFaultSchema) })),
      logs: z.record(z.string(), logSchema),
      mutes: z.array(muteSchema),
      nodeNames: z.record(z.string(), lineSchema),
    })
    .transform(({ version: _version, ...record }): IncidentRecord => record),
  firstVersionSchema.transform(migrateFirstVersion),
]);

const olderMutesSchema = z.object({ findings: z.array(z.string().catch('')) });
const olderFindingSchema = z.tuple([z.string(), z.string(), z.string(), z.enum(faultLevels), z.string().nullable()]);
const olderAppPrefix = 'app ';

/** Earlier versions stored a list of IDs, each of which was muted for good. */
function toMute(id: string): Mute | null {
  if (id.startsWith(olderAppPrefix))
    return {
      ...muteFaultAlways({ key: id, level: 'bad' }, sanitizeLine(getAppName(id.slice(olderAppPrefix.length)))),
      at: 0,
    };
  const { data } = olderFindingSchema.safeParse(parseJsonOrUndefined(id));
  if (!data) return null;
  const [name, key, variant, severity, node] = data;
  const text = sanitizeLine(`${node ?? 'cluster'}: ${key.startsWith(name) ? key : name}`);
  return { ...muteFaultAlways(toFindingFault({ key, variant, severity, node }), text), at: 0 };
}

export interface IncidentFile {
  /** Returns null if the file is as this process last saw it. A damaged file has no incidents and no mutes. */
  readonly readIfChanged: () => IncidentRecord | null;
  /** @throws any file system error */
  readonly write: (record: IncidentRecord) => void;
  /**
   * Locks the record, or the right to send to a receiver. Returns a function that unlocks it, or null while another
   * process has it.
   * @throws any file system error
   */
  readonly lock: (receiver?: string) => (() => void) | null;
}

export function openIncidentFile(
  stateFolder: string,
  { clusterKey, context }: Pick<ClusterState, 'clusterKey' | 'context'>,
): IncidentFile {
  // A cluster without a CA, as with Omni, can be identified only by its context.
  const name = `${getClusterFileName({ clusterKey, context })}.json`;
  const folder = path.join(stateFolder, 'incidents');
  const file = path.join(folder, name);
  let lastText: string | null | undefined;

  function readText(): string | null {
    try {
      return readFileSync(file, 'utf8');
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ENOENT' ? null : '';
    }
  }

  function readOlderMutes(): readonly Mute[] {
    const { data } = olderMutesSchema.safeParse(tryReadJson(path.join(stateFolder, 'muted', name)));
    return data?.findings.flatMap((id) => toMute(id) ?? []) ?? [];
  }

  return {
    readIfChanged() {
      const text = readText();
      if (text === lastText) return null;
      lastText = text;
      if (text === null) return { ...emptyIncidentRecord, mutes: readOlderMutes() };
      return fileSchema.safeParse(parseJsonOrUndefined(text.trim())).data ?? emptyIncidentRecord;
    },
    write(record) {
      const text = `${JSON.stringify({ version, ...record })}\n`;
      makePrivateFolderSync(folder);
      writeTextAtomically(file, text);
      lastText = text;
    },
    lock(receiver) {
      const lock = lockCluster(folder, receiver === undefined ? name : `${name} ${receiver}`, Date.now());
      return lock.kind === 'ours' ? lock.release : null;
    },
  };
}
