import * as z from 'zod';
import type { CronJobRun, WatchedCronJob } from '../../domain/apps/cron-jobs.ts';
import { formatWorkloadKey } from '../../domain/kubernetes/workload.ts';
import { listSchema, oneLineSchema, optionalLineSchema } from '../client/schemas.ts';

const timeSchema = z
  .string()
  .nullish()
  .transform((text) => Date.parse(text ?? '') || 0);

export const jobMetadataSchema = z.object({
  namespace: oneLineSchema,
  name: oneLineSchema,
  uid: optionalLineSchema,
  creationTimestamp: timeSchema,
  ownerReferences: listSchema(z.object({ kind: z.string(), name: oneLineSchema, uid: optionalLineSchema })),
});

export const cronJobSchema = z.object({
  metadata: jobMetadataSchema,
  spec: z.object({ suspend: z.boolean().nullish() }).nullish(),
  status: z.object({ lastSuccessfulTime: timeSchema }).nullish(),
});

const conditionSchema = z.object({
  type: z.string(),
  status: z.string(),
  reason: optionalLineSchema,
  lastTransitionTime: timeSchema,
});
const runSchema = z.object({
  metadata: jobMetadataSchema,
  status: z.object({ conditions: listSchema(conditionSchema) }).nullish(),
});

export function parseCronJob(item: unknown): WatchedCronJob | null {
  const { data } = cronJobSchema.safeParse(item);
  if (!data) return null;
  const { namespace, name, uid } = data.metadata;
  return {
    id: formatWorkloadKey({ kind: 'CronJob', namespace, name }),
    uid,
    isSuspended: data.spec?.suspend ?? false,
    succeededAt: data.status?.lastSuccessfulTime ?? 0,
  };
}

/** A Job has no `run` while it still tries, or if it belongs to no CronJob. */
export function parseJob(item: unknown): { readonly id: string; readonly run?: CronJobRun } | null {
  const { data } = runSchema.safeParse(item);
  if (!data) return null;
  const { namespace, name, ownerReferences, creationTimestamp: createdAt } = data.metadata;
  const id = `${namespace}/${name}`;
  const owner = ownerReferences.find(({ kind }) => kind === 'CronJob');
  const end = data.status?.conditions.find(
    ({ type, status }) => status === 'True' && ['Complete', 'Failed'].includes(type),
  );
  if (!owner || !end) return { id };
  const failure = end.type === 'Failed' ? end.reason || end.type : null;
  return { id, run: { name, cronJobUid: owner.uid, createdAt, endedAt: end.lastTransitionTime || createdAt, failure } };
}
