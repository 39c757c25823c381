import { applyEdits, getNodeValue, modify, type Node, parseTree, printParseErrorCode, visit } from 'jsonc-parser';

/** The first error in a JSON text. `line` and `column` start at 1, and the column counts characters. */
export interface JsonErrorDetails {
  readonly line: number;
  readonly column: number;
  /** Describes what is wrong and what was expected. */
  readonly what: string;
}

/** No real configuration is nested this deeply. The limit keeps hostile files from exhausting the stack. */
export const maxNestingDepth = 100;
const parseOptions = { allowTrailingComma: true };

const valueExpectedText = 'expected a value: a string in double quotes, a number, true, false, a list or an object';

const textByErrorName: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'unexpected text; keys and strings need double quotes',
  PropertyNameExpected: 'expected a key in double quotes',
  ColonExpected: 'expected a colon after the key',
  CommaExpected: 'expected a comma or the closing bracket',
  CloseBraceExpected: 'expected a comma or }',
  CloseBracketExpected: 'expected a comma or ]',
  EndOfFileExpected: 'nothing may follow the closing }',
  UnexpectedEndOfComment: 'this comment is not closed: */ is missing',
  UnexpectedEndOfString: 'this string is not closed on its line',
  InvalidUnicode: 'this string has an unknown \\ sequence',
  InvalidEscapeCharacter: 'this string has an unknown \\ sequence',
  InvalidCharacter: 'this string has a control character',
};

/** These mistakes are invisible or come from pasting. They are matched against the text at the error. */
const pasteHints: readonly (readonly [RegExp, string])[] = [
  [/^#/, 'comments start with // here'],
  [/^`/, 'remove the ``` lines of Markdown'],
  [/^[“”„]/, 'use straight double quotes (")'],
  [/^\u00a0/, 'this is a no-break space: type the space again'],
];

class JsonSyntaxError extends Error {
  readonly offset: number;

  constructor(offset: number, what: string) {
    super(what);
    this.offset = offset;
  }
}

/** @throws JsonSyntaxError at the first mistake, including those that the library would accept */
function checkSyntax(source: string): void {
  const openValues: Set<string>[] = [];
  function open(offset: number): void {
    openValues.push(new Set());
    if (openValues.length > maxNestingDepth)
      throw new JsonSyntaxError(offset, `nested more than ${maxNestingDepth} levels deep`);
  }
  const close = (): void => void openValues.pop();
  function onObjectProperty(key: string, offset: number): void {
    const keys = openValues.at(-1);
    if (keys?.has(key)) throw new JsonSyntaxError(offset, 'duplicate key');
    keys?.add(key);
  }
  function onError(code: number, offset: number): never {
    throw new JsonSyntaxError(offset, textByErrorName[printParseErrorCode(code)] ?? valueExpectedText);
  }
  const nesting = { onObjectBegin: open, onArrayBegin: open, onObjectEnd: close, onArrayEnd: close };
  visit(source, { ...nesting, onObjectProperty, onError }, parseOptions);
}

function describeSyntaxError(source: string, { offset, message }: JsonSyntaxError): JsonErrorDetails {
  const linesBefore = source.slice(0, offset).split(/\r\n?|\n/);
  const place = { line: linesBefore.length, column: [...(linesBefore.at(-1) ?? '')].length + 1 };
  const rest = source.slice(offset);
  if (rest === '') return { ...place, what: `the file ends too early, ${message}` };
  const hint = pasteHints.find(([pattern]) => pattern.test(rest))?.[1];
  return { ...place, what: hint ?? message };
}

/** Accepts comments and trailing commas. The error never quotes the text, because it might contain a secret. */
export function parseJsonWithComments(source: string): { value: unknown } | { problem: JsonErrorDetails } {
  try {
    checkSyntax(source);
  } catch (error) {
    if (error instanceof JsonSyntaxError) return { problem: describeSyntaxError(source, error) };
    throw error;
  }
  // The library's `parse` would let a key "__proto__" set the prototype. The tree's objects have none until cloned.
  const tree = parseTree(source, [], parseOptions) as Node;
  return { value: structuredClone(getNodeValue(tree)) };
}

/** Sets one key of a valid JSON object, and keeps the text's comments and line ends. */
export function withJsonKey(source: string, key: string, value: unknown): string {
  const formattingOptions = { insertSpaces: true, tabSize: 2 };
  // At the end, a new key would come between the last one and its comment.
  return applyEdits(source, modify(source, [key], value, { formattingOptions, getInsertionIndex: () => 0 }));
}
