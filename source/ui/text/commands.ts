import { formatNameList } from '../../domain/words.ts';
import { displayWidth } from '../../text/width.ts';
import { blank, hanging, type Line, span, toLine } from './lines.ts';

/** Matches the flags that are the same in every command, with their values, which may be quoted. */
const connection = / --(?:talosconfig|context) (?:'[^']*'|[^\s'])+/g;
const hash = /\b[0-9a-f]{64}\b/g;
const quiet = new RegExp(`(${connection.source}|${hash.source})`);

/** Connection flags and hashes are dimmed because nobody needs to read them twice. */
export const quieted = (line: Line): Line =>
  line.flatMap(({ text, tone }) =>
    text.split(quiet).flatMap((part, index) => (part ? span(part, index % 2 === 1 ? 'dim' : tone) : [])),
  );

const [first, further] = [3, 7];

/** Wraps the whole command. A flag stays on one line with its value if both fit. */
export function exactCommandLines(command: string, columns: number): readonly Line[] {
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
    .flatMap((row, index) => hanging(' '.repeat(index === 0 ? first : further), row, columns, 'plain', further))
    .map(quieted);
}

export interface StepText {
  readonly title: string;
  readonly notes?: readonly string[];
  readonly commands: readonly string[];
}

/**
 * Returns the connection flags that all commands share. In an ssh command they are part of a quoted script and must
 * stay.
 */
function sharedFlags(commands: readonly string[]): readonly string[] {
  if (commands.length < 2 || commands.some((command) => command.startsWith('ssh '))) return [];
  const [own = [], ...others] = commands.map((command): readonly string[] => command.match(connection) ?? []);
  return own.filter((flag) => others.every((flags) => flags.includes(flag)));
}

const shortHash = (whole: string): string => `${whole.slice(0, 8)}…`;

const target = / -n ([\w.:-]+)/;
/** If at least this many commands differ only in their node, one is shown, followed by a list of the other nodes. */
const minCommandsToGroup = 4;

function commandsLines(commands: readonly string[], columns: number): readonly Line[] {
  const groups: string[][] = [];
  for (const command of commands) {
    const last = groups.at(-1);
    if (last?.[0]?.replace(target, '') === command.replace(target, '')) last.push(command);
    else groups.push([command]);
  }
  return groups.flatMap(([command = '', ...others]) => {
    const nodes = others.flatMap((one) => target.exec(one)?.[1] ?? []);
    if (nodes.length + 1 < minCommandsToGroup)
      return [command, ...others].flatMap((one) => exactCommandLines(one, columns));
    const same = `the same command for ${formatNameList(nodes)}`;
    return [...exactCommandLines(command, columns), ...hanging(' '.repeat(first), same, columns, 'dim', further)];
  });
}

/** Shows steps with their commands. Flags and hashes that would repeat on every line are listed once, at the end. */
export function plannedStepLines(steps: readonly StepText[], columns: number): readonly Line[] {
  const all = steps.flatMap(({ commands }) => commands);
  const flags = sharedFlags(all);
  const allHashes = [...new Set(all.flatMap((command) => command.match(hash) ?? []))];
  // Hashes are not shortened if two have the same prefix, because they would look identical.
  const hashes = new Set(allHashes.map(shortHash)).size === allHashes.length ? allHashes : [];
  const short = (command: string): string =>
    command
      .replace(connection, (flag) => (flags.includes(flag) ? '' : flag))
      .replace(hash, (one) => (hashes.includes(one) ? shortHash(one) : one));
  const legend = [
    ...(flags.length === 0 ? [] : [`Every command also has${flags.join('')}`]),
    ...hashes.map((one) => `${shortHash(one)} is ${one}`),
  ];
  return [
    ...steps.flatMap(({ title, notes = [], commands }) => [
      ...hanging(' ', title, columns, 'bold'),
      ...notes.flatMap((note) => hanging('   ', note, columns, 'dim')),
      ...commandsLines(commands.map(short), columns),
      blank,
    ]),
    ...(legend.length === 0 ? [] : [toLine(' Shortened above:', 'dim')]),
    ...legend.flatMap((text) => hanging(' ', text, columns, 'dim')),
  ];
}
