import * as z from 'zod';
import { type ApiRequestOptions, withKubernetesClient } from '../client/api.ts';
import { readResourceList } from '../cluster/read-kubernetes.ts';

const activeNamespacesRequest = {
  path: '/api/v1/namespaces',
  resource: 'namespaces',
  fieldSelector: 'status.phase=Active',
  item: z.object({ metadata: z.object({ name: z.string() }) }).transform(({ metadata }) => metadata.name),
} as const;

/** Names the namespaces that nobody is deleting. @throws AppError with a remedy and without secrets */
export const listActiveNamespaces = (kubeconfig: string, limits: ApiRequestOptions): Promise<readonly string[]> =>
  withKubernetesClient(kubeconfig, limits, (api) => readResourceList(api, activeNamespacesRequest));
