import { execFileSync, spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { quoteForShell } from '../../../source/domain/base/shell-quote.ts';
import { cases } from '../../helpers/property-seed.ts';

it.each([
  [['talosctl', 'upgrade', '--drain=false'], 'talosctl upgrade --drain=false'],
  [['talosctl', '-e', '10.0.0.1,10.0.0.2', 'fd00::1'], 'talosctl -e 10.0.0.1,10.0.0.2 fd00::1'],
  [['a b', ''], "'a b' ''"],
  [["it's"], "'it'\\''s'"],
  [['a\\.b'], "'a\\.b'"],
  [['a\\\\b'], "'a'\\\\'\\b'"],
  [['a\\'], "'a'\\\\''"],
  [["a\\'b"], "'a'\\\\''\\''b'"],
  [['~/bin', '$HOME', '`id`', '*', '!1', '%1', '#'], "'~/bin' '$HOME' '`id`' '*' '!1' '%1' '#'"],
  [['A=b', 'A=b'], "'A=b' A=b"],
  [['if', 'if'], "'if' if"],
])('quotes %j for the shell', (words, shown) => {
  expect(quoteForShell(words)).toBe(shown);
});

it.for(['sh', 'bash', 'zsh', 'fish'])('quoted arguments survive a round trip through %s', async (shell, { skip }) => {
  skip(spawnSync(shell, ['-c', 'true']).error !== undefined, `${shell} is not installed`);
  const hostile = fc.string({
    unit: fc.constantFrom(...'ab\'"\\ $`!*?[]{}()<>|&;#~=%\n\té節'),
    maxLength: 8,
  });
  const any = fc.string({ unit: 'grapheme', maxLength: 8 }).map((word) => word.replaceAll('\0', ''));
  const words = await fc.sample(fc.oneof(hostile, any), { numRuns: cases(1000) });
  const read = execFileSync(shell, ['-c', `printf '%s\\0' ${quoteForShell(['', ...words])}`]).toString();
  expect(read.split('\0').slice(0, -1)).toEqual(['', ...words]);
});

it('quotes the first word so that a shell keyword or assignment runs as a command name', () => {
  const names = ['if', 'while', 'done', 'A=b', 'in', '{', '!'];
  for (const name of names) {
    const found = execFileSync('/bin/sh', ['-c', `${quoteForShell([name])} 2>/dev/null; printf %s $?`]);
    expect([name, found.toString()]).toEqual([name, '127']);
  }
});
