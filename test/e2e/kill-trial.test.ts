import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { drive, expectNothingRuns } from '../helpers/run-driver.ts';
import { closeRunPractices, killAll, openRunPractice } from '../helpers/run-practice.ts';

afterAll(closeRunPractices);

it('after a kill during a trial, the next start prompts again and the trial reverts', async () => {
  const lab = await openRunPractice({ pace: 0.05 });
  const args = ['--folder', join(lab.practice.directory, 'configuration')];
  const first = drive(lab, lab.open(args, { columns: 200 }));
  await first.sees(/m1mac .* 1 difference/);
  first.key('G');
  await first.sees(/▸ m1mac/);
  first.key('A');
  await first.start('R start');
  await first.confirm('m1mac');
  await first.asked('m1mac');
  killAll([first.terminal.pid]);
  await first.terminal.waitForExit();

  const second = drive(lab, lab.open([...args, 'upgrade']));
  await second.asked('m1mac');
  await second.sees(/is on trial\. It reverts in \d:\d\d, unless you keep it/);
  await second.otherKeys();
  second.key('V');
  await second.sees(/It reverts in \d:\d\d, as you chose/);
  await second.sees(/m1mac .* skipped: reverted/);
  const applied = lab.talosctl.calls().filter((call) => /apply-config(?!.*--dry-run)/.test(call));
  expect(applied).toHaveLength(1);
  expect(await second.quit()).toEqual({ exitCode: 0, signal: 0 });
  await expectNothingRuns(lab);
}, 600_000);
