import { expect, it } from 'vitest';
import { runProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

const run = (...words: readonly string[]) => runProgram(openSandbox(), [...words, '--demo=storage']);
const faults = ['--fault', 'volume-faulted', '--fault', 'ceph-unavailable'];

it('the doctor checks healthy storage and reports no problems', async () => {
  const { stdout, exitCode } = await run('doctor', '--checks');
  expect(stdout).toMatch(/^checked: .*Longhorn, Ceph, CloudNativePG$/m);
  expect(exitCode).toBe(0);
});

it('the doctor names a faulted volume and unavailable Ceph data', async () => {
  const { stdout, exitCode } = await run('doctor', ...faults);
  expect(stdout).toMatch(/^✖ the Longhorn volume \S+ is faulted/m);
  expect(stdout).toMatch(/^✖ Ceph cannot serve some of its data/m);
  expect(exitCode).toBe(1);
});

it('--once waits for the storage status and reports a faulted volume', async () => {
  expect((await run('--once', ...faults)).stdout).toMatch(
    /^✖ the Longhorn volume \S+ is faulted: none of its replicas is good$/m,
  );
});

it.each([[['--once']], [['--once', '--nodes', 'ryzen']], [['health', '--talos']]])(
  '%j fails only while data is unavailable',
  async (words) => {
    const [broken, healthy] = await Promise.all([run(...words, ...faults), run(...words)]);
    expect(broken.stdout).toContain('is faulted');
    expect([broken.exitCode, healthy.exitCode]).toEqual([1, 0]);
  },
);
