import { expect, it, vi } from 'vitest';
import { upcomingDrainTaint } from '../../../source/domain/kubernetes/drain-marks.ts';
import type { KubernetesClient } from '../../../source/kubernetes/client/api.ts';
import { setUpcomingDrainTaints } from '../../../source/kubernetes/drain/move-pods.ts';
import { ReleaseRehearsal } from '../../../source/kubernetes/drain/rehearse-releases.ts';
import { callPodPorts } from '../../../source/kubernetes/probes/reach-pods.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { deployedPod, deploymentObject, nodeObject, readWithSurge } from '../../helpers/scheduling.ts';
import { json, status } from '../lab.ts';

const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };

async function serve(answer: Answer) {
  const { port, requests } = await openApiServer(answer);
  return { requests, kubeconfig: kubeconfigOf({ server: `https://127.0.0.1:${port}` }) };
}

it('keeps a taint that somebody else has added since the node was read', async () => {
  const theirs = { key: 'example.com/theirs' };
  const node = { metadata: { resourceVersion: '1' }, spec: { taints: [] as object[] } };
  const api = {
    text: async () => JSON.stringify(node),
    async tryPatch(_: string, __: string, { metadata, spec }: typeof node) {
      if (node.metadata.resourceVersion === '1')
        Object.assign(node, { metadata: { resourceVersion: '2' }, spec: { taints: [theirs] } });
      if (metadata && metadata.resourceVersion !== node.metadata.resourceVersion) return { isConflict: true };
      node.spec = spec;
      return null;
    },
  } as unknown as KubernetesClient;
  await setUpcomingDrainTaints(api, ['intel'], true);
  expect(node.spec.taints).toEqual([theirs, upcomingDrainTaint]);
});

it('tries each release once as a dry run, and blocks only what is refused', async () => {
  const codes: Record<string, number> = { wiki: 200, vault: 422, flaky: 500, gone: 404 };
  const { kubeconfig, requests } = await serve(({ url = '' }, response) =>
    status(response, codes[/pods\/(\w+)/.exec(url)?.[1] ?? ''] ?? 404, 'denied'),
  );
  const apps = Object.keys(codes).flatMap((name) => [deploymentObject(name), deployedPod(`${name}-1`, 'a')]);
  const placement = await readWithSurge([nodeObject('a'), ...apps]);
  const rehearsal = new ReleaseRehearsal();
  const listBlockers = async () =>
    (await rehearsal.apply(toAccess(kubeconfig, limits), placement)).pods.map(({ surge }) => surge?.blocker);
  for (const _ of ['first', 'second'])
    expect(await listBlockers()).toEqual([null, 'a policy refuses its relabeling', null, null]);
  expect(requests.map((url) => url.split('/').at(-1)).toSorted()).toEqual(
    ['flaky', 'flaky', 'gone', 'vault', 'wiki'].map((name) => `${name}-1?dryRun=All`),
  );
  vi.setSystemTime(Date.now() + 300_000);
  codes.vault = 200;
  expect(await listBlockers().finally(() => vi.useRealTimers())).toEqual([null, null, null, null]);
});

it("tells a pod's own response from the errors of the API server's proxy", async () => {
  const errors: Record<string, string> = {
    3: 'dial tcp: connect: connection refused',
    4: 'malformed HTTP response',
    5: 'dial tcp: i/o timeout',
  };
  const { kubeconfig } = await serve(({ url = '' }, response) => {
    const [, port = ''] = /:(\d)\/proxy/.exec(url) ?? [];
    response.setHeader('audit-id', 'one');
    if (errors[port]) status(response, 503, `error trying to reach service: ${errors[port]}`);
    else json(response, {}, port === '1' ? 404 : 503);
  });
  const ports = [1, 2, 3, 4, 5].map((port) => ({ pod: 'apps/dns-1', port }));
  expect(await callPodPorts(toAccess(kubeconfig, limits), ports)).toEqual([
    'responds',
    'fails',
    'refuses',
    'responds',
    'unknown',
  ]);
});
