import { expect, it } from 'vitest';
import { readRemovedApiUsage } from '../../../source/kubernetes/cluster/removed-apis.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { failureOf, json, status } from '../lab.ts';

const metrics = `# TYPE apiserver_requested_deprecated_apis gauge
apiserver_requested_deprecated_apis{group="",removed_release="",resource="endpoints",subresource="",version="v1"} 1
apiserver_requested_deprecated_apis{group="storage.k8s.io",removed_release="1.37",resource="volumeattributesclasses",subresource="",version="v1beta1"} 1
apiserver_requested_deprecated_apis{group="storage.k8s.io",removed_release="1.37",resource="volumeattributesclasses",subresource="status",version="v1beta1"} 1
apiserver_requested_deprecated_apis{group="later.k8s.io",removed_release="1.40",resource="things",subresource="",version="v1beta1"} 1
apiserver_request_total{code="200"} 12
`;

const workloads = 'scheduling.k8s.io/v1alpha2/workloads';
const groups = 'scheduling.k8s.io/v1alpha2/podgroups';

async function inUse(answer: Answer) {
  const { port } = await openApiServer(answer);
  const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${port}` });
  return readRemovedApiUsage(toAccess(kubeconfig, limits), ['1.36', '1.37'], [workloads, groups]);
}

it('lists removed APIs that are still requested, and counts the objects that would be lost', async () => {
  const found = await inUse((request, response) => {
    if (request.url === '/metrics') response.end(metrics);
    else if (request.url === `/apis/${workloads}?limit=1`)
      json(response, { metadata: { remainingItemCount: 4 }, items: [{}] });
    else status(response, 404, 'not found');
  });
  expect(found).toEqual({
    requested: ['volumeattributesclasses of storage.k8s.io/v1beta1'],
    lost: [`5 objects of ${workloads}`],
  });
});

it('fails on an unreadable response instead of reporting no usage', async () => {
  const denied = inUse((_, response) => status(response, 403, 'metrics is forbidden'));
  expect((await failureOf(denied)).kind).toBe('permission');
  const strange = inUse((_, response) => void response.end('<html>'));
  expect((await failureOf(strange)).kind).toBe('parse');
  const noMetrics = inUse((_, response) => json(response, { items: [] }));
  expect((await failureOf(noMetrics)).kind).toBe('parse');
  const noList = inUse(({ url }, response) => void response.end(url === '/metrics' ? metrics : '{}'));
  expect((await failureOf(noList)).kind).toBe('parse');
  const missing = inUse((_, response) => status(response, 404, 'not found'));
  expect((await failureOf(missing)).kind).toBe('parse');
});
