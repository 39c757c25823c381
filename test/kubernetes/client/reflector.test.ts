import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { KubernetesClient } from '../../../source/kubernetes/client/api.ts';
import { getClockLead, Reflector } from '../../../source/kubernetes/client/reflector.ts';
import { maxResponseBytes } from '../../../source/kubernetes/client/requests.ts';

type Item = { metadata: { name: string; resourceVersion: string } };

/** An API server with a watch cache. Each watch ends after 20 s with a bookmark, as the real one does. */
async function openReflector(...names: readonly string[]) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  const finished = new AbortController();
  onTestFinished(() => {
    finished.abort();
    vi.useRealTimers();
  });
  const server = {
    revision: 10,
    items: names.map((name): Item => ({ metadata: { name, resourceVersion: '5' } })),
    /** The version at which its cache is stuck. */
    cachedRevision: null as number | null,
    hasBookmarks: true,
    hasEtcd: true,
    watchStatus: 200,
    endsWatches: true,
    /** Its response to every list, if that is set. Null is a 404. */
    page: undefined as string | null | undefined,
    watches: [] as Record<string, string>[],
    stream: new PassThrough(),
    send: (type: string, object: object) => server.stream.write(`${JSON.stringify({ type, object })}\n`),
  };
  const log: string[] = [];
  const api = {
    connection: { url: new URL('https://127.0.0.1:6443'), name: 'test' },
    now: Date.now,
    async text(path: string) {
      const query = new URL(path, 'http://localhost').searchParams;
      const from = Number(query.get('continue'));
      const to = from + Number(query.get('limit'));
      log.push(to === 1 ? 'read' : 'list');
      if (!server.hasEtcd) return new Promise(() => {});
      if (server.page !== undefined) return server.page;
      const metadata = {
        resourceVersion: String(server.revision),
        continue: to < server.items.length ? String(to) : '',
      };
      return JSON.stringify({ metadata, items: server.items.slice(from, to) });
    },
    async stream(path: string) {
      server.watches.push(Object.fromEntries(new URL(path, 'http://localhost').searchParams));
      const stream = new PassThrough();
      server.stream = stream;
      setTimeout(() => {
        if (!server.endsWatches) return;
        const resourceVersion = String(server.cachedRevision ?? server.revision);
        if (server.hasBookmarks && !stream.destroyed) server.send('BOOKMARK', { metadata: { resourceVersion } });
        stream.end();
      }, 20_000);
      return Object.assign(stream, { statusCode: server.watchStatus });
    },
  } as unknown as KubernetesClient;
  const copy = new Set<string>();
  const reflector = new Reflector({
    path: '/api/v1/pods',
    fieldSelector: 'status.phase!=Failed',
    parse(item) {
      const id = (item as Partial<Item>).metadata?.name;
      return id ? { id } : null;
    },
    put: ({ id }) => copy.add(id),
    remove: (id) => copy.delete(id),
  });
  const events = { onCurrent: vi.fn(), onExpired: () => log.push('expired') };
  async function pass(seconds: number) {
    for (let passed = 0; passed <= seconds; passed++) {
      if (passed > 0) await vi.advanceTimersByTimeAsync(1000);
      for (let turn = 0; turn < 10; turn++) await nextTurn();
    }
    return log.splice(0);
  }
  function follow() {
    const limits = { signal: finished.signal, timeoutMs: 10_000 };
    reflector.follow(api, events, limits).catch(({ kind }) => log.push(`failed: ${kind}`));
    return pass(0);
  }
  async function cut() {
    server.stream.on('error', () => {}).destroy(new Error('cut'));
    await pass(0);
    server.stream = new PassThrough();
  }
  const first = await follow();
  return { server, copy, first, pass, follow, cut, events };
}

it('lists in pages, applies changes, and proves itself every 40 s without another list', async () => {
  const { server, copy, first, pass } = await openReflector(...Array.from({ length: 251 }, (_, at) => `pod-${at}`));
  server.send('ADDED', { metadata: { name: 'new' } });
  server.send('DELETED', { metadata: { name: 'pod-0' } });
  server.revision = 20;
  expect([first, await pass(125)]).toEqual([
    ['list', 'list'],
    ['read', 'read', 'read'],
  ]);
  expect([copy.size, copy.has('new'), copy.has('pod-0')]).toEqual([251, true, false]);
});

it('drops what was deleted meanwhile when it must list again', async () => {
  const { server, copy, pass } = await openReflector('a', 'b');
  await pass(5);
  server.items.pop();
  server.send('ERROR', { code: 410 });
  expect([await pass(1), [...copy]]).toEqual([['expired', 'list'], ['a']]);
});

it('fails within a minute if the server has lost etcd, although its watches go on', async () => {
  const { server, pass } = await openReflector('a');
  server.hasEtcd = false;
  expect(await pass(60)).toEqual(['read', 'failed: timeout']);
});

it('lists again if etcd was restored to an older version', async () => {
  const { server, copy, pass } = await openReflector('a', 'b');
  Object.assign(server, { revision: 7, cachedRevision: 10, items: [] });
  expect([await pass(41), copy.size]).toEqual([['read', 'expired', 'list'], 0]);
});

it.each([
  [30, ['read']],
  [61, ['expired', 'list']],
])('after a gap of %i s, goes on with %j', async (seconds, requests) => {
  const { cut, follow } = await openReflector('a');
  await cut();
  vi.setSystemTime(Date.now() + seconds * 1000);
  expect(await follow()).toEqual(requests);
});

it('gives up on a server whose cache has missed a change', async () => {
  const { server, pass } = await openReflector('a');
  Object.assign(server, {
    revision: 12,
    cachedRevision: 10,
    items: [{ metadata: { name: 'a', resourceVersion: '12' } }],
  });
  expect(await pass(61)).toEqual(['read', 'list', 'expired', 'failed: unavailable']);
});

it.each([
  ['bookmarks lag', true, 1],
  ['server sends no bookmarks', false, 0],
])('raises no alarm if nothing was missed and the %s', async (_, hasBookmarks, lists) => {
  const { server, pass } = await openReflector('a');
  Object.assign(server, { revision: 12, cachedRevision: 10, hasBookmarks });
  const log = await pass(61);
  server.revision = 14;
  expect([...log, ...(await pass(120))].filter((one) => one !== 'read')).toEqual(Array(lists).fill('list'));
});

it.each([
  [429, ['read']],
  [500, ['list']],
])('after a watch was refused with %i, goes on with %j', async (watchStatus, requests) => {
  const { server, pass, follow } = await openReflector('a');
  server.watchStatus = watchStatus;
  expect(await pass(21)).toEqual([expect.stringMatching(/^failed/)]);
  server.watchStatus = 200;
  expect(await follow()).toEqual(requests);
});

it('watches from the last version that it has seen, with bookmarks and its field selector', async () => {
  const { server, pass } = await openReflector('a');
  server.revision = 20;
  await pass(21);
  const query = { watch: 'true', allowWatchBookmarks: 'true', fieldSelector: 'status.phase!=Failed' };
  expect(server.watches).toMatchObject(['10', '20'].map((resourceVersion) => ({ ...query, resourceVersion })));
});

it('is current when a watch opens, and again with each event, even one that arrives in two parts', async () => {
  const { server, copy, pass, events } = await openReflector();
  expect(events.onCurrent).toHaveBeenCalledOnce();
  server.stream.write('{"type":"ADDED","object":');
  await pass(0);
  server.stream.write('{"metadata":{"name":"a"}}}\n');
  await pass(0);
  expect([...copy]).toEqual(['a']);
  expect(events.onCurrent.mock.calls.length).toBeGreaterThan(1);
});

it('fails after 25 s of silence, which each event puts off', async () => {
  const { server, pass } = await openReflector('a');
  server.endsWatches = false;
  await pass(20);
  server.send('BOOKMARK', {});
  expect(await pass(24)).toEqual([]);
  expect(await pass(2)).toEqual(['failed: timeout']);
});

it.each([
  ['is no JSON', () => 'oops\n'],
  ['has an unreadable object', () => '{"type":"ADDED","object":{}}\n'],
  ['never ends', () => 'x'.repeat(maxResponseBytes + 1)],
])('fails, and closes the watch, if an event %s', async (_, text) => {
  const { server, pass } = await openReflector('a');
  server.stream.write(text());
  expect(await pass(0)).toEqual([expect.stringMatching(/^failed: (?!undefined)/)]);
  expect(server.stream.destroyed).toBe(true);
});

it.each([null, '{"items":null}'])('is empty and current, without a watch, if a list is %s', async (page) => {
  const { server, copy, pass, events } = await openReflector('a');
  await pass(2);
  server.page = page;
  events.onCurrent.mockClear();
  server.send('ERROR', { code: 410 });
  expect(await pass(30)).toEqual(['expired', 'list']);
  expect([copy.size, server.watches.length, events.onCurrent.mock.calls.length]).toEqual([0, 1, 1]);
});

it.each([
  ['is unreadable', '<html>'],
  ['has pages without end', '{"metadata":{"continue":"1"},"items":[]}'],
])('fails, and keeps its copy, if a list %s', async (_, page) => {
  const { server, copy, pass } = await openReflector('a');
  await pass(2);
  server.page = page;
  server.send('ERROR', { code: 410 });
  expect((await pass(0)).at(-1)).toMatch(/^failed: (?!undefined)/);
  expect([...copy]).toEqual(['a']);
});

it('does not reopen at once a watch that the server ends at once', async () => {
  const { server, pass } = await openReflector('a');
  server.stream.end();
  await pass(0);
  expect(server.watches).toHaveLength(1);
});

it.each([
  ['that the watch has reached', '10'],
  ['that is newer than the proof', '13'],
])('does not count as missed a change %s', async (_, resourceVersion) => {
  const { server, pass } = await openReflector('a');
  Object.assign(server, { revision: 12, cachedRevision: 10, items: [{ metadata: { name: 'a', resourceVersion } }] });
  expect(await pass(61)).toEqual(['read', 'list']);
});

it('does not expect a watch that was ended early to have caught up', async () => {
  const { server, pass } = await openReflector('a');
  Object.assign(server, { revision: 12, cachedRevision: 10 });
  expect(await pass(45)).toEqual(['read']);
  server.stream.end();
  expect(await pass(1)).toEqual([]);
});

it.each([
  [4999, 0],
  [5000, 5000],
  [-60_000, -60_000],
])("takes a lead of the server's clock of %i ms as %i", (aheadMs, lead) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  expect(getClockLead({ now: () => Date.now() + aheadMs } as KubernetesClient)).toBe(lead);
});

it('keeps the version of a quiet watch without bookmarks recent, so that a compaction does not expire it', async () => {
  const { server, pass } = await openReflector('a');
  Object.assign(server, { hasBookmarks: false, revision: 20 });
  expect(await pass(45)).toEqual(['read', 'read']);
  expect(server.watches.map(({ resourceVersion }) => resourceVersion)).toEqual(['10', '10', '20']);
});
