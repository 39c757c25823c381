import { describe, expect, it } from 'vitest';
import { maxNodeFileBytes } from '../../../source/state/tabs/download-node-file.ts';
import { createNodeFileReader } from '../../../source/state/tabs/node-file.ts';
import type { StreamResult } from '../../../source/talosctl/runner.ts';

const ended: StreamResult = { stderr: '', exitCode: 0, durationMs: 1, failure: null };

/** A reader whose talosctl prints these pieces, until it is not wanted any more, and ends so. */
function reader(pieces: readonly (string | Buffer)[], end: Partial<StreamResult> = {}) {
  const asked: string[] = [];
  let printed = 0;
  const files = createNodeFileReader(async ([node], { command, signal, onBytes }) => {
    asked.push([node, ...command].join(' '));
    for (const piece of pieces) {
      if (signal.aborted) break;
      printed += 1;
      onBytes(Buffer.from(piece));
    }
    return { ...ended, ...end };
  });
  return { files, asked, printed: () => printed };
}

async function gathered(lines: AsyncIterable<string>): Promise<readonly string[]> {
  const all: string[] = [];
  for await (const line of lines) all.push(line);
  return all;
}

async function linesOf(path: string, ...given: Parameters<typeof reader>): Promise<readonly string[] | string> {
  const file = await reader(...given).files.read('ryzen', path);
  if (file === null) return 'nothing';
  return 'problem' in file ? file.problem : gathered(file.lines);
}

describe('a file of a node', () => {
  it('is read as sanitized lines, even if a character is split across chunks', async () => {
    const text = Buffer.from('one\r\ntwo\t東\x1b[31m!\n');
    const pieces = [text.subarray(0, 10), text.subarray(10)];
    expect(await linesOf('/etc/x', pieces)).toEqual(['one', 'two     東!']);
    const { files, asked } = reader(['x']);
    await files.read('ryzen', '/etc/two  blanks');
    expect(asked).toEqual(['ryzen read /etc/two  blanks']);
  });

  it('is truncated at 16 MiB, with a notice', async () => {
    const piece = `${'x'.repeat(1024 * 1024 - 1)}\n`;
    const endless = Array.from({ length: 100 }, () => piece);
    const { files, printed } = reader(endless, { exitCode: null, failure: null });
    const file = await files.read('ryzen', '/var/log/x');
    const lines = file && 'lines' in file ? await gathered(file.lines) : [];
    expect(lines).toHaveLength(maxNodeFileBytes / 1024 ** 2 + 1);
    expect(lines.at(-1)).toBe('… only the first 16 MiB are shown: talosctl read prints all of it');
    expect(printed()).toBe(17);
  });

  it('counts as binary if it has a NUL, except for NUL-separated lists in /proc', async () => {
    expect(await linesOf('/var/lib/db', ['\x7fELF\0\0'])).toContain('/var/lib/db is not text');
    expect(await linesOf('/proc/1/cmdline', ['/sbin/init\0--quiet\0'])).toEqual(['/sbin/init', '--quiet']);
  });

  it('gives a clear message if it is empty, missing or forbidden', async () => {
    expect(await linesOf('/etc/x', [])).toBe('/etc/x is empty');
    const said = (words: string) => linesOf('/etc/x', [], { exitCode: 1, stderr: `error reading: ${words}\n` });
    expect(await said('rpc error: code = Unknown desc = stat /etc/x: no such file or directory')).toBe(
      '/etc/x could not be read: stat /etc/x: no such file or directory',
    );
    expect(await said('rpc error: code = PermissionDenied desc = not authorized')).toBe(
      'not allowed: reading a file requires os:admin (not authorized)',
    );
  });
});

it('cancels a read when another file is requested', async () => {
  const first = Promise.withResolvers<StreamResult>();
  const signals: AbortSignal[] = [];
  const files = createNodeFileReader((_, { signal, onBytes }) => {
    signals.push(signal);
    onBytes(Buffer.from('x'));
    return signals.length === 1 ? first.promise : Promise.resolve(ended);
  });
  const big = files.read('ryzen', '/big');
  const small = await files.read('ryzen', '/small');
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
  first.resolve(ended);
  expect(await big).toBeNull();
  expect(small).toHaveProperty('lines');
  files.stop();
  expect(signals[1]?.aborted).toBe(true);
});
