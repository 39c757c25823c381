import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, it, vi } from 'vitest';
import { answerPlainly } from '../helpers/answer-plainly.ts';
import { closeLabs, type Lab, openServedLab } from '../helpers/lab.ts';
import { quit } from '../helpers/live-view.ts';
import type { Terminal } from '../helpers/pty.ts';
import { closeRunPractices, openRunPractice } from '../helpers/run-practice.ts';

// Concurrent: each waits for its notification most of the time.
afterAll(closeLabs);
afterAll(closeRunPractices);

const patience = { timeoutMs: 120_000 };

/** A command that adds the text to a file as a line. */
const appendTo = (file: string): readonly string[] => [
  process.execPath,
  '-e',
  'require("node:fs").appendFileSync(process.argv[1], process.argv[2] + "\\n")',
  file,
  '{text}',
];

/** The live view of a healthy cluster, in which a node then goes down. */
async function loseNode(lab: Lab, notify: unknown): Promise<Terminal> {
  lab.sandbox.configure({
    poll: { machineStatus: 1, services: 1, kubernetes: 2, etcd: 2 },
    talosconfig: lab.practice.talosconfigPath,
    talosctl: { path: lab.talosctl.path },
    notify,
  });
  const terminal = lab.view();
  await terminal.waitFor(/etcd 3\/3, can lose 1 +● healthy/);
  lab.fault('node-down:m1mac');
  return terminal;
}

it.concurrent('a node going down triggers one terminal notification and one notify.command call', async ({
  expect,
}) => {
  const lab = openServedLab();
  const file = join(lab.sandbox.temporary, 'told');
  const terminal = await loseNode(lab, { bell: true, desktop: 'osc9', command: appendTo(file) });
  // In one line, unless etcd is read much later than the node.
  const reported = (): readonly string[] =>
    existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  const news = ['unhealthy: m1mac (not responding)', 'degraded: etcd ('];
  const isTold = () => expect(news.every((one) => reported().join('\n').includes(one))).toBe(true);
  await vi.waitFor(isTold, { timeout: 120_000, interval: 200 });
  const count = (text: string, part: string): number => text.split(part).length - 1;
  for (const one of news) expect(count(reported().join('\n'), one)).toBe(1);
  for (const line of reported()) {
    expect(line).toMatch(/^Talos homelab: /);
    await terminal.waitFor((one) => count(one.raw(), `\x1b]9;${line}\x07\x07`) === 1);
  }
  await quit(terminal);
});

it.concurrent('a notify.command failure is shown when the user returns', async () => {
  const terminal = await loseNode(openServedLab(), { bell: true, command: ['no-such-program'] });
  await terminal.waitFor((one) => one.raw().includes('\x07'), patience);
  terminal.write('j');
  await terminal.waitFor(/notify\.command failed: no-such-program cannot be started: ENOENT/);
  await quit(terminal);
});

it.concurrent('an unanswered apply prompt triggers a notification', async () => {
  const lab = await openRunPractice({ pace: 0.02, config: { notify: { desktop: 'osc9' } } });
  const folder = join(lab.sandbox.workingDirectory, 'talos');
  cpSync(join(lab.practice.directory, 'configuration'), folder, { recursive: true });
  const terminal = lab.open(['apply', 'm1mac']);
  await answerPlainly(terminal, /Type "start"/, 'start', /Type m1mac to apply its new configuration/);
  const reported = 'Talos homelab: configuration change of m1mac waits for your confirmation';
  await terminal.waitFor((one) => one.raw().includes(`\x1b]9;${reported}\x07`), patience);
});
