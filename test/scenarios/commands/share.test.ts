import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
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
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
  terminal.write('h');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('H');
  await terminal.waitFor(/Read it before you post it[\s\S]*problem: intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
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
  await driven.terminal.waitFor(/end the run/);
  await driven.choose('x', 'abort');
  await driven.sees('Ended early');
  await driven.quit();
});

/** The screen is tall enough for the whole report, which it only wraps. */
async function openReport() {
  const lab = openLab({ faults: ['service-failed:intel'] });
  const terminal = lab.view({ columns: 200, rows: 700 });
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
  terminal.write('H');
  await terminal.waitFor(/Read it before you post it[\s\S]*machine config, without secrets/);
  const [shown = ''] = /Collected by talos-tui[\s\S]*<\/details>/.exec(terminal.text()) ?? [];
  return { terminal, shown, home: lab.sandbox.environment.HOME ?? '' };
}

const withoutSpaces = (text: string): string => text.replace(/\s/g, '');

it('y copies exactly the report that is shown', async () => {
  const { terminal, shown } = await openReport();
  const listCopies = () => terminal.raw().split('\x1b]52;c;').slice(1);
  expect(listCopies()).toEqual([]);
  terminal.write('y');
  await terminal.waitFor(/copied \d+ lines/);
  const copies = listCopies().map((rest) => Buffer.from(rest.split('\x07')[0] ?? '', 'base64').toString());
  expect(copies.map(withoutSpaces)).toEqual([withoutSpaces(shown)]);
  expect(copies[0]).toMatch(/^problem: intel: kubelet /m);
});

it('w saves exactly the report that is shown, for the user alone', async () => {
  const { terminal, shown, home } = await openReport();
  terminal.write('w');
  await terminal.waitFor(/write the report to: .*talos-report.*\.md/);
  expect(readdirSync(home).filter((name) => name.endsWith('.md'))).toEqual([]);
  terminal.write('\x15~/report.md\r');
  await terminal.waitFor(/saved \d+ lines to ~\/report\.md/);
  const saved = readFileSync(join(home, 'report.md'), 'utf8');
  expect(withoutSpaces(saved)).toBe(withoutSpaces(shown));
  expect(saved).toMatch(/^problem: intel: kubelet /m);
  expect(statSync(join(home, 'report.md')).mode & 0o777).toBe(0o600);
});
