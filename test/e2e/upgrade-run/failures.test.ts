import { afterAll, expect, it } from 'vitest';
import { driveRun, expectNoDoubleUpgrade, expectNothingRuns } from '../../helpers/run-driver.ts';
import { closeRunPractices } from '../../helpers/run-practice.ts';

// Concurrent: each waits for its cluster most of the time.
afterAll(closeRunPractices);

const pace = 0.05;
const intel = '192.168.1.102';
const only = (...names: readonly string[]) => ['upgrade', '--to', 'v1.13.3', '--nodes', names.join(',')];

it.concurrent('reports and recovers from a failed pull, a failed install and a blocked drain', async () => {
  const run = await driveRun({
    pace: 0.1,
    args: only('intel'),
    faults: ['upgrade-pull-fails:intel'],
    // A pod is named after half a minute: the drain lasts longer than that, at this pace, too.
    config: { upgrade: { drainTimeout: 1200 } },
  });
  const { lab, sees, key } = run;
  const { practice } = lab;
  await run.begin();
  await run.confirm('intel');
  await sees('Untouched: runs v1.13.1 as before.');
  practice.clearFaults();
  lab.fault('upgrade-install-fails:intel');
  key('r');
  await run.confirm('intel');
  await sees('no space left on device');
  await sees('intel has failed');
  practice.clearFaults();
  key('r');
  await run.asked('intel');
  lab.fault('upgrade-drain-blocked:intel');
  await run.confirm('intel');
  await sees('The drain waits for:');
  await run.choose('E', 'end');
  await sees('Installed, not rebooted: v1.13.3 is on the disk');
  // The pod is held on: a reboot drains nothing.
  key('b');
  await run.confirm('intel');
  await sees('Left cordoned');
  await run.choose('U', 'uncordon');
  await sees(/✔ intel .*verified: version, boot id/);
  await sees('✔ complete: 1 node upgraded');
  expect(lab.upgradeCalls()).toEqual({ [intel]: 3 });
  expectNoDoubleUpgrade(lab);
  await expectNothingRuns(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it.concurrent('a version that failed to boot remains the boot default until a rollback', async () => {
  const run = await driveRun({ pace, args: only('intel'), faults: ['upgrade-panics:intel'] });
  const { lab, sees, key } = run;
  await run.begin();
  await run.confirm('intel');
  await sees('Back on v1.13.1 for this boot only');
  expect((await lab.run('doctor', '--json')).stdout).toContain('v1.13.3 did not boot');
  key('B');
  await run.confirm('intel');
  await sees('Rolled back to v1.13.1, as chosen.');
  await run.choose('x', 'abort');
  await sees('ended early');
  await run.quit();
  expect(await lab.run('reboot', 'intel', '--dry-run')).toMatchObject({ exitCode: 0 });
});

it.concurrent('handles a node that returns on the old version, then one that never returns', async () => {
  const faults = ['upgrade-rolls-back:intel', 'upgrade-never-comes-back:m1mac'];
  const run = await driveRun({ pace, args: only('intel', 'm1mac'), faults });
  const { lab, sees } = run;
  await run.begin();
  await run.confirm('intel');
  await sees('Rolled back to v1.13.1');
  expect(lab.events()).not.toContain('gate passed');
  await run.choose('s', 'skip');
  await run.confirm('m1mac');
  await sees(/last seen \d+ s ago/);
  await run.choose('E', 'end');
  await sees((shown) => !shown.text().includes('E stop talosctl'));
  await expectNothingRuns(lab);
  await run.choose('x', 'abort');
  await sees('ended early: 0 of 2 nodes upgraded');
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it.concurrent('reports an etcd member lost during the reboot, and allows aborting', async () => {
  const run = await driveRun({ pace, args: only('intel'), faults: ['upgrade-etcd-lost:intel'] });
  const { lab, sees } = run;
  await run.begin();
  await run.confirm('intel');
  await sees('not yet: its etcd member is gone');
  await run.choose('x', 'abort');
  await sees('ended early: 1 node upgraded (1 not verified)');
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
  await expectNothingRuns(lab);
});

it.concurrent('handles another node dying mid-upgrade, then a node that returns unhealthy', async () => {
  // The one that dies is no endpoint of the node at work: that would keep its talosctl from ending.
  const scenario = { endpoints: ['192.168.1.101', intel] };
  const faults = ['upgrade-other-dies:m1mac'];
  const run = await driveRun({ pace, args: only('intel', 'ryzen'), faults, scenario });
  const { lab, sees, key } = run;
  await run.begin();
  await run.confirm('intel');
  await sees(/✔ intel .*verified: version, boot id/);
  await sees(/▲ m1mac stopped responding/);
  await sees('─ paused');
  // The header is painted later than the run: what it shows of before the loss is no news of its end.
  await sees(/etcd [12]\/3/);
  expect(lab.upgradeCalls()).toEqual({ [intel]: 1 });
  lab.practice.clearFaults();
  lab.fault('upgrade-not-ready-after:ryzen');
  await sees(/etcd 3\/3.* ● healthy/);
  key('p');
  await run.confirm('ryzen');
  await sees(/not yet: .*service kubelet is not healthy/);
  await run.choose('x', 'abort');
  await sees('ended early: 2 of 2 nodes upgraded (1 not verified)');
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it.concurrent('completes when talosctl hangs with one node cordoned and its output is cut off for the next', async () => {
  const faults = ['upgrade-hangs:intel', 'upgrade-output-cut:m1mac'];
  const run = await driveRun({ pace, args: only('intel', 'm1mac'), faults });
  const { lab, sees } = run;
  await run.begin();
  await run.confirm('intel');
  await sees('not yet: cordoned, but was not before');
  await sees('Left cordoned');
  expect(lab.mutating()).toHaveLength(1);
  await run.choose('E', 'end');
  await expectNothingRuns(lab);
  await sees('U uncordon');
  await run.choose('U', 'uncordon');
  await sees(/✔ intel .*verified: version, boot id/);
  await run.confirm('m1mac');
  await sees('✔ complete: 2 of 2 nodes upgraded');
  expectNoDoubleUpgrade(lab);
  await expectNothingRuns(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it.concurrent('a version that breaks the network stops the run at its first node, until that is rolled back', async () => {
  const run = await driveRun({
    pace,
    args: only('intel', 'm1mac'),
    faults: ['upgrade-breaks-network:intel'],
  });
  await run.begin();
  await run.confirm('intel');
  await run.sees(/waiting: pod \S+kube-flannel/);
  await run.sees('W stop waiting');
  run.key('W');
  await run.sees('intel has failed');
  await run.sees(/kube-flannel-\d+ is not ready: CrashLoopBackOff/);
  await run.sees('B roll back');
  run.key('B');
  await run.confirm('intel');
  await run.sees('Rolled back to v1.13.1, as chosen.');
  expect(run.lab.upgradeCalls()).toEqual({ [intel]: 1 });
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});
