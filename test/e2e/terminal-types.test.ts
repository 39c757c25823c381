import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import process from 'node:process';
import { afterAll, describe, expect, it } from 'vitest';
import { getTerminalTypeQuery } from '../../source/terminal/multiplexer.ts';
import { backgroundColourQuery } from '../../source/terminal/queries.ts';
import { closeLabs, type Lab, openServedLab } from '../helpers/lab.ts';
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

/** What moves, scrolls and goes away again: after all of it the nodes stand there as before. */
async function lookAround(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/ryzen .*● healthy[\s\S]*intel .*● healthy[\s\S]*m1mac .*● healthy/);
  terminal.write('j');
  await terminal.waitFor(/^ ▸ intel .*● healthy/m);
  terminal.write('?');
  await terminal.waitFor('─ keys of this page');
  terminal.write('a');
  for (const page of ['1–', '2–', '3–', '4–']) {
    await terminal.waitFor(`─ ${page}`);
    terminal.write('j');
  }
  terminal.write('?');
  // Such a terminal shows a frame while it comes.
  await terminal.waitFor(isAsBefore);
}

function isAsBefore(terminal: Terminal): boolean {
  const screen = terminal.screen();
  const rowsOf = (name: string) => screen.filter((line) => new RegExp(`^ [▸ ] ${name} .*● healthy`).test(line));
  return (
    /↵ open .*q quit$/.test(screen.at(-1) ?? '') &&
    !screen.some((line) => line.includes('─ all keys')) &&
    ['ryzen', 'intel', 'm1mac'].every((name) => rowsOf(name).length === 1)
  );
}

describe('inside a terminal multiplexer', () => {
  it.runIf(tmux)('renders correctly in tmux', async () => {
    const lab = openServedLab();
    // Its server goes with the terminal, however the test ends.
    const settings = lab.sandbox.put('tmux.conf', 'set -g status off\nset -g destroy-unattached on\n');
    const terminal = openIn(lab, tmux ?? '', ['-f', settings, 'new-session']);
    await lookAround(terminal);
    terminal.write('q');
    expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
  });

  it.runIf(tmux)('copies through tmux even when TERM=screen is the only hint, as over SSH', async () => {
    const lab = openServedLab();
    const settings = lab.sandbox.put(
      'tmux.conf',
      'set -g status off\nset -g destroy-unattached on\nset -g set-clipboard on\n',
    );
    const terminal = openIn(lab, tmux ?? '', [
      '-f',
      settings,
      'new-session',
      '/usr/bin/env',
      '-u',
      'TMUX',
      'TERM=screen-256color',
    ]);
    await lookAround(terminal);
    terminal.write('y');
    await terminal.waitFor('to tmux');
    await terminal.waitFor(() => terminal.raw().includes('\x1b]52;'));
    // Under tmux the program outlives a killed terminal, and would write its state while the sandbox is removed.
    terminal.write('q');
    expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
  });

  it.runIf(gnuScreen)('renders correctly in GNU screen', async () => {
    const lab = openServedLab();
    const settings = lab.sandbox.put('screenrc', 'startup_message off\nautodetach off\n');
    chmodSync(lab.sandbox.temporary, 0o700);
    const terminal = openIn(lab, gnuScreen ?? '', ['-U', '-c', settings]);
    await lookAround(terminal);
    terminal.write('q');
    expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
  });
});

/** Sequences that a VT100 knows, and modes with a question mark, which it passes over. */
const ofVt100 = /\x1b(?:\[(?:\d*;?\d*H|\d*C|J|K|\d*;?\d*r|5n|[\d;]*m|\?\d+[hl])|[DEM78])/g;

describe.concurrent('terminal type', () => {
  it.concurrent.each(['vt100', 'linux', 'screen-256color'])(
    '%s receives only escape sequences that it supports',
    async (name) => {
      const terminal = openServedLab().view({ environment: { TERM: name }, ...size });
      await lookAround(terminal);
      // GNU screen passes the first query on, and responds to the second.
      const isAsked = name === 'screen-256color';
      const unknown = terminal.raw().replace(ofVt100, '');
      expect(
        unknown.replace(isAsked ? backgroundColourQuery + getTerminalTypeQuery({ TERM: name }) : '', ''),
      ).not.toContain('\x1b');
      expect(/\x1b\[[\d;]+m/.test(terminal.raw())).toBe(name !== 'vt100');
      terminal.write('q');
      expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
    },
  );

  it.concurrent.each(['xterm-kitty', 'xterm-ghostty'])('%s is queried for its capabilities', async (name) => {
    const terminal = openServedLab().view({ environment: { TERM: name }, ...size });
    await lookAround(terminal);
    // Not while the program starts, but with one of the next pictures.
    for (let isNext = true; !terminal.raw().includes('\x1b[?2026$p'); isNext = !isNext) {
      terminal.write(isNext ? 'k' : 'j');
      await terminal.waitFor(isNext ? /^ ▸ ryzen/m : /^ ▸ intel/m);
    }
    terminal.write('q');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
  });
});
