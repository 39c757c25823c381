import { describe, expect, it } from 'vitest';
import { deleteNode, listNodes } from '../../../source/kubernetes/drain/change-nodes.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { failureOf, healthy, json, status } from '../lab.ts';
import { nodes } from '../objects.ts';

const never = new AbortController().signal;

/** What was asked of a server that answers so. */
async function remove(answer: Answer, name = 'intel', timeoutMs = 15_000) {
  const asked: unknown[] = [];
  const { port } = await openApiServer((request, response) => {
    asked.push([request.method, request.url]);
    answer(request, response);
  });
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${port}` });
  return { asked, done: deleteNode(toAccess(kubeconfig, { signal: never, timeoutMs }), name) };
}

it.each([
  ['done', 200],
  ['begun', 202],
  ['gone already', 404],
])('deletes one node: %s', async (_, code) => {
  const { asked, done } = await remove((__, response) => json(response, { kind: 'Status' }, code));
  await done;
  expect(asked).toEqual([['DELETE', '/api/v1/nodes/intel']]);
});

// A DELETE of /api/v1/nodes/ deletes every Node there is.
it.each(['', '.', '..', './', '../pods/x?y', 'a/../..'])(
  'rejects the invalid name %j without sending a request',
  async (name) => {
    const { asked, done } = await remove((_, response) => json(response, {}), name);
    expect((await failureOf(done)).message).toMatch(/is not a valid Node name/);
    expect(asked).toEqual([]);
  },
);

describe('a failed deletion', () => {
  it.each([
    [403, 'permission', 'does not allow changes to the node intel: its words'],
    [401, 'permission', 'rejects these credentials: its words'],
    [409, 'other', 'returned 409 for the node intel: its words'],
    [503, 'unavailable', 'returned 503 for the node intel: its words'],
  ])("reports HTTP %i with the server's sanitised message", async (code, kind, words) => {
    const { done } = await remove((_, response) => status(response, code, 'its\u001b[31m words'));
    const failure = await failureOf(done);
    expect(failure.kind).toBe(kind);
    expect(failure.message).toContain(words);
  });

  it('is reported as a timeout when the API does not respond', async () => {
    const { done } = await remove(() => {}, 'intel', 50);
    expect((await failureOf(done)).kind).toBe('timeout');
  });
});

it('lists the Node objects, and nothing else', async () => {
  const { port, requests } = await openApiServer(healthy);
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${port}` });
  const listed = await listNodes(toAccess(kubeconfig, { signal: never, timeoutMs: 15_000 }));
  expect(listed).toHaveLength(nodes.length);
  expect(requests.every((url) => url.startsWith('/api/v1/nodes?'))).toBe(true);
});
