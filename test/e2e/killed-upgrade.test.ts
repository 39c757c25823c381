import { afterAll, expect, it } from 'vitest';
import { eventually } from '../helpers/computer.ts';
import { drive, expectNoDoubleUpgrade, expectNothingRuns } from '../helpers/run-driver.ts';
import { closeRunPractices, killAll, openRunPractice } from '../helpers/run-practice.ts';

afterAll(closeRunPractices);

it('an upgrade outlives kill -9 of talos-tui and of its supervisor, and the next talos-tui finishes the run', async () => {
  const lab = await openRunPractice({ pace: 0.05 });
  const open = () => drive(lab, lab.open(['upgrade', '--to', 'v1.13.3', '--nodes', 'intel']));
  const first = open();
  await first.begin();
  const goOn = lab.talosctl.hold('upgrade');
  await first.confirm('intel');
  await eventually(() => expect(lab.upgradeCalls()).toEqual({ '192.168.1.102': 1 }));
  first.terminal.kill('SIGKILL');
  await first.terminal.waitForExit();
  expect(lab.supervisors()).toHaveLength(1);

  const second = open();
  await second.sees(/while you were away:[\s\S]*talosctl upgrade of intel /);
  killAll(lab.supervisors());
  goOn();
  await second.sees('✔ Complete: 1 node upgraded');
  expect(lab.installs()).toEqual({ '192.168.1.102': 1 });
  expectNoDoubleUpgrade(lab);
  await expectNothingRuns(lab);
  expect(await second.quit()).toEqual({ exitCode: 0, signal: 0 });
});
