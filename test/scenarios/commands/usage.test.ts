import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import packageJson from '../../../package.json' with { type: 'json' };
import { formatHelp } from '../../../source/commands/help.ts';
import { runProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { installReplay, putTalosconfig } from '../../helpers/talosctl-programs.ts';

const nothingPrinted = { exitCode: 64, signal: null, stdout: '' };

describe('wrong usage', () => {
  it.each([
    [['--frob'], 'unknown option --frob'],
    [['--talosconfg', 'x'], 'unknown option --talosconfg: did you mean --talosconfig?'],
    [['--json=yes'], '--json does not take a value'],
    [['--talosconfig'], '--talosconfig needs a value'],
    [['frobnicate'], 'unknown command "frobnicate"'],
    [['trust', 'everybody'], 'trust does not take "everybody"'],
    [['\x1b]0;owned\x07frob'], 'unknown command "frob"'],
    [['--fault', 'node-down'], '--fault works only with --demo'],
  ])('%j prints a one-line error and a hint', async (args, message) => {
    const { stderr, ...rest } = await runProgram(openSandbox(), args);
    expect(rest).toEqual(nothingPrinted);
    expect(stderr).toMatch(/^talos-tui: [^\x00-\x09\x0b-\x1f]+\n→ see talos-tui (trust )?--help\n$/);
    expect(stderr).toContain(message);
  });

  it.each([
    [['--fault', 'frob'], 'unknown fault "frob"', 'known faults: node-down, '],
    [['--fault', 'node-down:nobody'], 'the practice cluster has no node "nobody"', 'it has ryzen, intel, m1mac'],
    [['--fault', 'certificate-expired:ryzen'], 'certificate-expired breaks the whole cluster', 'it takes no node'],
  ])('--demo %j prints an error with the valid choices', async (args, message, remedy) => {
    const { stderr, ...rest } = await runProgram(openSandbox(), ['--demo', ...args]);
    expect(rest).toEqual(nothingPrinted);
    expect(stderr).toContain(`talos-tui: ${message}`);
    expect(stderr).toContain(remedy);
    expect(stderr).not.toContain('    at ');
  });

  it('--demo leaves no folder behind', async () => {
    const sandbox = openSandbox();
    const { exitCode, stderr } = await runProgram(sandbox, ['--demo', '--nodes', 'no address']);
    expect(exitCode).toBe(64);
    expect(stderr).toContain('--nodes: "no address" is not an address');
    expect(readdirSync(sandbox.temporary)).toEqual([]);
  });
});

describe('help and version', () => {
  it.each(['--help', '-h'])('%s prints the first page of the help', async (flag) => {
    const ended = await runProgram(openSandbox(), [flag]);
    expect(ended).toEqual({ exitCode: 0, signal: null, stdout: formatHelp(null), stderr: '' });
  });

  it.each(['--version', '-v'])('%s prints the version of the package', async (flag) => {
    const ended = await runProgram(openSandbox(), [flag]);
    expect(ended).toEqual({ exitCode: 0, signal: null, stdout: `${packageJson.version}\n`, stderr: '' });
  });
});

it('docs prints a manual page that is bundled into the program', async () => {
  const { stdout, exitCode } = await runProgram(openSandbox(), ['docs', 'keys']);
  expect({ stdout, exitCode }).toEqual({ stdout: readFileSync('docs/keys.md', 'utf8'), exitCode: 0 });
});

describe('invalid configuration', () => {
  it('reports the file, key path, value and fix for every mistake in config.json', async () => {
    const sandbox = openSandbox();
    const file = sandbox.put('work/mine.json', {
      poll: { etcd: 0 },
      node: ['a'],
      talosctl: { perMinor: { x: 'y' } },
    });
    const { stderr, ...rest } = await runProgram(sandbox, ['--config', 'mine.json']);
    expect(rest).toEqual(nothingPrinted);
    expect(stderr).toContain(`talos-tui: The configuration file ${file} has mistakes:\n`);
    expect(stderr).toContain('poll.etcd: found 0, must be a number from 1 to 86400\n');
    expect(stderr).toContain('node: unknown key, did you mean `nodes`?\n');
    expect(stderr).toMatch(/^talosctl\.perMinor\.x: the key must be .+$/m);
    expect(stderr).toContain('→ Fix it. `talos-tui docs configuration` lists every key');
  });

  it('reports the line and column of a JSON syntax error', async () => {
    const sandbox = openSandbox();
    sandbox.put('config/talos-tui/config.json', '{\n  "readOnly": yes\n}\n');
    const { stderr, ...rest } = await runProgram(sandbox, []);
    expect(rest).toEqual(nothingPrinted);
    expect(stderr).toMatch(/\/config\/talos-tui\/config\.json is not valid JSON:\nline 2, column \d+: .+\n→ Fix it/);
  });

  it.each([
    [['--config', 'nowhere.json'], {}, 'nowhere.json, named by --config, does not exist.'],
    [[], { TALOS_TUI_CONFIG: 'nowhere.json' }, 'nowhere.json, named by TALOS_TUI_CONFIG, does not exist.'],
    [['--talosconfig', 'nowhere'], {}, 'nowhere, named by --talosconfig, does not exist.'],
    [[], { TALOSCONFIG: 'nowhere' }, 'nowhere, named by TALOSCONFIG, does not exist.'],
  ])('reports a specified file that does not exist: %j %j', async (args, environment, message) => {
    const { stderr, ...rest } = await runProgram(openSandbox(), args, environment);
    expect(rest).toEqual(nothingPrinted);
    expect(stderr).toContain(message);
    expect(stderr).toMatch(/\n→ Fix /);
  });

  it('reports a context that is not in the talosconfig', async () => {
    const sandbox = openSandbox();
    installReplay(sandbox, 'v1.13.3/healthy');
    putTalosconfig(sandbox);
    const { stderr, ...rest } = await runProgram(sandbox, ['--json', '--context', 'homelap']);
    expect(rest).toEqual(nothingPrinted);
    expect(stderr).toContain('homelap');
    expect(stderr).toContain('homelab');
  });
});
