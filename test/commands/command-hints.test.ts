import { expect, it } from 'vitest';
import { readArguments } from '../../source/commands/all.ts';
import { AppError } from '../../source/text/errors.ts';
import { findBinding } from '../../source/ui/keys/keymap.ts';

/** What is said of a command line that is refused. */
function refusal(...argv: string[]): { readonly message: string; readonly hint: string | null } {
  try {
    readArguments(argv);
  } catch (error) {
    if (error instanceof AppError) return error;
  }
  throw new Error(`${argv.join(' ')} is not refused`);
}

it.each([
  ['heath', 'did you mean talos-tui health?'],
  ['Health', 'did you mean talos-tui health?'],
  ['service', 'did you mean talos-tui services?'],
  ['node', 'did you mean talos-tui nodes?'],
  ['log', 'did you mean talos-tui logs?'],
  ['upgarde', 'did you mean talos-tui upgrade?'],
  ['dmsg', 'did you mean talos-tui dmesg?'],
  ['backup', 'run: talos-tui etcd snapshot PATH'],
  ['restore', 'run: talos-tui etcd restore FILE'],
  ['restor', 'restore: run: talos-tui etcd restore FILE'],
  ['restat', 'did you mean talos-tui restart?'],
  ['rebot', 'did you mean talos-tui reboot?'],
  ['drains', 'did you mean talos-tui drain?'],
  ['reset', 'start talos-tui, choose the node and press W'],
  ['rotate-ca', 'not a talos-tui command; run talosctl rotate-ca'],
  ['describe', 'not a talos-tui command; run kubectl describe'],
  ['frobnicate', 'see talos-tui --help'],
  ['constructor', 'see talos-tui --help'],
])('the unknown command %s gets the hint: %s', (command, hint) => {
  expect(refusal(command)).toMatchObject({
    kind: 'configuration',
    message: `unknown command "${command}"`,
    hint,
  });
});

it.each([
  ['dmesg -n ryzen -f', 'logs --dmesg -n ryzen -f'],
  ['-n ps ps --sort memory', 'processes -n ps --sort memory'],
  ['members --json', 'etcd members --json'],
  ['ls -- /etc', 'files /etc'],
  ['demo', '--demo'],
  ['--demo fleet status', '--demo=fleet nodes'],
  ['version', '--version'],
  ['help', '--help'],
  ['help etcd restore', 'etcd restore --help'],
  ['help dmesg', 'logs --help'],
])('%s is the same as %s', (typed, meant) => {
  expect(readArguments(typed.split(' '))).toEqual(readArguments(meant.split(' ')));
});

it.each([
  ['logs --frob', 'logs'],
  ['--context a reboot b --mode', 'reboot'],
  ['etcd frob', 'etcd'],
  ['etcd snapshot', 'etcd snapshot'],
  ['etcd restore a --keep 3', 'etcd restore'],
  ['ps --sort size', 'processes'],
])('%s points to the help of %s', (typed, name) => {
  expect(refusal(...typed.split(' ')).hint).toBe(`see talos-tui ${name} --help`);
});

it('hints name the correct key for actions that exist only in the live view', () => {
  const keys = ['shutdown', 'rollback', 'reset', 'start', 'stop'].map((command) => {
    const key = refusal(command).hint?.at(-1) ?? '';
    return [command, findBinding(key, command.startsWith('st') ? 'services' : 'table')?.description];
  });
  expect(keys).toEqual([
    ['shutdown', expect.stringMatching(/^shut/)],
    ['rollback', expect.stringMatching(/^roll/)],
    ['reset', expect.stringMatching(/^reset/)],
    ['start', expect.stringMatching(/^start/)],
    ['stop', expect.stringMatching(/^stop/)],
  ]);
});
