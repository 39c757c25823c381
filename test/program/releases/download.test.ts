import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer } from 'node:tls';
import { expect, it } from 'vitest';
import { createDownloader } from '../../../source/program/releases/download.ts';
import { type Reply, serveReleases } from '../../helpers/release-server.ts';

const redirect =
  (location: string): Reply =>
  (response) =>
    response.writeHead(302, { location }).end();
const notHttps = 'it redirects to an address that is not HTTPS';

it.each<[string, Reply, string]>([
  ['far too much', ' '.repeat(1_100_000), 'the response is larger than 1 MB'],
  ['redirects in a circle', redirect('/file'), 'HTTP status 302'],
  ['a redirect to a file', redirect('file:///nothing'), notHttps],
  [
    'a login',
    (response) => response.writeHead(401).end(),
    'HTTP status 401: it requires a login, which talos-tui does not support',
  ],
  ['a closed connection', (response) => response.destroy(), 'ECONNRESET'],
])('names the problem: %s', async (_, reply, problem) => {
  const { url } = await serveReleases({ '/file': reply });
  expect(await createDownloader({})(`${url}/file`, 3)).toEqual({ problem });
});

it('follows no redirect to another server without HTTPS', async () => {
  const other = await serveReleases({ '/file': 'v1.36.6' });
  const { url } = await serveReleases({ '/file': redirect(`${other.url}/file`) });
  expect([await createDownloader({})(`${url}/file`, 3), other.asked]).toEqual([{ problem: notHttps }, []]);
});

it('times out when the response body stalls', async () => {
  const { url } = await serveReleases({ '/file': (response) => response.write('["v1.14.8",') });
  expect(await createDownloader({}, 100)(`${url}/file`, 0)).toEqual({ problem: 'timed out after 0.1 s' });
});

/** A proxy that connects to nothing. */
async function openProxy(answer: (socket: Duplex) => void) {
  const { server, host } = await serveReleases({});
  const wanted: string[] = [];
  server.on('connect', ({ url = '' }, socket: Duplex) => {
    wanted.push(url);
    answer(socket.on('error', () => {}));
  });
  return { host, wanted, environment: { HTTPS_PROXY: `http://kim:secret@${host}` } };
}

it('uses HTTPS_PROXY even after a redirect, and hides the proxy password', async () => {
  const { host, wanted, environment } = await openProxy((socket) => socket.end('HTTP/1.1 403 No\r\n\r\n'));
  const { url } = await serveReleases({ '/file': redirect('https://releases.invalid/file') });
  const answer = await createDownloader(environment)(`${url}/file`, 1);
  expect([answer, wanted]).toEqual([{ problem: `the proxy at ${host} returned 403` }, ['releases.invalid:443']]);
});

it('speaks TLS with the server inside the tunnel', async () => {
  let hello = '';
  const { environment } = await openProxy((socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.once('data', (piece: Buffer) => {
      hello = piece.toString('latin1');
      socket.destroy();
    });
  });
  expect(await createDownloader(environment)('https://releases.invalid/file', 0)).toHaveProperty('problem');
  expect([hello[0], hello.includes('releases.invalid'), hello.includes('/file')]).toEqual(['\x16', true, false]);
});

it('gives up on a proxy that does not respond', async () => {
  const { environment } = await openProxy((socket) => socket.resume().on('end', () => socket.destroy()));
  const answer = await createDownloader(environment, 100)('https://releases.invalid/file', 0);
  expect(answer).toEqual({ problem: 'timed out after 0.1 s' });
});

it('says how to trust a private CA', async () => {
  const [key, cert] = ['key', 'crt'].map((ending) => readFileSync(`test/fixtures/tls/server.${ending}`));
  const server = createServer({ key, cert }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const result = await createDownloader({})(`https://127.0.0.1:${(server.address() as AddressInfo).port}/`, 0);
  server.close();
  expect(result).toEqual({ problem: expect.stringContaining('set NODE_EXTRA_CA_CERTS') });
});
