import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { type LocalProgram, runLocalProgram } from '../../source/talosctl/child-process.ts';
import { isRunning } from '../helpers/computer.ts';

const run = (parts: Partial<LocalProgram>) =>
  runLocalProgram({
    file: '/bin/sh',
    arguments: [],
    folder: tmpdir(),
    timeoutMs: 20_000,
    signal: new AbortController().signal,
    ...parts,
  });

it('runs a program in its folder, without input and terminal', async () => {
  const script = 'pwd; cat; (: </dev/tty) 2>/dev/null || echo alone; echo why >&2; exit 3';
  expect(await run({ arguments: ['-c', script], folder: '/' })).toMatchObject({
    stdout: '/\nalone\n',
    stderr: 'why\n',
    exitCode: 3,
    failure: null,
  });
});

it('reports a missing program, a missing folder or a timeout', async () => {
  const missing = await run({ file: '/no/such/program' });
  expect(missing.failure?.message).toBe('/no/such/program cannot be started: ENOENT');
  const nowhere = await run({ folder: '/no/such/folder' });
  expect(nowhere.failure).not.toBeNull();
  const late = await run({ arguments: ['-c', 'sleep 600 & echo $!; wait'], timeoutMs: 500 });
  expect(late.failure?.message).toBe('no response within 0.5 s');
  // What it has started ends with it.
  expect(late.stdout).toMatch(/^\d+\n$/);
  await expect.poll(() => isRunning(Number(late.stdout))).toBe(false);
});
