import { expect, it } from 'vitest';
import { exit, newVersion, oldVersion, rolledBack, upgraded, working } from '../../domain/run/run-lab.ts';
import { renderNodeList } from '../../helpers/node-list.ts';

it.each([80, 120, 200])('the row of a degraded node follows its rollback, at %i columns', (columns) => {
  const run = working();
  const row = () => renderNodeList(run.state(), columns)[0];
  run.end(exit(0), 'yes');
  run.see({ ...upgraded, ready: false });
  run.timeIsUp();
  expect(row()).toContain(`degraded ${newVersion}`);
  run.choose('rollback');
  run.toQuestion({ version: newVersion, bootId: 'boot-2', bootMarker: 'marker-2' });
  run.confirm();
  expect(row()).toContain(`${newVersion} → ${oldVersion}`);
  run.end(exit(0), 'not known');
  run.see({ ...rolledBack, bootId: 'boot-3', ready: false });
  run.timeIsUp();
  expect(row()).toContain(`rolled back, degraded ${oldVersion}`);
});
