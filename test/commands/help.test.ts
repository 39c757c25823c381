import { expect, it } from 'vitest';
import { allCommands, readArguments } from '../../source/commands/all.ts';
import { getOwnOptions, withSubcommands } from '../../source/commands/command.ts';
import { examplesByHelpPage } from '../../source/commands/examples.ts';
import { formatAllHelp, formatHelp } from '../../source/commands/help.ts';
import type { LogsRequest } from '../../source/commands/logs/command.ts';
import { parseLogsQuery } from '../../source/commands/logs/query.ts';
import { sharedOptions } from '../../source/commands/options.ts';
import { parseFault } from '../../source/simulator/practice/practice.ts';

const pages = allCommands.flatMap(withSubcommands);
const helpFor = (...words: readonly string[]): string => formatHelp(readArguments([...words, '--help']).page);

/** The arguments that a shell would pass to talos-tui. */
function argumentsOf(line: string): readonly string[] {
  const [, words = ''] = /talos-tui([^|>)]*)/.exec(line.replace(/"\$\(age-keygen.*\)"/, 'age1key')) ?? [];
  return words.split(' ').filter((word) => word !== '');
}

it.each([null, ...pages].map((page) => [page?.name ?? 'view', page] as const))(
  'the help for %s has two or three valid examples',
  (name, page) => {
    const own = examplesByHelpPage[name] ?? [];
    expect([2, 3]).toContain(own.length);
    for (const [, line] of own) {
      expect(page ? formatHelp(page) : formatAllHelp()).toContain(`$ ${line}\n`);
      const read = readArguments(argumentsOf(line));
      expect(read.page).toBe(page);
      // These are checked only when the command runs.
      read.program.faults.forEach(parseFault);
      if (name === 'logs') parseLogsQuery(read.request as LogsRequest, Date.now());
    }
  },
);

it('leads with the three jobs, and fits 24 rows together with the next prompt', () => {
  const help = formatHelp(null);
  expect(help).toMatch(/^[^\n]*\n\nWatch\n.*live view.*logs.*\nUpgrade\n.*upgrade-k8s.*\nSet up a cluster\n.*deploy/s);
  expect(help.split('\n').length).toBeLessThanOrEqual(24);
});

it('names every command on the first page, but those that inspect a node', () => {
  for (const { name } of allCommands.filter(({ group }) => group !== 'machine'))
    expect(formatHelp(null)).toMatch(new RegExp(` ${name}[ ,]`));
});

it.each(['help all', '--help all'])('%s asks for the whole help', (line) => {
  expect(readArguments(line.split(' ')).infoRequest).toBe('all help');
});

it('lists every command and option, in at most 80 columns', () => {
  const whole = formatAllHelp();
  for (const name of Object.keys(sharedOptions)) expect(whole).toContain(`--${name}`);
  for (const page of pages) {
    expect(whole).toMatch(new RegExp(`(\\n  (talos-tui )?|, )${page.name}[ ,\\n]`));
    for (const name of Object.keys(getOwnOptions(page))) expect(formatHelp(page)).toContain(`--${name}`);
  }
  const lines = [whole, ...[null, ...pages].map(formatHelp)].flatMap((help) => help.split('\n'));
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

it('has a page for each subcommand, with only its own options', () => {
  const options = (help: string) => help.match(/(?<=^ {6})--[\w-]+/gm);
  expect(options(helpFor('etcd', 'snapshot'))).toEqual(['--keep', '--age-recipient']);
  expect(options(helpFor('etcd', 'restore', 'etcd.db'))).toEqual(['--age-identity', '--dry-run', '--override']);
  expect(options(helpFor('etcd'))).toBeNull();
  expect(helpFor('backup')).toBe(helpFor('etcd', 'snapshot'));
  expect(helpFor('restore')).toBe(helpFor('etcd', 'restore'));
});
