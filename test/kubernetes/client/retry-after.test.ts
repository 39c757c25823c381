import { expect, it } from 'vitest';
import { cordonNode, evictPods, listNodes } from '../../../source/kubernetes/drain/change-nodes.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { failureOf, json } from '../lab.ts';
import { podObject } from '../objects.ts';

const limits = { signal: new AbortController().signal, timeoutMs: 60_000 };

/** A server that refuses the first requests. */
async function busyServer(times: number, code: number, retryAfter: string) {
  const { port, requests } = await openApiServer((_, response) => {
    if (requests.length > times) json(response, { items: [] });
    else response.writeHead(code, { 'retry-after': retryAfter }).end('Too many requests, please try again later.');
  });
  return { requests, kubeconfig: kubeconfigOf({ server: `https://127.0.0.1:${port}` }) };
}

it.each([429, 503])('retries both reads and writes after HTTP %i with Retry-After', async (code) => {
  expect(await listNodes(toAccess((await busyServer(2, code, '0')).kubeconfig, limits))).toEqual([]);
  const { kubeconfig, requests } = await busyServer(2, code, '0');
  await cordonNode(toAccess(kubeconfig, limits), 'intel', true);
  expect(requests).toHaveLength(3);
});

it.each([
  ['after ten more tries', 429, '0', 11],
  ['at once if the wait is longer than the time limit', 429, '61', 1],
  ['at once if it is not a number of seconds', 429, 'soon', 1],
  ['at once if the server is not busy', 400, '0', 1],
])('the refusal is reported %s', async (_, code, retryAfter, count) => {
  const { kubeconfig, requests } = await busyServer(100, code, retryAfter);
  expect((await failureOf(listNodes(toAccess(kubeconfig, limits)))).message).toContain(`returned ${code}`);
  expect(requests).toHaveLength(count);
});

it('the wait can be canceled', async () => {
  const { kubeconfig, requests } = await busyServer(1, 429, '50');
  const stop = new AbortController();
  const failure = failureOf(listNodes(toAccess(kubeconfig, { ...limits, signal: stop.signal })));
  await expect.poll(() => requests).toHaveLength(1);
  stop.abort();
  expect((await failure).kind).toBe('cancelled');
});

// As kube-apiserver 1.34.3 answers; test/real/shared/eviction.ts has the same with the real one.
it.each([
  [429, 'DisruptionBudget', 'The disruption budget web is still being processed by the server.'],
  [403, 'NamespaceTerminating', 'namespace default is being terminated'],
])('%i %s: the eviction is left to the next round of the drain', async (code, reason, message) => {
  const { port, requests } = await openApiServer((request, response) => {
    if (request.method === 'GET') return json(response, { items: [podObject({ name: 'web' })] });
    response.setHeader('retry-after', '10');
    json(response, { message: 'not now', details: { causes: [{ reason, message }] } }, code);
  });
  const left = await evictPods(
    toAccess(kubeconfigOf({ server: `https://127.0.0.1:${port}` }), limits),
    'ryzen',
    () => {},
  );
  expect([left, requests.length]).toEqual([[{ pod: 'default/web', uid: '', refusal: message }], 2]);
});
