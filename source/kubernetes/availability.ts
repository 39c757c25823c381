import * as z from 'zod';
import type { Availability, AvailabilityQuery, AvailabilitySample } from '../domain/run/report-downtime.ts';
import { type ApiRequestOptions, type KubernetesClient, withKubernetesClient } from './api.ts';
import { getOwnerKey } from './placement.ts';
import { podsListRequest, readResourceList } from './read-kubernetes.ts';
import { conditionsSchema, listSchema, oneLineSchema, stringRecordSchema } from './schemas.ts';
import { parseJsonOrUndefined } from './status.ts';

const podSchema = z
  .object({
    metadata: z.object({
      namespace: oneLineSchema,
      name: oneLineSchema,
      labels: stringRecordSchema,
      deletionTimestamp: z.string().nullish(),
      ownerReferences: listSchema(
        z.object({ kind: oneLineSchema, name: oneLineSchema, controller: z.boolean().nullish() }),
      ),
    }),
    spec: z.object({ nodeName: z.string().nullish() }).nullish(),
    status: z.object({ conditions: conditionsSchema }).nullish(),
  })
  .transform(({ metadata, spec, status }) => ({
    workload: getOwnerKey(metadata),
    node: spec?.nodeName,
    isLeaving: Boolean(metadata.deletionTimestamp),
    isReady:
      !metadata.deletionTimestamp && status?.conditions.some((one) => one.type === 'Ready' && one.status === 'True'),
  }));

const ownerSchema = z.object({
  spec: z.object({ replicas: z.number().optional() }).optional(),
  status: z.object({ readyReplicas: z.number().default(0) }),
});

function parseReadyCount(owner: string): number | 'unwanted' | undefined {
  const { data } = ownerSchema.safeParse(parseJsonOrUndefined(owner));
  return data?.spec?.replicas === 0 ? 'unwanted' : data?.status.readyReplicas;
}

/** Up to this size, one list of all pods is cheaper than a request for each workload. */
const maxListedPods = 500;

const kindsWithReadyCount = ['Deployment', 'StatefulSet', 'ReplicaSet'];

const listPods = (api: KubernetesClient, scope: { path?: string; fieldSelector?: string }) =>
  readResourceList(api, { ...podsListRequest, ...scope, item: podSchema });

/**
 * Reads whether each workload has a ready pod. In a large cluster it asks the owners, or lists only their namespaces.
 * @throws AppError with a remedy and without secrets
 */
export function readAvailability(
  kubeconfig: string,
  { workloads, silentNode, podCount }: AvailabilityQuery,
  limits: ApiRequestOptions,
): Promise<AvailabilitySample> {
  return withKubernetesClient(kubeconfig, limits, async (api) => {
    const isLarge = podCount > maxListedPods;
    const lists = new Map<string, ReturnType<typeof listPods>>();
    async function listOwnPods(key: string, namespace = '') {
      const path = isLarge ? `/api/v1/namespaces/${namespace}/pods` : podsListRequest.path;
      const pods = lists.get(path) ?? listPods(api, { path });
      lists.set(path, pods);
      return (await pods).filter(({ workload }) => workload === key);
    }
    async function countReady(key: string): Promise<number | 'unwanted' | undefined> {
      const [kind = '', namespace, name] = key.split(/[ /]/).map(encodeURIComponent);
      const canAsk = kindsWithReadyCount.includes(kind);
      if (canAsk && (isLarge || (await listOwnPods(key)).every(({ isLeaving }) => isLeaving))) {
        const text = await api.text(`/apis/apps/v1/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`, key);
        if (text !== null) return parseReadyCount(text);
        if ((await listOwnPods(key, namespace)).every(({ isLeaving }) => isLeaving)) return 'unwanted';
      }
      return (await listOwnPods(key, namespace)).filter(({ isReady }) => isReady).length;
    }
    const doubted = silentNode === null ? [] : await listPods(api, { fieldSelector: `spec.nodeName=${silentNode}` });
    async function readStatus(key: string): Promise<Availability> {
      const ready = await countReady(key);
      // What was removed or scaled to 0 is not an outage.
      if (ready === 'unwanted') return 'up';
      if (ready === 0) return 'down';
      const { length } = doubted.filter(
        ({ workload, node, isReady }) => isReady && workload === key && node === silentNode,
      );
      return ready !== undefined && ready > length ? 'up' : 'unknown';
    }
    return new Map(await Promise.all(workloads.map(async (key) => [key, await readStatus(key)] as const)));
  });
}
