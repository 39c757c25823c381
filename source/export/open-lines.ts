import { type FileHandle, mkdtemp, open, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Places } from '../config/paths.ts';
import { describeFileError } from '../text/file-words.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { ForegroundProgram, ProgramEnd, StartProgram } from './foreground-program.ts';

export type ExportedLines = Iterable<string> | AsyncIterable<string>;

/** A batch is small enough that joining it does not delay a key press. */
const batchLength = 65_536;

/**
 * Writes each line with a line feed, and fetches the next batch only once the last one has been written.
 * @returns the number of lines written
 */
export async function writeLines(file: FileHandle, lines: ExportedLines): Promise<number> {
  let count = 0;
  let batch: string[] = [];
  let length = 0;
  const flush = async (): Promise<void> => {
    if (length > 0) await file.writeFile(batch.join(''));
    batch = [];
    length = 0;
  };
  for await (const line of lines) {
    batch.push(line, '\n');
    count += 1;
    length += line.length + 1;
    if (length >= batchLength) await flush();
  }
  await flush();
  return count;
}

/** Matches a quoted or unquoted run of characters. The last alternative matches an unclosed quote. */
const part = /'[^']*'|"[^"]*"|[^\s'"]+|['"]/;
const shellWordPattern = new RegExp(`(?:${part.source})+`, 'g');
const parts = new RegExp(part.source, 'g');

/**
 * Splits the value of $PAGER or $EDITOR into words at spaces, honouring '…' and "…". No shell is involved, so
 * variables, backslashes and command separators have no special meaning. Returns null if a quote is never closed.
 */
export function splitCommand(text: string): readonly string[] | null {
  const words = text.match(shellWordPattern) ?? [];
  const segments = words.map((each) => each.match(parts) ?? []);
  if (segments.flat().some((segment) => segment === "'" || segment === '"')) return null;
  return segments.map((each) => each.map((segment) => segment.replace(/^(['"])(.*)\1$/s, '$2')).join(''));
}

const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (stats) => stats.isFile(),
    () => false,
  );

export type ProgramKind = 'pager' | 'editor';

export interface OpenerOptions {
  readonly places: Places;
  /** This is normally `os.tmpdir()`. */
  readonly temporaryFolder: string;
  /** Releases the terminal while the callback runs. The callback is skipped if another program has the terminal. */
  readonly handOver: (callback: () => Promise<void>) => Promise<void>;
  readonly start: StartProgram;
}

interface Opener {
  /** Resolves to an error message, or to null on success. */
  open(program: ProgramKind, lines: ExportedLines, title: string, at: () => number): Promise<string | null>;
  /** Opens one of the user's files in the editor at this line. Resolves to an error message or null. */
  edit(path: string, line: number): Promise<string | null>;
  /** Stops the running program and deletes its file. */
  close(): Promise<void>;
}

interface Choice {
  /** The first of these environment variables that is set wins. */
  readonly variables: readonly string[];
  /** If no variable is set, the first of these programs that is installed is used. */
  readonly standard: readonly string[];
}

const choices: Readonly<Record<ProgramKind, Choice>> = {
  pager: { variables: ['PAGER'], standard: ['less', 'more'] },
  editor: { variables: ['VISUAL', 'EDITOR'], standard: ['vi', 'nano'] },
};

/** The commands are tried in order. `variable` is the environment variable that they came from, if any. */
interface Wanted {
  readonly variable: string | null;
  readonly commands: readonly (readonly string[])[];
}

const maxTitleLength = 60;

const isBusy = 'another program is already opening';

/** Opens lines in the user's pager or editor through a temporary file. Only one program runs at a time. */
export function createOpener({ places, temporaryFolder, handOver, start }: OpenerOptions): Opener {
  let isOpening = false;
  let isClosed = false;
  let folder: string | null = null;
  let running: ForegroundProgram | null = null;

  const run = async (command: readonly string[]): Promise<ProgramEnd> => {
    running = start(command, places.environment);
    const end = await running.ended;
    running = null;
    return end;
  };

  /** Runs the first command that is installed. */
  const runFirst = async (program: ProgramKind, wanted: Wanted, path: string, at: number) => {
    let problem: string | null = null;
    for (const command of wanted.commands) {
      if (isClosed) return null;
      const end = await run([...command, ...fileArguments(command[0] ?? '', path, at)]);
      problem = describeProgramFailure(end, program, wanted, command[0] ?? '');
      if (!isMissing(end)) break;
    }
    return isClosed ? null : problem;
  };

  const write = async (lines: ExportedLines, title: string): Promise<string> => {
    folder = await mkdtemp(join(temporaryFolder, 'talos-tui-'));
    const path = join(folder, fileName(title));
    const file = await open(path, 'wx', 0o600);
    try {
      await writeLines(file, lines);
    } finally {
      await file.close();
    }
    return path;
  };

  const removeFolder = async (): Promise<void> => {
    if (folder !== null) await rm(folder, { recursive: true, force: true });
    folder = null;
  };

  const handOverTo = async (program: ProgramKind, wanted: Wanted, path: string, at: () => number) => {
    let problem: string | null = isBusy;
    await handOver(async () => {
      problem = await runFirst(program, wanted, path, at());
    });
    return problem;
  };

  const openWanted = async (
    program: ProgramKind,
    wanted: Wanted,
    lines: ExportedLines,
    title: string,
    at: () => number,
  ) => {
    let path: string;
    try {
      path = await write(lines, title);
    } catch (error) {
      // Closing the opener may have deleted the temporary folder.
      if (isClosed) return null;
      return `not opened: cannot write to ${sanitizeLine(temporaryFolder)}: ${describeFileError(error).why}`;
    }
    return handOverTo(program, wanted, path, at);
  };

  const alone = async (program: ProgramKind, openIt: (wanted: Wanted) => Promise<string | null>) => {
    const wanted = resolveCommands(choices[program], places.environment);
    if (typeof wanted === 'string') return wanted;
    if (isOpening) return isBusy;
    isOpening = true;
    try {
      return await openIt(wanted);
    } finally {
      await removeFolder();
      isOpening = false;
    }
  };

  return {
    open: (program, lines, title, at) => alone(program, (wanted) => openWanted(program, wanted, lines, title, at)),
    async edit(path, line) {
      // An editor would create the file if it is missing.
      if (!(await isFile(path))) return `not opened: ${sanitizeLine(path)} does not exist`;
      return alone('editor', (wanted) => handOverTo('editor', wanted, path, () => line));
    },
    async close() {
      isClosed = true;
      await running?.end();
      await removeFolder();
    },
  };
}

/** These programs accept `+NUMBER` as the line to start at. */
const placing = new Set(['less', 'more', 'most', 'vi', 'vim', 'nvim', 'view', 'nano', 'emacs', 'kak', 'joe', 'micro']);

/** These programs accept `FILE:NUMBER`. Some need a flag before it. */
const placingBehind: Readonly<Record<string, readonly string[]>> = {
  hx: [],
  helix: [],
  subl: [],
  zed: [],
  code: ['--goto'],
  codium: ['--goto'],
};

/** Returns the arguments that open the file, at the given line if the program supports that. */
function fileArguments(command: string, path: string, at: number): readonly string[] {
  const name = basename(command);
  if (at <= 1) return [path];
  if (placing.has(name)) return [`+${at}`, path];
  const before = placingBehind[name];
  return before ? [...before, `${path}:${at}`] : [path];
}

/** Returns an error message instead if the variable's value cannot be parsed. */
function resolveCommands(choice: Choice, environment: Places['environment']): Wanted | string {
  for (const variable of choice.variables) {
    const text = environment[variable] ?? '';
    const command = splitCommand(text);
    if (command === null) return `$${variable} has an unclosed quote: ${sanitizeLine(text)}`;
    if (command.length > 0) return { variable, commands: [command] };
  }
  return { variable: null, commands: choice.standard.map((name) => [name]) };
}

function isMissing(end: ProgramEnd): boolean {
  return end.kind === 'not started' && end.code === 'ENOENT';
}

function describeProgramFailure(
  end: ProgramEnd,
  program: ProgramKind,
  { variable, commands }: Wanted,
  command: string,
) {
  const name = sanitizeLine(command);
  if (end.kind === 'exited') return end.exitCode === 0 ? null : `${name} exited with code ${end.exitCode}`;
  if (end.kind === 'killed') return `${name} was stopped by ${end.signal}`;
  const of = variable === null ? '' : ` ($${variable})`;
  if (!isMissing(end)) return `${name}${of} could not be started: ${end.code}`;
  if (variable !== null) return `program not found: ${name}${of}`;
  const names = commands.flat().join(' nor ');
  return `found neither ${names}: set $${choices[program].variables[0]} to your ${program}`;
}

/** Some pagers pass the name to a shell ($LESSOPEN), so it must not contain special characters. */
function fileName(title: string): string {
  const plain = title.replace(/[^A-Za-z0-9._]+/g, '-').slice(0, maxTitleLength);
  return `${plain.replace(/^[-.]+|[-.]+$/g, '') || 'log'}.log`;
}
