import { expect, it } from 'vitest';
import { runNodeLines } from '../../../source/ui/run/node-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { exit, newVersion, oldVersion, rolledBack, upgraded, working } from '../../domain/run/run-lab.ts';
import { progressOf } from '../../helpers/runs.ts';

it.each([80, 120, 200])('the row of a degraded node follows its rollback, at %i columns', (columns) => {
  const run = working();
  const row = () =>
    lineToText(runNodeLines({ run: progressOf(run.state()), now: 0, columns })[0] ?? []).replace(/ +/g, ' ');
  run.end(exit(0), 'yes');
  run.see({ ...upgraded, ready: false });
  run.timeIsUp();
  expect(row()).toContain(`${oldVersion} → ${newVersion} degraded`);
  run.choose('rollback');
  run.toQuestion({ version: newVersion, bootId: 'boot-2', bootMarker: 'marker-2' });
  run.confirm();
  expect(row()).toContain(`${newVersion} → ${oldVersion}`);
  run.end(exit(0), 'not known');
  run.see({ ...rolledBack, bootId: 'boot-3', ready: false });
  run.timeIsUp();
  expect(row()).toContain(`${oldVersion} rolled back, degraded`);
});
