import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import pLimit from 'p-limit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildTalosctlArguments, isLocalCommand } from '../../source/talosctl/commands.ts';
import { removeSandboxes } from '../helpers/sandbox.ts';
import {
  flagsWithoutExample,
  listNodeCommands,
  localCommands,
  maintenanceCommands,
} from './helpers/command-examples.ts';
import { lacksTalosctl } from './helpers/programs.ts';
import { openTalosctl } from './helpers/talosctl.ts';
import { findWrittenCommands, readWrittenCommands } from './helpers/written-commands.ts';

const closedPort = '127.0.0.1:1';
/** talosctl dials only after it has accepted its arguments. */
const dialedPattern = /dial tcp 127\.0\.0\.1:1: connect: connection refused|unavailable, retrying/;

const toNode = (command: readonly string[]): readonly string[] =>
  buildTalosctlArguments(
    command,
    { endpoint: closedPort, nodes: ['127.0.0.1'] },
    { talosconfig: 'talosconfig', context: 'lab' },
  );

function prepare() {
  const { sandbox, tools, print } = openTalosctl();
  print('gen', 'secrets');
  print('gen', 'config', '--with-secrets', 'secrets.yaml', 'lab', `https://${closedPort}`);
  sandbox.put('work/patch.yaml', { machine: { sysctls: { 'vm.swappiness': '10' } } });
  writeFileSync(
    join(sandbox.workingDirectory, 'old.snapshot'),
    gunzipSync(readFileSync('test/fixtures/etcd/snapshot.db.gz')),
  );
  const version = /v\d+\.\d+\.\d+/.exec(print('version', '--client'))?.[0];
  if (!version) throw new Error('talosctl prints no version');
  const names = print('__complete', '').match(/^[a-z][\w-]*/gm) ?? [];
  const written = readWrittenCommands(names);
  const whole = written.commands.filter(({ isWhole }) => isWhole).map(({ words }) => words);
  const lines = [
    ...[...whole.filter((words) => !isLocalCommand(words)), ...listNodeCommands(version)].map(toNode),
    ...maintenanceCommands.map((words) => [...words, '-n', closedPort]),
  ];
  const local = [...whole.filter(isLocalCommand).map(toNode), ...localCommands];

  /** Returns what talosctl has printed instead of dialing, or null. Some commands would retry for half an hour. */
  async function findRefusal(words: readonly string[]): Promise<string | null> {
    const { file, environment: env } = tools.talosctl;
    const cwd = sandbox.workingDirectory;
    const input = openSync(join(cwd, 'controlplane.yaml'), 'r');
    const child = spawn(file, words, {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'pipe', input],
      timeout: 60_000,
      killSignal: 'SIGKILL',
    });
    closeSync(input);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (chunk) => {
        output += chunk;
        if (dialedPattern.test(output)) child.kill('SIGKILL');
      });
    }
    await once(child, 'close');
    return dialedPattern.test(output) ? null : `${words.join(' ')}: ${output}`;
  }

  const hasExample = (words: readonly string[]): boolean =>
    [...lines, ...local].some((line) =>
      words.every(
        (word) => flagsWithoutExample.includes(word) || line.some((one) => one === word || one.startsWith(`${word}=`)),
      ),
    );
  return { print, names, written, lines, local, findRefusal, hasExample };
}

describe.skipIf(lacksTalosctl)('the real talosctl', () => {
  let lab: ReturnType<typeof prepare>;
  beforeAll(() => {
    lab = prepare();
  });
  afterAll(removeSandboxes);

  it('accepts every command for a node', async () => {
    const distinct = new Map(lab.lines.map((words) => [words.join(' '), words]));
    expect((await pLimit(4).map(distinct.values(), lab.findRefusal)).filter(Boolean)).toEqual([]);
  });

  it('runs every local command', () => {
    for (const words of lab.local) expect(lab.print(...words), words.join(' ')).not.toBe('');
  });

  it.each([
    ['reboot --no-such-flag', 'unknown flag'],
    ['reboot --mode gently', 'invalid'],
    ['etcd snapshot', 'accepts 1 arg'],
    ['etcd defragment', 'Usage:'],
  ])('refuses %s', async (line, reason) => {
    expect(await lab.findRefusal(toNode(line.split(' ')))).toContain(reason);
  });

  it('is given every command and flag in the source', () => {
    const { commands, flags } = lab.written;
    expect(commands.length).toBeGreaterThan(80);
    const all = [...commands.map(({ words }) => words), ...flags.map((flag) => [flag])];
    expect(
      all.filter((words) => !lab.hasExample(words)),
      'add these to command-examples.ts',
    ).toEqual([]);
  });

  it.each([
    ["run({ command: ['meta', 'delete', key] })", [false]],
    ["const words = ['usage', path, ...(isAll ? ['--all'] : [])];", [false]],
    ["const words = ['usage', '-d', depth, path];", [true]],
    ["const services = ['etcd', 'kubelet'];", []],
  ])('has an example for %s: %j', (source, expected) => {
    expect(findWrittenCommands(source, lab.names).map(({ words }) => lab.hasExample(words))).toEqual(expected);
  });
});
