import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { openLab } from '../../helpers/lab.ts';
import { openProgram } from '../../helpers/program.ts';

const ofDeadNode = { faults: ['node-down:m1mac'] };

it('removes the etcd member only once, even if talos-tui is killed and restarted', async () => {
  const lab = openLab(ofDeadNode);
  const removals = (): number => lab.talosctl.calls().filter((call) => call.includes('etcd remove-member')).length;
  const first = lab.view({ args: ['replace', 'm1mac'] });
  // This cluster has no Kubernetes API.
  await first.waitFor('Kubernetes cannot be read');
  await answerPlainly(first, /Type m1mac to confirm that it is dead/, 'm1mac', /Saved the etcd snapshot to/);
  await first.waitFor(/Type m1mac to remove/);
  expect(removals()).toBe(0);
  await answerPlainly(first, /Type m1mac to remove/, 'm1mac', /etcd has 2 members now/);
  first.kill('SIGKILL');

  const again = lab.view({ args: ['replace', 'm1mac'] });
  await again.waitFor('blocked: Kubernetes cannot be read');
  expect((await again.waitForExit()).exitCode).toBe(1);
  expect(removals()).toBe(1);
});

it('deletes the Node object after the etcd member, so the new machine can join', async () => {
  const { sandbox } = openLab();
  const fault = ['--demo', '--fault', 'node-down:m1mac'];
  const terminal = openProgram(sandbox, ['replace', 'm1mac', ...fault]);
  await answerPlainly(terminal, /Type m1mac to remove/, 'm1mac', /etcd has 2 members now/);
  await answerPlainly(terminal, /Type m1mac to delete/, 'm1mac', /Nothing is left of m1mac in etcd/);
  expect((await terminal.waitForExit()).exitCode).toBe(0);
});

it('a dry run prints the steps without a terminal, and changes nothing', async () => {
  const lab = openLab(ofDeadNode);
  // A context that `talos-tui talosconfig` has made lists no nodes.
  const { talosconfigPath } = lab.practice;
  const talosconfig = parse(readFileSync(talosconfigPath, 'utf8'));
  talosconfig.contexts.homelab.nodes = [];
  writeFileSync(talosconfigPath, stringify(talosconfig));
  const { exitCode, stdout } = await lab.run('replace', 'm1mac', '--dry-run', '--json');
  expect(JSON.parse(stdout)).toMatchObject({
    action: 'replace',
    verdict: 'ready',
    node: { name: 'm1mac' },
    steps: [{ action: 'snapshot' }, { action: 'remove member', command: expect.stringContaining('remove-member') }],
    findings: expect.arrayContaining([expect.objectContaining({ reason: expect.stringContaining('Kubernetes') })]),
  });
  expect(exitCode).toBe(0);
  expect(await lab.run('replace', 'intel', '--dry-run')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('blocked: intel responds'),
  });
  expect(lab.talosctl.calls().filter((call) => /remove-member|etcd snapshot/.test(call))).toEqual([]);
});

it('refuses to replace a machine that still responds', async () => {
  const terminal = openLab().view({ args: ['replace', 'intel'] });
  await terminal.waitFor('intel responds, and is a healthy member of etcd');
  expect((await terminal.waitForExit()).exitCode).toBe(1);
});

it('changes nothing if no etcd snapshot can be saved first', async () => {
  const lab = openLab({ faults: ['node-down:m1mac', 'snapshot-fails:ryzen', 'snapshot-fails:intel'] });
  const terminal = lab.view({ args: ['replace', 'm1mac'] });
  await answerPlainly(terminal, /Type m1mac to confirm that it is dead/, 'm1mac', /no etcd snapshot could be saved/);
  await terminal.waitFor('Nothing was changed.');
  expect((await terminal.waitForExit()).exitCode).toBe(1);
});
