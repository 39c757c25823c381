import { expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { decodeText, describeYamlError } from '../../source/text/decode.ts';

it.each([
  ['a: 1\nb:\n\t- secret', 'is not valid YAML at line 3: indent it with spaces, not tabs'],
  ['a:\u00a0secret\nb: 1', 'is not valid YAML at line 1: it has a no-break space: type the space again'],
  ['```yaml\na: secret\n```', 'is not valid YAML at line 1: remove the ``` lines of Markdown'],
  ['a: 1\na: secret', 'has a duplicate key at line 2'],
  ['a: [secret', 'is not valid YAML at line 1'],
])('describes the YAML error in %j without quoting the content', (text, words) => {
  const [error] = parseDocument(text, { prettyErrors: false }).errors;
  expect(error && describeYamlError(text, error)).toBe(words);
});

const text = 'name: größe 😀\r\n';
const utf16 = () => Buffer.from(`\ufeff${text}`, 'utf16le');

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE', utf16()],
  ['UTF-16BE', utf16().swap16()],
])('decodes %s', (_, bytes) => {
  expect(decodeText(bytes)).toEqual({ text });
});

it.each([
  ['Latin-1', Buffer.from('a: 1\nb: größe', 'latin1'), 2],
  ['UTF-16 without a byte order mark', Buffer.from('a: 1', 'utf16le'), 1],
])('refuses %s, and names the line', (_, bytes, line) => {
  expect(decodeText(bytes)).toEqual({ problem: `line ${line} is not valid UTF-8` });
});
