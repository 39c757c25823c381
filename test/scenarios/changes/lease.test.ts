import { expect, it } from 'vitest';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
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
