import { expect, it } from 'vitest';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { pass } from '../../helpers/computer.ts';
import { driveRun } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';

const held = /admin@laptop is changing .*, and holds the cluster's lease/;

it('scripts end with exit code 1 while another computer has the lease', async () => {
  const lab = await openRunPractice();
  lab.fault('lease-held');
  for (const command of ['reboot intel', 'drain intel', 'restart intel kubelet']) {
    const { exitCode, stdout } = await lab.run(...command.split(' '), '--yes', 'intel');
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(held)]);
  }
  expect(lab.talosctl.calls().filter((call) => /reboot|restart/.test(call))).toEqual([]);
});

it('reboot does not wait for a lease that was taken after its preview', async () => {
  const lab = await openRunPractice();
  const terminal = lab.open(['reboot', 'intel']);
  await terminal.waitFor(/Type intel/);
  lab.fault('lease-held');
  await answerPlainly(terminal, /Type intel/, 'intel', held);
  expect((await terminal.waitForExit()).exitCode).toBe(1);
  expect(lab.events()).not.toContain('started');
});

it('reboot names the holder of the lease if its node has gone down since its preview', async () => {
  const lab = await openRunPractice({ pace: 1 });
  const terminal = lab.open(['reboot', 'intel']);
  await terminal.waitFor(/Type intel/);
  lab.fault('lease-held', 'rebooting:intel');
  await pass(5000);
  await answerPlainly(terminal, /Type intel/, 'intel', /nothing was changed: admin@laptop is changing/);
  expect((await terminal.waitForExit()).exitCode).toBe(1);
});

it('the manifests are not even previewed while another computer has the lease', async () => {
  const lab = await openRunPractice();
  lab.fault('lease-held');
  await answerPlainly(lab.open(['upgrade-k8s', '--to', 'v1.34.1']), /Type "preview"/, 'preview', held);
  expect(lab.talosctl.calls().filter((call) => call.includes('upgrade-k8s'))).toEqual([]);
});

it('a dry run of a reboot is blocked while another computer has the lease', async () => {
  const lab = await openRunPractice({ faults: ['lease-held'] });
  expect(await lab.run('reboot', 'intel', '--dry-run')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(held),
  });
});

it('an upgrade that waits for the lease says so if the only control plane dies, and only then', async () => {
  const run = await driveRun({ scenario: { nodes: createHomelabScenario(Date.now()).nodes.slice(0, 1) } });
  await run.begin();
  await run.asked('ryzen');
  run.lab.fault('lease-held');
  await run.confirm('ryzen');
  await pass(20_000);
  expect(run.terminal.text()).toMatch(/Waiting for another run before ryzen\..*▸ ryzen +next/s);
  run.lab.fault('node-down:ryzen');
  await run.sees(/ryzen is not healthy, and another run holds the lease\..*ryzen +✖ not responding/s);
  await run.sees('unless admin@laptop is changing ryzen, check its console');
});

it('a script leaves a control plane up without the lease, unless it overrides that', async () => {
  const lab = await openRunPractice({ faults: ['api-down'] });
  for (const command of [['reboot'], ['fix', 'rollback']])
    expect(await lab.run(...command, 'intel', '--yes', 'intel')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/does not go down unattended.*--override no-lease/s),
    });
  expect(lab.talosctl.calls().filter((call) => /reboot|rollback/.test(call))).toEqual([]);
  expect((await lab.run('reboot', 'intel', '--yes', 'intel', '--override', 'no-lease')).exitCode).toBe(0);
});

it('a script reboots the only control plane without the lease', async () => {
  const scenario = { nodes: createHomelabScenario(Date.now()).nodes.slice(0, 1) };
  const lab = await openRunPractice({ scenario, faults: ['api-down'] });
  expect((await lab.run('reboot', 'ryzen', '--yes', 'ryzen')).exitCode).toBe(0);
});
