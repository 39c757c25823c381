import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { startEarlyChild, stopEarlyChild, takeEarlyChild } from '../../source/talosctl/early-child.ts';
import { createProcessRunner } from '../../source/talosctl/process-runner.ts';

afterEach(stopEarlyChild);

const script = 'process.stdout.write(String(process.pid))';

describe('a process started early', () => {
  it('is reused by the first call with the same command', async () => {
    const program = { file: process.execPath, leadingArguments: ['-e', script, '--'], environment: {} };
    const runner = createProcessRunner(program, { talosconfig: '/t', context: 'c' });
    const call = { command: ['version', '--json'], endpoint: 'e', nodes: ['n'], timeoutMs: 20_000 };
    const args = ['version', '--json', '-e', 'e', '-n', 'n', '--talosconfig', '/t', '--context', 'c'];
    await startEarlyChild(program.file, [...program.leadingArguments, ...args]);
    const other = await runner.run({ ...call, nodes: ['m'] });
    const first = await runner.run(call);
    expect(first.stdout).toMatch(/^\d+$/);
    const second = await runner.run(call);
    expect(first).toMatchObject({ exitCode: 0, failure: null });
    expect(new Set([other, first, second].map(({ stdout }) => stdout)).size).toBe(3);
    await runner.stop();
  });

  it('says why it could not be started', async () => {
    void startEarlyChild('/does/not/exist', []);
    expect(await takeEarlyChild('/does/not/exist', [])?.ended).toEqual({
      exitCode: null,
      signal: null,
      code: 'ENOENT',
    });
  });

  it('can be claimed only once, and is stopped if unclaimed', async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-early-'));
    const file = path.join(folder, 'state');
    const write = (state: string) => `require('node:fs').writeFileSync(${JSON.stringify(file)}, '${state}')`;
    const forever = `process.on('SIGTERM', () => { ${write('ended')}; process.exit(); });
      setInterval(() => {}, 1000); ${write('running')};`;
    const stateIs = (state: string) =>
      vi.waitFor(() => expect(readFileSync(file, 'utf8')).toBe(state), { timeout: 60_000 });
    void startEarlyChild(process.execPath, ['-e', forever]);
    await stateIs('running');
    expect(takeEarlyChild(process.execPath, ['-e', 'another'])).toBeNull();
    stopEarlyChild();
    await stateIs('ended');
    expect(takeEarlyChild(process.execPath, ['-e', forever])).toBeNull();
    rmSync(folder, { recursive: true });
  });
});
