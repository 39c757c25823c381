import { wrapWords } from '../text/width.ts';
import { commands } from './all.ts';
import { type CommandGroup, type HelpPage, type Option, type Options, ownOptions, withSubcommands } from './command.ts';
import { examples } from './examples.ts';
import { sharedOptions } from './options.ts';
import { view } from './view/command.ts';

/** The help must also fit small terminals. */
const width = 80;
const column = 27;

/** Formats a term and its description in two columns. The description wraps within its column. */
function row(term: string, text: string): string {
  const [first = '', ...more] = wrapWords(text, width - column);
  const start = `  ${term}`;
  // A term that is too long for its column gets a line of its own.
  const head = start.length < column - 1 ? [`${start.padEnd(column)}${first}`] : [start, ' '.repeat(column) + first];
  return [...head, ...more.map((line) => ' '.repeat(column) + line)].join('\n');
}

/** Returns a term such as "-n, --nodes NODE,…". */
export function optionTerm(name: string, { short, value }: Option): string {
  const start = short === undefined ? '' : `-${short}, `;
  const end = value === undefined ? '' : value.startsWith('[') ? value : ` ${value}`;
  return `${start}--${name}${end}`;
}

function optionRow([name, option]: readonly [string, Option]): string {
  const indent = option.short === undefined ? '    ' : '';
  return row(indent + optionTerm(name, option), option.help);
}

const optionRows = (options: Options): readonly string[] => Object.entries(options).map(optionRow);

const titles: Readonly<Record<CommandGroup, string>> = {
  cluster: 'Cluster',
  change: 'Change a node (you confirm by typing its name)',
  machine: 'Inspect nodes (all of them, unless you name some)',
  setup: 'Setup',
};

const commandRow = ({ name, words = '', summary }: HelpPage): string => row(`${name} ${words}`.trim(), summary);

/** Returns a heading, its lines and a blank line. An empty section is left out. */
const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines, ''];

const commandRows = (group: CommandGroup): readonly string[] =>
  section(
    titles[group],
    commands
      .filter((one) => one.group === group)
      .flatMap(withSubcommands)
      .map(commandRow),
  );

const exampleRows = (name: string): readonly string[] =>
  (examples[name] ?? []).flatMap(([purpose, line]) => ['', `  # ${purpose}`, `  $ ${line}`]).slice(1);

export const exitCodeTexts: readonly (readonly [string, string])[] = [
  ['0', 'success: healthy, done, ready to run, or nothing to do'],
  ['1', 'something is degraded, unhealthy or not responding, or the change is blocked or failed'],
  ['2', 'nothing could be read'],
  ['64', 'invalid usage or configuration'],
  ['74', 'the output could not be written'],
];

function programHelp(): string {
  return [
    'talos-tui: a terminal UI for Talos Linux clusters',
    '',
    'Usage',
    row('talos-tui [OPTIONS]', view.summary),
    ...Object.entries(view.options).map(([name, { help }]) => row(`talos-tui --${name}`, help)),
    row('talos-tui COMMAND …', 'run one of the commands below'),
    row('talos-tui COMMAND --help', 'show the options and examples of a command'),
    '',
    ...commandRows('cluster'),
    ...commandRows('change'),
    ...commandRows('machine'),
    ...commandRows('setup'),
    ...section('Global options', optionRows(sharedOptions)),
    ...section('Examples', exampleRows(view.name)),
    'Exit codes',
    ...exitCodeTexts.map(([code, text]) => row(code, text)),
    '',
  ].join('\n');
}

function commandHelp(page: HelpPage): string {
  const { name, words = '', summary, details, subcommands = [] } = page;
  return [
    ...wrapWords(`talos-tui ${name}: ${summary}`, width),
    '',
    ...section('Usage', [`  talos-tui ${[name, words, '[OPTIONS]'].filter((word) => word !== '').join(' ')}`]),
    ...(details?.split('\n') ?? []).flatMap((paragraph) => [...wrapWords(paragraph, width), '']),
    ...section('Subcommands', subcommands.map(commandRow)),
    ...section('Options', optionRows(ownOptions(page))),
    ...section('Examples', exampleRows(name)),
    'For global options such as --nodes, --context and --json: talos-tui --help',
    '',
  ].join('\n');
}

/** Returns the help of a command, or of the whole program if `page` is null. */
export const formatHelp = (page: HelpPage | null): string => (page === null ? programHelp() : commandHelp(page));
