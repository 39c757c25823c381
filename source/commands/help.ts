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

const nameListLines = (text: string): readonly string[] => wrapWords(text, helpWidth - 2).map((line) => `  ${line}`);

function commandGroupLines(group: CommandGroup): readonly string[] {
  const pages = allCommands.filter((command) => command.group === group).flatMap(withSubcommands);
  const names = nameListLines(pages.map(({ name }) => name).join(', '));
  return sectionLines(titleByCommandGroup[group], group === 'machine' ? names : pages.map(formatCommandRow));
}

const exampleRows = (name: string): readonly string[] =>
  (examplesByHelpPage[name] ?? []).flatMap(([purpose, line]) => ['', `  # ${purpose}`, `  $ ${line}`]).slice(1);

export const exitCodeDescriptions: readonly (readonly [string, string])[] = [
  ['0', 'success: healthy, done, ready to run, or nothing to do'],
  ['1', 'something is degraded, unhealthy or not responding, or the change is blocked or failed'],
  ['2', 'nothing could be read'],
  ['64', 'invalid usage or configuration'],
  ['74', 'the output could not be written'],
];

const programTitle = 'talos-tui: a terminal UI for Talos Linux clusters';

/** The commands of daily use. The live view has no name. */
const commandNamesByJob: Readonly<Record<string, readonly string[]>> = {
  Watch: ['', 'logs', 'doctor'],
  Upgrade: ['upgrade', 'upgrade-k8s'],
  'Set up a cluster': ['deploy', 'apply'],
};

function formatDailyCommandRow(name: string): string {
  const { summary } = allCommands.find((command) => command.name === name) ?? liveViewCommand;
  return formatHelpRow(`talos-tui ${name}`, summary);
}

function otherCommandLines(): readonly string[] {
  const daily = Object.values(commandNamesByJob).flat();
  const others = allCommands.filter(({ name }) => !daily.includes(name));
  const names = others.filter(({ group }) => group !== 'machine').map(({ name }) => name);
  return nameListLines(`${names.join(', ')}, and ${others.length - names.length} that inspect nodes, such as disks`);
}

/** A terminal shows only the end of a longer text, so this must fit 24 rows together with the next prompt. */
function formatProgramHelp(): string {
  return [
    programTitle,
    '',
    ...Object.entries(commandNamesByJob).flatMap(([job, names]) => [job, ...names.map(formatDailyCommandRow)]),
    '',
    'Other commands',
    ...otherCommandLines(),
    '',
    formatHelpRow('talos-tui --demo', 'try it on a simulated cluster'),
    formatHelpRow('talos-tui --plain', 'watch with a screen reader'),
    formatHelpRow('talos-tui help COMMAND', 'show the options and examples of a command'),
    formatHelpRow('talos-tui help all', 'list every command, global option and exit code'),
    '',
  ].join('\n');
}

export function formatAllHelp(): string {
  return [
    programTitle,
    '',
    'Usage',
    formatHelpRow('talos-tui [OPTIONS]', liveViewCommand.summary),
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
    'For global options such as --nodes, --context and --json: talos-tui help all',
    '',
  ].join('\n');
}

/** Returns the help of a command, or of the whole program if `page` is null. */
export const formatHelp = (page: HelpPage | null): string =>
  page === null ? formatProgramHelp() : formatCommandHelp(page);
