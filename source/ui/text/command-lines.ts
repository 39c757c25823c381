import { formatNameList } from '../../domain/base/count-text.ts';
import { displayWidth } from '../../text/width.ts';
import { blankLine, type Line, span, wrapHanging } from './lines.ts';

/** Matches the flags that are the same in every command, with their values, which may be quoted. */
const connectionFlagPattern = / --(?:talosconfig|context) (?:'[^']*'|[^\s'])+/g;
const hashPattern = /\b[0-9a-f]{64}\b/g;
const dimmedPartPattern = new RegExp(`(${connectionFlagPattern.source}|${hashPattern.source})`);

/** Connection flags and hashes are dimmed because nobody needs to read them twice. */
export const dimFlagsAndHashes = (line: Line): Line =>
  line.flatMap(({ text, tone }) =>
    text.split(dimmedPartPattern).flatMap((part, index) => (part ? span(part, index % 2 === 1 ? 'dim' : tone) : [])),
  );

/** Stands in for a space at which no line may break. */
const glue = '\u2800';

/** Wraps a command, but never between a flag and its value. */
export function wrapCommand(command: string, wrap: (text: string) => readonly Line[]): readonly Line[] {
  const lines = wrap(command.replace(/(?<=(?:^| )--?[a-z][\w-]*) (?!-)/g, glue));
  return lines.map((line) => line.map((part) => ({ ...part, text: part.text.replaceAll(glue, ' ') })));
}

const first = 3;
const further = 7;

/** Wraps the whole command. A flag stays on one line with its value if both fit. */
export function fullCommandLines(command: string, columns: number): readonly Line[] {
  const rows: string[] = [];
  const parts = command
    .split(/ (?=--)/)
    .flatMap((part) => (further + displayWidth(part) < columns ? part : part.split(/ (?=-e \S+ -n \S+$)/)));
  for (const part of parts) {
    const joined = `${rows.at(-1)} ${part}`;
    if (rows.length > 0 && further + displayWidth(joined) < columns) rows[rows.length - 1] = joined;
    else rows.push(part);
  }
  return rows
    .flatMap((row, index) =>
      wrapCommand(row, (text) =>
        wrapHanging(' '.repeat(index === 0 ? first : further), text, columns, 'plain', further),
      ),
    )
    .map(dimFlagsAndHashes);
}

export interface PlannedStepText {
  readonly title: string;
  readonly notes?: readonly string[];
  readonly commands: readonly string[];
}

/**
 * Returns the connection flags that all commands share. Returns none if there is an ssh command, because its flags are
 * part of a quoted script and must stay in place.
 */
function findSharedFlags(commands: readonly string[]): readonly string[] {
  if (commands.length < 2 || commands.some((command) => command.startsWith('ssh '))) return [];
  const [own = [], ...others] = commands.map(
    (command): readonly string[] => command.match(connectionFlagPattern) ?? [],
  );
  return own.filter((flag) => others.every((flags) => flags.includes(flag)));
}

const nodeFlagPattern = / -n ([\w.:-]+)/;
/** If at least this many commands differ only in their node, one is shown, followed by a list of the other nodes. */
const minCommandsToGroup = 4;

function groupedCommandLines(commands: readonly string[], columns: number): readonly Line[] {
  const groups: string[][] = [];
  for (const command of commands) {
    const last = groups.at(-1);
    if (last?.[0]?.replace(nodeFlagPattern, '') === command.replace(nodeFlagPattern, '')) last.push(command);
    else groups.push([command]);
  }
  return groups.flatMap(([command = '', ...others]) => {
    const nodes = others.flatMap((otherCommand) => nodeFlagPattern.exec(otherCommand)?.[1] ?? []);
    if (nodes.length + 1 < minCommandsToGroup)
      return [command, ...others].flatMap((eachCommand) => fullCommandLines(eachCommand, columns));
    const same = `the same command for ${formatNameList(nodes)}`;
    return [...fullCommandLines(command, columns), ...wrapHanging(' '.repeat(first), same, columns, 'dim', further)];
  });
}

/** Shows steps with their commands. Flags that would repeat on every line are listed once, at the end. */
export function plannedStepLines(steps: readonly PlannedStepText[], columns: number): readonly Line[] {
  const all = steps.flatMap(({ commands }) => commands);
  const flags = findSharedFlags(all);
  const shorten = (command: string): string =>
    command.replace(connectionFlagPattern, (flag) => (flags.includes(flag) ? '' : flag));
  return [
    ...steps.flatMap(({ title, notes = [], commands }) => [
      ...wrapHanging(' ', title, columns, 'bold'),
      ...notes.flatMap((note) => wrapHanging('   ', note, columns, 'dim')),
      ...groupedCommandLines(commands.map(shorten), columns),
      blankLine,
    ]),
    ...(flags.length === 0 ? [] : wrapHanging(' ', `Every command also has${flags.join('')}`, columns, 'dim')),
  ];
}

/** The header names the cluster, so the connection flags are left out. Those in ssh's quoted script stay in place. */
export function compactCommandLines(commands: readonly string[], columns: number): readonly Line[] {
  return commands
    .map((command) => (command.startsWith('ssh ') ? command : command.replace(connectionFlagPattern, '')))
    .flatMap((command) => wrapCommand(command, (text) => wrapHanging('   ', text, columns, 'dim', 5)));
}
