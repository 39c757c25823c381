import * as z from 'zod';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type ApiRequestOptions, withKubernetesClient } from '../client/api.ts';
import { listSchema } from '../client/schemas.ts';
import { podsListRequest, readResourceList } from '../cluster/read-kubernetes.ts';

const metadataSchema = z.object({ name: z.string() });
const namespacedNameSchema = z.object({ namespace: z.string(), name: z.string() });

/** The API has no field selector for an attachment's node. */
const attachmentsListRequest = {
  path: '/apis/storage.k8s.io/v1/volumeattachments',
  resource: 'volumeattachments',
  fieldSelector: null,
  item: z.object({
    metadata: metadataSchema,
    spec: z.object({
      nodeName: z.string(),
      source: z.object({ persistentVolumeName: z.string().nullish() }),
    }),
  }),
} as const;

const volumesListRequest = {
  path: '/api/v1/persistentvolumes',
  resource: 'persistentvolumes',
  fieldSelector: null,
  item: z.object({ metadata: metadataSchema, spec: z.object({ claimRef: namespacedNameSchema.nullish() }) }),
} as const;

const podVolumeSchema = z.object({
  name: z.string(),
  persistentVolumeClaim: z.object({ claimName: z.string() }).nullish(),
  ephemeral: z.object({}).nullish(),
});

/** Parses a pod into the NAMESPACE/NAME of its claims. Kubernetes names an ephemeral volume's claim POD-VOLUME. */
const podClaimsSchema = z
  .object({ metadata: namespacedNameSchema, spec: z.object({ volumes: listSchema(podVolumeSchema) }) })
  .transform(({ metadata: pod, spec }) =>
    spec.volumes.flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
      const claim = ephemeral ? `${pod.name}-${name}` : persistentVolumeClaim?.claimName;
      return claim === undefined ? [] : [`${pod.namespace}/${claim}`];
    }),
  );

/**
 * Lists the volumes that are still attached to a node although no pod there uses them. Volumes of pods that a drain
 * leaves in place, e.g. DaemonSet pods, never detach and are not listed.
 * @param kubeconfig - the output of `talosctl kubeconfig`, which is never stored
 * @param node - the node's name in Kubernetes
 * @returns the NAMESPACE/NAME of each claim, or the volume's name if it has no claim
 * @throws AppError with a remedy and without secrets
 */
export function listDetachingVolumes(
  kubeconfig: string,
  node: string,
  limits: ApiRequestOptions,
): Promise<readonly string[]> {
  return withKubernetesClient(kubeconfig, limits, async (api) => {
    const attached = (await readResourceList(api, attachmentsListRequest)).filter(({ spec }) => spec.nodeName === node);
    if (attached.length === 0) return [];
    const fieldSelector = `spec.nodeName=${node},${podsListRequest.fieldSelector}`;
    const [all, used] = await Promise.all([
      readResourceList(api, volumesListRequest),
      readResourceList(api, { ...podsListRequest, fieldSelector, item: podClaimsSchema }),
    ]);
    const inUse = new Set(used.flat());
    const claims = new Map(all.map(({ metadata: { name }, spec }) => [name, spec.claimRef]));
    return attached
      .map(({ metadata: { name }, spec }) => {
        const volume = spec.source.persistentVolumeName ?? name;
        const claim = claims.get(volume);
        return claim ? `${claim.namespace}/${claim.name}` : volume;
      })
      .filter((name) => !inUse.has(name))
      .map(sanitizeLine)
      .sort();
  });
}
