import { expect, it, vi } from 'vitest';
import { AppImagePuller } from '../../../source/state/drain/image-puller.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { failing, finish, signal, stubHandlers } from '../run/handlers/stubbed/handler-stubs.ts';

const gib = 2 ** 30;
const pull = (name = 'wiki', node = 'intel') => ({
  node,
  image: `ghcr.io/a/${name}:1`,
  bytes: gib,
  workloads: [`Deployment apps/${name}`],
});

function open(usedGib = 10, readOnly = false) {
  const lab = stubHandlers({}, { readOnly });
  lab.responses.ephemeral = { totalBytes: 100 * gib, availableBytes: (100 - usedGib) * gib };
  lab.responses.pull = () => abortableDelay(25_000);
  const puller = new AppImagePuller(lab.options);
  const progress = { notify: vi.fn(), warn: vi.fn(), signal };
  /** Returns the seconds that it took, and the warning. */
  async function pullAndWait(pulls = [pull()], timeoutMs = 60_000) {
    const from = Date.now();
    const ms = await finish(puller.wait(puller.start(pulls), timeoutMs, progress).then(() => Date.now() - from));
    return [ms / 1000, progress.warn.mock.lastCall?.[0]];
  }
  return { ...lab, ...progress, puller, pullAndWait };
}

it("pulls into the kubelet's namespace, waits for that, and never pulls the same again", async () => {
  const { pullAndWait, readsOf, notify } = open();
  expect([await pullAndWait(), await pullAndWait()]).toEqual([
    [25, undefined],
    [0, undefined],
  ]);
  expect(readsOf('pull')).toMatchObject([{ nodes: ['192.168.1.102'], args: ['ghcr.io/a/wiki:1', 'cri'] }]);
  expect(notify).toHaveBeenCalledWith('pulling the images of apps/wiki on other nodes');
});

it('pulls two images at a time on each node', async () => {
  const pulls = [pull('a'), pull('b'), pull('c'), pull('a', 'ryzen')];
  expect(await open().pullAndWait(pulls)).toEqual([50, undefined]);
});

it("reads a node's configuration once for the pulls that begin together, and its disk before each", async () => {
  const { pullAndWait, readsOf, responses } = open();
  responses.pull = true;
  await pullAndWait([pull('a'), pull('b'), pull('c')]);
  expect([readsOf('configuration').length, readsOf('ephemeral').length]).toEqual([1, 3]);
  await pullAndWait([pull('d')]);
  expect(readsOf('configuration')).toHaveLength(2);
});

it('ends its pulls once it is stopped, and begins none of those that wait', async () => {
  const { pullAndWait, readsOf, puller } = open();
  setTimeout(() => puller.stop(), 1000);
  await pullAndWait([pull('a'), pull('b'), pull('c')]);
  expect(readsOf('pull').map(({ signal }) => signal?.aborted)).toEqual([true, true]);
});

it('holds nothing up for a pull that fails, and tries a quick failure again', async () => {
  const { pullAndWait, responses, puller } = open();
  responses.pull = failing({ message: 'not found' });
  expect(await pullAndWait([pull(), pull('blog')])).toEqual([
    0,
    'apps/wiki: its image is not pulled first on intel: not found, and 1 more pull failed',
  ]);
  responses.pull = true;
  await pullAndWait();
  expect(puller.listFailed([pull()])).toEqual([]);
});

it('waits only once for a pull that hangs', async () => {
  const { puller, responses, notify, warn } = open();
  responses.pull = () => new Promise(() => {});
  const from = Date.now();
  const wait = () =>
    puller.wait(puller.start([pull()]), 60_000, { notify, warn, signal }).then(() => Date.now() - from);
  expect(await finish(wait().then(wait))).toBe(60_000);
  expect(warn.mock.calls).toEqual(Array(2).fill([expect.stringContaining('not done after 1 min')]));
});

it('counts the pulls that are running against the free space', async () => {
  const { pullAndWait, readsOf } = open(78);
  expect((await pullAndWait([pull(), pull('blog')]))[1]).toBe(
    'apps/blog: its image is not pulled first on intel: its disk is too full',
  );
  expect(readsOf('pull')).toHaveLength(1);
});

it.each([
  ['its free space is unknown', 'ephemeral', failing()],
  ['its free space is unknown', 'configuration', failing()],
  ['its disk is too full', 'configuration', { imageCollectPercent: 15 }],
])('pulls nothing if %s, by its %s', async (problem, reading, response) => {
  const { pullAndWait, readsOf, responses } = open();
  responses[reading] = response;
  expect([(await pullAndWait())[1], readsOf('pull')]).toEqual([expect.stringContaining(problem), []]);
});

it('pulls nothing in a read-only session', async () => {
  const { pullAndWait, takeReads } = open(10, true);
  expect([await pullAndWait(), takeReads()]).toEqual([[0, undefined], []]);
});

const refusal = (name: string, ageMs = 0): string =>
  `user: warning: [${new Date(Date.now() - ageMs).toISOString()}]: [talos] retrying error: failed to pull image "${pull(name).image}": 429 Too Many Requests`;

it.each([
  ['names the refusal', () => [refusal('a'), refusal('b')], 15, '429 Too Many Requests'],
  ['names another image', () => [refusal('other')], 90, 'no progress'],
  ['names an old refusal', () => [refusal('a', 3_600_000)], 90, 'no progress'],
  ['cannot be read', () => failing(), 90, 'no progress'],
])('ends pulls that write nothing, and begins the next, if the log %s', async (_, log, seconds, reason) => {
  const { pullAndWait, responses, readsOf, puller } = open();
  responses.kernelLog = log();
  responses.pull = () => (readsOf('pull').length > 2 ? true : new Promise(() => {}));
  const pulls = [pull('a'), pull('b'), pull('good')];
  expect(await pullAndWait(pulls, 300_000)).toEqual([seconds, expect.stringContaining(reason)]);
  expect(puller.listFailed(pulls)).toMatchObject(pulls.slice(0, 2));
  expect(readsOf('pull')[0]?.signal?.aborted).toBe(true);
  expect((await pullAndWait(pulls))[0]).toBe(0);
});

it.each([
  ['fills the disk after an error', ['wiki'], (reads: number) => reads * 1e7],
  ['shows on the disk only once a minute', [], (reads: number) => Math.floor(reads / 4) * 1e7],
  ['runs while other files are deleted', [], (reads: number) => reads * -1e7],
  ['cannot be observed', ['wiki'], (reads: number) => (reads > 1 ? null : 0)],
])('waits for a slow pull that %s', async (_, refused, getWritten) => {
  const { pullAndWait, responses, readsOf } = open();
  responses.kernelLog = refused.map((name) => refusal(name));
  responses.pull = () => abortableDelay(250_000);
  responses.ephemeral = () => {
    const written = getWritten(readsOf('ephemeral').length);
    return written === null ? failing() : { totalBytes: 100 * gib, availableBytes: 90 * gib - written };
  };
  expect(await pullAndWait([pull()], 300_000)).toEqual([250, undefined]);
});
