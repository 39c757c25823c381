import type { KubernetesMachine } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { withKubernetesClient } from '../client/api.ts';
import { readResourceList } from '../client/list.ts';
import { machineSchema, nodeSchema } from '../client/node-object.ts';
import type { ApiAccess } from '../client/requests.ts';

export const nodesListRequest = {
  path: '/api/v1/nodes',
  resource: 'nodes',
  item: nodeSchema,
} as const;

/**
 * Lists the machines that have a Node object. The kubeconfig is never stored.
 * @throws AppError with a remedy and without secrets
 */
export function listKubernetesMachines(access: ApiAccess): Promise<readonly KubernetesMachine[]> {
  return withKubernetesClient(access, (api) => readResourceList(api, { ...nodesListRequest, item: machineSchema }));
}
