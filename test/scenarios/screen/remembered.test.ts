import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';

it('restores the sort order, filter and page of the previous session', async () => {
  const lab = openLab();
  const size = { columns: 120, rows: 40 };
  const first = lab.view(size);
  await first.waitFor(/ryzen .*● healthy/);
  first.write('s/m1');
  await first.waitFor('1 shown, 3 total');
  first.write('\r');
  await first.waitFor('filter: m1 (esc clears it)');
  first.write('\r');
  await first.waitFor('▸1 overview');
  // Leaves from the page.
  first.write('\x03');
  expect((await first.waitForExit()).exitCode).toBe(0);
  const folder = join(lab.sandbox.environment.XDG_STATE_HOME ?? '', 'talos-tui/names');
  for (const name of readdirSync(folder)) expect(statSync(join(folder, name)).mode & 0o777).toBe(0o600);

  const second = lab.view(size);
  await second.waitFor('▸1 overview');
  expect(second.text()).toContain(' m1mac ');
  second.write('q');
  await second.waitFor('filter: m1 (esc clears it)');
  expect(second.text()).toContain('by health · 1 shown, 3 total');
  await quit(second);

  // Nodes given on the command line are all shown.
  const third = lab.view({ ...size, args: ['--nodes', '192.168.1.101'] });
  await third.waitFor(/ryzen .*● healthy/);
  expect(third.text()).not.toContain('filter:');
  await quit(third);
});
