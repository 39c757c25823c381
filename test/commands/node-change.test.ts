import { describe, expect, it } from 'vitest';
import { readArguments } from '../../source/commands/all.ts';
import { AppError } from '../../source/text/errors.ts';

const requestOf = (...argv: readonly string[]) => readArguments(argv).request;

function refusalOf(...argv: readonly string[]): string {
  try {
    readArguments(argv);
  } catch (error) {
    if (error instanceof AppError) return `${error.message}; ${error.hint}`;
  }
  throw new Error(`${argv.join(' ')} is not refused`);
}

describe('a command that changes one node', () => {
  it('accepts the node as an argument or with --nodes', () => {
    const cordon = { change: { kind: 'cordon' }, node: 'intel', yes: null, dryRun: false };
    expect(requestOf('cordon', 'intel')).toEqual(cordon);
    expect(requestOf('cordon', '-n', 'intel')).toEqual(cordon);
    expect(requestOf('-n', 'intel', 'cordon')).toEqual(cordon);
    const restart = { change: { kind: 'restart', service: 'kubelet' }, node: 'intel' };
    expect(requestOf('restart', 'intel', 'kubelet')).toMatchObject(restart);
    expect(requestOf('restart', 'kubelet', '--nodes', 'intel')).toMatchObject(restart);
  });

  it('still reads the whole cluster', () => {
    expect(readArguments(['reboot', '-n', 'intel']).program.flags.nodes).toBeUndefined();
  });

  it('drains before a reboot unless told otherwise', () => {
    const change = { kind: 'reboot', mode: 'default', drain: true };
    expect(requestOf('reboot', 'intel', '--yes', 'intel')).toMatchObject({ change, yes: 'intel' });
    expect(requestOf('reboot', 'intel', '--mode', 'force', '--no-drain')).toMatchObject({
      change: { mode: 'force', drain: false },
    });
  });

  it.each([
    [['reboot'], 'reboot needs a node; run: talos-tui reboot NODE'],
    [['reboot', 'a', 'b'], 'reboot takes one node at a time; run it once for each node'],
    [['reboot', 'a,b'], 'reboot takes one node at a time; run it once for each node'],
    [['reboot', 'a', '-n', 'b'], 'reboot takes one node at a time; run it once for each node'],
    [['reboot', 'a', '--mode', 'fast'], '--mode takes default, powercycle, force; see talos-tui reboot --help'],
    [['restart', 'kubelet'], 'restart needs a node and a service; run: talos-tui restart NODE SERVICE'],
    [['restart', '-n', 'a'], 'restart needs a node and a service; run: talos-tui restart NODE SERVICE'],
    [['drain', 'a', '--json'], '--json works only with --dry-run; see talos-tui drain --help'],
    [
      ['drain', 'a', '--once'],
      '--once does not work with drain: --dry-run prints what would be done; see talos-tui drain --help',
    ],
  ])('rejects %j: %s', (argv, words) => {
    expect(refusalOf(...argv)).toBe(words);
  });
});
