import { readdirSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { eventually, isRunning } from '../helpers/computer.ts';
import { expectNoTalosctl, openHangingView, sizeWithLog } from '../helpers/hanging-view.ts';
import { closeLabs } from '../helpers/lab.ts';
import { whenLogShown } from '../helpers/live-view.ts';
import { childrenOf, openProgram, programPath } from '../helpers/program.ts';
import { openTerminal } from '../helpers/pty.ts';
import { openSandbox } from '../helpers/sandbox.ts';
import { expectRestored, waitForScreen } from '../helpers/terminal-state.ts';

afterEach(closeLabs);

describe('no talosctl is left, not even one that ignores SIGTERM,', () => {
  it('after SIGTERM, which also restores the terminal', async () => {
    const { lab, terminal } = await openHangingView();
    terminal.kill('SIGTERM');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 143, signal: 0 });
    expectRestored(terminal);
    expect(terminal.text()).toBe('');
    await expectNoTalosctl(lab);
  });

  it('after kill -9', async () => {
    // Under a shell, because a terminal whose first process is killed hangs up on the others.
    const { lab, terminal } = await openHangingView(({ sandbox }) =>
      openTerminal({
        command: '/bin/sh',
        args: ['-c', '"$@"; echo "exit code $?"; read _', 'sh', process.execPath, programPath],
        cwd: sandbox.workingDirectory,
        environment: sandbox.environment,
        ...sizeWithLog,
      }),
    );
    for (const pid of childrenOf(terminal.pid)) process.kill(pid, 'SIGKILL');
    await terminal.waitFor('exit code 137');
    await expectNoTalosctl(lab);
  });
});

it('a closed terminal leaves no process and no folder of a practice cluster', async () => {
  const sandbox = openSandbox();
  const terminal = openProgram(sandbox, ['--demo', '--fault', 'hang:m1mac'], sizeWithLog);
  await waitForScreen(terminal, /ryzen .*● healthy[\s\S]*intel .*● healthy/);
  await whenLogShown(terminal, 'ryzen · kubelet log · following');
  const children = childrenOf(terminal.pid);
  expect(children.length).toBeGreaterThan(0);
  expect(readdirSync(sandbox.temporary)).toHaveLength(1);
  terminal.hangUp();
  expect(await terminal.waitForExit()).toEqual({ exitCode: 129, signal: 0 });
  await eventually(() => expect([children.filter(isRunning), readdirSync(sandbox.temporary)]).toEqual([[], []]));
});
