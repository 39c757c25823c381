import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type ManualScreen, readScreen } from '../../../scripts/reference/screens.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { computer, pass } from '../../helpers/computer.ts';
import { drive, driveRun, type RunDriver } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { withoutFrames } from '../../helpers/without-frames.ts';

/** Waits for the panes and keys that the manual shows. If they have changed, run: node scripts/picture.ts upgrade */
async function seesScreenOfManual(run: RunDriver, name: ManualScreen): Promise<void> {
  const picture = readScreen(readFileSync('docs/upgrade.md', 'utf8'), name).trim();
  const screen = withoutFrames(picture.split('\n')).join('\n');
  const titles = screen.match(/^─ [a-z ]+ ─/gm) ?? [];
  const keys = screen.slice(screen.lastIndexOf('\n')).trim().split(/ {2,}/);
  expect(titles).not.toEqual([]);
  for (const text of [...titles, ...keys]) await run.sees(text);
}

async function listCordoned({ lab }: RunDriver): Promise<readonly string[]> {
  const nodes: { kubernetes: { name: string; cordoned: boolean } }[] = JSON.parse(
    (await lab.run('--json')).stdout,
  ).nodes;
  return nodes.flatMap(({ kubernetes }) => (kubernetes.cordoned ? kubernetes.name : []));
}

it('the first page goes back after a finished upgrade, and names the version as the cause', async () => {
  const run = await driveRun({ args: ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'] });
  await run.begin();
  await run.confirm('intel');
  await run.sees(/D +downgrade to v1\.13\.1/);
  await run.sees('read the report');
  run.lab.fault('upgrade-crashes-apps:intel');
  run.key('n');
  await run.sees(/Talos v1\.13\.1 +downgrade +ran until/);
  await run.sees('Which version do you want?');
  await run.quit();
  const { stdout } = await run.lab.run('upgrade', '--to', 'v1.13.1', '--dry-run');
  expect(stdout).toMatch(/intel .* v1\.13\.3 → v1\.13\.1 +boots its previous installation/);
  const back = drive(run.lab, run.lab.open(['upgrade', '--to', 'v1.13.1']));
  await back.begin();
  await back.confirm('intel');
  await back.sees('✔ Complete: 1 node downgraded');
  await back.sees(/cause +probably v1/);
  expect(run.lab.installs()).toEqual({ '192.168.1.102': 1 });
  await back.quit();
});

it('a stop leads to a downgrade, which says that the applications work again', async () => {
  const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel,m1mac'];
  const run = await driveRun({ args, faults: ['upgrade-crashes-apps:intel'] });
  await run.sees('↵ see the checks');
  await seesScreenOfManual(run, 'plan');
  await run.begin();
  await run.confirm('intel');
  await seesScreenOfManual(run, 'run');
  await run.sees('Z roll back to v1.13.1');
  await seesScreenOfManual(run, 'stop');
  await run.choose('D', 'downgrade');
  await run.begin();
  await run.confirm('intel');
  await run.sees('✔ Complete: 1 node downgraded');
  await run.sees(/cause +probably v1/);
  await run.quit();
});

it('--plain goes on with the downgrade, and still reports the failed upgrade', async () => {
  const lab = await openRunPractice({ faults: ['upgrade-crashes-apps:intel'] });
  const terminal = lab.open(['upgrade', '--to', 'v1.13.3', '--nodes', 'intel', '--plain']);
  async function planAndConfirm(next: RegExp): Promise<void> {
    await answerPlainly(terminal, /Type "continue", "exclude"/, 'continue', /Type "continue", "refresh"/);
    await answerPlainly(terminal, /Type "continue", "refresh"/, 'continue', /Type "start"/);
    await answerPlainly(terminal, /Type "start"/, 'start', /Type intel to/);
    await answerPlainly(terminal, /Type intel to/, 'intel', next);
  }
  await planAndConfirm(/What you can do:/);
  await answerPlainly(terminal, /What you can do:/, 'downgrade', /Type downgrade to/);
  await answerPlainly(terminal, /Type downgrade to/, 'downgrade', /Type "continue", "exclude"/);
  await planAndConfirm(/applications work again/);
  expect((await terminal.waitForExit()).exitCode).toBe(1);
});

it("a stop's rollback names the file and line of a field that the old Talos does not accept", async () => {
  const scenario = createHomelabScenario(Date.now(), 'v1.12.12');
  const lab = await openRunPractice({ scenario, faults: ['upgrade-crashes-apps:intel'] });
  const folder = join(lab.sandbox.workingDirectory, 'talos');
  const file = join(folder, 'intel.yaml');
  cpSync(join(lab.practice.directory, 'configuration'), folder, { recursive: true });
  const line = readFileSync(file, 'utf8').split('\n').length + 1;
  appendFileSync(file, '---\napiVersion: v1alpha1\nkind: EnvironmentConfig\nvariables: {A: b}\n');
  const run = drive(lab, lab.open(['upgrade', '--to', 'v1.13.3', '--nodes', 'intel']));
  await run.begin();
  await run.confirm('intel');
  await run.sees('Z roll back to v1.12.12');
  const args = ['--talosconfig', lab.practice.talosconfigPath, '-n', '192.168.1.102', 'apply-config', '-f', file];
  computer.spawn({ command: lab.talosctl.path, args, cwd: folder, env: {} });
  await pass(5000);
  run.key('Z');
  await run.sees(new RegExp(`EnvironmentConfig\\s+\\(\\S*intel\\.yaml:${line}\\)`));
  expect(lab.talosctl.calls().filter((call) => call.startsWith('rollback'))).toEqual([]);
  await run.quit();
});

it('a rollback that leaves the kubelet in its restart loop stops as early as the upgrade, and clears the version', async () => {
  const run = await driveRun({
    args: ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel,m1mac'],
    faults: ['upgrade-not-ready-after:intel'],
    scenario: { hasVaryingLoad: true },
    config: { upgrade: { patience: 40 } },
    terminal: { columns: 80, rows: 24 },
  });
  await run.begin();
  await run.confirm('intel');
  await run.sees('intel reboots');
  await run.sees('w check again');
  await run.sees(/Z roll back to v1\.13\.1 .* recommended/);
  run.key('Z');
  await run.confirm('intel');
  const confirmedAt = Date.now();
  await run.sees(/intel +◆ .* → v1.13.1/);
  await run.sees('The rollback did not help: kubelet is not healthy on intel');
  expect(Date.now() - confirmedAt).toBeLessThan(90_000);
  await run.sees('so v1.13.3 is probably not the cause');
  await run.sees(/intel .* rolled back, and still fails/);
  await run.sees('or share a report');
  await run.sees('The run keeps watching');
  await pass(210_000);
  run.key('\x1b');
  await run.sees('h doctor');
  run.key('h');
  await run.sees('intel booted after a rollback');
  await run.sees(/restart loop.* [34] min$/m);
  run.key('\x1b');
  await run.sees('u open run');
  run.key('u');
  run.lab.practice.clearFaults();
  await run.sees(/x end the run .* recommended/);
  await run.choose('x', 'end');
  await run.sees('intel: kubelet');
  await run.sees(/cause +all \d+ applications work again, but the rollback alone did not/);
  await run.quit();
});

it('a downgrade takes over the cordon of a node that was rolled back, and leaves that of the user', async () => {
  const run = await driveRun({
    args: ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel,m1mac'],
    faults: ['upgrade-not-ready-after:m1mac'],
    config: { upgrade: { patience: 40 } },
  });
  await run.begin();
  await run.confirm('intel');
  await run.confirm('m1mac');
  await run.sees(/Z roll back .* recommended/);
  run.key('Z');
  await run.confirm('m1mac');
  await run.sees('The rollback did not help');
  await run.choose('D', 'downgrade');
  await run.sees('↵ see the checks');
  expect(await listCordoned(run)).toEqual(['m1mac']);
  run.lab.practice.clearFaults();
  run.lab.fault('cordoned:ryzen');
  await pass(90_000);
  await run.begin();
  await run.confirm('intel');
  await run.sees('✔ Complete: 1 node downgraded');
  await run.sees('read the report');
  expect(await listCordoned(run)).toEqual(['ryzen']);
  await run.quit();
});

it('the last page after a rollback gives the failure its time, in the past', async () => {
  const run = await driveRun({
    args: ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel,m1mac'],
    faults: ['upgrade-crashes-apps:intel'],
    terminal: { columns: 80, rows: 24 },
  });
  await run.begin();
  await run.confirm('intel');
  await run.sees(/Z roll back to v1\.13\.1/);
  await run.sees(/^ +log +\S+\/\S+: /m);
  run.key('Z');
  await run.confirm('intel');
  await run.sees(/x end the run .* recommended/);
  await run.choose('x', 'end');
  await run.sees(/at \d\d:\d\d, .* (was|were) not ready on intel/);
  await run.quit();
});
