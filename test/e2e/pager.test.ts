import process from 'node:process';
import { afterAll, expect, it } from 'vitest';
import { closeLabs, openLab } from '../helpers/lab.ts';
import { delayMs, expectOnlyTyped, readTyped, shellScript, untilAnswered } from '../helpers/late-replies.ts';
import { whenHealthy } from '../helpers/live-view.ts';
import { childrenOf, programPath } from '../helpers/program.ts';
import { openTerminal } from '../helpers/pty.ts';

afterAll(closeLabs);

it('keeps late terminal replies out of the pager and shell, with the mouse on', async () => {
  const { sandbox, practice, talosctl } = openLab();
  sandbox.configure({
    talosconfig: practice.talosconfigPath,
    talosctl: { path: talosctl.path },
    mouse: true,
  });
  const pager = sandbox.put(
    'bin/pager',
    `#!/bin/sh
${readTyped('the pager')}
`,
    0o700,
  );
  const terminal = openTerminal({
    command: '/bin/sh',
    args: ['-c', shellScript, 'sh', process.execPath, programPath],
    environment: { ...sandbox.environment, PAGER: pager },
    cwd: sandbox.workingDirectory,
    columns: 150,
    rows: 30,
    delayMs,
  });
  await whenHealthy(terminal);
  terminal.write('l');
  await terminal.waitFor(/log · following/);
  await terminal.waitFor(() => terminal.reportsFocus());
  // The focus report is still on its way when the pager is asked for.
  terminal.write('p');
  terminal.write('\x1b[O');
  await terminal.waitFor(() => !terminal.isAlternateScreen());
  expect(terminal.reportsFocus()).toBe(false);
  await expectOnlyTyped(terminal, 'the pager');
  terminal.write('\r');
  await terminal.waitFor(() => terminal.isAlternateScreen() && terminal.mouse() === 'drag');
  await terminal.waitFor(() => terminal.reportsFocus());
  // The terminal is given back and taken again at once; keys still arrive.
  for (const pid of childrenOf(terminal.pid)) process.kill(pid, 'SIGCONT');
  await untilAnswered();
  terminal.write('\x03');
  await terminal.waitFor(() => !terminal.isAlternateScreen());
  await expectOnlyTyped(terminal, 'the shell');
});
