import * as z from 'zod';
import type { PodReport } from '../domain/tabs/pods.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { type Limits, withApi } from './api.ts';
import { podsList, readList } from './read-kubernetes.ts';
import { list } from './schemas.ts';

const lineSchema = z.string().transform(sanitizeLine);

const units: Readonly<Record<string, number>> = {
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};

/** Parses a quantity such as "500m", "2Gi" or "129e6". The result is null if it is missing or in another form. */
const quantity = z
  .string()
  .nullish()
  .transform((text) => {
    const [, number, unit] = /^(\d+(?:\.\d+)?(?:e\d+)?)([mkMGT]|[KMGT]i)?$/.exec(text ?? '') ?? [];
    return number === undefined ? null : Number(number) * (units[unit ?? ''] ?? 1);
  });

const stateReasonSchema = z
  .object({ reason: lineSchema.nullish(), message: z.string().transform(sanitizeMessage).nullish() })
  .nullish();
const state = z.object({ waiting: stateReasonSchema, terminated: stateReasonSchema }).nullish();
const statuses = list(z.object({ name: lineSchema, restartCount: z.number().default(0), state, lastState: state }));
const limits = z.object({ cpu: quantity, memory: quantity }).nullish();

/** Parses one item of `GET /api/v1/pods`. */
export const podReportSchema = z
  .object({
    metadata: z.object({ namespace: lineSchema, name: lineSchema }),
    spec: z.object({
      nodeName: lineSchema.default(''),
      containers: list(z.object({ name: lineSchema, resources: z.object({ limits }).nullish() })),
    }),
    status: z.object({ phase: lineSchema, initContainerStatuses: statuses, containerStatuses: statuses }),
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
          lastEnd: (own?.state?.terminated ?? own?.lastState?.terminated)?.reason ?? null,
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
export function listNodePods(kubeconfig: string, node: string | null, limits: Limits): Promise<readonly PodReport[]> {
  const fieldSelector = `${node === null ? '' : `spec.nodeName=${node},`}${podsList.fieldSelector}`;
  return withApi(kubeconfig, limits, (api) => readList(api, { ...podsList, fieldSelector, item: podReportSchema }));
}
