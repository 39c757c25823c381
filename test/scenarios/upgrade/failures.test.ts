import { expect, it } from 'vitest';
import { pass } from '../../helpers/computer.ts';
import { driveRun } from '../../helpers/run-driver.ts';

const intel = '192.168.1.102';
const only = (...names: readonly string[]) => ['upgrade', '--to', 'v1.13.3', '--nodes', names.join(',')];

it('a version that failed to boot remains the boot default until a rollback', async () => {
  const run = await driveRun({ args: only('intel'), faults: ['upgrade-panics:intel'] });
  const { lab, sees, key } = run;
  await run.begin();
  await run.confirm('intel');
  await sees('v1.13.3 did not boot, but is still the default');
  expect((await lab.run('doctor', '--json')).stdout).toContain('v1.13.3 did not boot');
  key('Z');
  await run.confirm('intel');
  await sees('✔ Rolled back to v1.13.1: intel is healthy');
  await run.choose('x', 'end');
  await sees('Ended early');
  await run.quit();
  expect(await lab.run('reboot', 'intel', '--dry-run')).toMatchObject({ exitCode: 0 });
});

it('a version that breaks the network stops the run at its first node, until that is rolled back', async () => {
  const run = await driveRun({
    args: only('intel', 'm1mac'),
    faults: ['upgrade-breaks-network:intel'],
  });
  await run.begin();
  await run.confirm('intel');
  await run.sees(/▲ flannel is crashing on intel with v1.13.3.*✖ pod network +flannel: CrashLoopBackOff/s);
  await run.sees('W stop waiting');
  run.key('W');
  await run.sees('✖ Stopped: flannel is not ready on intel since v1.13.3.');
  await run.sees(/kube-flannel-\d+ is not ready: CrashLoopBackOff/);
  await run.sees('P crash log');
  run.key('P');
  await run.sees('cannot open a socket');
  run.key('\x1b');
  await run.sees('Z roll back to v1.13.1');
  run.key('Z');
  await run.confirm('intel');
  await run.sees(/✔ intel is back on v1\.13\.1, and the apps work again/);
  expect(run.lab.upgradeCalls()).toEqual({ [intel]: 1 });
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it('the first page marks a version that has just broken the cluster', async () => {
  const run = await driveRun({ args: ['upgrade', '--nodes', 'intel'], faults: ['upgrade-breaks-network:intel'] });
  await run.sees(/▸ {3}Talos v1\.13\.\d+ .* latest patch of 1\.13/);
  run.key('\r');
  await run.begin();
  await run.confirm('intel');
  await run.sees('Z roll back to v1.13.1');
  run.key('Z');
  await run.confirm('intel');
  await run.sees(/✔ intel is back on v1\.13\.1, and the apps work again/);
  await run.choose('x', 'end');
  await run.sees('Ended early');
  await run.sees((shown) => !shown.text().includes('writing the report'));
  run.key('n');
  await run.sees('latest patch of 1.13, failed here before');
});

it('a node that stays away gets advice, a skip ends its talosctl, and the next node waits for its return', async () => {
  const run = await driveRun({
    args: only('intel', 'm1mac'),
    faults: ['upgrade-never-comes-back:intel'],
    pace: 1,
    terminal: { columns: 80, rows: 24 },
  });
  await run.begin();
  await run.confirm('intel');
  await run.sees('check its console; the run gives up after');
  await pass(14 * 60_000);
  await run.sees(/✖ Stopped: intel has not come back from its reboot\..*error +dial/s);
  await run.sees(/─ what now .*\n +Look at intel’s console\. /);
  const [beforeLastResorts] = run.terminal.text().split(' s skip intel');
  expect(beforeLastResorts).not.toContain('talosctl');
  expect(run.lab.events()).not.toContain('step ended');
  await run.choose('s', 'skip');
  await run.sees(/Stopped: intel is not responding.*▸ m1mac +not upgraded/s);
  expect(run.lab.events()).toContain('step ended');
  expect(run.lab.upgradeCalls()).toEqual({ [intel]: 1 });
  run.lab.practice.clearFaults();
  await run.sees(/^ p continue .* recommended/m);
});
