import * as z from 'zod';
import { type ListedWorkloads, staticPodId, type Workload } from '../domain/run/workloads.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type Limits, withApi } from './api.ts';
import { podsList, readList } from './read-kubernetes.ts';
import { conditions, list } from './schemas.ts';

const lineSchema = z.string().transform(sanitizeLine);
const named = z.object({ namespace: lineSchema, name: lineSchema });

const detail = z.object({
  reason: lineSchema.nullish(),
  message: lineSchema.nullish(),
  exitCode: z.number().nullish(),
});
const state = z.object({ waiting: detail.nullish(), terminated: detail.nullish() }).nullish();
const statuses = list(z.object({ restartCount: z.number().default(0), state, lastState: state }));

const podSchema = z.object({
  metadata: named.extend({
    deletionTimestamp: z.string().nullish(),
    ownerReferences: list(z.object({ kind: lineSchema, name: lineSchema, controller: z.boolean().nullish() })),
  }),
  status: z.object({ conditions, initContainerStatuses: statuses, containerStatuses: statuses }).nullish(),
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
      id: `${namespace}/${isStatic ? staticPodId(name, node) : owner.name}`,
      name: `${namespace}/${name}`,
      problem: describePodProblem(pod),
      restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
      ...(isBackingOff && { failure: 'backing off' }),
    },
  ];
}

const daemonSets = {
  path: '/apis/apps/v1/daemonsets',
  resource: 'daemonsets',
  fieldSelector: null,
  item: z.object({ metadata: named }).transform(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
} as const;

/**
 * Lists the DaemonSet pods and static pods of a node.
 * @param node - the node's name in Kubernetes
 * @param expected - the NAMESPACE/NAME of DaemonSets; one with no pod on the node may have been deleted
 * @throws AppError with a remedy and without secrets
 */
export function listWorkloads(
  kubeconfig: string,
  node: string,
  expected: readonly string[],
  limits: Limits,
): Promise<ListedWorkloads> {
  const fieldSelector = `spec.nodeName=${node},${podsList.fieldSelector}`;
  return withApi(kubeconfig, limits, async (api) => {
    const pods = await readList(api, { ...podsList, fieldSelector, item: podSchema });
    const workloads = pods.flatMap((pod) => toWorkloads(pod, node));
    const missing = expected.filter((id) => !workloads.some((one) => one.id === id));
    const existing = missing.length === 0 ? [] : await readList(api, daemonSets).catch(() => missing);
    return { workloads, deletedDaemonSets: missing.filter((id) => !existing.includes(id)) };
  });
}
