import { expect, it } from 'vitest';
import { drive, driveRun } from '../../helpers/run-driver.ts';

it('the first page goes back after a finished upgrade, and names the version as the cause', async () => {
  const run = await driveRun({ args: ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'] });
  await run.begin();
  await run.confirm('intel');
  await run.sees('To go back to v1.13.1, run: talos-tui upgrade');
  await run.sees('read the full report');
  run.lab.fault('upgrade-crashes-apps:intel');
  run.key('n');
  await run.sees(/Talos v1\.13\.1 +go back +ran until/);
  await run.quit();
  const { stdout } = await run.lab.run('upgrade', '--to', 'v1.13.1', '--dry-run');
  expect(stdout).toMatch(/intel .* v1\.13\.3 → v1\.13\.1 +boots its previous installation/);
  const back = drive(run.lab, run.lab.open(['upgrade', '--to', 'v1.13.1']));
  await back.begin();
  await back.confirm('intel');
  await back.sees('✔ complete: 1 node downgraded');
  await back.sees(/result +all \d+ applications work again/);
  expect(run.lab.installs()).toEqual({ '192.168.1.102': 1 });
  await back.quit();
});
