import * as z from 'zod';
import type { VolumeClaim } from '../../domain/apps/types.ts';
import { withKubernetesClient } from '../client/api.ts';
import { readResourceList } from '../client/list.ts';
import { getNamespacedPath } from '../client/paths.ts';
import type { ApiAccess } from '../client/requests.ts';
import { oneLineSchema, optionalLineSchema } from '../client/schemas.ts';

const claimSchema = z.object({
  metadata: z.object({ namespace: oneLineSchema, name: oneLineSchema }),
  spec: z.object({ volumeName: optionalLineSchema, storageClassName: optionalLineSchema }),
});

const classesRequest = {
  path: '/apis/storage.k8s.io/v1/storageclasses',
  resource: 'storage classes',
  item: z.object({ metadata: z.object({ name: oneLineSchema }), allowVolumeExpansion: z.boolean().nullish() }),
};

const toClaimsRequest = (namespace: string) => ({
  path: getNamespacedPath('/api/v1', 'persistentvolumeclaims', namespace),
  resource: 'volume claims',
  item: claimSchema,
});

/**
 * Lists the PersistentVolumeClaims of these namespaces.
 * @throws AppError with a remedy and without secrets
 */
export function listClaims(access: ApiAccess, namespaces: readonly string[]): Promise<readonly VolumeClaim[]> {
  return withKubernetesClient(access, async (api) => {
    const [classes, ...claims] = await Promise.all([
      readResourceList(api, classesRequest),
      ...namespaces.map((namespace) => readResourceList(api, toClaimsRequest(namespace))),
    ]);
    return claims.flat().map(({ metadata, spec }) => {
      const storageClass = classes.find((candidate) => candidate.metadata.name === spec.storageClassName);
      return {
        id: `${metadata.namespace}/${metadata.name}`,
        volume: spec.volumeName,
        storageClass: spec.storageClassName,
        canExpand: storageClass ? storageClass.allowVolumeExpansion === true : null,
      };
    });
  });
}
