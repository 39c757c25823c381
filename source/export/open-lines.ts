import { type FileHandle, open, readFile, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { HostEnv } from '../config/paths.ts';
import { describeFileError } from '../text/file-text.ts';
import { sanitizeLine, sanitizeText } from '../text/sanitize.ts';
import type { ForegroundProgram, ProgramExit, StartProgram } from './foreground-program.ts';

export type ExportedLines = Iterable<string> | AsyncIterable<string>;

/** A batch is small enough that joining it does not delay a key press. */
const batchSizeChars = 65_536;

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
    if (length >= batchSizeChars) await flush();
  }
  await flush();
  return count;
}

/** Matches a quoted or unquoted run of characters. The last alternative matches an unclosed quote. */
const wordSegmentPattern = /'[^']*'|"[^"]*"|[^\s'"]+|['"]/;
const shellWordPattern = new RegExp(`(?:${wordSegmentPattern.source})+`, 'g');
const allSegmentsPattern = new RegExp(wordSegmentPattern.source, 'g');

/**
 * Splits the value of $PAGER or $EDITOR into words at spaces, honouring '…' and "…". No shell is involved, so
 * variables, backslashes and command separators have no special meaning. Returns null if a quote is never closed.
 */
export function splitCommand(text: string): readonly string[] | null {
  const words = text.match(shellWordPattern) ?? [];
  const segments = words.map((each) => each.match(allSegmentsPattern) ?? []);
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
  readonly places: HostEnv;
  /** Creates a private folder, as the lines may hold secrets. @throws a file system error */
  readonly makeFolder: () => string;
  /** Releases the terminal while the callback runs. The callback is skipped if another program has the terminal. */
  readonly handOver: (callback: () => Promise<void>) => Promise<void>;
  readonly start: StartProgram;
}

export interface RevisedText {
  /** Null unless the user saved another text. It counts even if the editor failed afterwards. */
  readonly saved: string | null;
  readonly problem: string | null;
}

async function readRevisedText(path: string, lines: readonly string[]): Promise<RevisedText> {
  try {
    const saved = sanitizeText(await readFile(path, 'utf8')).trimEnd();
    if (saved === '') return { saved: null, problem: 'the saved file is empty' };
    return { saved: saved === lines.join('\n') ? null : saved, problem: null };
  } catch (error) {
    return { saved: null, problem: `cannot read the saved file: ${describeFileError(error).reason}` };
  }
}

interface Opener {
  /**
   * Opens the lines in the pager or editor, which takes over the terminal. `startLine` is called once all lines are
   * written and returns the 1-based line to start at. Resolves when the program exits, to an error message or null.
   */
  open(program: ProgramKind, lines: ExportedLines, title: string, startLine: () => number): Promise<string | null>;
  /** Opens one of the user's files in the editor at this line. Resolves to an error message or null. */
  edit(path: string, line: number): Promise<string | null>;
  /** Lets the user change the lines in the editor, through a private temporary file. */
  revise(lines: readonly string[], fileName: string, line: number): Promise<RevisedText>;
  /** Stops the running program and deletes its file. */
  close(): Promise<void>;
}

interface ProgramLookup {
  /** The first of these environment variables that is set wins. */
  readonly variables: readonly string[];
  /** If no variable is set, the first of these programs that is installed is used. */
  readonly standard: readonly string[];
}

const lookupByProgramKind: Readonly<Record<ProgramKind, ProgramLookup>> = {
  pager: { variables: ['PAGER'], standard: ['less', 'more'] },
  editor: { variables: ['VISUAL', 'EDITOR'], standard: ['vi', 'nano'] },
};

/** The commands are tried in order. `variable` is the environment variable that they came from, if any. */
interface CommandCandidates {
  readonly variable: string | null;
  readonly commands: readonly (readonly string[])[];
}

const maxTitleLength = 60;

const busyMessage = 'another program is already opening';

/** Opens lines in the user's pager or editor through a temporary file. Only one program runs at a time. */
export function createPagerEditorOpener({ places, makeFolder, handOver, start }: OpenerOptions): Opener {
  let isOpening = false;
  let isClosed = false;
  let folder: string | null = null;
  let running: ForegroundProgram | null = null;

  const run = async (command: readonly string[]): Promise<ProgramExit> => {
    running = start(command, places.environment);
    const end = await running.ended;
    running = null;
    return end;
  };

  /** Runs the first command that is installed. */
  const runFirst = async (program: ProgramKind, candidates: CommandCandidates, path: string, startLine: number) => {
    let problem: string | null = null;
    for (const command of candidates.commands) {
      if (isClosed) return null;
      const end = await run([...command, ...buildFileArguments(command[0] ?? '', path, startLine)]);
      problem = describeProgramFailure(end, program, candidates, command[0] ?? '');
      if (!isProgramMissing(end)) break;
    }
    return isClosed ? null : problem;
  };

  const write = async (lines: ExportedLines, fileName: string): Promise<string> => {
    folder = makeFolder();
    const path = join(folder, fileName);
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

  const handOverTo = async (
    program: ProgramKind,
    candidates: CommandCandidates,
    path: string,
    startLine: () => number,
  ) => {
    let problem: string | null = busyMessage;
    await handOver(async () => {
      problem = await runFirst(program, candidates, path, startLine());
    });
    return problem;
  };

  const withFile = async (lines: ExportedLines, fileName: string, openIt: (path: string) => Promise<string | null>) => {
    let path: string;
    try {
      path = await write(lines, fileName);
    } catch (error) {
      // Closing the opener may have deleted the temporary folder.
      if (isClosed) return null;
      return `not opened: cannot write a temporary file: ${describeFileError(error).reason}`;
    }
    return openIt(path);
  };

  const runExclusive = async (
    program: ProgramKind,
    openIt: (candidates: CommandCandidates) => Promise<string | null>,
  ) => {
    const candidates = resolveCommands(lookupByProgramKind[program], places.environment);
    if (typeof candidates === 'string') return candidates;
    if (isOpening) return busyMessage;
    isOpening = true;
    try {
      return await openIt(candidates);
    } finally {
      await removeFolder();
      isOpening = false;
    }
  };

  return {
    open: (program, lines, title, startLine) =>
      runExclusive(program, (candidates) =>
        withFile(lines, toSafeFileName(title), (path) => handOverTo(program, candidates, path, startLine)),
      ),
    async edit(path, line) {
      // An editor would create the file if it is missing.
      if (!(await isFile(path))) return `not opened: ${sanitizeLine(path)} does not exist`;
      return runExclusive('editor', (candidates) => handOverTo('editor', candidates, path, () => line));
    },
    async revise(lines, fileName, line) {
      let read: RevisedText = { saved: null, problem: null };
      const problem = await runExclusive('editor', (candidates) =>
        withFile(lines, fileName, async (path) => {
          const failure = await handOverTo('editor', candidates, path, () => line);
          read = await readRevisedText(path, lines);
          return failure;
        }),
      );
      return { saved: read.saved, problem: problem ?? read.problem };
    },
    async close() {
      isClosed = true;
      await running?.end();
      await removeFolder();
    },
  };
}

/** These programs accept `+NUMBER` as the line to start at. */
const plusLinePrograms = new Set([
  'less',
  'more',
  'most',
  'vi',
  'vim',
  'nvim',
  'view',
  'nano',
  'emacs',
  'kak',
  'joe',
  'micro',
]);

/** These programs accept `FILE:NUMBER`. Some need a flag before it. */
const colonLineFlagsByProgram: Readonly<Record<string, readonly string[]>> = {
  hx: [],
  helix: [],
  subl: [],
  zed: [],
  code: ['--goto'],
  codium: ['--goto'],
};

/** Returns the arguments that open the file, at the given line if the program supports that. */
function buildFileArguments(command: string, path: string, startLine: number): readonly string[] {
  const name = basename(command);
  if (startLine <= 1) return [path];
  if (plusLinePrograms.has(name)) return [`+${startLine}`, path];
  const before = colonLineFlagsByProgram[name];
  return before ? [...before, `${path}:${startLine}`] : [path];
}

/** Returns an error message instead if the variable's value cannot be parsed. */
function resolveCommands(lookup: ProgramLookup, environment: HostEnv['environment']): CommandCandidates | string {
  for (const variable of lookup.variables) {
    const text = environment[variable] ?? '';
    const command = splitCommand(text);
    if (command === null) return `$${variable} has an unclosed quote: ${sanitizeLine(text)}`;
    if (command.length > 0) return { variable, commands: [command] };
  }
  return { variable: null, commands: lookup.standard.map((name) => [name]) };
}

function isProgramMissing(end: ProgramExit): boolean {
  return end.kind === 'not started' && end.code === 'ENOENT';
}

function describeProgramFailure(
  end: ProgramExit,
  program: ProgramKind,
  { variable, commands }: CommandCandidates,
  command: string,
) {
  const name = sanitizeLine(command);
  if (end.kind === 'exited') return end.exitCode === 0 ? null : `${name} exited with code ${end.exitCode}`;
  if (end.kind === 'killed') return `${name} was stopped by ${end.signal}`;
  const variableSuffix = variable === null ? '' : ` ($${variable})`;
  if (!isProgramMissing(end)) return `${name}${variableSuffix} could not be started: ${end.code}`;
  if (variable !== null) return `program not found: ${name}${variableSuffix}`;
  const names = commands.flat().join(' nor ');
  return `found neither ${names}: set $${lookupByProgramKind[program].variables[0]} to your ${program}`;
}

/** Some pagers pass the name to a shell ($LESSOPEN), so it must not contain special characters. */
function toSafeFileName(title: string): string {
  const plain = title.replace(/[^A-Za-z0-9._]+/g, '-').slice(0, maxTitleLength);
  return `${plain.replace(/^[-.]+|[-.]+$/g, '') || 'log'}.log`;
}
