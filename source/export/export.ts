import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expandPath, type Places, stateFolder } from '../config/paths.ts';
import { createFile, isThere, makePrivateFolder, replaceFile } from '../config/private-file.ts';
import { clipboardSequence } from '../terminal/clipboard.ts';
import { fileWords, shownPath } from '../text/file-words.ts';
import { createOpener, type ExportedLines, type OpenerOptions, type ProgramKind, writeLines } from './open-lines.ts';

const countLines = (count: number): string => `${count} line${count === 1 ? '' : 's'}`;

/** The result; or the problem with a remedy; then no incomplete file is left. */
type SaveResult = { readonly sentence: string } | { readonly problem: string };

/**
 * Writes the lines to a new file; never replaces a file.
 *
 * @param typed as the user wrote it: from the working directory, or with `~/`; blanks around it do not count
 */
async function saveLines(places: Places, typed: string, lines: ExportedLines): Promise<SaveResult> {
  const name = typed.trim();
  if (name === '') return { problem: 'not saved: type a file name' };
  const path = expandPath(name, places.workingDirectory, places.homeDirectory);
  const shown = shownPath(path, places.homeDirectory);
  const isTaken = { problem: `not saved, the file already exists: choose a name other than ${shown}` };
  try {
    if (name.endsWith('/') || (await isFolder(path))) throw Object.assign(new Error(name), { code: 'EISDIR' });
    // Said before a million lines are written, not after.
    if (await isThere(path)) return isTaken;
    let count = 0;
    await createFile(path, async (file) => {
      count = await writeLines(file, lines);
    });
    return { sentence: `saved ${countLines(count)} to ${shown}` };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return isTaken;
    const { why, next } = fileWords(error);
    return { problem: `not saved, ${why}. ${next} (${shown})` };
  }
}

/** Behind a symbolic link, too. */
async function isFolder(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch {
    // Nothing, or a broken symbolic link; anything else comes again when the file is written.
    return false;
  }
}

/**
 * To the terminal's clipboard, by `write`, and to copied.txt in the state folder, which works everywhere.
 *
 * @returns one sentence that says which of the two was done
 */
async function copyText(
  places: Places,
  text: string,
  write: (sequence: string) => void,
  what?: string,
): Promise<string> {
  if (text === '') return 'nothing to copy';
  const { sequence, note } = clipboardSequence(text, places.environment);
  if (sequence !== null) write(sequence);
  const path = join(stateFolder(places), 'copied.txt');
  const shown = shownPath(path, places.homeDirectory);
  const ended = text.endsWith('\n') ? text : `${text}\n`;
  const count = what ?? countLines(ended.split('\n').length - 1);
  try {
    await makePrivateFolder(stateFolder(places));
    await replaceFile(path, (file) => file.writeFile(ended));
  } catch (error) {
    const { why } = fileWords(error);
    if (sequence === null) return `${count} not copied: ${note}; not written to ${shown} either: ${why}`;
    return `copied ${count} ${note}, but not written to ${shown}: ${why}`;
  }
  if (sequence === null) return `copied ${count} to ${shown} only: ${note}`;
  return `copied ${count} ${note}; also in ${shown}`;
}

/** Copies, saves and opens lines. */
export interface Exporter {
  /** Where files are saved whose path is not absolute, e.g. "~/talos". */
  readonly folder: string;
  /**
   * Copies to the terminal's clipboard, and to a file that always works. Resolves to a sentence that says
   * which of them worked, and names what was copied: `what`, or the number of lines.
   */
  copy(text: string, what?: string): Promise<string>;
  /** Writes the lines to a new file, whole or not at all. They are asked for as the disk takes them. */
  save(path: string, lines: ExportedLines): Promise<SaveResult>;
  /**
   * $PAGER (else less, else more) or $VISUAL, $EDITOR (else vi, nano) on these lines, with the terminal handed over.
   * `at`: the number of the line it should begin at, from 1; asked for when all lines are written.
   * Resolves when the program has ended: to null, or to a sentence about what went wrong.
   */
  open(program: ProgramKind, lines: ExportedLines, title: string, at: () => number): Promise<string | null>;
  /**
   * Opens a file of the user's own, at this line, in the same editor. Resolves when the editor has ended: to null, or to a
   * sentence about what went wrong.
   */
  edit(path: string, line: number): Promise<string | null>;
  /** Stops the program that has the terminal, and deletes the temporary file. */
  close(): Promise<void>;
}

interface TakeAwayOptions extends OpenerOptions {
  /** Writes to the terminal what moves no cursor. */
  readonly write: (sequence: string) => void;
}

export function createExporter(options: TakeAwayOptions): Exporter {
  const { places, write } = options;
  const opener = createOpener(options);
  return {
    folder: shownPath(places.workingDirectory, places.homeDirectory),
    copy: (text, what) => copyText(places, text, write, what),
    save: (path, lines) => saveLines(places, path, lines),
    open: opener.open,
    edit: opener.edit,
    close: opener.close,
  };
}
