import type { ApiRequestOptions } from '../../source/kubernetes/client/requests.ts';

/** Returns the first argument of a call to the Kubernetes API. */
export const toAccess = <Limits extends ApiRequestOptions>(kubeconfig: string, limits: Limits) => ({
  ...limits,
  kubeconfig: () => kubeconfig,
});
