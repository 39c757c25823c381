import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, it } from 'vitest';
import { delayMs, expectOnlyTyped, shellScript } from '../../helpers/late-replies.ts';
import { closeAllTerminals, openTerminal, type Terminal } from '../../helpers/pty.ts';
import { waitForStatus } from '../../helpers/status.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'talos-tui-test-'));
});
afterAll(async () => {
  await closeAllTerminals();
  await rm(folder, { recursive: true });
});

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
  const program = [process.execPath, 'dist/test/ink-program.js', statusFile];
  const terminal = openTerminal({
    command: '/bin/sh',
    args: ['-c', shellScript, 'sh', ...program],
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
