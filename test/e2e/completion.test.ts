import { existsSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { cleanUp, programPath } from '../helpers/program.ts';
import { openTerminal } from '../helpers/pty.ts';
import { openSandbox } from '../helpers/sandbox.ts';
import { putTalosconfig } from '../helpers/talosctl-programs.ts';

afterAll(cleanUp);

const shells = [
  { shell: 'bash', options: ['--norc', '--noprofile'], start: 'eval "$(talos-tui completion bash)"' },
  {
    shell: 'zsh',
    options: ['-f'],
    start: 'autoload -U compinit; compinit -u; source <(talos-tui completion zsh)',
  },
  { shell: 'fish', options: ['--no-config'], start: 'talos-tui completion fish | source' },
];
const pathOf = (shell: string) =>
  ['/bin', '/usr/bin', '/usr/local/bin'].map((folder) => `${folder}/${shell}`).find(existsSync);

describe.concurrent('shell completion', () => {
  it.each(shells.filter(({ shell }) => pathOf(shell)))('works in $shell', async ({ shell, options, start }) => {
    const sandbox = openSandbox();
    putTalosconfig(sandbox);
    sandbox.put('bin/talos-tui', `#!/bin/sh\nexec '${process.execPath}' '${programPath}' "$@"\n`, 0o755);
    const terminal = openTerminal({
      command: pathOf(shell) ?? '',
      args: options,
      columns: 140,
      cwd: sandbox.workingDirectory,
      environment: { ...sandbox.environment, PATH: `${sandbox.binaries}:/usr/bin:/bin`, PS1: '> ' },
    });
    terminal.write(`${start}; echo is ready | tr a-z A-Z\r`);
    await terminal.waitFor('IS READY');
    // The shell adds a space; then the next word follows.
    terminal.write('talos-tui --context=hom\t');
    await terminal.waitFor('talos-tui --context=homelab');
    terminal.write('lo\t');
    await terminal.waitFor('--context=homelab logs');
    terminal.write('--lev\t');
    await terminal.waitFor('logs --level');
    terminal.write('w\t');
    await terminal.waitFor('--level warn');
    terminal.write('192.168.1.101,192.168.1.103,\t');
    await terminal.waitFor('192.168.1.103,192.168.1.102');
    expect(terminal.hasEnded()).toBe(false);
  });
});
