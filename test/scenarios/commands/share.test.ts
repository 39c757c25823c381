import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import { driveRun } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';

it('doctor --share prints the problem with the logs and settings of its node, and no key', async () => {
  const { run } = await openRunPractice({ faults: ['service-failed:intel'] });
  const { stdout, exitCode } = await run('doctor', '--share');
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/^problem: intel: kubelet /m);
  for (const title of ['log of kubelet', 'log of kernel', 'machine config'])
    expect(stdout).toContain(`intel: ${title}`);
  expect(stdout).not.toMatch(/LS0tLS1CRUdJTi|^not read/m);
});

it('H shows the report for the selected node', async () => {
  const terminal = openLab({ faults: ['service-failed:intel'] }).view({ columns: 100, rows: 30 });
  await terminal.waitFor(/1 degraded/);
  terminal.write('h');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('H');
  await terminal.waitFor(/Read it before you post it[\s\S]*problem: intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/1 degraded/);
  await quit(terminal);
});

it('H on a stopped upgrade begins the report with the reason for the stop', async () => {
  const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'];
  const driven = await driveRun({ args, faults: ['upgrade-rolls-back:intel'] });
  await driven.begin();
  await driven.confirm('intel');
  await driven.sees('Rolled back to v1.13.1');
  driven.terminal.write('H');
  await driven.terminal.waitFor(/Why the run has stopped[\s\S]*from v1\.13\.1 to v1\.13\.3[\s\S]*Rolled back/);
  driven.terminal.write('q');
  await driven.terminal.waitFor(/abort/);
  await driven.choose('x', 'abort');
  await driven.sees('ended early');
  await driven.quit();
});
