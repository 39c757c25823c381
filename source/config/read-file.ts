import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { decodeText } from '../text/decode.ts';
import { AppError } from '../text/errors.ts';
import { explainError } from '../text/file-text.ts';
import { sanitizeLine } from '../text/sanitize.ts';

const bytesPerMebibyte = 1024 * 1024;
/** This is far more than any configuration needs, but keeps a wrong path from filling the memory. */
export const defaultMaxMebibytes = 1;

/** The text of a file, or the reason it could not be read and a remedy. */
export type TextFileResult = { readonly text: string } | { readonly problem: string; readonly hint: string };

/** Returns null if the file does not exist. Pipes, oversized files and binary files are rejected. */
export async function readTextFile(path: string, maxMebibytes = defaultMaxMebibytes): Promise<TextFileResult | null> {
  try {
    return { text: await readRegularTextFile(path, maxMebibytes) };
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    const [problem, hint] = describeReadError(error as NodeJS.ErrnoException, maxMebibytes);
    return { problem, hint };
  }
}

/**
 * Returns the text of a configuration file, or null if it does not exist.
 * @param fileKind - used in messages, e.g. `configuration file` or `talosconfig`
 * @throws AppError `configuration` if the file is unreadable, too large, not text or not a regular file (a pipe would
 * be empty when talosctl reads the talosconfig again)
 */
export async function readConfigurationFile(
  path: string,
  fileKind: string,
  maxMebibytes = defaultMaxMebibytes,
): Promise<string | null> {
  const result = await readTextFile(path, maxMebibytes);
  if (result === null || 'text' in result) return result?.text ?? null;
  const message = `The ${fileKind} ${sanitizeLine(path)} cannot be read: ${result.problem}.`;
  throw new AppError('configuration', message, result.hint);
}

async function readRegularTextFile(path: string, maxMebibytes: number): Promise<string> {
  // Without O_NONBLOCK, opening a pipe waits until somebody writes to it.
  await using handle = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const { size, isFile } = await handle.stat().then((stat) => ({ size: stat.size, isFile: stat.isFile() }));
  if (!isFile) throw Object.assign(new Error('no file'), { code: 'no-file' });
  if (size > maxMebibytes * bytesPerMebibyte) throw Object.assign(new Error('too large'), { code: 'too-large' });
  const decoded = decodeText(await handle.readFile());
  if ('text' in decoded) return decoded.text;
  throw Object.assign(new Error(decoded.problem), { code: 'no-text' });
}

function describeReadError(error: NodeJS.ErrnoException, maxMebibytes: number): [string, string] {
  switch (error.code) {
    case 'no-file':
    case 'EISDIR':
      return ['it is not a regular file', 'Use a file, not a directory or a pipe.'];
    case 'too-large':
      return [`it is larger than ${maxMebibytes} MiB`, 'Check that it is the right file.'];
    case 'no-text':
      return [error.message, 'Save it as UTF-8.'];
    case 'EACCES':
    case 'EPERM':
      return ['permission denied', 'Check its owner and permissions with ls -l.'];
    default:
      return [explainError(error), 'Check the path.'];
  }
}
