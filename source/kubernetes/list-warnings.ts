import * as z from 'zod';
import { parseTimestamp } from '../domain/age.ts';
import type { PodWarning } from '../domain/doctor/kubernetes.ts';
import { summarizeContainerStates } from '../domain/tabs/container-status.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { type Limits, withApi } from './api.ts';
import { readList } from './read-kubernetes.ts';
import { conditions, list, owners, readyChangedAt } from './schemas.ts';

const lineSchema = z
  .string()
  .nullish()
  .transform((text) => sanitizeLine(text ?? ''));

const messageText = z
  .string()
  .nullish()
  .transform((text) => sanitizeMessage(text ?? ''));

const moment = z.string().nullish().transform(parseTimestamp);

/** Parses one item of `GET /api/v1/events`. Newer clients set only `eventTime` and `series`. */
const eventSchema = z
  .object({
    involvedObject: z.object({ kind: lineSchema, namespace: lineSchema, name: lineSchema }),
    type: lineSchema,
    reason: lineSchema,
    message: messageText,
    firstTimestamp: moment,
    lastTimestamp: moment,
    eventTime: moment,
    series: z.object({ lastObservedTime: moment }).nullish(),
  })
  .transform(({ involvedObject, type, reason, message, ...times }): readonly PodWarning[] => {
    if (type === 'Normal') return [];
    const { kind, namespace, name } = involvedObject;
    const lastAt = times.series?.lastObservedTime ?? times.lastTimestamp ?? times.eventTime;
    const at = times.firstTimestamp ?? times.eventTime ?? lastAt;
    return [{ namespace, object: `${kind}/${name}`, reason, message, at, lastAt }];
  });

const containerState = z
  .object({
    waiting: z.object({ reason: lineSchema, message: messageText }).nullish(),
    running: z.object({ startedAt: lineSchema }).nullish(),
    terminated: z
      .object({
        containerID: lineSchema,
        exitCode: z.number(),
        reason: lineSchema,
        message: messageText,
        startedAt: lineSchema,
        finishedAt: lineSchema,
      })
      .nullish(),
  })
  .nullish();

const containers = list(
  z.object({
    name: lineSchema,
    ready: z.boolean().default(false),
    restartCount: z.number().default(0),
    state: containerState,
    lastState: containerState,
  }),
);

/** Reports containers that are waiting, not ready or restarted. Events only explain a waiting pod for the first hour. */
export const podWarningsSchema = z
  .object({
    metadata: z.object({ namespace: lineSchema, name: lineSchema, deletionTimestamp: moment, ownerReferences: owners }),
    spec: z.object({ nodeName: lineSchema, runtimeClassName: lineSchema }).nullish(),
    status: z.object({ conditions, initContainerStatuses: containers, containerStatuses: containers }).nullish(),
  })
  .transform(({ metadata, spec, status }): readonly PodWarning[] => {
    const { namespace, name, deletionTimestamp, ownerReferences } = metadata;
    const isDaemon = ownerReferences.some(({ kind }) => kind === 'DaemonSet');
    const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
    const at = readyChangedAt(status?.conditions ?? []);
    const about = { namespace, object: `Pod/${name}`, reason: '', ...(isDaemon && { isDaemon }) };
    const node = spec?.nodeName ?? '';
    if (deletionTimestamp !== null) {
      return [
        {
          ...about,
          message: 'deleted, but still there',
          at: deletionTimestamp,
          held: { state: 'Terminating', node },
        },
      ];
    }
    const unplaced = status?.conditions.find((one) => one.type === 'PodScheduled' && one.status === 'False');
    if (unplaced) {
      const since = parseTimestamp(unplaced.lastTransitionTime);
      return [{ ...about, message: unplaced.message ?? '', at: since, held: { state: 'Pending', node } }];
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
      return [{ ...about, reason, message: `${reason}: ${message}`, at, pod }];
    });
  });

/**
 * Lists what keeps pods from starting: the last hour's warnings, pending pods, and failing pods in kube-system.
 * @param kubeconfig - the output of `talosctl kubeconfig`, which is never stored
 * @param isSmall - also reads the running pods of all namespaces, of which a large cluster has thousands
 * @throws AppError with a remedy and without secrets
 */
export function listWarnings(kubeconfig: string, limits: Limits, isSmall = false): Promise<readonly PodWarning[]> {
  return withApi(kubeconfig, limits, async (api) => {
    const lists = await Promise.all([
      readList(api, {
        path: '/api/v1/events',
        resource: 'events',
        fieldSelector: 'type=Warning',
        item: eventSchema,
      }),
      ...['status.phase=Pending', `${isSmall ? '' : 'metadata.namespace=kube-system,'}status.phase=Running`].map(
        (fieldSelector) =>
          readList(api, { path: '/api/v1/pods', resource: 'pods', fieldSelector, item: podWarningsSchema }),
      ),
    ]);
    return lists.flat(2);
  });
}
