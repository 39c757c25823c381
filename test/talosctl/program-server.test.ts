import { afterEach, expect, it } from 'vitest';
import { createProcessRunner } from '../../source/talosctl/process-runner.ts';
import { openProgramServer } from '../../source/talosctl/program-server.ts';
import type { TalosctlRunner } from '../../source/talosctl/runner.ts';

/** `config info` tells its pid, `config contexts` never ends, `version` takes the whole process along. */
const server = `process.on('message', ([call, args]) => {
  if (!args || args[1] === 'contexts') return;
  if (args[0] === 'version') process.exit(3);
  process.send([call, 'stderr', Buffer.from('ü')]);
  process.send([call, 'stdout', Buffer.from(process.pid + ' ' + process.argv.at(-1))]);
  process.send([call, 'exit', 4]);
});`;

const program = { file: process.execPath, leadingArguments: ['-e', server, '--'], environment: {} };
const target = { endpoint: null, nodes: [], timeoutMs: 60_000 };
let stop = (): void => {};
afterEach(() => stop());

function openRunner(): TalosctlRunner {
  const serving = openProgramServer(program);
  stop = serving.stop;
  return createProcessRunner({ ...program, start: serving.start }, { talosconfig: '/t', context: 'c' });
}

it('serves many calls from one process', async () => {
  const runner = openRunner();
  const all = await Promise.all([1, 2, 3].map(() => runner.run({ ...target, command: ['config', 'info'] })));
  expect(all[0]).toMatchObject({ stderr: 'ü', exitCode: 4, failure: null });
  expect(all[0]?.stdout).toMatch(/^\d+ serve$/);
  expect(new Set(all.map(({ stdout }) => stdout)).size).toBe(1);
});

it('times out or cancels one call without affecting the others', async () => {
  const runner = openRunner();
  const hangs = { ...target, command: ['config', 'contexts'] };
  expect(await runner.run({ ...hangs, timeoutMs: 10 })).toMatchObject({
    exitCode: null,
    failure: { kind: 'timeout' },
  });
  const ending = new AbortController();
  const canceled = runner.run({ ...hangs, signal: ending.signal });
  const other = await runner.run({ ...target, command: ['config', 'info'] });
  expect(other.exitCode).toBe(4);
  ending.abort();
  expect((await canceled).failure?.kind).toBe('cancelled');
});

it('fails pending calls if the process dies, and restarts it for the next call', async () => {
  const runner = openRunner();
  const hangs = runner.run({ ...target, command: ['config', 'contexts'] });
  const dies = runner.run({ ...target, command: ['version', '--client'] });
  for (const { exitCode, failure } of await Promise.all([hangs, dies])) {
    expect([exitCode, failure?.kind]).toEqual([null, 'other']);
  }
  expect((await runner.run({ ...target, command: ['config', 'info'] })).exitCode).toBe(4);
});
