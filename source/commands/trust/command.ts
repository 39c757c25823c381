import { defineCommand } from '../command.ts';
import { hasTerminal, rejectExtraArguments } from '../usage.ts';

export const trustCliCommand = defineCommand({
  name: 'trust',
  group: 'setup',
  summary: 'allow ./config.json to run programs and set hosts',
  options: {},
  details:
    'With --folder, it allows configCommand from config.json to run in the directory with your configuration files instead.',
  refusesOnce: null,
  takesBareFolder: true,
  read: (_values, words) => rejectExtraArguments('trust', words, ': it reads ./config.json'),
  run: async ({ flags }, _request, shutdown) => {
    let exitCode = 0;
    if (flags.folder === undefined) await (await import('./run.ts')).runTrust();
    else exitCode = await (await import('./run.ts')).runTrustFolder(flags, hasTerminal(), shutdown);
    shutdown.begin({ kind: 'quit', exitCode, message: null });
  },
});
