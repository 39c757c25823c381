import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import process from 'node:process';
import { afterAll, expect, it } from 'vitest';
import { closeLabs, type Lab, openLab } from '../helpers/lab.ts';
import { lookAround } from '../helpers/look-around.ts';
import { programPath } from '../helpers/program.ts';
import { openTerminal, type Terminal } from '../helpers/pty.ts';

afterAll(closeLabs);

const size = { columns: 110, rows: 30 };

/** The program `name` of this machine; null where it is not installed. */
function find(name: string): string | null {
  try {
    return execFileSync('/bin/sh', ['-c', 'command -v "$0"', name], { encoding: 'utf8' }).trim();
  } catch {
    return null;
  }
}

const tmux = find('tmux');
const gnuScreen = find('screen');

function openIn(lab: Lab, command: string, args: readonly string[]): Terminal {
  const { environment, temporary, workingDirectory } = lab.sandbox;
  return openTerminal({
    command,
    args: [...args, process.execPath, programPath],
    environment: {
      ...environment,
      TMUX_TMPDIR: temporary,
      SCREENDIR: temporary,
      LANG: 'C.UTF-8',
      LC_ALL: 'C.UTF-8',
      SHELL: '/bin/sh',
    },
    cwd: workingDirectory,
    ...size,
  });
}

it.runIf(tmux)('renders correctly in tmux, and copies through it even if TERM=screen is the only hint', async () => {
  const lab = openLab();
  // Its server goes with the terminal, however the test ends.
  const lines = ['set -g status off', 'set -g destroy-unattached on', 'set -g set-clipboard on'];
  const settings = lab.sandbox.put('tmux.conf', lines.join('\n'));
  const asOverSsh = ['/usr/bin/env', '-u', 'TMUX', 'TERM=screen-256color'];
  const terminal = openIn(lab, tmux ?? '', ['-f', settings, 'new-session', ...asOverSsh]);
  await lookAround(terminal);
  terminal.write('y');
  await terminal.waitFor('to tmux');
  await terminal.waitFor(() => terminal.raw().includes('\x1b]52;'));
  terminal.write('q');
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
});

it.runIf(gnuScreen)('renders correctly in GNU screen', async () => {
  const lab = openLab();
  const settings = lab.sandbox.put('screenrc', 'startup_message off\nautodetach off\n');
  chmodSync(lab.sandbox.temporary, 0o700);
  const terminal = openIn(lab, gnuScreen ?? '', ['-U', '-c', settings]);
  await lookAround(terminal);
  terminal.write('q');
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
});
