import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { describeQuietLogs, loadHistory } from '../../../source/commands/logs/history.ts';
import type { LogMergerOptions } from '../../../source/commands/logs/merger.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { describeLateBeginnings } from '../../../source/domain/logs/coverage.ts';
import { findQuietPeriod } from '../../../source/domain/logs/quiet-period.ts';
import { findContainerFolders, sortContainerFiles } from '../../../source/domain/logs/saved-files.ts';
import {
  createContainerLogSource,
  createEventLogSource,
  createKernelLogSource,
  createServiceLogSource,
} from '../../../source/domain/logs/source.ts';
import { createEarlierLines } from '../../../source/state/logs/earlier-lines.ts';
import type { StreamRequest } from '../../../source/state/reader/channel.ts';
import { ended, shownOf } from '../../helpers/log-lab.ts';
import { appendLines } from '../../helpers/log-lines.ts';

const address = '10.0.0.1';
const etcd = createServiceLogSource(address, 'etcd');
const start = Date.UTC(2026, 0, 1);
const at = (minute: number) => start + minute * 60_000;
const stamp = (minute: number) => new Date(at(minute)).toISOString();
const serviceLine = (minute: number) => `{"level":"info","ts":"${stamp(minute)}","msg":"n${minute}"}`;
const containerLine = (minute: number) => `${stamp(minute)} stdout F n${minute}`;
const range = (from: number, to: number, write = serviceLine) =>
  Array.from({ length: to - from }, (_, index) => write(from + index));

function listFolder(paths: readonly string[], folder: string): string {
  const names = paths.filter((path) => path.startsWith(folder)).map((path) => path.slice(folder.length).split('/')[1]);
  const rows = ['.', ...new Set(names)].map(
    (name) => `${address}   drwxr-xr-x   0   0   9   Jan  1 00:00:00   ${name}\n`,
  );
  return `NODE   MODE   UID   GID   SIZE(B)   LASTMOD   NAME\n${rows.join('')}`;
}

/** A file is given as its lines, or as the error of reading it. */
type Files = Record<string, string[] | string | undefined>;

function open(
  shown: string[],
  files: Files,
  { source = etcd, buffer = [] as string[], memoryBytes = 10_000_000 } = {},
) {
  const archive = createLogArchive(memoryBytes);
  appendLines(archive, source, shown);
  const reads: string[] = [];
  async function follow(_: unknown, { command, onBytes }: StreamRequest) {
    const path = command.at(-1) ?? '';
    if (command[0] === 'logs') for (const line of buffer) onBytes(Buffer.from(`${address}: ${line}\n`));
    if (command[0] === 'list') onBytes(Buffer.from(listFolder(Object.keys(files), path)));
    if (command[0] !== 'read') return ended('', 0);
    reads.push(path);
    const file = files[path] ?? `rpc error: code = NotFound desc = stat ${path}: no such file or directory`;
    if (typeof file === 'string') return ended(file);
    const bytes = Buffer.from(file.map((line) => `${line}\n`).join(''));
    onBytes(path.endsWith('.gz') ? gzipSync(bytes) : bytes);
    return ended('', 0);
  }
  const earlier = createEarlierLines({ archive, follow, tailLines: buffer.length > 0 ? 1 : -1 }, () => {});
  async function ask(minute: number, request = {}) {
    await earlier.load({ since: at(minute), ...request });
    const formatTime = (time: number) => `minute ${(time - start) / 60_000}`;
    const notes = describeLateBeginnings(earlier.getBeginnings(), at(minute), ({ name }) => name, formatTime);
    return { lines: shownOf(archive, source), notes };
  }
  return { ...earlier, archive, ask, reads, follow };
}

describe('a service that is asked for an earlier time', () => {
  const file = '/var/log/etcd.log';

  it('has each line once, wherever the tail, the buffer and the files begin', async () => {
    const place = fc.integer({ min: 1, max: 25 });
    await fc.assert(
      fc.property(place, place, place, fc.nat(3), fc.nat(40), async (a, b, rotated, unsaved, cutAt) => {
        const buffer = range(Math.min(a, b), 30);
        buffer[0] = serviceLine(Math.min(a, b)).slice(cutAt);
        const files = { [`${file}.1`]: range(0, rotated), [file]: range(rotated, 30 - unsaved) };
        const { ask } = open(buffer.slice(Math.abs(a - b)), files, { buffer });
        expect(await ask(0)).toEqual({ lines: range(0, 30), notes: [] });
      }),
      { numRuns: 500 },
    );
  });

  it('reads only the files that the time needs, once', async () => {
    const { ask, reads } = open(range(8, 10), { [file]: range(4, 10), [`${file}.1`]: range(0, 4) });
    await ask(8);
    expect(reads).toEqual([]);
    for (const minute of [5, 5, 6, 4]) await ask(minute);
    expect(reads).toEqual([file]);
    expect((await ask(0)).lines).toEqual(range(0, 10));
  });

  it.each([
    ['has just been rotated', range(8, 10), { [`${file}.1`]: range(0, 10) }],
    ['has logged nothing in this boot', [], { [file]: range(0, 10) }],
  ])('is read if it %s', async (_, shown, files) => {
    expect(await open(shown, files).ask(0)).toEqual({ lines: range(0, 10), notes: [] });
  });

  it.each([
    ['minute 4: the node keeps nothing older', range(4, 10)],
    ['minute 8: the node has no file of this log', undefined],
    [
      "minute 8: reading the node's files needs the role os:admin",
      'rpc error: code = PermissionDenied desc = not authorized',
    ],
    ["minute 8: the node's files could not be read", 'rpc error: code = Unavailable desc = EOF'],
    ["minute 8: the node's file ends earlier, so lines are missing", range(0, 3)],
  ])('says that it begins at %s', async (note, content) => {
    expect((await open(range(8, 10), { [file]: content }).ask(0)).notes).toEqual([`etcd begins at ${note}`]);
  });

  it('repeats a failed read on request', async () => {
    const files: Files = { [file]: 'EOF' };
    const { ask } = open(range(8, 10), files);
    await ask(0);
    files[file] = range(0, 10);
    expect((await ask(0)).lines).toEqual(range(8, 10));
    expect(await ask(0, { shouldRetry: true })).toEqual({ lines: range(0, 10), notes: [] });
  });

  it('keeps the lines around that time if not all fit, and moves on with the next request', async () => {
    const { ask } = open(range(8998, 9000), { [file]: range(0, 9000) }, { memoryBytes: 200_000 });
    for (const minute of [3000, 6000, 1000]) {
      const { lines, notes } = await ask(minute);
      expect(lines.length).toBeGreaterThan(300);
      expect(lines).toEqual([...range(minute - 200, minute - 203 + lines.length), '<skipped>', ...range(8998, 9000)]);
      expect(notes).toEqual([]);
    }
  });

  it('leaves out the lines after the end of the range', async () => {
    const { lines } = await open(range(8, 9), { [file]: range(0, 9) }).ask(0, { until: at(2) });
    expect(lines).toEqual([...range(0, 3), serviceLine(8)]);
  });

  it('is read from its first line if only the end of the range is given', async () => {
    const { archive, follow } = open(range(899, 900), { [file]: range(0, 900) });
    await loadHistory(archive, follow, { since: null, until: at(500), tail: null } as LogMergerOptions);
    expect(shownOf(archive, etcd)).toEqual([...range(0, 501), serviceLine(899)]);
  });

  it.each([
    ['has synced since', range(8, 10)],
    ['has never synced', []],
  ])('is read after a boot in 1970, if the clock %s', async (_, synced) => {
    const boot = ['1970/01/01 00:00:06.000000 starting', ...synced];
    const { archive, follow } = open(boot, { [file]: [...range(0, 5), ...boot] });
    await loadHistory(archive, follow, { since: at(2), until: null, tail: null } as LogMergerOptions);
    expect(shownOf(archive, etcd)).toEqual([...range(0, 5), ...boot]);
    expect(archive.open(etcd).time(-3)).toBe(at(2));
  });

  it('has the lines before and after a time without any', async () => {
    const { archive, follow } = open(range(20, 22), { [file]: [...range(0, 2), ...range(10, 22)] });
    const limits = { since: at(4), until: at(6), tail: null } as LogMergerOptions;
    const beginnings = await loadHistory(archive, follow, limits);
    expect(findQuietPeriod(archive.rings, at(4), at(6))).toEqual({ before: at(1), after: at(10) });
    expect(describeQuietLogs(archive.rings, beginnings, limits, () => 'ryzen')).toEqual([
      expect.stringMatching(/^ryzen etcd: no lines between \S+ \S+ and \S+ \S+$/),
    ]);
  });

  it('gives its last line for a time after its end, and nothing for a time with lines', () => {
    const { rings } = open(range(0, 3), {}).archive;
    expect(findQuietPeriod(rings, at(5), Infinity)).toEqual({ before: at(2), after: null });
    expect(findQuietPeriod(rings, at(1), at(1))).toBeNull();
  });

  it('keeps the lines without a time, in both files', async () => {
    const older = [serviceLine(0), 'no time', serviceLine(1)];
    const { ask } = open(range(8, 9), { [`${file}.1`]: older, [file]: range(2, 9) });
    expect((await ask(0, { until: at(9) })).lines).toEqual([...older, ...range(2, 9)]);
  });

  it('is read unasked if it was opened at a moment', async () => {
    const source = { ...etcd, moment: { at: at(2), isBeforeBoot: false } };
    const { load, archive } = open(range(8, 9), { [file]: range(0, 9) }, { source });
    await load();
    expect(shownOf(archive, source)).toEqual(range(0, 9));
  });

  it('says so if its lines have no times, or are events', async () => {
    expect((await open(['a'], {}).ask(0)).notes).toEqual([
      'etcd cannot be read back to that time: the lines have no times',
    ]);
    const { notes } = await open(range(8, 9), {}, { source: createEventLogSource(address) }).ask(0);
    expect(notes).toEqual(['events begins at minute 8: Talos keeps only the latest events of this boot']);
  });
});

it("joins the kernel's file at this boot, although its times differ a little and each boot reads alike", async () => {
  const boot = (minute: number) =>
    ['Linux version 6', 'up'].map((text) => `kern:    info: [${stamp(minute)}]: ${text}`);
  const files = { '/var/log/kernel.log': [...boot(0), ...boot(8.99).slice(0, 1)] };
  const { ask } = open(boot(9), files, { source: createKernelLogSource(address) });
  expect(await ask(0)).toEqual({ lines: [...boot(0), ...boot(9)], notes: [] });
});

describe('a container that is asked for an earlier time', () => {
  const source = createContainerLogSource(address, 'shop/db-0:app:bbbb');
  const folder = '/var/log/pods/shop_db-0_uid/app';
  const files = {
    [`${folder}/9.log`]: range(0, 2, containerLine),
    [`${folder}/10.log.20260101-000400.gz`]: range(2, 4, containerLine),
    [`${folder}/10.log.20260101-000600`]: range(4, 6, containerLine),
    [`${folder}/10.log`]: range(6, 8, containerLine),
  };

  it('reads its rotated files and its earlier run', async () => {
    const { ask } = open(range(6, 8, containerLine), files, { source });
    expect(await ask(0)).toEqual({ lines: range(0, 8, containerLine), notes: [] });
  });

  it('does not repeat an earlier run that is shown too', async () => {
    const { ask, archive } = open(range(6, 8, containerLine), files, { source });
    const earlierRun = { ...source, name: 'shop/db-0:app:aaaa' };
    appendLines(archive, earlierRun, range(1, 2, containerLine));
    expect(await ask(0)).toEqual({ lines: range(2, 8, containerLine), notes: [] });
    expect(shownOf(archive, earlierRun)).toEqual(range(0, 2, containerLine));
  });

  it('gives one period for a time between two runs', () => {
    const { archive } = open(range(6, 8, containerLine), files, { source });
    appendLines(archive, { ...source, name: 'shop/db-0:app:aaaa' }, range(0, 2, containerLine));
    expect(describeQuietLogs(archive.rings, [], { since: at(3), until: at(4) }, () => 'ryzen')).toEqual([
      expect.stringContaining('ryzen shop/db-0:app: no lines between'),
    ]);
  });

  it('stops at a file that has gone since the listing, and says so', async () => {
    const rest = { ...files, [`${folder}/10.log.20260101-000600`]: undefined };
    expect(await open(range(6, 8, containerLine), rest, { source }).ask(0)).toEqual({
      lines: range(6, 8, containerLine),
      notes: [expect.stringContaining('could not be read')],
    });
  });

  it('reads a file once while the kubelet compresses it', () => {
    const name = '0.log.20260101-000400';
    expect(sortContainerFiles([name, `${name}.tmp`, `${name}.gz`])).toEqual([`${name}.gz`]);
  });

  it('looks in the folders of its own pod, newest first', () => {
    const folders = ['shop_db-0_a', 'shop_db-0_b', 'shop_db-01_c'].map((name, modifiedAt) => ({ name, modifiedAt }));
    expect(findContainerFolders(source.name, folders)).toEqual(['b', 'a'].map((uid) => folder.replace('uid', uid)));
  });
});
