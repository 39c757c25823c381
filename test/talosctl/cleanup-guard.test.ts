import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { isRunning } from '../helpers/computer.ts';

const guard = path.resolve('source/talosctl/cleanup-guard.ts');

/** Three children in groups of their own: one that goes on, one that is deaf to TERM, one that was let go; and a folder. */
const parent = (folder: string) => `
  import { spawn } from 'node:child_process';
  import { removeOnExit, killGroupOnExit } from ${JSON.stringify(guard)};
  const start = (script) => spawn('/bin/sh', ['-c', 'PATH=/usr/bin:/bin; ' + script], { detached: true, stdio: 'ignore' }).pid;
  const left = start('sleep 1000 & sleep 1000');
  const deaf = start('trap "" TERM; while :; do sleep 1; done');
  const released = start('sleep 1000; :');
  killGroupOnExit(left);
  killGroupOnExit(deaf);
  killGroupOnExit(released)();
  removeOnExit(${JSON.stringify(folder)});
  console.log(JSON.stringify([left, deaf, released]));
  setInterval(() => {}, 1000);`;

it('kills leftover process groups and removes temporary folders when talos-tui is killed', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "talos-tui it's "));
  const killed = spawn(process.execPath, ['--input-type=module', '-e', parent(folder)], {
    // Whoever has little in his PATH is no exception.
    env: { PATH: '/nowhere' },
  });
  const [reported] = await once(killed.stdout, 'data');
  const [left, deaf, released] = JSON.parse(String(reported));
  expect([left, deaf, released].map(isRunning)).toEqual([true, true, true]);
  killed.kill('SIGKILL');
  await expect.poll(() => [left, deaf].some(isRunning), { timeout: 60_000 }).toBe(false);
  expect(existsSync(folder)).toBe(false);
  expect(isRunning(released)).toBe(true);
  process.kill(-released, 'SIGKILL');
});

/** Starts a child with the guard's input and one without, and is killed before it has registered either. */
const hastyParent = `
  import { spawn } from 'node:child_process';
  import { writeSync } from 'node:fs';
  import { getGuardedInput } from ${JSON.stringify(guard)};
  const start = (input) => spawn('/bin/sleep', ['1000'], { detached: true, stdio: [input, 'ignore', 'ignore'] }).pid;
  writeSync(1, JSON.stringify([start(getGuardedInput()), start('ignore')]));
  process.kill(process.pid, 'SIGKILL');`;

it.runIf(process.platform === 'linux')(
  'kills a talosctl that had only just started, and no other process',
  async () => {
    const killed = spawn(process.execPath, ['--input-type=module', '-e', hastyParent]);
    const [reported] = await once(killed.stdout, 'data');
    const [guarded, other] = JSON.parse(String(reported));
    await expect.poll(() => isRunning(guarded), { timeout: 60_000 }).toBe(false);
    expect(isRunning(other)).toBe(true);
    process.kill(other, 'SIGKILL');
  },
);
