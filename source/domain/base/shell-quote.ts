const safeWordPattern = /^[A-Za-z0-9_@+:,./-][A-Za-z0-9_@+:,./=…-]*$/;
/** As the first word of a line, these would be read as a shell keyword or an assignment, not as a command. */
const keywordOrAssignmentPattern = /^(?:case|do|done|elif|else|esac|fi|for|if|in|then|until|while|.*=.*)$/;

/** Inside quotes, fish reads a backslash as an escape if an apostrophe or another backslash follows it. */
const unquotablePattern = /'|\\(?=['\\]|$)/g;

function quoteWord(word: string, index: number): string {
  if (safeWordPattern.test(word) && !(index === 0 && keywordOrAssignmentPattern.test(word))) return word;
  return `'${word.replaceAll(unquotablePattern, "'\\$&'")}'`;
}

/**
 * Formats a command for display and copying, so that sh, bash, zsh and fish parse it into the same arguments.
 * Words without special characters stay unquoted.
 */
export function quoteForShell(args: readonly string[]): string {
  return args.map(quoteWord).join(' ');
}

/** These characters have no special meaning in any shell. A leading `=` is special in zsh, and `%` was in fish. */
const portableWordPattern = /^[A-Za-z0-9_@+:,./-][A-Za-z0-9_@%+=:,./-]*$/;

/**
 * Quotes one word so that a remote sh, bash, zsh, fish or csh reads it the same way (csh only without line breaks).
 * Apostrophes, backslashes and exclamation marks go outside the quotes, because inside them fish treats a backslash as
 * an escape and csh treats an exclamation mark as history expansion.
 * @throws Error if the word contains a NUL, which no argument can have
 */
export function quoteRemoteWord(word: string): string {
  if (word.includes('\0')) throw new Error('an argument cannot have a NUL');
  if (portableWordPattern.test(word)) return word;
  return word === '' ? "''" : word.replaceAll(/['\\!]|[^'\\!]+/g, quoteSegment);
}

const quoteSegment = (chunk: string): string => (/['\\!]/.test(chunk) ? `\\${chunk}` : `'${chunk}'`);

/** Joins the arguments into a command line for the remote shell. Throws an Error if one contains a NUL. */
export function quoteRemoteCommand(args: readonly string[]): string {
  return args.map(quoteRemoteWord).join(' ');
}
