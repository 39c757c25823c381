import * as z from 'zod';
import { parseTimestamp } from '../domain/age.ts';
import type { PodWarning } from '../domain/tabs/pods.ts';
import { sanitizeMessage } from '../text/sanitize.ts';
import { type ApiRequestOptions, withKubernetesClient } from './api.ts';
import { readResourceList } from './read-kubernetes.ts';
import { optionalLineSchema } from './schemas.ts';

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

/**
 * Lists the last hour's warnings.
 * @throws AppError with a remedy and without secrets
 */
export function readWarningEvents(kubeconfig: string, limits: ApiRequestOptions): Promise<readonly PodWarning[]> {
  const list = { path: '/api/v1/events', resource: 'events', fieldSelector: 'type=Warning', item: eventSchema };
  return withKubernetesClient(kubeconfig, limits, async (api) => (await readResourceList(api, list)).flat());
}
