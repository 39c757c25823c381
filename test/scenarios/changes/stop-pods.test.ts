import { expect, it } from 'vitest';
import { createActionReader } from '../../../source/simulator/practice/practice-folder.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

const pod = 'default/database-m1mac-0';
const override = ['--override', 'stop-pod/default/database-m1mac'];
const config = { upgrade: { drainTimeout: 20 } };
const offerPattern = /Type delete to stop default\/database-m1mac-0 anyway/;

const listDeleted = ({ practice }: RunPractice): readonly string[] =>
  createActionReader(practice.directory)().flatMap((one) => ('deletedPod' in one && one.deletedPod) || []);

it('a reboot stops a pod that its budget never lets go, but only with an override', async () => {
  const lab = await openRunPractice({ faults: ['budget:m1mac'] });
  const blocked = await lab.run('reboot', 'm1mac', '--yes', 'm1mac');
  expect([blocked.exitCode, blocked.stdout]).toEqual([1, expect.stringContaining(String(override[1]))]);
  expect((await lab.run('reboot', 'intel', '--dry-run')).exitCode).toBe(0);
  expect(listDeleted(lab)).toEqual([]);
  const done = await lab.run('reboot', 'm1mac', '--yes', 'm1mac', ...override);
  expect([done.exitCode, done.stdout]).toEqual([0, expect.stringContaining('restarts elsewhere: database-m1mac')]);
  expect(listDeleted(lab)).toEqual([pod]);
});

it('a script that drains deletes no pod, and fails', async () => {
  const lab = await openRunPractice({ faults: ['budget:m1mac'], config });
  expect((await lab.run('drain', 'm1mac', '--dry-run')).exitCode).toBe(0);
  const { exitCode, stdout } = await lab.run('drain', 'm1mac', '--yes', 'm1mac');
  expect([exitCode, stdout, listDeleted(lab)]).toEqual([1, expect.stringContaining('not drained after'), []]);
});

it.each([
  ['delete', 0, [pod]],
  ['skip', 1, []],
])('the drain command asks about that pod first; after "%s" it exits with %i', async (answer, exitCode, deleted) => {
  const lab = await openRunPractice({ faults: ['budget:m1mac'], config });
  const terminal = lab.open(['drain', 'm1mac']);
  await terminal.waitFor(offerPattern);
  expect(terminal.text()).toContain('restarts elsewhere: database-m1mac');
  await answerPlainly(terminal, offerPattern, answer, /Type m1mac to drain/);
  expect(listDeleted(lab)).toEqual([]);
  await answerPlainly(terminal, /Type m1mac to drain/, 'm1mac', /is drained|not drained/);
  expect([(await terminal.waitForExit()).exitCode, listDeleted(lab)]).toEqual([exitCode, deleted]);
});

it('the drain command also stops a CloudNativePG database with one instance, and then no longer warns of it', async () => {
  const lab = await openRunPractice({ faults: ['single-database:m1mac'], scenario: { storage: true } });
  const terminal = lab.open(['drain', 'm1mac']);
  await answerPlainly(terminal, /Type delete to stop/, 'delete', /Type m1mac to drain/);
  expect(terminal.text()).not.toContain('CloudNativePG will block');
  await answerPlainly(terminal, /Type m1mac to drain/, 'm1mac', /is drained|not drained/);
  expect([(await terminal.waitForExit()).exitCode, listDeleted(lab).length]).toEqual([0, 1]);
});

it('a plan counts one budget as one problem, although it blocks every node', async () => {
  const lab = await openRunPractice({ faults: ['upgrade-drain-blocked:intel'] });
  const terminal = lab.open(['upgrade', '--to', '1.13'], { columns: 80, rows: 24 });
  await terminal.waitFor('Blocked: fix 1 problem before');
  expect(terminal.text().match(/budget default\/web never allows/g)).toHaveLength(1);
  expect(terminal.text()).toContain('or to override');
});
