import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expandPath, getStateFolder, type HostEnv } from '../config/paths.ts';
import { createFileAtomically, makePrivateFolder, pathExists, replaceFileAtomically } from '../config/private-file.ts';
import { buildClipboardSequence } from '../terminal/clipboard.ts';
import { describeFileError, formatDisplayPath } from '../text/file-text.ts';
import { createPagerEditorOpener, type ExportedLines, type OpenerOptions, writeLines } from './open-lines.ts';
import { copyWithProgram } from './system-clipboard.ts';

const formatLineCount = (count: number): string => `${count} line${count === 1 ? '' : 's'}`;

/** The result is a success message, or an error message with a remedy. A failed save leaves no incomplete file. */
type SaveResult = { readonly sentence: string } | { readonly problem: string };

/**
 * Writes the lines to a new file. An existing file is never replaced.
 * @param typed - the path as typed, which may be relative or start with `~/`; surrounding spaces are ignored
 */
async function saveLines(places: HostEnv, typed: string, lines: ExportedLines): Promise<SaveResult> {
  const name = typed.trim();
  if (name === '') return { problem: 'not saved: type a file name' };
  const path = expandPath(name, places.workingDirectory, places.homeDirectory);
  const displayPath = formatDisplayPath(path, places.homeDirectory);
  const existsResult = { problem: `not saved, the file already exists: choose a name other than ${displayPath}` };
  try {
    if (name.endsWith('/') || (await isFolder(path))) throw Object.assign(new Error(name), { code: 'EISDIR' });
    // Checking early avoids writing a million lines before reporting the conflict.
    if (await pathExists(path)) return existsResult;
    let count = 0;
    await createFileAtomically(path, async (file) => {
      count = await writeLines(file, lines);
    });
    return { sentence: `saved ${formatLineCount(count)} to ${displayPath}` };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return existsResult;
    const { reason, next } = describeFileError(error);
    return { problem: `not saved, ${reason}. ${next} (${displayPath})` };
  }
}

/** Follows symbolic links. */
async function isFolder(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch {
    // The path is missing or a broken link. Any other error will occur again when the file is written.
    return false;
  }
}

/**
 * Copies the text to the terminal's clipboard and, as a fallback, to copied.txt in the state folder.
 * @returns a sentence that says which of the two succeeded
 */
async function copyText(
  places: HostEnv,
  text: string,
  write: (sequence: string) => void,
  label?: string,
): Promise<string> {
  if (text === '') return 'nothing to copy';
  const byTerminal = buildClipboardSequence(text, places.environment);
  // Both are tried, because a local tmux may have been attached over SSH since.
  if (byTerminal.sequence !== null) write(byTerminal.sequence);
  const isCopied = await copyWithProgram(text, places.environment);
  const [note, isLost] = isCopied ? ['to the clipboard', false] : [byTerminal.note, byTerminal.sequence === null];
  const path = join(getStateFolder(places), 'copied.txt');
  const displayPath = formatDisplayPath(path, places.homeDirectory);
  const content = text.endsWith('\n') ? text : `${text}\n`;
  const count = label ?? formatLineCount(content.split('\n').length - 1);
  try {
    await makePrivateFolder(getStateFolder(places));
    await replaceFileAtomically(path, (file) => file.writeFile(content));
  } catch (error) {
    const { reason } = describeFileError(error);
    if (isLost) return `${count} not copied: ${note}; not written to ${displayPath} either: ${reason}`;
    return `copied ${count} ${note}, but not written to ${displayPath}: ${reason}`;
  }
  if (isLost) return `copied ${count} to ${displayPath} only: ${note}`;
  return `copied ${count} ${note}; also in ${displayPath}`;
}

interface ExporterOptions extends OpenerOptions {
  /** Writes an escape sequence to the terminal. The sequence must not move the cursor. */
  readonly write: (sequence: string) => void;
}

export function createExporter(options: ExporterOptions) {
  const { places, write } = options;
  return {
    ...createPagerEditorOpener(options),
    /** Relative paths are resolved against this folder, e.g. "~/talos". */
    folder: formatDisplayPath(places.workingDirectory, places.homeDirectory),
    /** The result names what was copied: `label`, or else the number of lines. */
    copy: (text: string, label?: string) => copyText(places, text, write, label),
    /** The lines are consumed as fast as the disk allows. */
    save: (path: string, lines: ExportedLines) => saveLines(places, path, lines),
  };
}
