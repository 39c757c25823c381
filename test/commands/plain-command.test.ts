import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { allCommands } from '../../source/commands/all.ts';

const launcher = resolve('bin/plain-command.cjs');
const findPlainCommand: (args: readonly string[], hasTerminal: boolean) => string | null = createRequire(
  import.meta.url,
)(launcher).findPlainCommand;

describe('on a terminal', () => {
  const find = (line: string) => findPlainCommand(line.split(' ').filter(Boolean), true);

  it.each([
    '',
    'demo',
    '--demo fleet',
    '--context disks',
    '-n ryzen --read-only',
    '--read-only upgrade ryzen',
    ...allCommands.filter(({ draws }) => draws).map(({ name }) => name),
  ])('"%s" may open a screen', (line) => {
    expect(find(line)).toBeNull();
  });

  it.each([
    ['disks ryzen', 'disks'],
    ['--context prod disks', 'disks'],
    ['--demo=fleet --json services', 'services'],
    ['upgrade --dry-run', 'upgrade'],
    ['--once', 'other'],
    ['../../file', 'other'],
    ['deploy --help', 'help'],
  ])('"%s" keeps its code as %s', (line, name) => {
    expect(find(line)).toBe(name);
  });
});

describe('the compiled code', () => {
  function openLab() {
    const folder = mkdtempSync(join(tmpdir(), 'talos-tui-code-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const script = join(folder, 'commands.js');
    const write = (word: string) =>
      writeFileSync(script, `(function () { console.log('${word}'); process.exitCode = process.argv[1]; })`);
    write('one');
    const code = `require(${JSON.stringify(launcher)}).runPlainCommand('disks', ${JSON.stringify(script)})`;
    const env = { XDG_CACHE_HOME: folder };
    const run = (exitCode = 0) => String(spawnSync(process.execPath, ['-e', code, `${exitCode}`], { env }).stdout);
    return { folder, write, run, file: join(folder, 'talos-tui/compiled/by-command/disks') };
  }

  it('is saved once, and again only if the first run had read nothing', () => {
    const { run, file } = openLab();
    run(2);
    const provisional = statSync(file).ino;
    run();
    const { ino, mtimeMs } = statSync(file);
    expect(ino).not.toBe(provisional);
    expect(run()).toBe('one\n');
    expect(statSync(file)).toMatchObject({ ino, mtimeMs });
  });

  it('is not used for another build of the same length', () => {
    const { run, write } = openLab();
    run();
    write('two');
    expect(run()).toBe('two\n');
  });

  it('is not used if it is damaged', () => {
    const { run, file } = openLab();
    run();
    writeFileSync(file, readFileSync(file, 'latin1').replace('one', 'bad'), 'latin1');
    expect(run()).toBe('one\n');
  });

  it('is not saved for an unknown command', () => {
    const { run, folder } = openLab();
    run(64);
    expect(readdirSync(folder)).toEqual(['commands.js']);
  });
});
