import { type RealKubernetes, startKubernetes } from '../helpers/kubernetes.ts';

let shared: RealKubernetes | undefined;

/** Starts the server, or removes the nodes, pods, budgets and webhooks that the last tests have left on it. */
export async function takeSharedKubernetes(): Promise<RealKubernetes> {
  shared ??= await startKubernetes({
    controllers: ['disruption', 'replicaset', 'endpointslice'],
    apiServerFlags: ['--enable-aggregator-routing'],
  });
  const { must } = shared;
  for (const [api, kind] of [
    ['/apis/apps/v1', 'replicasets'],
    ['/apis/policy/v1', 'poddisruptionbudgets'],
    ['/api/v1', 'pods'],
  ]) {
    const { items } = await must<{ items: { metadata: { namespace: string } }[] }>('GET', `${api}/${kind}`);
    for (const namespace of new Set(items.map(({ metadata }) => metadata.namespace)))
      await must('DELETE', `${api}/namespaces/${namespace}/${kind}?gracePeriodSeconds=0`);
  }
  await must('DELETE', '/api/v1/nodes');
  await must('DELETE', '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations');
  return shared;
}

export const stopSharedKubernetes = async (): Promise<void> => shared?.stop();
