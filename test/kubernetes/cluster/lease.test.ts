import { json as readJson } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import type { LeaseRequest } from '../../../source/domain/run/machine/lease.ts';
import { readCordons, requestLease } from '../../../source/kubernetes/cluster/lease.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';

const limits = { signal: new AbortController().signal, timeoutMs: 60_000 };
/** The API server's clock is years behind this computer's. */
const serverTime = Date.UTC(2020, 0, 1, 12);
const acquireTime = '2020-01-01T11:00:00.000000Z';
const leaseOf = (holderIdentity: string, node = 'intel', renewedAgoMs = 30_000) => ({
  metadata: { resourceVersion: '7', annotations: { 'talos-tui/node': node } },
  spec: {
    holderIdentity,
    leaseDurationSeconds: 600,
    acquireTime,
    renewTime: new Date(serverTime - renewedAgoMs).toISOString(),
  },
});
const other = { identity: 'other', node: 'intel', since: Date.parse(acquireTime), until: serverTime + 570_000 };

/** The server has this object at every path, and refuses the first writes. test/real/shared/lease.ts has the real one. */
async function open(object: object | null, conflicts = 0) {
  const writes: { method: string | undefined; spec: Record<string, unknown> }[] = [];
  const { port } = await openApiServer(
    async (request, response) => {
      const isRead = request.method === 'GET';
      if (!isRead)
        writes.push({ method: request.method, ...((await readJson(request)) as { spec: Record<string, unknown> }) });
      const code = isRead ? (object ? 200 : 404) : writes.length > conflicts ? 200 : 409;
      response.writeHead(code, { date: new Date(serverTime).toUTCString() });
      response.end(JSON.stringify(code === 200 ? (object ?? {}) : { kind: 'Status', code }));
    },
    { certificate: null },
  );
  const kubeconfig = kubeconfigOf({
    server: `http://127.0.0.1:${port}`,
    authority: null,
    client: null,
    token: 'token',
  });
  const request = (more: Partial<LeaseRequest> = {}) =>
    requestLease(toAccess(kubeconfig, limits), {
      action: 'hold',
      identity: 'me',
      node: 'intel',
      durationMs: 120_000,
      ...more,
    });
  return { writes, request, kubeconfig };
}

it.each(['read', 'hold', 'release'] as const)(
  "respects another's Lease by the API server's clock: %s",
  async (action) => {
    const { request, writes } = await open(leaseOf('other'));
    expect(await request({ action })).toMatchObject({ holder: other, renewedAt: serverTime - 30_000 });
    expect(writes).toEqual([]);
  },
);

it('creates a missing Lease', async () => {
  const { request, writes } = await open(null);
  expect(await request()).toEqual({ holder: null, now: expect.any(Number) });
  const metadata = { name: 'talos-tui', annotations: { 'talos-tui/node': 'intel' } };
  expect(writes).toMatchObject([
    { method: 'POST', kind: 'Lease', metadata, spec: { holderIdentity: 'me', leaseDurationSeconds: 120 } },
  ]);
});

it.each([
  ['our own', leaseOf('me'), true],
  ['ours for another node', leaseOf('me', 'ryzen'), false],
  ['ours, but expired', leaseOf('me', 'intel', 700_000), false],
  ["another's, but expired", leaseOf('other', 'intel', 700_000), false],
  ['released', { metadata: { resourceVersion: '7' } }, false],
])('writes over the version that it read if the Lease is %s', async (_, lease, isRenewal) => {
  const { request, writes } = await open(lease);
  expect(await request()).toEqual({ holder: null, now: expect.any(Number) });
  expect(writes).toMatchObject([{ method: 'PUT', metadata: { resourceVersion: '7' } }]);
  expect(writes[0]?.spec.acquireTime).toBe(isRenewal ? acquireTime : writes[0]?.spec.renewTime);
});

it('takes the Lease from the holder that the user has named', async () => {
  const { request, writes } = await open(leaseOf('other'));
  expect(await request({ takeFrom: other })).toMatchObject({ holder: null, isTakenOver: true });
  expect(writes[0]?.spec.acquireTime).not.toBe(acquireTime);
});

it.each([
  ['release', leaseOf('me'), [{ metadata: { name: 'talos-tui', resourceVersion: '7' }, spec: {} }]],
  ['release', leaseOf('other', 'intel', 700_000), []],
  ['release', null, []],
  ['read', leaseOf('me'), []],
] as const)('a %s empties only what is ours to release', async (action, lease, written) => {
  const { request, writes } = await open(lease);
  expect((await request({ action })).holder).toBeNull();
  expect(writes).toEqual(written.map((one) => expect.objectContaining(one)));
});

it('gives up after five conflicts', async () => {
  expect((await (await open(null, 4)).request()).holder).toBeNull();
  await expect((await open(null, 5)).request()).rejects.toThrow('keeps changing');
});

it('cuts long names, and does without the annotation', async () => {
  const long = 'x'.repeat(400);
  const cut = 'x'.repeat(300);
  expect((await (await open(leaseOf(long, long))).request()).holder).toMatchObject({ identity: cut, node: cut });
  const bare = await open({ ...leaseOf('other'), metadata: { resourceVersion: '7' } });
  expect((await bare.request()).holder?.node).toBe('a node');
});

it.each([
  [{ spec: { unschedulable: true } }, true],
  [{}, false],
  [null, null],
])('reads the cordon of the Node %j as %s', async (node, isCordoned) => {
  expect(await readCordons(toAccess((await open(node)).kubeconfig, limits), ['intel'])).toEqual([isCordoned]);
});

it.each([
  [201, false],
  [500, true],
])('tries a write without storing it when it reads a free Lease: %i', async (code, isRefused) => {
  const writes: unknown[] = [];
  const { port } = await openApiServer(
    ({ method, url }, response) => {
      if (method !== 'GET') writes.push(url);
      response.writeHead(method === 'GET' ? 404 : code).end('{"kind":"Status","message":"failed calling webhook"}');
    },
    { certificate: null },
  );
  const kubeconfig = kubeconfigOf({
    server: `http://127.0.0.1:${port}`,
    authority: null,
    client: null,
    token: 'token',
  });
  const reading = await requestLease(toAccess(kubeconfig, limits), {
    action: 'read',
    identity: 'me',
    node: 'intel',
    durationMs: 1000,
  });
  expect(writes).toEqual([expect.stringMatching(/\?dryRun=All$/)]);
  expect(reading.writeProblem).toEqual(isRefused ? expect.stringContaining('failed calling webhook') : undefined);
});
