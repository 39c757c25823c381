import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseSelection } from '../../../source/domain/logs/container-selection.ts';
import { createContainerLogSource } from '../../../source/domain/logs/source.ts';
import { openKubeletLogs } from '../../helpers/kubelet-logs.ts';

let lab: ReturnType<typeof openKubeletLogs>;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  lab = openKubeletLogs();
});
afterEach(() => {
  lab.tail.stop();
  vi.useRealTimers();
});

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const first = 'shop/db-0:app:1';
const second = 'shop/db-1:app:2';

async function select(text: string): Promise<void> {
  lab.tail.show([parseSelection(text)]);
  await pass(1);
}

describe('a selection', () => {
  it('follows a new pod on a new node from its first line, and frees the process of a deleted one', async () => {
    const old = lab.start('a', first, '1', '2', '3');
    await select('sts/db');
    lab.cluster.nodes.push('c');
    lab.start('c', second, '4', '5', '6');
    old.state = 'deleted';
    await pass(10);
    expect(lab.shown()).toEqual({ [first]: ['2', '3', '<ended>'], [second]: ['<started>', '4', '5', '6'] });
    expect(lab.status()).toMatchObject([{ status: 'ended', error: null }, { status: 'following' }]);
    expect(lab.cluster.streams).toBe(1);
  });

  it('waits until a created container has started', async () => {
    const container = lab.start('a', first);
    container.state = 'created';
    await select('sts/db');
    expect(lab.store.getState().waiting).toHaveLength(1);
    container.state = 'running';
    container.write('up');
    await pass(10);
    expect(lab.store.getState().waiting).toEqual([]);
    expect(lab.shown()).toEqual({ [first]: ['<started>', 'up'] });
  });

  it('does not end a container whose node cannot be listed', async () => {
    lab.start('a', first, '1');
    await select('db');
    lab.cluster.unreadable.add('a');
    await pass(60);
    expect(lab.store.getState()).toMatchObject({ unlisted: ['a'], sources: [{ status: 'following' }] });
  });

  it('reads each container of a Job once, even if it ran between two listings', async () => {
    lab.start('a', 'shop/backup-bbbbb:main:1', 'yesterday').state = 'finished';
    const init = lab.start('a', 'shop/backup-ccccc:init:2', 'ready');
    await select('job/backup');
    init.state = 'finished';
    lab.start('a', 'shop/backup-ccccc:main:3', 'failed').state = 'finished';
    lab.start('b', 'shop/backup-ddddd:main:4', 'done').state = 'finished';
    await pass(60);
    expect(lab.shown()).toEqual({
      'shop/backup-ccccc:init:2': ['ready', '<ended>'],
      'shop/backup-ccccc:main': ['<started>', 'failed', '<ended>'],
      'shop/backup-ddddd:main': ['<started>', 'done', '<ended>'],
    });
  });

  it('shows a container that has crashed beside a running sidecar, but not an earlier run of the sidecar', async () => {
    lab.start('a', first, 'panic').state = 'exited';
    lab.start('a', 'shop/db-0:proxy:3', 'earlier').state = 'exited';
    lab.start('a', 'shop/db-0:proxy:4', 'listening');
    await select('sts/db');
    await pass(10);
    expect(lab.shown()).toEqual({ [first]: ['panic', '<ended>'], 'shop/db-0:proxy:4': ['listening'] });
  });

  it('takes every pod that has part of a name, also a crashed one beside one that runs', async () => {
    lab.start('a', first, '1');
    lab.start('a', 'workshop/db-0:app:9', 'panic').state = 'exited';
    await select('shop/db');
    await pass(10);
    expect(lab.shown()).toEqual({ [first]: ['1'], 'workshop/db-0:app:9': ['panic', '<ended>'] });
  });

  it('follows 50 containers, and gives a freed place to the next', async () => {
    const oldest = lab.start('a', first, 'up');
    for (let index = 1; index <= 50; index++) lab.start('a', `shop/db-${index}:app:1`, 'up');
    await select('ns/shop');
    expect(lab.status().at(-1)?.error).toContain('at most 50 containers');
    oldest.state = 'exited';
    await pass(10);
    expect(lab.shown()['shop/db-50:app:1']).toEqual(['up']);
    expect(lab.cluster.streams).toBe(50);
  });

  it('keeps the last 100 runs of a crash loop', async () => {
    await select('sts/db');
    for (let run = 1; run <= 110; run++) {
      lab.start('a', `shop/db-0:app:${run}`, 'panic').state = 'exited';
      await pass(10);
    }
    expect(lab.archive.rings).toHaveLength(100);
    expect(lab.shown()['shop/db-0:app:11']).toEqual(['<started>', 'panic', '<ended>']);
    expect(lab.cluster.streams).toBe(0);
  });

  it('lists 500 nodes about once a minute, and not at all once it is closed', async () => {
    lab.cluster.nodes = Array.from({ length: 500 }, (_, index) => `node-${index}`);
    await select('db');
    await pass(60);
    lab.tail.show([]);
    await pass(600);
    expect(lab.cluster.listings).toBe(3);
  });
});

it('follows the next run of a chosen container, but no other pod', async () => {
  const container = lab.start('a', first, '1');
  lab.tail.show([createContainerLogSource('a', first)]);
  await pass(1);
  container.state = 'exited';
  lab.start('a', 'shop/db-0:app:3', '2');
  lab.start('a', second, 'other');
  await pass(10);
  expect(lab.shown()).toEqual({ [first]: ['1', '<ended>'], 'shop/db-0:app:3': ['<started>', '2'] });
});

describe('a log that has given way on a full link', () => {
  const failure = { kind: 'jump-host', message: 'the link has a problem', hint: null } as const;
  const lost = { stderr: '', exitCode: null, durationMs: 0, failure };
  const numbered = (prefix: string) => Array.from({ length: 300 }, (_, index) => `${prefix} ${index}`);

  async function giveWay() {
    const container = lab.start('a', first, 'up');
    await select('db');
    container.endStream({ ...lost, hasGivenWay: true });
    await pass(0.1);
    container.write(...numbered('missed'));
    await pass(5);
    return container;
  }

  it('marks a gap and goes on with its latest lines, instead of reading all that it missed', async () => {
    await giveWay();
    expect(lab.shown()[first]).toEqual(['up', '<gap>', ...numbered('missed').slice(-50)]);
  });

  it('fetches all missed lines again after a later interruption', async () => {
    const container = await giveWay();
    container.endStream(lost);
    await pass(0.1);
    container.write(...numbered('later'));
    await pass(40);
    expect(lab.shown()[first]?.filter((line) => line.startsWith('later'))).toEqual(numbered('later'));
  });
});

describe('a rotated log', () => {
  it.each([
    [1, ['0', '1']],
    [2, ['0', '<gap>', '2']],
  ])('after %i quick rotations shows %j to a role that cannot read files', async (rotations, expected) => {
    lab.cluster.isAdmin = false;
    const container = lab.start('a', first, '0');
    await select('db');
    await pass(4);
    for (let rotation = 1; rotation <= rotations; rotation++) {
      container.rotate();
      container.write(String(rotation));
      await pass(1);
    }
    await pass(30);
    expect(lab.shown()[first]).toEqual(expected);
  });

  it('is read from its first line if it was rotated before its container was found', async () => {
    await select('db');
    const container = lab.start('a', first, '1');
    container.rotate();
    container.write('2');
    await pass(10);
    expect(lab.shown()[first]).toEqual(['<started>', '1', '2']);
  });

  it('gives each line once, whenever it is rotated and ends', async () => {
    const step = fc.record({
      lines: fc.constantFrom(1, 3, 300),
      seconds: fc.integer({ min: 1, max: 12 }),
      rotates: fc.boolean(),
    });
    const property = fc.property(fc.array(step, { maxLength: 8 }), async (steps) => {
      lab.tail.stop();
      lab = openKubeletLogs();
      const written = ['first'];
      const container = lab.start('a', first, ...written);
      await select('db');
      for (const { lines, seconds, rotates } of steps) {
        const texts = Array.from({ length: lines }, (_, index) => `line ${written.length + index}`);
        written.push(...texts);
        container.write(...texts);
        if (rotates) container.rotate();
        await pass(seconds);
      }
      container.state = 'exited';
      await pass(20);
      expect(lab.shown()[first]).toEqual([...written, '<ended>']);
    });
    await fc.assert(property, { numRuns: 60 });
  });
});
