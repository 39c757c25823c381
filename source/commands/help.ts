import { wrapWords } from '../text/width.ts';
import { allCommands } from './all.ts';
import {
  type CommandGroup,
  getOwnOptions,
  type HelpPage,
  type OptionSpec,
  type OptionSpecs,
  withSubcommands,
} from './command.ts';
import { examplesByHelpPage } from './examples.ts';
import { sharedOptions } from './options.ts';
import { liveViewCommand } from './view/command.ts';

/** The help wraps at this width, so that it fits small terminals. */
const helpWidth = 80;
const descriptionColumn = 27;

/** Formats a term and its description in two columns. The description wraps within its column. */
function formatHelpRow(term: string, text: string): string {
  const [first = '', ...more] = wrapWords(text, helpWidth - descriptionColumn);
  const start = `  ${term}`;
  // A term that is too long for its column gets a line of its own.
  const head =
    start.length < descriptionColumn - 1
      ? [`${start.padEnd(descriptionColumn)}${first}`]
      : [start, ' '.repeat(descriptionColumn) + first];
  return [...head, ...more.map((line) => ' '.repeat(descriptionColumn) + line)].join('\n');
}

/** Returns a term such as "-n, --nodes NODE,…". */
export function formatOptionTerm(name: string, { short, value }: OptionSpec): string {
  const start = short === undefined ? '' : `-${short}, `;
  const end = value === undefined ? '' : value.startsWith('[') ? value : ` ${value}`;
  return `${start}--${name}${end}`;
}

function formatOptionRow([name, option]: readonly [string, OptionSpec]): string {
  const indent = option.short === undefined ? '    ' : '';
  return formatHelpRow(indent + formatOptionTerm(name, option), option.help);
}

const optionRows = (options: OptionSpecs): readonly string[] => Object.entries(options).map(formatOptionRow);

const titleByCommandGroup: Readonly<Record<CommandGroup, string>> = {
  cluster: 'Cluster',
  change: 'Change a node (you confirm by typing its name)',
  machine: 'Inspect nodes (all of them, unless you name some; each has its own --help)',
  setup: 'Setup',
};

const formatCommandRow = ({ name, text = '', summary }: HelpPage): string =>
  formatHelpRow(`${name} ${text}`.trim(), summary);

/** Returns a heading, its lines and a blank line. An empty section is left out. */
const sectionLines = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines, ''];

/** These stand at the top, beside the live view. */
const mainCommandNames = ['upgrade', 'logs'];

function commandGroupLines(group: CommandGroup): readonly string[] {
  const pages = allCommands
    .filter((command) => command.group === group && !mainCommandNames.includes(command.name))
    .flatMap(withSubcommands);
  const names = wrapWords(pages.map(({ name }) => name).join(', '), helpWidth - 2).map((line) => `  ${line}`);
  return sectionLines(titleByCommandGroup[group], group === 'machine' ? names : pages.map(formatCommandRow));
}

const mainCommandRows = (): readonly string[] =>
  mainCommandNames
    .flatMap((name) => allCommands.filter((command) => command.name === name))
    .map((command) => formatCommandRow({ ...command, name: `talos-tui ${command.name}` }));

const exampleRows = (name: string): readonly string[] =>
  (examplesByHelpPage[name] ?? []).flatMap(([purpose, line]) => ['', `  # ${purpose}`, `  $ ${line}`]).slice(1);

export const exitCodeDescriptions: readonly (readonly [string, string])[] = [
  ['0', 'success: healthy, done, ready to run, or nothing to do'],
  ['1', 'something is degraded, unhealthy or not responding, or the change is blocked or failed'],
  ['2', 'nothing could be read'],
  ['64', 'invalid usage or configuration'],
  ['74', 'the output could not be written'],
];

function formatProgramHelp(): string {
  return [
    'talos-tui: a terminal UI for Talos Linux clusters',
    '',
    'Usage',
    formatHelpRow('talos-tui [OPTIONS]', liveViewCommand.summary),
    ...mainCommandRows(),
    ...Object.entries(liveViewCommand.options).map(([name, { help }]) => formatHelpRow(`talos-tui --${name}`, help)),
    formatHelpRow('talos-tui COMMAND …', 'run one of the commands below'),
    formatHelpRow('talos-tui COMMAND --help', 'show the options and examples of a command'),
    '',
    ...commandGroupLines('cluster'),
    ...commandGroupLines('change'),
    ...commandGroupLines('machine'),
    ...commandGroupLines('setup'),
    ...sectionLines('Global options', optionRows(sharedOptions)),
    ...sectionLines('Examples', exampleRows(liveViewCommand.name)),
    'Exit codes',
    ...exitCodeDescriptions.map(([code, text]) => formatHelpRow(code, text)),
    '',
  ].join('\n');
}

function formatCommandHelp(page: HelpPage): string {
  const { name, text = '', summary, details, subcommands = [] } = page;
  return [
    ...wrapWords(`talos-tui ${name}: ${summary}`, helpWidth),
    '',
    ...sectionLines('Usage', [`  talos-tui ${[name, text, '[OPTIONS]'].filter((word) => word !== '').join(' ')}`]),
    ...(details?.split('\n') ?? []).flatMap((paragraph) => [...wrapWords(paragraph, helpWidth), '']),
    ...sectionLines('Subcommands', subcommands.map(formatCommandRow)),
    ...sectionLines('Options', optionRows(getOwnOptions(page))),
    ...sectionLines('Examples', exampleRows(name)),
    'For global options such as --nodes, --context and --json: talos-tui --help',
    '',
  ].join('\n');
}

/** Returns the help of a command, or of the whole program if `page` is null. */
export const formatHelp = (page: HelpPage | null): string =>
  page === null ? formatProgramHelp() : formatCommandHelp(page);
