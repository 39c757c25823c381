import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { closeLabs, openLab } from '../../helpers/lab.ts';
import { whenHealthy } from '../../helpers/live-view.ts';
import { childrenOf, programPath } from '../../helpers/program.ts';
import { closeAllTerminals, openTerminal, type Terminal } from '../../helpers/pty.ts';
import { waitForStatus } from '../../helpers/status.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'talos-tui-test-'));
});
afterAll(async () => {
  await closeAllTerminals();
  await closeLabs();
  await rm(folder, { recursive: true });
});

/** Shows a line that was typed, and its length, because a terminal shows nothing of an answer. */
const readTyped = (who: string) => `IFS= read -r line; echo "${who} got \${#line}: $line"; read _`;

/** Starts the program in its arguments. */
const shell = `set -m; "$@"; ${readTyped('the shell')}`;

/** Longer than an answer takes. */
const delayMs = 400;
const untilAnswered = () => new Promise((resolve) => setTimeout(resolve, 4 * delayMs));

async function expectOnlyTyped(terminal: Terminal, who: string): Promise<void> {
  await untilAnswered();
  terminal.write('ls\r');
  await terminal.waitFor(`${who} got`);
  expect(terminal.text()).toContain(`${who} got 2: ls`);
  // Nor was it echoed.
  expect(terminal.text()).not.toContain('^[');
}

const ways: readonly [string, (terminal: Terminal, pid: number) => void][] = [
  ['q', (terminal) => terminal.write('q')],
  // The release of the button comes later than the mouse is turned off.
  ['q and a click', (terminal) => terminal.write('q\x1b[<0;5;5M\x1b[<0;5;5m')],
  ['Ctrl+Z', (terminal) => terminal.write('\x1a')],
  ['SIGTERM', (_, pid) => process.kill(pid, 'SIGTERM')],
  ['a crash while drawing', (terminal) => terminal.write('R')],
  ['an uncaught error', (terminal) => terminal.write('T')],
];

it.concurrent.each(ways)('late terminal replies do not leak into the shell after %s', async (name, leave) => {
  const statusFile = join(folder, `${name}.json`);
  const program = [process.execPath, 'test/fixtures/terminal/ink-program.ts', statusFile];
  const terminal = openTerminal({
    command: '/bin/sh',
    args: ['-c', shell, 'sh', ...program],
    columns: 100,
    delayMs,
  });
  await terminal.waitFor('ready');
  terminal.write('x');
  await terminal.waitFor('seen: x.');
  leave(terminal, (await waitForStatus<{ pid: number }>(statusFile, () => true)).pid);
  await terminal.waitFor(() => !terminal.isAlternateScreen());
  await expectOnlyTyped(terminal, 'the shell');
});

it('the full program keeps late terminal replies out of the pager and shell, with the mouse on', async () => {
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
    args: ['-c', shell, 'sh', process.execPath, programPath],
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
