import * as z from 'zod';
import { getStaticPodId, type ListedWorkloads, type Workload } from '../domain/run/workloads.ts';
import { type ApiRequestOptions, withKubernetesClient } from './api.ts';
import { podsListRequest, readResourceList } from './read-kubernetes.ts';
import { conditionsSchema, listSchema, oneLineSchema } from './schemas.ts';

const namespacedNameSchema = z.object({ namespace: oneLineSchema, name: oneLineSchema });

const stateDetailSchema = z.object({
  reason: oneLineSchema.nullish(),
  message: oneLineSchema.nullish(),
  exitCode: z.number().nullish(),
});
const containerStateSchema = z
  .object({ waiting: stateDetailSchema.nullish(), terminated: stateDetailSchema.nullish() })
  .nullish();
const containerStatusesSchema = listSchema(
  z.object({ restartCount: z.number().default(0), state: containerStateSchema, lastState: containerStateSchema }),
);

const podSchema = z.object({
  metadata: namespacedNameSchema.extend({
    deletionTimestamp: z.string().nullish(),
    ownerReferences: listSchema(
      z.object({ kind: oneLineSchema, name: oneLineSchema, controller: z.boolean().nullish() }),
    ),
  }),
  status: z
    .object({
      conditions: conditionsSchema,
      initContainerStatuses: containerStatusesSchema,
      containerStatuses: containerStatusesSchema,
    })
    .nullish(),
});

type Pod = z.output<typeof podSchema>;

/** Init containers come first, because while one is failing, the others only report that the pod is initialising. */
const getContainerStatuses = ({ status }: Pod) => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

/** Returns text such as "CrashLoopBackOff, exit code 1", or null if the pod is ready. */
function describePodProblem(pod: Pod): string | null {
  const ready = pod.status?.conditions.find(({ type }) => type === 'Ready');
  if (ready?.status === 'True') return null;
  const failing = getContainerStatuses(pod).find((one) => one.state?.waiting ?? one.state?.terminated?.exitCode);
  const { waiting, terminated } = failing?.state ?? {};
  const exitCode = (terminated ?? failing?.lastState?.terminated)?.exitCode;
  const details = [(waiting ?? terminated)?.reason, exitCode ? `exit code ${exitCode}` : waiting?.message];
  return details.filter(Boolean).join(', ') || ready?.message || '';
}

/** Only DaemonSet and static pods count. Other pods may start on any node, so they say nothing about this one. */
function toWorkloads(pod: Pod, node: string): readonly Workload[] {
  const { namespace, name, ownerReferences, deletionTimestamp } = pod.metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  if (deletionTimestamp || (owner?.kind !== 'DaemonSet' && owner?.kind !== 'Node')) return [];
  const containers = getContainerStatuses(pod);
  const isBackingOff = containers.some((one) => one.state?.waiting?.reason === 'CrashLoopBackOff');
  const isStatic = owner.kind === 'Node';
  return [
    {
      kind: isStatic ? 'static pod' : 'DaemonSet pod',
      id: `${namespace}/${isStatic ? getStaticPodId(name, node) : owner.name}`,
      name: `${namespace}/${name}`,
      problem: describePodProblem(pod),
      restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
      ...(isBackingOff && { failure: 'backing off' }),
    },
  ];
}

const daemonSetsListRequest = {
  path: '/apis/apps/v1/daemonsets',
  resource: 'daemonsets',
  fieldSelector: null,
  item: z
    .object({ metadata: namespacedNameSchema })
    .transform(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
} as const;

/**
 * Lists the DaemonSet pods and static pods of a node.
 * @param node - the node's name in Kubernetes
 * @param expected - the NAMESPACE/NAME of DaemonSets; those without a pod here are checked for having been deleted
 * @throws AppError with a remedy and without secrets
 */
export function listWorkloads(
  kubeconfig: string,
  node: string,
  expected: readonly string[],
  limits: ApiRequestOptions,
): Promise<ListedWorkloads> {
  const fieldSelector = `spec.nodeName=${node},${podsListRequest.fieldSelector}`;
  return withKubernetesClient(kubeconfig, limits, async (api) => {
    const pods = await readResourceList(api, { ...podsListRequest, fieldSelector, item: podSchema });
    const workloads = pods.flatMap((pod) => toWorkloads(pod, node));
    const missing = expected.filter((id) => !workloads.some((one) => one.id === id));
    const existing =
      missing.length === 0 ? [] : await readResourceList(api, daemonSetsListRequest).catch(() => missing);
    return { workloads, deletedDaemonSets: missing.filter((id) => !existing.includes(id)) };
  });
}
