import { afterAll, expect, it } from 'vitest';
import { closeLabs, openLab } from '../helpers/lab.ts';
import { childrenOf, programPath } from '../helpers/program.ts';
import { openTerminal } from '../helpers/pty.ts';
import { expectRestored, waitForScreen } from '../helpers/terminal-state.ts';

afterAll(closeLabs);

const headerPattern = /^ homelab .*nodes 3\/3 .*etcd 3\/3$/;

it('Ctrl+Z returns to the shell, fg redraws with the current size and data, and so does SIGCONT', async () => {
  const { sandbox, fault } = openLab();
  // The cursor starts in the middle of a line, as if keys were typed ahead.
  const script =
    'set -m; printf typed; "$@"; stty sane; echo "in the shell"; read _; fg >/dev/null; echo "exit code $?"';
  const terminal = openTerminal({
    command: '/bin/sh',
    args: ['-c', script, 'sh', process.execPath, programPath],
    cwd: sandbox.workingDirectory,
    environment: { ...sandbox.environment, PATH: `${sandbox.binaries}:/usr/bin:/bin` },
    columns: 120,
  });
  await waitForScreen(terminal, /m1mac .*● healthy/);
  await terminal.waitFor(() => headerPattern.test(terminal.screen()[0] ?? ''));

  terminal.write('\x1a');
  await terminal.waitFor('in the shell');
  expectRestored(terminal);
  fault('cordoned:m1mac');
  terminal.resize(100, 16);
  terminal.write('\r');
  await terminal.waitFor(/m1mac .*● cordoned/);
  await terminal.waitFor(() => {
    const screen = terminal.screen();
    return (
      headerPattern.test(screen[0] ?? '') && /^ . ryzen /.test(screen[3] ?? '') && / q quit$/.test(screen[15] ?? '')
    );
  });
  expect(terminal.isAlternateScreen()).toBe(true);
  await terminal.waitFor(() => terminal.takesPaste() && !terminal.cursorVisible());

  const before = terminal.raw().length;
  for (const pid of childrenOf(terminal.pid)) process.kill(pid, 'SIGCONT');
  await terminal.waitFor(() => /homelab[\s\S]*ryzen[\s\S]*m1mac[\s\S]*quit/.test(terminal.raw().slice(before)));
  await terminal.waitFor(() => terminal.takesPaste());
  terminal.write('q');
  await terminal.waitFor('exit code 0');
  expectRestored(terminal);
});
