import packageJson from '../package.json' with { type: 'json' };
import { commands } from '../source/commands/all.ts';
import { type HelpPage, type Options, ownOptions, withSubcommands } from '../source/commands/command.ts';
import { examples } from '../source/commands/examples.ts';
import { exitCodeTexts, optionTerm } from '../source/commands/help.ts';
import { sharedOptions } from '../source/commands/options.ts';
import { view } from '../source/commands/view/command.ts';

/** Text that is not taken for a command of troff. */
const plain = (text: string): string =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll(/^([.'])/gm, '\\&$1');

const term = (name: string, text: string): string => `.TP\n\\fB${plain(name)}\\fR\n${plain(text)}\n`;

const optionsOf = (options: Options): string =>
  Object.entries(options)
    .map(([name, option]) => term(optionTerm(name, option), option.help))
    .join('');

const examplesOf = (name: string): string =>
  (examples[name] ?? []).map(([purpose, line]) => term(`$ ${line}`, purpose)).join('');

function commandPart(page: HelpPage): string {
  const { name, words = '', summary, details } = page;
  const text = [summary, ...(details?.split('\n') ?? [])].map(plain).join('\n.br\n');
  return `.SS ${plain(`${name} ${words}`.trim())}\n${text}\n${optionsOf(ownOptions(page))}${examplesOf(name)}`;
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
${optionsOf(view.options)}${optionsOf(sharedOptions)}.SH COMMANDS
${commands.flatMap(withSubcommands).map(commandPart).join('')}.SH EXAMPLES
${examplesOf(view.name)}.SH EXIT STATUS
${exitCodeTexts.map(([code, text]) => term(code, text)).join('')}.SH SEE ALSO
.BR talosctl (1)
`;
}
