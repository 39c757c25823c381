import { connect, createServer } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { getProxyFromEnvironment } from '../../../source/kubernetes/client/proxy.ts';
import { evictPods } from '../../../source/kubernetes/drain/change-nodes.ts';
import { readKubernetesReport } from '../../../source/kubernetes/forecast/read-report.ts';
import { checkReadyz } from '../../../source/kubernetes/probes/readyz.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, listen, openApiServer } from '../../helpers/api-server.ts';
import { openHttpProxy, openSocksProxy } from '../../helpers/proxy-server.ts';
import { failureOf, healthy, json, read } from '../lab.ts';
import { podObject } from '../objects.ts';

afterEach(() => vi.unstubAllEnvs());

const limits = { signal: new AbortController().signal, timeoutMs: 60_000 };

describe('getProxyFromEnvironment', () => {
  it.each([
    ['https://api.example.com:6443', '', true],
    ['https://api.example.com:6443', '*', false],
    ['https://api.example.com:6443', 'other.org, EXAMPLE.com', false],
    ['https://example.com', 'example.com', false],
    ['https://example.com', '.example.com', true],
    ['https://api.example.com', '*.example.com', false],
    ['https://notexample.com', 'example.com', true],
    ['https://api.example.com:6443', 'example.com:6443', false],
    ['https://api.example.com', 'example.com:443', false],
    ['https://api.example.com:6443', 'example.com:443', true],
    ['https://10.5.0.2:6443', '10.5.0.2', false],
    ['https://10.5.0.2:6443', '10.5.0.2:6443', false],
    ['https://10.5.0.2:6443', '10.0.0.0/8', false],
    ['https://10.5.0.2:6443', '10.6.0.0/16,10.5.0.20,10.0.0.0/33,fd00::/8,,', true],
    ['https://[fd00::2]:6443', 'fd00::/8', false],
    ['https://[fd00::2]:6443', 'fd00:0::2', false],
    ['https://[fd00::2]:6443', '[fd00::2]:6443', false],
    ['https://[fd00::2]:6443', '[fd00::2]:443', true],
    ['https://127.3.0.1:6443', '', false],
    ['https://[::1]:6443', '', false],
    ['https://localhost:6443', '', false],
  ])('%s with NO_PROXY=%s: %s', (server, NO_PROXY, isProxied) => {
    const proxy = getProxyFromEnvironment(new URL(server), { HTTPS_PROXY: 'http://proxy:3128', NO_PROXY });
    expect(proxy !== null).toBe(isProxied);
  });

  const server = new URL('https://10.5.0.2:6443');

  it.each([
    [{ HTTPS_PROXY: 'proxy:3128' }, 'http://proxy:3128/'],
    [{ HTTPS_PROXY: 'socks5://upper', https_proxy: 'lower' }, 'socks5://upper'],
    [{ HTTPS_PROXY: '', https_proxy: 'https://lower' }, 'https://lower/'],
    [{ https_proxy: 'lower', no_proxy: '10.5.0.2' }, undefined],
    [{ HTTP_PROXY: 'proxy:3128' }, undefined],
  ])('given %j, returns %s', (environment, expected) => {
    expect(getProxyFromEnvironment(server, environment)?.href).toBe(expected);
  });

  it('rejects an invalid proxy URL without quoting it', () => {
    expect(() => getProxyFromEnvironment(server, { HTTPS_PROXY: 'ftp://me:secret@proxy' })).toThrow(
      /^HTTPS_PROXY is not a valid proxy URL$/,
    );
  });
});

describe.each([
  ['http', openHttpProxy, 'returned 502'],
  ['socks5', openSocksProxy, 'could not connect (Socks5 proxy rejected connection - ConnectionRefused)'],
])('through a %s proxy', (scheme, openProxy, notConnected) => {
  it('HTTPS_PROXY: the proxy resolves the name, and gets the password', async () => {
    const { port } = await openApiServer(healthy, { certificate: 'elsewhere' });
    const proxy = await openProxy('me:p@ss');
    vi.stubEnv('HTTPS_PROXY', `${scheme}://me:p%40ss@${proxy.host}`);
    expect((await read(kubeconfigOf({ server: `https://elsewhere.test:${port}` }))).nodes).not.toEqual([]);
    expect(new Set(proxy.targets)).toEqual(new Set([`elsewhere.test:${port}`]));
  });

  it('proxy-url overrides NO_PROXY, and a drain reuses three connections', async () => {
    const items = Array.from({ length: 20 }, (_, index) => podObject({ name: `web-${index}` }));
    const { port } = await openApiServer((_, response) => json(response, { items }));
    const proxy = await openProxy();
    vi.stubEnv('NO_PROXY', '*');
    const kubeconfig = kubeconfigOf({
      server: `https://127.0.0.1:${port}`,
      proxy: `${scheme}://${proxy.host}`,
    });
    expect(await evictPods(toAccess(kubeconfig, limits), 'ryzen', () => {})).toHaveLength(20);
    expect(proxy.targets).toEqual(Array(3).fill(`127.0.0.1:${port}`));
  });

  it('the certificate of the API server is still checked', async () => {
    const { port } = await openApiServer(healthy, { certificate: 'elsewhere' });
    const proxy = `${scheme}://${(await openProxy()).host}`;
    const { kind } = await failureOf(read(kubeconfigOf({ server: `https://127.0.0.1:${port}`, proxy })));
    expect(kind).toBe('certificate');
  });

  it.each([
    ['me:wrong@', 'needs a valid user name and password'],
    ['', 'needs a valid user name and password'],
    ['me:secret@', notConnected],
  ])('a failure names the proxy, and not its password: %s', async (login, what) => {
    const { host } = await openProxy('me:secret');
    const server = `127.0.0.1:${await closedPort()}`;
    const kubeconfig = kubeconfigOf({ server: `https://${server}`, proxy: `${scheme}://${login}${host}` });
    expect(await failureOf(read(kubeconfig))).toMatchObject({
      kind: 'no-route',
      message: `the Kubernetes API at ${server} cannot be reached: the proxy at ${host} ${what}`,
    });
  });
});

async function closedPort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await new Promise((resolve) => server.close(resolve));
  return port;
}

it('a proxy that is down is not taken for an API server that is down', async () => {
  const { port } = await openApiServer(healthy);
  const proxy = `http://127.0.0.1:${await closedPort()}`;
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${port}`, proxy });
  const problem = expect.stringMatching(/the proxy at .* refused the connection$/);
  expect(await failureOf(read(kubeconfig))).toMatchObject({ kind: 'no-route', message: problem });
  expect(await checkReadyz(toAccess(kubeconfig, limits), { host: '127.0.0.1', port })).toMatchObject({ problem });
});

it('times out and closes the connection when the proxy does not respond', async () => {
  const { port } = await openApiServer(healthy);
  let open = 0;
  const silent = createServer((client) => {
    open += 1;
    client.resume().on('close', () => {
      open -= 1;
    });
  });
  const proxy = `http://127.0.0.1:${await listen(silent)}`;
  const reading = read(kubeconfigOf({ server: `https://127.0.0.1:${port}`, proxy }), limits.signal, 200);
  expect((await failureOf(reading)).kind).toBe('timeout');
  await expect.poll(() => open, { timeout: 8000 }).toBe(0);
});

it('an https proxy needs a certificate that this machine trusts', async () => {
  const { port } = await openApiServer(healthy);
  const url = `https://127.0.0.1:${port}`;
  const { message } = await failureOf(read(kubeconfigOf({ server: url, proxy: url })));
  expect(message).toMatch(/the proxy at .* failed \(.*(CERT|SIGNATURE).*\)$/);
});

it('no proxy is used with a jump host, or without TLS', async () => {
  const proxy = await openHttpProxy();
  const secure = await openApiServer(healthy);
  const plain = await openApiServer(healthy, { certificate: null });
  const parts = { proxy: `http://${proxy.host}`, token: 'practice' };
  const dial = () => connect(secure.port, '127.0.0.1');
  await readKubernetesReport(
    toAccess(kubeconfigOf({ ...parts, server: `https://127.0.0.1:${secure.port}` }), {
      ...limits,
      dial,
    }),
  );
  await read(kubeconfigOf({ ...parts, server: `http://127.0.0.1:${plain.port}` }));
  expect([secure.requests.length, plain.requests.length, proxy.targets]).toEqual([16, 16, []]);
});
