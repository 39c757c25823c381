import { expect, it } from 'vitest';
import type { FailoverChannel } from '../../../source/state/feed/feed.ts';
import { readBootHistory } from '../../../source/state/timeline/read-boots.ts';
import { bootStart, talosLine } from '../../helpers/kept-log.ts';

const start = Date.UTC(2026, 10, 23);
const path = '/var/log/kernel.log';
const rebooted = talosLine(start + 60_000, 'reboot sequence: 10 phase(s)') + bootStart(start + 90_000);

async function read(files: Record<string, string>, talosVersion = 'v1.13.3', error?: string) {
  const asked: string[] = [];
  const follow: FailoverChannel['follow'] = async (_, { command: [, file = ''], onBytes }) => {
    asked.push(file);
    const text = files[file];
    if (text !== undefined) onBytes(Buffer.from(text));
    const missing = `error reading: rpc error: code = Unknown desc = stat ${file}: no such file or directory`;
    const stderr = error ?? (text === undefined ? missing : '');
    return { stderr, exitCode: stderr === '' ? 0 : 1, durationMs: 1, failure: null };
  };
  const { signal } = new AbortController();
  return { ...(await readBootHistory(follow, '10.0.0.1', { talosVersion, signal })), asked };
}

it('reads one file if it was never rotated', async () => {
  expect(await read({ [path]: bootStart(start) + rebooted })).toMatchObject({
    boots: [{ startedAt: start }, { cause: 'requested' }],
    asked: [path],
  });
});

it('joins the rotated and the current log file, and works if either is missing', async () => {
  const older = { [`${path}.1`]: bootStart(start) };
  expect(await read({ ...older, [path]: rebooted })).toMatchObject({ boots: [{ startedAt: start }, {}] });
  expect(await read(older)).toMatchObject({ boots: [{ startedAt: start }] });
  expect(await read({ [path]: rebooted })).toMatchObject({ boots: [{ startedAt: null }, {}] });
});

it('reports why there is no boot history: old Talos, insufficient role or no file', async () => {
  const denied = 'error reading: rpc error: code = PermissionDenied desc = not authorized';
  expect(await read({}, 'v1.9.5')).toMatchObject({ kind: 'old-talos', asked: [] });
  expect(await read({}, 'v1.12.0', denied)).toMatchObject({ kind: 'role', asked: [path] });
  expect(await read({})).toMatchObject({ kind: 'no-file' });
  expect(await read({ [path]: 'something else\n' })).toMatchObject({ kind: 'no-file' });
});

it('fails on a truncated response', async () => {
  expect(await read({ [path]: bootStart(start) }, 'v1.13.3', 'unexpected EOF')).toMatchObject({
    kind: 'failed',
  });
});
