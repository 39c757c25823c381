/*
 * Formatting a line costs far more than searching it. The shown text consists of pieces of the raw line, joined by
 * spaces and "=", and of decoded escapes. So the raw line mostly tells that its shown text cannot match.
 */

export interface SearchClues {
  /** The raw text of every matching line has this. It is global: set `lastIndex` before each use. */
  readonly clue: RegExp | null;
  /** Returns true if a line might match as it is shown, although its raw text does not. */
  mayMatchShown(line: string): boolean;
}

/** No logger escapes these characters, and formatting adds none of them. */
const stableWordPattern = /[\w!#$%()*,.:;?@[\]^|~-]+/g;
const nonQuoteEscapePattern = /\\[^"]/;

/** A match has all the words of one of the `alternatives`. */
function buildClues(alternatives: readonly string[], canSpanFields: boolean): SearchClues {
  const words = alternatives.map((text) =>
    [...(text.match(stableWordPattern) ?? [])].sort((a, b) => b.length - a.length).map(RegExp.escape),
  );
  const patterns = words.map((all) => all.map((word) => new RegExp(word, 'i')));
  return {
    clue: words.every(({ length }) => length > 0) ? new RegExp(words.map(([first]) => first).join('|'), 'gi') : null,
    mayMatchShown: (line) =>
      (canSpanFields || (line.includes('\\') && nonQuoteEscapePattern.test(line))) &&
      patterns.some((all) => all.every((word) => word.test(line))),
  };
}

/** Returns a regex source that also finds the text as JSON writes it: `pid=273` as `pid":273`, and `"` as `\"`. */
export function toJsonTolerantSource(text: string): string {
  return text.replace(/="?|"|[^="]+/g, (part) => {
    if (part === '"') return '\\\\?"';
    if (part === '=') return '(?:="?|" ?: ?"?)';
    return part === '="' ? '(?:=\\\\?|" ?: ?)"' : RegExp.escape(part);
  });
}

/** The search itself must use `toJsonTolerantSource`, which covers everything within one field. */
export const findTextClues = (texts: readonly string[]): SearchClues =>
  buildClues(
    texts,
    texts.some((text) => text.includes(' ')),
  );

/** Codes, quoting, named classes and flags are not analysed. */
const rareSyntaxPattern = /\\[xupPQc\d]|\[:|\[\^?\]|\(\?[a-zA-Z-]*\)[?*+{]/;
/** Captures an escape, a class or a character, and its counts. */
const atomPattern = /(\\.|\[(?:\\.|[^\]\\])*\]|.)((?:[?*+]|\{\d+,?\d*\})*)/gsu;
/** These match within one word. A space before a digit does not separate fields, because a key starts with a letter. */
const withinFieldPattern =
  /\\[dwb./]|\[(?:a-[fz]|A-[FZ]|\d-\d|\\[dw]|[\w.])+-?\]| (?=\d|\\d|\[0-9\])|[\w()|?*+{},:/-]/g;

/** Only the characters outside groups and classes count as required. */
export function findRegexClues(source: string): SearchClues {
  if (rareSyntaxPattern.test(source)) return buildClues([''], true);
  let required = '';
  let depth = 0;
  for (const [, atom = '', counts] of source.matchAll(atomPattern)) {
    depth += Number(atom === '(') - Number(atom === ')');
    const isLiteral = depth === 0 && counts === '' && /^(?:\\[^\w\s]|[^\s.^$)|])$/.test(atom);
    if (depth === 0 && atom === '|') required += '\n';
    else required += isLiteral ? atom.slice(-1) : ' ';
  }
  return buildClues(required.split('\n'), source.replace(withinFieldPattern, '') !== '');
}
