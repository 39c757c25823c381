import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, it } from 'vitest';
import { createDownloader } from '../../../source/program/releases/download.ts';
import {
  findUnavailableExtensions,
  registerImageSchematics,
  registerSchematic,
} from '../../../source/state/deploy/register-images.ts';
import { imageOf } from '../../helpers/machines.ts';

const servers: ReturnType<typeof createServer>[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const at = (url: string, environment = {}) => ({ url, download: createDownloader(environment) });

async function factory(status: number, answer: string) {
  const asked: string[] = [];
  const server = createServer(async (request, response) => {
    asked.push(`${request.method} ${request.url} ${await text(request)}`);
    response.writeHead(status).end(answer);
  }).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

it('posts the schematic to the Image Factory', async () => {
  const { url, asked } = await factory(201, '{"id":"abc"}');
  await registerSchematic(at(`${url}/`), 'customization: {}\n', 'abc');
  expect(asked).toEqual(['POST /schematics customization: {}\n']);
});

it.each([
  [500, '', 'HTTP status 500'],
  [307, '', 'HTTP status 307'],
  [201, '{"id":"other"}', 'another ID'],
  [201, '<html>', 'not valid JSON'],
])('reports why registering a schematic failed: %i %j', async (status, answer, reason) => {
  const { url } = await factory(status, answer);
  await expect(registerSchematic(at(url), '', 'abc')).rejects.toThrow(reason);
});

it.each([
  ['[{"name":"siderolabs/i915"}]', ['siderolabs/i916']],
  ['{"id":"abc"}', []],
])('finds the extensions that the factory does not have: %s', async (answer, missing) => {
  const { url, asked } = await factory(200, answer);
  const wanted = ['siderolabs/i915', 'siderolabs/i916'];
  expect(await findUnavailableExtensions(at(url), 'v1.13.13', wanted)).toEqual(missing);
  expect(asked).toEqual(['GET /version/v1.13.13/extensions/official ']);
});

const imageFor = (image: object, extensions: readonly string[] = []) => ({
  machine: { image: imageOf(image) },
  hostname: 'ryzen',
  extensions,
  id: 'abc',
  text: 'customization: {}\n',
});

it('registers only images that the factory does not know', async () => {
  const { url, asked } = await factory(201, '{"id":"abc"}');
  const { host } = new URL(url);
  const known = imageFor({ schematic: 'abc', factory: host });
  await registerImageSchematics(at(url), 'v1.13.13', [known]);
  expect(asked).toEqual([]);
  await registerImageSchematics(at(url), 'v1.13.13', [imageFor({ schematic: 'abc', factory: 'other' })]);
  expect(asked).toEqual(['POST /schematics customization: {}\n']);
});

it('refuses an image that only another factory can sign', async () => {
  const { url, asked } = await factory(200, '');
  const signed = imageFor({ schematic: 'abc', factory: 'factory.lan', isSigned: true });
  await expect(registerImageSchematics(at(url), 'v1.13.13', [signed])).rejects.toMatchObject({
    message: expect.stringContaining('ryzen was booted from an image of factory.lan'),
    hint: expect.stringContaining('upgrade.imageFactory'),
  });
  expect(asked).toEqual([]);
});

it('says which extensions to leave out if the factory does not accept them', async () => {
  const { url } = await factory(500, '');
  const image = imageFor({ extensions: ['siderolabs/a'] }, ['siderolabs/a', 'siderolabs/i915']);
  await expect(registerImageSchematics(at(url), 'v1.13.13', [image])).rejects.toMatchObject({
    hint: expect.stringContaining('remove what the images do not have yet: i915 (ryzen).'),
  });
});

it('reports a refused connection', async () => {
  const { url } = await factory(200, '');
  const closed = servers.map((server) => once(server.close(), 'close'));
  await Promise.all(closed);
  await expect(registerSchematic(at(url), '', 'abc')).rejects.toThrow('ECONNREFUSED');
});

it('connects to the factory through HTTPS_PROXY', async () => {
  const { url } = await factory(200, '');
  const wanted: unknown[] = [];
  servers[0]?.on('connect', (request, socket) => {
    wanted.push(request.url);
    socket.end('HTTP/1.1 403 No\r\n\r\n');
  });
  const proxied = at('https://factory.invalid', { HTTPS_PROXY: url });
  await expect(registerImageSchematics(proxied, 'v1.13.13', [imageFor({}, ['siderolabs/i915'])])).rejects.toThrow(
    `the proxy at ${new URL(url).host} returned 403`,
  );
  expect(wanted).toEqual(['factory.invalid:443', 'factory.invalid:443']);
});
