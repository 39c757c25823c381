import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const questionFor = (name: string): RegExp => new RegExp(`Type ${name} to upgrade`);

const open = (lab: RunPractice, nodes: string): Terminal =>
  lab.open(['upgrade', '--to', 'v1.13.3', '--plain', '--nodes', nodes]);

/** Accepts the plan, and starts its run up to the question for this node. */
async function start(terminal: Terminal, name: string): Promise<void> {
  await answerPlainly(terminal, /Type "continue", "exclude"/, 'continue', /Type "continue", "refresh"/);
  await answerPlainly(terminal, /Type "continue", "refresh"/, 'continue', /Type "start"/);
  await answerPlainly(terminal, /Type "start"/, 'start', questionFor(name));
}

it('exits with 1 if the run is aborted after only one of its nodes was upgraded', async () => {
  const lab = await openRunPractice({ faults: ['upgrade-install-fails:m1mac'] });
  const terminal = open(lab, 'intel,m1mac');
  await start(terminal, 'intel');
  await answerPlainly(terminal, questionFor('intel'), 'intel', questionFor('m1mac'));
  await answerPlainly(terminal, questionFor('m1mac'), 'm1mac', /What you can do:/);
  await answerPlainly(terminal, /What you can do:/, 'end the run', /Type end to end/);
  await answerPlainly(terminal, /Type end to end/, 'end', /ended early/);
  expect((await terminal.waitForExit()).exitCode).toBe(1);
  expect(lab.installs()).toEqual({ [intel]: 1 });
  const report = readFileSync(/^report: (\S+)/m.exec(terminal.raw())?.[1] ?? '', 'utf8');
  expect(report).toMatch(/## In short\n\n- error: .*install/);
});

it('finishes an interrupted run, and then upgrades the node that the command line names', async () => {
  const lab = await openRunPractice();
  const killed = open(lab, 'intel');
  await start(killed, 'intel');
  killed.kill('SIGKILL');
  const terminal = open(lab, 'intel,m1mac');
  await answerPlainly(terminal, questionFor('intel'), 'intel', /now the nodes that you named/);
  await start(terminal, 'm1mac');
  await answerPlainly(terminal, questionFor('m1mac'), 'm1mac', /the run is complete/);
  expect((await terminal.waitForExit()).exitCode).toBe(0);
  expect(lab.installs()).toEqual({ [intel]: 1, [m1mac]: 1 });
});
