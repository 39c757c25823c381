import { sanitizeLine } from './sanitize.ts';

interface FileErrorText {
  /** The reason for the error, worded to follow a colon in a message. */
  readonly reason: string;
  /** A sentence that tells the user what to do. */
  readonly next: string;
}

const errorTextByCode: Readonly<Record<string, FileErrorText>> = {
  ENOENT: { reason: 'its directory does not exist', next: 'Create it first, or choose another.' },
  ENOTDIR: { reason: 'part of the path is a file, not a directory', next: 'Choose another path.' },
  EISDIR: { reason: 'it is a directory', next: 'Choose a file in it.' },
  EACCES: { reason: 'permission denied', next: 'Choose a directory that you own.' },
  EPERM: { reason: 'permission denied', next: 'Choose a directory that you own.' },
  EROFS: { reason: 'it is on a read-only disk', next: 'Choose another disk.' },
  unmade: {
    reason: 'it is on a read-only disk, or behind a broken symbolic link',
    next: 'Choose another directory.',
  },
  ENOSPC: { reason: 'the disk is full', next: 'Free some space, or choose another disk.' },
  EDQUOT: { reason: 'disk quota exceeded', next: 'Free some space, or choose another disk.' },
  EFBIG: { reason: 'the file is too large for its disk', next: 'Choose another disk, or fewer lines.' },
  ENAMETOOLONG: { reason: 'its name is too long', next: 'Choose a shorter one.' },
  ELOOP: { reason: 'too many levels of symbolic links', next: 'Choose another path.' },
  EEXIST: { reason: 'it already exists', next: 'Choose another name.' },
  EBUSY: { reason: 'it is in use', next: 'Choose another path.' },
  EIO: { reason: 'its disk has an error', next: 'Choose another disk.' },
  EMFILE: { reason: 'too many files are open', next: 'Close other programs.' },
};

/** Directories are created recursively, so ENOENT from mkdir means a read-only disk or a broken symbolic link. */
const getErrorCode = ({ code, syscall }: NodeJS.ErrnoException): unknown =>
  code === 'ENOENT' && syscall === 'mkdir' ? 'unmade' : code;

/**
 * Explains why a file could not be written and what to do about it.
 * @throws the error itself if it is not from the file system, because it is then a bug
 */
export function describeFileError(error: unknown): FileErrorText {
  const code = getErrorCode(error as NodeJS.ErrnoException);
  if (typeof code !== 'string') throw error;
  return errorTextByCode[code] ?? { reason: explainError(error), next: 'Choose another path.' };
}

/** Returns a short reason for any thrown value, without the system error code or the path. */
export function explainError(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown reason';
  const code = getErrorCode(error);
  if (code === 'ENOENT') return 'no such file or directory';
  const known = errorTextByCode[String(code)];
  // This extracts "no such device" from "ENODEV: no such device, open '/dev/…'".
  return known?.reason ?? (sanitizeLine(error.message.replace(/^E[A-Z\d]+: ([^,]+).*$/s, '$1')) || 'unknown reason');
}

/** Like `explainError`, for a message from another talos-tui process, such as "spawn make ENOENT". */
export function explainErrorMessage(text: string): string {
  const [, program, spawnCode, fileCode] = /^(?:spawn (?:(.+) )?(E[A-Z\d]+)|(E[A-Z\d]+): .*)$/s.exec(text) ?? [];
  const code = spawnCode ?? fileCode;
  if (code === undefined) return sanitizeLine(text);
  const reason = explainError(Object.assign(new Error(text), { code }));
  return program === undefined ? reason : sanitizeLine(`${program}: ${reason}`);
}

/** Abbreviates the home folder to `~` and removes control characters. */
export function formatDisplayPath(path: string, homeDirectory: string): string {
  const isInHome = path === homeDirectory || path.startsWith(`${homeDirectory}/`);
  return sanitizeLine(isInHome ? `~${path.slice(homeDirectory.length)}` : path);
}

export function toFileNamePart(text: string): string {
  return text.replace(/[^A-Za-z0-9._-]+/g, '-').slice(0, 80);
}

/** The time is in UTC, so that file names sort chronologically. */
export function formatFileTimestamp(at: number): string {
  return new Date(at).toISOString().replaceAll(':', '-');
}
