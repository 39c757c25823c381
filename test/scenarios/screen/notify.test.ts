import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { pass } from '../../helpers/computer.ts';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { installProgram } from '../../helpers/simulation/computer.ts';
import { readWindowTitle } from '../../helpers/window-title.ts';

/** The live view of a healthy cluster, in which a node then goes down. */
async function loseNode(lab: Lab, notify: unknown): Promise<Terminal> {
  lab.sandbox.configure({
    talosconfig: lab.practice.talosconfigPath,
    talosctl: { path: lab.talosctl.path },
    notify,
  });
  const terminal = lab.view();
  await terminal.waitFor(/etcd 3\/3 *\n ○ The nodes are healthy/);
  lab.fault('node-down:m1mac');
  return terminal;
}

it('a node going down triggers one terminal notification and one notify.command call', async () => {
  const lab = openLab();
  const reported: string[] = [];
  installProgram(lab.sandbox, 'notify-me', ({ args }) => {
    reported.push(...args);
    return 0;
  });
  const terminal = await loseNode(lab, { bell: true, desktop: 'osc9', command: ['notify-me', '{text}'] });
  await pass(10 * 60_000);
  const count = (text: string, part: string): number => text.split(part).length - 1;
  expect(reported).toEqual(['Talos homelab: m1mac is not responding.']);
  for (const line of reported) {
    await terminal.waitFor((one) => count(one.raw(), `\x1b]9;${line}\x07\x07`) === 1);
  }
  await quit(terminal);
});

it('a failing notify.command is shown without a key, and is tried again until it works', async () => {
  const lab = openLab();
  const calls: string[] = [];
  installProgram(lab.sandbox, 'notify-me', ({ args }) => (calls.push(...args) > 3 ? 0 : 22));
  const terminal = await loseNode(lab, { command: ['notify-me', '{text}'] });
  await terminal.waitFor('notify.command failed: exit code 22');
  await pass(10 * 60_000);
  expect(calls).toEqual(new Array(4).fill('Talos homelab: m1mac is not responding.'));
  expect(terminal.screen()).not.toContain('exit code 22');
  await quit(terminal);
});

it('an unanswered apply prompt triggers a notification', async () => {
  const lab = await openRunPractice({ config: { notify: { desktop: 'osc9' } } });
  const folder = join(lab.sandbox.workingDirectory, 'talos');
  cpSync(join(lab.practice.directory, 'configuration'), folder, { recursive: true });
  const terminal = lab.open(['apply', 'm1mac']);
  await answerPlainly(terminal, /Type "start"/, 'start', /Type m1mac to apply its new configuration/);
  const reported = 'Talos homelab: configuration change of m1mac waits for your confirmation';
  await terminal.waitFor((one) => one.raw().includes(`\x1b]9;${reported}\x07`));
});

it.each(['q', 'SIGTERM'] as const)('by default, a fault rings and stays in the title until %s', async (exit) => {
  const terminal = await loseNode(openLab(), {});
  await terminal.waitFor((one) => one.raw().includes('\x07'));
  expect(readWindowTitle(terminal.raw())).toBe('✖ m1mac is not responding · homelab');
  if (exit === 'q') terminal.write(exit);
  else terminal.kill(exit);
  await terminal.waitForExit();
  expect(readWindowTitle(terminal.raw())).toBe('shell');
});

it('the palette sends a test, which says that it is practice', async () => {
  const terminal = openLab().view({ args: ['--demo'], environment: { TERM: 'foot' } });
  await terminal.waitFor('etcd 3/3');
  terminal.write(':');
  await pass(1000);
  terminal.write('notify');
  await terminal.waitFor(/▸.*send a test notification/);
  terminal.write('\r');
  await terminal.waitFor('sent through the terminal (osc777)');
  expect(terminal.raw()).toContain(';PRACTICE Talos homelab: this is a test notification\x07');
  expect(readWindowTitle(terminal.raw())).toContain(' · PRACTICE homelab');
  await quit(terminal);
});
