import { connect, createServer } from 'node:net';
import { Duplex } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ApiRequestOptions } from '../../../source/kubernetes/client/api.ts';
import { checkReadyz } from '../../../source/kubernetes/probes/readyz.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, listen, openApiServer } from '../../helpers/api-server.ts';

/** Its cluster endpoint is never asked. */
const kubeconfig = kubeconfigOf({ server: 'https://127.0.0.1:1', authority: 'kubernetes' });
const limits: ApiRequestOptions = { signal: new AbortController().signal, timeoutMs: 30_000 };
const ok: Answer = (_, response) => response.end('ok');
const at = (port: number) => ({ host: '127.0.0.1', port });

async function answered(answer: Answer) {
  const { port } = await openApiServer(answer, { certificate: 'kubernetes' });
  return checkReadyz(toAccess(kubeconfig, limits), at(port));
}

it('requests /readyz from the node directly, with the TLS name kubernetes and the client certificate', async () => {
  const { port, requests } = await openApiServer(ok, { certificate: 'kubernetes' });
  expect(await checkReadyz(toAccess(kubeconfig, limits), at(port))).toEqual({ kind: 'serving' });
  expect(requests).toEqual(['/readyz']);
});

it('goes through a jump host', async () => {
  const { port } = await openApiServer(ok, { certificate: 'kubernetes' });
  const dialled: string[] = [];
  const dial = (to: string) => {
    dialled.push(to);
    return connect(port, '127.0.0.1');
  };
  expect(await checkReadyz(toAccess(kubeconfig, { ...limits, dial }), { host: '::1', port: 443 })).toEqual({
    kind: 'serving',
  });
  expect(dialled).toEqual(['[::1]:443']);
});

it('gives up early on a connection that does not open', async () => {
  const dial = () => new Duplex({ read() {}, write() {} });
  expect(await checkReadyz(toAccess(kubeconfig, { ...limits, dial, connectMs: 50 }), at(1))).toEqual({
    kind: 'silent',
    problem: expect.stringContaining('within 0.05 s'),
  });
});

it('waits for the response once it is connected', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const slow: Answer = (_, response) => {
    vi.advanceTimersByTime(2000);
    response.end('ok');
  };
  const { port } = await openApiServer(slow, { certificate: 'kubernetes' });
  expect(await checkReadyz(toAccess(kubeconfig, { ...limits, connectMs: 1000 }), at(port))).toEqual({
    kind: 'serving',
  });
});

it('names the checks that fail', async () => {
  const text =
    '[+]ping ok\n[-]etcd failed: reason withheld\n[-]poststarthook/rbac/bootstrap-roles failed: reason withheld\nreadyz check failed\n';
  expect(await answered((_, response) => response.writeHead(500).end(text))).toEqual({
    kind: 'failing',
    checks: ['etcd', 'poststarthook/rbac/bootstrap-roles'],
  });
});

it('returns "silent" if the port is open but nothing responds, as when waiting for etcd', async () => {
  const port = await listen(createServer());
  expect(await checkReadyz(toAccess(kubeconfig, { ...limits, timeoutMs: 50 }), at(port))).toMatchObject({
    kind: 'silent',
  });
});

it('returns "unasked" if the server rejects the user or belongs to another cluster', async () => {
  expect(await answered((_, response) => response.writeHead(401).end())).toMatchObject({ kind: 'unasked' });
  const { port, requests } = await openApiServer(ok);
  expect(await checkReadyz(toAccess(kubeconfig, limits), at(port))).toMatchObject({ kind: 'unasked' });
  expect(requests).toEqual([]);
  expect(await checkReadyz(toAccess('', limits), at(port))).toMatchObject({ kind: 'unasked' });
});
