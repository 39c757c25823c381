import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { releaseOf, releasesText } from '../../../source/domain/releases.ts';
import { createReleaseSource, readReleaseList } from '../../../source/state/upgrade/release-source.ts';
import { releases } from '../../helpers/releases.ts';

const now = Date.parse('2026-12-19T12:00:00Z');

/** An Image Factory on this machine. @returns its address, and what it was asked for */
async function openFactory(answer: (response: ServerResponse) => void) {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`);
    answer(response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-releases-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

const json = (value: unknown) => (response: ServerResponse) => response.end(JSON.stringify(value));

it('updates the releases from the list of the Image Factory, and remembers them', async () => {
  const listed = [
    'v1.4.8',
    'v1.13.9',
    'v1.13.14',
    'v1.13.2',
    'v1.14.8',
    'v1.15.0-beta.0',
    'v1.15.1',
    'latest',
  ];
  const { url, asked } = await openFactory(json(listed));
  const file = path.join(temporaryFolder(), 'state', 'releases.json');
  const options = { known: releases, factory: `${url}/`, file, now: () => now };
  const source = createReleaseSource(options);
  const { table } = source;
  expect(releaseOf(table, '1.14')?.latest).toBe('v1.14.0-rc.1');
  expect(asked).toEqual([]);

  const host = new URL(url).host;
  expect(await source.update()).toBe(`releases updated from ${host}`);
  expect(asked).toEqual(['GET /versions']);
  expect(table.releases.slice(-3).map(({ latest }) => latest)).toEqual(['v1.13.14', 'v1.14.8', 'v1.15.1']);
  expect(table.releases[0]?.minor).toBe('1.5');
  expect(releaseOf(table, '1.14')?.kubernetesRange).toEqual({ oldest: '1.32', newest: '1.37' });
  // What the list does not say is not guessed.
  expect(releaseOf(table, '1.15')).toMatchObject({ kubernetesRange: null, etcd: null, oldestSource: null });
  expect(releasesText(table, now)).toBe(`releases as of 2026-12-19, from ${host}`);

  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(createReleaseSource(options).table.releases).toEqual(table.releases);
  expect(asked).toHaveLength(1);
  // Another factory may have other versions.
  expect(createReleaseSource({ ...options, factory: 'http://127.0.0.1:1' }).table.date).toBe(releases.date);
  expect(readFileSync(file, 'utf8')).not.toContain('beta');
});

it.each<[string, (response: ServerResponse) => void, string]>([
  ['an error', (response) => response.writeHead(503).end('no'), 'HTTP status 503'],
  [
    'a redirection, which is not followed',
    (response) => response.writeHead(302, { location: 'http://127.0.0.1:1/' }).end(),
    'HTTP status 302',
  ],
  ['a page', (response) => response.end('<html>'), 'the answer is not valid JSON'],
  ['another object', json({ versions: ['v1.14.8'] }), 'the answer is not a list of Talos versions'],
  [
    'no version',
    json(['\u001b[31mv1', 'v1.14.99999999999999999999', 7]),
    'the answer is not a list of Talos versions',
  ],
  ['far too much', (response) => response.end('"'.padEnd(1_100_000)), 'the answer is too long'],
])('says in one sentence that there is no list: %s', async (_, answer, reason) => {
  const { url } = await openFactory(answer);
  const source = createReleaseSource({ known: releases, factory: url, file: null, now: () => now });
  expect(await source.update()).toBe(`cannot get the releases from ${new URL(url).host}: ${reason}`);
  expect(source.table.releases).toEqual(releases.releases);
});

it('waits for an answer only so long', async () => {
  const { url } = await openFactory((response) => response.write('["v1.14.8",'));
  await expect(readReleaseList(url, 100)).rejects.toThrow('timed out after 0.1 s');
});

it('names the reason of a connection that fails', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  await expect(readReleaseList(`http://127.0.0.1:${port}`)).rejects.toThrow('ECONNREFUSED');
});
