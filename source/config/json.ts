/** The first error in a JSON text. `line` and `column` start at 1, and the column counts characters. */
export interface JsonErrorDetails {
  readonly line: number;
  readonly column: number;
  /** Describes what is wrong and what was expected. */
  readonly what: string;
}

/** No real configuration is nested this deeply. The limit keeps hostile files from exhausting the stack. */
const maxNestingDepth = 100;
/** Also matches no-break spaces pasted from web pages. The alternatives start differently to avoid backtracking. */
const whitespaceOrCommentPattern = /(?:[ \t\r\n\u00a0]+|\/\/[^\n]*|\/\*(?:[^*]|\*(?!\/))*\*\/)*/y;
const stringPattern = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y;
const literalPattern = /(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.+-])/y;

/**
 * Parses JSON with comments and trailing commas. Unlike JSON.parse, it gives the position of every error, rejects
 * duplicate keys, and stops at a depth of 100.
 */
class LenientJsonParser {
  private readonly source: string;
  private position = 0;
  /** The offset where the top-level object's content starts, and the range of each of its values. */
  readonly outer = { begin: 0, values: new Map<string, readonly [from: number, to: number]>() };

  constructor(source: string) {
    this.source = source;
  }

  /** @throws JsonSyntaxError */
  document(): unknown {
    const value = this.value(0);
    this.skipBlank();
    if (this.position < this.source.length) this.fail('nothing may follow the closing }');
    return value;
  }

  private value(depth: number): unknown {
    this.skipBlank();
    if (depth > maxNestingDepth) this.fail('nested too deeply');
    const next = this.source[this.position];
    if (next === '{') return this.object(depth);
    if (next === '[') return this.list(depth);
    if (next === '"') return this.string();
    const word = this.take(literalPattern);
    if (word !== null) return JSON.parse(word);
    return this.fail(
      next === "'"
        ? 'strings need double quotes'
        : 'expected a value: a string in double quotes, a number, true, false, a list or an object',
    );
  }

  private list(depth: number): unknown[] {
    const values: unknown[] = [];
    this.entries(']', () => values.push(this.value(depth + 1)));
    return values;
  }

  private object(depth: number): object {
    const values = new Map<string, unknown>();
    if (depth === 0) this.outer.begin = this.position + 1;
    this.entries('}', () => {
      const key = this.key(values);
      this.skipBlank();
      const from = this.position;
      values.set(key, this.value(depth + 1));
      if (depth === 0) this.outer.values.set(key, [from, this.position]);
    });
    // Like JSON.parse, this makes "__proto__" an ordinary own property.
    return Object.fromEntries(values);
  }

  /** Reads the comma-separated entries up to the closing bracket, calling `entry` for each one. */
  private entries(close: '}' | ']', entry: () => void): void {
    this.position += 1;
    this.skipBlank();
    while (!this.takeCharacter(close)) {
      entry();
      this.skipBlank();
      if (!this.takeCharacter(',') && this.source[this.position] !== close) {
        this.fail(`expected a comma or ${close}`);
      }
      this.skipBlank();
    }
  }

  private key(taken: ReadonlyMap<string, unknown>): string {
    const start = this.position;
    if (this.source[start] !== '"') this.fail('expected a key in double quotes');
    const key = this.string();
    if (taken.has(key)) {
      this.position = start;
      this.fail('duplicate key');
    }
    this.skipBlank();
    if (!this.takeCharacter(':')) this.fail('expected a colon after the key');
    return key;
  }

  private string(): string {
    const match = this.take(stringPattern);
    if (match !== null) return JSON.parse(match);
    return this.fail('this string is not closed on its line, or has a control character or an unknown \\ sequence');
  }

  private skipBlank(): void {
    this.take(whitespaceOrCommentPattern);
  }

  /** Consumes and returns the pattern's match at the current position, or returns null. */
  private take(pattern: RegExp): string | null {
    pattern.lastIndex = this.position;
    const match = pattern.exec(this.source);
    if (!match) return null;
    this.position = pattern.lastIndex;
    return match[0];
  }

  private takeCharacter(character: string): boolean {
    if (this.source[this.position] !== character) return false;
    this.position += 1;
    return true;
  }

  private fail(expected: string): never {
    const before = this.source.slice(0, this.position).split('\n');
    const next = this.source[this.position];
    let what = expected;
    if (next === undefined) what = `the file ends too early, ${expected}`;
    else if (next === '#') what = 'comments start with // here';
    else if (next === '`') what = 'remove the ``` lines of Markdown';
    else if ('“”„'.includes(next)) what = 'use straight double quotes (")';
    else if (this.source.startsWith('/*', this.position)) what = 'this comment is not closed: */ is missing';
    throw new JsonSyntaxError({ line: before.length, column: [...(before.at(-1) ?? '')].length + 1, what });
  }
}

class JsonSyntaxError extends Error {
  readonly details: JsonErrorDetails;

  constructor(details: JsonErrorDetails) {
    super(details.what);
    this.details = details;
  }
}

/** The error never quotes the text, because it might contain a secret. */
export function parseJsonWithComments(source: string): { value: unknown } | { problem: JsonErrorDetails } {
  try {
    return { value: new LenientJsonParser(source).document() };
  } catch (error) {
    if (error instanceof JsonSyntaxError) return { problem: error.details };
    throw error;
  }
}

/** Sets one key of a valid JSON object. The rest of the text stays as it is, with its comments and line ends. */
export function withJsonKey(source: string, key: string, value: unknown): string {
  const reader = new LenientJsonParser(source);
  reader.document();
  const { begin, values } = reader.outer;
  const newline = source.includes('\r\n') ? '\r\n' : '\n';
  const serialized = JSON.stringify(value, null, 2).replaceAll('\n', `${newline}  `);
  const range = values.get(key);
  if (range) return source.slice(0, range[0]) + serialized + source.slice(range[1]);
  const entry = `${newline}  ${JSON.stringify(key)}: ${serialized}${values.size > 0 ? ',' : newline}`;
  return source.slice(0, begin) + entry + source.slice(begin);
}
