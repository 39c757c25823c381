import { describe, expect, it } from 'vitest';
import { type Lab, openLab } from '../../helpers/lab.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { expectRestored } from '../../helpers/terminal-state.ts';

const size = { columns: 120, rows: 30 };
/** It has the names of the last time, and looks at first as if it came from the table. */
const firstPicture = /homelab .*nodes \?\/3.*\n ○ (?:connecting|loading)\n +NODE .*UP\n +ryzen /;

/** A start that is noted for the next one. */
async function startOnce(lab: Lab): Promise<void> {
  const terminal = lab.view(size);
  await terminal.waitFor(/ryzen .*● healthy/);
  terminal.write('q');
  await terminal.waitForExit();
}

async function startAgain(lab: Lab): Promise<Terminal> {
  const terminal = lab.view(size);
  await terminal.waitFor(firstPicture);
  return terminal;
}

describe('the second start', () => {
  it('shows the nodes first, then their status, then switches to the live view', async () => {
    const lab = openLab();
    await startOnce(lab);
    const callsBefore = lab.talosctl.calls().length;
    const terminal = await startAgain(lab);
    await terminal.waitFor(/ryzen .*● healthy/);
    // The first talosctl is not asked twice.
    const asked = lab.talosctl.calls().slice(callsBefore);
    const first = asked.findIndex((call) => call.startsWith('get machinestatus'));
    expect(first).toBe(0);
    expect(asked.slice(1, 3).filter((call) => call.startsWith('get machinestatus'))).toEqual([]);
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    expectRestored(terminal);
  });

  it.each([
    ['SIGTERM', 143],
    ['SIGINT', 130],
  ] as const)('restores the terminal if %s arrives before the UI has loaded', async (signal, exitCode) => {
    const lab = openLab();
    await startOnce(lab);
    const terminal = await startAgain(lab);
    terminal.kill(signal);
    expect((await terminal.waitForExit()).exitCode).toBe(exitCode);
    expectRestored(terminal);
    expect(terminal.text()).toBe('');
  });
});
