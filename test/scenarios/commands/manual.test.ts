import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { fieldsByPath, jsonSamples } from '../../../scripts/reference/json.ts';
import { manualCommands } from '../../helpers/manual.ts';
import { runProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

/** Without `--dry-run` or `--yes`, these ask questions. Their own tests answer them in a terminal. */
const asking = ['apply', 'convert', 'deploy', 'reboot', 'replace', 'upgrade', 'upgrade-k8s'];

function runsUnattended(args: readonly string[]): boolean {
  const [command = ''] = args;
  // They need a jump host or secrets of the reader's own, or never exit.
  if (command === 'talosconfig' || args.includes('--jump') || args.includes('-f')) return false;
  const asks = asking.includes(command) || (command === 'extensions' && ['add', 'remove'].includes(args[1] ?? ''));
  return !asks || args.includes('--dry-run') || args.includes('--yes');
}

/** The examples that find something wrong on purpose, and so exit with 1. */
const findsSomething = /^drift|^convert|^(doctor|etcd restore|--demo) .*--fault/;

/** The practice cluster of an example that names none. */
const demoFor = (args: readonly string[]): readonly string[] =>
  args.some((word) => word.startsWith('--demo')) ? [] : [args[0] === 'convert' ? '--demo=1.14' : '--demo'];

const runnable = manualCommands.filter(({ args, isInShellBlock }) => isInShellBlock && runsUnattended(args));

describe('the commands of the manual work on a practice cluster', () => {
  // In the order of the page and in one directory, because an example may use the file of an earlier one.
  it.each([...Map.groupBy(runnable, ({ file }) => file)])('%s', async (_file, commands) => {
    const sandbox = openSandbox();
    for (const { args } of commands) {
      const line = args.join(' ');
      const { exitCode, stdout, stderr } = await runProgram(sandbox, [...args, ...demoFor(args)]);
      const message = `talos-tui ${line}\n${stdout.slice(-1000)}${stderr}`;
      expect(exitCode, message).toBe(findsSomething.test(line) ? 1 : 0);
      // A filter may match no log line.
      if (args[0] !== 'logs') expect(stdout, message).not.toBe('');
    }
  });
});

describe('the manual lists every JSON field (otherwise: npm run docs:json)', () => {
  const sections = readFileSync('docs/json-fields.md', 'utf8').split(/^### /m);
  it.each(Object.entries(jsonSamples))('%s', async (command, rest) => {
    const { stdout } = await runProgram(openSandbox(), `${command} ${rest} --json`.split(' '));
    const listed = sections.find((section) => section.startsWith(`${command}\n`))?.split(/\W+/) ?? [];
    const printed = [...fieldsByPath(JSON.parse(stdout)).values()].flatMap((names) => [...names]);
    expect(printed.filter((name) => !listed.includes(name))).toEqual([]);
  });
});
