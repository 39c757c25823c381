import * as z from 'zod';
import type { Workload, WorkloadBaseline, WorkloadPod, WorkloadReading } from '../domain/compare/types.ts';
import { minuteMs } from '../domain/duration.ts';
import { sanitizeMessage } from '../text/sanitize.ts';
import { type ApiRequestOptions, type KubernetesClient, withKubernetesClient } from './api.ts';
import { budgetsListRequest, nodesListRequest, podsListRequest, readResourceList } from './read-kubernetes.ts';
import { conditionsSchema, listSchema, oneLineSchema, stringRecordSchema } from './schemas.ts';
import { parseJsonOrUndefined } from './status.ts';

const messageSchema = z.string().transform((text) => sanitizeMessage(text).slice(0, 400));
const nameSchema = z.object({ namespace: oneLineSchema, name: oneLineSchema });
const stateSchema = z
  .object({
    reason: oneLineSchema.nullish(),
    message: messageSchema.nullish(),
    exitCode: z.number().nullish(),
    finishedAt: z.string().nullish(),
  })
  .nullish();
const statesSchema = z.object({ waiting: stateSchema, running: stateSchema, terminated: stateSchema }).nullish();
const containersSchema = listSchema(
  z.object({ restartCount: z.number().default(0), state: statesSchema, lastState: statesSchema }),
);

const podSchema = z.object({
  metadata: nameSchema.extend({
    uid: z.string().nullish(),
    labels: z.object({ 'pod-template-hash': z.string().nullish() }).nullish(),
    deletionTimestamp: z.string().nullish(),
    ownerReferences: listSchema(
      z.object({
        apiVersion: z.string().default('apps/v1'),
        kind: oneLineSchema,
        name: oneLineSchema,
        controller: z.boolean().nullish(),
      }),
    ),
  }),
  spec: z.object({ nodeName: oneLineSchema.nullish(), restartPolicy: z.string().nullish() }).nullish(),
  status: z
    .object({
      phase: z.string().nullish(),
      conditions: conditionsSchema,
      initContainerStatuses: containersSchema,
      containerStatuses: containersSchema,
    })
    .nullish(),
});

type Pod = z.output<typeof podSchema>;

/** Null for a pod that nobody keeps running, and for a static pod, which Talos reports. */
function getWorkloadKey({
  metadata: { namespace, labels, ownerReferences, deletionTimestamp },
  spec,
  status,
}: Pod): string | null {
  const owner = ownerReferences.find(({ controller }) => controller);
  if (
    !owner ||
    deletionTimestamp ||
    ['Job', 'Node'].includes(owner.kind) ||
    ['Succeeded', 'Failed'].includes(status?.phase ?? '')
  )
    return null;
  // A virtual machine's pod never restarts, but is meant to stay.
  if ((spec?.restartPolicy ?? 'Always') !== 'Always' && owner.kind !== 'VirtualMachineInstance') return null;
  const hash = `-${labels?.['pod-template-hash']}`;
  if (owner.kind === 'ReplicaSet' && owner.name.endsWith(hash))
    return `Deployment ${namespace}/${owner.name.slice(0, -hash.length)}`;
  return `${owner.kind} ${namespace}/${owner.name}`;
}

/** Init containers come first, because while one is failing, the others only report that the pod is initialising. */
const listContainers = ({ status }: Pod) => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

function describePodProblem(pod: Pod): string {
  const failing = listContainers(pod).find(({ state }) => state?.waiting ?? state?.terminated?.exitCode);
  const { reason, message, exitCode } = failing?.state?.waiting ?? failing?.state?.terminated ?? {};
  // Any other container that has never started still has the exit code of the reboot.
  const last = reason === 'CrashLoopBackOff' ? failing?.lastState?.terminated : null;
  const code = exitCode ?? last?.exitCode;
  const details = [reason, code && `exit code ${code}`, last ? last.message : message].filter(Boolean).join(', ');
  const unscheduled = pod.status?.conditions.find(({ type }) => type === 'PodScheduled')?.message;
  return details || unscheduled || (pod.spec?.nodeName ? 'starting' : 'not scheduled');
}

/** The kubelet forgets a crash loop after a container has run for this long. */
const stableRunMs = 10 * minuteMs;
const minCrashLoopRestarts = 5;

function toWorkloadPod(pod: Pod, now: number, event?: PodEvent): WorkloadPod {
  const containers = listContainers(pod);
  const started = containers.filter(
    ({ state }) => state?.running ?? state?.terminated ?? state?.waiting?.reason === 'CrashLoopBackOff',
  ).length;
  const node = pod.spec?.nodeName || null;
  const isPulling = event?.reason === 'Pulling';
  const problem = isPulling
    ? 'pulling'
    : [
        describePodProblem(pod),
        ...(event?.type === 'Warning' && !['BackOff', 'FailedScheduling', 'Failed'].includes(event.reason)
          ? [`${event.reason}: ${event.message}`]
          : []),
      ].join('; ');
  return {
    name: `${pod.metadata.namespace}/${pod.metadata.name}`,
    node,
    problem: isPodReady(pod) ? null : problem,
    stage: node === null ? 'pending' : `${started} started${isPulling ? ', pulling' : ''}`,
    hasStarted: started > 0,
    restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
    isUnstable: containers.some(({ restartCount, lastState }) => {
      const { reason, finishedAt } = lastState?.terminated ?? {};
      // "Unknown" is a reboot of its node.
      return (
        restartCount >= minCrashLoopRestarts && reason !== 'Unknown' && now - Date.parse(finishedAt ?? '') < stableRunMs
      );
    }),
  };
}

const isPodReady = ({ status }: Pod): boolean =>
  status?.conditions.some((one) => one.type === 'Ready' && one.status === 'True') ?? false;

const eventSchema = z.object({
  type: z.string().default(''),
  reason: oneLineSchema.default(''),
  message: messageSchema.default(''),
  lastTimestamp: z.string().nullish(),
  eventTime: z.string().nullish(),
  involvedObject: z.object({ name: z.string().nullish(), uid: z.string().nullish() }),
});

type PodEvent = z.output<typeof eventSchema>;

/** An event only explains, so a failure to read it changes nothing. */
async function readLastEvent(
  api: KubernetesClient,
  { metadata: { namespace, name, uid } }: Pod,
): Promise<PodEvent | undefined> {
  const list = {
    path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/events`,
    resource: 'events',
    fieldSelector: `involvedObject.name=${name}`,
    item: eventSchema,
  };
  const getTime = (one: PodEvent): number => Date.parse(one.lastTimestamp ?? one.eventTime ?? '') || 0;
  return (
    (await readResourceList(api, list).catch(() => []))
      // The pods of a StatefulSet reuse their names.
      .filter(({ involvedObject }) => involvedObject.name === name && (involvedObject.uid ?? uid) === uid)
      .toSorted((a, b) => getTime(a) - getTime(b))
      .at(-1)
  );
}

const countSchema = z.number().optional().catch(undefined);
const ownerSchema = z.object({
  metadata: z.object({ deletionTimestamp: z.string().nullish() }).nullish(),
  spec: z
    .object({
      replicas: countSchema,
      instances: countSchema,
      template: z
        .object({ spec: z.object({ nodeSelector: stringRecordSchema }).nullish() })
        .nullish()
        .catch(null),
    })
    .nullish(),
  status: z.object({ desiredNumberScheduled: countSchema, conditions: conditionsSchema.catch([]) }).nullish(),
});

/** Asks the owner what it wants. An operator's resource is found by the usual plural of its kind. */
async function readOwner(api: KubernetesClient, key: string, pod: Pod | undefined): Promise<Omit<Workload, 'pods'>> {
  const [kind = '', namespace = '', name = ''] = key.split(/[ /]/).map(encodeURIComponent);
  const version = pod?.metadata.ownerReferences.find(({ controller }) => controller)?.apiVersion ?? 'apps/v1';
  if (!/^[\w.-]+\/\w+$/.test(version)) return {};
  const text = await api.text(`/apis/${version}/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`, key);
  const { data } = ownerSchema.safeParse(text === null ? null : parseJsonOrUndefined(text));
  if (!data || data.metadata?.deletionTimestamp) return {};
  const { spec, status } = data;
  return {
    wanted: spec?.replicas ?? spec?.instances ?? status?.desiredNumberScheduled,
    nodeSelector: spec?.template?.spec?.nodeSelector ?? {},
    problem: status?.conditions.find(({ type }) => type === 'ReplicaFailure')?.message ?? undefined,
  };
}

const nodeSchema = z
  .object({
    metadata: z.object({ name: oneLineSchema, labels: stringRecordSchema }),
    status: z
      .object({
        allocatable: stringRecordSchema,
        nodeInfo: z.object({ kernelVersion: oneLineSchema.nullish() }).nullish(),
      })
      .nullish(),
  })
  .transform(({ metadata: { name, labels }, status }) => {
    // The resources of device plugins have a domain. Kubernetes prints 1000 as "1k".
    const devices = Object.entries(status?.allocatable ?? {})
      .map(([id, count]) => [sanitizeMessage(id), Number(count.replace(/k$/, '000'))] as const)
      .filter(([id, count]) => id.includes('/') && count > 0);
    return [
      name,
      { labels, kernel: status?.nodeInfo?.kernelVersion || null, devices: Object.fromEntries(devices) },
    ] as const;
  });

const budgetSchema = z
  .object({
    metadata: nameSchema,
    status: z
      .object({ disruptionsAllowed: countSchema, currentHealthy: countSchema, expectedPods: countSchema })
      .nullish(),
  })
  .transform(({ metadata, status }) => {
    const { disruptionsAllowed: allowed = 0, currentHealthy: healthy = 0, expectedPods: expected = 0 } = status ?? {};
    return [`PodDisruptionBudget ${metadata.namespace}/${metadata.name}`, { allowed, healthy, expected }] as const;
  });

const maxExplainedPods = 20;

/**
 * Reads every workload's pods. Owners and events are read only for those that have fewer than expected.
 * @param daemonNodes - by DaemonSet, the nodes that should have a ready pod of it
 * @throws AppError with a remedy and without secrets
 */
export function readWorkloads(
  kubeconfig: string,
  baseline: WorkloadBaseline,
  daemonNodes: ReadonlyMap<string, readonly string[]>,
  limits: ApiRequestOptions,
): Promise<WorkloadReading> {
  return withKubernetesClient(kubeconfig, limits, async (api) => {
    const [pods, nodes, budgets] = await Promise.all([
      readResourceList(api, { ...podsListRequest, item: podSchema }),
      readResourceList(api, { ...nodesListRequest, item: nodeSchema }),
      readResourceList(api, { ...budgetsListRequest, item: budgetSchema }),
    ]);
    const groups = Map.groupBy(pods, getWorkloadKey);
    const keys = [...new Set([...groups.keys(), ...Object.keys(baseline), ...daemonNodes.keys()])].filter(
      (key): key is string => key !== null && !key.startsWith('PodDisruptionBudget '),
    );
    let explained = 0;
    const workloads = keys.map(async (key): Promise<readonly [string, Workload]> => {
      const own = groups.get(key) ?? [];
      const readyOn = own.filter(isPodReady).map(({ spec }) => spec?.nodeName);
      const isShort =
        readyOn.length < (baseline[key] ?? 0) || daemonNodes.get(key)?.some((node) => !readyOn.includes(node));
      const [owner, ...events] = await Promise.all([
        isShort ? readOwner(api, key, own[0]) : {},
        ...own.map((pod) =>
          isShort && !isPodReady(pod) && explained++ < maxExplainedPods ? readLastEvent(api, pod) : undefined,
        ),
      ]);
      return [key, { ...owner, pods: own.map((pod, index) => toWorkloadPod(pod, api.now(), events[index])) }];
    });
    return { workloads: new Map(await Promise.all(workloads)), nodes: new Map(nodes), budgets: new Map(budgets) };
  });
}
