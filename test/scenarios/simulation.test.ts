import { expect, it } from 'vitest';
import { computer, pass } from '../helpers/computer.ts';
import { finishFileWork } from '../helpers/finish-file-work.ts';
import { openLab } from '../helpers/lab.ts';
import { openSandbox } from '../helpers/sandbox.ts';
import { installProgram, scenarioStart } from '../helpers/simulation/computer.ts';

it('the clock moves only while the test waits', async () => {
  const lab = openLab();
  lab.view();
  await finishFileWork();
  expect([Date.now(), lab.talosctl.calls()]).toEqual([scenarioStart, []]);
  await pass(5000);
  expect(Date.now()).toBe(scenarioStart + 5000);
  expect(lab.talosctl.calls()).not.toEqual([]);
});

it('a killed talos-tui starts nothing any more, and its children end', async () => {
  const lab = openLab();
  const terminal = lab.view({ columns: 120, rows: 30 });
  await terminal.waitFor('kubelet log · following');
  const listProcesses = () => computer.findProcesses(() => true);
  expect(listProcesses().length).toBeGreaterThan(2);
  terminal.kill('SIGKILL');
  await pass(1000);
  const calls = lab.talosctl.calls();
  await pass(10 * 60_000);
  expect([lab.talosctl.calls(), listProcesses()]).toEqual([calls, []]);
});

it('an error in a simulated program fails the wait', async () => {
  const sandbox = openSandbox();
  const command = installProgram(sandbox, 'broken', () => Promise.reject(new Error('a bug')));
  computer.spawn({ command, args: [], cwd: sandbox.workingDirectory, env: {} });
  await expect(pass(1000)).rejects.toThrow('a bug');
});
