import * as z from 'zod';
import type { PodReport } from '../domain/tabs/pods.ts';
import { sanitizeMessage } from '../text/sanitize.ts';
import { type ApiRequestOptions, withKubernetesClient } from './api.ts';
import { podsListRequest, readResourceList } from './read-kubernetes.ts';
import { listSchema, oneLineSchema, quantitySchema } from './schemas.ts';

const stateReasonSchema = z
  .object({ reason: oneLineSchema.nullish(), message: z.string().transform(sanitizeMessage).nullish() })
  .nullish();
const containerStateSchema = z.object({ waiting: stateReasonSchema, terminated: stateReasonSchema }).nullish();
const containerStatusesSchema = listSchema(
  z.object({
    name: oneLineSchema,
    restartCount: z.number().default(0),
    state: containerStateSchema,
    lastState: containerStateSchema,
  }),
);
const resourceLimitsSchema = z.object({ cpu: quantitySchema, memory: quantitySchema }).nullish();

/** Parses one item of `GET /api/v1/pods`. */
export const podReportSchema = z
  .object({
    metadata: z.object({ namespace: oneLineSchema, name: oneLineSchema }),
    spec: z.object({
      nodeName: oneLineSchema.default(''),
      containers: listSchema(
        z.object({ name: oneLineSchema, resources: z.object({ limits: resourceLimitsSchema }).nullish() }),
      ),
    }),
    status: z.object({
      phase: oneLineSchema,
      initContainerStatuses: containerStatusesSchema,
      containerStatuses: containerStatusesSchema,
    }),
  })
  .transform(({ metadata, spec, status }): PodReport => {
    // While an init container is failing, the other containers only report that the pod is initialising.
    const init = status.initContainerStatuses.find((one) => one.state?.waiting)?.state?.waiting;
    const waits = init ?? status.containerStatuses.find((one) => one.state?.waiting)?.state?.waiting;
    return {
      id: `${metadata.namespace}/${metadata.name}`,
      node: spec.nodeName,
      phase: status.phase,
      message: waits?.message ?? '',
      containers: spec.containers.map(({ name, resources }) => {
        const own = status.containerStatuses.find((one) => one.name === name);
        return {
          name,
          restarts: own?.restartCount ?? 0,
          waiting: own?.state?.waiting ? ((init ?? own.state.waiting).reason ?? 'waiting') : null,
          lastExitReason: (own?.state?.terminated ?? own?.lastState?.terminated)?.reason ?? null,
          memoryLimitBytes: resources?.limits?.memory ?? null,
          cpuLimitCores: resources?.limits?.cpu ?? null,
        };
      }),
    };
  });

/**
 * Lists a node's pods that have not finished.
 * @param node - the node's name in Kubernetes; null for all nodes
 * @throws AppError with a remedy and without secrets
 */
export function listNodePods(
  kubeconfig: string,
  node: string | null,
  limits: ApiRequestOptions,
): Promise<readonly PodReport[]> {
  const fieldSelector = `${node === null ? '' : `spec.nodeName=${node},`}${podsListRequest.fieldSelector}`;
  return withKubernetesClient(kubeconfig, limits, (api) =>
    readResourceList(api, { ...podsListRequest, fieldSelector, item: podReportSchema }),
  );
}
