/** Matches one line at a time. */
export interface LineMatcher {
  test(line: string): boolean;
  /** Returns the matches as UTF-16 offsets. Some may be empty. */
  findAll(line: string): readonly { readonly from: number; readonly to: number }[];
}

export interface SearchProblem {
  /** The sentence has no initial capital and no full stop. */
  readonly problem: string;
  /** If this is set, call `loadRegexEngine` and try again. */
  readonly needsEngine?: true;
}

let engine: typeof import('re2js').RE2JS | null = null;

/** RE2 takes linear time whatever the user types. It is large, so it is loaded for the first regular expression. */
export async function loadRegexEngine(): Promise<void> {
  engine ??= (await import('re2js')).RE2JS;
}

/** A token is the start of a special group, an escape, a class, a count without a minimum, or a character. */
const tokenPattern = /\(\?(?:<?[=!]|P?<[^>]*>)|\\(?:k<|.)|\[(?:\\.|[^\]\\])*\]|\{,\d+\}|./gsu;

/** RE2 reads all but the first as plain text, and would silently find nothing. */
function findUnsupportedSyntax(token: string): string | null {
  if (/^(?:\(\?<?[=!]|\\[1-9]|\\k<)/.test(token)) {
    return 'look-around and back-references are not supported, because they can take forever';
  }
  if (/^\\[<>]$/.test(token)) return `${token} is not supported; use \\b for the start or end of a word`;
  if (/^\\[eghijlmoqyCF-ORTUVXYZ]$/.test(token)) return `invalid regular expression: ${token} has no meaning`;
  return token.startsWith('{,') ? `a count needs a minimum: write {0${token.slice(1)}` : null;
}

const escapePattern = /\\(?:x([\da-f]{2})|u([\da-f]{4})|[xu]\{([\da-f]{1,5})\}|p\{[^}]*\}|.)|\(\?P?<[^>]*>/gis;

/** A letter that is written by its code counts, but `\S` and the name of a group do not. */
function hasCapital(source: string): boolean {
  const letters = source.replace(escapePattern, (_, byte, unit, point) =>
    String.fromCodePoint(Number.parseInt(byte ?? unit ?? point ?? '20', 16)),
  );
  return /\p{Lu}|\[:upper:\]/u.test(letters) || source.includes('\\p{Lu}');
}

/** Returns true unless a flag, a code or a range such as [.-_] could stand for capitals. */
function isPlainLowerCase(tokens: readonly string[]): boolean {
  const hasOddRange = (token: string): boolean => /^\[.+-.+\]$/.test(token.replace(/[a-z]-[a-z]|\d-\d/g, 'a'));
  return !/[^ -~]|\\[xupP0]|\(\?[^:]|\[:/.test(tokens.join('')) && !tokens.some(hasOddRange);
}

/** JavaScript reads the hyphen in [.-\w] and [\w-.] as itself. */
function escapeLooseHyphens(token: string): string {
  if (!token.startsWith('[')) return token;
  return token.replace(/^\[\^?|(\\.|[^\\])-(\\.|[^\\\]])|\\./gsu, (part, from = '', to = '') =>
    [from, to].some((end) => /^\\[dsw]$/i.test(end))
      ? [from, '-', to].map((bound) => (bound === '-' ? '\\-' : bound)).join('')
      : part,
  );
}

/** Each character of a line may cost one step for every instruction. */
export const maxInstructions = 2500;

/** Parses a regular expression in the syntax of Go or JavaScript. Ignores case unless it has a capital letter. */
export function parseUserRegex(source: string): LineMatcher | SearchProblem {
  const tokens = source.match(tokenPattern) ?? [];
  const problem = tokens.map(findUnsupportedSyntax).find((unsupported) => unsupported !== null);
  if (problem) return { problem };
  if (engine === null) return { problem: 'loading regular expressions', needsEngine: true };
  try {
    const text = engine.translateRegExp(tokens.map(escapeLooseHyphens).join(''));
    const ignoresCase = !hasCapital(source);
    const regex = engine.compile(text, ignoresCase ? engine.CASE_INSENSITIVE : 0);
    if (regex.programSize() > maxInstructions)
      return { problem: `the regular expression is too large: it needs more than ${maxInstructions} instructions` };
    // RE2 skips lines that lack the expression's fixed words, but not if it ignores case. That is four times as fast.
    const lowerCase = ignoresCase && isPlainLowerCase(tokens) ? engine.compile(text) : null;
    return {
      test: (line) => (lowerCase && !line.includes('İ') ? lowerCase.test(line.toLowerCase()) : regex.test(line)),
      findAll(line) {
        const ranges = [];
        for (const matcher = regex.matcher(line); matcher.find();)
          ranges.push({ from: matcher.start(), to: matcher.end() });
        return ranges;
      },
    };
  } catch (error) {
    // Only the reason is taken from the message, because the screen already shows the expression.
    const [, reason = 'not understood'] = /regexp: ([^:]*)/.exec(String(error)) ?? [];
    return { problem: `invalid regular expression: ${reason}` };
  }
}
