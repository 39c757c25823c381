import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

/** The commands in the audit log that were begun. */
const audited = ({ stateFolder }: RunPractice): string =>
  readFileSync(join(stateFolder, 'audit.jsonl'), 'utf8')
    .split('\n')
    .filter((line) => line.includes('"begun"'))
    .join('\n');

it('a script can cordon, drain and uncordon a node with --yes and the exact node name', async () => {
  const lab = await openRunPractice();
  const unconfirmed = await lab.run('cordon', 'intel');
  expect([unconfirmed.exitCode, unconfirmed.stderr]).toEqual([64, expect.stringContaining('--yes')]);
  const other = await lab.run('cordon', 'intel', '--yes', 'Intel');
  expect([other.exitCode, other.stderr]).toEqual([64, expect.stringContaining('does not confirm intel')]);
  const refused = await lab.run('cordon', 'intel', '--yes', 'intel', '--read-only');
  expect([refused.exitCode, refused.stderr]).toEqual([1, expect.stringContaining('read-only')]);
  const planned = await lab.run('cordon', 'intel', '--dry-run', '--json');
  expect(JSON.parse(planned.stdout)).toMatchObject({
    schema: 1,
    action: 'cordon',
    verdict: 'ready',
    node: { name: 'intel', address: '192.168.1.102' },
    command: 'kubectl cordon intel --context CONTEXT',
  });

  const cordoned = await lab.run('cordon', '192.168.1.102', '--yes', 'intel');
  expect([cordoned.exitCode, cordoned.stdout]).toEqual([0, expect.stringContaining('the node is cordoned')]);
  const again = await lab.run('cordon', 'intel', '--yes', 'intel');
  expect([again.exitCode, again.stdout]).toEqual([0, expect.stringContaining('already cordoned')]);
  const preview = await lab.run('drain', 'intel', '--dry-run', '--json');
  expect(JSON.parse(preview.stdout).forecast).toMatchObject([{ outcome: 'keeps running' }]);
  const drained = await lab.run('drain', 'intel', '--yes', 'intel');
  expect(drained.stdout).toContain('keeps running: web');
  expect([drained.exitCode, drained.stdout]).toEqual([0, expect.stringContaining('the node is drained')]);
  const uncordoned = await lab.run('uncordon', 'intel', '--yes', 'intel');
  expect([uncordoned.exitCode, uncordoned.stdout]).toEqual([0, expect.stringContaining('is uncordoned')]);
  expect(audited(lab).match(/PATCH|eviction/g)).toEqual(['PATCH', 'PATCH', 'eviction', 'PATCH']);
});

it('a reboot continues after Ctrl+C, and rerunning the command watches it to completion', async () => {
  const lab = await openRunPractice({ faults: ['upgrade-never-comes-back:m1mac'] });
  const terminal = lab.open(['reboot', 'm1mac']);
  await answerPlainly(terminal, /Type m1mac to reboot it/, 'm1mac', /m1mac is being rebooted/);
  await terminal.waitFor(/m1mac: reboot: started/);
  const busy = await lab.run('reboot', 'intel', '--yes', 'intel');
  expect([busy.exitCode, busy.stdout]).toEqual([1, expect.stringContaining('another talos-tui is rebooting')]);
  terminal.write('\x03');
  expect((await terminal.waitForExit()).exitCode).toBe(130);
  expect(terminal.text()).toContain('to watch it again, run: talos-tui reboot m1mac');

  const watching = lab.open(['reboot', 'm1mac', '--yes', 'm1mac']);
  await watching.waitFor('the reboot of m1mac is already in progress');
  lab.practice.clearFaults();
  expect((await watching.waitForExit()).exitCode).toBe(0);
  expect(watching.text()).toContain('the run is complete: 1 node rebooted');
  expect(audited(lab).match(/"reboot"/g)).toHaveLength(1);
});

it('Ctrl+C during the drain of a reboot uncordons the node, and rerunning the command finishes it', async () => {
  const lab = await openRunPractice({});
  const terminal = lab.open(['reboot', 'm1mac', '--yes', 'm1mac']);
  await terminal.waitFor('m1mac is being rebooted');
  lab.fault('upgrade-drain-blocked:m1mac');
  await terminal.waitFor(/1 pod has yet to stop/);
  expect((await lab.run('nodes')).stdout).toContain('cordoned');
  terminal.write('\x03');
  expect((await terminal.waitForExit()).exitCode).toBe(130);
  expect((await lab.run('nodes')).stdout).not.toContain('cordoned');
  lab.practice.clearFaults();
  const again = await lab.run('reboot', 'm1mac', '--yes', 'm1mac');
  expect([again.exitCode, again.stdout]).toEqual([0, expect.stringContaining('1 node rebooted')]);
});

it('a blocked reboot starts nothing, and a failed one uncordons the node and exits', async () => {
  const lab = await openRunPractice({ faults: ['etcd-behind:ryzen'] });
  const blocked = await lab.run('reboot', 'm1mac', '--yes', 'm1mac');
  expect([blocked.exitCode, blocked.stdout]).toEqual([1, expect.stringContaining('blocked: ')]);
  expect(lab.journals()).toEqual([]);
  lab.practice.clearFaults();
  const failed = lab.open(['reboot', 'm1mac', '--yes', 'm1mac']);
  // The plan would be blocked by it.
  await failed.waitFor('m1mac is being rebooted');
  lab.fault('budget:m1mac');
  expect([(await failed.waitForExit()).exitCode, failed.text()]).toEqual([
    1,
    expect.stringContaining('Stopped before m1mac goes down.'),
  ]);
  expect((await lab.run('nodes')).stdout).not.toContain('cordoned');
});

it('a reboot power cycles a node that config.json lists', async () => {
  const lab = await openRunPractice({ config: { upgrade: { powercycleNodes: ['intel'] } } });
  expect((await lab.run('reboot', 'intel', '--dry-run')).stdout).toContain('--mode powercycle');
});
