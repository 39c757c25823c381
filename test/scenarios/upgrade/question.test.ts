import { expect, it } from 'vitest';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { eventually } from '../../helpers/computer.ts';
import { drive, driveRun, expectNoDoubleUpgrade } from '../../helpers/run-driver.ts';

const args = ['upgrade', '--to', 'v1.13.3'];
const quitWell = { exitCode: 0, signal: 0 };

it('a pending confirmation handles quorum loss, pause, skip, quit, other sessions and abort', async () => {
  const run = await driveRun();
  const { lab, sees, key } = run;
  await run.begin();
  await run.asked('intel');
  lab.fault('node-down:m1mac', 'node-down:ryzen');
  await sees('✖ Stopped before intel goes down.');
  // The header is painted later than the run: what it shows of before the loss is no news of its end.
  await sees(/etcd [01]\/3/);
  await eventually(() => expect(JSON.stringify(lab.journal())).toContain('etcd lost its quorum'));
  lab.practice.clearFaults();
  await sees(/nodes 3\/3.* etcd 3\/3/);
  key('p');
  await run.asked('intel');
  await run.otherKeys();
  key('p');
  await sees('Paused. No node goes down until you continue.');
  key('p');
  await run.asked('intel');
  await run.otherKeys();
  key('s');
  await sees('Leaves intel as it is; you are asked about m1mac next.');
  key('\x1b');
  await run.asked('intel');
  await run.choose('s', 'skip');
  await run.asked('m1mac');

  const second = drive(lab, lab.open(args));
  await second.sees(/talos-tui with pid \d+ .* is already changing this cluster/);
  await second.sees(/▸ m1mac +next/);
  second.key('c');
  await second.sees('c: talos-tui with pid');
  expect(await second.quit()).toEqual(quitWell);

  key('\x03');
  await sees('─ quit now? ─');
  await sees('the run waits; no node goes down on its own');
  expect(await run.quit()).toEqual(quitWell);
  expect(run.terminal.text()).toContain('talos-tui upgrade');

  const reader = drive(lab, lab.open([...args, '--read-only']));
  await reader.sees('this session is read-only, so you can only watch the run');
  reader.key('c');
  await reader.sees('c: this session is read-only');
  expect(await reader.quit()).toEqual(quitWell);

  const third = drive(lab, lab.open(args));
  await third.asked('m1mac');
  await third.choose('x', 'end');
  await third.sees('Ended early: 0 of 3 nodes upgraded');
  await third.sees((shown) => !shown.text().includes('writing the report'));
  expect([lab.installs(), lab.upgradeCalls()]).toEqual([{}, {}]);
  expectNoDoubleUpgrade(lab);
  expect(await third.quit()).toEqual(quitWell);

  // Without the screen, the plan waits for the first answers, too.
  await drive(lab, lab.open([...args, '--plain'])).sees('Type "continue",');
});

it('says in the live view what a reboot takes down, and then that the run waits for an answer', async () => {
  const run = await driveRun({ scenario: { applications: homelabApplications } });
  await run.begin();
  await run.confirm('intel');
  await run.sees('is rebooting');
  run.key('q');
  await run.sees(/^ ◆ upgrading intel, 1 of 3; jellyfin is down/m);
  await run.sees(/^ ◆ Upgrade of m1mac waits for your confirmation\./m);
});
