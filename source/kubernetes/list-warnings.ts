import * as z from 'zod';
import { parseTimestamp } from '../domain/age.ts';
import type { PodWarning } from '../domain/doctor/kubernetes.ts';
import { summarizeContainerStates } from '../domain/tabs/container-status.ts';
import { sanitizeMessage } from '../text/sanitize.ts';
import { type ApiRequestOptions, withKubernetesClient } from './api.ts';
import { readResourceList } from './read-kubernetes.ts';
import {
  conditionsSchema,
  getReadyTransitionTime,
  listSchema,
  optionalLineSchema,
  ownerReferencesSchema,
} from './schemas.ts';

const messageSchema = z
  .string()
  .nullish()
  .transform((text) => sanitizeMessage(text ?? ''));

const timestampSchema = z.string().nullish().transform(parseTimestamp);

/** Parses one item of `GET /api/v1/events`. Newer clients set only `eventTime` and `series`. */
const eventSchema = z
  .object({
    involvedObject: z.object({ kind: optionalLineSchema, namespace: optionalLineSchema, name: optionalLineSchema }),
    type: optionalLineSchema,
    reason: optionalLineSchema,
    message: messageSchema,
    firstTimestamp: timestampSchema,
    lastTimestamp: timestampSchema,
    eventTime: timestampSchema,
    series: z.object({ lastObservedTime: timestampSchema }).nullish(),
  })
  .transform(({ involvedObject, type, reason, message, ...times }): readonly PodWarning[] => {
    if (type === 'Normal') return [];
    const { kind, namespace, name } = involvedObject;
    const lastAt = times.series?.lastObservedTime ?? times.lastTimestamp ?? times.eventTime;
    const at = times.firstTimestamp ?? times.eventTime ?? lastAt;
    return [{ namespace, object: `${kind}/${name}`, reason, message, at, lastAt }];
  });

const containerStateSchema = z
  .object({
    waiting: z.object({ reason: optionalLineSchema, message: messageSchema }).nullish(),
    running: z.object({ startedAt: optionalLineSchema }).nullish(),
    terminated: z
      .object({
        containerID: optionalLineSchema,
        exitCode: z.number(),
        reason: optionalLineSchema,
        message: messageSchema,
        startedAt: optionalLineSchema,
        finishedAt: optionalLineSchema,
      })
      .nullish(),
  })
  .nullish();

const containerStatusesSchema = listSchema(
  z.object({
    name: optionalLineSchema,
    ready: z.boolean().default(false),
    restartCount: z.number().default(0),
    state: containerStateSchema,
    lastState: containerStateSchema,
  }),
);

/** Reports containers that are waiting, not ready or restarted. Events are not enough, as they expire in an hour. */
export const podWarningsSchema = z
  .object({
    metadata: z.object({
      namespace: optionalLineSchema,
      name: optionalLineSchema,
      deletionTimestamp: timestampSchema,
      ownerReferences: ownerReferencesSchema,
    }),
    spec: z.object({ nodeName: optionalLineSchema, runtimeClassName: optionalLineSchema }).nullish(),
    status: z
      .object({
        conditions: conditionsSchema,
        initContainerStatuses: containerStatusesSchema,
        containerStatuses: containerStatusesSchema,
      })
      .nullish(),
  })
  .transform(({ metadata, spec, status }): readonly PodWarning[] => {
    const { namespace, name, deletionTimestamp, ownerReferences } = metadata;
    const isDaemon = ownerReferences.some(({ kind }) => kind === 'DaemonSet');
    const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
    const at = getReadyTransitionTime(status?.conditions ?? []);
    const base = { namespace, object: `Pod/${name}`, reason: '', ...(isDaemon && { isDaemon }) };
    const node = spec?.nodeName ?? '';
    if (deletionTimestamp !== null) {
      return [
        {
          ...base,
          message: 'deleted, but still there',
          at: deletionTimestamp,
          held: { state: 'Terminating', node },
        },
      ];
    }
    const unscheduled = status?.conditions.find((one) => one.type === 'PodScheduled' && one.status === 'False');
    if (unscheduled) {
      const since = parseTimestamp(unscheduled.lastTransitionTime);
      return [{ ...base, message: unscheduled.message ?? '', at: since, held: { state: 'Pending', node } }];
    }
    return [...initContainerStatuses, ...containerStatuses].flatMap((one) => {
      const { state, ready: isReady, restartCount: restarts, name: container } = one;
      const isDone = state?.terminated?.exitCode === 0 && initContainerStatuses.includes(one);
      if (isDone || (isReady && restarts === 0)) return [];
      const { reason = '', message = '' } = state?.waiting ?? {};
      const pod = {
        id: `${namespace}/${name}`,
        container,
        node,
        isReady,
        restarts,
        ...summarizeContainerStates([one]),
        ...(spec?.runtimeClassName && { runtimeClass: spec.runtimeClassName }),
      };
      return [{ ...base, reason, message: `${reason}: ${message}`, at, pod }];
    });
  });

/**
 * Lists what keeps pods from starting: the last hour's warnings, pending pods, and failing pods in kube-system.
 * @param kubeconfig - the output of `talosctl kubeconfig`, which is never stored
 * @param isSmall - also reads the running pods of all namespaces, of which a large cluster has thousands
 * @throws AppError with a remedy and without secrets
 */
export function listPodWarnings(
  kubeconfig: string,
  limits: ApiRequestOptions,
  isSmall = false,
): Promise<readonly PodWarning[]> {
  return withKubernetesClient(kubeconfig, limits, async (api) => {
    const lists = await Promise.all([
      readResourceList(api, {
        path: '/api/v1/events',
        resource: 'events',
        fieldSelector: 'type=Warning',
        item: eventSchema,
      }),
      ...['status.phase=Pending', `${isSmall ? '' : 'metadata.namespace=kube-system,'}status.phase=Running`].map(
        (fieldSelector) =>
          readResourceList(api, { path: '/api/v1/pods', resource: 'pods', fieldSelector, item: podWarningsSchema }),
      ),
    ]);
    return lists.flat(2);
  });
}
