import * as z from 'zod';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type KubernetesClient, withKubernetesClient } from '../client/api.ts';
import { readResourceList } from '../client/list.ts';
import type { ApiAccess } from '../client/requests.ts';
import { listSchema } from '../client/schemas.ts';
import { podsListRequest } from './read-kubernetes.ts';

const metadataSchema = z.object({ name: z.string() });
const namespacedNameSchema = z.object({ namespace: z.string(), name: z.string() });

/** The API has no field selector for an attachment's node. */
const attachmentsListRequest = {
  path: '/apis/storage.k8s.io/v1/volumeattachments',
  resource: 'volumeattachments',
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
  item: z.object({ metadata: metadataSchema, spec: z.object({ claimRef: namespacedNameSchema.nullish() }) }),
} as const;

const podVolumeSchema = z.object({
  name: z.string(),
  persistentVolumeClaim: z.object({ claimName: z.string() }).nullish(),
  ephemeral: z.object({}).nullish(),
});

/** Parses a pod into its own NAMESPACE/NAME and those of its claims. Kubernetes names an ephemeral volume's claim POD-VOLUME. */
const podClaimsSchema = z
  .object({ metadata: namespacedNameSchema, spec: z.object({ volumes: listSchema(podVolumeSchema) }) })
  .transform(({ metadata: pod, spec }) => ({
    id: `${pod.namespace}/${pod.name}`,
    claims: spec.volumes.flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
      const claim = ephemeral ? `${pod.name}-${name}` : persistentVolumeClaim?.claimName;
      return claim === undefined ? [] : [`${pod.namespace}/${claim}`];
    }),
  }));

function readPodClaims(api: KubernetesClient, node: string) {
  const fieldSelector = `spec.nodeName=${node},${podsListRequest.fieldSelector}`;
  return readResourceList(api, { ...podsListRequest, fieldSelector, item: podClaimsSchema });
}

/** A volume without a claim keeps its own name. */
async function readAttachedClaims(
  api: KubernetesClient,
  attachments: readonly z.output<typeof attachmentsListRequest.item>[],
) {
  const volumes = await readResourceList(api, volumesListRequest);
  const claims = new Map(volumes.map(({ metadata: { name }, spec }) => [name, spec.claimRef]));
  return attachments.map(({ metadata: { name }, spec }) => {
    const volume = spec.source.persistentVolumeName ?? name;
    const claim = claims.get(volume);
    return { claim: claim ? `${claim.namespace}/${claim.name}` : volume, node: spec.nodeName };
  });
}

/**
 * Maps the pods of these nodes to the other node that still holds one of their volumes. Kubernetes creates the new
 * attachment only once the old one is gone, unless nodes can share the volume.
 */
export async function readVolumeHolders(
  api: KubernetesClient,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const holders = new Map<string, string>();
  const attachments = await readResourceList(api, attachmentsListRequest);
  if (attachments.length === 0) return holders;
  const attachmentsByClaim = Map.groupBy(await readAttachedClaims(api, attachments), ({ claim }) => claim);
  for (const node of nodes) {
    for (const { id, claims } of await readPodClaims(api, node)) {
      const [held] = claims
        .map((claim) => attachmentsByClaim.get(claim) ?? [])
        .filter((attached) => attached.every((attachment) => attachment.node !== node))
        .flat();
      if (held) holders.set(id, sanitizeLine(held.node));
    }
  }
  return holders;
}

/**
 * Lists the volumes that are still attached to a node although no pod there uses them. Volumes of pods that a drain
 * leaves in place, e.g. DaemonSet pods, never detach and are not listed.
 * @param node - the node's name in Kubernetes
 * @returns the NAMESPACE/NAME of each claim, or the volume's name if it has no claim
 * @throws AppError with a remedy and without secrets
 */
export function listDetachingVolumes(access: ApiAccess, node: string): Promise<readonly string[]> {
  return withKubernetesClient(access, async (api) => {
    const attached = (await readResourceList(api, attachmentsListRequest)).filter(({ spec }) => spec.nodeName === node);
    if (attached.length === 0) return [];
    const [volumes, pods] = await Promise.all([readAttachedClaims(api, attached), readPodClaims(api, node)]);
    const inUse = new Set(pods.flatMap(({ claims }) => claims));
    return volumes
      .map(({ claim }) => claim)
      .filter((name) => !inUse.has(name))
      .map(sanitizeLine)
      .sort();
  });
}
