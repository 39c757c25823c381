import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { takeEtcdSnapshot } from '../../../source/state/recovery/etcd-snapshot-file.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { CallResult } from '../../../source/talosctl/runner.ts';
import { snapshotFile } from '../../helpers/etcd-snapshot.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';

const node = '192.168.1.101';
const content = snapshotFile();
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'snapshot-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const saved = (bytes: number): CallResult =>
  answer({
    stdout: `etcd snapshot saved to "/it" (${bytes} bytes)\nsnapshot info: hash c608b7a3, revision 1199, total keys 201, total size 45056\n`,
  });

/** talosctl that does so with the file it is given. */
function take(file: string, does: (unverified: string) => CallResult, signal = new AbortController().signal) {
  const asked: string[] = [];
  const client = createTalosClient({
    async run(call) {
      asked.push(call.command.slice(0, 2).join(' '));
      return does(call.command[2] ?? '');
    },
    follow: () => Promise.reject(new Error('no stream')),
    stop: async () => {},
  });
  return takeEtcdSnapshot({
    node,
    path: file,
    signal,
    take: (unverified, limits) => client.takeSnapshot(node, unverified, { endpoint: '127.0.0.1', ...limits }),
  }).then((taken) => ({ taken, asked }));
}

/** Writes that, and says so. */
const writes = (data: Buffer | string, said = data.length) =>
  function write(unverified: string): CallResult {
    writeFileSync(unverified, data, { mode: 0o644 });
    return saved(said);
  };

describe('taking a snapshot', () => {
  it('saves a private file and returns its path, its digest and the details from talosctl', async () => {
    const file = path.join(folder, 'it.db');
    const { taken } = await take(file, writes(content));
    expect(taken).toEqual({
      snapshot: {
        path: file,
        bytes: 544,
        sha256: createHash('sha256').update(content).digest('hex'),
      },
      info: { hash: 'c608b7a3', revision: 1199, keys: 201 },
    });
    expect(readFileSync(file)).toEqual(content);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readdirSync(folder)).toEqual(['it.db']);
  });

  it('verifies every chunk of a large file', async () => {
    const large = snapshotFile('x'.repeat(300_000));
    const { taken } = await take(path.join(folder, 'it.db'), writes(large));
    expect(taken).toMatchObject({ snapshot: { bytes: large.length } });
    const damaged = Buffer.from(large);
    damaged[200_000] = 0;
    const { taken: refused } = await take(path.join(folder, 'other.db'), writes(damaged));
    expect(refused).toEqual({ problem: expect.stringContaining('is damaged') });
  });

  it('creates a missing folder with mode 0700', async () => {
    const file = path.join(folder, 'new', 'newer', 'it.db');
    const { taken } = await take(file, writes(content));
    expect(taken).toHaveProperty('snapshot');
    expect(statSync(path.dirname(file)).mode & 0o777).toBe(0o700);
  });

  it('keeps the permissions of an existing folder', async () => {
    const shared = path.join(folder, 'shared');
    mkdirSync(shared, { mode: 0o755 });
    await take(path.join(shared, 'it.db'), writes(content));
    expect(statSync(shared).mode & 0o777).toBe(0o755);
  });
});

describe('a snapshot', () => {
  const cut = content.subarray(0, 512);
  const damaged = Buffer.from(content);
  damaged[17] = 0;
  const full = answer({
    exitCode: 1,
    stderr: 'error reading: write /it.part: no space left on device\n',
  });
  it.each<[string, (unverified: string) => CallResult, string]>([
    ['that is empty', writes('', 0), 'is empty'],
    ['that was never written', () => saved(544), 'talosctl wrote no etcd snapshot to'],
    ['of another size than talosctl says', writes(content, 545), 'has 544 bytes, but talosctl reports 545'],
    ['without its checksum', writes(cut), 'is incomplete: the checksum at its end is missing'],
    ['that was changed on the way', writes(damaged), 'is damaged: the checksum at its end does not match'],
    [
      'on a full disk',
      (unverified) => {
        writeFileSync(`${unverified}.part`, cut);
        return full;
      },
      `could not take an etcd snapshot from ${node}: error reading: write /it.part: no space left on device`,
    ],
  ])('%s is reported as a failure and leaves no file behind', async (_, does, words) => {
    const { taken } = await take(path.join(folder, 'it.db'), does);
    const nodeError = words.split(`${node}: `)[1];
    expect(taken).toEqual({ problem: expect.stringContaining(words), nodeError });
    expect(readdirSync(folder)).toEqual([]);
  });

  it.each(recordedVersions())('is denied to os:reader on %s', async (version) => {
    const denied = readRecordings(version, 'role-reader').find(({ argv }) => argv.includes('snapshot'));
    if (!denied) throw new Error('no recording');
    const { taken } = await take(path.join(folder, 'it.db'), () => answer(denied));
    expect(taken).toEqual({
      problem: expect.stringContaining('not authorized'),
      nodeError: expect.stringContaining('not authorized'),
    });
  });

  it('never overwrites an existing file', async () => {
    const file = path.join(folder, 'it.db');
    writeFileSync(file, 'mine');
    const { taken, asked } = await take(file, writes(content));
    expect(taken).toEqual({ problem: `the file already exists: ${file}`, isRefused: true });
    expect(asked).toEqual([]);
    expect(readFileSync(file, 'utf8')).toBe('mine');
  });

  it('never overwrites a file that appears while it is being taken', async () => {
    const file = path.join(folder, 'it.db');
    const { taken } = await take(file, (unverified) => {
      writeFileSync(file, 'mine');
      return writes(content)(unverified);
    });
    expect(taken).toEqual({ problem: `the file already exists: ${file}`, isRefused: true });
    expect(readFileSync(file, 'utf8')).toBe('mine');
    expect(readdirSync(folder)).toEqual(['it.db']);
  });

  it('is refused while another one is being written to the same path', async () => {
    const file = path.join(folder, 'it.db');
    writeFileSync(`${file}.unverified`, 'half');
    const { taken, asked } = await take(file, writes(content));
    expect(taken).toEqual({
      problem: expect.stringContaining('another snapshot is in progress'),
      isRefused: true,
    });
    expect([asked, readdirSync(folder)]).toEqual([[], ['it.db.unverified']]);
  });

  it('is refused if its folder cannot be created', async () => {
    writeFileSync(path.join(folder, 'file'), '');
    const { taken, asked } = await take(path.join(folder, 'file', 'it.db'), writes(content));
    expect(taken).toEqual({
      problem: expect.stringMatching(/ cannot be saved: (it already exists|part of the path is a file)/),
      isRefused: true,
    });
    expect(asked).toEqual([]);
  });

  it('leaves no file behind if it is aborted', async () => {
    const abort = new AbortController();
    const { taken } = await take(
      path.join(folder, 'it.db'),
      (unverified) => {
        abort.abort();
        return writes(content)(unverified);
      },
      abort.signal,
    );
    expect(taken).toHaveProperty('problem');
    expect(readdirSync(folder)).toEqual([]);
  });
});
