import * as z from 'zod';
import { parseTimestamp } from '../../domain/base/age.ts';
import { isSafeLogName, type ListedContainer } from '../../domain/logs/source.ts';
import { summarizeContainerStates } from '../../domain/tabs/container-status.ts';
import type { Container, ContainerUsage, ImageListRow, StaticPod } from '../../domain/tabs/containers.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { parseHumanSize } from './etcd.ts';
import { messageSchema, type ResourceReader, textSchema } from './resources.ts';
import type { TalosctlRow } from './table.ts';

export interface ContainerLogSource extends ListedContainer {
  /** `logs -k` takes this ID: `NAMESPACE/POD:CONTAINER`, plus `:` and the container's hash in newer versions. */
  readonly id: string;
  /** The ID, sanitised for display. */
  readonly name: string;
}

/** talosctl lists each container below its pod's sandbox, with this prefix. */
const treePrefixPattern = /^└─ /;

/**
 * Parses a row of `containers -k`, or returns null for an invalid row. It returns `no container` for a sandbox, which
 * has no log, and for an unprintable ID, which would be displayed differently from what talosctl needs.
 */
export function parseContainerName(row: TalosctlRow): ContainerLogSource | 'no container' | null {
  const { ID, STATUS } = row;
  if (ID === undefined || STATUS === undefined) return null;
  if (!treePrefixPattern.test(ID)) return 'no container';
  const id = ID.replace(treePrefixPattern, '');
  if (!isSafeLogName(id)) return 'no container';
  const isPending = STATUS === 'CONTAINER_CREATED' || STATUS === 'CONTAINER_UNKNOWN';
  return { id, name: sanitizeLine(id), isRunning: STATUS === 'CONTAINER_RUNNING', ...(isPending && { isPending }) };
}

const bytesPerMegabyte = 1_000_000;
const nanosecondsPerSecond = 1_000_000_000;

export function parseContainerRow(row: TalosctlRow): Container | null {
  const { NAMESPACE, ID, IMAGE, PID, STATUS } = row;
  if (ID === undefined || STATUS === undefined || ID === '' || STATUS === '') return null;
  const id = ID.replace(treePrefixPattern, '');
  const pid = Number(PID);
  return {
    namespace: sanitizeLine(NAMESPACE ?? ''),
    id,
    name: sanitizeLine(id),
    isInPod: treePrefixPattern.test(ID),
    image: sanitizeLine(IMAGE ?? ''),
    pid: Number.isInteger(pid) && pid > 0 ? pid : null,
    status: sanitizeLine(STATUS),
  };
}

/** Parses a row of `talosctl stats [-k]`. MEMORY(MB) has two decimals, and CPU is in nanoseconds. */
export function parseContainerStatsRow(row: TalosctlRow): ContainerUsage | null {
  const { ID } = row;
  const memory = Number(row['MEMORY(MB)'] || Number.NaN);
  const cpu = Number(row.CPU || Number.NaN);
  if (ID === undefined || ID === '' || !(memory >= 0) || !(cpu >= 0)) return null;
  return {
    id: ID.replace(treePrefixPattern, ''),
    memoryBytes: Math.round(memory * bytesPerMegabyte),
    cpuSeconds: cpu / nanosecondsPerSecond,
  };
}

const podConditionSchema = z.object({
  type: textSchema,
  status: z.string(),
  reason: textSchema.optional(),
  message: messageSchema.optional(),
  lastTransitionTime: z.string().nullish(),
});
const containerStateSchema = z.object({
  waiting: z.object({ reason: textSchema.optional(), message: messageSchema.optional() }).nullish(),
  running: z.object({ startedAt: z.string().nullish() }).nullish(),
  terminated: z
    .object({
      containerID: textSchema.optional(),
      exitCode: z.number(),
      reason: textSchema.optional(),
      message: messageSchema.optional(),
      startedAt: z.string().nullish(),
      finishedAt: z.string().nullish(),
    })
    .nullish(),
});
const containerStatusSchema = z.object({
  containerID: textSchema.optional(),
  restartCount: z.number().optional(),
  image: textSchema.optional(),
  state: containerStateSchema.nullish(),
  lastState: containerStateSchema.nullish(),
});
/** The fields that we use of the kubelet's v1.PodStatus (Talos's StaticPodStatusController). */
const podStatusSchema = z.object({
  phase: textSchema.optional(),
  conditions: z.array(podConditionSchema).nullish(),
  containerStatuses: z.array(containerStatusSchema).nullish(),
});

function describeUnmetCondition({ type, reason, message }: z.infer<typeof podConditionSchema>): string {
  const detail = [reason, message].filter(Boolean).join(': ');
  return detail === '' ? `not ${type}` : `not ${type}: ${detail}`;
}

export const readStaticPods: ResourceReader<readonly StaticPod[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { phase, conditions, containerStatuses } = podStatusSchema.parse(spec);
    const ready = conditions?.find(({ type }) => type === 'Ready');
    return {
      id: sanitizeLine(String(metadata.id)),
      phase: phase ?? null,
      isReady: ready ? ready.status === 'True' : null,
      changedAt: parseTimestamp(ready?.lastTransitionTime),
      unmet: (conditions ?? []).filter(({ status }) => status !== 'True').map(describeUnmetCondition),
      restarts: containerStatuses?.reduce((sum, { restartCount = 0 }) => sum + restartCount, 0) ?? null,
      images: (containerStatuses ?? []).flatMap(({ image }) => image ?? []),
      ...summarizeContainerStates(containerStatuses ?? []),
    };
  });

/** Parses a row of `talosctl image list`. The LABELS column was added in talosctl 1.13. */
export function parseImageRow(row: TalosctlRow): ImageListRow | null {
  const name = sanitizeLine(row.IMAGE ?? '');
  if (name === '') return null;
  const createdAt = Date.parse(row.CREATED ?? '');
  return {
    name,
    digest: sanitizeLine(row.DIGEST ?? ''),
    bytes: parseHumanSize(row.SIZE ?? ''),
    // Go's zero time, in the year 1, means that the creation time is unknown.
    createdAt: createdAt > 0 ? createdAt : null,
    labels: sanitizeLine(row.LABELS ?? '') || null,
  };
}
