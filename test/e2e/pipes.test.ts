import { afterAll, expect, it } from 'vitest';
import { isRunning } from '../helpers/computer.ts';
import { closeLabs, openLab } from '../helpers/lab.ts';
import { programPath } from '../helpers/program.ts';
import { openTerminal } from '../helpers/pty.ts';

afterAll(closeLabs);

it('prints plain text when a shell redirects it, ends quietly under head, and reports a full disk', async () => {
  const { sandbox, talosctl } = openLab();
  async function run(script: string): Promise<string> {
    const terminal = openTerminal({
      command: '/bin/sh',
      args: ['-c', script, 'sh', process.execPath, programPath],
      cwd: sandbox.workingDirectory,
      environment: { ...sandbox.environment, PATH: `${sandbox.binaries}:/usr/bin:/bin` },
      columns: 200,
      rows: 50,
    });
    await terminal.waitForExit();
    expect(terminal.raw()).not.toContain('\x1b');
    return terminal.text();
  }
  const header = 'homelab · 3 nodes · .*○ unknown';
  for (const redirection of ['</dev/null', '| cat'])
    expect(await run(`"$@" ${redirection}`)).toMatch(new RegExp(`^${header}\\n\\nNODE `));
  expect(await run('"$@" --once | head -n 1; echo done')).toMatch(new RegExp(`^${header}\\ndone$`));
  expect(await run('"$@" logs ryzen intel -s kubelet | head -n 1; echo done')).toMatch(/^\w+ kubelet: .*\ndone$/s);
  expect(await run('"$@" logs -s kubelet >/dev/full; echo "exit $?"')).toMatch(
    /talos-tui: the output could not be written: the disk is full\nexit 74$/,
  );
  expect(talosctl.pids().filter(isRunning)).toEqual([]);
});
