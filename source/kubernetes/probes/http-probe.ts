import * as z from 'zod';
import type { HttpProbe } from '../../domain/kubernetes/pod-request.ts';

const probeSchema = z
  .object({
    httpGet: z
      .object({
        host: z.string().nullish(),
        scheme: z.string().nullish(),
        port: z.union([z.number(), z.string()]),
        path: z.string().nullish(),
        httpHeaders: z.array(z.unknown()).nullish(),
      })
      .nullish(),
  })
  .nullish()
  .catch(null);

const containerSchema = z.object({
  readinessProbe: probeSchema,
  livenessProbe: probeSchema,
  ports: z
    .array(z.object({ name: z.string().nullish(), containerPort: z.number() }))
    .nullish()
    .catch(null),
});

/** The fields of a container that `findHttpProbe` needs. */
export const probeFields = containerSchema.shape;

type Container = z.output<typeof containerSchema>;

/** The path is appended to one of the API, which is asked as an admin, so it must not lead out of the pod's proxy. */
function toSafePath(path: string): string | null {
  const url = URL.parse(`http://pod${path.startsWith('/') ? '' : '/'}${path}`);
  return url && !/(\.|%2e){2}/i.test(url.pathname) ? url.pathname + url.search : null;
}

function toHttpProbe({ ports }: Container, probe: Container['readinessProbe']): HttpProbe | null {
  // With a host, the kubelet asks something other than the pod. Headers may be all that makes a path harmless, and
  // passing them on would let a pod set those of an admin's request.
  if (!probe?.httpGet || probe.httpGet.host || probe.httpGet.httpHeaders?.length) return null;
  const { scheme, port: given, path: wanted } = probe.httpGet;
  const port = typeof given === 'number' ? given : ports?.find(({ name }) => name === given)?.containerPort;
  const path = toSafePath(wanted ?? '/');
  return port && path ? { scheme: scheme === 'HTTPS' ? 'https' : 'http', port, path } : null;
}

/** Null if the pod has none, or is in the host's network, where it says nothing about the pod network. */
export function findHttpProbe(
  spec: { readonly hostNetwork?: unknown; readonly containers: readonly Container[] } | null | undefined,
): HttpProbe | null {
  if (!spec || spec.hostNetwork) return null;
  for (const container of spec.containers) {
    const probe = toHttpProbe(container, container.readinessProbe) ?? toHttpProbe(container, container.livenessProbe);
    if (probe) return probe;
  }
  return null;
}
