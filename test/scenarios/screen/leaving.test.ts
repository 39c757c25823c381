import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { computer, eventually, isRunning, pass } from '../../helpers/computer.ts';
import { expectNoTalosctl, openHangingView, sizeWithLog } from '../../helpers/hanging-view.ts';
import { openLab } from '../../helpers/lab.ts';
import { openProgram } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { expectRestored, waitForScreen } from '../../helpers/terminal-state.ts';

const ways: readonly [string, (terminal: Terminal) => void, number][] = [
  ['q', (terminal) => terminal.write('q'), 0],
  ['Ctrl+C', (terminal) => terminal.write('\x03'), 0],
  ['SIGTERM', (terminal) => terminal.kill('SIGTERM'), 143],
];

describe('exiting restores the terminal and leaves no processes', () => {
  it.each(ways)('after %s', async (_name, leave, exitCode) => {
    const { terminal, children } = await openHangingView();
    leave(terminal);
    expect(await terminal.waitForExit()).toEqual({ exitCode, signal: 0 });
    expectRestored(terminal);
    // The shell's screen, with nothing of ours on it.
    expect(terminal.text()).toBe('');
    expect(children.filter(isRunning)).toEqual([]);
  });

  it.each([
    ['the help', '?', '─ keys of this page'],
    ['the filter', '/frob', ' / frob'],
  ])('after Ctrl+C in %s', async (_name, keys, shown) => {
    const lab = openLab();
    const terminal = lab.view();
    await waitForScreen(terminal, /ryzen .*● healthy/);
    terminal.write(keys);
    await terminal.waitFor(shown);
    terminal.write('\x03');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
    expectRestored(terminal);
    await expectNoTalosctl(lab);
  });
});

it('leaves the children of another talos-tui alone', async () => {
  const { lab, children } = await openHangingView();
  expect((await lab.run('logs', '192.168.1.101', '-s', 'etcd')).exitCode).toBe(0);
  expect(children.filter(isRunning)).toEqual(children);
});

describe('the practice cluster is removed', () => {
  const listServers = () => computer.findProcesses((words) => words.at(-1) === 'serve');

  it.each(ways)('after %s', async (_name, leave, exitCode) => {
    const sandbox = openSandbox();
    const terminal = openProgram(sandbox, ['--demo', '--fault', 'hang:m1mac'], sizeWithLog);
    await waitForScreen(terminal, /ryzen .*● healthy[\s\S]*intel .*● healthy/);
    expect([listServers().length, readdirSync(sandbox.temporary).length]).toEqual([1, 1]);
    leave(terminal);
    expect((await terminal.waitForExit()).exitCode).toBe(exitCode);
    await eventually(() => expect([listServers(), readdirSync(sandbox.temporary)]).toEqual([[], []]));
  });

  it('after --once, even if that is interrupted', async () => {
    const sandbox = openSandbox();
    expect((await openProgram(sandbox, ['--demo', '--once']).waitForExit()).exitCode).toBe(0);
    expect(readdirSync(sandbox.temporary)).toEqual([]);
    const interrupted = openProgram(sandbox, ['--demo', '--once', '--fault', 'hang']);
    await pass(2000);
    expect(readdirSync(sandbox.temporary)).toHaveLength(1);
    interrupted.write('\x03');
    expect((await interrupted.waitForExit()).exitCode).toBe(130);
    expect(readdirSync(sandbox.temporary)).toEqual([]);
  });
});
