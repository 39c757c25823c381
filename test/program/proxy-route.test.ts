import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { resolveSettings } from '../../source/config/resolve.ts';
import { explainEndpointFailure, type Route } from '../../source/domain/cluster/inventory/endpoint-failure.ts';
import { listDialledAddresses } from '../../source/program/dialled-addresses.ts';
import { findProxyRoute } from '../../source/program/proxy-route.ts';
import { openLocalTransport } from '../../source/program/transport.ts';
import { listen } from '../helpers/api-server.ts';
import { openHttpProxy, openSocksProxy } from '../helpers/proxy-server.ts';

it.each([
  ['http', openHttpProxy],
  ['socks5', openSocksProxy],
])('connects through the %s proxy of the talosconfig, and names it if it refuses', async (scheme, openProxy) => {
  const proxy = await openProxy('kim:sesame');
  const to = `127.0.0.1:${await listen(createServer((socket) => socket.pipe(socket)))}`;
  function echo(password: string) {
    const stream =
      findProxyRoute(`${scheme}://kim:${password}@${proxy.host}`, [], {}).dial?.(to) ?? expect.unreachable();
    stream.write('hello');
    return once(stream, 'data').finally(() => stream.destroy());
  }
  expect([String(await echo('sesame')), proxy.targets]).toEqual(['hello', [to]]);
  await expect(echo('wrong')).rejects.toThrow(`the proxy at ${proxy.host} needs a valid user name`);
});

const explain = (route: Route | undefined) =>
  JSON.stringify(explainEndpointFailure({ kind: 'no-route', message: 'no route', hint: null }, ['a'], [], route));

it.each([
  [undefined, {}, /proxy env:1.*HTTPS_PROXY/],
  ['socks5://kim:sesame@file:2', {}, /proxy file:2.*proxy-url/],
  [undefined, { NO_PROXY: '192.0.2.0/24' }, /^(?!.*proxy)/],
  ['direct', {}, /^(?!.*proxy)/],
])('with proxy-url %s and %j, an error matches %s, without a password', (url, more, pattern) => {
  const text = explain(findProxyRoute(url, ['192.0.2.1'], { HTTPS_PROXY: 'kim:sesame@env:1', ...more }).route);
  expect(text).toMatch(pattern);
  expect(text).not.toContain('sesame');
});

it('names the Local Network permission only on a Mac', () => {
  expect([explain({ kind: 'macOS' }), explain(undefined)].map((one) => one.includes('Local Network'))).toEqual([
    true,
    false,
  ]);
});

async function openTransport(proxyUrl: string, httpsProxy = '') {
  const folder = mkdtempSync(`${tmpdir()}/proxy-`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  for (const name of ['https_proxy', 'NO_PROXY', 'no_proxy']) vi.stubEnv(name, '');
  vi.stubEnv('HTTPS_PROXY', httpsProxy);
  const contexts = { lab: { endpoints: ['192.0.2.1'], 'proxy-url': proxyUrl } };
  writeFileSync(`${folder}/config`, JSON.stringify({ context: 'lab', contexts }));
  const flags = { talosconfig: `${folder}/config` };
  const settings = await resolveSettings({ environment: {}, workingDirectory: folder, homeDirectory: folder, flags });
  const transport = await openLocalTransport(
    settings,
    { file: 'talosctl', leadingArguments: [], environment: {} },
    '/nonexistent',
  );
  const step = transport.step('talosctl', ['reboot'], { endpoint: '192.0.2.1', nodes: ['192.0.2.2'] });
  return { transport, step };
}

it('leads our Kubernetes client and the drain of talosctl through proxy-url', async () => {
  const { transport, step } = await openTransport('http://kim:sesame@file:2');
  expect(transport).toMatchObject({ route: { setIn: 'talosconfig' }, dial: expect.any(Function) });
  expect(step.secretEnvironment).toMatchObject({
    HTTPS_PROXY: 'http://kim:sesame@file:2',
    NO_PROXY: '192.0.2.1:50000',
  });
  expect(JSON.stringify([step.arguments, step.environment])).not.toContain('sesame');
});

it.each([
  ['http://file:2', expect.objectContaining({ HTTPS_PROXY: 'http://file:2', NO_PROXY: '' })],
  ['direct', { NO_PROXY: '*', no_proxy: '*' }],
  ['', undefined],
])('lets proxy-url "%s" outrank HTTPS_PROXY in a drain, unless it is empty', async (proxyUrl, variables) => {
  expect((await openTransport(proxyUrl, 'http://env:1')).step.secretEnvironment).toEqual(variables);
});

it.each([
  ['talos.example', true],
  ['192.0.2.10', true],
  ['192.0.2.0/24,2001:db8::/32', false],
  ['192.0.2.10:50001,[2001:db8::1]:50001', false],
])('compares NO_PROXY=%s with the addresses of a named endpoint; proxied: %s', async (NO_PROXY, isProxied) => {
  const found = [{ address: '192.0.2.10' }, { address: '2001:db8::1' }];
  const addresses = await listDialledAddresses('talos.example:50001', async () => found);
  const { route } = findProxyRoute(undefined, addresses, { HTTPS_PROXY: 'env:1', NO_PROXY });
  expect(route !== undefined).toBe(isProxied);
});

it('keeps the name of an endpoint that cannot be resolved', async () => {
  const addresses = await listDialledAddresses('talos.example', () => Promise.reject(new Error('ENOTFOUND')));
  expect(addresses).toEqual(['talos.example:50000']);
});
