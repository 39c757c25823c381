import { parseTypedAddresses } from '../../domain/deploy/addresses.ts';
import { defineCommand } from '../command.ts';
import { requireCursorControl, requireTerminal, usageError } from '../usage.ts';

export const deployCliCommand = defineCommand({
  name: 'deploy',
  group: 'setup',
  text: '[ADDRESS…]',
  summary: 'create a cluster from machines that run the Talos ISO',
  details:
    'Give single addresses (192.168.1.21) or ranges (192.168.1.21-23). No other address is contacted.\n' +
    'The configuration files are written to ./talos, or to the directory set with --folder.\nSee also: talos-tui docs deploy',
  options: {},
  refusesOnce: 'it asks before it changes a machine',
  read(values, words): readonly string[] {
    if (values.json) throw usageError('--json does not work with deploy');
    if (words.length === 0) return [];
    const read = parseTypedAddresses(words.join(' '));
    if ('problem' in read) throw usageError(read.problem);
    return read.addresses;
  },
  draws: () => true,
  async run(program, addresses, shutdown) {
    if (program.flags.readOnly) throw usageError('deploy does not work with --read-only');
    requireTerminal('deploy needs a terminal');
    requireCursorControl('deploy needs a terminal that can move its cursor');
    const { openLiveView } = await import('../view/open.ts');
    return openLiveView({ ...program, createsTalosconfig: true }, { deploy: addresses }, shutdown);
  },
});
