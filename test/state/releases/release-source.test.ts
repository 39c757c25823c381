import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  describeReleaseTableAge,
  findLatestKubernetesPatch,
  findLatestStablePatch,
  findRelease,
} from '../../../source/domain/talos/releases.ts';
import { createDownloader } from '../../../source/program/releases/download.ts';
import { createReleaseSource, type ReleaseSourceOptions } from '../../../source/state/releases/release-source.ts';
import { type Reply, serveReleases } from '../../helpers/release-server.ts';
import { releases } from '../../helpers/releases.ts';

const hour = 3_600_000;
const broken = '/versions?broken=true';
const known = {
  ...releases,
  kubernetes: {
    date: '2026-08-31',
    releases: [
      { minor: '1.33', latest: 'v1.33.13', endOfLife: '2026-06-28' },
      { minor: '1.34', latest: 'v1.34.11', endOfLife: '2026-10-27' },
    ],
  },
};

async function openLab(changes: Record<string, Reply> = {}) {
  const served = await serveReleases({
    '/versions': JSON.stringify(['v1.4.8', 'v1.13.14', 'v1.13.2', 'v1.14.8', 'v1.15.0-beta.0', 'v1.15.1', 'v1.99.0']),
    [broken]: '["v1.14.9"]',
    '/k8s/stable.txt': 'v1.35.10\n',
    '/k8s/stable-1.34.txt': (response) => response.writeHead(302, { location: '/cdn/1.34' }).end(),
    '/cdn/1.34': 'v1.34.13',
    '/k8s/stable-1.35.txt': 'v1.35.10',
    ...changes,
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-releases-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const clock = { now: Date.parse('2026-12-19T12:00:00Z') };
  const file = path.join(folder, 'releases.json');
  const start = (options: Partial<ReleaseSourceOptions> = {}) =>
    createReleaseSource({
      ...{ known, file, factory: served.url, kubernetes: `${served.url}/k8s/`, isAllowed: false },
      ...{ download: createDownloader({}), now: () => clock.now, ...options },
    });
  const rounds = () => served.asked.filter((one) => one === '/versions').length;
  return { ...served, clock, file, start, rounds };
}

it('updates the Talos and Kubernetes release lists, and saves them', async () => {
  const { start, asked, host, file, clock } = await openLab();
  const source = start();
  const changed = vi.fn();
  source.subscribe(changed);
  expect(await source.update()).toBe(`releases updated from ${host} and ${host}`);
  expect(changed).toHaveBeenCalledTimes(2);
  // Nothing in a request depends on the cluster.
  expect(asked.toSorted()).toEqual([
    ...['/cdn/1.34', '/k8s/stable-1.34.txt', '/k8s/stable-1.35.txt', '/k8s/stable.txt', '/versions', broken],
  ]);
  const table = source.getState();
  expect(table.releases.slice(-3).map(({ latest }) => latest)).toEqual(['v1.13.14', 'v1.14.8', 'v1.15.1']);
  expect(table.releases[0]?.minor).toBe('1.5');
  expect(table.withdrawn).toEqual(['v1.14.9']);
  expect(findRelease(table, '1.14')?.kubernetesRange).toEqual({ oldest: '1.32', newest: '1.37' });
  // What the list does not say is not guessed.
  expect(findRelease(table, '1.15')).toMatchObject({ kubernetesRange: null, etcd: null, oldestSource: null });
  expect(table.kubernetes.releases.slice(1)).toEqual([
    { minor: '1.34', latest: 'v1.34.13', endOfLife: '2026-10-27' },
    { minor: '1.35', latest: 'v1.35.10', endOfLife: null },
  ]);
  expect(describeReleaseTableAge(table, clock.now)).toBe(`releases as of 2026-12-19, from ${host}`);

  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(start().getState()).toEqual(table);
  expect(start({ kubernetes: null }).getState().kubernetes).toEqual(known.kubernetes);
});

describe('refreshing in the background', () => {
  it('starts only after a manual update, then runs every six hours, across restarts', async () => {
    const { start, asked, clock, rounds } = await openLab();
    const first = start();
    expect([await first.refresh(), asked]).toEqual([null, []]);
    await start().update();
    clock.now += 6 * hour - 1;
    expect([await first.refresh(), await start().refresh(), rounds()]).toEqual([null, null, 1]);
    expect(first.getState().date).toBe('2026-12-19');
    clock.now += 1;
    await Promise.all([first.refresh(), first.refresh(), start().refresh()]);
    expect(rounds()).toBe(2);
    await first.update();
    expect(rounds()).toBe(3);
  });

  it('stops if the setting is turned off, the file is deleted or the factory changes', async () => {
    const { start, clock, file, url, rounds } = await openLab();
    await start({ isAllowed: true }).refresh();
    clock.now += 7 * hour;
    expect([await start().refresh(), rounds()]).toEqual([null, 1]);
    const source = start();
    await source.update();
    clock.now += 7 * hour;
    const other = start({ factory: `${url}/other` });
    expect([await other.refresh(), other.getState()]).toEqual([null, known]);
    rmSync(file);
    expect([await source.refresh(), rounds()]).toEqual([null, 2]);
  });

  it('keeps the last lists after a failure, and does not retry immediately', async () => {
    const { start, clock, files, rounds } = await openLab();
    await start().update();
    const before = start().getState();
    for (const name of Object.keys(files)) delete files[name];
    clock.now += 24 * hour;
    expect(await start().refresh()).toMatch(/^cannot get/);
    expect([await start().refresh(), rounds(), start().getState()]).toEqual([null, 2, before]);
  });

  it('keeps the lists and the refresh interval in memory if saving fails', async () => {
    const { start, file, rounds } = await openLab();
    writeFileSync(file, '');
    const source = start({ file: path.join(file, 'releases.json'), isAllowed: true });
    expect(await source.refresh()).toContain('but not saved for the next start');
    expect([await source.refresh(), rounds(), source.getState().date]).toEqual([null, 1, '2026-12-19']);
  });
});

describe('a bad response', () => {
  const notTalos = 'the response is not a list of Talos versions';
  it.each<[string, Reply, string]>([
    ['an error', (response) => response.writeHead(503).end('no'), 'HTTP status 503'],
    ['a redirect', (response) => response.writeHead(302, { location: '/other' }).end(), 'HTTP status 302'],
    ['a page', '<html>', 'the response is not valid JSON'],
    ['an object', '{"versions":["v1.14.8"]}', notTalos],
    ['no version', JSON.stringify(['\u001b[31mv1', 'v1.14.99999999999999999999', 7]), notTalos],
  ])('from the factory leaves the Talos list unchanged: %s', async (_, reply, reason) => {
    const { start, host } = await openLab({ '/versions': reply });
    const source = start();
    expect(await source.update()).toBe(
      `cannot get the releases from ${host}: ${reason}; releases updated from ${host}`,
    );
    expect(source.getState()).toMatchObject({ releases: known.releases, date: known.date, withdrawn: [] });
    expect(findLatestKubernetesPatch(source.getState(), '1.34')).toBe('v1.34.13');
  });

  it.each(['["v1.13.2","v1.14.8"]', '{}', '<html>'])('about withdrawn releases is ignored: %s', async (reply) => {
    const { start, files } = await openLab();
    const source = start();
    await source.update();
    files[broken] = reply;
    await source.update();
    expect(source.getState().withdrawn).toEqual(['v1.14.9']);
    expect(findLatestStablePatch(source.getState(), '1.14')).toBe('v1.14.8');
  });

  it.each([
    ['/k8s/stable.txt', '<html>'],
    ['/k8s/stable.txt', 'v1.999.0'],
    ['/k8s/stable.txt', 'v2.0.0'],
    ['/k8s/stable.txt', 'v1.2.0'],
    ['/k8s/stable-1.35.txt', 'v1.36.0'],
    ['/k8s/stable-1.35.txt', 'v1.35.10\u001b[2J'],
  ])('in %s leaves the Kubernetes list alone: %j', async (name, reply) => {
    const { start } = await openLab({ [name]: reply });
    const source = start();
    expect(await source.update()).toMatch(/: the response is not the expected Kubernetes version; /);
    expect(source.getState().kubernetes).toEqual(known.kubernetes);
  });
});

describe('the stored file', () => {
  it('of an earlier version still loads, but does not count as consent to refresh', async () => {
    const { start, file, url: factory } = await openLab();
    writeFileSync(file, JSON.stringify({ version: 1, factory, date: '2026-12-01', latest: ['v1.14.7'] }));
    const source = start();
    expect([findLatestStablePatch(source.getState(), '1.14'), await source.refresh()]).toEqual(['v1.14.7', null]);
  });

  it.each<[string, (text: string) => string]>([
    ['cut off', (text) => text.slice(0, 50)],
    ['null', () => 'null'],
    ['from the future', (text) => text.replaceAll('2026-12-19', '2036-12-19')],
    ['without real dates', (text) => text.replaceAll('2026-12-19', '2026-11-45')],
    ['without versions', (text) => text.replaceAll('"v1.', '"\\u001b')],
  ])('is ignored in favor of the built-in table if it is %s', async (_, damage) => {
    const { start, file } = await openLab({ [broken]: 'null' });
    await start().update();
    writeFileSync(file, damage(readFileSync(file, 'utf8')));
    expect(start().getState()).toEqual(known);
  });
});
