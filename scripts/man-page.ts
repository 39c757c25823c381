import packageJson from '../package.json' with { type: 'json' };
import { allCommands } from '../source/commands/all.ts';
import { getOwnOptions, type HelpPage, type OptionSpecs, withSubcommands } from '../source/commands/command.ts';
import { examplesByHelpPage } from '../source/commands/examples.ts';
import { exitCodeDescriptions, formatOptionTerm } from '../source/commands/help.ts';
import { sharedOptions } from '../source/commands/options.ts';
import { liveViewCommand } from '../source/commands/view/command.ts';

/** Text that is not taken for a command of troff. */
const plain = (text: string): string =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll(/^([.'])/gm, '\\&$1');

const term = (name: string, text: string): string => `.TP\n\\fB${plain(name)}\\fR\n${plain(text)}\n`;

const optionsOf = (options: OptionSpecs): string =>
  Object.entries(options)
    .map(([name, option]) => term(formatOptionTerm(name, option), option.help))
    .join('');

const examplesOf = (name: string): string =>
  (examplesByHelpPage[name] ?? []).map(([purpose, line]) => term(`$ ${line}`, purpose)).join('');

function commandPart(page: HelpPage): string {
  const { name, text: words = '', summary, details } = page;
  const text = [summary, ...(details?.split('\n') ?? [])].map(plain).join('\n.br\n');
  return `.SS ${plain(`${name} ${words}`.trim())}\n${text}\n${optionsOf(getOwnOptions(page))}${examplesOf(name)}`;
}

/** talos-tui(1), from the tables of `--help`. */
export function manPage(): string {
  return `.TH TALOS\\-TUI 1 "" "talos\\-tui ${packageJson.version}" "User Commands"
.SH NAME
talos\\-tui \\- a terminal UI for Talos Linux clusters
.SH SYNOPSIS
.B talos\\-tui
[\\fIOPTIONS\\fR]
.br
.B talos\\-tui
\\fICOMMAND\\fR [\\fIOPTIONS\\fR]
.SH DESCRIPTION
Without a command, talos\\-tui opens the live view. In a pipe, it prints the node table once. In the live view, ? lists the keys.
.SH OPTIONS
${optionsOf(liveViewCommand.options)}${optionsOf(sharedOptions)}.SH COMMANDS
${allCommands.flatMap(withSubcommands).map(commandPart).join('')}.SH EXAMPLES
${examplesOf(liveViewCommand.name)}.SH EXIT STATUS
${exitCodeDescriptions.map(([code, text]) => term(code, text)).join('')}.SH SEE ALSO
.BR talosctl (1)
`;
}
