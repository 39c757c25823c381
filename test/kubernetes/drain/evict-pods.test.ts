import { expect, it } from 'vitest';
import { evictPods } from '../../../source/kubernetes/drain/change-nodes.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { failureOf, json, status } from '../lab.ts';
import { podObject } from '../objects.ts';

const path = (name: string) => `/api/v1/namespaces/default/pods/${name}/eviction`;

/** One round on a node with these pods, on a server that answers each eviction with this code. */
async function evict(pods: readonly object[], code: number, words = 'its\u001b[31m words') {
  const reported: string[] = [];
  const server = await openApiServer((request, response) => {
    if (request.method === 'GET') json(response, { metadata: {}, items: pods });
    else status(response, code, words);
  });
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${server.port}` });
  const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
  const done = evictPods(toAccess(kubeconfig, limits), 'ryzen', (one) => reported.push(one));
  return { ...server, told: reported, done };
}

it("evicts only this node's drainable pods, and skips terminating ones", async () => {
  const leaving = podObject({ name: 'leaving' }) as { readonly metadata: object };
  const {
    requests,
    told: reported,
    done,
  } = await evict(
    [
      podObject({ name: 'web' }),
      podObject({ name: 'proxy', kind: 'DaemonSet' }),
      podObject({ name: 'kube-apiserver', kind: 'Node' }),
      { ...leaving, metadata: { ...leaving.metadata, deletionTimestamp: '2026-11-23T04:58:18Z' } },
    ],
    201,
  );
  expect(await done).toEqual([
    { pod: 'default/web', uid: '', refusal: null },
    { pod: 'default/leaving', uid: '', refusal: null },
  ]);
  expect(reported).toEqual([path('web')]);
  const [list = '', ...evictions] = requests;
  expect(new URLSearchParams(list.split('?')[1]).get('fieldSelector')).toMatch(/^spec\.nodeName=ryzen,/);
  expect(evictions).toEqual([path('web')]);
});

it.each([
  [404, null],
  [429, 'its words'],
  [500, 'its words'],
])('treats HTTP %i as retryable or as a pod that is already gone', async (code, refusal) => {
  const { done } = await evict([podObject({ name: 'web' })], code);
  expect(await done).toEqual([{ pod: 'default/web', uid: '', refusal }]);
});

it.each([400, 403])('treats HTTP %i from an admission webhook as retryable', async (code) => {
  const refusal = 'admission webhook "mover.example.com" denied the request: the operator moves it';
  const { done } = await evict([podObject({ name: 'web' })], code, refusal);
  expect(await done).toEqual([{ pod: 'default/web', uid: '', refusal }]);
});

it('fails with a permission error when eviction is forbidden', async () => {
  const { done } = await evict([podObject({ name: 'web' })], 403);
  const { kind, message } = await failureOf(done);
  expect([kind, message]).toEqual([
    'permission',
    expect.stringContaining('does not allow changes to the pod default/web: its words'),
  ]);
});
