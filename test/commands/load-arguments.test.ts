import { expect, it } from 'vitest';
import { allCommands, readArguments } from '../../source/commands/all.ts';
import { loadArguments, tryOwnDefinition } from '../../source/commands/load-arguments.ts';
import { mergeOptions } from '../../source/commands/options.ts';
import { tabCommandList } from '../../source/commands/tabs/command.ts';

it.each([
  ...tabCommandList.map(({ name }) => name),
  '',
  '--context prod --once',
  '--context disks services ryzen',
  'ps --sort memory -l pool=gpu',
  'members --json',
  'extensions search iscsi',
  'kubeconfig --print',
  'logs -s kubelet --since -10m',
  'dmesg -n ryzen',
])('"%s" means the same with only its own definition', async (line) => {
  const typed = line.split(' ').filter(Boolean);
  expect(await tryOwnDefinition(typed)).toEqual(readArguments(typed));
});

it.each(['--sort cpu processes', 'reboot ryzen --dry-run', 'disks --help', 'status', '--plain'])(
  '"%s" is parsed with all definitions',
  async (line) => {
    expect(await tryOwnDefinition(line.split(' '))).toBeNull();
    expect(await loadArguments(line.split(' '))).toEqual(readArguments(line.split(' ')));
  },
);

it('an error names the commands that have the option', async () => {
  await expect(loadArguments(['disks', '--keep', '3'])).rejects.toThrow('--keep works only with the command etcd');
});

it.each(allCommands)('the options of $name are parsed alike with and without the other commands', (command) => {
  const all = mergeOptions(allCommands);
  for (const [name, { type, short, multiple }] of Object.entries(mergeOptions([command]))) {
    const merged = all[name];
    expect({ type: merged?.type, short: merged?.short, multiple: merged?.multiple }, name).toEqual({
      type,
      short,
      multiple,
    });
  }
});
