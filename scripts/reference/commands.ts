import { commands } from '../../source/commands/all.ts';
import { type HelpPage, type Options, ownOptions, withSubcommands } from '../../source/commands/command.ts';
import { exitCodeTexts } from '../../source/commands/help.ts';
import { sharedOptions } from '../../source/commands/options.ts';

const namesOf = (options: Options): string =>
  Object.keys(options)
    .map((name) => `\`--${name}\``)
    .join(', ');

function commandRow(page: HelpPage): string {
  const { name, words = '', summary } = page;
  const own = namesOf(ownOptions(page));
  return `- \`${`${name} ${words}`.trim()}\`: ${summary}${own && ` (${own})`}`;
}

/** One line for each command and exit code. Options are only named, because `--help` explains them. */
export const commandReference = (): string =>
  [
    '## Commands',
    commands.flatMap(withSubcommands).map(commandRow).join('\n'),
    `Global options: ${namesOf(sharedOptions)}.`,
    '## Exit codes',
    exitCodeTexts.map(([code, text]) => `- \`${code}\`: ${text}`).join('\n'),
  ].join('\n\n');
