import { expect, it } from 'vitest';
import { readStorageSystems } from '../../../source/kubernetes/cluster/read-kubernetes.ts';
import { getFromPods } from '../../../source/kubernetes/probes/pod-proxy.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { loadInstanceStatus, loadPostgresRecording } from '../../helpers/postgres-recordings.ts';
import { type ApiObject, serveObjects } from '../../helpers/storage-objects.ts';

const signal = new AbortController().signal;
const requestTo = (name: string) => ({ namespace: 'apps', name, scheme: 'http', port: 80, path: '/ping' }) as const;

async function open(answer: Answer) {
  const { port, requests } = await openApiServer(answer, { certificate: null });
  return { requests, kubeconfig: kubeconfigOf({ server: `http://127.0.0.1:${port}`, client: null, token: 'token' }) };
}

it('returns what each pod sent, although others refuse, are missing or stay silent', async () => {
  const statuses: Record<string, number> = { web: 200, denied: 403, gone: 404 };
  const { kubeconfig } = await open((request, response) => {
    const status = statuses[request.url?.split(':')[1] ?? ''];
    if (status) response.writeHead(status).end('pong');
  });
  const requests = ['silent', 'web', 'denied', 'gone'].map(requestTo);
  expect(await getFromPods(toAccess(kubeconfig, { signal, timeoutMs: 1000 }), requests)).toEqual([
    { problem: 'the pod apps/silent did not respond to the API server on port 80' },
    { text: 'pong' },
    { problem: expect.stringContaining('does not allow reading the pod apps/denied') },
    { problem: '/ping of the pod apps/gone was not found' },
  ]);
});

it('throws if it is cancelled', async () => {
  const abort = new AbortController();
  const { kubeconfig } = await open(() => abort.abort());
  const responses = getFromPods(toAccess(kubeconfig, { signal: abort.signal, timeoutMs: 15_000 }), [requestTo('web')]);
  await expect(responses).rejects.toMatchObject({ kind: 'cancelled' });
});

it('a read of the storage asks only the primary of a database which replicas stream', async () => {
  const path = '/api/v1/namespaces/apps/pods/https:shop-3:8000/proxy/pg/status';
  const lists = serveObjects(loadPostgresRecording('replica-not-streaming') as readonly ApiObject[]);
  const { kubeconfig, requests } = await open((request, response) =>
    request.url === path ? response.end(JSON.stringify(loadInstanceStatus('shop-3'))) : lists(request, response),
  );
  expect(await readStorageSystems(toAccess(kubeconfig, { signal, timeoutMs: 15_000 }))).toMatchObject([
    { state: { damages: [{ key: 'postgres/not-streaming/apps/shop' }] } },
  ]);
  expect(requests.filter((one) => one.includes('/proxy/'))).toEqual([path]);
});
