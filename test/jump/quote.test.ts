import { execFileSync, spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quoteRemoteCommand, quoteRemoteWord } from '../../source/domain/base/shell-quote.ts';

const shells = ['sh', 'bash', 'zsh', 'fish', 'csh'];
const isThere = (shell: string): boolean => spawnSync(shell, ['-c', 'exit 0']).status === 0;

/** What shells make something of, alone and beside each other. */
const hostile = [
  ...["'", '"', '\\', '`', '$HOME', '$(id)', '*', '?', '~', '!', '#', ';', '&', '|', '<', '>', '(', ')'],
  ...['{a,b}', '[x]', '^', '%', '=', '-n', '\n', '\t', ' ', '', '\u0001', 'é', '漢字', '\u001b[31m', '\r'],
];
/** @param shell - csh has no way to write a line end that others read alike */
const wordFor = (shell: string) =>
  fc
    .array(fc.constantFrom(...hostile.filter((one) => shell !== 'csh' || one !== '\n'), 'a'), {
      maxLength: 6,
    })
    .map((pieces) => pieces.join(''));

/** The words as a program gets them. */
function readBack(shell: string, words: readonly string[]): unknown {
  const print = 'process.stdout.write(JSON.stringify(process.argv.slice(1)))';
  const line = quoteRemoteCommand([process.execPath, '-e', print, '--', ...words]);
  return JSON.parse(execFileSync(shell, ['-c', line], { encoding: 'utf8' }));
}

describe.each(shells)('quoting for %s', (shell) => {
  it.skipIf(!isThere(shell))(
    `round-trips every hostile argument${isThere(shell) ? '' : ': it is not installed'}`,
    async () => {
      await fc.assert(
        fc.property(fc.array(wordFor(shell), { minLength: 100, maxLength: 500 }), (words) => {
          expect(readBack(shell, words)).toEqual(words);
        }),
        { numRuns: 3 },
      );
    },
  );
});

it.skipIf(!isThere('zsh'))('zsh does not expand an argument like =ls to a program path', () => {
  expect(readBack('zsh', ['=ls', '%1', '=', 'a=b'])).toEqual(['=ls', '%1', '=', 'a=b']);
});

it('leaves safe arguments unquoted, and rejects NUL bytes', () => {
  expect(quoteRemoteCommand(['talosctl', '-n', '192.168.1.101,fd00::1', 'get', 'members'])).toBe(
    'talosctl -n 192.168.1.101,fd00::1 get members',
  );
  expect(() => quoteRemoteWord('a\0b')).toThrow('NUL');
});
