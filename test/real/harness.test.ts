import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, it } from 'vitest';
import { isRunning } from '../helpers/computer.ts';
import { startKubernetes } from './helpers/kubernetes.ts';
import { lacksKubernetes } from './helpers/programs.ts';

describe.skipIf(lacksKubernetes)('the real servers of these tests', () => {
  it('leave no process and no file behind when the tests are killed', async () => {
    const program = join(import.meta.dirname, 'helpers', 'run-until-killed.ts');
    const run = spawn(process.execPath, [program], { stdio: ['pipe', 'pipe', 'inherit'] });
    const { value: line = '' } = await createInterface(run.stdout)[Symbol.asyncIterator]().next();
    const { pids, directory } = JSON.parse(line) as { pids: number[]; directory: string };
    const left = () => [...pids.map(isRunning), existsSync(directory)];
    expect(left()).toEqual([true, true, true]);
    run.kill('SIGKILL');
    await expect.poll(left).toEqual([false, false, false]);
  });

  it('show the log of a server that does not start', async () => {
    const starting = startKubernetes({ apiServerFlags: ['--no-such-flag'] });
    await expect(starting).rejects.toThrow(/kube-apiserver has exited[\s\S]*unknown flag: --no-such-flag/);
  });
});
