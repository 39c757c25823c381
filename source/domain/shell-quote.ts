const plain = /^[A-Za-z0-9_@+:,./-][A-Za-z0-9_@+:,./=…-]*$/;
/** At the start of a line these are no command but words of the shell's own language, or an assignment. */
const meansMore = /^(?:case|do|done|elif|else|esac|fi|for|if|in|then|until|while|.*=.*)$/;

function quoted(word: string, index: number): string {
  if (plain.test(word) && !(index === 0 && meansMore.test(word))) return word;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * A command as a POSIX shell reads it back, word for word: for showing and copying what is started without any shell.
 * Words that mean nothing to a shell stay as they are.
 */
export function quoteForShell(words: readonly string[]): string {
  return words.map(quoted).join(' ');
}

/** Characters without a meaning in any shell. At the start, `=` is special in zsh, and `%` was in fish. */
const plainInAnyShell = /^[A-Za-z0-9_@+:,./-][A-Za-z0-9_@%+=:,./-]*$/;

/**
 * Quotes one word for the shell at the other end of an SSH connection: sh, bash, zsh, fish and csh read it
 * alike, csh only without line breaks. Apostrophes, backslashes and exclamation marks stand outside of the
 * quotes, for between them fish takes a backslash for more than itself, and csh an exclamation mark for an
 * earlier command.
 *
 * @throws Error for a NUL, which no argument can have
 */
export function quoteWord(word: string): string {
  if (word.includes('\0')) throw new Error('an argument cannot have a NUL');
  if (plainInAnyShell.test(word)) return word;
  return word === '' ? "''" : word.replaceAll(/['\\!]|[^'\\!]+/g, quotePiece);
}

const quotePiece = (piece: string): string => (/['\\!]/.test(piece) ? `\\${piece}` : `'${piece}'`);

/** A command line for that shell, as from an argument array. @throws Error as `quoteWord` */
export function quoteLine(words: readonly string[]): string {
  return words.map(quoteWord).join(' ');
}
