import * as z from 'zod';
import { dayMs } from '../../domain/base/duration.ts';
import type { CronJobState, WorkloadReading } from '../../domain/comparison/types.ts';
import { toWorkloadKey } from '../../domain/kubernetes/workload.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { KubernetesClient } from '../client/api.ts';
import { readResourceList } from '../client/list.ts';
import { conditionsSchema, listSchema, oneLineSchema } from '../client/schemas.ts';
import { podsListRequest } from '../cluster/read-kubernetes.ts';
import { cronJobSchema, jobMetadataSchema } from './job-objects.ts';

const jobSchema = z.object({
  metadata: jobMetadataSchema,
  status: z.object({ conditions: conditionsSchema }).nullish(),
});
const exitSchema = z.object({ terminated: z.object({ exitCode: z.number().default(0) }).nullish() }).nullish();
const containersSchema = listSchema(
  z.object({ restartCount: z.number().default(0), state: exitSchema, lastState: exitSchema }),
);
const jobPodSchema = z.object({
  metadata: jobMetadataSchema,
  spec: z.object({ nodeName: oneLineSchema.default('') }),
  status: z.object({
    phase: z.string().default(''),
    conditions: conditionsSchema,
    initContainerStatuses: containersSchema,
    containerStatuses: containersSchema,
  }),
});

type Job = z.output<typeof jobSchema>;
type JobPod = z.output<typeof jobPodSchema>;

/** A CronJob that has failed this recently fails now and then anyway. */
const minReliableMs = dayMs;
/** A Job that has not given up may succeed at its second attempt. */
const minFailedAttempts = 2;

const hasCondition = ({ status }: Job, type: string): boolean =>
  status?.conditions.some((condition) => condition.type === type && condition.status === 'True') ?? false;

const groupByOwner = <T extends Job>(items: readonly T[], kind: string) =>
  Map.groupBy(
    items,
    ({ metadata }) => `${metadata.namespace}/${metadata.ownerReferences.find((owner) => owner.kind === kind)?.name}`,
  );

const getId = ({ metadata }: Pick<Job, 'metadata'>): string => `${metadata.namespace}/${metadata.name}`;
const listContainers = ({ status }: JobPod) => [...status.initContainerStatuses, ...status.containerStatuses];

const countFailures = (pod: JobPod): number =>
  Math.max(Number(pod.status.phase === 'Failed'), ...listContainers(pod).map(({ restartCount }) => restartCount));

function findFailure(job: Job, pods: readonly JobPod[] = []): CronJobState['failure'] {
  // An eviction or a shutdown is not the pod's fault.
  const failed = pods.filter((pod) => countFailures(pod) > 0 && !hasCondition(pod, 'DisruptionTarget'));
  const attempts = failed.reduce((sum, pod) => sum + countFailures(pod), 0);
  if (attempts < (hasCondition(job, 'Failed') ? 1 : minFailedAttempts)) return null;
  const code = failed
    .flatMap(listContainers)
    .map(({ state, lastState }) => (state?.terminated ?? lastState?.terminated)?.exitCode)
    .find(Boolean);
  return {
    startedAt: job.metadata.creationTimestamp,
    nodes: [...new Set(failed.map(({ spec }) => spec.nodeName))],
    reason: `the Job ${job.metadata.name} ${code ? `exits with code ${code}` : 'has failed'}`,
  };
}

async function readCronJobStates(api: KubernetesClient): Promise<ReadonlyMap<string, CronJobState>> {
  const list = (resource: string) => ({ path: `/apis/batch/v1/${resource}`, resource });
  const cronJobs = await readResourceList(api, { ...list('cronjobs'), item: cronJobSchema });
  if (cronJobs.length === 0) return new Map();
  const selectors = { fieldSelector: 'status.phase!=Succeeded', labelSelector: 'job-name' };
  const [jobs, pods] = await Promise.all([
    readResourceList(api, { ...list('jobs'), item: jobSchema }).then((all) => groupByOwner(all, 'CronJob')),
    readResourceList(api, { ...podsListRequest, ...selectors, item: jobPodSchema }).then((all) =>
      groupByOwner(all, 'Job'),
    ),
  ]);
  return new Map(
    cronJobs.map((cronJob) => {
      const succeededAt = cronJob.status?.lastSuccessfulTime ?? 0;
      const own = (jobs.get(getId(cronJob)) ?? []).toSorted(
        (a, b) => b.metadata.creationTimestamp - a.metadata.creationTimestamp,
      );
      const listSince = (at: number) =>
        own.filter((job) => job.metadata.creationTimestamp >= at && !hasCondition(job, 'Complete'));
      const failure =
        listSince(succeededAt)
          .map((job) => findFailure(job, pods.get(getId(job))))
          .find(Boolean) ?? null;
      const hasFailed = listSince(Math.min(succeededAt, api.now() - minReliableMs)).some((job) =>
        hasCondition(job, 'Failed'),
      );
      const isReliable = succeededAt > 0 && !hasFailed && !failure;
      const isFailing = succeededAt === 0 || listSince(succeededAt).some((job) => hasCondition(job, 'Failed'));
      return [toWorkloadKey('CronJob', getId(cronJob)), { isReliable, isFailing, failure }];
    }),
  );
}

/** Reads how the CronJobs have fared. A failure to do so leaves the other workloads readable. */
export const readCronJobs = (api: KubernetesClient): Promise<NonNullable<WorkloadReading['cronJobs']>> =>
  readCronJobStates(api).catch((error: unknown) => ({ problem: asAppErrorOrRethrow(error).message }));
