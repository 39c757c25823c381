import * as z from 'zod';
import type { ServiceSlice } from '../../domain/apps/types.ts';
import { listSchema, oneLineSchema, optionalLineSchema } from '../client/schemas.ts';

export const endpointSlicesPath = '/apis/discovery.k8s.io/v1/endpointslices';

const etcdClientPort = 2379;

const flagSchema = z.boolean().nullish();

const sliceSchema = z.object({
  metadata: z.object({
    namespace: oneLineSchema,
    name: oneLineSchema,
    labels: z.object({ 'kubernetes.io/service-name': optionalLineSchema }).nullish(),
  }),
  ports: listSchema(z.object({ port: z.number().nullish() })),
  endpoints: listSchema(
    z.object({
      addresses: listSchema(z.string()),
      conditions: z.object({ ready: flagSchema, serving: flagSchema, terminating: flagSchema }).nullish(),
      nodeName: optionalLineSchema,
      targetRef: z
        .object({ kind: optionalLineSchema, namespace: optionalLineSchema, name: optionalLineSchema })
        .nullish(),
    }),
  ),
});

/** Null if it is no EndpointSlice. Endpoints that are not pods are left out. */
export function parseEndpointSlice(item: unknown): ServiceSlice | null {
  const { data } = sliceSchema.safeParse(item);
  if (!data) return null;
  const { namespace, name, labels } = data.metadata;
  const service = labels?.['kubernetes.io/service-name'];
  return {
    id: `${namespace}/${name}`,
    service: service ? `${namespace}/${service}` : null,
    ...(data.ports.some(({ port }) => port === etcdClientPort) && {
      etcdAddresses: data.endpoints.flatMap(({ addresses }) => addresses),
    }),
    endpoints: data.endpoints.flatMap(({ conditions, nodeName, targetRef }) =>
      targetRef?.kind === 'Pod'
        ? // The API says that a missing condition means "ready".
          {
            pod: `${targetRef.namespace || namespace}/${targetRef.name}`,
            node: nodeName,
            // With `publishNotReadyAddresses`, `ready` is always true, and only `serving` follows the pod.
            isReady: (conditions?.ready ?? true) && (conditions?.serving ?? true),
            ...(conditions?.terminating && conditions.serving && { isStillServing: true }),
          }
        : [],
    ),
  };
}
