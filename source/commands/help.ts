import { wrapWords } from '../text/width.ts';
import { commands } from './all.ts';
import type { AnyCommand, CommandGroup, Option, Options } from './command.ts';
import { sharedOptions } from './options.ts';
import { view } from './view/command.ts';

/** The help is read on small terminals, too. */
const width = 80;
/** The column where the explanations start. */
const column = 27;

/** "  -s, --service NAME,…     services, e.g. kubelet", wrapped below its explanation. */
function row(term: string, text: string): string {
  const [first = '', ...more] = wrapWords(text, width - column);
  const start = `  ${term}`;
  // A term that is too long for its column gets a line of its own.
  const head =
    start.length < column - 1 ? [`${start.padEnd(column)}${first}`] : [start, ' '.repeat(column) + first];
  return [...head, ...more.map((line) => ' '.repeat(column) + line)].join('\n');
}

/** "-n, --nodes NODE,…" */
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
  change: 'Change one node; asks for its name first (talos-tui docs maintain)',
  machine: 'A machine (talos-tui docs screen); without a NODE, all of them',
  setup: 'Setup',
};

function commandRows(group: CommandGroup): readonly string[] {
  const own = commands.filter((one) => one.group === group);
  return [
    titles[group],
    ...own.map(({ name, words = '', summary }) => row(`${name} ${words}`.trim(), summary)),
    '',
  ];
}

export const exitCodeTexts: readonly (readonly [string, string])[] = [
  ['0', 'healthy; all was read or written; the change is done or ready, or there is nothing to do'],
  ['1', 'something is degraded, unhealthy or not responding; the change is blocked or has failed'],
  ['2', 'nothing could be read'],
  ['64', 'wrong usage or configuration'],
  ['74', 'the output could not be written'],
];

/** `talos-tui --help`. */
function programHelp(): string {
  return [
    'talos-tui: a terminal UI for Talos Linux clusters',
    '',
    'Usage',
    row('talos-tui [OPTIONS]', 'the live view; without a terminal, one snapshot'),
    ...Object.entries(view.options).map(([name, { help }]) => row(`talos-tui --${name}`, help)),
    row('talos-tui COMMAND …', 'one of the commands below, printed as lines'),
    row('talos-tui COMMAND --help', 'its options'),
    '',
    ...commandRows('cluster'),
    ...commandRows('change'),
    ...commandRows('machine'),
    ...commandRows('setup'),
    'Options',
    ...optionRows(sharedOptions),
    '',
    'Exit codes',
    ...exitCodeTexts.map(([code, text]) => row(code, text)),
    '',
  ].join('\n');
}

/** `talos-tui COMMAND --help`. */
function commandHelp({ name, words = '', summary, details, options }: AnyCommand): string {
  const own = optionRows(options);
  return [
    ...wrapWords(`talos-tui ${name}: ${summary}`, width),
    '',
    'Usage',
    `  talos-tui ${[name, words, '[OPTIONS]'].filter((word) => word !== '').join(' ')}`,
    '',
    ...(details === undefined ? [] : [...details.split('\n').flatMap((line) => wrapWords(line, width)), '']),
    ...(own.length === 0 ? [] : ['Options', ...own, '']),
    'Options of every command: talos-tui --help',
    '',
  ].join('\n');
}

/** The help of a command; of the whole program where none was typed. */
export const helpOf = (command: AnyCommand): string =>
  command === view ? programHelp() : commandHelp(command);
