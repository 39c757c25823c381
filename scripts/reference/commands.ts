import { allCommands } from '../../source/commands/all.ts';
import { getOwnOptions, type HelpPage, type OptionSpecs, withSubcommands } from '../../source/commands/command.ts';
import { exitCodeDescriptions } from '../../source/commands/help.ts';
import { sharedOptions } from '../../source/commands/options.ts';

const namesOf = (options: OptionSpecs): string =>
  Object.keys(options)
    .map((name) => `\`--${name}\``)
    .join(', ');

function commandRow(page: HelpPage): string {
  const { name, text = '', summary } = page;
  const own = namesOf(getOwnOptions(page));
  return `- \`${`${name} ${text}`.trim()}\`: ${summary}${own && ` (${own})`}`;
}

/** One line for each command and exit code. Options are only named, because `--help` explains them. */
export const commandReference = (): string =>
  [
    '## Commands',
    allCommands.flatMap(withSubcommands).map(commandRow).join('\n'),
    `Global options: ${namesOf(sharedOptions)}.`,
    '## Exit codes',
    exitCodeDescriptions.map(([code, text]) => `- \`${code}\`: ${text}`).join('\n'),
  ].join('\n\n');
