import { sanitizeLine } from './sanitize.ts';

interface Words {
  /** Shown after a colon. */
  readonly why: string;
  /** What to do about it: a sentence. */
  readonly next: string;
}

const words: Readonly<Record<string, Words>> = {
  ENOENT: { why: 'its directory does not exist', next: 'Create it first, or choose another.' },
  ENOTDIR: { why: 'part of the path is a file, not a directory', next: 'Choose another path.' },
  EISDIR: { why: 'it is a directory', next: 'Choose a file in it.' },
  EACCES: { why: 'permission denied', next: 'Choose a directory that you own.' },
  EPERM: { why: 'permission denied', next: 'Choose a directory that you own.' },
  EROFS: { why: 'it is on a read-only disk', next: 'Choose another disk.' },
  unmade: {
    why: 'it is on a read-only disk, or behind a broken symbolic link',
    next: 'Choose another directory.',
  },
  ENOSPC: { why: 'the disk is full', next: 'Free some space, or choose another disk.' },
  EDQUOT: { why: 'disk quota exceeded', next: 'Free some space, or choose another disk.' },
  EFBIG: { why: 'the file is too large for its disk', next: 'Choose another disk, or fewer lines.' },
  ENAMETOOLONG: { why: 'its name is too long', next: 'Choose a shorter one.' },
  ELOOP: { why: 'too many levels of symbolic links', next: 'Choose another path.' },
  EEXIST: { why: 'it already exists', next: 'Choose another name.' },
  EBUSY: { why: 'it is in use', next: 'Choose another path.' },
  EIO: { why: 'its disk has an error', next: 'Choose another disk.' },
  EMFILE: { why: 'too many files are open', next: 'Close other programs.' },
};

/** We make directories with all above them: Node.js then reports these two as a missing directory. */
const codeOf = ({ code, syscall }: NodeJS.ErrnoException): unknown =>
  code === 'ENOENT' && syscall === 'mkdir' ? 'unmade' : code;

/**
 * Why a file could not be written, and what to do about it.
 *
 * @throws the error itself if it is not from the file system, because it is a bug
 */
export function fileWords(error: unknown): Words {
  const code = codeOf(error as NodeJS.ErrnoException);
  if (typeof code !== 'string') throw error;
  return words[code] ?? { why: whyFailed(error), next: 'Choose another path.' };
}

/** Why something did not work, whatever was thrown: no code of the system, and no path. */
export function whyFailed(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown reason';
  const code = codeOf(error);
  if (code === 'ENOENT') return 'no such file or directory';
  const known = words[String(code)];
  // "ENODEV: no such device, open '/dev/…'"
  return known?.why ?? (sanitizeLine(error.message.replace(/^E[A-Z\d]+: ([^,]+).*$/s, '$1')) || 'unknown reason');
}

/** The same for the words of another process of ours: "spawn make ENOENT", "ENOSPC: no space left on device, write". */
export function whyTold(words: string): string {
  const [, program, ofProgram, ofFile] = /^(?:spawn (?:(.+) )?(E[A-Z\d]+)|(E[A-Z\d]+): .*)$/s.exec(words) ?? [];
  const code = ofProgram ?? ofFile;
  if (code === undefined) return sanitizeLine(words);
  const why = whyFailed(Object.assign(new Error(words), { code }));
  return program === undefined ? why : sanitizeLine(`${program}: ${why}`);
}

/** A path for a reader: the home folder as `~`, and no control characters. */
export function shownPath(path: string, homeDirectory: string): string {
  const isInHome = path === homeDirectory || path.startsWith(`${homeDirectory}/`);
  return sanitizeLine(isInHome ? `~${path.slice(homeDirectory.length)}` : path);
}

/** Makes an external text safe as part of a file name. */
export function fileNamePart(text: string): string {
  return text.replace(/[^A-Za-z0-9._-]+/g, '-').slice(0, 80);
}

/** As part of a file's name, in UTC: names then sort by the time. */
export function timePart(at: number): string {
  return new Date(at).toISOString().replaceAll(':', '-');
}
