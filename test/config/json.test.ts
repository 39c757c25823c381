import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseJsonWithComments, withJsonKey } from '../../source/config/json.ts';
import { cases } from '../helpers/property-seed.ts';

function mistakeIn(text: string): string {
  const parsed = parseJsonWithComments(text);
  if (!('problem' in parsed)) return 'no mistake';
  const { line, column, what } = parsed.problem;
  return `${line}:${column} ${what}`;
}

const aValue = 'expected a value: a string in double quotes, a number, true, false, a list or an object';

describe('parseJsonWithComments', () => {
  it.each([
    ['', `1:1 the file ends too early, ${aValue}`],
    ['{"a": 1', '1:8 the file ends too early, expected a comma or }'],
    ['{,}', `1:2 ${aValue}`],
    ['{"a": [1,,]}', `1:10 ${aValue}`],
    ['{"a": [1 2]}', '1:10 expected a comma or the closing bracket'],
    ['{\n  "a": 1\n  "b": 2\n}', '3:3 expected a comma or the closing bracket'],
    ['{a: 1}', '1:2 unexpected text; keys and strings need double quotes'],
    ["{'a': 1}", '1:2 unexpected text; keys and strings need double quotes'],
    ['{"a": \'x\'}', '1:7 unexpected text; keys and strings need double quotes'],
    ['{"a" 1}', '1:6 expected a colon after the key'],
    ['{"a": 01}', '1:8 expected a comma or the closing bracket'],
    ['{"ä😀": tru}', '1:8 unexpected text; keys and strings need double quotes'],
    ['{\n  # nodes\n  "a": 1\n}', '2:3 comments start with // here'],
    ['{“a”: 1}', '1:2 use straight double quotes (")'],
    ['```json\n{}', '1:1 remove the ``` lines of Markdown'],
    ['{"a": 1 /* one }', '1:9 this comment is not closed: */ is missing'],
    ['{"a": 1} 2', '1:10 nothing may follow the closing }'],
    ['{"a": "x\n"}', '1:7 this string is not closed on its line'],
    ['{"a": "C:\\dir"}', '1:7 this string has an unknown \\ sequence'],
    ['{\r\n\u00a0"a": 1}', '2:1 this is a no-break space: type the space again'],
    ['{1: 2}', '1:2 expected a key in double quotes'],
    ['{"a": 1, "b": 2, "\\u0061": 3}', '1:18 duplicate key'],
    ['['.repeat(200), '1:101 nested more than 100 levels deep'],
  ])('reports the position and cause of the error in %j', (text, expected) => {
    expect(mistakeIn(text)).toBe(expected);
  });

  it('reads what JSON.stringify writes', async () => {
    await fc.assert(
      fc.property(fc.json({ maxDepth: 5 }), fc.constantFrom(0, 2), (text, indent) => {
        const value = JSON.parse(text);
        expect(parseJsonWithComments(JSON.stringify(value, null, indent))).toEqual({ value });
      }),
    );
  });

  it('accepts comments and trailing commas', () => {
    const text = `// lab
      { /* two * of / them */ "nodes": ["10.0.0.1", "a//b", /**/ ], // first
        "__proto__": {"x": 1,}, }
      // end`;
    expect(parseJsonWithComments(text)).toEqual({
      value: JSON.parse('{"nodes": ["10.0.0.1", "a//b"], "__proto__": {"x": 1}}'),
    });
  });

  it('rejects the same input as JSON.parse, apart from duplicate keys and trailing commas', async () => {
    const pieces = fc.constantFrom(
      '{',
      '}',
      '[',
      ']',
      ',',
      ':',
      '"a"',
      '"b"',
      '"',
      '\\',
      '1',
      '-',
      '.5',
      'e3',
      'true',
      'nul',
      ' ',
      '\n',
    );
    await fc.assert(
      fc.property(fc.array(pieces, { maxLength: 9 }), (parts) => {
        const text = parts.join('');
        const parsed = parseJsonWithComments(text);
        if ('problem' in parsed && parsed.problem.what === 'duplicate key') return;
        // Only outside of strings.
        const strict = text.replaceAll(/"(?:[^"\\]|\\.)*"|(?<!(?:^|[[{,])\s*),(?=\s*[\]}])/g, (one) =>
          one === ',' ? ' ' : one,
        );
        expect('value' in parsed).toBe(isJson(strict));
        if ('value' in parsed) expect(parsed.value).toEqual(JSON.parse(strict));
      }),
      { numRuns: cases(5000) },
    );
  });
});

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

it.each([
  ['{}\n', '{\n  "a": [\n    1\n  ]\n}\n'],
  ['// mine {\r\n{\r\n  "b": 2, // why\r\n}', '// mine {\r\n{\r\n  "a": [\r\n    1\r\n  ],\r\n  "b": 2, // why\r\n}'],
  ['{ "b": { "a": 0 }, "a": /* old */ {"x": 1} }', '{ "b": { "a": 0 }, "a": /* old */ [\n    1\n  ] }'],
])('setting a key keeps the rest of %j', (source, result) => {
  expect(withJsonKey(source, 'a', [1])).toBe(result);
});
